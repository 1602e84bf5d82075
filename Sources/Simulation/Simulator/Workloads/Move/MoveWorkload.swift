import Chaos
import Gateway
import Links
import Node
import Payments
import Primitives
import ProcessorHost
import Processors
import Records
import Recovery
import Topology
import Treasury
import WebWire

/// A shop moves its subscriptions from Stripe. When aimed, `MoveFaults` meet every step's calls.
///
///     copy ─▶ a share moves ─▶ perhaps back ─▶ all move ─▶ months pass ─▶ `MoveChecks`
///           ▲                ▲              │
///           └────────────────┴── a restore ─┘
// Proof: a world and all its loops run on one thread.
final class MoveWorkload: Workload, @unchecked Sendable {
    private enum Restore: String {
        /// Loses the first cut-over with the archive.
        case early
        /// The same, and the cluster is down until Stripe has dropped that cut-over's events.
        case outlasting
        /// To a backup from behind that cut-over.
        case late
    }

    private unowned let run: SimulationRun
    private let plan: WorkloadPlan
    private let office: BillingOffice
    private let processor: WorldProcessor
    private let stripe: WatchedStripe
    private let shop: MovingShop
    private let faults: MoveFaults
    private let restore: Restore?
    /// Held handovers stay due until the shop confirms its markers.
    private var mayHold = false
    /// From its making until the restore.
    private var backup: String?
    /// The time until which invoices may wait for Stripe's records, after its own restore.
    private var doubtEnd: Timestamp?
    /// The restores after which the shop has repeated its runs.
    private var knownRestoreCount = 0
    private var audit: [AuditLine] = []
    private var reusedPlan: ReusedPlan?
    private var found: [String] = []
    private var world: World { run.world }

    init(_ plan: WorkloadPlan, _ run: SimulationRun) throws {
        let place = run.scenario.cluster.links.firstIndex(where: \.servesMove)
        guard let processor = place.flatMap(run.counterparts.processor(ofLink:)) else {
            throw WorldFailure.violated("the move has no link to Stripe", elapsed: .zero)
        }
        (self.plan, self.run, self.processor) = (plan, run, processor)
        (office, restore) = (BillingOffice(plan, run), plan.options.choice("restore"))
        stripe = WatchedStripe(seed: derivedSeed(run.world.seed, "dashboard"))
        shop = MovingShop(office, stripe)
        faults = MoveFaults(plan, office, shop, stripe, processor)
        (processor.own, processor.tick) = (stripe.processor, .milliseconds(200))
        // Twelve customers rarely meet Stripe's limit of 25.
        processor.account.settings.endpointRate = office.client.pick([25, 25, 10])
        if chance(2) {
            let key = processor.account.apiKey
            processor.account.settings.restrictedKeys[key] = ["account"]
        }
        processor.addAccount(of: office.scope.merchant)
        stripe.key = processor.account(of: office.scope.merchant)?.apiKey
        stripe.note = { [world] in world.note($0) }
        stripe.elapsed = { [world] in world.elapsed }
        // Behind a jump back, stamps stay up to five seconds ahead of every clock. A drift ends
        // with a jump back by what it has gained.
        let gain = run.scenario.steps.reduce(Duration.zero) { sum, step in
            guard step.fault == .clockDrift, case .percent(let percent)? = step.amount else {
                return sum
            }
            return sum + step.duration * max(percent, 0) / 100
        }
        let lead: Int64 =
            run.scenario.has(.clockJump) ? 5000 : Int64(min(gain / .milliseconds(1), 5000))
        stripe.latestTime = { [world, gateway = run.gateway] in
            gateway.nodes.map { $0.process.clock.wallTime(at: world.elapsedNanoseconds) }.max()?
                .advanced(byMilliseconds: lead)
        }
        office.scope.kinds = [.handover, .move] + (office.isUndisturbed ? [] : [.moveFinding])
        office.obstacle = { [unowned self] in obstacle(in: $0) }
    }

    var counts: [String: Int] { office.counts }

    /// A restore would rightly lose the shop's changes, so it makes none that one may meet.
    private var keepsChanges: Bool {
        backup == nil && !run.scenario.has(.restore)
            && !run.scenario.load.workloads.contains { $0.isAimed && $0 != plan }
    }

    /// Below version 26 a retry does not follow its key, nor the gateway a change at Stripe.
    private var isUpgraded: Bool {
        let oldest = run.gateway.nodes.compactMap { $0.topology?.version }.min()
        return !run.scenario.has(.upgrade) || oldest?.supports(.adoptionFacts) == true
    }

    func open() throws {
        try run.desk.wait("Stripe") { stripe.seconds > 0 }
        shop.open(past: plan.options.choice("past"))
        try office.awaitAnswers()
        guard plan.options.flag("reused_plan") else { return }
        let reused = ReusedPlan(office, stripe)
        reusedPlan = reused
        try move("kind=copy") {}
        try move("kind=cut_over&confirm=true&old_endpoint=\(shop.oldEndpoint)&\(reused.share)") {}
        try pass(days: 8)
        try reused.change()
    }

    func play() throws {
        try reusedPlan?.awaitCorrection()
        try pass(days: draw(0...9))
        try move("kind=copy") { shop.actAtStripe() }
        let losesCutOver = restore == .early || restore == .outlasting
        if losesCutOver { backup = try run.operations.backUp() }
        let old = losesCutOver ? (run.archive.objects, world.elapsed) : nil
        let orders = run.operations.orders
        try withRetry {
            try cutOver(percent: faults.forces(.changeBehind) ? 100 : draw(30...100)) {
                if plan.isAimed, backup == nil, chance(3) {
                    orders.split(at: office.scope.merchant.stem.slot)
                }
                act()
            }
        }
        if plan.isAimed {
            try run.desk.wait("the split") {
                orders.isAtRest && run.gateway.topology.splits.isEmpty
            }
        }
        if restore == .late { backup = try run.operations.backUp() }
        // A restore that lost a jump of the test clock would put its window of doubt before it.
        let back = plan.options["back"]
        var days = back == "all" ? 0 : chance(2) ? draw(0...3) : draw(4...29)
        if restore == .outlasting { days = draw(30...35) }
        try live(days: losesCutOver ? 0 : days)
        if back != nil {
            let percent = back == "all" || chance(2) ? 100 : draw(30...99)
            try withRetry { try move("kind=back&confirm=true&share[percent]=\(percent)", act) }
        }
        if let backup { try restore(to: backup, archive: old, downFor: losesCutOver ? days : 0) }
        try withRetry { try cutOver(percent: 100, act) }
        if mayHold { try confirmMarkers() }
        shop.resumeAtStripe()
        let cardStep = draw(0...Int64(plan.size - 1))
        for step in 0..<Int64(plan.size) {
            if step == cardStep { try replaceCard() }
            // Those that had to stay may be ready by now.
            if step == 1 { try cutOver(percent: 100, act) }
            try live(days: draw(8...12))
        }
        faults.count = 0
        if faults.forces(.lostEvents) { try loseCredit() }
    }

    func didRestore() {
        // The copy may lack the secret of the gateway's endpoint.
        run.counterparts.balancer.mayBeStale = true
        if !office.isUndisturbed { mayHold = true }
    }

    func finish() throws {
        // Faults, and the days of others, may have kept customers at Stripe.
        if !office.isUndisturbed || plan.size == 1 {
            for _ in 0..<2 {
                try cutOver(percent: 100) {}
                if mayHold { try confirmMarkers() }
                try pass(days: 2)
            }
            try office.closeWindow()
        }
        if faults.forces(.failedRead) { try faults.failReadsAfterEvent() }
        if faults.forces(.lostEvents) {
            faults.count = 0
            shop.replaceCard(removesOld: true)
            stripe.loseEvents()
        }
        // Without changes, so that every planned end comes.
        for days: Int64 in [16, 16, 1] { try pass(days: days) }
        try collect()
        // Only a copy shows a credit for which Stripe has sent no event.
        if run.scenario.has(.noticesNever) { try move("kind=copy") {} }
        // No later read at Stripe may have changed the other two.
        try reusedPlan?.awaitCorrection()
        try readAudit()
        // An event may wait for its next attempt.
        for round in 0...12 {
            let books = try office.readAtRest(with: [.alias, .customer])
            let checks = MoveChecks(
                books: books, checks: BillingChecks(books, try Books.read(run), office),
                office: office, stripe: stripe,
                shop: shop, audit: audit)
            found = checks.violations
            if found.isEmpty || round == 12 {
                checks.cases.forEach(office.count)
                return try office.cancelAll(in: books)
            }
            try world.run(for: .seconds(10))
        }
    }

    func violations(in books: Books) throws -> [String] {
        // Each delivery is an entry, after which the replicas would be compared anew.
        try shop.awaitEvents()
        return found
    }

    // MARK: Runs

    private func cutOver(percent: Int64, adding more: String = "", _ meanwhile: () -> Void) throws {
        let share = "share[percent]=\(percent)&old_endpoint=\(shop.oldEndpoint)"
        try move("kind=cut_over&confirm=true&" + share + more, meanwhile)
    }

    private func confirmMarkers() throws {
        mayHold = false
        let findings = try office.client.list("/v1/moves/current/findings")
        let held = findings.filter { $0["reason"]?.text == "unconfirmed" }
        guard !held.isEmpty else { return }
        shop.unmarkCanceled(of: held.compactMap { $0["stripe_id"]?.text })
        office.count("markers_confirmed")
        faults.failsCharges = faults.forces(.changeBehind)
        defer { faults.failsCharges = false }
        try cutOver(percent: 100, adding: "&trust_markers=true") {}
        guard faults.failsCharges else { return }
        try shop.changeBehind()
        // The shop's next cancellation would rightly end the retries of these charges.
        faults.failsCharges = false
        try collect()
    }

    /// Performs a run. After a restore that may have lost it or the copy, both are repeated.
    private func move(_ order: String, _ meanwhile: () -> Void) throws {
        try perform(order, meanwhile)
        while knownRestoreCount < run.operations.restoreCount {
            knownRestoreCount = run.operations.restoreCount
            try perform("kind=copy") {}
            try perform(order) {}
            shop.catchUp()
        }
        try faults.deliverLateCall()
        try rest()
    }

    /// Starts a run, and starts it again whenever it has stopped. A restore ends the waiting.
    private func perform(_ order: String, _ meanwhile: () -> Void) throws {
        world.note("the shop orders \(order)")
        faults.count = 3
        var (isStarted, refusal, state) = (false, "", JSONText?.none)
        func start() {
            office.client.send("POST", "/v1/moves", order + "&link=\(processor.link.name)") {
                (isStarted, refusal) = ($0["error"] == nil, $0["error"]?["message"]?.text ?? "")
            }
        }
        start()
        try world.run(for: .milliseconds(draw(0...400)))
        meanwhile()
        try run.desk.wait("the move", why: { "\(order) \(refusal) \(state ?? .null)" }) {
            try office.awaitAnswers()
            office.client.send("GET", "/v1/moves/current", "") { state = $0["run"] }
            try office.awaitAnswers()
            guard knownRestoreCount == run.operations.restoreCount else { return true }
            let status = state?["status"]?.text
            if status == "stopped" { office.count("stopped_\(state?["stop_code"]?.text ?? "")") }
            if status == "stopped" || status != "running" && !isStarted { start() }
            return status == "done" && office.client.openCount == 0
        }
    }

    private func act() {
        if keepsChanges, chance(2) { shop.act() } else { shop.actAtStripe() }
    }

    private func replaceCard() throws {
        if run.scenario.has(.upgrade) {
            try run.desk.wait("the upgrade") { isUpgraded }
            // Only changes after the first read at the new version are followed.
            try move("kind=copy") {}
        }
        shop.replaceCard()
    }

    private func withRetry(_ work: () throws -> Void) throws {
        if keepsChanges, isUpgraded { try shop.retry(across: work) } else { try work() }
    }

    // MARK: Time

    private func live(days: Int64) throws {
        faults.count = 2
        act()
        try rest()
        try pass(days: days)
        // A cancellation would rightly end the retries of a charge that a fault has met.
        try collect()
    }

    private func collect() throws {
        faults.count = 0
        var books = try BillingBooks.read(office.scope, run)
        for _ in 0..<14 where books.invoices.contains(where: { $0.status == .open }) {
            // Seconds of declines would otherwise use up weeks of retries.
            if run.scenario.has(.acquirerDeclining) { try run.awaitCalm() }
            books = try pass(days: 1)
        }
    }

    @discardableResult
    private func pass(days: Int64) throws -> BillingBooks {
        let lead = run.calendar.lead(days: days)
        try run.calendar.pass()
        shop.knownLead = lead
        if office.isUndisturbed, let doubtEnd, doubtEnd <= run.calendar.now {
            office.settledCount = run.operations.restoreCount
        }
        return try rest()
    }

    @discardableResult
    private func rest() throws -> BillingBooks {
        // Stripe looks at its clock, and sends what the dashboard has caused.
        try world.run(for: processor.tick * 2)
        return try office.rest()
    }

    private func obstacle(in books: BillingBooks) -> String? {
        processor.peek()
        // A relay that a restore has lost takes no events until the shop's next run.
        guard knownRestoreCount == run.operations.restoreCount else { return nil }
        // A month may pass within an interrupted cut-over. Its customers' events then wait too.
        let isHeld = books.further.contains { MoveFinding(record: $0)?.reason == .unconfirmed }
        if isHeld { mayHold = true }
        guard processor.waitingNoticeCount == 0 || isHeld else { return "Stripe's events" }
        let timed = books.further.filter { !mayHold || $0.kind != .handover }
        return timed.first { $0.header.due.map { $0 <= books.time } == true }.map { "\($0)" }
    }

    // MARK: The restore

    /// The copy knows nothing of the marks, the promises or the renewals since the backup.
    ///
    /// - Parameter old: the archive's objects at a time, to lose all that came later.
    private func restore(
        to id: String, archive old: (objects: [String: [UInt8]], at: Duration)?, downFor days: Int64
    ) throws {
        (faults.count, backup) = (0, nil)
        try world.run(for: Operations.archiving)
        try readAudit()
        var order = RestoreOrder()
        (order.point, order.lostSince) = (.backup(id: id), old?.at)
        order.whileNodesAreDown = { [self] in
            if let old { run.archive.objects = old.objects }
            // Without events, only the shop's word that it has edited none speaks for the markers.
            if restore == .outlasting { mayHold = true } else { shop.editMarkers() }
            run.calendar.lead(days: days)
            run.counterparts.balancer.mayBeStale = true
        }
        try run.operations.restore(order)
        knownRestoreCount += 1
        office.count("restored")
        doubtEnd = run.calendar.now.advanced(byMilliseconds: 14 * CivilDay.milliseconds)
        try pass(days: 0)
        try run.desk.wait("the time in which Stripe's events reach no endpoint") {
            let endpoint = stripe.call("GET", "webhook_endpoints/\(shop.oldEndpoint)")
            let relay = try office.client.get("/v1/moves/current")["relay"]
            return endpoint["status"] == "enabled" || relay?["status"]?.text == "on"
        }
        if old != nil { shop.catchUp() }
    }

    /// After the payer's first renewal, which reads its balance at Stripe a last time.
    private func loseCredit() throws {
        try pass(days: 32)
        var order = RestoreOrder()
        order.point = .backup(id: try run.operations.backUp())
        order.lostSince = world.elapsed
        // Each write at Stripe waits for the archive, so that has to lose objects.
        let objects = run.archive.objects
        order.whileNodesAreDown = { [self] in run.archive.objects = objects }
        shop.creditSteady()
        try rest()
        try readAudit()
        try run.operations.restore(order)
        office.count("credit_lost_by_restore")
    }

    private func readAudit() throws {
        _ = try run.desk.operate { [self] node in
            guard let lines = await AuditLog(node).auditLines() else {
                throw MoneyObstacle.noLeader
            }
            audit += lines
            return []
        }
    }

    private func chance(_ count: Int64) -> Bool { draw(1...count) == 1 }
    private func draw(_ range: ClosedRange<Int64>) -> Int64 {
        .random(in: range, using: &office.client.random)
    }
}
