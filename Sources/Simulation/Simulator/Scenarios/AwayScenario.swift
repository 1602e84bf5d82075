import Cluster
import Linearizability
import Node
import Primitives
import StateStore

/// One seeded run in which a node is away for as long as a restart of its machine takes, under
/// payments: it comes back by the log that its peers have kept, and is not ready before it has all
/// that was committed meanwhile.
public enum AwayScenario {
    /// Empty when every promise was kept.
    public static func run(seed: UInt64) throws -> [String] {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        return try World.simulate(seed: seed, parameters: parameters) { try play($0) }
    }

    private static func play(_ world: World) throws -> [String] {
        let gateway = try GatewayWorld(world, nodeCount: 3, grows: false)
        gateway.keepsLogFor = ClusterNode.keepsLogForDefault
        gateway.start()
        let recorder = ClientRecorder(gateway)
        let clients = gateway.makeClients(6, paymentCount: 40, recorder)
        world.schedule(after: .seconds(2)) { for client in clients { client.start() } }
        let place = Int.random(in: 0..<3, using: &world.random)
        let away = gateway.nodes[place]
        try world.run(until: .seconds(5))
        away.crash(world.random.chance(1, in: 2) ? .kill : .powerLoss)
        try world.run(for: .seconds(Int64.random(in: 15...60, using: &world.random)))
        let committed = try indexes(of: gateway.nodes[(place + 1) % 3], gateway, \.commitIndex)
        away.restart()
        let early = try groupsMissing(committed, in: away, gateway)
        let final = try GatewayScenario.settle(
            gateway, until: world.elapsed + .seconds(180),
            areClientsDone: { clients.allSatisfy(\.isDone) })
        let installedCount = try away.openStore.installedStates().count
        let unexplained = recorder.history.violation().map { ["P4 \($0)"] } ?? []
        return (installedCount == 0 ? [] : ["\(installedCount) groups came back by snapshots"])
            + early.map { "ready without all of \($0)" }
            + GatewayChecks(final, clients: clients).violations() + unexplained
            + gateway.nodes.flatMap(\.process.haltReasons)
    }

    /// Groups of which the node lacks entries when it first reports that it is ready.
    private static func groupsMissing(
        _ committed: [GroupID: LogIndex], in node: SimulatedNode, _ gateway: GatewayWorld
    ) throws -> [GroupID] {
        let limit = gateway.world.elapsed + .seconds(60)
        while try !gateway.isReady(node) {
            guard gateway.world.elapsed < limit else {
                gateway.world.fail("\(node.process) does not become ready")
                return []
            }
            try gateway.world.run(for: .milliseconds(1))
        }
        let applied = try indexes(of: node, gateway, \.appliedIndex)
        return committed.filter { applied[$0.key] ?? 0 < $0.value }.keys.sorted()
    }

    private static func indexes(
        of node: SimulatedNode, _ gateway: GatewayWorld, _ index: KeyPath<ShardStatus, LogIndex>
    ) throws -> [GroupID: LogIndex] {
        let groups = try gateway.status(of: node)?.groups ?? []
        return groups.reduce(into: [:]) { $0[$1.group] = $1[keyPath: index] }
    }
}
