import Cluster
import Environment
package import Links
import Payments
package import Primitives
import StateStore

// Cards are the same on all replicas, so the leader reseals them through the log.

extension GatewayMachine {
    static func reseal(
        _ card: SealedCard, _ group: GroupID, _ table: inout AggregateTable<GatewayAggregate>
    ) {
        let key = AggregateKey.method(card.method, in: group)
        // A card that was erased meanwhile stays so.
        guard case .method(let method) = table[key], !method.sealedCard.isEmpty else { return }
        table.set(key, .method(method.with(sealedCard: card.bytes)))
    }
}

extension GatewayRouter {
    /// The cards of one entry: about a millisecond of the loop.
    private static let resealedCountMax = 32

    /// Whether a replica of this node has the sealed number of a card in live mode.
    package func holdsLiveCardNumber() async -> Bool {
        for shard in shards where shard.host.isReplica {
            var portions = shard.replica.keyedPortions(.method, withHidden: true) { _, aggregates in
                aggregates.contains { aggregate in
                    guard case .method(let method) = aggregate else { return false }
                    return method.isLive && method.instrument.kind == .card
                        && !method.sealedCard.isEmpty
                }
            }
            while let isFound = await portions.next() { if isFound { return true } }
        }
        return false
    }

    /// Visits the cards of this node's replica of a shard, and tells how many of each portion are
    /// under an older key; or, where this node leads, reseals them and tells how many.
    package func sweepCards(
        of group: GroupID, _ cards: any CardOpener, reseals: Bool, found: @Sendable (Int) -> Void
    ) async {
        guard let shard = shards.first(where: { $0.group == group }), shard.host.isReplica else {
            return
        }
        let leader = reseals ? await shard.current() : nil
        if reseals, leader == nil { return }
        // The cards of a child that is not open yet need their key too.
        var portions = shard.replica.keyedPortions(.method, withHidden: !reseals) { _, aggregates in
            let outdated = aggregates.compactMap { aggregate -> SealedCard? in
                guard case .method(let method) = aggregate, !method.sealedCard.isEmpty else {
                    return nil
                }
                return cards.isCurrent(SealedCard(method)) ? nil : SealedCard(method)
            }
            return (aggregates.count, outdated)
        }
        while let (rowCount, outdated) = await portions.next() {
            await node.budget.spend(WorkBudget.steps(forRows: rowCount), for: .resealing)
            guard let leader else {
                found(outdated.count)
                continue
            }
            let count = leader.options.bounds.batch(Self.resealedCountMax)
            for start in stride(from: 0, to: outdated.count, by: count) {
                let batch = outdated[start...].prefix(count).compactMap(cards.resealed)
                if batch.isEmpty { continue }
                guard await leader.propose([.cardsResealed(batch)]) else { return }
                found(batch.count)
                await node.budget.spend(batch.count / 8, for: .resealing)
            }
        }
    }
}
