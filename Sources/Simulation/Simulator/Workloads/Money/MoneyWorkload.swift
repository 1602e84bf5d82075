import Acquirer
import Chaos
import Clearing
import Gateway
import Links
import Node
import Payments
import Primitives
import Telemetry

/// A shop whose days pass amid sales, refunds, disputes and payouts to accounts that may fail.
///
/// Its aimed faults: files are lost, cut and doubled, the archive fails, the bank dies, the host
/// disputes any payment, and a node dies amid the lines of a file.
final class MoneyWorkload: Workload {
    private let plan: WorkloadPlan
    private unowned let run: SimulationRun
    private let shop: MoneyShop
    private let merchant: MerchantID
    private let sanctions: SanctionsWatch?
    private var random: SeededRandom
    private var found: [String] = []
    private(set) var counts: [String: Int] = [:]
    private var world: World { run.world }

    init(_ plan: WorkloadPlan, _ run: SimulationRun) {
        (self.plan, self.run, random) = (plan, run, run.chance(for: plan))
        (shop, merchant) = (MoneyShop(run.client(for: plan)), run.merchant(of: plan).id)
        sanctions = plan.options.flag("sanctions") ? SanctionsWatch(merchant, run) : nil
        if plan.options.flag("disputed") { shop.cards = ["createDispute", "createDisputeInquiry"] }
        if plan.isAimed { run.keepBackups() }
    }

    func open() throws {
        try sanctions?.begin()
        guard plan.options.flag("lost_order") else { return }
        changeAccount()
        try world.run(for: .seconds(1))
        try BookClosing(run).passDay(BankAccount.waitingDayCount)
        run.folders.losesNextOrder = true
    }

    func play() throws {
        if plan.isAimed { (run.folders.isFaulty, run.archive.isFaulty) = (true, true) }
        for step in 0..<14 * plan.size {
            if step > 4 * plan.size, step.isMultiple(of: 6) { sanctions?.act(at: step) }
            if step == 0 { shop.pay() } else { shop.act() }
            try world.run(for: .milliseconds(Int64.random(in: 0...500, using: &random)))
            let number = Int.random(in: 0..<50, using: &random)
            if number < 9 { run.calendar.begin(days: 1) }
            if number == 9 { changeAccount() }
            if plan.isAimed { try disturb(number) }
        }
        guard plan.isAimed else { return }
        (run.folders.isFaulty, run.archive.isFaulty) = (false, false)
        // Its backups would mend the hole that an earlier failure has left.
        run.archive.refusesNextLog = true
    }

    func willRestore() { shop.willRestore() }

    func didRestore() { sanctions?.didRestore() }

    func finish() throws {
        try run.desk.wait("the shop's requests") { shop.client.openCount == 0 }
        found += try sanctions?.end(shop.client) ?? []
    }

    func attend(_ books: Books) throws -> [String] {
        try shop.endPayouts(of: merchant, in: books, run.desk)
    }

    func violations(in books: Books) throws -> [String] {
        let own = books.payments.filter { shop.payments.contains("\($0.id)") }
        counts["money_payment"] = own.count
        counts["sale_decided_by_file"] = own.count {
            $0.effects.contains { if case .withdrawn = $0.state { true } else { false } }
        }
        counts["adopted_and_disputed"] = books.payments.count {
            $0.isAdopted && !$0.disputes.isEmpty
        }
        counts["early_line_booked"] = books.snapshot.money.flatMap(\.adjustments).count {
            $0.to == .processorClearing && $0.link == run.counterparts.hostLink.name
        }
        counts["inquiry_closed"] = own.flatMap(\.disputes).count { $0.status == .warningClosed }
        counts["payout_waited_for_list"] = sanctions?.waitedCount
        found += try shop.violations()
        guard plan.isAimed else { return found }
        for line in books.host + books.bank { counts[line.kind.rawValue, default: 0] += 1 }
        counts["repeat"] = try MoneyChecks(books, run).inboxRows().count {
            if case .arrival(let file) = $0 { file.original != nil } else { false }
        }
        counts["fault"] = run.folders.faultCount + run.scenario.steps.count
        return try found + archiveFaults()
    }

    /// The archive restores the state of a node that has all shards.
    private func archiveFaults() throws -> [String] {
        let placements = run.gateway.placements().values
        guard
            let node = run.gateway.nodes.first(where: { node in
                placements.allSatisfy { $0.contains { $0 === node } }
            })
        else { return [] }
        try run.desk.backUp()
        // The archive and the stores catch up.
        try world.run(for: .seconds(3))
        let restored = try run.archive.check(against: node)
        counts["restored_from_first_backup"] = restored.isFirst ? 1 : 0
        return restored.violations
    }

    /// To one whose bank returns payouts, is late or silent, or answers twice.
    private func changeAccount() {
        let numbers = ["000111111116"] + (1...4).map { "00099999999\($0)" }
        let number =
            "110000000/"
            + (plan.options.flag("lost_order")
                ? numbers[0] : numbers.randomElement(using: &random)!)
        let payouts = PayoutPlan(owner: MerchantMode(merchant: merchant, isLive: false))
        // A listed holder stops payouts, and only `SanctionsWatch` clears that hit.
        let isWatched = run.scenario.load.workloads.contains {
            $0.merchant == plan.merchant && $0.options.flag("sanctions")
        }
        let holder = isWatched ? SanctionsWatch.holder : "Marlow"
        run.desk.begin {
            _ = try await MoneyOperations($0).change(
                payouts, schedule: nil, account: (number, holder, nil))
        }
    }

    private func disturb(_ number: Int) throws {
        let gateway = run.gateway
        switch number {
        case 0...2: try killAmidLines()
        case 10: gateway.tellAcquirer(.dispute(count: 2))
        case 11: gateway.tellAcquirer(.returnRefunds(count: 1))
        case 12: gateway.tellAcquirer(.resend(file: Int.random(in: 1...5, using: &random)))
        case 13: gateway.tellAcquirer(.set(Fault(.disconnectAfter, .all, count: 1)))
        case 14:
            run.counterparts.bank.crash(.kill)
            run.counterparts.bank.restart()
        case 15:
            let isFull = random.chance(1, in: 2)
            run.desk.begin { await $0.backups.beginBackup(isFull: isFull) }
        default: break
        }
    }

    /// Kills the node that next commits an entry after a file with sales was read: chance seldom
    /// meets the milliseconds in which its lines are taken in.
    private func killAmidLines() throws {
        let (gateway, folders) = (run.gateway, run.folders)
        func commits() -> [Int64?] {
            gateway.nodes.map { $0.running?.metrics.value("sunny_proposals_total") }
        }
        func nextCommitter(within milliseconds: Int) throws -> Int? {
            let before = commits()
            _ = try world.run(limit: world.elapsed + .milliseconds(milliseconds)) {
                commits() != before
            }
            return zip(before.indices, commits()).first { before[$0] != $1 }?.0
        }
        let (reads, end) = (folders.saleReadCount, world.elapsed + .milliseconds(500))
        guard try world.run(limit: end, until: { folders.saleReadCount > reads }) else { return }
        for _ in 0..<Int.random(in: 0...2, using: &random) { _ = try nextCommitter(within: 50) }
        if let place = try nextCommitter(within: 200), run.injector.crash(place, .kill) {
            counts["killed_amid_lines", default: 0] += 1
        }
    }
}
