import Linearizability
import Payments
import Primitives

/// One seeded run in which every disk is full again and again, under payments: they wait, and no
/// card is blamed for that.
public enum FullDiskScenario {
    /// Empty when every promise was kept.
    public static func run(seed: UInt64) throws -> [String] {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        return try World.simulate(seed: seed, parameters: parameters) { try play($0) }
    }

    private static func play(_ world: World) throws -> [String] {
        let gateway = try GatewayWorld(world, nodeCount: 3, grows: false)
        gateway.start()
        let recorder = ClientRecorder(gateway)
        let clients = gateway.makeClients(8, paymentCount: 20, recorder)
        world.schedule(after: .seconds(5)) { for client in clients { client.start() } }
        try world.run(for: .seconds(6))
        for _ in 0..<6 {
            for node in gateway.nodes { node.process.disk.faults.isFull = true }
            try world.run(for: .milliseconds(Int64.random(in: 200...9000, using: &world.random)))
            for node in gateway.nodes { node.process.disk.faults.isFull = false }
            try world.run(for: .milliseconds(Int64.random(in: 200...2000, using: &world.random)))
        }
        let final = try GatewayScenario.settle(
            gateway, until: world.elapsed + .seconds(180),
            areClientsDone: { clients.allSatisfy(\.isDone) })
        let blamed = final.payments.flatMap(\.attempts).filter { $0.state == .notSent }
        let unexplained = recorder.history.violation().map { ["P4 \($0)"] } ?? []
        return (blamed.isEmpty ? [] : ["\(blamed.count) cards failed that no issuer was asked for"])
            + GatewayChecks(final, clients: clients).violations() + unexplained
            + gateway.nodes.flatMap(\.process.haltReasons)
    }
}
