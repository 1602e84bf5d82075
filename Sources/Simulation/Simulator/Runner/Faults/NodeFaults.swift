import Chaos
import Environment
import Node
import Primitives
import Topology

/// Breaks and mends the machines of one cluster. Faults may overlap: a node's state follows from
/// all that are in force.
// Proof: a world and all its loops run on one thread.
final class NodeFaults: @unchecked Sendable {
    let membership: MembershipFaults
    private let gateway: GatewayWorld
    private var world: World { gateway.world }
    private let nodes: [SimulatedNode]
    private var random: SeededRandom
    /// The lasting faults of each node.
    private var inForce: [[(disturbance: Disturbance, end: Duration)]]
    /// For each node, the number of failed syncs, each of which may end it.
    private var failedSyncCounts: [Int]
    /// Nodes that are restarted one after the other; the first is under way.
    private var restarting: [(node: Int, upgrades: Bool)] = []
    /// The port of each node for its peers.
    private var ports: [UInt16]
    /// Whether a restore has replaced the cluster, so that no node is started any more.
    private var isRetired = false

    /// A service manager kills a node that has not ended by then.
    private static let stopPatience = Duration.seconds(3)

    init(_ gateway: GatewayWorld) {
        (self.gateway, nodes, membership) = (gateway, gateway.nodes, MembershipFaults(gateway))
        random = gateway.world.makeRandom("breaker")
        inForce = nodes.map { _ in [] }
        ports = nodes.map { _ in 7000 }
        failedSyncCounts = nodes.map { _ in 0 }
    }

    var isAtRest: Bool { membership.isAtRest && restarting.isEmpty }

    /// The reasons of nodes that ended by themselves, without a fault that explains it.
    var unexpectedEnds: [String] {
        zip(nodes, failedSyncCounts).flatMap { node, allowedCount in
            let reasons = node.process.haltReasons.filter { !SimulatedNode.isOfDeparture($0) }
            return reasons.count > allowedCount ? reasons.map { "\(node.process): \($0)" } : []
        }
    }

    func retire() {
        (isRetired, restarting) = (true, [])
        membership.stop()
    }

    // MARK: Breaking

    func begin(_ disturbance: Disturbance) -> FaultInjector.Probe {
        if disturbance.fault == .newAddresses { return move(disturbance.nodes) }
        return disturbance.probe(disturbance.nodes.map { breakNode($0, disturbance) })
    }

    /// Returns whether the fault has taken effect so far.
    private func breakNode(_ number: Int, _ disturbance: Disturbance) -> () -> Bool {
        let (node, fault) = (nodes[number], disturbance.fault)
        let process = node.process
        func rises(_ count: @escaping () -> Int) -> () -> Bool {
            let before = count()
            return { count() > before }
        }
        let hasEnded = rises { process.crashCount }
        if !fault.isMomentary {
            inForce[number].append((disturbance, world.elapsed + disturbance.duration))
            enforce(fault, on: number)
        }
        switch fault {
        case .kill, .powerLoss:
            node.crash(fault == .kill ? .kill : .powerLoss)
            return hasEnded
        case .stop:
            stop(node)
            return hasEnded
        case .bitFlip, .stateBitFlip:
            node.crash(.kill)
            let isDamaged = node.hasJoined && damage(node, fault)
            return { isDamaged }
        case .pause: return { process.isPaused }
        case .restart, .upgrade:
            restarting.append((number, fault == .upgrade))
            if restarting.count == 1 { restartNext() }
            return rises { node.startCount }
        case .diskFull:
            node.hasBadDisk = true
            return rises { process.disk.refusedCount }
        case .diskStall, .diskSlow: return rises { process.delayedWorkCount }
        case .syncFailure:
            node.hasBadDisk = true
            failedSyncCounts[number] += 1
            process.disk.faults.failingSynchronizationCount = 1
            let hasHalted = rises { process.haltReasons.count }
            start(number, once: hasHalted)
            return hasHalted
        case .hsmUnplugged: return rises { node.vaultFailureCount }
        case .lostDisk:
            membership.loseDisk(of: node, for: disturbance.duration)
            return { !node.hasJoined }
        case .remove:
            membership.remove(node)
            return rises { process.haltReasons.count(where: SimulatedNode.isOfDeparture) }
        case .transfer:
            let (group, name) = (gateway.askedGroup, process.name)
            // The leader performs it.
            for other in nodes where other !== node {
                other.begin { _ = await $0.transfer(shard: Int(group.rawValue), to: name) }
            }
            return { node.servingTerm(of: group) != nil }
        default: return { process.clock.wallOffsetMilliseconds != 0 }
        }
    }

    /// Gives a machine the state that the faults of one kind demand together.
    private func enforce(_ fault: ChaosFault, on number: Int) {
        let node = nodes[number]
        let all = inForce[number].filter { $0.disturbance.fault == fault }
        let rest = all.map { $0.end - world.elapsed }.max()
        switch (fault, rest) {
        case (.pause, let rest?): node.pause(for: rest)
        case (.pause, nil): node.process.resume()
        case (.diskStall, let rest?): node.process.stallWorkers(for: rest)
        case (.diskStall, nil): node.process.endWorkerStall()
        case (.diskSlow, _): node.process.workDelay = all.map(\.disturbance.time).max() ?? .zero
        case (.diskFull, _): node.process.disk.faults.isFull = !all.isEmpty
        case (.hsmUnplugged, _): node.hsm.isUnplugged = !all.isEmpty
        default: break
        }
    }

    private func damage(_ node: SimulatedNode, _ fault: ChaosFault) -> Bool {
        if fault == .bitFlip { return DamageScenario.decay(node.process.disk, &random) > 0 }
        guard let state = try? SimulatedState(onMachineOf: node.process) else { return false }
        defer { state.close() }
        return (try? StoredDamage.flipBit(in: state.store, of: gateway.askedGroup)) ?? false
    }

    private func stop(_ node: SimulatedNode) {
        guard let running = node.running, let loop = node.process.incarnation?.loop else {
            // It waits for its seat, and has nothing to hand over.
            return node.crash(.kill)
        }
        loop.start(running) { [self] running in
            await running.stop()
            kill(node, running, after: .milliseconds(10))
        }
        kill(node, running, after: Self.stopPatience)
    }

    private func kill(_ node: SimulatedNode, _ running: Node, after delay: Duration) {
        world.schedule(after: delay) { if node.running === running { node.crash(.kill) } }
    }

    private func restartNext() {
        guard let (number, upgrades) = restarting.first else { return }
        if upgrades { upgrade(nodes[number]) }
        stop(nodes[number])
        world.schedule(after: Self.stopPatience + .milliseconds(100)) { [self] in
            start(number)
            // The next one has to find this one at work.
            world.schedule(after: .seconds(5)) { [self] in
                restarting = Array(restarting.dropFirst())
                restartNext()
            }
        }
    }

    /// After its last member, the cluster would refuse a late joiner with the old program.
    private func upgrade(_ node: SimulatedNode) {
        node.versions = .current
        guard nodes.allSatisfy({ !$0.hasJoined || $0.versions == .current }) else { return }
        for other in nodes { other.versions = .current }
    }

    private func move(_ numbers: [Int]) -> FaultInjector.Probe {
        for number in numbers { ports[number] += 1 }
        let all = zip(nodes, ports).map { SocketAddress(host: $0.process.name, port: $1) }
        let addresses = numbers.map { all[$0] }
        for edge in gateway.edges { edge.point(at: all.map { ($0.host, $0) }) }
        for number in numbers { nodes[number].crash(.kill) }
        for node in nodes {
            node.configure(Dictionary(uniqueKeysWithValues: addresses.map { ($0.host, $0) }))
        }
        for number in numbers { start(number) }
        return { [world] in
            addresses.allSatisfy { world.fabric.listener(at: $0) != nil }
                ? "\(addresses.count) nodes listen at other addresses" : nil
        }
    }

    // MARK: Mending

    func end(_ disturbance: Disturbance) {
        for number in disturbance.nodes {
            let (node, fault) = (nodes[number], disturbance.fault)
            if let place = inForce[number].firstIndex(where: { $0.disturbance == disturbance }) {
                inForce[number].remove(at: place)
            }
            switch fault {
            case .stop: node.crash(.kill)
            case .restart, .upgrade: restarting = []
            case .syncFailure: node.process.disk.faults.failingSynchronizationCount = 0
            case .lostDisk: membership.endAbsence()
            default: enforce(fault, on: number)
            }
            start(number)
        }
    }

    /// Starts a node unless a fault keeps it down. A start needs a disk that works, so a service
    /// manager's tries fail until then.
    private func start(_ number: Int) {
        let node = nodes[number]
        let isKeptDown = inForce[number].map(\.disturbance.fault).contains {
            $0 == .diskFull || $0.endsProcess && ($0 != .lostDisk || !node.hasJoined)
        }
        guard !isRetired, !isKeptDown, node.process.incarnation == nil, !node.hasDeparted else {
            return
        }
        node.process.disk.faults.failingSynchronizationCount = 0
        node.restart()
    }

    private func start(_ number: Int, once hasHalted: @escaping () -> Bool) {
        world.schedule(after: .seconds(1)) { [self] in
            if hasHalted() { start(number) } else { start(number, once: hasHalted) }
        }
    }
}
