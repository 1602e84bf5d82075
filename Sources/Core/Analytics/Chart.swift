public import Lake
public import Primitives
public import WebWire

// A chart takes two queries:
//
//   survey   the currencies in use, the number of rows, the newest time
//   query    the figures, summed up in the engine: some thousand rows at most
//
// Their SQL consists of literals of this target and of integers that it has computed. Every text
// of a person is a bound parameter, and `rows(of:)` is the only place that names a table.

/// A family of charts.
protocol ChartForm: Sendable {
    /// Those that it takes beside `measure`.
    static var parameters: [String] { get }
    init(_ chart: Chart) throws(ChartMistake)
    /// The first second that it reads.
    var since: Int64 { get }
    var tables: [LakeTable] { get }
    var sql: String { get }
    func table(of rows: [[JSONValue]]) -> ChartTable
}

/// The figures of a chart, for its page and for its export.
public struct ChartTable: Sendable {
    public let columns: [String]
    public let rows: [[JSONValue]]
    /// The columns that have minor units of `currency`.
    public var amounts: [String] = []
    public var currency: String?
    var facts: [JSONValue.Member] = []

    public var json: JSONValue {
        let data = rows.map { JSONValue.object(zip(columns, $0).map(JSONValue.Member.init)) }
        return .object(facts + [JSONValue.Member("data", .array(data))])
    }

    func adding(_ more: JSONValue) -> ChartTable {
        var table = self
        table.facts += more.members
        return table
    }
}

/// A person's choices, over the rows that this person may see.
public struct Chart: Sendable {
    /// The rows that a chart may read.
    public enum Scope: Sendable {
        case account(String)
        /// For operators.
        case allAccounts
    }

    /// A parameter of the rule packs at a time, in thousandths.
    public typealias Law = @Sendable (_ name: String, Timestamp) -> Int64?

    public var law: Law = { _, _ in nil }
    let choice: ChartChoice
    let clock: LocalClock
    private let scope: Scope
    private let isLive: Bool
    private(set) var now: Timestamp
    /// The lake is complete up to this time.
    private(set) var knownUntil: Timestamp
    private(set) var rowCount: Int64 = 0
    /// The most used first.
    private var currencies: [String] = []
    private var currency: String?

    public init(
        _ choice: ChartChoice, of scope: Scope, isLive: Bool, now: Timestamp,
        clock: @escaping LocalClock
    ) {
        (self.choice, self.scope, self.isLive, self.clock) = (choice, scope, isLive, clock)
        (self.now, knownUntil) = (now, now)
    }

    public func survey() throws(ChartMistake) -> LakeQuery {
        let (since, table) = (try choice.measure.form.init(self).since, choice.measure.table)
        return query(
            """
            SELECT currency, count(*), epoch_ms(max(created)) FROM \(rows(of: table, from: since))
            GROUP BY 1 ORDER BY 2 DESC, 1
            """, tables: [table], since: since)
    }

    /// The query of the figures, and the reader of its answer.
    public func plan(after survey: LakeAnswer) throws(ChartMistake) -> (
        query: LakeQuery, read: @Sendable (LakeAnswer) -> ChartTable
    ) {
        let chart = knowing(survey)
        let form = try choice.measure.form.init(chart)
        return (
            chart.query(form.sql, tables: form.tables, since: form.since),
            { answer in
                var table = form.table(of: answer.rows)
                table.currency = chart.currency
                return table.adding([
                    "measure": JSONValue(chart.choice.measure.rawValue),
                    "currency": JSONValue(chart.currency),
                    "currencies": .array(chart.currencies.map { JSONValue($0) }),
                    "exported": JSONValue(answer.exported.seconds),
                ])
            }
        )
    }

    private func knowing(_ survey: LakeAnswer) -> Chart {
        var next = self
        next.currencies = survey.rows.compactMap { $0.text(0) }
        next.currency = choice.currency
        // Also without rows: some may arrive before the second query.
        if choice.measure.isMoney {
            next.currency = choice.currency ?? next.currencies.first ?? "usd"
        }
        next.rowCount = survey.rows.filter { next.currency == nil || $0.text(0) == next.currency }
            .reduce(0) { $0 &+ $1.number(1) }
        // The test clock may lead, by ten years at most.
        let newest = min(
            Timestamp(milliseconds: survey.rows.map { $0.number(2) + 1 }.max() ?? 0),
            now.advanced(byMilliseconds: isLive ? 0 : 3700 * CivilDay.milliseconds))
        next.now = max(now, newest)
        next.knownUntil = max(min(now, survey.exported), newest)
        return next
    }

    private var conditions: [(column: String, value: LakeValue)] {
        var all = [("livemode", LakeValue.flag(isLive))]
        if case .account(let account) = scope { all.append(("account", .text(account))) }
        if let currency { all.append(("currency", .text(currency))) }
        return all + choice.filters.map { ($0.dimension.column, .text($0.value)) }
    }

    /// The text after FROM. A changed object has its old row again with `sign` -1.
    func rows(of table: LakeTable, from start: Int64, to end: Int64? = nil) -> String {
        let equal = conditions.enumerated().map { "\($1.column) = $\($0 + 1) AND " }.joined()
        return "raw.\(table.rawValue) WHERE \(equal)created >= to_timestamp(\(start))"
            + (end.map { " AND created < to_timestamp(\($0))" } ?? "")
    }

    private func query(_ sql: String, tables: [LakeTable], since: Int64) -> LakeQuery {
        LakeQuery(
            sql, parameters: conditions.map(\.value), tables: tables,
            since: Timestamp(milliseconds: since * 1000))
    }
}

extension [JSONValue] {
    /// A sum over no rows is null, and counts as 0.
    func number(_ column: Int) -> Int64 { column < count ? self[column].integer ?? 0 : 0 }
    func text(_ column: Int) -> String? { column < count ? self[column].text : nil }
}

extension JSONValue {
    /// With six decimals; null of nothing.
    init(share part: Int64, of whole: Int64) {
        self =
            whole > 0 ? .number("\((Double(part) / Double(whole) * 1e6).rounded() / 1e6)") : .null
    }
}
