import Acquirer
import Chaos
import Environment
import Links
import Node
import Payments
import Primitives
import ProcessorHost
import Topology

/// Breaks and mends the machines of a simulated gateway.
//
// Proof of `Sendable`: a world and all its loops run on one thread.
final class SimulatedInjector: FaultInjector, @unchecked Sendable {
    private let gateway: GatewayWorld
    private var world: World { gateway.world }
    /// The scenario's acquirer, unless that is the world's ISO 8583 host.
    private let processor: WorldProcessor?
    private let membership: MembershipFaults
    private let orders: OperatorOrders
    private let devices: ChaosDevices
    private var random: SeededRandom
    /// For each node, the number of faults that keep it down.
    private var downCounts: [Int]
    /// For each node, the number of failed syncs, each of which may end it.
    private var failedSyncCounts: [Int]
    /// Nodes that are restarted one after the other; the first is under way.
    private var restarting: [Int] = []
    private var acquirerStatus: [String] = []
    private var nextPort: UInt16 = 7100
    /// The archive's lag in each restore that is due. The stage performs and removes them, as a
    /// restore runs the world, and a step runs within it.
    var restoreLags: [Duration] = []

    /// A service manager kills a node that has not ended by then.
    private static let stopPatience = Duration.seconds(3)

    init(_ gateway: GatewayWorld, _ processor: WorldProcessor?, _ devices: ChaosDevices) {
        self.devices = devices
        self.gateway = gateway
        self.processor = processor
        membership = MembershipFaults(gateway)
        orders = OperatorOrders(gateway)
        random = SeededRandom(seed: derivedSeed(gateway.world.seed, "breaker"))
        downCounts = gateway.nodes.map { _ in 0 }
        failedSyncCounts = downCounts
    }

    var isAtRest: Bool {
        orders.isAtRest && membership.isAtRest && restarting.isEmpty && restoreLags.isEmpty
            && gateway.nodes.allSatisfy(\.hasJoined) && gateway.edges.allSatisfy(\.isReady)
    }

    /// The reasons of processes that ended by themselves, without a fault that explains it.
    var unexpectedEnds: [String] {
        zip(gateway.nodes, failedSyncCounts).flatMap { node, allowedCount in
            let reasons = node.process.haltReasons.filter { !SimulatedNode.isOfDeparture($0) }
            return reasons.count > allowedCount ? reasons.map { "\(node.process): \($0)" } : []
        } + (processor?.process.haltReasons ?? []) + gateway.edges.flatMap(\.process.haltReasons)
    }

    // MARK: Connections and clocks

    private func process(_ machine: ChaosMachine) -> SimulatedProcess {
        switch machine {
        case .node(let number): gateway.nodes[number].process
        case .acquirer: processor?.process ?? gateway.acquirer
        }
    }

    func set(_ faults: TroubledWay.Faults, of way: ChaosWay) {
        world.fabric.set(faults, from: process(way.from), to: process(way.to))
    }

    func metCount(of fault: ChaosFault, on way: ChaosWay) -> Int {
        world.fabric.link(from: process(way.from), to: process(way.to)).way.metCount(of: fault)
    }

    func setWallClock(of node: Int, offBy offset: Duration) {
        gateway.nodes[node].process.mendWallClock()
        gateway.nodes[node].process.jumpWallClock(by: offset)
    }

    // MARK: Breaking

    func begin(_ disturbance: Disturbance) -> Probe {
        switch disturbance.fault.subject {
        case .connections:
            let count = disturbance.ways.reduce(0) {
                $0 + world.fabric.resetStreams(process($1.from), process($1.to))
            }
            return { count > 0 ? "\(count) ends of connections were reset" : nil }
        case .nodes:
            if disturbance.fault == .newAddresses { return move(disturbance.nodes) }
            return disturbance.probe(disturbance.nodes.map { breakNode($0, disturbance) })
        case .acquirer: return breakAcquirer(disturbance)
        case .edges: return breakEdge(disturbance)
        case .devices: return devices.begin(disturbance.fault)
        case .operators where disturbance.fault == .restore:
            restoreLags.append(disturbance.time)
            return { [self] in restoreLags.isEmpty ? "a copy is open" : nil }
        case .operators: return disturbance.probe(isDone: order(disturbance.fault))
        case .clients:
            let hooks = gateway.hooks
            hooks.trouble = disturbance.fault == .webhooksFailing ? .failing : .hanging
            return ChaosRun.probe("an event was not taken") { hooks.troubledCount }
        }
    }

    private func breakEdge(_ disturbance: Disturbance) -> Probe {
        let edge = gateway.edges[0]
        guard disturbance.fault == .edgeCutOff else {
            edge.crash(.kill)
            return { edge.process.incarnation == nil ? "the edge was down" : nil }
        }
        setWaysOfEdge([disturbance])
        let links = gateway.nodes.map { world.fabric.link(from: edge.process, to: $0.process) }
        return ChaosRun.probe("the edge's data was held back") {
            links.reduce(0) { $0 + $1.way.metCount(of: .edgeCutOff) }
        }
    }

    private func setWaysOfEdge(_ faults: TroubledWay.Faults) {
        for node in gateway.nodes {
            world.fabric.set(faults, from: gateway.edges[0].process, to: node.process)
            world.fabric.set(faults, from: node.process, to: gateway.edges[0].process)
        }
    }

    private func order(_ fault: ChaosFault) -> () -> Bool {
        switch fault {
        case .split: orders.split(below: gateway.merchant.stem.slot)
        case .backup: orders.backUp()
        case .keyRotation: orders.rotateKey()
        default: orders.endDay()
        }
    }

    /// Returns whether the fault has taken effect so far.
    private func breakNode(_ number: Int, _ disturbance: Disturbance) -> () -> Bool {
        let node = gateway.nodes[number]
        let process = node.process
        func rises(_ count: @escaping () -> Int) -> () -> Bool {
            let before = count()
            return { count() > before }
        }
        let hasEnded = rises { process.crashCount }
        switch disturbance.fault {
        case .kill, .powerLoss:
            downCounts[number] += 1
            node.crash(disturbance.fault == .kill ? .kill : .powerLoss)
            return hasEnded
        case .stop:
            downCounts[number] += 1
            stop(node)
            return hasEnded
        case .bitFlip, .stateBitFlip:
            downCounts[number] += 1
            node.crash(.kill)
            let isDamaged = damage(node, disturbance.fault)
            return { isDamaged }
        case .pause:
            node.pause(for: disturbance.duration)
            return { process.isPaused }
        case .restart, .upgrade:
            restarting.append(number)
            if restarting.count == 1 { restartNext() }
            return rises { node.startCount }
        case .diskFull:
            node.hasBadDisk = true
            process.disk.faults.isFull = true
            return rises { process.disk.refusedCount }
        case .diskStall:
            process.stallWorkers(for: disturbance.duration)
            return rises { process.delayedWorkCount }
        case .diskSlow:
            process.workDelay = disturbance.time
            return rises { process.delayedWorkCount }
        case .syncFailure:
            node.hasBadDisk = true
            failedSyncCounts[number] += 1
            process.disk.faults.failingSynchronizationCount = 1
            let hasHalted = rises { process.haltReasons.count }
            start(number, once: hasHalted)
            return hasHalted
        case .hsmUnplugged:
            node.hsm.isUnplugged = true
            return rises { node.vaultFailureCount }
        case .lostDisk:
            membership.loseDisk(of: node, for: disturbance.duration)
            return { !node.hasJoined }
        default: return { process.clock.wallOffsetMilliseconds != 0 }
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

    /// Starts a node unless a fault keeps it down. A start needs a disk that works, so a service
    /// manager's tries fail until then.
    private func start(_ number: Int) {
        let node = gateway.nodes[number]
        guard downCounts[number] == 0, node.process.incarnation == nil,
            !node.process.disk.faults.isFull
        else { return }
        node.process.disk.faults.failingSynchronizationCount = 0
        node.restart()
    }

    private func start(_ number: Int, once hasHalted: @escaping () -> Bool) {
        world.schedule(after: .seconds(1)) { [self] in
            if hasHalted() { start(number) } else { start(number, once: hasHalted) }
        }
    }

    private func restartNext() {
        guard let number = restarting.first else { return }
        gateway.nodes[number].versions = .current
        stop(gateway.nodes[number])
        world.schedule(after: Self.stopPatience + .milliseconds(100)) { [self] in
            start(number)
            // The next one has to find this one at work.
            world.schedule(after: .seconds(5)) { [self] in
                restarting = Array(restarting.dropFirst())
                restartNext()
            }
        }
    }

    private func move(_ numbers: [Int]) -> Probe {
        let nodes = numbers.map { gateway.nodes[$0] }
        nextPort += 1
        let addresses = nodes.map { SocketAddress(host: $0.process.name, port: nextPort) }
        for node in nodes { node.crash(.kill) }
        for node in gateway.nodes {
            node.configure(Dictionary(uniqueKeysWithValues: addresses.map { ($0.host, $0) }))
        }
        for number in numbers { start(number) }
        return { [world] in
            addresses.allSatisfy { world.fabric.listener(at: $0) != nil }
                ? "\(addresses.count) nodes listen at other addresses" : nil
        }
    }

    private func breakAcquirer(_ disturbance: Disturbance) -> Probe {
        guard let line = disturbance.acquirerCommand else { return killAcquirer() }
        tellAcquirer(line)
        acquirerStatus = []
        return ChaosRun.probe("the acquirer's messages met it") { [self] in
            askAcquirer()
            return Disturbance.metCount(inAcquirerStatus: acquirerStatus) ?? 0
        }
    }

    private func killAcquirer() -> Probe {
        guard let processor else {
            gateway.crashAcquirer(.kill)
            return { [self] in gateway.acquirer.incarnation == nil ? "the acquirer was down" : nil }
        }
        processor.takeDown()
        return { [world] in
            world.fabric.listener(at: processor.link.address) == nil ? "the acquirer was down" : nil
        }
    }

    private func restartAcquirer() {
        guard let processor else { return gateway.restartAcquirer() }
        processor.bringUp()
    }

    private func tellAcquirer(_ line: String) {
        if let processor { return processor.tell(line) }
        if let command = try? ControlCommand(line) { gateway.tellAcquirer(command) }
    }

    private func askAcquirer() {
        if let processor {
            return processor.perform { [self] host in
                acquirerStatus = (try? host.perform(line: "status"))?.lines ?? []
            }
        }
        guard let host = gateway.host, let loop = gateway.acquirer.incarnation?.loop else { return }
        loop.start(host) { [self] host in acquirerStatus = host.perform(.status).lines }
    }

    // MARK: Mending

    func end(_ disturbance: Disturbance) {
        switch disturbance.fault.subject {
        case .connections, .operators: return
        case .nodes: for number in disturbance.nodes { mend(number, disturbance.fault) }
        case .acquirer:
            restartAcquirer()
            tellAcquirer("reset")
        case .clients: gateway.hooks.trouble = nil
        case .edges where disturbance.fault == .edgeCutOff: setWaysOfEdge([])
        case .edges: gateway.edges[0].restart()
        case .devices: devices.set(disturbance.fault, isOn: false)
        }
    }

    private func mend(_ number: Int, _ fault: ChaosFault) {
        let node = gateway.nodes[number]
        switch fault {
        case .kill, .powerLoss, .stop, .bitFlip, .stateBitFlip:
            downCounts[number] -= 1
            node.crash(.kill)
        case .restart, .upgrade: restarting = []
        case .pause: node.process.resume()
        case .diskFull: node.process.disk.faults.isFull = false
        case .diskStall: node.process.endWorkerStall()
        case .diskSlow: node.process.workDelay = .zero
        case .syncFailure: node.process.disk.faults.failingSynchronizationCount = 0
        case .hsmUnplugged: node.hsm.isUnplugged = false
        case .lostDisk: membership.endAbsence()
        default: break
        }
        start(number)
    }

    func findLeftovers(on ways: [ChaosWay], _ found: @escaping ([String]) -> Void) {
        var silent = ways
        var patience = Duration.milliseconds(50)
        for way in ways {
            let link = world.fabric.link(from: process(way.from), to: process(way.to))
            patience = max(patience, .nanoseconds(link.latency.usual.upperBound + 1))
            _ = world.fabric.carry(.link, over: link, to: process(way.to)) {
                silent.removeAll { $0 == way }
            }
        }
        askAcquirer()
        world.schedule(after: patience) { [self] in
            var leftovers = silent.map { "\($0.from.name) does not reach \($0.to.name)" }
            let machines = gateway.nodes.map(\.process) + gateway.edges.map(\.process)
            for process in machines + [gateway.acquirer] where !process.isSound {
                leftovers.append("\(process) is not mended")
            }
            leftovers += gateway.nodes.filter(\.hsm.isUnplugged).map { "\($0.process) has no HSM" }
            if Disturbance.metCount(inAcquirerStatus: acquirerStatus) != nil {
                leftovers.append("the acquirer has a fault")
            }
            found(leftovers)
        }
    }
}

extension SimulatedProcess {
    fileprivate var isSound: Bool {
        incarnation != nil && !isPaused && disk.faults == DiskFaults() && workDelay == .zero
            && remainingWorkerStallNanoseconds == 0 && clock.wallOffsetMilliseconds == 0
    }
}
