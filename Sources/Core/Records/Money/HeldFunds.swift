public import Payments
public import Primitives

/// Money of a merchant that its next payout will not have, with the reason.
public struct HeldFunds: Hashable, Sendable {
    public enum Reason: String, Hashable, Sendable, CaseIterable, BinaryCodable {
        case pendingRefunds = "pending_refunds"
        case openDisputes = "open_disputes"
        case fraction
        case noBank = "no_bank"
        case noBankAccount = "no_bank_account"
        /// An operator's hold, or a sanctions hit, which must not be named.
        case review
        /// A window of doubt. From version 21 of the cluster on.
        case restore
        /// A `DebtCover`. These two need version 26.
        case debt
        case debtWithoutRate = "debt_without_rate"
        /// A `Withholding`. These two need version 26, and have `releases`.
        case reserve, delay

        /// The end of a sentence such as "€5.00 is held back …".
        public var words: String {
            switch self {
            case .pendingRefunds: "for pending refunds that no pending charge covers"
            case .openDisputes: "until its disputes are decided"
            case .debt: "to cover a debt in another currency"
            case .debtWithoutRate:
                "for a debt in another currency, as there is no current exchange rate to value it"
            case .reserve: "as a reserve for refunds and disputes"
            case .delay: "by the delay of payouts"
            case .fraction: "as no bank pays such a fraction"
            case .noBank: "as the gateway has no bank for payouts in this mode"
            case .noBankAccount: "until there is a bank account for this currency"
            case .review: "while payouts are paused for a review by the gateway's operator"
            case .restore: "until the records of processors and bank have confirmed a restore"
            }
        }
    }

    /// A part that is held until a known day, in minor units.
    public struct Release: Hashable, Sendable {
        public let amount: Int64
        public let day: CivilDay

        public init(_ amount: Int64, on day: CivilDay) { (self.amount, self.day) = (amount, day) }
    }

    public let amount: Money
    public let reason: Reason
    /// The earliest first. The rest of the amount has no date.
    public let releases: [Release]

    public init(_ amount: Money, _ reason: Reason, releases: [Release] = []) {
        self.amount = amount
        self.reason = reason
        self.releases = releases
    }
}

extension HeldFunds: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(amount, reason)
        if reason == .reserve || reason == .delay { writer.fields(releases) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        amount = try reader.field()
        reason = try reader.field()
        releases = reason == .reserve || reason == .delay ? try reader.field([Release].self) : []
    }
}

extension HeldFunds.Release: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(amount, day) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        amount = try reader.field()
        day = try reader.field()
    }
}
