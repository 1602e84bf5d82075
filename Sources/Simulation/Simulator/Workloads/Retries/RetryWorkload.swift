import Acquirer
import Chaos
import Clearing
import Links
import Node
import Payments
import Primitives
import ProcessorHost
import Processors
import Recovery
import Treasury

/// Two shops and a till that repeat their requests, above all those that a restore has lost.
/// Aimed, they order the restore themselves:
///
///     backup ─▶ sales ─▶ the archive fails ─▶ death ─▶ restore, adoption ─▶ retries
///                              ▲                                               │
///                              └──────────────── second_restore ───────────────┘
final class RetryWorkload: Workload {
    private unowned let run: SimulationRun
    private let plan: WorkloadPlan
    private let wanted: [RestoreCase]
    private var world: World { run.world }
    private var story: RestoreStory? { plan.options.choice("story") }
    private var random: SeededRandom
    private let book: OrderBook
    private let shops: [RetryingShop]
    private let poller: EventPoller
    /// Nil at a shared merchant, whose offline settings and payouts are left to the others.
    private let till: SimulatedDevice?
    private var lostRequests: [() -> Void] = []
    private var cases: Set<String> = []
    private var roundCount = 0

    init(_ plan: WorkloadPlan, _ run: SimulationRun) throws {
        (self.plan, self.run, random) = (plan, run, run.chance(for: plan, "retries"))
        wanted = plan.options.words("with").compactMap(RestoreCase.init)
        let peers = run.scenario.load.workloads.filter { $0.kind == .retries }
        let book = OrderBook(number: peers.firstIndex(of: plan) ?? 0, of: max(1, peers.count))
        self.book = book
        let kinds = run.scenario.cluster.links.filter { !$0.isLive && !$0.paysMerchant }.map(\.kind)
        shops = (0..<min(2, run.scenario.load.merchantCount)).map {
            RetryingShop(
                run, run.client(for: plan, offset: $0), run.merchant(of: plan, offset: $0).id, book,
                links: kinds)
        }
        poller = EventPoller(run.gateway, run.client(for: plan))
        till =
            Self.hasOwnMerchant(plan, in: run.scenario.load)
            ? SimulatedDevice(
                run.gateway, name: "till", seed: random.next(),
                secretKey: run.merchant(of: plan).secretKey) : nil
        if plan.isAimed || story != nil { run.keepBackups() }
    }

    /// Another workload may also use the merchant after its own, and `growth` uses all.
    private static func hasOwnMerchant(_ plan: WorkloadPlan, in load: ChaosLoad) -> Bool {
        for other in load.workloads where other != plan {
            let next: Int = other.merchant % load.merchantCount + 1
            if other.kind == .growth || [other.merchant, next].contains(plan.merchant) {
                return false
            }
        }
        let isShopBusy = load.hasWebhooks || load.deviceCount > 0 || load.subscriptionCount > 0
        return load.paymentsInTenSeconds == 0 && (plan.merchant > 1 || !isShopBusy)
    }

    var counts: [String: Int] {
        Dictionary(uniqueKeysWithValues: cases.map { ($0, 1) } + [("orders", book.orders.count)])
    }

    func open() throws {
        if let till {
            till.start()
            try run.desk.wait("the till") { till.isReady }
            shops[0].client.send(
                "POST", "/v1/offline_settings",
                "enabled=true&accept_liability=true&defer_payments=true&max_age_seconds=259200"
                    + "&limits[usd][max_amount]=999999&limits[usd][max_sum]=99999999")
            let own = PayoutPlan(owner: MerchantMode(merchant: shops[0].merchant, isLive: false))
            _ = try run.desk.operate {
                _ = try await MoneyOperations($0).change(own, schedule: .manual, account: nil)
                return []
            }
        }
        for shop in shops + shops { shop.pay(by: nil) }
        try awaitShops()
        try poller.start()
    }

    func play() throws {
        if let story { return try RestoreStories(run: run, shop: shops[0], book: book).play(story) }
        if let adyen = run.counterparts.processor(.adyen), plays(.unreportedCharges) {
            return try UnreportedCharges(run: run, client: shops[0].client, adyen: adyen).play()
        }
        if plan.isAimed { return try loseCluster() }
        let stepCount = 12 * plan.size
        let pause = run.scenario.load.duration / stepCount
        for _ in 0..<stepCount {
            act(repeats: random.chance(1, in: 3))
            try world.run(for: pause * Int.random(in: 0...200, using: &random) / 100)
        }
    }

    func willRestore() {
        if !plan.isAimed, story == nil { lostRequests = shops.flatMap(\.lastAnswered) }
    }

    func didRestore() {
        for request in lostRequests { request() }
    }

    private func act(repeats: Bool) {
        run.counterparts.playPayers()
        if repeats { pick(shops).repeatAnswered() }
        if let till, random.chance(1, in: 4) {
            till.sell(book.orders[book.add(for: shops[0].merchant)].amount)
        }
        pick(shops).act()
    }

    // MARK: The aimed restore

    private func loseCluster() throws {
        beginDay()
        let backup = try run.operations.backUp()
        let backedUp = world.elapsed
        for _ in 0..<8 { try step(repeats: false) }
        let moment = run.calendar.wallNow
        try world.run(for: Operations.archiving + .milliseconds(100))
        var order = RestoreOrder()
        order.killsLeader = wanted.contains(.leaderKilled)
        if wanted.contains(.toMoment) { order.point = .time(moment) }
        if wanted.contains(.toBackup) || plays(.archiveCut) { order.point = .backup(id: backup) }
        if wanted.contains(.archiveCut) { order.lostSince = backedUp - Operations.archiving * 2 }
        order.whileNodesAreDown = { [self] in
            if run.operations.restoreCount == 1, plays(.archiveCut) { run.archive.cutNewestLog() }
            if plays(.darkAtOpening) { setDark(true) }
        }
        order.beforeAdoption = run.counterparts.playPayers
        if wanted.contains(.secondRestore) {
            try lose(stepCount: 16, order)
            order.point = pick([.latest, .backup(id: backup)])
        }
        if wanted.contains(.originalReturned) { order.originalReturns = .afterOpening }
        if wanted.contains(.unreadMark) { order.originalReturns = .withoutArchive }
        if wanted.contains(.returnedDuringAdoption) { order.originalReturns = .duringAdoption }
        try lose(stepCount: wanted.contains(.secondRestore) ? 10 : 16, order)
        if plays(.deviceReplayed) { till?.close() }
        for step in script(stepCount: 12 * plan.size) { try step() }
        setDark(false)
    }

    /// The archive fails at one of the steps, and the last requests are in flight at the death.
    private func lose(stepCount: Int, _ order: RestoreOrder) throws {
        let isFirst = run.operations.restoreCount == 0
        let (cancels, credit) = (isFirst && plays(.lostCancels), isFirst && plays(.returnedCredit))
        if cancels {
            setDark(true)
            try world.run(for: .milliseconds(500))
            shops[0].orderUnwanted()
            try world.run(for: .seconds(3))
        }
        let steps = script(stepCount: stepCount * plan.size - 1)
        let cut =
            plays(.longestLag) || cancels || credit
            ? 0 : Int.random(in: 0...steps.count, using: &random)
        for step in steps[..<cut] { try step() }
        var order = order
        order.whileArchiveIsDown = { [self] in
            if cancels {
                let paths = shops[0].cancelUnwanted()
                try awaitBriefly { !shops[0].unwanted.contains(where: paths.contains) }
            }
            if credit { try returnCredit() }
            for step in steps[cut...] { try step() }
            try step(repeats: !isFirst, millisecondsMax: pick([3, 30, 300]))
        }
        try run.operations.restore(order)
    }

    /// Steps among which a day may begin, and the counterparts may go dark or come back.
    private func script(stepCount: Int) -> [() throws -> Void] {
        func place(oneIn count: Int) -> Int {
            Int.random(in: 0..<stepCount * count, using: &random)
        }
        let (day, dark, light) = (place(oneIn: 2), place(oneIn: 2), place(oneIn: 1))
        run.archive.isFaulty = random.chance(1, in: 2) && plays(.archiveFailing)
        run.folders.isFaulty = random.chance(1, in: 2) && plays(.faultyFiles)
        return (0..<stepCount).map { number in
            { [self] in
                if number == day { beginDay() }
                if number == light { setDark(false) }
                if number == dark, wanted.contains(.counterpartsDark) { setDark(true) }
                try step(repeats: run.operations.restoreCount > 0)
            }
        }
    }

    private func step(repeats: Bool, millisecondsMax: Int64 = 300) throws {
        act(repeats: repeats)
        let pause = Int64.random(in: 0...millisecondsMax * 1000, using: &random)
        try world.run(for: .microseconds(pause))
    }

    private func returnCredit() throws {
        let (amount, bank) = (shops[0].cancelPix(), run.counterparts.processor(.pix))
        func bankHas(_ kind: ProcessorLine.Kind) -> Bool {
            bank?.peek()
            return bank.map(JournaledPayment.all(at:))?.contains {
                $0.lines[0].amount == amount && $0.count(kind) > 0
            } == true
        }
        try awaitBriefly { bankHas(.cancel) }
        try world.run(for: .milliseconds(500))
        run.counterparts.playPayers()
        try awaitBriefly { bankHas(.refund) }
    }

    /// Gives up in silence, as another fault may be in the way. The counts show what came of it.
    private func awaitBriefly(_ isDone: () -> Bool) throws {
        let end = world.elapsed + .seconds(30)
        while !isDone(), world.elapsed < end { try world.run(for: .milliseconds(200)) }
    }

    private func beginDay() {
        run.calendar.begin(days: 1)
        for processor in run.counterparts.processors { processor.tell("settle") }
    }

    /// Without any counterpart, payments are deferred.
    private func setDark(_ isDark: Bool) {
        if isDark { cases.insert(RestoreCase.counterpartsDark.rawValue) }
        run.injector.setDark(isDark)
    }

    /// Whether the plan wants a case, which then counts as seen.
    private func plays(_ wish: RestoreCase) -> Bool {
        if wanted.contains(wish) { cases.insert(wish.rawValue) }
        return wanted.contains(wish)
    }

    private func pick<Value>(_ values: [Value]) -> Value { values.randomElement(using: &random)! }

    // MARK: The end

    func finish() throws { try awaitShops() }

    /// The last repetitions come after the first records, which have brought the lost charges.
    func attend(_ books: Books) throws -> [String] {
        roundCount += 1
        if roundCount == 1 {
            if plays(.fileResent) { run.gateway.tellAcquirer(.resend(file: pick([1, 2, 3]))) }
            for shop in shops + shops { shop.repeatAnswered() }
            till?.close()
        }
        try awaitShops()
        if roundCount == 1 { return ["the shops have repeated requests"] }
        return till?.isDone == false ? ["P7 a device did not come to its end"] : []
    }

    private func awaitShops() throws {
        try run.desk.wait("the shops' requests") {
            run.counterparts.playPayers()
            return shops.allSatisfy { $0.client.openCount == 0 } && till?.queuedCount ?? 0 == 0
        }
    }

    func violations(in books: Books) throws -> [String] {
        let (links, payments) = (run.scenario.cluster.links, books.payments)
        let archivesFirst = links.allSatisfy { $0.options.flag("archive_first") }
        let attempts = payments.flatMap(\.attempts)
        let seen: KeyValuePairs = [
            "charge_adopted": payments.contains { $0.isAdopted },
            "refund_adopted": payments.contains { $0.refunds.contains(where: \.isAdopted) },
            "deferred": payments.contains { $0.offline != nil && $0.offline?.device == nil },
            "fee_returned": books.compared.contains(where: \.isReturnedCredit),
            "archived_first": archivesFirst, "paid_out": !books.bank.acceptedPayouts.isEmpty,
            "debit_recognized": attempts.contains {
                $0.trace.link == "sepa" && $0.refusal == .keyUsed
            },
        ]
        cases.formUnion(seen.filter(\.value).map(\.key) + links.map { "link_\($0.kind.rawValue)" })
        // An attempt whose answer is lost is followed by one with another key.
        let isReachable =
            !cases.contains(RestoreCase.counterpartsDark.rawValue)
            && run.scenario.steps.allSatisfy { [.operators, .devices].contains($0.fault.subject) }
            && run.scenario.load.workloads.allSatisfy { $0 == plan || !$0.isAimed }
        let hasOneKey = links.count == 1 && links[0].kind != .iso8583 && isReachable
        let checks = RestoreChecks(
            money: books, book: book, staff: run.operations.staff,
            archived: book.told.filter { !run.operations.mayHaveLost(answeredAt: $0.at) }.map(\.id),
            chargesOnce: run.operations.restoreCount == 0 || hasOneKey
                || archivesFirst && !wanted.contains(.archiveCut))
        cases.formUnion(checks.cases)
        return try checks.violations + poller.violations()
    }
}
