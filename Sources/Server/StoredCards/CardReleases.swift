import Cluster
import Gateway
import Links
import Payments
import Primitives
import Records
import StateStore

/// Makes and performs the orders that release all cards of a customer or a merchant. The methods
/// keep their customer, by which an erasure finds them. Loop only.
struct CardReleases {
    let shard: ShardGateway

    /// The methods of one entry, whose lanes are held together.
    private var batchCount: Int { shard.options.bounds.batch(32) }

    /// The fact for the entry that deletes the customer or, without one, closes the merchant.
    func order(for owner: MerchantMode, _ customer: CustomerID?) async -> [ShardEvent] {
        guard shard.host.clusterVersion.supports(.cardReferences) else { return [] }
        var due = shard.clock.now(isLive: owner.isLive)
        if let customer {
            guard await !methods(of: customer, owner).isEmpty else { return [] }
        } else {
            guard shard.routing.directory.hasProcessor(isLive: owner.isLive) else { return [] }
            due = due.advanced(byMilliseconds: CardRelease.closingDelayMilliseconds)
        }
        shard.host.noteInUse(.cardReferences)
        let stem = customer?.stem ?? owner.stem(of: "cards")
        let earlier: CardRelease? = await shard.replica.stored(stem)
        let order = CardRelease(
            stem: stem, owner: owner, customer: customer, due: due,
            version: (earlier?.version ?? 0) + 1)
        return [.recordChanged(.cardRelease(order), told: nil)]
    }

    func perform(_ order: CardRelease) async {
        let owner = order.owner
        guard order.due <= shard.clock.now(isLive: owner.isLive) else { return }
        if let customer = order.customer {
            guard await release(methods(of: customer, owner)) else { return }
        } else {
            var portions = shard.replica.portions(AggregateKind(.storedCard)) { rows in
                rows.compactMap { $0.record.flatMap(StoredCardEntry.init(record:)) }
                    .filter { $0.owner == owner && $0.released == nil }.map(\.method)
            }
            // The merchant may be reopened at any time.
            while await shard.replica.account(owner.merchant)?.closed != nil,
                let methods = await portions.next()
            {
                guard await release(methods) else { return }
            }
        }
        await shard.remove(.cardRelease(order), in: .settings(owner.merchant))
    }

    /// Those with a reference.
    private func methods(of customer: CustomerID, _ owner: MerchantMode) async -> [PaymentMethodID]
    {
        await shard.replica.methods(of: customer, owner).filter { $0.keptReference != nil }
            .map(\.id)
    }

    /// False when the term has ended.
    private func release(_ methods: [PaymentMethodID]) async -> Bool {
        for batch in methods.chunks(of: batchCount) {
            let isDone = await shard.lanes.holding {
                await shard.replica.lanes(
                    ofRows: batch.map { .record(RecordID(.method, $0.stem), in: shard.group) })
            } _: {
                var facts: [ShardEvent] = []
                for id in batch {
                    guard let next = await shard.replica.method(id)?.withoutReference else {
                        continue
                    }
                    facts.append(.recordChanged(.method(next), told: nil))
                }
                return await shard.proposeInParts(facts)
            }
            guard isDone else { return false }
        }
        return true
    }
}
