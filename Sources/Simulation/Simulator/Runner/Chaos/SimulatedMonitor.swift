import Chaos
import Cluster
import Gateway
import Links
import Node
import Primitives
import Resilience
import Topology

/// Asks the nodes some times a second what they lead and whether they are ready, as a monitor and a
/// load balancer do.
//
// Proof of `Sendable`: a world and all its loops run on one thread.
final class SimulatedMonitor: @unchecked Sendable {
    private let gateway: GatewayWorld
    private let run: ChaosRun
    private let scenario: ChaosScenario
    /// When each node last said that it is ready; nil once it has said otherwise.
    private var readyAt: [Duration?]

    /// A load balancer's check times out after a second.
    private static let silenceMax = Duration.milliseconds(1200)

    init(_ simulation: SimulationRun) {
        (gateway, run, scenario) = (simulation.gateway, simulation.chaos, simulation.scenario)
        readyAt = Array(repeating: gateway.elapsed, count: gateway.nodes.count)
    }

    func start() {
        watchLeaders()
        // Where availability is not judged, clients also ask the nodes that are in trouble.
        if scenario.load.paymentsInTenSeconds > 0 || scenario.steps.contains(where: \.isPermanent) {
            watchReadiness()
        }
        watchBreakers()
    }

    private func repeating(after delay: Duration, _ look: @escaping () -> Void) {
        if !run.isOver { gateway.world.schedule(after: delay, look) }
    }

    private func reach(_ place: Int) -> (Node, SimulatedLoop)? {
        let node = gateway.nodes[place]
        guard let running = node.running, let loop = node.process.incarnation?.loop,
            !node.process.isPaused
        else { return nil }
        return (running, loop)
    }

    private func watchLeaders() {
        for place in gateway.nodes.indices {
            guard let (node, loop) = reach(place) else {
                run.take(nil, of: place)
                continue
            }
            loop.start(node) { [self] node in
                let status = await node.clusterStatus()
                let (group, topology) = (gateway.askedGroup, status.topology)
                let whole = topology.placement(of: group).flatMap {
                    $0.isSettled ? $0.replicas : nil
                }
                let shard = status.shards.first { $0.group == group && $0.isServing }
                let sight = NodeSight(
                    servingTerm: shard?.term, leadsTopology: status.meta.isServing,
                    linkRegions: status.linkShards.filter(\.status.isServing).map(\.region),
                    shard: group.rawValue,
                    replicas: whole.map { Set($0.compactMap { topology[$0]?.name }) })
                run.take(sight, of: place)
            }
        }
        // The length of an election is one of the figures.
        repeating(after: .milliseconds(run.view.leader == nil ? 25 : 200), watchLeaders)
    }

    private func watchReadiness() {
        for place in gateway.nodes.indices {
            if !gateway.isRunning(place) { readyAt[place] = nil }
            guard let (node, loop) = reach(place) else { continue }
            loop.start(node) { [self] node in
                let isReady = await node.isReady()
                readyAt[place] = isReady ? gateway.elapsed : nil
            }
        }
        let ready = readyAt.indices.filter { place in
            readyAt[place].map { gateway.elapsed - $0 <= Self.silenceMax } ?? false
        }
        // With no node left any may be asked.
        gateway.readyNodes = run.isOver ? nil : ready
        repeating(after: .milliseconds(200), watchReadiness)
    }

    private func watchBreakers() {
        if let (node, loop) = run.view.leader.flatMap(reach) {
            loop.start(node) { [self] node in
                let links = await node.links.statuses().flatMap { $0.links ?? [] }
                run.takeBreakers(isAnyOpen: links.contains { $0.breaker != .closed })
            }
        }
        repeating(after: .milliseconds(500), watchBreakers)
    }
}
