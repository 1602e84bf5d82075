import Cluster
import Gateway
import Linearizability
import Node
import Primitives
import StateStore

/// One seeded run in which a part of a node's stored state becomes unreadable: the node detects
/// that when it needs it, gets a copy from a peer, and goes on.
public enum StateRepairScenario {
    public struct Verdict: Sendable {
        public let paymentCount: Int
        /// How often a node's state was replaced.
        public let repairCount: Int
        /// Empty when every promise was kept.
        public let violations: [String]
    }

    public static func run(seed: UInt64) throws -> Verdict {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        return try World.simulate(seed: seed, parameters: parameters) { try play($0) }
    }

    private static func play(_ world: World) throws -> Verdict {
        let gateway = try GatewayWorld(world, nodeCount: 3, grows: false)
        gateway.start()
        let recorder = ClientRecorder(gateway)
        let clients = gateway.makeClients(4, paymentCount: 50, recorder)
        world.schedule(after: .seconds(2)) { for client in clients { client.start() } }
        try damage(gateway.nodes[Int.random(in: 0..<3, using: &world.random)], gateway)
        let final = try GatewayScenario.settle(
            gateway, until: world.elapsed + .seconds(300),
            areClientsDone: { clients.allSatisfy(\.isDone) })
        let different = try ReplicaChecks(gateway).violations(in: world, limit: .seconds(60))
        let unexplained = recorder.history.violation().map { ["P4 \($0)"] } ?? []
        return Verdict(
            paymentCount: final.payments.count,
            repairCount: gateway.nodes.reduce(0) { $0 + $1.repairCount },
            violations: GatewayChecks(final, clients: clients).violations() + different
                + unexplained + gateway.nodes.flatMap(\.process.haltReasons))
    }

    /// Cuts a byte off the merchant's books, which every payment needs, while the node is down.
    private static func damage(_ node: SimulatedNode, _ gateway: GatewayWorld) throws {
        let world = gateway.world
        _ = try world.run(limit: world.elapsed + .seconds(60)) {
            (try? node.openStore).map {
                StateFaultScenario.books(in: $0, gateway.groups) != nil
            } == true
        }
        // The first peer that it asks then has stored less than the node itself.
        let lagging = world.seed.isMultiple(of: 2) ? gateway.nodes.first { $0 !== node } : nil
        if let lagging {
            lagging.crash(.kill)
            try world.run(for: .seconds(5))
            lagging.restart()
        }
        node.crash(.kill)
        let state = try SimulatedState(onMachineOf: node.process)
        defer { state.close() }
        guard let (applied, row) = StateFaultScenario.books(in: state.store, gateway.groups) else {
            return world.fail("the node has no books to damage")
        }
        let damaged = AggregateRow(
            key: row.key, owner: row.owner, created: row.created, version: row.version,
            isOpen: row.isOpen, payload: row.payload.dropLast())
        try state.store.write([
            StateBatch(
                group: applied.group, appliedIndex: applied.index, appliedTerm: applied.term,
                rows: [damaged])
        ])
        state.close()
        node.restart()
    }
}
