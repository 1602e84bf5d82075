import Admin
import Chaos
import CommandKit
import Glibc
import Primitives
import Simulator

/// Breaks and mends real processes, on the front's thread.
final class ProcessInjector: FaultInjector {
    private typealias Job = (body: @Sendable (ProcessCluster) -> Bool, then: (Bool) -> Void)

    private let cluster: ProcessCluster
    private let front: RealFront
    private let hooks: HookReceiver
    /// The shop's.
    private let slot: Slot
    private var shard: GroupID { GroupID(run?.view.shard ?? 0) }
    weak var run: ChaosRun?
    private var openOrderCount = 0
    private let seed: UInt64
    /// Blocking work for each machine, in order; the first is under way.
    private var jobs: [ChaosMachine: [Job]] = [:]
    /// For each machine, the number of faults that keep it down.
    private var downCounts: [ChaosMachine: Int] = [:]
    /// Nodes that are restarted one after the other; the first is under way.
    private var restarting: [Int] = []

    init(
        _ cluster: ProcessCluster, _ front: RealFront, _ hooks: HookReceiver, slot: Slot,
        seed: UInt64
    ) {
        self.cluster = cluster
        self.front = front
        self.hooks = hooks
        self.slot = slot
        self.seed = seed
    }

    var isAtRest: Bool {
        openOrderCount == 0 && restarting.isEmpty && jobs.values.allSatisfy(\.isEmpty)
    }

    private func enqueue(
        _ machine: ChaosMachine, _ body: @escaping @Sendable (ProcessCluster) -> Bool,
        then: @escaping (Bool) -> Void = { _ in }
    ) {
        jobs[machine, default: []].append((body, then))
        if jobs[machine]?.count == 1 { runJob(of: machine) }
    }

    private func runJob(of machine: ChaosMachine) {
        guard let (body, then) = jobs[machine]?.first else { return }
        front.inbox.work { [cluster] in
            body(cluster)
        } then: { [self] result in
            jobs[machine]?.removeFirst()
            runJob(of: machine)
            then(result)
        }
    }

    /// Runs `action` once the condition holds.
    private func once(_ condition: @escaping () -> Bool, _ action: @escaping () -> Void) {
        front.schedule(after: .milliseconds(200)) { [self] in
            if condition() { action() } else { once(condition, action) }
        }
    }

    // MARK: Connections, disks and clocks

    func set(_ faults: TroubledWay.Faults, of way: ChaosWay) {
        cluster.rigging?.network.set(faults, of: way)
    }

    func metCount(of fault: ChaosFault, on way: ChaosWay) -> Int {
        cluster.rigging?.network.metCount(of: fault, on: way) ?? 0
    }

    func setWallClock(of node: Int, offBy offset: Duration) {
        set(.wallOffsetMilliseconds, to: offset.wholeMilliseconds, of: .node(node))
    }

    private func set(_ word: FaultLibrary.Word, to value: Int64, of machine: ChaosMachine) {
        cluster.rigging?.library.set(word, to: value, of: machine.name)
    }

    private func read(_ word: FaultLibrary.Word, of machine: ChaosMachine) -> Int64 {
        cluster.rigging?.library.read(word, of: machine.name) ?? 0
    }

    private static let diskWords: [ChaosFault: FaultLibrary.Word] = [
        .diskFull: .isFull, .diskStall: .isStalled, .diskSlow: .syncDelayMilliseconds,
        .syncFailure: .failingSyncCount,
    ]

    // MARK: Breaking

    func begin(_ disturbance: Disturbance) -> Probe {
        switch disturbance.fault.subject {
        case .connections:
            let count = cluster.rigging?.network.reset(disturbance.ways) ?? 0
            return { count > 0 ? "\(count) connections were reset" : nil }
        case .nodes:
            if disturbance.fault == .newAddresses { disturbance.nodes.forEach(cluster.move) }
            return disturbance.probe(disturbance.nodes.map { breakNode($0, disturbance) })
        case .acquirer:
            guard let command = disturbance.acquirerCommand else {
                let hasEnded = takeDown(.acquirer, inOrder: false)
                return { hasEnded() ? "the acquirer was down" : nil }
            }
            cluster.tellAcquirer(command)
            return { [cluster] in
                let count = Disturbance.metCount(inAcquirerStatus: cluster.tellAcquirer("status"))
                return count ?? 0 > 0 ? "the acquirer's messages met it" : nil
            }
        case .clients:
            hooks.set(disturbance.fault == .webhooksFailing ? .failing : .hanging)
            return ChaosRun.probe("an event was not taken") { [hooks] in hooks.troubledCount }
        case .operators:
            var isDone = false
            openOrderCount += 1
            front.inbox.work { [cluster, slot, access = front.access] in
                let staff = ProcessOperator(cluster: cluster, slot: slot)
                guard disturbance.fault == .restore else { return staff.perform(disturbance.fault) }
                return ProcessRestore(staff: staff, access: access).perform()
            } then: { [self] in
                isDone = $0
                openOrderCount -= 1
            }
            return disturbance.probe { isDone }
        // `ChaosScenario.obstacle` refuses them.
        case .edges, .devices, .backOffice: return { nil }
        }
    }

    /// Returns whether the fault has taken effect so far.
    private func breakNode(_ number: Int, _ disturbance: Disturbance) -> () -> Bool {
        let (node, fault) = (ChaosMachine.node(number), disturbance.fault)
        let process = cluster.process(node)
        let isReplaced = { [cluster] in cluster.process(node).pid != process.pid }
        func rises(_ word: FaultLibrary.Word) -> () -> Bool {
            let before = read(word, of: node)
            return { [self] in read(word, of: node) > before }
        }
        if let word = Self.diskWords[fault] {
            let isMet = rises(.metCount)
            set(word, to: max(1, disturbance.time.wholeMilliseconds), of: node)
            guard fault == .syncFailure else { return isMet }
            // As a service manager does with a node that has ended by itself.
            once({ !process.isRunning }, { [self] in start(node) })
            return { isMet() && !process.isRunning }
        }
        switch fault {
        case .kill, .stop: return takeDown(node, inOrder: fault == .stop)
        case .lostDisk, .bitFlip, .stateBitFlip:
            takeDown(node, inOrder: false)
            var isDamaged = false
            enqueue(node) { [shard, seed] cluster in
                cluster.damage(number, by: fault, shard: shard, seed: seed)
            } then: {
                isDamaged = $0
            }
            return { isDamaged }
        // Peers of a machine without power get no notice until it is back.
        case .pause, .powerLoss:
            process.signal(SIGSTOP)
            return { DemoProcess.isStopped(process.pid) }
        case .restart:
            restarting.append(number)
            if restarting.count == 1 { restartNext() }
            return isReplaced
        case .newAddresses:
            takeDown(node, inOrder: false)
            bringUp(node)
            return isReplaced
        case .hsmUnplugged:
            cluster.setToken(of: node, isPlugged: false)
            return { [admin = cluster.adminAddresses[number]] in
                let page = try? LocalHTTP.get("/admin/vault", from: admin, seconds: 1)
                return page.flatMap { JSON.decode(VaultPage.self, $0.body) }?.failure != nil
            }
        default: return rises(.wrongTimeCount)
        }
    }

    /// Returns whether a process has ended by it.
    @discardableResult
    private func takeDown(_ machine: ChaosMachine, inOrder: Bool) -> () -> Bool {
        downCounts[machine, default: 0] += 1
        // A kill does not wait for a start that is under way.
        let victim = cluster.process(machine)
        let isKilled = !inOrder && victim.isRunning
        if isKilled { victim.signal(SIGKILL) }
        var hasEnded = false
        enqueue(machine) { cluster in
            let process = cluster.process(machine)
            let wasRunning = process.isRunning
            process.signal(inOrder ? SIGCONT : SIGKILL)
            process.end()
            return wasRunning
        } then: {
            hasEnded = $0
        }
        return { hasEnded || isKilled && !victim.isRunning }
    }

    private func bringUp(_ machine: ChaosMachine) {
        downCounts[machine, default: 0] -= 1
        start(machine)
    }

    private func start(_ machine: ChaosMachine) {
        guard downCounts[machine, default: 0] == 0 else { return }
        enqueue(machine) { cluster in
            cluster.start(machine)
            return true
        }
    }

    private func restartNext() {
        guard let number = restarting.first else { return }
        takeDown(.node(number), inOrder: true)
        bringUp(.node(number))
        let admin = cluster.adminAddresses[number]
        once(
            { [self] in
                jobs[.node(number)]?.isEmpty == true && front.readyNodes.contains(number)
                    && (try? LocalHTTP.get("/readyz", from: admin, seconds: 1))?.status == 200
            },
            { [self] in
                restarting = Array(restarting.dropFirst())
                restartNext()
            })
    }

    // MARK: Mending

    func end(_ disturbance: Disturbance) {
        switch disturbance.fault.subject {
        case .connections, .operators, .edges, .devices, .backOffice: return
        case .nodes: for number in disturbance.nodes { mend(.node(number), disturbance.fault) }
        case .acquirer where disturbance.fault == .acquirerKilled: bringUp(.acquirer)
        case .acquirer: cluster.tellAcquirer("reset")
        case .clients: hooks.set(nil)
        }
    }

    private func mend(_ node: ChaosMachine, _ fault: ChaosFault) {
        if let word = Self.diskWords[fault] { set(word, to: 0, of: node) }
        switch fault {
        case .kill, .stop, .lostDisk, .bitFlip, .stateBitFlip: bringUp(node)
        case .pause: cluster.process(node).signal(SIGCONT)
        case .powerLoss:
            takeDown(node, inOrder: false)
            bringUp(node)
        case .hsmUnplugged:
            cluster.setToken(of: node, isPlugged: true)
            start(node)
        case .restart: restarting = []
        default: return
        }
    }

    func findLeftovers(on ways: [ChaosWay], _ found: @escaping ([String]) -> Void) {
        var leftovers: [String] = []
        for machine in cluster.machines {
            let process = cluster.process(machine)
            if !process.isRunning || DemoProcess.isStopped(process.pid)
                || cluster.isUnplugged(machine)
                || FaultLibrary.Word.faults.contains(where: { read($0, of: machine) != 0 })
            {
                leftovers.append("\(process.id) is not mended")
            }
        }
        if Disturbance.metCount(inAcquirerStatus: cluster.tellAcquirer("status")) != nil {
            leftovers.append("the acquirer has a fault")
        }
        guard let probe = cluster.rigging?.probe, !ways.isEmpty else { return found(leftovers) }
        var openCount = ways.count
        for way in ways {
            front.inbox.work {
                probe.passes(way)
            } then: { passes in
                if !passes { leftovers.append("\(way.from.name) does not reach \(way.to.name)") }
                openCount -= 1
                if openCount == 0 { found(leftovers) }
            }
        }
    }
}
