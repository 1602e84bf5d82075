import Clearing
import Connectors
import Payments
import Primitives

/// The failed sendings of one payment's effects in one term, by their sequences.
struct EffectRetries {
    /// Far below the life of an idempotency key.
    var pace = Retries<UInt64>(pauseMax: .seconds(600))
    /// The first lasting refusal of refunds that no sending can have made.
    private var refusedSince: [UInt64: Timestamp] = [:]
    private var explained: Set<UInt64> = []

    /// The time to roll a key or to fund an account. It goes by the clock of the payment's mode.
    private static let patienceMilliseconds: Int64 = 600_000

    /// The command that puts an effect's first lasting refusal into the payment's history.
    mutating func reason(
        _ refusal: @autoclosure () -> ProcessorRefusal?, readAs reading: Reading,
        of sequence: UInt64
    ) -> PaymentCommand? {
        switch reading {
        case .approved, .deferred, .accepted, .prepared, .received: return nil
        case .declined, .rejected, .unknown, .notFound, .follow:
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
