import Lake
import Primitives
import WebWire

/// The level from which a card scheme calls a merchant excessive: both figures in one month.
private struct DisputeLimit {
    let cases: Int64
    let basisPoints: Int64

    /// That of the rule packs on the month's first day, or else the published one. Visa counts
    /// disputes and reports of fraud over the month's sales, Mastercard chargebacks over the sales
    /// of the month before.
    init(isVisa: Bool, in slot: Int, of periods: ChartPeriods, _ law: Chart.Law) {
        let scheme = isVisa ? "visa" : "mastercard"
        let start = Timestamp(milliseconds: periods.edges[slot] * 1000)
        let usual: Int64 = isVisa && periods.labels[slot] < "2026-04" ? 2200 : 1500
        let count = law(scheme + "_case_count", start).map { $0 / 1000 }
        cases = max(1, count ?? (isVisa ? 1500 : 100))
        basisPoints = max(1, (law(scheme + "_ratio_percent", start) ?? usual) / 10)
    }

    /// The part of the way to it, in thousandths: that of the figure that is further off.
    func progress(cases: Int64, sales: Int64) -> Int64 {
        let byCount = cases &* 1000 / self.cases
        return sales > 0 ? min(byCount, cases &* 10_000_000 / sales / basisPoints) : byCount
    }
}

/// Each merchant's last six months of UTC, against the schemes' limits of disputes.
struct LimitChart: ChartForm {
    static let parameters: [String] = []
    /// Pairs of a merchant and a scheme: those with the most recent cases. Bounds the answer.
    private static let pairCountMax = 200

    private let chart: Chart
    /// The first only gives its sales to the second.
    private let periods: ChartPeriods
    private let sources = [
        ChartSource(table: .charges, base: ChartSource.sale), .disputes,
        ChartSource(table: .earlyFraudWarnings, value: "(card_brand = 'visa')::BIGINT"),
    ]

    init(_ chart: Chart) {
        self.chart = chart
        let (today, month) = (CivilDay(chart.now), ChartPeriods.Step.month)
        let first = (0..<7).reduce(today.advanced(by: 1)) { day, _ in
            month.firstDay(around: day.advanced(by: -1))
        }
        periods = ChartPeriods(first...today, step: month) { $0 }
    }

    var since: Int64 { periods.start }
    var tables: [LakeTable] { sources.map(\.table) }

    var sql: String {
        let cells = sources.map { source in
            source.sums(
                periods, keys: "account, card_brand,",
                from: chart.rows(of: source.table, from: since, to: periods.end))
        }
        let cases = [true, false].map {
            DisputeLimit(isVisa: $0, in: periods.count - 1, of: periods, chart.law).cases
        }
        return """
            WITH cells AS MATERIALIZED (
              SELECT * FROM (\(cells.joined(separator: " UNION ALL ")))
              WHERE card_brand IN ('visa', 'mastercard')),
            pairs AS (
              SELECT account, card_brand FROM cells GROUP BY 1, 2
              ORDER BY sum(if(slot < \(periods.count - 2), 0, val))
                / if(card_brand = 'visa', \(cases[0]), \(cases[1])) DESC,
                account, card_brand
              LIMIT \(Self.pairCountMax))
            SELECT account, card_brand, slot, sum(val), sum(base)
            FROM cells JOIN pairs USING (account, card_brand) GROUP BY ALL ORDER BY 1, 2, 3
            """
    }

    func table(of rows: [[JSONValue]]) -> ChartTable {
        var (lines, rest) = ([[JSONValue]](), rows[...])
        while let first = rest.first {
            let months = rest.prefix { $0.prefix(2) == first.prefix(2) }
            rest = rest.dropFirst(months.count)
            let isVisa = first.text(1) == "visa"
            for slot in 1..<periods.count {
                let cases = months.first { $0.number(2) == slot }?.number(3) ?? 0
                let salesSlot = isVisa ? slot : slot - 1
                let sales = months.first { $0.number(2) == salesSlot }?.number(4) ?? 0
                let limit = DisputeLimit(isVisa: isVisa, in: slot, of: periods, chart.law)
                lines.append([
                    JSONValue(first.text(0)), JSONValue(first.text(1)),
                    JSONValue(periods.labels[slot]), JSONValue(cases), JSONValue(sales),
                    JSONValue(share: cases, of: sales), JSONValue(limit.cases),
                    JSONValue(share: limit.basisPoints, of: 10_000),
                    JSONValue(share: limit.progress(cases: cases, sales: sales), of: 1000),
                ])
            }
        }
        return ChartTable(
            columns: [
                "account", "scheme", "period", "cases", "sales", "rate", "cases_limit",
                "rate_limit", "progress",
            ], rows: lines)
    }
}
