import Admin
import Chaos
import CommandKit
import Payments
import Primitives
import Simulator

/// Plays a scenario on a deployed cluster, and judges it from outside.
final class DeployedChaos {
    private let cluster: DeployedCluster
    private let admin: AdminOption
    private let merchants: [ChaosMerchant]
    private let journal: UndoJournal
    private let front: RealFront
    private let injector: CommandInjector
    private let live: LiveWatch?
    /// Failed commands, and harm to live payments. The first aborts the run, if that still plays.
    private var mishaps: [String] = []
    let run: ChaosRun

    /// For nodes to be ready and customers done: a pod's start, and some retries.
    private static let recoveryMax = Duration.seconds(120)
    /// Unknown outcomes have to resolve within a minute.
    private static let settlingMax = Duration.seconds(60)

    /// - Parameter merchants: at least one.
    init(
        _ scenario: ChaosScenario, on cluster: DeployedCluster, _ admin: AdminOption,
        merchants: [ChaosMerchant], faults: FaultFile, folder: String, _ journal: UndoJournal,
        _ limits: LiveWatch.Limits
    ) {
        (self.cluster, self.admin, self.merchants) = (cluster, admin, merchants)
        self.journal = journal
        let shop = merchants[0]
        front = RealFront(secretKey: shop.key, api: shop.api, nodeCount: cluster.nodes.count)
        injector = CommandInjector(cluster, faults, in: folder, journal, front)
        live = cluster.liveLinks.isEmpty ? nil : LiveWatch(cluster, limits, front)
        // Customers treat every link as a processor's: not every real host raises holds.
        var plain = scenario
        for place in plain.cluster.links.indices { plain.cluster.links[place].kind = .stripe }
        run = ChaosRun(plain, front, injector, otherKeys: merchants.dropFirst().map(\.key))
        ProcessMonitor(
            admins: { cluster.nodes.map(\.admin) }, front: front, run: run,
            slot: shop.id.stem.slot,
            allowedInEpoch: scenario.steps.isEmpty ? nil : cluster.allowedInEpoch
        ) { [injector, live] node, page in
            injector.take(page, of: node)
            live?.take(page)
        }.start()
    }

    private var areAllReady: Bool { front.readyNodes.count == cluster.nodes.count }

    func play(isInterrupted: () -> Bool) -> ChaosObservation {
        let abort: (String) -> Void = { [unowned self] reason in
            mishaps.append(reason)
            run.abort(reason)
        }
        injector.onFailure = abort
        live?.start(isTargeted: injector.targets, onHarm: abort)
        let isHealthy = front.run(for: .seconds(30)) {
            run.view.leader != nil && areAllReady && live?.isWatching != false
        }
        guard isHealthy, mishaps.isEmpty, !isInterrupted() else {
            var seen = run.observation(violations: [])
            seen.abortReason = mishaps.first ?? (isHealthy ? "by hand" : "a node is not ready")
            seen.unchecked = (1...8).map { "P\($0) the run has not begun" }
            return seen
        }
        run.start()
        // Each command has a deadline, so this ends.
        while !front.run(for: .milliseconds(50), until: { run.isOver && injector.isAtRest }) {
            if isInterrupted() { run.abort("by hand") }
        }
        // A second try for the undos that have failed.
        let left = journal.undoAll().failures.map { "\($0); run sunny chaos undo" }
        let (violations, unchecked) =
            left.isEmpty ? judge() : (left, (1...8).map { "P\($0) a fault is still in force" })
        var seen = run.observation(violations: violations + front.failures)
        seen.violations += mishaps.filter { $0 != seen.abortReason }
        seen.unchecked = unchecked
        // No probe has looked at the machines: the undos' exit codes are all that is known.
        seen.removal = nil
        for (number, step) in seen.steps
        where step.evidence != nil && !step.disturbance.ways.isEmpty {
            seen.steps[number]?.evidence = CommandInjector.evidence(of: step.disturbance.fault)
        }
        return seen
    }

    private func judge() -> (violations: [String], unchecked: [String]) {
        guard front.run(for: Self.recoveryMax, until: { run.isAtRest && areAllReady }),
            front.run(for: run.audit(), until: { run.isAtRest })
        else {
            let unready = cluster.nodes.indices.filter { !front.readyNodes.contains($0) }
            return (
                (run.isAtRest ? [] : ["P7 payments still wait or fail"])
                    + unready.map { "\(cluster.nodes[$0].name) is not ready again" },
                [1, 2, 3, 5, 6, 8].map { "P\($0) the cluster has not recovered" }
            )
        }
        // Readings block the loop, which would look like an outage.
        live?.stop()
        let end = front.elapsed + Self.settlingMax
        let audits = merchants.map { merchant in
            // A reading is no snapshot, and messages may be in flight. A real fault stays.
            while true {
                let isLast = front.elapsed >= end
                let audit = DeployedAudit(merchant, cluster, admin)
                if audit.violations.isEmpty || isLast { return audit }
                front.run(for: .seconds(2))
            }
        }
        let unchecked = Set(audits.flatMap(\.unchecked)).sorted()
        return (audits.flatMap(\.violations), DeployedAudit.limits + unchecked)
    }
}
