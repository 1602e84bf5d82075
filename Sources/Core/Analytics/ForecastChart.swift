import Lake
import Primitives
import WebWire

/// The last weeks of volume or of cash, and the days ahead where a forecast has proved itself.
struct ForecastChart: ChartForm {
    static let parameters = ChartChoice.filterNames
    private static let shownDayCount = 42
    /// All that moves a balance but payouts themselves.
    private static let cash = ChartSource(
        table: .balanceTransactions, value: "if(starts_with(reporting_category, 'payout'), 0, net)")

    private let chart: Chart
    private let source: ChartSource
    /// Only whole days: a stopped export must not look like days without sales.
    private let periods: ChartPeriods

    init(_ chart: Chart) {
        self.chart = chart
        source = chart.choice.measure == .cashForecast ? Self.cash : .volume
        let today = CivilDay(chart.clock(chart.knownUntil))
        periods = ChartPeriods(
            today.advanced(by: -Int64(Forecast.dayCountMax))...today.advanced(by: -1), step: .day,
            clock: chart.clock)
    }

    var since: Int64 { periods.start }
    var tables: [LakeTable] { [source.table] }

    var sql: String {
        source.sums(periods, from: chart.rows(of: source.table, from: since, to: periods.end))
    }

    func table(of rows: [[JSONValue]]) -> ChartTable {
        var all = [Int64](repeating: 0, count: periods.count)
        for row in rows where all.indices.contains(Int(row.number(0))) {
            all[Int(row.number(0))] = row.number(1)
        }
        let daily = all.drop { $0 == 0 }
        var lines = daily.indices.suffix(Self.shownDayCount).map {
            [JSONValue(periods.labels[$0]), JSONValue(daily[$0]), .null, .null, .null]
        }
        let facts: JSONValue
        do {
            let forecast = try Forecast(daily: Array(daily))
            lines += zip(1..., forecast.days).map { ahead, day -> [JSONValue] in
                [.string("\(periods.days.upperBound.advanced(by: Int64(ahead)))"), .null]
                    + [day.low, day.expected, day.high].map { JSONValue($0) }
            }
            facts = [
                "error_mean": JSONValue(forecast.error),
                "error_last_week": JSONValue(forecast.lastWeekError),
            ]
        } catch {
            facts = ["withheld": JSONValue(error.description)]
        }
        let amounts = ["actual", "low", "expected", "high"]
        return ChartTable(columns: ["period"] + amounts, rows: lines, amounts: amounts)
            .adding(facts)
    }
}
