import Chaos
import Payments
import Primitives
import Records
import Topology

/// The customers of all merchants of a cluster that changes its shape, and servers for events.
final class GrowthMerchants {
    private struct Merchant {
        let id: MerchantID
        let group: ClientGroup
        let shop: MoneyShop
        /// Every second one has a server.
        let hooks: SimulatedHooks?
    }

    private unowned let run: SimulationRun
    private var world: World { run.world }
    private let plan: WorkloadPlan
    private let kind: GrowthCase?
    private let merchants: [Merchant]
    private var random: SeededRandom
    private var visitCount = 0
    private var replayCount = 0
    private var isClosed = false
    /// The shop's back office may have paid before its servers were known.
    private var openedAt = Timestamp(milliseconds: 0)
    /// Issuers decline all new customers of its merchants.
    var declinedShard: GroupID?

    /// So that one page lists a merchant's payments, also where a split never ends.
    private static let visitCountMax = 90

    init(_ plan: WorkloadPlan, _ run: SimulationRun, _ kind: GrowthCase? = nil) {
        (self.plan, self.run, self.kind) = (plan, run, kind)
        random = run.chance(for: plan, "merchants")
        merchants = run.merchants.indices.map { offset in
            let client = run.client(for: plan, offset: offset)
            let hooks = SimulatedHooks(
                run.world, name: client.name, failureCountMax: kind == .shop ? 1 : 0)
            return Merchant(
                id: run.merchant(of: plan, offset: offset).id,
                group: ClientGroup(plan, run, offset: offset), shop: MoneyShop(client),
                hooks: offset.isMultiple(of: 2) ? nil : hooks)
        }
    }

    var counts: [String: Int] { ["payment": visitCount, "replay": replayCount] }

    private var isDone: Bool {
        merchants.allSatisfy { $0.group.isDone && $0.shop.client.openCount == 0 }
    }

    func payments(in books: Books) -> [Payment] {
        books.payments.filter { payment in
            run.scenario.load.workloads == [plan] && payment.created >= openedAt
                || merchants.contains { $0.group.owns(payment) }
        }
    }

    // MARK: Customers

    /// Makes the servers known.
    func open() throws {
        for merchant in merchants where merchant.hooks != nil {
            let url = "https://shop/\(merchant.shop.client.name)"
            run.gateway.hooks.others[url] = merchant.hooks
            merchant.shop.client.send(
                "POST", "/v1/webhook_endpoints", "url=\(url)&enabled_events[]=*")
        }
        try run.desk.wait("the endpoints") { isDone }
        openedAt = run.calendar.now
    }

    func start() {
        visitAll()
        scheduleVisit()
    }

    func stop() { isClosed = true }

    /// Sends one customer to each merchant.
    func visitAll() { merchants.forEach(visit) }

    /// Customers become rarer, so that a long outage costs little.
    private func scheduleVisit() {
        world.schedule(after: .milliseconds(Int.random(in: 0...250 * visitCount, using: &random))) {
            [unowned self] in
            guard !isClosed, visitCount < Self.visitCountMax else { return }
            visit(merchants.randomElement(using: &random)!)
            scheduleVisit()
        }
    }

    /// Sends a customer to a merchant that moves to this shard.
    func rush(_ child: GroupID) {
        world.schedule(after: .microseconds(Int.random(in: 0...15_000, using: &random))) {
            [unowned self] in
            guard !isClosed, (1..<Self.visitCountMax).contains(visitCount),
                let range = run.gateway.slots.origin(of: child)?.range
            else { return }
            merchants.filter { range.contains($0.id.stem.slot) }.randomElement(using: &random).map(
                visit)
        }
    }

    private func visit(_ merchant: Merchant) {
        visitCount += 1
        guard kind != .settlement else { return merchant.shop.act() }
        let client = merchant.group.makeClient(paymentCount: 1, contends: false)
        if random.chance(1, in: 5) { client.sender.copyCount = { 1 } }
        client.forgetsHolds = kind == .shop
        client.haste = isClosed ? 50 : [1, 5, 50].randomElement(using: &random)!
        (client.mix.declines, client.mix.refunds, client.mix.replays) = (15, 25, 0)
        if run.gateway.slots.group(of: merchant.id.stem.slot) == declinedShard {
            client.mix.declines = 100
        }
        client.start()
    }

    func willRestore() {
        for merchant in merchants {
            merchant.group.beginNewHistory()
            merchant.shop.willRestore()
        }
    }

    /// Each merchant has one more customer, at its last shard. Then every command is sent once more
    /// under its key, and all payments are listed. The recorders compare the answers.
    func finish() throws {
        stop()
        visitAll()
        try ClientWait(run: run) { [merchants] in merchants.flatMap(\.group.clients) }
            .wait("the merchants' requests") { isDone }
        var openCount = 0
        for group in merchants.map(\.group) where !group.recorder.answered.isEmpty {
            // Idempotency keys last for a day.
            let commands = world.skippedTime == .zero ? group.recorder.answered : []
            replayCount += commands.count
            for request in commands + [.list] {
                openCount += 1
                group.makeSender("replay").send(request) { _ in openCount -= 1 }
            }
        }
        try run.desk.wait("the replays") { openCount == 0 }
    }

    func attend(_ books: Books) throws -> [String] {
        guard kind == .settlement else { return [] }
        return try merchants.flatMap { try $0.shop.endPayouts(of: $0.id, in: books, run.desk) }
    }

    // MARK: Checks

    func violations(in books: Books) throws -> [String] {
        let own = payments(in: books)
        return try merchants.flatMap { merchant in
            try merchant.group.violations(in: books)
                + (kind == .settlement
                    ? merchant.shop.violations() : balanceViolations(of: merchant))
                + eventViolations(of: merchant, own.filter { $0.merchant == merchant.id })
        }
    }

    /// The list of a merchant's transactions has to move with its balance.
    private func balanceViolations(of merchant: Merchant) throws -> [String] {
        let balance = try merchant.shop.client.get("/v1/balance")
        let shown = ["available", "pending"].flatMap { balance[$0]?.elements ?? [] }.sum("amount")
        let listed = try merchant.shop.client.list("/v1/balance_transactions").sum("net")
        return shown == listed ? [] : ["P6 \(merchant.id) has \(shown) and lists \(listed)"]
    }

    private func eventViolations(of merchant: Merchant, _ payments: [Payment]) throws -> [String] {
        guard let book = merchant.hooks?.book else { return [] }
        // A copy leaves a gap in the numbers.
        guard run.operations.restoreCount == 0 else { return book.faults.map { "P8 \($0)" } }
        let last = try merchant.shop.client.get("/v1/events", "limit=1")["data"]?.elements.first
        let listed = last?["id"]?.text.flatMap { EventID($0) }?.number
        guard let newest = listed ?? book.deliveries.keys.max() else {
            return payments.isEmpty ? [] : ["P8 \(merchant.id) lists no event"]
        }
        _ = try world.run(limit: world.elapsed + .seconds(120)) { book.isWhole(through: newest) }
        return book.violations(newest: newest, payments: payments).map {
            "\($0), slot \(merchant.id.stem.slot.rawValue)"
        }
    }
}
