import Cluster
import Gateway
import Keyring
import Linearizability
import Node
import Payments
import Primitives
import StateStore
import Vault

/// One seeded run in which the key is rotated under payments, by two operators at once, while nodes
/// crash and lose their disks and HSMs. It lasts until the old key is destroyed; then a node loses
/// its disk once more, and starts with nothing but that key. The keyring's destination fails too.
public enum RotationScenario {
    /// Empty when every promise was kept.
    public static func run(seed: UInt64) throws -> [String] {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        return try World.simulate(seed: seed, parameters: parameters) { try play($0) }
    }

    private static func play(_ world: World) throws -> [String] {
        let gateway = try GatewayWorld(world, nodeCount: 3, grows: false)
        let store = SimulatedArchive(world)
        // The record stays readable: by it, a node that has lost its disk starts during an outage.
        (store.isDown, store.downPrefix) = (true, "keys/")
        for node in gateway.nodes {
            node.keyringStore = store
            node.keyPolicy.backupDays = 0
            node.forbidden = [("a card number", Array("4242424242424242".utf8))]
        }
        gateway.start()
        let recorder = ClientRecorder(gateway)
        let clients = gateway.makeClients(8, paymentCount: 4, recorder)
        if try gateway.becomesReady(within: .seconds(30)) { return ["P1 key 1 has no copy"] }
        store.isDown = false
        guard try gateway.becomesReady(within: .seconds(60)) else { return ["P7 no start"] }
        store.isDown = world.random.chance(1, in: 2)
        for (place, client) in clients.dropLast().enumerated() {
            world.schedule(after: .seconds(2 * place)) { client.start() }
        }
        try world.run(for: .seconds(5))
        let membership = MembershipFaults(gateway)
        let end = world.elapsed + .seconds(600)
        for _ in 0..<4 {
            rotate(gateway)
            try world.run(for: .milliseconds(Int64.random(in: 0...6000, using: &world.random)))
            try strike(gateway, membership, until: end)
            guard isRecoverable(gateway, from: store) else { return ["P1 a key has no copy"] }
            if world.random.chance(1, in: 2) { store.isDown = false }
        }
        store.isDown = false
        while gateway.nodes.contains(where: { $0.keys.versions != [2] })
            || copies(in: store).map({ $0.oldest.number }) != [2]
        {
            guard isRecoverable(gateway, from: store) else { return ["P1 a key has no copy"] }
            guard world.elapsed < end else { return ["P7 the old key is not destroyed"] }
            rotate(gateway)
            try world.run(for: .seconds(1))
        }
        membership.loseDisk(of: gateway.nodes[0], for: .milliseconds(100))
        clients.last?.start()
        try world.run(for: .seconds(5))
        let final = try GatewayScenario.settle(
            gateway, until: world.elapsed + .seconds(180),
            areClientsDone: { clients.allSatisfy(\.isDone) && membership.isAtRest })
        let unexplained = recorder.history.violation().map { ["P4 \($0)"] } ?? []
        return try GatewayChecks(final, clients: clients).violations() + unexplained
            + ReplicaChecks(gateway).violations(in: world, limit: .seconds(30))
            + gateway.nodes.flatMap { try losses(of: $0, gateway) + $0.process.haltReasons }
    }

    private static func copies(in store: SimulatedArchive) -> [Keyring] {
        store.objects.sorted { $0.key < $1.key }.compactMap { Keyring(fileBytes: $0.value) }
    }

    /// Whether each new key that seals is in a copy.
    private static func isRecoverable(_ gateway: GatewayWorld, from store: SimulatedArchive) -> Bool
    {
        let kept = copies(in: store).flatMap(\.versions).map(\.wrappedKey)
        return gateway.nodes.map(\.keys.keyring.sealing).allSatisfy {
            $0.number == 1 || kept.contains($0.wrappedKey)
        }
    }

    /// Asks two nodes, unless one has the second key.
    static func rotate(_ gateway: GatewayWorld) {
        guard gateway.nodes.allSatisfy({ $0.keys.versions == [1] }) else { return }
        for node in gateway.nodes.prefix(2) {
            node.begin { _ = try await VaultOperations($0).rotateKeys() }
        }
    }

    private static func strike(
        _ gateway: GatewayWorld, _ membership: MembershipFaults, until end: Duration
    ) throws {
        let world = gateway.world
        let node = gateway.nodes[Int.random(in: 0..<3, using: &world.random)]
        let duration = Duration.milliseconds(Int64.random(in: 100...5000, using: &world.random))
        switch Int.random(in: 0..<4, using: &world.random) {
        case 0: node.crash(.kill)
        case 1: node.crash(.powerLoss)
        case 2: node.hsm.isUnplugged = true
        default: membership.loseDisk(of: node, for: duration)
        }
        try world.run(for: duration)
        _ = try world.run(limit: end) { membership.isAtRest }
        node.hsm.isUnplugged = false
        node.restart()
    }

    /// The data that the remaining key does not open.
    static func losses(of node: SimulatedNode, _ gateway: GatewayWorld) throws -> [String] {
        var found = node.repairCount > 0 ? ["P1 \(node.process) needed a repair"] : []
        for group in gateway.groups {
            var sealing = node.rowSealing(of: group)
            _ = try node.openStore.export(group, countMax: 1000, byteCountMax: 1 << 20) { _, rows in
                for row in rows {
                    switch sealing.open(row).flatMap({ try? GatewayAggregate(row: $0) }) {
                    case nil: found.append("P1 \(node.process) cannot open \(row.key.id)")
                    case .method(let method)
                    where !method.sealedCard.starts(with: node.keys.cardHeader):
                        found.append("P1 \(method.id) is under a destroyed key")
                    default: break
                    }
                }
                return true
            }
        }
        return found
    }
}
