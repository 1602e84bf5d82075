import Analytics
import Lake
import Primitives
import Testing
import WebWire

/// Choices and tables. `test_charts.py` runs the queries in DuckDB.
@Suite struct ChartTests {
    /// 2026-06-15 12:00 UTC.
    private let now = Timestamp(milliseconds: 1_781_524_800_000)

    private func chart(
        _ given: [String: String], clock: @escaping LocalClock = { $0 }
    ) throws(ChartMistake) -> Chart {
        Chart(try ChartChoice(given), of: .account("acct_1"), isLive: true, now: now, clock: clock)
    }

    private func answer(_ rows: [[JSONValue]] = []) -> LakeAnswer {
        LakeAnswer(columns: [], rows: rows, exported: now)
    }

    private func drawn(_ chart: Chart, _ rows: [[JSONValue]]) throws -> [JSONValue] {
        try chart.plan(after: answer()).read(answer(rows)).json["data"].elements
    }

    @Test("every table of a query is read for one account", arguments: ChartMeasure.allCases)
    func scope(measure: ChartMeasure) throws {
        let isBilled = [.recurringRevenue, .churn, .failedRenewals].contains(measure)
        let filter = measure == .disputeLimits ? [:] : [isBilled ? "currency" : "link": "typed"]
        let chart = try chart(filter.merging(["measure": measure.rawValue]) { $1 })
        for query in [try chart.survey(), try chart.plan(after: answer()).query] {
            let reads = query.sql.split(separator: "raw.").dropFirst()
            #expect(reads.count == query.tables.count && !query.sql.contains("typed"))
            for read in reads {
                #expect(read.drop { $0 != " " }.hasPrefix(" WHERE livemode = $1 AND account = $2 "))
            }
            #expect(query.parameters.starts(with: [.flag(true), .text("acct_1")]))
        }
    }

    @Test(
        "a bad choice is refused by its name",
        arguments: [
            ("country", ["country": "DE' OR '1'='1"]), ("by", ["by": "payer"]),
            ("days", ["days": "9223372036854775807"]), ("to", ["from": "2026-01-01"]),
            ("to", ["from": "2026-01-02", "to": "2026-01-01"]),
            ("step", ["days": "30", "step": "hour"]), ("by", ["measure": "cohorts", "by": "link"]),
            ("step", ["measure": "cohorts", "days": "61", "step": "day"]),
        ])
    func refusal(name: String, given: [String: String]) {
        #expect(#expect(throws: ChartMistake.self) { try chart(given).survey() }?.parameter == name)
    }

    @Test("revenue and churn go on from the time before")
    func subscriptions() throws {
        let rows: [[JSONValue]] = [[-1, 10, 2], [0, 2, 0], [2, 0, 5], [.null, 7, 0]]
        let revenue = try drawn(
            chart(["measure": "recurring_revenue", "days": "3", "step": "day"]), rows)
        #expect(revenue.map { $0["value"] } == [10, 10, 5])
        let churn = try drawn(chart(["measure": "churn", "days": "3", "step": "day"]), rows)
        #expect(churn.map { $0["at_start"] } == [8, 10, 10])
        #expect(churn.map { $0["rate"] } == ["0.0", "0.0", "0.5"].map(JSONValue.number))
    }

    @Test("a day has 23 or 25 hours when the clocks change")
    func changeOfClocks() throws {
        let berlin: LocalClock = {
            let isSummer = (1_774_746_000..<1_792_890_000).contains($0.seconds)
            return $0.advanced(byMilliseconds: isSummer ? 7_200_000 : 3_600_000)
        }
        for (day, count, fourth) in [("2026-03-29", 23, "04:00"), ("2026-10-25", 25, "02:00")] {
            let hours = try drawn(chart(["from": day, "to": day], clock: berlin), [["all", 0, 1]])
            #expect(hours.count == count && hours[3]["period"].text == "\(day) \(fourth)")
        }
    }

    @Test("a limit needs both rate and count, and goes by the scheme and the month")
    func limits() throws {
        let rows: [[JSONValue]] = [
            ["a", "mastercard", 4, 0, 10_000], ["a", "mastercard", 5, 150, 100],
            ["a", "mastercard", 6, 99, 1_000_000],
            ["a", "visa", 3, 1500, 100_000], ["a", "visa", 4, 1500, 100_000],
        ]
        let months = try drawn(chart(["measure": "dispute_limits"]), rows)
            .filter { $0["cases"] != 0 }
        #expect(
            months.map { $0["period"] } == ["2026-05-01", "2026-06-01", "2026-03-01", "2026-04-01"])
        #expect(
            months.map { $0["progress"] } == ["1.0", "0.99", "0.681", "1.0"].map(JSONValue.number))
    }

    @Test("a rule pack replaces a limit from its date on")
    func limitsOfPack() throws {
        var chart = try chart(["measure": "dispute_limits"])
        chart.law = { name, time in
            "\(CivilDay(time))" < "2026-05"
                ? nil : ["visa_ratio_percent": 900, "visa_case_count": 0][name]
        }
        let months = try drawn(chart, [["a", "visa", 4, 1, 10]]).suffix(3)
        #expect(
            months.map { $0["rate_limit"] } == ["0.015", "0.009", "0.009"].map(JSONValue.number))
        #expect(months.map { $0["cases_limit"] } == [1500, 1, 1])
    }

    @Test("customers are sampled only beyond two million rows")
    func sample() throws {
        let samples = try [2_000_000, 2_000_001, 10_000_000].map { (count: Int) in
            try chart(["measure": "cohorts"]).plan(after: answer([["usd", JSONValue(count), 0]]))
                .read(answer()).json["sample"]
        }
        #expect(samples == [1, 2, 5])
    }
}
