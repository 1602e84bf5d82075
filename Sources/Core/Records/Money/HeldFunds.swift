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
        /// A sanctions hit, which must not be named.
        case review
        /// A window of doubt. From version 21 of the cluster on.
        case restore

        /// The end of a sentence such as "€5.00 is held back …".
        public var words: String {
            switch self {
            case .pendingRefunds: "for pending refunds that no pending charge covers"
            case .openDisputes: "until its disputes are decided"
            case .fraction: "as no bank pays such a fraction"
            case .noBank: "as the gateway has no bank for payouts in this mode"
            case .noBankAccount: "until there is a bank account for this currency"
            case .review: "while payouts are paused for a review by the gateway's operator"
            case .restore: "until the records of processors and bank have confirmed a restore"
            }
        }
    }

    public let amount: Money
    public let reason: Reason

    public init(_ amount: Money, _ reason: Reason) {
        self.amount = amount
        self.reason = reason
    }

    /// The parts of one currency's books that are held.
    ///
    /// - Parameters:
    ///   - obstacle: stops every payout of this currency.
    ///   - stopped: the sum of the payouts that a review or a restore keeps pending.
    public static func all(
        in books: LedgerBalances, _ currency: Currency, obstacle: Reason?, stopped: Int64
    )
        -> [HeldFunds]
    {
        func money(_ amount: Int64) -> Money { Money(minorUnits: amount, currency: currency) }
        let payable = books.payable(reserved: 0)
        let whole = money(payable).roundedDown.minorUnits
        let parts: [(Int64, Reason)] = [
            (obstacle == .restore ? 0 : stopped + (obstacle == .review ? payable : 0), .review),
            (obstacle == .restore ? stopped + payable : 0, .restore),
            (obstacle == nil ? payable - whole : 0, .fraction),
            (obstacle == .noBank ? payable : 0, .noBank),
            (obstacle == .noBankAccount ? payable : 0, .noBankAccount),
            (-books[.merchantAvailable] - payable, .pendingRefunds),
            (-books[.disputeHold], .openDisputes),
        ]
        return parts.filter { $0.0 > 0 }.map { HeldFunds(money($0.0), $0.1) }
    }
}

extension HeldFunds: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(amount, reason) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        amount = try reader.field()
        reason = try reader.field()
    }
}
