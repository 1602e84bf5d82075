import Admin
import Chaos
import Primitives
import Simulator

/// Breaks a deployed cluster with its operator's commands. Each node, and each direction of a
/// connection, has its own pair of commands, which follows the steps that want the fault:
///
///     off ─wanted─▶ waiting ─▶ beginning ─▶ on ─not wanted─▶ undoing ─▶ off
///                                                                └─fails─▶ stuck
///
/// A command that fails may have done a part of its work, so it leads to `on` too.
final class CommandInjector: FaultInjector {
    private struct Key: Hashable {
        let fault: ChaosFault
        /// By placeholder.
        let values: [String: String]
    }

    private final class Injection {
        enum State { case off, waiting, beginning, on, undoing, stuck }

        let command: [String]
        let entry: UndoJournal.Entry
        let nodes: [Int]
        var state = State.off
        var stepCount = 0
        var successCount = 0
        var isFlapping = false

        init(_ command: [String], _ entry: UndoJournal.Entry, nodes: [Int]) {
            (self.command, self.entry, self.nodes) = (command, entry, nodes)
        }
    }

    private let cluster: DeployedCluster
    private let file: FaultFile
    private let folder: String
    private let journal: UndoJournal
    private let front: RealFront
    private var injections: [Key: Injection] = [:]
    private var wayFaults: [ChaosWay: TroubledWay.Faults] = [:]
    private var metCounts: [ChaosWay: [ChaosFault: Int]] = [:]
    /// Of the nodes that answered their last poll.
    private var pages: [Int: ClusterPage] = [:]
    /// The nodes that have not been ready since an undo.
    private var recovering: Set<Int> = []
    /// The nodes that await a restart, the present one first.
    private var restarts: [Int] = []
    private var restartCounts: [Int: Int] = [:]
    private var isRestarting = false
    private var hasFailed = false
    var onFailure: (String) -> Void = { _ in }

    /// For a node to be ready after its undo: a pod's start.
    private static let recoveryMax = Duration.seconds(60)

    /// - Parameter folder: the commands' working directory.
    init(
        _ cluster: DeployedCluster, _ file: FaultFile, in folder: String, _ journal: UndoJournal,
        _ front: RealFront
    ) {
        (self.cluster, self.file, self.folder) = (cluster, file, folder)
        (self.journal, self.front) = (journal, front)
    }

    var isAtRest: Bool {
        !isRestarting && injections.values.allSatisfy { [.off, .on, .stuck].contains($0.state) }
    }

    func targets(_ node: Int) -> Bool {
        injections.values.contains {
            ![.off, .waiting].contains($0.state) && $0.nodes.contains(node)
        }
    }

    // MARK: Steps

    func set(_ faults: TroubledWay.Faults, of way: ChaosWay) {
        let old = wayFaults.updateValue(faults, forKey: way) ?? []
        for fault in faults {
            want(injection(of: fault, on: way), 1, flaps: fault.fault == .flapping)
        }
        for fault in old { want(injection(of: fault, on: way), -1) }
    }

    /// The commands of `clock-jump` and `clock-drift` do that.
    func setWallClock(of node: Int, offBy offset: Duration) {}

    func begin(_ disturbance: Disturbance) -> Probe {
        if disturbance.fault == .restart {
            let before = restartCounts
            restarts += disturbance.nodes
            if !isRestarting { restartNext() }
            return disturbance.probe(
                disturbance.nodes.map { node in { self.restartCounts[node] != before[node] } })
        }
        let all = injections(of: disturbance)
        for injection in all { want(injection, 1) }
        let silences = [.kill, .stop, .pause, .powerLoss].contains(disturbance.fault)
        var answering = silences ? disturbance.nodes : []
        return { [self] in
            answering.removeAll { pages[$0] == nil }
            guard answering.isEmpty, all.allSatisfy({ $0.successCount > 0 }) else { return nil }
            return silences ? "the admin port fell silent" : Self.evidence(of: disturbance.fault)
        }
    }

    func end(_ disturbance: Disturbance) {
        guard disturbance.fault != .restart else { return restarts.removeAll() }
        for injection in injections(of: disturbance) { want(injection, -1) }
    }

    /// The next node stops only once all are ready.
    private func restartNext() {
        guard let node = restarts.first,
            let stop = injections(of: Disturbance(fault: .stop, nodes: [node])).first
        else { return isRestarting = false }
        isRestarting = true
        want(stop, 1)
        wait(until: { [.on, .stuck].contains(stop.state) }) { [self] in
            want(stop, -1)
            pages[node] = nil
            let isBack = { [self] in
                stop.state == .off && pages.values.count(where: \.isReady) == cluster.nodes.count
            }
            wait(until: isBack) { [self] in
                if isBack() { restartCounts[node, default: 0] += 1 }
                restarts = Array(restarts.dropFirst())
                restartNext()
            }
        }
    }

    /// The end of the restarts ends the wait too.
    private func wait(until condition: @escaping () -> Bool, then: @escaping () -> Void) {
        front.schedule(after: .milliseconds(100)) { [self] in
            if restarts.isEmpty || condition() {
                then()
            } else {
                wait(until: condition, then: then)
            }
        }
    }

    // MARK: Evidence

    static func evidence(of fault: ChaosFault) -> String {
        fault == .partition
            ? "a node reported its peer down" : "its commands succeeded; the effect was not checked"
    }

    func take(_ page: ClusterPage?, of node: Int) {
        pages[node] = page
        if page?.isReady == true { recovering.remove(node) }
        for (way, faults) in wayFaults {
            for fault in faults where (injection(of: fault, on: way)?.successCount ?? 0) > 0 {
                guard fault.fault != .partition || isDown(way) || isDown(way.back) else { continue }
                metCounts[way, default: [:]][fault.fault, default: 0] += 1
            }
        }
    }

    private func isDown(_ way: ChaosWay) -> Bool {
        guard case .node(let from) = way.from, case .node(let to) = way.to else { return false }
        return pages[to]?.members.first { $0.name == cluster.nodes[from].name }?.link == .down
    }

    func metCount(of fault: ChaosFault, on way: ChaosWay) -> Int { metCounts[way]?[fault] ?? 0 }

    func findLeftovers(on ways: [ChaosWay], _ found: @escaping ([String]) -> Void) {
        found(injections.values.filter { $0.state != .off }.map(\.entry.what).sorted())
    }

    // MARK: Commands

    private func injections(of disturbance: Disturbance) -> [Injection] {
        switch disturbance.fault.subject {
        case .connections: return disturbance.ways.compactMap { injection(of: disturbance, on: $0) }
        case .nodes:
            return disturbance.nodes.compactMap {
                let node = cluster.nodes[$0]
                return injection(
                    of: disturbance, " of \(node.name)",
                    ["{node}": node.name, "{host}": node.host], nodes: [$0])
            }
        default:
            let link = cluster.testLinks[disturbance.link].name
            return injection(of: disturbance, "", ["{link}": link]).map { [$0] } ?? []
        }
    }

    private func injection(of disturbance: Disturbance, on way: ChaosWay) -> Injection? {
        guard case .node(let first) = way.from, case .node(let second) = way.to else { return nil }
        let (from, to) = (cluster.nodes[first], cluster.nodes[second])
        return injection(
            of: disturbance, " from \(from.name) to \(to.name)",
            ["{from}": from.name, "{from_host}": from.host, "{to}": to.name, "{to_host}": to.host],
            nodes: [first, second])
    }

    private func injection(
        of disturbance: Disturbance, _ place: String, _ names: [String: String], nodes: [Int] = []
    ) -> Injection? {
        guard let fault = disturbance.fault.commandName, let pair = file.commands(of: fault) else {
            return nil
        }
        var values = names
        switch fault == disturbance.fault ? disturbance.amount : nil {
        case .time(let time)?: values["{by}"] = "\(time.wholeMilliseconds)"
        case .percent(let number)?, .factor(let number)?, .kilobytesPerSecond(let number)?:
            values["{by}"] = "\(number)"
        case .text?, nil: break
        }
        let key = Key(fault: fault, values: values)
        if let known = injections[key] { return known }
        let number = injections.count + 1
        values["{id}"] = "sunny_chaos_\(journal.name)_\(number)"
        let commands = pair.filled(with: values)
        injections[key] = Injection(
            commands.begin,
            UndoJournal.Entry(
                number: number, what: fault.rawValue + place, undo: commands.undo, folder: folder,
                timeoutMilliseconds: file.timeout.wholeMilliseconds), nodes: nodes)
        return injections[key]
    }

    private func want(_ injection: Injection?, _ change: Int, flaps: Bool = false) {
        guard let injection else { return }
        if injection.stepCount == 0 {
            // An earlier step's success is no evidence for this one.
            if !(flaps && injection.isFlapping) { injection.successCount = 0 }
            injection.isFlapping = flaps
        }
        injection.stepCount += change
        advance(injection)
    }

    private func advance(_ injection: Injection) {
        let begins = injection.stepCount > 0 && !hasFailed
        guard injection.state == (begins ? .off : .on) else { return }
        // The later cuts of a flapping connection keep their pace.
        guard begins, !injection.isFlapping || injection.successCount == 0 else {
            return run(injection, begins: begins)
        }
        injection.state = .waiting
        let deadline = front.elapsed + file.timeout + Self.recoveryMax
        // Steps that end in this same tick come first.
        front.schedule(after: .zero) { self.beginOnceRecovered(injection, by: deadline) }
    }

    /// The remaining effects of ended steps. A new fault on top of them could cost the quorum.
    private var aftermath: String? {
        let ending = injections.values.filter {
            $0.state == .undoing || $0.state == .beginning && $0.stepCount == 0
        }
        if let what = ending.map(\.entry.what).min() { return "\(what) is not undone" }
        let node = recovering.filter { !targets($0) }.min()
        return node.map { "\(cluster.nodes[$0].name) is not ready again" }
    }

    private func beginOnceRecovered(_ injection: Injection, by deadline: Duration) {
        guard injection.stepCount > 0, !hasFailed else { return injection.state = .off }
        guard let aftermath else { return run(injection, begins: true) }
        guard front.elapsed < deadline else {
            (injection.state, hasFailed) = (.off, true)
            return onFailure("\(injection.entry.what) cannot begin: \(aftermath)")
        }
        front.schedule(after: .milliseconds(50)) {
            self.beginOnceRecovered(injection, by: deadline)
        }
    }

    private func run(_ injection: Injection, begins: Bool) {
        let (journal, command, entry) = (journal, injection.command, injection.entry)
        injection.state = begins ? .beginning : .undoing
        front.inbox.work {
            begins ? journal.begin(command, entry) : journal.undo(entry)
        } then: { [self] failure in
            injection.state = begins ? .on : failure == nil ? .off : .stuck
            if !begins { recovering.formUnion(injection.nodes) }
            if let failure {
                hasFailed = true
                onFailure(failure)
            } else if begins {
                injection.successCount += 1
            }
            advance(injection)
        }
    }
}
