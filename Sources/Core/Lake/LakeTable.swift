public import Primitives

/// A cell of a table, or a parameter of a query.
public enum LakeValue: Hashable, Sendable {
    case null
    case flag(Bool)
    case number(Int64)
    case text(String)
    case time(Timestamp)

    public init(_ text: String?) { self = text.map(LakeValue.text) ?? .null }
    public init(_ number: Int64?) { self = number.map(LakeValue.number) ?? .null }
    public init(_ time: Timestamp?) { self = time.map(LakeValue.time) ?? .null }

    var kind: LakeColumn.Kind? {
        switch self {
        case .null: nil
        case .flag: .flag
        case .number: .number
        case .text: .text
        case .time: .time
        }
    }
}

/// Every column may hold nulls.
public struct LakeColumn: Sendable {
    /// The raw values are Delta's names.
    public enum Kind: String, Sendable {
        case flag = "boolean", number = "long", text = "string", time = "timestamp"
    }

    public let name: String
    public let kind: Kind
    /// Whether values repeat often enough for a dictionary.
    let repeats: Bool

    init(_ name: String, _ kind: Kind = .text, repeats: Bool = true) {
        self.name = name
        self.kind = kind
        self.repeats = repeats
    }
}

/// The tables of a lake. They only grow: a changed object gets its old row again with `sign` -1,
/// and its new row with 1. Another table or column needs another `LakeState.format`.
public enum LakeTable: String, CaseIterable, Sendable {
    case charges, refunds, disputes
    case earlyFraudWarnings = "early_fraud_warnings"
    case balanceTransactions = "balance_transactions"
    case payouts
    /// These begin with their first row.
    case subscriptions, invoices

    public var columns: [LakeColumn] {
        let common = [
            LakeColumn("id", repeats: false), LakeColumn("version", .number),
            LakeColumn("sign", .number), LakeColumn("account"), LakeColumn("livemode", .flag),
            LakeColumn("created", .time, repeats: false), LakeColumn("currency"),
        ]
        let method = ["payment_method_type", "card_brand", "country", "link"].map { LakeColumn($0) }
        let (amount, status) = (LakeColumn("amount", .number), LakeColumn("status"))
        let charge = LakeColumn("charge_id", repeats: false)
        let own: [LakeColumn] =
            switch self {
            case .charges:
                [
                    amount, LakeColumn("amount_captured", .number), status,
                    LakeColumn("failure_code"), LakeColumn("outcome_type"),
                    LakeColumn("outcome_risk_score", .number), LakeColumn("card_funding"),
                    LakeColumn("is_fallback", .flag), LakeColumn("payer", .number, repeats: false),
                    LakeColumn("payment_intent", repeats: false),
                ]
            case .refunds, .disputes: [charge, amount, status, LakeColumn("reason")]
            case .earlyFraudWarnings: [charge, amount]
            case .balanceTransactions:
                [
                    LakeColumn("source_id", repeats: false), LakeColumn("type"),
                    LakeColumn("reporting_category"), amount, LakeColumn("fee", .number),
                    LakeColumn("net", .number),
                ]
            case .payouts:
                [amount, status, LakeColumn("automatic", .flag), LakeColumn("arrival_date", .time)]
            case .subscriptions:
                [status] + times("start_date", "ended_at") + [LakeColumn("cancellation_reason")]
            case .invoices:
                [
                    LakeColumn("subscription_id", repeats: false), status,
                    LakeColumn("billing_reason"), LakeColumn("total", .number),
                    LakeColumn("tax", .number), LakeColumn("amount_due", .number),
                    LakeColumn("failed_attempts", .number), LakeColumn("monthly_amount", .number),
                ] + times("period_start", "period_end", "finalized_at", "paid_at")
            }
        return common + (hasMethod ? method : []) + own
    }

    /// Whether its rows name a payment method and a link.
    public var hasMethod: Bool { self != .payouts && !isOfBilling }
    var isOfBilling: Bool { self == .subscriptions || self == .invoices }

    private func times(_ names: String...) -> [LakeColumn] {
        names.map { LakeColumn($0, .time, repeats: false) }
    }

    var index: Int { Self.allCases.prefix { $0 != self }.count }
}

public enum LakeError: Error, Hashable, Sendable, CustomStringConvertible {
    case conflict
    case damaged(String)

    public var description: String {
        switch self {
        case .conflict: "another exporter has written to the lake"
        case .damaged(let what): what
        }
    }
}
