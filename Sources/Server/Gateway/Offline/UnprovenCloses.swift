import Clearing
import Cluster
import Connectors
import Payments
import Primitives

/// The breaks of offline attempts whose close a processor has not confirmed. A proof or an operator
/// ends them, and the payment is sent again. Loop only.
struct UnprovenCloses {
    let shard: ShardGateway

    /// Nil unless the attempt's close is unproven.
    static func report(on attempt: Attempt, of payment: Payment, at: Timestamp) -> ClearingBreak? {
        guard payment.isCloseUnproven(of: attempt.number) else { return nil }
        let id = ClearingBreak.id(ofClose: attempt.number, in: payment.id)
        let reference = ProcessorReference(attempt, of: payment)
        let consequence =
            payment.isAtRisk
            ? "the offline payment waits; if they neither hold nor have charged it, run "
                + "sunny settlement resend \(id)"
            : "a hold may stay until it expires"
        return ClearingBreak(
            id: id, kind: .unproven, source: attempt.trace.link, subject: "\(payment.id)",
            detail: "they have not confirmed the cancellation of \(reference): \(consequence)",
            since: at)
    }

    /// Resolves the breaks of the closes that these events, which led to this state, prove.
    func resolutions(by events: [PaymentEvent], of payment: Payment) async -> [ShardEvent] {
        var rows: [MoneyRow] = []
        for event in events {
            let effect: Int
            switch event {
            case .effectAcknowledged(let number, _, _), .deferral(.closeProven(let number, _)):
                effect = number
            default: continue
            }
            guard case .reversal(.authorization(let attempt)) = payment.effects[effect].kind,
                var found = await shard.replica.clearingBreak(
                    ClearingBreak.id(ofClose: attempt, in: payment.id)),
                found.resolution == nil
            else { continue }
            found.resolution = "they have confirmed the cancellation"
            rows.append(.break(found))
        }
        return rows.isEmpty ? [] : [.stored(rows)]
    }
}
