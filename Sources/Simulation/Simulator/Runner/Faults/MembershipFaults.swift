import Cluster
import Node
import Primitives
import Topology

/// Removes a node's disk, or the node from the cluster, and brings it back as a new member.
///
/// One at a time: a cluster that loses a second disk while it replaces the first may rightly lose
/// its majority. So the next one waits until the new member sees the intended members in every
/// group, and until all nodes know them: one that was down meanwhile would not vote for a member
/// that it has not heard of.
final class MembershipFaults {
    private enum State {
        case idle
        /// The node is asked whether all groups have their intended members.
        case looking
        /// It is without its disk until `backAt`.
        case away(SimulatedNode, backAt: Duration)
        /// It is leaving, and ends afterwards.
        case leaving(SimulatedNode, askedAt: Duration)
        /// It is back, and becomes a member.
        case joining(SimulatedNode)
    }

    private let gateway: GatewayWorld
    private var world: World { gateway.world }
    private var state = State.idle
    private var asked: (node: SimulatedNode, startCount: Int)?
    private(set) var replacedCount = 0

    private static let lookInterval = Duration.milliseconds(300)

    init(_ gateway: GatewayWorld) {
        self.gateway = gateway
    }

    var isAtRest: Bool {
        switch state {
        case .idle: true
        // A process that was killed never answers.
        case .looking:
            asked.map { $0.node.startCount != $0.startCount || $0.node.process.incarnation == nil }
                ?? false
        case .away, .leaving, .joining: false
        }
    }

    /// Takes the node's disk away for a while, if the others have everything.
    func loseDisk(of node: SimulatedNode, for duration: Duration) {
        ifSettled(node) { [unowned self] in
            node.crash(.powerLoss)
            reinstall(node)
            state = .away(node, backAt: world.elapsed + duration)
            look()
        }
    }

    /// The peers may finish an upgrade without the node, and would then refuse its old program.
    private func reinstall(_ node: SimulatedNode) {
        node.replaceDisk()
        node.versions = .current
    }

    /// Gives up, as all nodes are dead for good.
    func stop() { state = .idle }

    /// Brings a node without a disk back before its time.
    func endAbsence() {
        guard case .away(let node, _) = state else { return }
        node.restart()
        state = .joining(node)
    }

    /// Removes the node from the cluster, as an operator would, by way of another one.
    func remove(_ node: SimulatedNode) {
        guard peer(of: node)?.process.incarnation != nil else { return }
        ifSettled(node) { [unowned self] in
            askToRemove(node)
            look()
        }
    }

    private func peer(of node: SimulatedNode) -> SimulatedNode? {
        gateway.nodes.first { $0 !== node && $0.running != nil }
    }

    private func askToRemove(_ node: SimulatedNode) {
        state = .leaving(node, askedAt: world.elapsed)
        guard let peer = peer(of: node), let asked = peer.running else { return }
        let name = node.process.name
        peer.process.incarnation?.loop.start(asked) {
            _ = await $0.change(.leave(name: name, allowsFewer: true))
        }
    }

    /// Does something once the node itself reports that all groups have their intended members.
    private func ifSettled(_ node: SimulatedNode, _ action: @escaping () -> Void) {
        guard isAtRest, node.running != nil else { return }
        state = .looking
        ask(node) { [unowned self] topology, member in
            state = .idle
            let others = gateway.nodes.filter { $0 !== node }
            // A node that has not joined yet would delay the one that returns.
            guard topology.isSettled, others.allSatisfy(\.hasJoined),
                Self.isWhole(topology, without: member)
            else { return }
            state = .looking
            ifKnown(topology, to: others[...], action)
        }
    }

    /// Does something if all these nodes run, and have the same topology.
    private func ifKnown(
        _ topology: Topology, to nodes: ArraySlice<SimulatedNode>, _ action: @escaping () -> Void
    ) {
        guard let node = nodes.first else {
            state = .idle
            return action()
        }
        ask(node) { [unowned self] found, _ in
            guard found.epoch == topology.epoch else {
                state = .idle
                return
            }
            ifKnown(topology, to: nodes.dropFirst(), action)
        }
    }

    /// Whether a majority of each group's replicas is elsewhere. A node that was held up may know
    /// of a cluster that was smaller, where it had something alone.
    private static func isWhole(_ topology: Topology, without member: MemberID) -> Bool {
        let places = topology.shards + topology.linkShards.map(\.place) + [topology.meta]
        return places.allSatisfy { place in
            place.replicas.count { $0 != member } * 2 > place.replicas.count
        }
    }

    private func look() {
        world.schedule(after: Self.lookInterval) { [self] in proceed() }
    }

    private func proceed() {
        switch state {
        case .idle, .looking:
            return
        case .away(let node, let backAt):
            if world.elapsed >= backAt {
                node.restart()
                state = .joining(node)
            }
        case .leaving(let node, let askedAt):
            // A node that was down when it left learns of it at its next start.
            if node.hasDeparted {
                node.crash(.kill)
                reinstall(node)
                node.restart()
                state = .joining(node)
            } else if world.elapsed > askedAt + .seconds(30) {
                // A partition or a crash may have taken the request.
                askToRemove(node)
            }
        case .joining(let node):
            ask(node) { [unowned self] topology, member in
                guard topology.isSettled, topology[member] != nil else { return }
                replacedCount += 1
                state = .idle
            }
        }
        look()
    }

    /// Asks the node for its topology, if it runs.
    private func ask(
        _ node: SimulatedNode, _ body: @escaping (Topology, MemberID) -> Void
    ) {
        guard let running = node.running, let loop = node.process.incarnation?.loop else {
            if case .looking = state { state = .idle }
            return
        }
        asked = (node, node.startCount)
        let callback = TopologyCallback(body: body)
        loop.start(running) { running in
            callback.body(running.cluster.topology, running.cluster.seat.member)
        }
    }
}

// Proof: a world and all its loops run on one thread.
private struct TopologyCallback: @unchecked Sendable {
    let body: (Topology, MemberID) -> Void
}
