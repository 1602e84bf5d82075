import Cluster
import Environment
import Node
import Primitives

/// The work of each node in a cluster that has no requests.
package struct IdleCost: Codable, Sendable {
    package struct Figure: Codable, Sendable {
        package let mean: Double
        package let worst: Double

        fileprivate init(_ counts: [Int], per divisor: Int) {
            mean = Double(counts.reduce(0, +)) / Double(counts.count * divisor)
            worst = Double(counts.max() ?? 0) / Double(divisor)
        }
    }

    package let nodes: Int
    package let shards: Int
    package let connections: Figure
    /// Each a second. Bytes are those of frames, before encryption.
    package let messages: Figure
    package let bytes: Figure
    package let syncs: Figure

    /// The longest period of a node's regular messages.
    private static let seconds = 10

    /// Founds a cluster, lets it come to rest, and counts.
    package static func measure(nodeCount: Int, shardCount: Int, seed: UInt64) throws -> IdleCost {
        try World.simulate(seed: seed) { world in
            let gateway = try MeshScenario.cluster(
                in: world, nodeCount: nodeCount, founderCount: nodeCount, shardCount: shardCount)
            gateway.start()
            try MeshScenario.awaitRest(gateway)
            try world.run(for: ClusterNode.unusedMax + .seconds(seconds))
            let before = gateway.nodes.compactMap { $0.peek { $0.traffic } }
            try world.run(for: .seconds(seconds))
            let after = gateway.nodes.compactMap { $0.peek { $0.traffic } }
            try MeshScenario.expect("all nodes see each other", gateway, within: .zero) {
                MeshScenario.seeEachOther(gateway.nodes)
            }
            func rate(_ count: (NodeTraffic) -> Int) -> Figure {
                Figure(zip(after, before).map { count($0) - count($1) }, per: seconds)
            }
            return IdleCost(
                nodes: nodeCount, shards: shardCount,
                connections: Figure(after.map(\.connections), per: 1), messages: rate(\.frames),
                bytes: rate(\.bytes), syncs: rate(\.syncs))
        }
    }
}
