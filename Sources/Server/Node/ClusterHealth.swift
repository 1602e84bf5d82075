import Cluster
package import Primitives
import Telemetry
import Topology

/// Whether a cluster has all its replicas, as one node sees it.
package struct ClusterHealth: Sendable {
    package enum NodeState: String, CaseIterable, Sendable {
        case up, down
        /// Down for `cluster.replace_after`, and still meant to have replicas.
        case dead
        /// Dead, and no group needs it any more.
        case replaced
    }

    private let topology: Topology
    private let up: Set<MemberID>
    private let replaced: Set<MemberID>
    private let weakenedCount: Int

    package init(_ status: ClusterStatus) {
        topology = status.topology
        up = Set(status.connected + [status.members.own])
        replaced = topology.replaced
        weakenedCount = topology.weakenedCount(up: up)
    }

    /// Every group has its intended members, and all of them are up.
    package var isWhole: Bool { topology.isFounded && topology.isSettled && weakenedCount == 0 }

    package func state(of member: MemberID) -> NodeState {
        if up.contains(member) { return .up }
        return replaced.contains(member) ? .replaced : topology.isDead(member) ? .dead : .down
    }

    /// A line for operators.
    package var summary: String {
        guard topology.isFounded else { return "not whole: the cluster has not begun yet" }
        guard !isWhole else { return "whole: every shard has all its replicas" }
        guard weakenedCount > 0 else { return "replicas are moving" }
        let groups = weakenedCount == 1 ? "1 group has" : "\(weakenedCount) groups have"
        return "not whole: \(groups) a replica on a node that is down; \(outlook)"
    }

    private var outlook: String {
        guard topology.version.supports(.healing), topology.isOn(.healing) else {
            return "healing is off, so start or remove that node"
        }
        guard topology.mayHeal(up: up) else {
            return "nothing is rebuilt while half of the nodes are down"
        }
        guard topology.dead.count > replaced.count else {
            return "the rebuild begins after cluster.replace_after"
        }
        return topology.isSettled
            ? "a rebuild needs a majority of the replicas, and a further node: sunny cluster join"
            : "the rebuild runs"
    }

    func report(to found: MetricRegistry) {
        found.report(
            "sunny_groups_under_replicated", "Raft groups with a replica on a node that is down.",
            weakenedCount)
        found.report(
            "sunny_groups_moving", "Raft groups whose members are changing.", topology.movingCount)
        found.report(
            "sunny_cluster_nodes", "Nodes that are up, down, dead or replaced.", by: "state",
            NodeState.allCases.reduce(into: [String: Int]()) { counts, state in
                counts[state.rawValue] = topology.nodes.count { self.state(of: $0.id) == state }
            })
        found.report(
            "sunny_cluster_shards", "Shards that serve slots.", topology.slots.groups.count)
        found.report("sunny_cluster_splits", "Splits under way.", topology.splits.count)
        let release = topology.release
        found.report("sunny_release_under_way", "1 during a blue-green release.", release != nil)
        found.report(
            "sunny_canary_shards", "Shards in the release's canary.",
            release?.canary?.leaders.count ?? 0)
        found.report(
            "sunny_canary_rolled_back", "1 if the last canary was rolled back automatically.",
            release?.verdict != nil)
    }
}
