public import Payments
public import Primitives

/// The state of the first call with an idempotency key, as the refusal of a second one shows it.
public enum FirstUse: Hashable, Sendable {
    case reference(ProcessorReference)
    /// The processor's id of the object that the call was for.
    case object(String)
    /// The call still runs, and is not named.
    case running

    /// Whether it fits an earlier attempt that a restored copy has sent under the last one's key.
    /// One from before the opening proves nothing: the original may have gone on at another link.
    public func fitsEarlierAttempt(of payment: Payment, since opening: Timestamp) -> Bool {
        guard let last = payment.attempts.last else { return false }
        return payment.attempts.dropLast().contains { earlier in
            guard earlier.created >= opening, earlier.trace.link == last.trace.link,
                earlier.arrangement?.keyTurn == last.arrangement?.keyTurn
            else { return false }
            return switch self {
            case .reference(let named): named == ProcessorReference(earlier, of: payment)
            case .object(let id): id == earlier.processor?.id
            case .running: earlier.state != .notSent
            }
        }
    }
}
