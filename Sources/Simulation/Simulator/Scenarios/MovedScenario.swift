import Environment
import Primitives

/// One seeded run in which every node gets a new address while it is down, and then one alone,
/// which the others' files do not have.
public enum MovedScenario {
    /// Nodes that did not become ready after a move.
    public static func run(seed: UInt64) throws -> [String] {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        return try World.simulate(seed: seed, parameters: parameters) { try play($0) }
    }

    private static func play(_ world: World) throws -> [String] {
        let gateway = try GatewayWorld(world, nodeCount: 3, grows: false)
        gateway.start()
        guard try gateway.becomesReady(within: .seconds(30)) else { return ["no start"] }
        try move(gateway.nodes, toPort: 7100, configuring: gateway.nodes)
        guard try gateway.becomesReady(within: .seconds(60)) else {
            return ["all nodes moved, and do not find each other"]
        }
        let moved = gateway.nodes[Int.random(in: 0..<3, using: &world.random)]
        try move([moved], toPort: 7200, configuring: [moved])
        guard try gateway.becomesReady(within: .seconds(60)) else {
            return ["\(moved.process) moved, and a peer does not find it"]
        }
        return []
    }

    private static func move(
        _ moved: [SimulatedNode], toPort port: UInt16, configuring told: [SimulatedNode]
    ) throws {
        let names = moved.map(\.process.name)
        let addresses = Dictionary(
            uniqueKeysWithValues: names.map { ($0, SocketAddress(host: $0, port: port)) })
        for node in moved { node.crash(.kill) }
        for node in told { node.configure(addresses) }
        for node in moved { node.restart() }
    }
}
