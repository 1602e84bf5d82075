import Primitives

/// Breaks the edges of a world and their connections, by a seed of its own, until it is stopped.
final class EdgeFaults {
    private enum Fault: String, CaseIterable {
        case kill = "edge kill"
        /// It comes back with an old map.
        case isolation = "edge isolation"
        /// A member serves its requests, and the answers do not arrive.
        case lostAnswers = "edge lost answers"
        case reset = "edge reset"
    }

    private let gateway: GatewayWorld
    private var world: World { gateway.world }
    private var random: SeededRandom
    private var isStopped = false
    private(set) var counts: [String: Int] = [:]

    init(_ gateway: GatewayWorld) {
        self.gateway = gateway
        random = SeededRandom(seed: derivedSeed(gateway.world.seed, "edge faults"))
    }

    func start() {
        guard let edge = gateway.edges.randomElement(using: &random) else { return }
        world.schedule(after: draw(upTo: 6000)) { [unowned self] in
            guard !isStopped else { return }
            inject(Fault.allCases.randomElement(using: &random)!, into: edge)
            start()
        }
    }

    func stop() {
        isStopped = true
        for edge in gateway.edges {
            for node in gateway.nodes { world.fabric.heal(node.process, edge.process) }
            edge.restart()
        }
    }

    /// The edges that do not find all members again.
    func violations() throws -> [String] {
        let names = gateway.servingNodes.map { gateway.nodes[$0].process.name }.sorted()
        var lost: [SimulatedEdge] { gateway.edges.filter { $0.connected != names } }
        if !lost.isEmpty { try world.run(for: .seconds(20)) }
        return lost.map { "\($0.process) is connected to \($0.connected) only" }
    }

    private func draw(upTo milliseconds: Int64) -> Duration {
        .milliseconds(Int64.random(in: 100...milliseconds, using: &random))
    }

    private func inject(_ fault: Fault, into edge: SimulatedEdge) {
        counts[fault.rawValue, default: 0] += 1
        world.note("fault: \(fault.rawValue) of \(edge.process)")
        let (fabric, members) = (world.fabric, gateway.nodes.map(\.process))
        switch fault {
        case .kill: edge.crash(.kill)
        case .isolation: for member in members { fabric.partition(member, edge.process) }
        case .lostAnswers:
            fabric.cut(from: members.randomElement(using: &random)!, to: edge.process)
        case .reset: for member in members { fabric.resetStreams(member, edge.process) }
        }
        world.schedule(after: draw(upTo: 15_000)) {
            for member in members { fabric.heal(member, edge.process) }
            edge.restart()
        }
    }
}
