public import Payments

/// An order of a restored shard that no counterpart has confirmed, and that is not sent while its
/// break is open. Either it follows the restored moment, to which an operator may have returned to
/// undo it, or its shop may have canceled it in the window of doubt, which no record shows.
///
///     held ─┬─ resend ───────────────▶ sent as a repetition, which the counterpart recognizes
///           ├─ fail ─────────────────▶ failed or canceled; refused within the window of doubt
///           └─ a line or a notice ───▶ the original has sent it
public enum HeldOrder: Hashable, Sendable {
    case refund(PaymentID, number: Int)
    case payout(PayoutID)
    /// The `twin` of its break is an adopted charge that may be its own.
    case deferral(PaymentID)

    public var breakID: String {
        switch self {
        case .refund(let payment, let number): "\(payment):restored-\(number)"
        case .payout(let payout): "\(payout):restored"
        case .deferral(let payment): "\(payment):restored"
        }
    }

    /// Nil for the id of another break.
    public init?(breakID: String) {
        let subject = String(breakID.prefix { $0 != ":" })
        if let payout = PayoutID(subject) {
            self = .payout(payout)
        } else if let payment = PaymentID(subject) {
            let number = breakID.split(separator: "-").last.flatMap { UInt8($0) }
            self = number.map { .refund(payment, number: Int($0)) } ?? .deferral(payment)
        } else {
            return nil
        }
        guard self.breakID == breakID else { return nil }
    }
}

extension Payment {
    /// The numbers of the refunds whose messages have no answer.
    public var unansweredRefunds: [Int] {
        effects.compactMap { effect in
            guard case .refund(let number) = effect.kind, effect.state == .open else { return nil }
            return number
        }
    }

    /// The orders that its shop could have withdrawn since. The head of the outbox cannot be
    /// canceled, and an offline attempt without an outcome may end in a deferral again.
    public var cancelableOrders: [HeldOrder] {
        guard !isAtRisk else { return [.deferral(id)] }
        return unansweredRefunds.filter { nextEffect?.kind != .refund(number: $0) }
            .map { .refund(id, number: $0) }
    }
}
