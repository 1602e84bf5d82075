import Payments
import Primitives

/// Reports reversals of authorizations with an unknown outcome.
struct ReversalNotices {
    let shard: ShardGateway
    /// After the events.
    let payment: Payment

    func tell(_ events: [PaymentEvent]) {
        for event in events {
            switch event {
            case .lost(let request, .abandoned, _)
            where payment.attempts[request.attempt].isRegional:
                continue
            case .lost(_, _, let reversal), .lateApproval(_, let reversal):
                shard.onNotice(.reversalBegun(payment.id, link: reversal.link))
            case .effectAcknowledged(let number, _, _):
                tellEnd(of: payment.effects[number], refusedWith: nil)
            case .effectRefused(let number, let code, _):
                tellEnd(of: payment.effects[number], refusedWith: code)
            default:
                continue
            }
        }
    }

    private func tellEnd(of effect: Effect, refusedWith code: String?) {
        // Reversals of payments that a merchant canceled, or a payer left, are not worth a line.
        guard case .reversal(let request) = effect.kind,
            payment.attempts[request.attempt].failure?.reason != .attemptExpired
        else { return }
        if case .canceled = payment.status { return }
        shard.onNotice(.reversalEnded(payment.id, link: effect.trace.link, refusedWith: code))
    }
}
