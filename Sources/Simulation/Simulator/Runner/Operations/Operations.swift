import Chaos
import Clearing
import Node
import Payments
import Primitives
import Topology
import Treasury

/// The work of a world's operators, for a plan's steps and for workloads. Each order is repeated
/// until it is done, whatever breaks meanwhile. Functions that throw wait, and so need a fiber.
final class Operations {
    let orders: OperatorOrders
    let staff: RestoreOperator
    let notices: NoticeAnswers
    /// The destination of the keyring's copies.
    let keyringStore: SimulatedArchive
    private unowned let run: SimulationRun
    private let restorer: Restorer
    private var steps: [Fiber] = []

    /// An entry is in the archive after this time, unless something fails.
    static let archiving = Duration.milliseconds(2500)

    init(_ run: SimulationRun) {
        (self.run, orders) = (run, OperatorOrders(run.gateway))
        (staff, restorer) = (RestoreOperator(run), Restorer(run))
        notices = NoticeAnswers(run)
        keyringStore = SimulatedArchive(run.world)
        // The record of the copies is no part of the destination.
        (keyringStore.isFaulty, keyringStore.downPrefix) = (false, "keys/")
    }

    var isAtRest: Bool {
        orders.isAtRest && restorer.isAtRest && notices.isAtRest && steps.allSatisfy(\.isDone)
    }
    /// The restores whose original has died.
    var restoreCount: Int { restorer.count }
    /// True from the failure of the archive to the opening of the copy.
    var isRestoring: Bool { restorer.isRestoring }

    var counts: [String: Int] {
        let splits = run.gateway.slots.finished.map { _ in "split" }
        return Dictionary(
            (splits + restorer.cases + staff.cases + notices.cases).map { ($0, 1) },
            uniquingKeysWith: +)
    }

    /// Whether a restore, also one under way, may have lost an answer of this time of the world.
    func mayHaveLost(answeredAt time: Duration) -> Bool { restorer.mayHaveLost(answeredAt: time) }

    /// The same for an answer that has waited for the archive.
    func mayHaveLost(archivedAt time: Duration) -> Bool {
        restorer.hasDroppedArchived && mayHaveLost(answeredAt: time)
    }

    /// Runs once the workloads are open, so that a restore finds their set-up in a backup.
    func prepare() throws {
        guard run.gateway.archive != nil else { return }
        restorer.watchArchive()
        if run.scenario.has(.restore) { try backUp() }
    }

    /// Begins an operator's step, and returns its probe.
    func begin(_ step: Disturbance) -> FaultInjector.Probe {
        switch step.fault {
        case .split: return step.probe(isDone: orders.split(below: run.gateway.merchant.stem.slot))
        case .backup: return step.probe(isDone: orders.backUp())
        case .keyRotation: return step.probe(isDone: orders.rotateKey())
        case .restore:
            var order = RestoreOrder()
            order.whileArchiveIsDown = { [world = run.world] in try world.run(for: step.time) }
            order.originalReturns = .afterOpening
            let fiber = run.world.spawn("a restore") { [self] in try restore(order) }
            steps.append(fiber)
            return { fiber.isDone ? "a copy is open" : nil }
        default:
            let fiber = run.world.spawn("a day's end") { [self] in try end(days: step.dayCount) }
            steps.append(fiber)
            return step.probe { fiber.isDone }
        }
    }

    /// Moves a merchant to a new shard.
    func split(_ merchant: MerchantID) throws {
        let isDone = orders.split(below: merchant.stem.slot)
        try run.desk.wait("the split") { isDone() }
    }

    func rotateKey() throws {
        let isDone = orders.rotateKey()
        try run.desk.wait("the key rotation") { isDone() }
    }

    /// Returns the id of a whole backup that began after the call.
    @discardableResult
    func backUp() throws -> String {
        let (begun, isDone) = (run.world.elapsed, orders.backUp())
        try run.desk.wait("a backup") { isDone() }
        restorer.noteArchived(until: begun)
        return orders.lastBackup ?? ""
    }

    /// Destroys the cluster, after earlier restores have ended. Returns once its copy is open.
    func restore(_ order: RestoreOrder = RestoreOrder()) throws { try restorer.restore(order) }

    /// The sources whose window of doubt is open.
    func doubts() throws -> [String] { try staff.doubts() }

    /// Ends the breaks that restores have left, and returns the work that needs another round.
    func attend(_ books: Books) throws -> [String] {
        guard restoreCount > 0 else { return [] }
        let open = try doubts()
        for one in books.compared where one.payment.hasUnfinishedWork || !one.breaks.isEmpty {
            run.world.note("open windows \(open): \(one.payment.id) \(one.story)")
        }
        try staff.attendToWindows(open)
        return try staff.endBreaks().map { "P3 no end of a restore's breaks: \($0)" }
            + open.map { "P3 the window at \($0) stays open" }
    }

    /// Entries that count as archived, and are not. A restore's caller may have removed some.
    func violations(in books: Books) throws -> [String] {
        for payment in books.payments where payment.isAdopted && payment.terms.capture == .manual {
            run.count(payment.amountReceived > 0 ? "adopted_hold_captured" : "adopted_hold_ended")
        }
        guard restoreCount == 0, let node = run.gateway.servingNodes.first else { return [] }
        return try run.gateway.archive?.holes(seenBy: run.gateway.nodes[node]) ?? []
    }

    private func end(days: Int) throws {
        try run.calendar.pass(days: Int64(days))
        for processor in run.counterparts.processors { processor.tell("settle") }
        let today = run.calendar.today
        try run.desk.wait("the day's files") {
            try run.desk.operate { try await MoneyOperations($0).ask(.standing) }.allSatisfy {
                guard case .standing(let shard) = $0 else { return false }
                return shard.cursors.allSatisfy { $0.isCurrent(on: today) }
            }
        }
    }
}
