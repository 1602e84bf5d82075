import Chaos
import Node
import Primitives
import Recovery
import Topology

/// One seeded run in which a release replaces all replicas while the archive is down. Only the blue
/// nodes then have the log of the last payments.
public enum FormerReplicaScenario {
    /// The end of the blue nodes.
    public enum Ending: Sendable {
        /// They are removed, and the archive returns five seconds later.
        case removed
        /// They are stopped as the archive returns, ahead of their next round.
        case stopped
        /// The archive returns only after their removal.
        case removedInOutage
        /// The same, but they have died before.
        case deadInOutage
    }

    public struct Verdict: Sendable {
        public let removalTime: Duration
        /// Nil when a restore reaches the end of the archive.
        public let restoreFailure: String?
    }

    private static let interval = Duration.seconds(20)

    public static func run(seed: UInt64, _ ending: Ending) throws -> Verdict {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        return try World.simulate(seed: seed, parameters: parameters) { try play($0, ending) }
    }

    private static func play(_ world: World, _ ending: Ending) throws -> Verdict {
        let gateway = try GatewayWorld(
            world, nodeCount: 6, shardCount: 1, founderCount: 3,
            places: Array(repeating: ChaosCluster.Place(region: "eu"), count: 6))
        let archive = SimulatedArchive(world)
        let clients = gateway.makeClients(1, paymentCount: 2, ClientRecorder(gateway))
        defer { withExtendedLifetime(clients) {} }
        try promote(gateway, after: clients, without: archive)
        let blue = gateway.nodes[..<3]
        if ending == .stopped {
            archive.isDown = false
            for node in blue { node.begin { await $0.stop() } }
            try world.run(for: .seconds(6))
        }
        if ending == .stopped || ending == .deadInOutage {
            for node in blue { node.crash(.kill) }
        }
        let begun = world.elapsed
        try take(.finish, gateway) { $0 == nil }
        if ending == .removed {
            try world.run(for: .seconds(5))
            archive.isDown = false
        }
        try SimulatedOperator(gateway: gateway).wait("the removal") {
            gateway.topology.nodes.count == 3 && blue.allSatisfy { $0.topology == nil }
        }
        let removalTime = world.elapsed - begun
        archive.isDown = false
        try world.run(for: interval + .seconds(5))
        do {
            _ = try archive.restore(to: .latest, seenBy: gateway.nodes[3])
            return Verdict(removalTime: removalTime, restoreFailure: nil)
        } catch { return Verdict(removalTime: removalTime, restoreFailure: "\(error)") }
    }

    private static func promote(
        _ gateway: GatewayWorld, after clients: [SimulatedClient], without archive: SimulatedArchive
    ) throws {
        let (world, desk) = (gateway.world, SimulatedOperator(gateway: gateway))
        let green = gateway.nodes[3...]
        archive.isFaulty = false
        (gateway.archive, gateway.keepsLogFor, gateway.balancedNodes) = (archive, .zero, [0, 1, 2])
        // A scheduled full copy would cover the gap.
        gateway.adjust = { ($0.backup.interval, $0.backup.everyHours) = (interval, 0) }
        for node in green { node.holdStart() }
        gateway.start(joins: 0...0)
        try world.run(for: .seconds(15))
        let isBackedUp = OperatorOrders(gateway).backUp()
        try desk.wait("a backup") { isBackedUp() }
        try take(.begin, gateway) { $0 != nil }
        for node in green { node.releaseStart() }
        // All replicas compact their logs meanwhile, so that green needs snapshots.
        try world.run(for: interval + .seconds(5))
        try desk.wait("the green nodes") { try green.allSatisfy(gateway.isReady) }
        for node in gateway.nodes { node.begin { await $0.drainWhenRemoved { false } } }
        archive.isDown = true
        for client in clients { client.start() }
        try desk.wait("the payments") { clients.allSatisfy(\.isDone) }
        try take(.promote(isForced: true), gateway) { $0?.serving == .green }
        try desk.wait("the move") { gateway.topology.isReleaseSettled }
        gateway.balancedNodes = [3, 4, 5]
        try world.run(for: .seconds(2))
    }

    private static func take(
        _ step: ReleaseStep, _ gateway: GatewayWorld, until isDone: (Release?) -> Bool
    ) throws {
        let desk = SimulatedOperator(gateway: gateway)
        try desk.wait("\(step)") {
            desk.begin { _ = await $0.change(.release(step)) }
            return try gateway.run(forCalm: .seconds(11)) { isDone(gateway.topology.release) }
        }
    }
}
