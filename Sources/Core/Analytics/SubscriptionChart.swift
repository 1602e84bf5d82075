import Lake
import Primitives
import WebWire

/// Recurring revenue, churn and failed renewals. Each query gives a period, or -1 for all time
/// before, and up to three sums.
struct SubscriptionChart: ChartForm {
    static let parameters = ChartChoice.spanNames + ["currency"]
    /// A renewal reaches the lake once it is finalized, which may take three days.
    private static let graceSeconds: Int64 = 3 * 86_400 + 3600

    private let chart: Chart
    private let periods: ChartPeriods
    private var measure: ChartMeasure { chart.choice.measure }

    init(_ chart: Chart) throws(ChartMistake) {
        self.chart = chart
        periods = try ChartPeriods(chart, suitable: 92, countMax: 400)
    }

    /// A subscription of any age may still run.
    var since: Int64 { measure == .failedRenewals ? periods.start : 0 }
    var tables: [LakeTable] {
        measure == .recurringRevenue ? [.subscriptions, .invoices] : [measure.table]
    }

    var sql: String {
        measure == .recurringRevenue ? revenue : measure == .churn ? churn : renewals
    }

    /// Those that have begun, as they are now.
    private var subscriptions: String {
        """
        SELECT id, start_date, ended_at FROM \(chart.rows(of: .subscriptions, from: 0))
          AND NOT starts_with(status, 'incomplete') GROUP BY ALL HAVING sum(sign) > 0
        """
    }

    /// Sums `gain` and `loss` of the changes up to now by their periods.
    private func sums(of changes: String) -> String {
        """
        SELECT \(periods.sql) AS slot, sum(gain), sum(loss) FROM (\(changes))
        WHERE created <= to_timestamp(\(chart.now.seconds)) GROUP BY 1 ORDER BY 1
        """
    }

    /// An invoice counts from its period's start until the next one begins, its subscription ends,
    /// or its renewal is overdue.
    private var revenue: String {
        sums(
            of: """
                WITH billed AS (
                  SELECT id, subscription_id, created, period_start, period_end,
                    if(status IN ('void', 'uncollectible'), 0, monthly_amount) AS amount
                  FROM \(chart.rows(of: .invoices, from: 0))
                    AND period_end >= to_timestamp(\(periods.start - Self.graceSeconds))
                  GROUP BY ALL HAVING sum(sign) > 0),
                spans AS MATERIALIZED (
                  SELECT amount, period_start AS begins, least(
                    lead(period_start) OVER (
                      PARTITION BY subscription_id ORDER BY period_start, created),
                    period_end + to_seconds(\(Self.graceSeconds)), ended_at) AS ends
                  FROM billed JOIN (\(subscriptions)) AS running ON running.id = subscription_id)
                SELECT begins AS created, amount AS gain, 0 AS loss FROM spans WHERE begins < ends
                UNION ALL SELECT ends, 0, amount FROM spans WHERE begins < ends
                """)
    }

    private var churn: String {
        sums(
            of: """
                WITH running AS MATERIALIZED (\(subscriptions))
                SELECT start_date AS created, 1 AS gain, 0 AS loss FROM running
                UNION ALL SELECT ended_at, 0, 1 FROM running
                """)
    }

    private var renewals: String {
        """
        SELECT \(periods.sql) AS slot, sum(sign), sum(sign * (failed_attempts > 0)::BIGINT),
          sum(sign * (failed_attempts > 0 AND status = 'paid')::BIGINT)
        FROM \(chart.rows(of: .invoices, from: since, to: periods.end))
          AND billing_reason = 'subscription_cycle' AND amount_due > 0
        GROUP BY 1 ORDER BY 1
        """
    }

    func table(of rows: [[JSONValue]]) -> ChartTable {
        let bySlot = Dictionary(rows.filter { $0.first?.integer != nil }.map { ($0.number(0), $0) })
        {
            first, _ in first
        }
        var level = bySlot[-1].map { $0.number(1) &- $0.number(2) } ?? 0
        let facts: JSONValue = [
            "step": JSONValue(periods.step.rawValue), "before": JSONValue(level),
        ]
        var lines: [[JSONValue]] = []
        for (slot, label) in zip(0..., bySlot.isEmpty ? [] : periods.labels) {
            let row = bySlot[Int64(slot)] ?? []
            let (gain, loss) = (row.number(1), row.number(2))
            let cells: [JSONValue]
            if measure == .failedRenewals {
                cells =
                    (1...3).map { JSONValue(row.number($0)) } + [JSONValue(share: loss, of: gain)]
            } else if measure == .churn {
                cells =
                    [level, gain, loss].map { JSONValue($0) } + [
                        JSONValue(share: loss, of: level &+ gain)
                    ]
            } else {
                cells = [JSONValue(level &+ gain &- loss)]
            }
            level = level &+ gain &- loss
            lines.append([JSONValue(label)] + cells)
        }
        let columns =
            measure == .failedRenewals
            ? ["renewals", "failed", "recovered", "rate"]
            : measure == .churn ? ["at_start", "new", "ended", "rate"] : ["value"]
        return ChartTable(
            columns: ["period"] + columns, rows: lines, amounts: measure.isMoney ? ["value"] : []
        ).adding(facts)
    }
}
