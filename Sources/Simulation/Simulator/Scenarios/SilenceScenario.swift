import Cluster
import Node
import Primitives

/// One seeded run of three nodes, in which connections of a follower fall silent.
package enum SilenceScenario {
    /// Throws where a promise was broken.
    package static func run(seed: UInt64) throws {
        try World.simulate(seed: seed) { world in
            let gateway = try MeshScenario.cluster(
                in: world, nodeCount: 3, founderCount: 3, shardCount: 1)
            gateway.start()
            try MeshScenario.awaitRest(gateway)
            try world.run(for: .seconds(10))
            let leader =
                try gateway.nodes.firstIndex {
                    try gateway.status(of: $0)?.shards[0].isServing == true
                } ?? 0
            let order = (0..<3).map { (leader + $0) % 3 }
            gateway.balancedNodes = [order[1]]
            try play(gateway, order.map { gateway.nodes[$0] })
        }
    }

    private static func play(_ gateway: GatewayWorld, _ nodes: [SimulatedNode]) throws {
        let (world, leader, follower, third) = (gateway.world, nodes[0], nodes[1], nodes[2])
        func expect(_ what: String, within seconds: Double, _ isSo: () throws -> Bool) throws {
            try MeshScenario.expect(what, gateway, within: .seconds(seconds), isSo)
        }
        let recorder = ClientRecorder(gateway)
        let client = gateway.makeClients(1, paymentCount: 1, recorder)[0]
        world.fabric.partition(leader.process, follower.process)
        client.start()
        try expect("a lost ask is retried through the third node", within: 30) {
            client.isDone && client.sender.slowest < .seconds(2)
        }
        world.fabric.healAll()
        try world.run(for: .seconds(5))
        try expect("all are ready", within: 5) { try nodes.allSatisfy(gateway.isReady) }

        for peer in [leader, third] { world.fabric.partition(peer.process, follower.process) }
        try expect("a node that is cut off is unready", within: 1.5) {
            try !gateway.isReady(follower)
        }
        try world.run(for: .seconds(9))
        world.fabric.healAll()
        try world.run(for: .seconds(10))

        try expect("it stays unready after its return", within: 0) {
            try !gateway.isReady(follower) && gateway.isReady(leader) && gateway.isReady(third)
        }
        third.crash(.kill)
        try expect("it serves once it is needed", within: 8) { try gateway.isReady(follower) }
    }
}
