import Clearing
import Connectors
import Payments
import Primitives

// A refund fails only if every sending was refused, also those of earlier leaders:
//
//   sent ─▶ refused ─▶ commit `refusedSince` ─▶ pause ─▶ commit its end ─▶ sent again
//
// A leader that finds `refusedSince` so knows that no sending is under way or unanswered.

/// The failed sendings of one payment's effects in one term, by their sequences.
struct EffectRetries {
    /// Far below the life of an idempotency key.
    var pace = Retries<UInt64>(pauseMax: .seconds(600))
    /// The first lasting refusal of refunds that no sending can have made.
    private var refusedSince: [UInt64: Timestamp] = [:]
    private var pausedUntil: [UInt64: Timestamp] = [:]
    private var explained: Set<UInt64> = []

    /// The time to roll a key or to fund an account. It goes by the clock of the payment's mode.
    private static let patienceMilliseconds: Int64 = 600_000

    /// Goes on with the refusals that an earlier leader has committed.
    mutating func resume(_ sequence: UInt64, refusedSince since: Timestamp) {
        refusedSince[sequence] = since
        explained.insert(sequence)
    }

    /// The command that begins the pause of a refund which no sending can have made; nil unless it
    /// has had a lasting refusal. Pauses grow, and end with the patience, as each costs two events:
    /// there are about twenty.
    mutating func pause(_ effect: Effect, at now: Timestamp) -> PaymentCommand? {
        guard let since = refusedSince[effect.trace.sequence],
            case let age = now.milliseconds - since.milliseconds, age < Self.patienceMilliseconds
        else { return nil }
        pausedUntil[effect.trace.sequence] = now.advanced(
            byMilliseconds: min(max(age / 2, 1000), 60_000))
        return .processor(.onlyRefused(effect: effect.number, since: since))
    }

    /// The command that has to be committed before a paused refund is sent; nil until that is due.
    func endPause(of effect: Effect, at now: Timestamp, _ instant: MonotonicInstant)
        -> PaymentInput?
    {
        let sequence = effect.trace.sequence
        guard pausedUntil[sequence] ?? now <= now, pace.isDue(sequence, at: instant) else {
            return nil
        }
        return PaymentInput(.processor(.onlyRefused(effect: effect.number, since: nil)))
    }

    /// The command that puts an effect's first lasting refusal into the payment's history.
    mutating func reason(
        _ refusal: @autoclosure () -> ProcessorRefusal?, readAs reading: Reading,
        of sequence: UInt64
    ) -> PaymentCommand? {
        switch reading {
        case .approved, .deferred, .accepted, .prepared, .received: return nil
        case .declined, .rejected, .unknown, .notFound, .follow, .keyUsed:
            guard let refusal = refusal(), !refusal.isTemporary, explained.insert(sequence).inserted
            else { return nil }
            return .processor(.refused(sequence: sequence, refusal))
        }
    }

    /// Takes the refusal of an operation whose earlier sendings were all refused. Returns the
    /// reading that fails it; nil while it is repeated.
    ///
    /// A capture or a close is never given up: once the cause is mended, it still saves the money.
    mutating func end(
        of operation: LinkOperation, refusedFor refusal: ProcessorRefusal?, at now: Timestamp
    ) -> Reading? {
        guard operation.kind == .refund, refusal?.isTemporary != true else { return nil }
        let since = refusedSince[operation.trace.sequence] ?? now
        refusedSince[operation.trace.sequence] = since
        guard since.advanced(byMilliseconds: Self.patienceMilliseconds) <= now else { return nil }
        return .declined(Decline(reason: .generic, responseCode: refusal?.code ?? "rejected"))
    }
}
