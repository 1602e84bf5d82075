import Admin
import Chaos
import Primitives
import Simulator

/// Breaks a deployed cluster with its operator's commands. Each node, and each direction of a
/// connection, has its own pair of commands, which follows the steps that want the fault:
///
///     off ─wanted─▶ beginning ─▶ on ─not wanted─▶ undoing ─▶ off
///                                                     └─fails─▶ stuck
///
/// A command that fails may have done a part of its work, so it leads to `on` too.
final class CommandInjector: FaultInjector {
    private struct Key: Hashable {
        let fault: ChaosFault
        /// By placeholder.
        let values: [String: String]
    }

    private final class Injection {
        enum State { case off, beginning, on, undoing, stuck }

        let command: [String]
        let entry: UndoJournal.Entry
        var state = State.off
        var stepCount = 0
        var successCount = 0

        init(_ command: [String], _ entry: UndoJournal.Entry) {
            (self.command, self.entry) = (command, entry)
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
    /// The nodes that await a restart, the present one first.
    private var restarts: [Int] = []
    private var restartCounts: [Int: Int] = [:]
    private var isRestarting = false
    private var hasFailed = false
    var onFailure: (String) -> Void = { _ in }

    /// - Parameter folder: the commands' working directory.
    init(
        _ cluster: DeployedCluster, _ file: FaultFile, in folder: String, _ journal: UndoJournal,
        _ front: RealFront
    ) {
        (self.cluster, self.file, self.folder) = (cluster, file, folder)
        (self.journal, self.front) = (journal, front)
    }

    var isAtRest: Bool {
        !isRestarting && !injections.values.contains { [.beginning, .undoing].contains($0.state) }
    }

    // MARK: Steps

    func set(_ faults: TroubledWay.Faults, of way: ChaosWay) {
        let old = wayFaults.updateValue(faults, forKey: way) ?? []
        for fault in faults { want(injection(of: fault, on: way), 1) }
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
            return disturbance.nodes.map { cluster.nodes[$0] }.compactMap {
                injection(
                    of: disturbance, " of \($0.name)", ["{node}": $0.name, "{host}": $0.host])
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
            ["{from}": from.name, "{from_host}": from.host, "{to}": to.name, "{to_host}": to.host])
    }

    private func injection(
        of disturbance: Disturbance, _ place: String, _ names: [String: String]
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
                timeoutMilliseconds: file.timeout.wholeMilliseconds))
        return injections[key]
    }

    private func want(_ injection: Injection?, _ change: Int) {
        guard let injection else { return }
        injection.stepCount += change
        advance(injection)
    }

    private func advance(_ injection: Injection) {
        let (journal, command, entry) = (journal, injection.command, injection.entry)
        let begins = injection.stepCount > 0 && !hasFailed
        guard injection.state == (begins ? .off : .on) else { return }
        injection.state = begins ? .beginning : .undoing
        front.inbox.work {
            begins ? journal.begin(command, entry) : journal.undo(entry)
        } then: { [self] failure in
            injection.state = begins ? .on : failure == nil ? .off : .stuck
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
