import Cluster
package import Payments
import Primitives
import Records

/// An approval that only a settlement file, a processor's books or an adoption shows.
///
/// Its entry may have many payments, and has no participants. So the changes to the card and the
/// customer are committed first. After a crash the record is read again, and finds them done.
package struct RecordedApproval {
    private let step: PaymentStep

    /// Nil unless the events approve the last attempt.
    package init?(_ events: [PaymentEvent], of old: Payment) {
        var approved: Int?
        for case .approved(.authorization(let number), _, _, _, _) in events { approved = number }
        guard let approved else { return nil }
        var new = old
        for event in events { new.mustEvolve(event) }
        guard approved == new.attempts.count - 1 else { return nil }
        step = PaymentStep(old: old, new: new, events: events, isCommand: false)
    }

    /// The caller holds the payment's lane and no later one, or the shard is closed.
    package func commitAhead(in shard: ShardGateway) async {
        let cards = SavedCardParticipant()
        await shard.lanes.holding {
            await cards.lanes(for: step, in: shard)
                + SessionParticipant().lanes(for: step, in: shard)
        } _: {
            var facts = await cards.facts(of: step, in: shard)
            if step.changesCustomer, let id = step.new.terms.details.session {
                facts += await shard.sessions.updateCustomer(of: id, CheckoutProgress(step.new))
            }
            if !facts.isEmpty { _ = await shard.proposeCertainly(facts) }
        }
        await StandingParticipant().noteLateApproval(of: step.new, in: shard)
    }
}
