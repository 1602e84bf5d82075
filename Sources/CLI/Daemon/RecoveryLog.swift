import Cluster
import Logging
import Node
import Primitives

/// Logs the recovery of shards with damaged entries: here, or on so many nodes that no leader can
/// be elected.
struct RecoveryLog {
    /// The last logged state of a shard.
    private enum State: Hashable {
        case recovering(through: LogIndex)
        case halted(by: [String])
    }

    private var told: [GroupID: State] = [:]

    mutating func look(at status: ClusterStatus, _ logger: Logger) {
        for shard in status.shards + status.linkShards.map(\.status) {
            let state = Self.state(of: shard, status.members)
            guard state != told[shard.group] else { continue }
            told[shard.group] = state
            let name: Logger.MetadataValue = "\(shard.group.rawValue)"
            switch state {
            case .recovering(let index):
                logger.warning(
                    "shard entries damaged; fetching them from its other members",
                    metadata: ["shard": name, "through": "\(index)"])
            case .halted(let nodes):
                logger.error(
                    "shard halted: damaged entries on too many nodes to elect a leader",
                    metadata: ["shard": name, "nodes": "\(nodes.joined(separator: " "))"])
            case nil:
                logger.info("shard recovered", metadata: ["shard": name])
            }
        }
    }

    private static func state(of shard: ShardStatus, _ members: ClusterMembers) -> State? {
        if !shard.blockers.isEmpty {
            return .halted(by: shard.blockers.compactMap { members[$0]?.name })
        }
        return shard.recoversThrough.map { .recovering(through: $0) }
    }
}
