import Cluster
import Primitives
import Topology
import Vault

/// The events of a growing cluster: counted for the report, and told in the trace.
final class GrowthStory {
    private let gateway: GatewayWorld
    var counts: [String: Int] = [:]

    init(_ gateway: GatewayWorld) {
        self.gateway = gateway
    }

    func tell(_ text: String, as name: String? = nil) {
        gateway.note(text)
        if let name { counts[name, default: 0] += 1 }
    }

    /// A timeout shows the placements, and each node's view.
    func wait(
        _ what: String, pauseMax: Duration = .milliseconds(200), _ isDone: () throws -> Bool
    ) throws {
        try SimulatedOperator(gateway: gateway, pauseMax: pauseMax).wait(
            what, why: { state }, isDone)
    }

    private var state: String {
        let topology = gateway.topology
        func names(_ members: [MemberID]) -> String {
            members.map { topology[$0]?.name ?? "\($0)" }.joined(separator: ",")
        }
        func text(_ place: ShardPlacement) -> String {
            names(place.replicas) + (place.isSettled ? "" : " (moving)")
        }
        var state = [
            "version \(topology.version), dead [\(names(topology.dead))]",
            "blue [\(names(topology.nodes(of: .blue).map(\.id)))]",
            "topology on \(text(topology.meta))",
            "links on \(topology.linkShards.map { text($0.place) })",
        ]
        for (group, place) in zip(gateway.groups, topology.shards) {
            let slots = topology.slots.range(of: group)?.description ?? "none"
            state.append("shard \(group.rawValue): slots \(slots) on \(text(place))")
        }
        for node in gateway.nodes {
            let served = (gateway.groups + [ClusterNode.metaGroup]).compactMap { group in
                node.servingTerm(of: group).map { "\(group.rawValue) in term \($0)" }
            }
            let view = node.topology.map {
                "epoch \($0.epoch), keys \(node.keys.versions), serves \(served)"
            }
            state.append("\(node.process): \(view ?? "down")")
        }
        return state.map { "\n| \($0)" }.joined()
    }
}
