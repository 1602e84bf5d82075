import Lake
import Primitives

/// A parameter of a chart that is refused. The message repeats nothing of its value.
public struct ChartMistake: Error, Equatable, Sendable {
    public let parameter: String
    public let message: String

    init(_ parameter: String, _ message: String) {
        (self.parameter, self.message) = (parameter, "Invalid \(parameter): \(message).")
    }
}

/// The subject of a chart.
public enum ChartMeasure: String, CaseIterable, Sendable {
    case volume, payments, fees, refunds, disputes
    case approvalRate = "approval_rate"
    case disputeRate = "dispute_rate"
    case customers, cohorts
    case volumeForecast = "volume_forecast"
    case cashForecast = "cash_forecast"
    case disputeLimits = "dispute_limits"
    case recurringRevenue = "recurring_revenue"
    case churn
    case failedRenewals = "failed_renewals"

    /// Whether it needs one currency.
    var isMoney: Bool {
        [.volume, .fees, .refunds, .volumeForecast, .cashForecast, .recurringRevenue].contains(self)
    }

    var form: any ChartForm.Type {
        switch self {
        case .volume, .payments, .fees, .refunds, .disputes, .approvalRate, .disputeRate:
            SeriesChart.self
        case .customers, .cohorts: CustomerChart.self
        case .volumeForecast, .cashForecast: ForecastChart.self
        case .disputeLimits: LimitChart.self
        case .recurringRevenue, .churn, .failedRenewals: SubscriptionChart.self
        }
    }

    /// The table whose currencies are offered.
    var table: LakeTable {
        switch self {
        case .fees, .cashForecast: .balanceTransactions
        case .refunds: .refunds
        case .recurringRevenue, .failedRenewals: .invoices
        case .churn: .subscriptions
        case .disputes: .disputes
        case .volume, .payments, .approvalRate, .disputeRate, .customers, .cohorts,
            .volumeForecast, .disputeLimits:
            .charges
        }
    }
}

/// A column that splits a chart, or filters it.
enum ChartDimension: String, CaseIterable, Sendable {
    case country, method, brand, link, account

    static let filters: [ChartDimension] = [.country, .method, .brand, .link]

    var column: String {
        switch self {
        case .method: "payment_method_type"
        case .brand: "card_brand"
        case .country, .link, .account: rawValue
        }
    }
}

/// A person's choices for a chart. The merchant and the mode are not among them.
public struct ChartChoice: Sendable {
    enum Span: Sendable {
        /// Up to today.
        case last(days: Int64)
        case days(ClosedRange<CivilDay>)
    }

    public let measure: ChartMeasure
    let split: ChartDimension?
    /// Nil for the one that suits the span.
    let step: ChartPeriods.Step?
    let span: Span
    let currency: String?
    let filters: [(dimension: ChartDimension, value: String)]

    static let filterNames = ["currency"] + ChartDimension.filters.map(\.rawValue)
    static let spanNames = ["step", "days", "from", "to"]
    public static let names = ["measure", "by"] + spanNames + filterNames
    /// Three years bound a query's work.
    private static let dayCountMax: Int64 = 1096

    public init(_ given: [String: String]) throws(ChartMistake) {
        let measure: ChartMeasure = try Self.choice("measure", given) ?? .volume
        for name in Self.names.dropFirst()
        where given[name] != nil && !measure.form.parameters.contains(name) {
            throw ChartMistake(name, "a chart of \(measure.rawValue) does not take it")
        }
        self.measure = measure
        split = try Self.choice("by", given)
        step = try Self.choice("step", given)
        span = try Self.span(given)
        currency = try Self.word("currency", given)?.lowercased()
        var filters: [(dimension: ChartDimension, value: String)] = []
        for dimension in ChartDimension.filters {
            guard let word = try Self.word(dimension.rawValue, given) else { continue }
            let folded = dimension == .country ? word.uppercased() : word.lowercased()
            filters.append((dimension, dimension == .link ? word : folded))
        }
        self.filters = filters
    }

    private static func choice<Choice: CaseIterable & RawRepresentable<String>>(
        _ name: String, _ given: [String: String]
    ) throws(ChartMistake) -> Choice? {
        guard let text = given[name] else { return nil }
        if let choice = Choice(rawValue: text) { return choice }
        let all = Choice.allCases.map { $0.rawValue }.joined(separator: ", ")
        throw ChartMistake(name, "must be one of \(all)")
    }

    private static func word(_ name: String, _ given: [String: String]) throws(ChartMistake)
        -> String?
    {
        guard let text = given[name] else { return nil }
        guard (1...64).contains(text.utf8.count),
            text.utf8.allSatisfy({ Base62.value(of: $0) != nil || "._-/".utf8.contains($0) })
        else { throw ChartMistake(name, "must be one name of letters, digits and . _ - /") }
        return text
    }

    private static func span(_ given: [String: String]) throws(ChartMistake) -> Span {
        guard given["from"] != nil || given["to"] != nil else {
            guard let days = Int64(given["days"] ?? "30"), (1...dayCountMax).contains(days) else {
                throw ChartMistake("days", "must be from 1 to \(dayCountMax)")
            }
            return .last(days: days)
        }
        guard given["days"] == nil else { throw ChartMistake("days", "from and to replace it") }
        func day(_ name: String) throws(ChartMistake) -> CivilDay {
            if let day = CivilDay(given[name] ?? "") { return day }
            throw ChartMistake(name, "must be a day such as 2026-03-29")
        }
        let (first, last) = (try day("from"), try day("to"))
        guard (0..<dayCountMax).contains(last.number - first.number) else {
            throw ChartMistake("to", "must be within the \(dayCountMax) days that begin with from")
        }
        return .days(first...last)
    }
}
