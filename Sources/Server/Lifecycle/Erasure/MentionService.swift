import Cluster
package import Environment
package import Gateway
import Primitives
import StateStore

/// Adds the objects from before version 26 of the cluster to the index of mentions. Entries keep
/// the index meanwhile, so one walk is enough. A new leader begins it again.
package actor MentionService: ShardService {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private let shard: ShardGateway
    private var isBuilding = false

    /// The rows of one entry: a few milliseconds of the loop.
    private static let batchCount = 128

    package init(_ shard: ShardGateway) { (self.shard, loop) = (shard, shard.loop) }

    package func doChores() async {
        guard !isBuilding, shard.holding?.handover == nil,
            await shard.replica.facts().mentions == .building
        else { return }
        isBuilding = true
        loop.spawn {
            await shard.run(job: "index of mentions") { await self.build() }
            self.isBuilding = false
        }
    }

    private func build() async {
        let (party, count) = (WorkParty("mentions"), shard.options.bounds.batch(Self.batchCount))
        for kind in Mentions.indexedKinds {
            var portions = shard.replica.keyedPortions(kind) { keys, aggregates in
                (count: keys.count, rows: zip(keys, aggregates).flatMap(Mentions.rows))
            }
            while !shard.hasEnded, let (readCount, rows) = await portions.next() {
                for first in stride(from: 0, to: rows.count, by: count) {
                    let batch = Array(rows[first...].prefix(count))
                    guard await shard.proposeCertainly([.opaque(batch)]) else { return }
                }
                // Not between the reading and its entries: retention may remove these objects.
                let stepCount = WorkBudget.steps(forRows: readCount + 4 * rows.count)
                await shard.budget.spend(stepCount, for: party)
            }
        }
        _ = await shard.proposeCertainly([.mentions(.complete)])
    }
}
