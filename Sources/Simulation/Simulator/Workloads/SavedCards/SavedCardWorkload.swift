import Chaos
import Clearing
import Links
import MerchantAPI
import Node
import Payments
import Primitives
import ProcessorHost
import Processors
import Recovery
import Treasury

/// One or two live shops that take no card numbers, whose cards stay at Stripe and Adyen.
///
///     perhaps a restore ─▶ orders and payers ─▶ the healing ─▶ deadlines pass, late payers come
///     ─▶ `CardChecks` ─▶ each card pays ─▶ `CardChecks`
final class SavedCardWorkload: Workload {
    private unowned let run: SimulationRun
    private let plan: WorkloadPlan
    private let processors: [WorldProcessor]
    private let book = CardBook()
    private let payers: CardPayers
    private let shops: [CardShop]
    private let faults: ProcessorFaults?
    private var random: SeededRandom
    /// The kills that are left; each costs an election.
    private var killCount = 0
    private var restoredOn: CivilDay?
    private var found: [String] = []
    private var world: World { run.world }

    private static let stepsPerSize = 8
    /// Beyond the hour of a page or a challenge.
    private static let jump = Duration.seconds(3700)
    /// Looks of three seconds each, after which a failed removal has been repeated.
    private static let lookCountMax = 15

    init(_ plan: WorkloadPlan, _ run: SimulationRun) {
        (self.plan, self.run, random) = (plan, run, run.chance(for: plan))
        processors = run.counterparts.processors.filter {
            $0.isLive && [.stripe, .adyen].contains($0.kind)
        }
        payers = CardPayers(run.gateway, run.counterparts.balancer, book)
        shops = (0..<min(2, run.merchants.count)).map { [book, payers] in
            CardShop(plan, offset: $0, run, book, payers)
        }
        faults = plan.isAimed ? ProcessorFaults(processors, run.chance(for: plan, "faults")) : nil
        // The hold of a refused capture is left to an operator.
        faults?.refusesOrders = false
        for processor in processors {
            for shop in shops where processor.link.payee == .merchant {
                processor.addAccount(of: shop.merchant)
            }
            processor.addAccount(of: nil)
        }
        if run.scenario.cluster.links.allSatisfy(\.isLive) {
            run.adjust { $0.api.takesCardNumbers = false }
        }
        if plan.options.flag("restores") { run.keepBackups() }
    }

    var counts: [String: Int] { book.counts }

    /// Makes the customers, and in each account some cards that the gateway does not know.
    func open() throws {
        for shop in shops + shops + shops + shops { shop.addCustomer() }
        try awaitShops()
        for processor in processors {
            for account in [processor.account] + processor.others.map(\.account) {
                let shop = shops.first { processor.account(of: $0.merchant) == account }
                for customer in shop?.customers.suffix(3) ?? [""] {
                    let card = book.newCard(
                        of: customer, number: CardShop.plainNumber, isOutside: true)
                    payers.saveOutside(card, in: account, at: processor)
                }
            }
        }
        try world.run(for: .seconds(1))
    }

    func play() throws {
        if plan.options.flag("restores") { try restore() }
        if plan.isAimed { aimKills() }
        for shop in shops + shops { shop.save() }
        for _ in 0..<plan.size {
            for _ in 0..<Self.stepsPerSize {
                if random.chance(1, in: 4) { faults?.disturb() }
                try step()
            }
            // Else all steps would fall into the first outage.
            try awaitShops()
        }
        killCount = 0
    }

    private func step() throws {
        let shop = pick(shops)
        let keeper = CardKeeper(
            gateway: run.gateway, processors: processors, book: book, shop: shop)
        // Before its own restore it changes nothing that the archive has, so that none is in doubt.
        switch Int.random(in: 0..<(book.isBlind ? 11 : 22), using: &random) {
        case 0..<5: shop.save()
        case 5..<11: shop.charge()
        case 11..<15: keeper.bringIn()
        case 15, 16: keeper.actAtProcessor()
        case 17, 18: keeper.detach()
        case 19: keeper.endCustomer()
        case 20: shop.misuse(with: shops.first { $0 !== shop })
        default: shop.lookAtOrders()
        }
        try world.run(for: .milliseconds(Int64.random(in: 0...400, using: &random)))
    }

    private func aimKills() {
        killCount = 4
        let balancer = run.counterparts.balancer
        balancer.willAsk = { [unowned self, earlier = balancer.willAsk] in
            earlier?($0)
            mayKill(after: "notice_or_browser")
        }
        for shop in shops {
            shop.client.watch = { [unowned self] _, _ in
                mayKill(after: "request")
                return { _ in }
            }
        }
    }

    private func mayKill(after cause: String) {
        guard killCount > 0, random.chance(1, in: 30) else { return }
        let delay = Int64.random(in: 0...pick([2000, 20_000, 200_000]), using: &random)
        world.schedule(after: .microseconds(delay)) { [self] in
            guard killCount > 0, run.injector.killLeader(of: pick(shops).merchant) else { return }
            killCount -= 1
            book.count("leader_killed_after_\(cause)")
        }
    }

    // MARK: Restores

    /// Cards are saved after the backup: some reach the archive's log, and the last ones do not.
    private func restore() throws {
        var order = RestoreOrder()
        order.point = pick([.backup(id: try run.operations.backUp()), .latest])
        for shop in shops + shops { shop.save() }
        for _ in 0..<20 { try step() }
        for _ in 0..<2 {
            try world.run(for: Operations.archiving)
            try awaitQuiet()
        }
        let quietAt = world.elapsed
        try world.run(for: Operations.archiving + .milliseconds(200))
        order.whileArchiveIsDown = { [self] in
            book.isBlind = !run.operations.mayHaveLost(answeredAt: quietAt)
            for _ in 0..<10 { try step() }
        }
        try run.operations.restore(order)
    }

    func willRestore() {
        book.copyCount += 1
        if !book.isBlind { book.doubt(where: run.operations.mayHaveLost(answeredAt:)) }
    }

    func didRestore() {
        if !book.isBlind { book.doubt(where: run.operations.mayHaveLost(answeredAt:)) }
        (book.isBlind, restoredOn) = (false, CivilDay(run.calendar.wallNow))
        book.count("restored")
        for shop in shops { shop.repeatLost() }
    }

    // MARK: Checks

    func finish() throws {
        try faults?.outlast(in: world)
        try awaitQuiet()
        // The second jump lets the checks of closed pages come.
        for _ in 0..<2 { try passDeadlines() }
        var checks = try checkAtRest()
        found = checks.violations
        if found.isEmpty {
            found = try chargeAll(checks.attached)
            checks = try checkAtRest()
            found += checks.violations
        }
        for name in checks.cases + (faults?.cases ?? []) { book.count(name) }
    }

    private func passDeadlines() throws {
        for processor in processors { processor.tell("settle") }
        try world.run(for: .milliseconds(100))
        run.calendar.skip(Self.jump)
        payers.goOnLate()
        try world.run(for: .seconds(8))
        try awaitQuiet()
    }

    private func checkAtRest() throws -> CardChecks {
        var lookCount = 0
        while true {
            let checks = try CardChecks(shops, processors, book)
            lookCount += 1
            if checks.violations.isEmpty || lookCount == Self.lookCountMax { return checks }
            try world.run(for: .seconds(3))
            try awaitQuiet()
        }
    }

    /// Each attached card pays, or its issuer asks for the payer.
    private func chargeAll(_ attached: [JSONText]) throws -> [String] {
        let ids = attached.compactMap { $0["id"]?.text }
        var isDamageFound = false
        for node in run.gateway.nodes {
            node.onNotice = { [earlier = node.onNotice] in
                earlier($0)
                if case .stateDamaged = $0 { isDamageFound = true }
            }
        }
        func charge() throws -> [CardOrder] {
            let orders = shops.flatMap { shop in
                shop.methods.filter { ids.contains($0.id) && !book.isGivenUp($0.card) }
                    .map { shop.charge($0, isOffSession: true) }
            }
            try world.run(for: .seconds(2))
            try awaitQuiet()
            return orders
        }
        var orders = try charge()
        // A leader that finds a flipped bit only now steps down, and its open attempts fail.
        if isDamageFound { orders = try charge() }
        return try orders.filter {
            $0.steps.isDisjoint(with: ["success", "hold", "authentication_required"])
        }.map { order in
            let attempts = try GatewaySnapshot.read(run.gateway).payments
                .first { order.path?.hasSuffix("/\($0.id)") == true }?.attempts
                .map { "\($0.trace.link) \($0.state) \($0.refusal?.text ?? "")" }
            return "P1 card \(order.card.mark) does not pay: \(order.path ?? "") "
                + "\(order.steps.sorted()) after \(attempts ?? [])"
        }
    }

    /// An account at Adyen without new rows has no report that could close its window of doubt, so
    /// the operator does that after a week. Stripe's has to close by itself.
    func attend(_ books: Books) throws -> [String] {
        guard let restoredOn, run.calendar.wallNow >= restoredOn.advanced(by: 8).start else {
            return []
        }
        let links = processors.filter { $0.kind == .adyen }.map(\.link.name)
        for source in try run.operations.doubts()
        where links.contains(BookSource(source)?.link ?? "") {
            book.count("window_closed_by_operator")
            _ = try run.desk.operate {
                try await MoneyOperations($0).ask(.window(.close(source: source, .operator)))
            }
        }
        return []
    }

    func violations(in books: Books) -> [String] {
        for refund in books.payments.filter(\.isLive).flatMap(\.refunds) {
            if case .failed = refund.state { book.count("live_refund_failed") }
        }
        let paid = Set(books.payments.filter { $0.amountCaptured > 0 }.map { "\($0.id)"[...] })
        let sold = book.orders.filter { $0.amount > 0 && $0.status == "succeeded" && !$0.isLost }
            .compactMap { $0.path?.split(separator: "/").last }
        return found + CardChecks.chargeFaults(book, processors)
            + books.payments.compactMap(Self.misrouting)
            + sold.filter { !paid.contains($0) }.map { "P1 \($0) had succeeded" }
    }

    /// The payment may still succeed at the next link, so its outcome does not show this.
    private static func misrouting(of payment: Payment) -> String? {
        payment.attempts.first {
            guard case .processor(let card)? = $0.method.instrument.card?.custody else {
                return false
            }
            return card.link != $0.trace.link && $0.arrangement?.usesPage != true
        }.map { "P1 \(payment.id) went to \($0.trace.link), which does not keep its card" }
    }

    private func awaitShops() throws {
        try run.desk.wait("the shops' requests") { shops.allSatisfy { $0.openCount == 0 } }
    }

    /// Waits until all notifications are acknowledged, and the shops know their orders' states.
    private func awaitQuiet() throws {
        try run.desk.wait("the notifications") {
            for processor in processors { processor.peek() }
            return processors.allSatisfy { $0.waitingNoticeCount == 0 }
        }
        for shop in shops { shop.lookAtOrders() }
        try awaitShops()
    }

    private func pick<Value>(_ values: [Value]) -> Value { values.randomElement(using: &random)! }
}
