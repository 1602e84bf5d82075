import Linearizability
import Primitives

/// One seeded run in which a node has just been replaced, and the other two lose power. Only one of
/// them returns: its log has the successor, and its state on the disk may not.
public enum SuccessorScenario {
    /// Empty when every promise was kept.
    public static func violations(seed: UInt64) throws -> [String] {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        return try World.simulate(seed: seed, parameters: parameters) { try play($0) }
    }

    private static func play(_ world: World) throws -> [String] {
        let gateway = try GatewayWorld(world, nodeCount: 3, grows: false)
        gateway.start()
        let (back, gone) = (gateway.nodes[0], gateway.nodes[1])
        let membership = MembershipFaults(gateway)
        try SimulatedOperator(gateway: gateway, pauseMax: .milliseconds(200)).wait("the change") {
            guard membership.replacedCount == 0 else { return true }
            membership.loseDisk(of: gateway.nodes[2], for: .seconds(1))
            return false
        }
        gone.crash(.powerLoss)
        back.crash(.powerLoss)
        back.restart()
        let clients = gateway.makeClients(3, paymentCount: 5, ClientRecorder(gateway))
        let isReady = try (0..<30).contains { _ in
            try world.run(for: .seconds(1))
            return try gateway.isReady(back)
        }
        gone.restart()
        for client in clients { client.start() }
        let final = try withExtendedLifetime(membership) {
            try GatewayScenario.settle(
                gateway, until: world.elapsed + .seconds(180),
                areClientsDone: { clients.allSatisfy(\.isDone) })
        }
        return (isReady ? [] : ["P3 two of three nodes do not serve"])
            + GatewayChecks(final, clients: clients).violations()
            + gateway.nodes.flatMap(\.process.haltReasons)
    }
}
