import Cluster
import Environment
import Gateway
import Journal
import Primitives
import Raft
import StateStore
import Topology

/// The dependencies of the hosts of a node's groups.
struct HostParts {
    let node: ClusterNode
    let journal: Journal
    var start: NodeStart
    let stored: StoredShards
    let snapshots: SnapshotStorage
    let environment: NodeEnvironment
    let cacheMegabytes: Int
    let bounds: WorkBounds

    init(
        _ recovery: NodeRecovery, _ configuration: NodeConfiguration, _ seat: Seat,
        _ environment: NodeEnvironment
    ) {
        (journal, start, stored) = (recovery.journal, recovery.start, recovery.stored)
        (snapshots, cacheMegabytes) = (recovery.snapshots, configuration.cacheMegabytes)
        bounds = configuration.gateway.bounds
        self.environment = environment
        node = ClusterNode(
            seat: seat, loop: environment.loop, journal: journal, log: recovery.promises,
            network: environment.network, connections: environment.connections,
            sealer: environment.sealer, halt: environment.halt, versions: configuration.versions,
            keepsLogFor: configuration.keepsLogFor, settings: SharedSettings(configuration),
            seed: environment.random.next())
    }

    /// The same for the groups of link shards, which come later.
    var ofLinkShards: HostParts {
        var parts = self
        parts.start.keep { $0.rawValue >= Topology.shardCountMax && $0 != ClusterNode.metaGroup }
        return parts
    }

    /// An aggregate takes about a KiB with its key, over the five of a payment.
    private static let cleanCountOfMegabyte = 1024
    /// A shard with fewer would read rows again that it has just evicted.
    private static let cleanCountMin = 256

    /// The share of each of a node's replicas.
    func cleanCount(among count: Int) -> Int {
        let share = cacheMegabytes * Self.cleanCountOfMegabyte / max(1, count)
        return bounds.cache(max(Self.cleanCountMin, share))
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
        if group.rawValue >= Topology.shardCountMax {
            snapshots.worker = environment.readWorker
        }
        return Replica(
            group: group, node: node, loop: environment.loop, journal: journal,
            log: start.groups[group], configuration: configuration, store: environment.store,
            stored: stored.applied[group], reader: environment.readWorker, snapshots: snapshots,
            halt: environment.halt, seed: environment.random.next(),
            cleanCountMax: cleanCount(among: start.shardCount))
    }
}
