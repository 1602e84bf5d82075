import Chaos
import Clearing
import Connectors
import Gateway
import Links
import Node
import Payments
import Primitives
import ProcessorHost
import Processors
import Records
import Treasury

/// A shop whose payers send money by regional methods.
///
///     orders, payers and refunds ─▶ days pass until both sides agree ─▶ the merchant is paid out
///     ─▶ payers claim debits back ─▶ days pass again ─▶ an operator fails the lost refunds
final class MethodWorkload: Workload {
    /// The step that follows once both sides agree.
    private enum Stage {
        case payOut, reclaim
        /// With the number of disputes at the payout; nil if there was no payout.
        case failRefunds(disputeCount: Int?)
        case done
    }

    private unowned let run: SimulationRun
    private let plan: WorkloadPlan
    private let merchant: MerchantID
    private let processors: [WorldProcessor]
    private let shop: MethodShop
    private let payers: WorldPayers
    private let faults: ProcessorFaults?
    private var random: SeededRandom
    private var stage = Stage.payOut
    private var cases: [String] = []
    /// The payments that other workloads have made before the merchant settled in euros.
    private var earlierIDs: Set<String> = []
    private var isConverting: Bool { plan.options.flag("converts") }

    private static let stepsPerSize = 8

    init(_ plan: WorkloadPlan, _ run: SimulationRun) {
        let merchant = run.merchant(of: plan).id
        (self.plan, self.run, self.merchant) = (plan, run, merchant)
        random = run.chance(for: plan)
        processors = run.counterparts.processors.filter {
            !$0.isLive && ($0.link.payee == .gateway || $0.account(of: merchant) != nil)
        }
        shop = MethodShop(plan, run, processors)
        payers = WorldPayers(plan, run, processors, shop)
        faults = plan.isAimed ? ProcessorFaults(processors, run.chance(for: plan, "faults")) : nil
        run.counterparts.ownPayers.append { [shop] in shop.kind(of: $0.amount) != nil }
        shareOutMethods()
    }

    /// Each method gets one link, as the first would take all of its payments.
    private func shareOutMethods() {
        let bare = processors.filter { $0.link.methods == [.card] }.shuffled(using: &random)
        for processor in bare {
            let taken = processors.flatMap(\.link.methods)
            let free = (WorldProcessor.connector(of: processor.kind)?.abilities.methods ?? [])
                .filter { $0.rules != nil && !taken.contains($0) }.shuffled(using: &random)
            processor.link.methods += processor === bare.last ? free[...] : free.prefix(3)
        }
    }

    var counts: [String: Int] {
        Dictionary((cases + (faults?.cases ?? [])).map { ($0, 1) }, uniquingKeysWith: +)
    }

    func open() throws {
        guard isConverting else { return }
        // Live mode has no invented rates, so the first ones come before any payment or backup.
        _ = try run.desk.operate {
            try await MovingRates.install(ofStep: 0, at: $0)
            return []
        }
        try run.world.run(for: .seconds(1))
        try FileMerchant.adopt(plan, in: run)
        _ = try run.desk.operate { [merchant] node in
            let fees = FeeSchedule(
                basisPoints: 0, fixedMinorUnits: MoneyChecks.fees.fixedMinorUnits,
                disputeMinorUnits: MoneyChecks.fees.disputeMinorUnits, currency: RateTable.euro)
            var settings = AccountSettings(name: "Shop", fees: fees)
            settings.settlement = SettlementTerms(currencies: [RateTable.euro])
            guard case .done = await MerchantAccounts(node).change(.update(settings), of: merchant)
            else { throw MoneyObstacle.noLeader }
            return []
        }
        // A payment that was decided before the change may be committed after it.
        try run.world.run(for: .milliseconds(500))
        earlierIDs = Set(try shop.client.list("/v1/payment_intents").compactMap { $0["id"]?.text })
    }

    func play() throws {
        let stepCount = plan.size * Self.stepsPerSize
        var killStep = plan.isAimed ? Int.random(in: 3..<stepCount, using: &random) : .max
        let jumpStep = Int.random(in: stepCount / 2..<stepCount, using: &random)
        payers.keepAnswering()
        for step in 0..<stepCount {
            if random.chance(1, in: 3) { faults?.disturb() }
            if isConverting, step > 0 { MovingRates.move(at: step, run.desk) }
            if step < 5 || random.chance(1, in: 5) { shop.order() } else { shop.revisit() }
            try run.world.run(for: .milliseconds(Int64.random(in: 0...600, using: &random)))
            if step >= killStep, payers.isAnyWaiting, run.injector.killLeader(of: merchant) {
                cases.append("leader_killed_while_payer_waits")
                killStep = .max
            }
            if step == jumpStep { run.calendar.begin(hours: 5) }
        }
    }

    func willRestore() { shop.noteRestore() }
    func didRestore() { shop.noteRestore() }

    func finish() throws {
        try faults?.outlast(in: run.world)
        try awaitPayers()
    }

    /// Returns whether there was anything to wait for.
    @discardableResult
    private func awaitPayers() throws -> Bool {
        let begun = run.world.elapsed
        try run.desk.wait("the shop and its payers") {
            payers.answerRequests()
            return shop.client.openCount + payers.openCount == 0
        }
        return run.world.elapsed > begun
    }

    // MARK: Closing

    func attend(_ books: Books) throws -> [String] {
        let checks = MethodChecks(books, shop)
        // By the payers' requests, as an adopted payment knows neither its method nor its order.
        for one in books.compared where one.payment.merchant == merchant && !one.hasCrossedRefund {
            let requests = one.theirs.flatMap(\.lines).filter { $0.kind == .request }
            guard requests.contains(where: { shop.kind(of: $0.amount) != nil }) else { continue }
            try retrySurpluses(of: one)
        }
        if try awaitPayers() || payers.isAnyWaiting { return ["a payer is late"] }
        let open = checks.violations
        guard open.isEmpty else { return open }
        let debits = checks.payments.flatMap(\.attempts)
            .filter { $0.method.instrument.kind == .sepaDebit }.compactMap(\.creditID)
        let disputeCount = checks.payments.flatMap(\.disputes).count
        switch stage {
        case .payOut where !debits.isEmpty:
            stage = .reclaim
            return ["the merchant is paid out"]
        case .reclaim:
            stage = .failRefunds(disputeCount: try isPaidOut(books) ? disputeCount : nil)
            payers.reclaimDebits(among: Set(debits))
            try awaitPayers()
            return ["payers claim debits back"]
        case .failRefunds(let before?):
            cases += repeatElement("reclaimed_after_payout", count: disputeCount - before)
        case .payOut, .failRefunds, .done: break
        }
        stage = .done
        return try failUnconfirmedRefunds(checks)
    }

    private func isPaidOut(_ books: Books) throws -> Bool {
        let balance = try shop.client.get("/v1/balance")
        let parts = ["available", "pending"].flatMap { balance[$0]?.elements ?? [] }
        return parts.filter { $0["currency"]?.text == "eur" }.sum("amount") == 0
            && books.bank.contains { $0.currency == "eur" }
    }

    private func retrySurpluses(of one: PaymentComparison) throws {
        // The gateway takes an unconfirmed one only once that has its break, days later.
        let isEarly = run.calendar.today == CivilDay(one.payment.created)
        let mayBeLost =
            one.processors.contains { $0.kind == .adyen && $0.hasLostNotices }
            && (isEarly || !one.breaks.isEmpty)
        for surplus in one.payment.surpluses
        where surplus.isRefused || mayBeLost && surplus.state == .accepted {
            let answers = try run.desk.operate { [id = one.payment.id] in
                let isTaken = try await MoneyOperations($0).decideSurplus(
                    surplus.number, of: id, isRepaid: false, note: "it works again")
                return isTaken == true ? [.corrected(eventCount: 1)] : []
            }
            if one.breaks.contains(where: { $0.detail.contains("pay the shop") }) {
                cases.append("crossed_credit_kept")
            }
            guard !surplus.isRefused else { continue }
            cases.append(answers.isEmpty ? "surplus_left_to_wait" : "surplus_unconfirmed")
            if isEarly, !answers.isEmpty {
                run.world.fail("P2 a surplus that may be on its way is sent again; \(one.story)")
            }
        }
    }

    /// An operator ends the refunds that a processor lacks. Until then each holds its amount back,
    /// also from a dispute.
    private func failUnconfirmedRefunds(_ checks: MethodChecks) throws -> [String] {
        let ids = checks.payments.flatMap { payment in
            payment.refunds.filter { checks.isReported($0, payment) }
                .map { "\(payment.id):unconfirmed-\($0.number)" }
        }
        for id in ids {
            cases.append("refund_unconfirmed")
            _ = try run.desk.operate {
                [.break(try await MoneyOperations($0).end(id, .fail, note: "they have none"))]
            }
        }
        return ids
    }

    /// `attend` has named the differences from the journals.
    func violations(in books: Books) -> [String] {
        let checks = MethodChecks(books, shop)
        cases += checks.cases
        var found: [String] = []
        for one in checks.compared where !one.hasCrossedRefund {
            for open in one.breaks {
                if open.kind == .unproven, one.processors.contains(where: { $0.kind == .adyen }) {
                    // Adyen cannot be asked about a debit whose answer is lost.
                    cases.append("debit_unproven")
                    continue
                }
                let isReturnedFirst =
                    open.kind == .state
                    && one.payment.attempts.contains(where: checks.isReturnedFirst)
                let isUndeducted =
                    open.kind == .missingWithThem && one.causes.contains(.undeductedRefund)
                if !isReturnedFirst, !isUndeducted {
                    found.append("P2 a break \(open.summary); \(one.story)")
                }
            }
        }
        guard isConverting else { return found }
        cases += books.payments.filter { $0.isAdopted && $0.conversion != nil }.map { _ in
            "adopted_converted"
        }
        return found
            + books.payments.filter { $0.merchant == merchant }.compactMap {
                precedesConversion($0)
                    ? MovingRates.feeFault(ofEarlier: $0) : MovingRates.fault(of: $0)
            }
    }

    /// Whether a payment keeps a currency other than that of its merchant's present fees.
    func precedesConversion(_ payment: Payment) -> Bool {
        payment.settlementCurrency != RateTable.euro && earlierIDs.contains("\(payment.id)")
    }
}
