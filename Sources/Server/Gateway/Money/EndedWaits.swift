import Clearing
package import Cluster
import Environment
import Payments
import Primitives
import StateStore

/// Resolves the break of an overdue wait in the entry that ends the wait.
struct EndedWaitsParticipant: PaymentParticipant {
    func takesPart(in payment: Payment, of shard: ShardGateway) -> Bool {
        // Only lines end the wait for a batch, which may be shorter.
        payment.created.advanced(byMilliseconds: Wait.silentDayCount * CivilDay.milliseconds)
            <= shard.clock.now(isLive: payment.isLive)
    }

    func facts(of step: PaymentStep, in shard: ShardGateway) async -> [ShardEvent] {
        guard !step.events.isEmpty else { return [] }
        let now = shard.clock.now(isLive: step.new.isLive)
        let rows = await shard.replica.lateRows(
            of: step.new.endedBreaks(since: step.old, at: now), "its result has come")
        return rows.isEmpty ? [] : [.stored(rows)]
    }
}

extension Replica where Machine == GatewayMachine {
    /// The rows that resolve those of the breaks that are open, as their items have come after all.
    package func lateRows(of ids: [String], _ note: String) async -> [MoneyRow] {
        guard !ids.isEmpty else { return [] }
        await prefetch(ids.map { AggregateKey(group: group, kind: .clearingBreak, id: $0) })
        var rows: [MoneyRow] = []
        for id in ids {
            guard var found = await clearingBreak(id), found.resolution == nil else { continue }
            (found.kind, found.resolution) = (.late, note)
            rows.append(.break(found))
        }
        return rows
    }
}
