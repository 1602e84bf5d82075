import Cluster
import Logging
import Node
import Primitives

/// Logs differences between replicas after which this node goes on: it agrees with the majority, or
/// there is none.
struct DifferenceLog {
    private var told: [GroupID: StateDifference] = [:]

    mutating func look(at status: ClusterStatus, _ logger: Logger) {
        for shard in status.groups {
            guard let difference = shard.lastDifference, difference != told[shard.group] else {
                continue
            }
            told[shard.group] = difference
            switch difference.judgement {
            case .withMajority:
                logger.error(
                    "peer state diverged from the majority",
                    metadata: ["difference": "\(difference)"])
            case .undecided:
                logger.critical(
                    "replicas diverged and no majority agrees",
                    metadata: ["difference": "\(difference)"])
            case .against:
                // The process is ending, with a message.
                break
            }
        }
    }
}
