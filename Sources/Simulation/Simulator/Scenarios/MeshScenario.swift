import Chaos
import Cluster
import Environment
import Keyring
import Linearizability
import Node
import Primitives
import Topology
import Vault

/// One seeded run in which a cluster outgrows its full mesh under payments, loses a region, gets it
/// back, rotates its key, and removes a node that is down.
package enum MeshScenario {
    /// Empty when every promise was kept.
    package static func run(nodeCount: Int, shardCount: Int, seed: UInt64) throws -> [String] {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        return try World.simulate(seed: seed, parameters: parameters) { world in
            try play(
                cluster(
                    in: world, nodeCount: nodeCount,
                    founderCount: min(nodeCount, Neighbours.fullMeshCountMax - 1),
                    shardCount: shardCount))
        }
    }

    private static let regions = ["eu", "us", "ap"]

    static func cluster(
        in world: World, nodeCount: Int, founderCount: Int, shardCount: Int
    ) throws -> GatewayWorld {
        try GatewayWorld(
            world, nodeCount: nodeCount, shardCount: shardCount, founderCount: founderCount,
            places: (0..<nodeCount).map { ChaosCluster.Place(region: regions[$0 % regions.count]) },
            hostForgets: false)
    }

    private static func play(_ gateway: GatewayWorld) throws -> [String] {
        let (world, nodes) = (gateway.world, gateway.nodes)
        gateway.holdSeconds = 5
        gateway.start(joins: 4000...6000)
        let recorder = ClientRecorder(gateway)
        let clients = gateway.makeClients(6, paymentCount: 3, recorder)
        try world.run(for: .seconds(4))
        for client in clients[..<2] { client.start() }
        try awaitRest(gateway)
        // The connections of the full mesh close.
        try world.run(for: ClusterNode.unusedMax + .seconds(2))

        let region = Int.random(in: regions.indices, using: &world.random)
        let left = nodes.indices.filter { $0 % regions.count != region }.map { nodes[$0] }
        for place in nodes.indices where place % regions.count == region {
            nodes[place].crash(.powerLoss)
        }
        for client in clients[2..<4] { client.start() }
        try expect("the other regions pay, and see only each other", gateway) {
            clients[..<4].allSatisfy(\.isDone) && seeEachOther(left)
        }
        for node in nodes { node.restart() }
        try awaitRest(gateway)
        for client in clients[4...] { client.start() }
        RotationScenario.rotate(gateway)
        try expect("all nodes seal with the new key", gateway) {
            nodes.allSatisfy { $0.keys.keyring.sealing.number == 2 }
        }
        let final = try GatewayScenario.settle(gateway, until: world.elapsed + .seconds(180)) {
            clients.allSatisfy(\.isDone)
        }
        let found =
            try GatewayChecks(final, clients: clients).violations()
            + (recorder.history.violation().map { ["P4 \($0)"] } ?? [])
            + ReplicaChecks(gateway).violations(in: world, limit: .seconds(30))
            + nodes.flatMap(\.process.haltReasons)
        try removeLast(of: gateway)
        return found
    }

    private static func removeLast(of gateway: GatewayWorld) throws {
        let last = gateway.nodes[gateway.nodes.count - 1]
        let name = last.process.name
        last.crash(.kill)
        gateway.nodes[0].begin { _ = await $0.change(.leave(name: name, allowsFewer: true)) }
        try expect("a node is removed", gateway) { gateway.topology.node(called: name) == nil }
        last.restart()
        try expect("a removed node ends", gateway) {
            last.hasDeparted && seeEachOther(gateway.nodes.dropLast())
        }
    }

    /// Waits until all nodes have one topology, in which nothing is left to do.
    static func awaitRest(_ gateway: GatewayWorld) throws {
        try expect("the cluster comes to rest", gateway) {
            let topology = gateway.topology
            return topology.version == SupportedVersions.current.newest && topology.isSettled
                && topology.nodes.allSatisfy { $0.token != 0 }
                && gateway.nodes.allSatisfy { $0.topology?.epoch == topology.epoch }
                && seeEachOther(gateway.nodes)
        }
    }

    /// Whether each of these nodes knows the time, and that just these run.
    static func seeEachOther(_ nodes: [SimulatedNode]) -> Bool {
        let members = Set(nodes.compactMap { $0.peek { $0.seat.member } })
        return nodes.allSatisfy { node in
            node.peek { cluster in
                cluster.time.isKnown
                    && Set(cluster.onLoop { $0.runningPeers } + [cluster.seat.member]) == members
            } == true
        }
    }

    static func expect(
        _ what: String, _ gateway: GatewayWorld, within time: Duration = .seconds(90),
        _ isSo: () throws -> Bool
    ) throws {
        let world = gateway.world
        let end = world.elapsed + time
        while try !isSo() {
            guard world.elapsed < end else {
                throw WorldFailure.violated(
                    "P7 not within \(time): \(what)", elapsed: world.elapsed)
            }
            try world.run(for: .milliseconds(500))
        }
    }
}
