public import Primitives

// The mandate of a payment method. It begins with the method's first debit or its setup, and ends
// for good: the payer accepts the next one with a new payment method.
//
//   ends when                                        single use   multi use
//   its debit has succeeded or failed                yes          –
//   the bank rejects the account or the mandate      yes          yes
//   a debit is disputed, except for lack of funds    yes          yes
//   the method is detached or erased                 yes          yes

/// A mandate as its payment method keeps it. An object, so that cards stay small.
public final class MandateState: Hashable, Sendable {
    public let mandate: Mandate
    /// That of the one debit of a mandate for single use.
    public let amount: Money?
    /// Whether a debit has ended it.
    let hasEnded: Bool

    public init(_ mandate: Mandate, amount: Money? = nil, hasEnded: Bool = false) {
        self.mandate = mandate
        self.amount = mandate.isMultiUse ? nil : amount
        self.hasEnded = hasEnded
    }

    /// The state after a change of a payment whose last attempt debits the method.
    static func following(_ payment: Payment, from old: MandateState?) -> MandateState? {
        guard let attempt = payment.attempts.last, let used = attempt.presence.regional?.mandate
        else { return old }
        var state = old ?? MandateState(used, amount: payment.terms.amount)
        if attempt.hold != nil, state.mandate.formerCreditor != nil {
            state = state.with(formerCreditor: nil)
        }
        let final: [Decline.Reason?] = [.accountClosed, .debitNotAuthorized, .invalidAccount]
        let ends =
            state.mandate.isMultiUse
            ? final.contains(attempt.failure?.reason)
                || payment.disputes.contains { $0.reason != .insufficientFunds }
            : attempt.failure != nil || attempt.hold != nil
        return ends ? MandateState(state.mandate, amount: state.amount, hasEnded: true) : state
    }

    package func with(formerCreditor: String?) -> MandateState {
        var amended = mandate
        amended.formerCreditor = formerCreditor
        return MandateState(amended, amount: amount, hasEnded: hasEnded)
    }

    var erased: MandateState { MandateState(mandate.erased, amount: amount, hasEnded: true) }

    public static func == (left: MandateState, right: MandateState) -> Bool {
        left.mandate == right.mandate && left.amount == right.amount
            && left.hasEnded == right.hasEnded
    }

    public func hash(into hasher: inout Hasher) { hasher.combine(mandate) }
}

extension MandateState: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(mandate, amount, hasEnded) }

    public convenience init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(try reader.field(), amount: try reader.field(), hasEnded: try reader.field())
    }
}
