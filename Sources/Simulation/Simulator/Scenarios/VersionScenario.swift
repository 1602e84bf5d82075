import Linearizability
import Node
import Primitives
import Topology

/// One seeded run of a cluster in which one node has the program of the first release, until it is
/// replaced: the cluster's version rises then, and not before.
public enum VersionScenario {
    /// Empty when every promise was kept.
    public static func run(seed: UInt64) throws -> [String] {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        return try World.simulate(seed: seed, parameters: parameters) { try play($0) }
    }

    private static func play(_ world: World) throws -> [String] {
        let gateway = try GatewayWorld(world, nodeCount: 3, grows: false)
        let older = gateway.nodes[Int.random(in: 0..<3, using: &world.random)]
        older.versions = .ofFirstRelease
        gateway.start()
        let recorder = ClientRecorder(gateway)
        let clients = gateway.makeClients(3, paymentCount: 10, recorder)
        world.schedule(after: .seconds(2)) { for client in clients { client.start() } }
        // It is away for some time: a node that has not reported recently holds the others back as
        // well.
        try world.run(for: .seconds(10))
        older.crash(.kill)
        try world.run(for: .seconds(Int64.random(in: 1...30, using: &world.random)))
        older.restart()
        try world.run(for: .seconds(20))
        let early = try version(in: gateway)
        guard early == .first, older.process.haltReasons.isEmpty else {
            return ["version \(early?.description ?? "none") with a node of the first release"]
        }
        older.crash(.kill)
        older.versions = .current
        older.restart()
        let final = try GatewayScenario.settle(
            gateway, until: world.elapsed + .seconds(180),
            areClientsDone: { clients.allSatisfy(\.isDone) })
        let late = try version(in: gateway)
        let unexplained = recorder.history.violation().map { ["P4 \($0)"] } ?? []
        return (late == SupportedVersions.current.newest ? [] : ["the version does not rise"])
            + GatewayChecks(final, clients: clients).violations() + unexplained
            + gateway.nodes.flatMap(\.process.haltReasons)
    }

    /// The highest version that a node knows of.
    private static func version(in gateway: GatewayWorld) throws -> ClusterVersion? {
        try gateway.nodes.compactMap { try gateway.status(of: $0)?.topology.version }.max()
    }
}
