import Primitives

/// One seeded run in which a running node is started a second time, with an empty folder: the
/// second process is refused, and takes the node's place only once that one is gone.
public enum SecondStartScenario {
    /// Empty when the running node kept its place.
    public static func run(seed: UInt64) throws -> [String] {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        return try World.simulate(seed: seed, parameters: parameters) { try play($0) }
    }

    private static func play(_ world: World) throws -> [String] {
        let gateway = try GatewayWorld(world, nodeCount: 3, grows: false)
        gateway.start()
        guard try gateway.becomesReady(within: .seconds(30)) else { return ["no start"] }
        let first = gateway.nodes[Int.random(in: 0..<3, using: &world.random)]
        let second = try gateway.startAgain(first)
        _ = try world.run(limit: world.elapsed + .seconds(60)) {
            second.wasRefused || second.hasJoined
        }
        guard second.wasRefused, first.process.haltReasons.isEmpty else {
            return ["a second process took the place of \(first.process), which ran"]
        }
        first.crash(.kill)
        second.crash(.kill)
        second.restart()
        let isReplaced = try world.run(limit: world.elapsed + .seconds(60)) { second.hasJoined }
        return isReplaced ? [] : ["\(first.process) is gone, and its place is not given away"]
    }
}
