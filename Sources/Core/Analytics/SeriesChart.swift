import Lake
import Primitives
import WebWire

/// A table's part in a measure: each row adds to a value, and to the base of a rate.
struct ChartSource: Sendable {
    let table: LakeTable
    var value = "0"
    var base = "0"

    static let volume = ChartSource(table: .charges, value: "amount_captured")
    static let sale = "(amount_captured > 0)::BIGINT"
    /// Inquiries are no disputes.
    static let disputes = ChartSource(
        table: .disputes, value: "(NOT starts_with(status, 'warning'))::BIGINT")

    /// Selects `slot` (the period), the keys, `val` and `base`.
    func sums(_ periods: ChartPeriods, keys: String = "", from rows: String) -> String {
        """
        SELECT \(periods.sql) AS slot, \(keys) sum(sign * \(value)) AS val,
          sum(sign * \(base)) AS base FROM \(rows) GROUP BY ALL
        """
    }
}

/// A sum or a rate in each period, for each value of a dimension, beside the time before.
struct SeriesChart: ChartForm {
    static let parameters = ChartChoice.names
    /// Bounds the answer, which a node renders on its loop.
    private static let cellCountMax = 3000

    private let chart: Chart
    private let periods: ChartPeriods
    private let sources: [ChartSource]
    let since: Int64

    private static let sourcesByMeasure: [ChartMeasure: [ChartSource]] = [
        .volume: [.volume],
        .payments: [ChartSource(table: .charges, value: ChartSource.sale)],
        .fees: [ChartSource(table: .balanceTransactions, value: "fee")],
        .refunds: [
            ChartSource(table: .refunds, value: "if(status IN ('failed', 'canceled'), 0, amount)")
        ],
        .disputes: [.disputes],
        .approvalRate: [
            ChartSource(
                table: .charges, value: "(status = 'succeeded')::BIGINT",
                base: "if(status = 'pending' OR outcome_type = 'blocked', 0, 1)")
        ],
        .disputeRate: [.disputes, ChartSource(table: .charges, base: ChartSource.sale)],
    ]

    init(_ chart: Chart) throws(ChartMistake) {
        self.chart = chart
        periods = try ChartPeriods(chart, suitable: 92, countMax: 400)
        sources = Self.sourcesByMeasure[chart.choice.measure] ?? []
        let days = periods.days
        since = ChartPeriods.start(of: days.lowerBound.advanced(by: -days.dayCount), chart.clock)
    }

    var tables: [LakeTable] { sources.map(\.table) }

    var sql: String {
        // A span that is not over is compared with as much of the one before.
        let missing = max(0, periods.end - chart.now.seconds - 1)
        let cells = sources.map { source in
            source.sums(
                periods, keys: "\(chart.choice.split?.column ?? "'all'") AS part,",
                from: chart.rows(of: source.table, from: since, to: periods.end)
                    + " AND (created >= to_timestamp(\(periods.start))"
                    + " OR created < to_timestamp(\(periods.start - missing)))")
        }
        let named = min(50, Self.cellCountMax / periods.count)
        return """
            WITH cells AS MATERIALIZED (
              SELECT slot, coalesce(part, '(none)') AS part, val, base
              FROM (\(cells.joined(separator: " UNION ALL "))) WHERE val <> 0 OR base <> 0),
            places AS (
              SELECT part, row_number() OVER (
                ORDER BY sum(if(slot < 0, 0, abs(val) + base)) DESC, part) AS place
              FROM cells GROUP BY part)
            SELECT if(place > \(named), '(other)', part) AS name, slot, sum(val), sum(base),
              least(place, \(named + 1)) AS rank
            FROM cells JOIN places USING (part) GROUP BY ALL ORDER BY 5, 2
            """
    }

    func table(of rows: [[JSONValue]]) -> ChartTable {
        // The first cell of each is the time before.
        var groups: [(name: String?, cells: [(value: Int64, base: Int64)])] = []
        for row in rows where (-1..<Int64(periods.count)).contains(row.number(1)) {
            if groups.isEmpty || groups.last?.name != row.text(0) {
                groups.append((row.text(0), Array(repeating: (0, 0), count: periods.count + 1)))
            }
            groups[groups.count - 1].cells[Int(row.number(1)) + 1] = (row.number(2), row.number(3))
        }
        let isRate = sources.contains { $0.base != "0" }
        let lines = groups.flatMap { name, cells in
            zip(periods.labels, cells.dropFirst()).map { label, cell -> [JSONValue] in
                let rate = [JSONValue(cell.base), JSONValue(share: cell.value, of: cell.base)]
                return [JSONValue(label), JSONValue(name), JSONValue(cell.value)]
                    + (isRate ? rate : [])
            }
        }
        let before = groups.map { name, cells -> JSONValue in
            [
                "group": JSONValue(name), "value": JSONValue(cells[0].value),
                "base": JSONValue(cells[0].base),
            ]
        }
        return ChartTable(
            columns: ["period", "group", "value"] + (isRate ? ["base", "rate"] : []), rows: lines,
            amounts: chart.choice.measure.isMoney ? ["value"] : []
        ).adding([
            "step": JSONValue(periods.step.rawValue), "days": JSONValue(periods.days.dayCount),
            "before": .array(before),
        ])
    }
}
