public import Payments

/// A refund or payout that was ordered after a restored moment, and that no counterpart has
/// confirmed. An operator may have returned to that moment to undo it, so it is not sent while its
/// break is open.
///
///     held ─┬─ resend ───────────────▶ sent as a repetition, which the counterpart recognizes
///           ├─ fail ─────────────────▶ failed or canceled; refused within the window of doubt
///           └─ a line or a notice ───▶ the original has sent it
public enum HeldOrder: Hashable, Sendable {
    case refund(PaymentID, number: Int)
    case payout(PayoutID)
    /// A deferred payment that an adopted charge resembles. Sending it may charge it twice.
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
}
