import Clearing
import Cluster
import Connectors
import Payments
import Primitives

/// Completes a sale of which a restore has adopted only the hold. A processor's notice does not
/// tell a sale from a hold, but the retry does, and its caller would never capture. Loop only.
struct LostHold {
    let shard: ShardGateway

    /// Captures the adopted hold of a payment, or that of its stand-in. False where the caller has
    /// to retry. It enters that payment's lane.
    func capture(_ id: PaymentID, of amount: Money) async -> Bool {
        guard var lost = await shard.replica.payment(id) else { return true }
        if await shard.hasStandIn(for: lost) {
            // Two with money are a double, which an operator ends.
            guard lost.statusName == .canceled, let other = await shard.replica.payment(id.standIn)
            else { return true }
            lost = other
        }
        guard lost.isAdopted, lost.terms.amount == amount, let hold = lost.openHold else {
            return true
        }
        let isOverdue = hold.expires <= shard.clock.now(isLive: lost.isLive)
        let actor = await shard.transaction(lost.id)
        let isCommitted = await actor.advance(
            .answer(PaymentInput(isOverdue ? .expire : .capture(amount: nil))))
        await shard.passivate(actor)
        guard isCommitted, let after = await shard.replica.payment(lost.id) else { return false }
        // The hold may also have ended during the wait for its lane.
        return after.amountCaptured > 0
            || after.openHold.map { $0.expires > shard.clock.now(isLive: after.isLive) } == true
    }
}
