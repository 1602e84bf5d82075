import Cluster
import Node
import Primitives

/// One seeded run of three nodes in which a follower and the leader cannot reach each other: the
/// third node, which reaches both, relays the follower's requests.
public enum RelayScenario {
    /// Whether the follower could have payments served, while the same node led as before.
    public static func run(seed: UInt64) throws -> Bool {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        return try World.simulate(seed: seed, parameters: parameters) { try play($0) }
    }

    private static func play(_ world: World) throws -> Bool {
        let gateway = try GatewayWorld(world, nodeCount: 3, grows: false)
        gateway.start()
        try world.run(for: .seconds(20))
        guard let leader = try leader(of: gateway, asSeenBy: 0) else { return false }
        let follower = (leader + 1) % 3
        world.fabric.partition(
            gateway.nodes[leader].process, gateway.nodes[follower].process)
        // Until both have noticed that their connection is silent.
        try world.run(for: .seconds(15))
        let isServed = try gateway.isReady(gateway.nodes[follower])
        return try isServed && self.leader(of: gateway, asSeenBy: leader) == leader
    }

    private static func leader(of gateway: GatewayWorld, asSeenBy place: Int) throws -> Int? {
        let status = try gateway.status(of: gateway.nodes[place])
        let shard = status?.shards.first { $0.group == gateway.askedGroup }
        return shard?.leader.map { Int($0.rawValue) - 1 }
    }
}
