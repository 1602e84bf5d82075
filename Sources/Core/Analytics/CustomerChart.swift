import Lake
import WebWire

/// New and returning customers, and cohorts by the period of the first payment.
struct CustomerChart: ChartForm {
    static let parameters = ChartChoice.spanNames + ChartChoice.filterNames
    /// The engine keeps each customer in memory, so beyond these rows it takes a sample of them.
    private static let exactRowCountMax: Int64 = 2_000_000

    private let chart: Chart
    private let periods: ChartPeriods
    /// One of so many customers is counted, with all payments.
    private let sample: Int64
    /// A first payment may be of any age.
    let since: Int64 = 0
    let tables = [LakeTable.charges]

    init(_ chart: Chart) throws(ChartMistake) {
        self.chart = chart
        // A customer's periods are the bits of one number.
        periods = try ChartPeriods(
            chart, suitable: chart.choice.measure == .cohorts ? 13 : 53, countMax: 60)
        sample = max(0, chart.rowCount - 1) / Self.exactRowCountMax + 1
    }

    /// A row for each first period, counted from 1, with the customers that paid in each period.
    var sql: String {
        let counts = (1...periods.count).map { "sum((paid >> \($0) & 1) * size) * \(sample)" }
        return """
            SELECT bit_count((paid & -paid) - 1), \(counts.joined(separator: ", "))
            FROM (SELECT paid, count(*) AS size FROM (
              SELECT bit_or(1::BIGINT << (1 + slot)) AS paid FROM (
                SELECT payer, \(periods.sql) AS slot
                FROM \(chart.rows(of: .charges, from: since, to: periods.end))
                  AND amount_captured > 0 AND payer IS NOT NULL AND hash(payer) % \(sample) = 0
                GROUP BY 1, 2 HAVING sum(sign) > 0)
              GROUP BY payer) GROUP BY paid)
            GROUP BY 1 ORDER BY 1
            """
    }

    func table(of rows: [[JSONValue]]) -> ChartTable {
        let own = chart.choice.measure == .cohorts ? cohorts(rows) : customers(rows)
        return ChartTable(
            columns: own.columns + ["is_estimate"], rows: own.rows.map { $0 + [.bool(sample > 1)] }
        )
        .adding(["step": JSONValue(periods.step.rawValue), "sample": JSONValue(sample)])
    }

    private func customers(_ rows: [[JSONValue]]) -> ChartTable {
        let lines = zip(1..., rows.isEmpty ? [] : periods.labels).map { period, label in
            let new = rows.first { $0.number(0) == period }?.number(period) ?? 0
            let all = rows.reduce(0) { $0 &+ $1.number(period) }
            return [JSONValue(label), JSONValue(new), JSONValue(all &- new)]
        }
        return ChartTable(columns: ["period", "new", "returning"], rows: lines)
    }

    private func cohorts(_ rows: [[JSONValue]]) -> ChartTable {
        var lines: [[JSONValue]] = []
        for row in rows where (1...Int64(periods.count)).contains(row.number(0)) {
            let first = Int(row.number(0))
            lines += (first...periods.count).map { period in
                [
                    JSONValue(periods.labels[first - 1]), JSONValue(period - first),
                    JSONValue(row.number(period)),
                    JSONValue(share: row.number(period), of: row.number(first)),
                ]
            }
        }
        return ChartTable(columns: ["cohort", "periods_later", "customers", "rate"], rows: lines)
    }
}
