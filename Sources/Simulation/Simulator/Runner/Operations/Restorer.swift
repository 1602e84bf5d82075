import Chaos
import Primitives
import Recovery
import Topology

/// The circumstances of one restore. Its closures may wait.
struct RestoreOrder {
    /// The moment at which the dead nodes start again, for some seconds.
    enum Return {
        case duringAdoption, afterOpening
        /// After the opening, while the archive is down: they cannot read that they are fenced.
        case withoutArchive
    }

    var point = RestorePoint.latest
    /// Whether the ISO 8583 host gives its journal to the adoption.
    var hasJournal = false
    /// The time of the world from which answers may be lost, if the caller damages the archive.
    var lostSince: Duration?
    var originalReturns: Return?
    /// Whether a leader of the copy dies during the adoption.
    var killsLeader = false
    /// False to let renewals wait for their three days.
    var answersNotices = true
    var whileArchiveIsDown: () throws -> Void = {}
    var whileNodesAreDown: () throws -> Void = {}
    var beforeAdoption: () throws -> Void = {}
}

/// Destroys a world's cluster, and opens a copy on new machines.
///
///     the archive fails ─▶ power loss ─▶ silence ─▶ a copy starts ─▶ adoption ─▶ open
///                                           ▲                           │
///                                           └─ the original ran again ──┘
final class Restorer {
    private unowned let run: SimulationRun
    private var gateway: GatewayWorld { run.gateway }
    private var world: World { run.world }
    private var random: SeededRandom
    private(set) var count = 0
    private(set) var cases: [String] = []
    /// Whether a restore has left out entries that the archive once had.
    private(set) var hasDroppedArchived = false
    private var copyCount = 0
    /// The archive has all answers before this time.
    private var archivedUntil = Duration.zero
    /// The times whose answers earlier restores may have lost.
    private var lostSpans: [ClosedRange<Duration>] = []
    /// The same of the restore under way.
    private var lostSince: Duration?
    private var isOriginalBack = false
    /// The last time at which a split was under way.
    private var splitAt: Duration?
    /// The last restore that may have repeated a split. No log has that, so only a backup of its
    /// copy can be restored.
    private var countWithoutBackup: Int?

    /// The time for which an original returns.
    private static let revival = Duration.seconds(6)
    /// Three rounds of the archive, after which a cluster counts as silent.
    private static let silence = Duration.milliseconds(6500)
    /// The time after a fault in which groups elect leaders, and the archive catches up.
    static let recovery = Duration.seconds(10)

    init(_ run: SimulationRun) { (self.run, random) = (run, run.world.makeRandom("restores")) }

    var isRestoring: Bool { lostSince != nil }
    var isAtRest: Bool { !isRestoring && !isOriginalBack }

    func mayHaveLost(answeredAt time: Duration) -> Bool {
        lostSpans.contains { $0.contains(time) } || lostSince.map { time >= $0 } ?? false
    }

    func noteArchived(until time: Duration) { archivedUntil = max(archivedUntil, time) }

    /// Infers from the faults, and not from the cluster's word, what the archive must have.
    func watchArchive() {
        var (calmFrom, startCount) = (world.elapsed + Operations.archiving, gateway.nodeStartCount)
        var shardCount = gateway.slots.count
        func look() {
            if !gateway.slots.splits.isEmpty || gateway.slots.count > shardCount {
                (splitAt, shardCount) = (world.elapsed, gateway.slots.count)
            }
            let isTroubled =
                isRestoring || run.injector.troublesCluster || run.archive.isDown
                || run.archive.isFaulty || startCount != gateway.nodeStartCount
                || !gateway.slots.splits.isEmpty
            if isTroubled {
                (calmFrom, startCount) = (world.elapsed + Self.recovery, gateway.nodeStartCount)
            }
            if world.elapsed >= calmFrom {
                noteArchived(until: world.elapsed - Operations.archiving)
            }
            world.schedule(after: .milliseconds(100), look)
        }
        look()
    }

    func restore(_ order: RestoreOrder) throws {
        if run.operations.orders.lastBackup == nil { try run.operations.backUp() }
        while !isAtRest || countWithoutBackup != nil {
            guard isAtRest, let number = countWithoutBackup else {
                try world.run(for: .milliseconds(100))
                continue
            }
            try run.operations.backUp()
            if countWithoutBackup == number { countWithoutBackup = nil }
        }
        let since = min(archivedUntil, order.lostSince ?? archivedUntil)
        (lostSince, run.archive.isDown) = (since, true)
        if order.lostSince != nil || order.point != .latest { hasDroppedArchived = true }
        try order.whileArchiveIsDown()
        run.willRestore()
        let original = gateway.nodes
        count += 1
        run.operations.orders.isPaused = true
        destroy()
        (run.archive.isDown, run.archive.isFaulty) = (false, false)
        try order.whileNodesAreDown()
        var rest = order
        while try !openCopy(rest, of: original) {
            destroy()
            rest.originalReturns = nil
        }
        cases.append(order.point == .latest ? "restored_latest" : "restored_earlier")
        if count == 2 { cases.append("second_restore") }
        if let splitAt, splitAt >= since || order.point != .latest { countWithoutBackup = count }
        lostSpans.append(since...world.elapsed)
        (lostSince, archivedUntil) = (nil, world.elapsed)
        run.operations.orders.isPaused = false
        run.injector.enter(.open)
        run.didRestore()
        if order.answersNotices { run.operations.notices.begin() }
        guard let moment = order.originalReturns, moment != .duringAdoption else { return }
        cases += ["original_returned"] + (moment == .withoutArchive ? ["unread_mark"] : [])
        revive(original, isCutOff: moment == .withoutArchive)
    }

    private func destroy() {
        world.note("fault: \(gateway.nodes[0].process) and its peers are destroyed")
        for node in gateway.nodes { node.crash(.powerLoss) }
        run.injector.enter(.dead)
    }

    /// A clock that is only a little ahead stays in the stamps, and so in the archive's silence.
    private var toleratedLead: Duration {
        run.scenario.steps.compactMap { step -> Duration? in
            guard step.fault == .clockJump, case .time(let lead)? = step.amount else { return nil }
            return (.zero...Self.silence).contains(lead) ? lead : nil
        }.max() ?? .zero
    }

    /// False where the copy can never open, as its original has run again.
    private func openCopy(_ order: RestoreOrder, of original: [SimulatedNode]) throws -> Bool {
        try world.run(for: Self.silence + toleratedLead)
        copyCount += 1
        world.note("copy \(copyCount) is restored to \(order.point)")
        try gateway.startCopy(named: "copy\(copyCount)", restoredTo: order.point)
        try awaitStart()
        run.injector.enter(.closed)
        try order.beforeAdoption()
        var (killsLeader, returns) = (order.killsLeader, order.originalReturns == .duringAdoption)
        let adoption = SimulatedAdoption(run, hasJournal: order.hasJournal) { [self] ask in
            if killsLeader, ask != .checkOriginal, random.chance(1, in: 2) {
                killsLeader = false
                let delay = Int64.random(in: 0...20_000, using: &random)
                world.schedule(after: .microseconds(delay)) { [self] in
                    if run.injector.killLeader(of: gateway.merchant) {
                        cases.append("leader_killed")
                    }
                }
            }
            guard returns, ask == .shutOut else { return }
            returns = false
            cases.append("original_returned_during_adoption")
            revive(original, isCutOff: false)
            try world.run(for: Self.silence)
        }
        if try adoption.open() { return true }
        guard order.originalReturns == .duringAdoption else {
            throw WorldFailure.violated("P3 the copy can never open", elapsed: world.elapsed)
        }
        return false
    }

    private func awaitStart() throws {
        let newest = SupportedVersions.current.newest
        let end = world.elapsed + .seconds(180)
        while !gateway.nodes.allSatisfy({ $0.topology?.version == newest }) {
            let halts = gateway.nodes.flatMap(\.process.haltReasons)
            guard world.elapsed < end, halts.isEmpty else {
                throw WorldFailure.violated(
                    "P3 the copy does not start: \(halts)", elapsed: world.elapsed)
            }
            try world.run(for: .milliseconds(200))
        }
    }

    /// Starts dead nodes for some seconds. No shop reaches them, but their old work is due.
    private func revive(_ nodes: [SimulatedNode], isCutOff: Bool) {
        world.note("fault: \(nodes[0].process) and its peers return")
        (isOriginalBack, run.archive.isDown) = (true, isCutOff)
        for node in nodes where node.hasJoined { node.restart() }
        world.schedule(after: Self.revival) { [self] in
            for node in nodes { node.crash(.kill) }
            isOriginalBack = false
            if isCutOff { run.archive.isDown = false }
        }
    }
}
