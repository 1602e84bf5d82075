import Cluster
import Node
import Primitives

/// One seeded run of three nodes of which two stop at the same moment: their leaderships go to the
/// third, and not back and forth between the two.
public enum StoppedTogetherScenario {
    /// A stopping node may transfer to the other before it has learned that it is stopping too.
    public static let termCountMax = 4

    /// By how many terms the group went on that was led most often meanwhile.
    public static func run(seed: UInt64) throws -> Int {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        return try World.simulate(seed: seed, parameters: parameters) { try play($0) }
    }

    private static func play(_ world: World) throws -> Int {
        let gateway = try GatewayWorld(world, nodeCount: 3, grows: false)
        gateway.start()
        try world.run(for: .seconds(15))
        let stays = Int.random(in: 0..<3, using: &world.random)
        let before = try terms(gateway, stays)
        for (place, simulated) in gateway.nodes.enumerated() where place != stays {
            guard let node = simulated.running, let loop = simulated.process.incarnation?.loop
            else { continue }
            loop.start(node) { node in await node.stop() }
        }
        try world.run(for: .seconds(4))
        let after = try terms(gateway, stays)
        return after.map { Int($0.value) - Int(before[$0.key] ?? 0) }.max() ?? 0
    }

    private static func terms(_ gateway: GatewayWorld, _ place: Int) throws -> [GroupID: Term] {
        guard let status = try gateway.status(of: gateway.nodes[place]) else {
            gateway.world.fail("the node that stays does not answer")
            return [:]
        }
        return status.groups.reduce(into: [:]) { $0[$1.group] = $1.term }
    }
}
