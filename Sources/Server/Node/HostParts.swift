import Cluster
import Journal
import Primitives
import Raft
import StateStore
import Topology

/// The dependencies of the hosts of a node's groups.
struct HostParts {
    let node: ClusterNode
    let journal: Journal
    let start: NodeStart
    let stored: StoredShards
    let snapshots: SnapshotStorage
    let environment: NodeEnvironment
    let cacheMegabytes: Int

    /// The same for the groups of link shards, which come later.
    var ofLinkShards: HostParts {
        HostParts(
            node: node, journal: journal, start: start.ofLinkShards, stored: stored,
            snapshots: snapshots, environment: environment, cacheMegabytes: cacheMegabytes)
    }

    /// An aggregate takes about a KiB with its key, over the five of a payment.
    private static let cleanCountOfMegabyte = 1024
    /// A shard with fewer would read rows again that it has just evicted.
    private static let cleanCountMin = 256

    /// A node may have a replica of every shard.
    private var cleanCountOfShard: Int {
        let count = cacheMegabytes * Self.cleanCountOfMegabyte
        return max(Self.cleanCountMin, count / max(1, node.seat.founding.shards.count))
    }

    /// - Parameter founders: where the group's log begins, unless the start knows.
    func replica<Machine: ShardMachine>(
        _ group: GroupID, founders: [MemberID] = []
    ) -> Replica<Machine> {
        let founding = try? Configuration(voters: founders)
        guard let configuration = start.configurations[group] ?? founding else {
            preconditionFailure("\(group) has no members")
        }
        // The topology and the links are small, and a new member serves nothing without them: their
        // snapshots do not wait behind a shard's.
        var snapshots = snapshots
        if Int(group.rawValue) >= node.seat.founding.shards.count {
            snapshots.worker = environment.readWorker
        }
        return Replica(
            group: group, node: node, loop: environment.loop, journal: journal,
            log: start.groups[group], configuration: configuration, store: environment.store,
            stored: stored.applied[group], reader: environment.readWorker, snapshots: snapshots,
            halt: environment.halt, seed: environment.random.next(),
            cleanCountMax: cleanCountOfShard)
    }
}
