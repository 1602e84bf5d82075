/// One thing that a processor has done with money, in words that fit every processor. Tests take
/// these lines as the truth. A call that an idempotency key replays has none.
public struct ProcessorLine: Hashable, Sendable {
    public enum Kind: String, Hashable, Sendable, CaseIterable {
        case hold, decline, verification, capture, refund
        /// A payer is asked for money, by a regional method.
        case request
        /// A payer's money has come. One request may have several, of any amount.
        case credit
        /// A hold or a request is closed, by a call or by its age.
        case cancel, expiry
        /// The money of a capture or refund has come back.
        case captureFailed = "capture_failed"
        case refundFailed = "refund_failed"
        /// A dispute takes the money; a won one gives it back.
        case dispute
        case disputeWon = "dispute_won"
        case disputeLost = "dispute_lost"
        case payout
        /// Money of an earlier line that no batch will have: negative for a refund or a dispute.
        case elsewhere
    }

    public let kind: Kind
    public let account: String
    /// The processor's id of the payment, the same in all its lines; of a payout, its batch's.
    /// Of a credit, and of its refunds and disputes, it is the credit's id.
    public let payment: String
    /// The caller's reference of this call, or else of the payment; empty without one.
    public let reference: String
    /// In the processor's minor units. Only a payout and money elsewhere can be negative.
    public let amount: Int64
    /// Three letters, in upper case.
    public let currency: String

    public init(
        _ kind: Kind, account: String, payment: String, reference: String, amount: Int64,
        currency: String
    ) {
        self.kind = kind
        self.account = account
        self.payment = payment
        self.reference = reference
        self.amount = amount
        self.currency = currency.uppercased()
    }
}
