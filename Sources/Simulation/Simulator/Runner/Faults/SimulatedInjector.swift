import Chaos
import Environment
import Links
import Payments
import Primitives
import ProcessorHost
import Topology

/// Breaks and mends a simulated world, for a plan's steps and for the workloads' aimed faults.
///
/// A restore needs all of its new machines, and the archive. So their faults are suspended when
/// the original dies. Those that still last meet the copy from its start on.
// Proof: a world and all its loops run on one thread.
final class SimulatedInjector: FaultInjector, @unchecked Sendable {
    private final class Entry {
        let disturbance: Disturbance
        let isAimed: Bool
        /// Nil until it has begun.
        var probe: Probe?
        var isApplied = false

        init(_ disturbance: Disturbance, isAimed: Bool) {
            (self.disturbance, self.isAimed) = (disturbance, isAimed)
        }
    }

    /// The state of the cluster in a restore.
    enum Phase {
        case open, dead, closed
    }

    private unowned let run: SimulationRun
    private let gateway: GatewayWorld
    private var world: World { gateway.world }
    private var phase = Phase.open
    private var nodes: NodeFaults
    /// In the order of the plan's links.
    private let links: [CounterpartFaults]
    private var entries: [Entry] = []
    /// The faults of connections and clocks, which `ChaosRun` derives from its steps.
    private var ways: [(way: ChaosWay, faults: TroubledWay.Faults)] = []
    private var clockOffsets: [Duration]
    /// Of the clusters that restores have replaced.
    private var earlierEnds: [String] = []
    private var leftovers: [String] = []
    /// Called before each step that `ChaosRun` hands over.
    var onFault: ((Disturbance) -> Void)?

    init(_ run: SimulationRun) {
        (self.run, gateway, nodes) = (run, run.gateway, NodeFaults(run.gateway))
        links = run.scenario.cluster.links.indices.map {
            CounterpartFaults(run.gateway, run.counterparts.processor(ofLink: $0))
        }
        clockOffsets = run.gateway.nodes.map { _ in .zero }
    }

    var membership: MembershipFaults { nodes.membership }

    var isAtRest: Bool {
        run.operations.isAtRest && nodes.isAtRest && gateway.nodes.allSatisfy(\.hasJoined)
            && gateway.edges.allSatisfy(\.isReady)
    }

    /// Whether an aimed fault, a restart or a replacement is under way.
    var isDisturbing: Bool { !nodes.isAtRest || entries.contains(where: \.isAimed) }

    /// Whether a fault of nodes, clocks, connections or the archive is in force.
    var troublesCluster: Bool {
        !nodes.isAtRest || ways.contains { !$0.faults.isEmpty }
            || clockOffsets.contains { $0 != .zero }
            || entries.contains {
                $0.disturbance.fault.isOfCluster && !$0.disturbance.fault.isMomentary
            }
    }

    /// The reasons of processes that ended by themselves, without a fault that explains it.
    var unexpectedEnds: [String] {
        let others = links.map(\.process) + gateway.edges.map(\.process) + [run.counterparts.bank]
        return earlierEnds + (phase == .dead ? [] : nodes.unexpectedEnds)
            + others.flatMap(\.haltReasons)
    }

    // MARK: Connections and clocks

    private func process(_ machine: ChaosMachine) -> SimulatedProcess {
        switch machine {
        case .node(let number): gateway.nodes[number].process
        case .acquirer: links[0].process
        case .counterpart(let place): links[place].process
        }
    }

    func set(_ faults: TroubledWay.Faults, of way: ChaosWay) {
        ways.removeAll { $0.way == way }
        ways.append((way, faults))
        enforce(way)
    }

    private func enforce(_ way: ChaosWay) {
        let aimed = entries.filter { $0.isAimed && $0.disturbance.ways.contains(way) }
        let faults = (ways.first { $0.way == way }?.faults ?? []) + aimed.map(\.disturbance)
        world.fabric.set(phase == .dead ? [] : faults, from: process(way.from), to: process(way.to))
    }

    func metCount(of fault: ChaosFault, on way: ChaosWay) -> Int {
        world.fabric.link(from: process(way.from), to: process(way.to)).way.metCount(of: fault)
    }

    func setWallClock(of node: Int, offBy offset: Duration) {
        clockOffsets[node] = offset
        gateway.nodes[node].process.mendWallClock()
        if phase != .dead { gateway.nodes[node].process.jumpWallClock(by: offset) }
    }

    // MARK: Steps

    func begin(_ disturbance: Disturbance) -> Probe {
        onFault?(disturbance)
        let entry = Entry(disturbance, isAimed: false)
        add(entry)
        return { entry.probe?() }
    }

    func end(_ disturbance: Disturbance) {
        entries.first { !$0.isAimed && $0.disturbance == disturbance }.map(remove)
    }

    private func add(_ entry: Entry) {
        entries.append(entry)
        update(entry)
    }

    private func remove(_ entry: Entry) {
        entries.removeAll { $0 === entry }
        lift(entry)
    }

    private func update(_ entry: Entry) {
        let fault = entry.disturbance.fault
        // A closed copy admits no member, and its adoption reads the archive.
        let needsOpening = fault.destroysData || fault == .remove || fault.subject == .backOffice
        guard !fault.isOfCluster || phase == .open || phase == .closed && !needsOpening else {
            return lift(entry)
        }
        let happensOnce = fault.isMomentary || fault.destroysData
        guard !entry.isApplied, entry.probe == nil || !happensOnce else { return }
        entry.isApplied = true
        entry.probe = apply(entry.disturbance)
    }

    private func apply(_ disturbance: Disturbance) -> Probe {
        let fault = disturbance.fault
        switch fault.subject {
        case .connections where fault == .reset:
            let count = disturbance.ways.reduce(0) {
                $0 + world.fabric.resetStreams(process($1.from), process($1.to))
            }
            return { count > 0 ? "\(count) ends of connections were reset" : nil }
        case .connections:
            disturbance.ways.forEach(enforce)
            return { nil }
        case .nodes: return nodes.begin(disturbance)
        case .acquirer: return links[disturbance.link].begin(disturbance)
        case .operators: return run.operations.begin(disturbance)
        case .clients, .edges, .devices, .backOffice:
            return OuterFaults(run: run).begin(disturbance)
        }
    }

    private func lift(_ entry: Entry) {
        guard entry.isApplied else { return }
        entry.isApplied = false
        let disturbance = entry.disturbance
        switch disturbance.fault.subject {
        case .operators: return
        case .connections: disturbance.ways.forEach(enforce)
        case .nodes: nodes.end(disturbance)
        case .acquirer: links[disturbance.link].end(disturbance)
        case .clients, .edges, .devices, .backOffice:
            let others = entries.filter(\.isApplied).map(\.disturbance.fault)
            OuterFaults(run: run).end(disturbance.fault, beside: others)
        }
    }

    /// Follows a restore: `dead` once the original is, and `closed` once the copy has started.
    func enter(_ next: Phase) {
        if next == .dead {
            earlierEnds += nodes.unexpectedEnds
            nodes.retire()
        }
        if next == .closed { nodes = NodeFaults(gateway) }
        phase = next
        entries.forEach(update)
        for (way, _) in ways { enforce(way) }
        for (node, offset) in clockOffsets.enumerated() { setWallClock(of: node, offBy: offset) }
    }

    // MARK: Aimed faults

    /// The node that serves a merchant's shard.
    func leader(of merchant: MerchantID) -> Int? {
        let group = gateway.slots.group(of: merchant.stem.slot)
        return gateway.nodes.firstIndex { $0.servingTerm(of: group) != nil }
    }

    /// False without a leader, or while the members change.
    @discardableResult
    func killLeader(of merchant: MerchantID, for duration: Duration = .zero) -> Bool {
        leader(of: merchant).map { crash($0, for: duration) } ?? false
    }

    @discardableResult
    func crash(_ node: Int, _ kind: CrashKind = .powerLoss, for duration: Duration = .zero) -> Bool
    {
        let fault: ChaosFault = kind == .kill ? .kill : .powerLoss
        return gateway.nodes[node].process.incarnation != nil
            && aim(Disturbance(fault: fault, nodes: [node], duration: duration))
    }

    /// Separates a node from its peers.
    @discardableResult
    func cutOff(_ node: Int, for duration: Duration) -> Bool {
        let out = gateway.nodes.indices.filter { $0 != node }.map {
            ChaosWay(from: .node(node), to: .node($0))
        }
        return aim(Disturbance(fault: .partition, ways: out + out.map(\.back), duration: duration))
    }

    /// Takes a link's counterpart down, or all of them. A bank for debits is reached by its folder.
    func setDark(_ isDark: Bool, link name: String? = nil) {
        for (place, link) in links.enumerated() where link.processor?.kind != .sepa {
            guard name == nil || name == link.processor?.link.name ?? "acquirer" else { continue }
            let kill = Disturbance(fault: .acquirerKilled, link: place)
            let entry = entries.first { $0.isAimed && $0.disturbance == kill }
            guard isDark != (entry != nil) else { continue }
            world.note("fault: \(link.process) is \(isDark ? "dark" : "back")")
            if let entry { remove(entry) } else { add(Entry(kill, isAimed: true)) }
        }
    }

    /// Begins a fault, and ends it after its duration. False while the members change.
    @discardableResult
    func aim(_ disturbance: Disturbance) -> Bool {
        guard phase != .dead, membership.isAtRest else { return false }
        world.note("fault: aimed \(disturbance.fault.rawValue) of \(disturbance.subject)")
        let entry = Entry(disturbance, isAimed: true)
        add(entry)
        if disturbance.duration == .zero {
            remove(entry)
        } else {
            world.schedule(after: disturbance.duration) { [self] in remove(entry) }
        }
        return true
    }

    // MARK: Healing

    /// Ends the aimed faults, and those that workloads have set at counterparts or stores.
    func heal() {
        entries.filter(\.isAimed).forEach(remove)
        for link in links { link.heal() }
        (run.archive.isDown, run.archive.isFaulty, run.folders.isFaulty) = (false, false, false)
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
        leftovers = []
        for link in links {
            link.findFault { [self] in leftovers.append("\(link.process) has a fault") }
        }
        world.schedule(after: patience) { [self] in
            leftovers += silent.map { "\($0.from.name) does not reach \($0.to.name)" }
            let machines = gateway.nodes.map(\.process) + gateway.edges.map(\.process)
            for process in machines + links.map(\.process) where !process.isSound {
                leftovers.append("\(process) is not mended")
            }
            leftovers += gateway.nodes.filter(\.hsm.isUnplugged).map { "\($0.process) has no HSM" }
            found(leftovers)
        }
    }
}

extension ChaosFault {
    /// Whether it meets the machines that a restore replaces, or the stores that it reads.
    fileprivate var isOfCluster: Bool {
        [.nodes, .connections, .edges].contains(subject)
            || [.archiveDown, .archiveFaulty, .keyringDown].contains(self)
    }
}

extension SimulatedProcess {
    fileprivate var isSound: Bool {
        incarnation != nil && !isPaused && disk.faults == DiskFaults() && workDelay == .zero
            && remainingWorkerStallNanoseconds == 0 && clock.wallOffsetMilliseconds == 0
    }
}
