import Clearing
import Gateway
import Links
import MerchantAPI
import Node
import Payments
import Primitives
import ProcessorHost
import Processors
import Routing
import Topology
import Treasury
import Vault

/// Two live shops on three nodes that take no card numbers, whose cards stay at Stripe and Adyen.
/// Every third seed restores the backup that was made before the first card was saved.
///
///     orders, payers and faults ─▶ perhaps a restore ─▶ more of them ─▶ all is mended
///     ─▶ deadlines pass, late payers come ─▶ `CardChecks` ─▶ each card pays ─▶ the money
public enum SavedCardScenario {
    public static func run(seed: UInt64, onTraceLine: (@Sendable (String) -> Void)? = nil) throws
        -> MoneyScenario.Verdict
    {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        parameters.onTraceLine = onTraceLine
        return try World.simulate(seed: seed, parameters: parameters) {
            try SavedCardRun($0).play()
        }
    }
}

// Proof: a world and all its loops run on one thread.
private final class SavedCardRun: @unchecked Sendable {
    private let world: World
    private let gateway: GatewayWorld
    private let balancer: WorldBalancer
    private let processors: [WorldProcessor]
    private let witness = ProcessorWitness()
    private let book = CardBook()
    private let payers: CardPayers
    private let shops: [CardShop]
    private var desk: SimulatedOperator { SimulatedOperator(gateway: gateway) }
    private var losesNotices = false
    /// The kills that are left; each costs an election.
    private var killCount = 0

    /// Beyond the hour of a page or a challenge.
    private static let jump = Duration.seconds(3700)
    /// Looks of three seconds each, after which a failed removal has been repeated.
    private static let lookCountMax = 15
    /// The same until the processors' books are read: a minute after the start, in live mode.
    private static let moneyLookCountMax = 25

    init(_ world: World) throws {
        self.world = world
        let gateway = try GatewayWorld(
            world, nodeCount: 3, shardCount: world.random.chance(1, in: 3) ? 2 : 1, grows: false,
            hostForgets: false)
        self.gateway = gateway
        gateway.addMerchants(1)
        // Four seeds in a row have each pair of shared and own accounts.
        processors = try [ProcessorKind.stripe, .adyen].enumerated().map { place, kind in
            let isOwn = world.seed >> place & 1 == 1
            let processor = try WorldProcessor(
                kind, payee: isOwn ? .merchant : .gateway, takesCardNumbers: false, isLive: true,
                gateway)
            if isOwn { processor.addAccount(of: gateway.otherMerchants[0].id) }
            processor.addAccount(of: nil)
            return processor
        }
        var routing = RoutingSettings()
        routing.policy.strategy = .weighted
        // Setups go to the first link that works.
        let links = processors.map(\.link)
        (gateway.otherLinks, gateway.routing) = (
            world.seed & 4 == 0 ? links : links.reversed(), routing
        )
        // This is also the longest delay of a deadline's timer.
        gateway.holdSeconds = 3
        gateway.adjust = { [merchants = gateway.merchants] configuration in
            configuration.api.takesCardNumbers = false
            configuration.merchants += zip(merchants, configuration.merchants).map {
                MerchantDirectory.Entry(
                    keyDigest: sha256Digest(of: Array(CardShop.liveKey(beside: $0.secretKey).utf8)),
                    merchant: $0.id, isLive: true, jurisdiction: $1.jurisdiction)
            }
        }
        if world.seed.isMultiple(of: 3) {
            gateway.archive = SimulatedArchive(world)
            gateway.archive?.isFaulty = false
        }
        balancer = WorldBalancer(gateway)
        payers = CardPayers(gateway, balancer, book)
        shops = gateway.merchants.map { [book, payers] in CardShop(gateway, $0, book, payers) }
    }

    func play() throws -> MoneyScenario.Verdict {
        try prepare()
        if let archive = gateway.archive { try restore(from: archive) }
        let faults = MethodFaults(
            gateway, processors, balancer, breaksNodes: gateway.archive == nil)
        defer { withExtendedLifetime(faults) {} }
        // The hold of a refused capture is left to an operator.
        (losesNotices, faults.refusesOrders) = (faults.losesNotices, false)
        try live(faults)
        // The second jump lets the checks of closed pages come.
        for _ in 0..<2 { try passDeadlines() }
        var checks = try checkAtRest()
        var found = checks.violations
        if found.isEmpty {
            found = try chargeAll(checks.attached)
            checks = try checkAtRest()
            found += try checks.violations + moneyFaults()
        }
        for name in checks.cases + faults.cases { book.count(name) }
        return MoneyScenario.Verdict(
            traceHash: world.traceHash, counts: book.counts,
            violations: found
                + (gateway.nodes.map(\.process) + processors.map(\.process))
                .flatMap(\.haltReasons).filter { !SimulatedNode.isOfDeparture($0) })
    }

    /// Makes the customers, and in each account some cards that the gateway does not know.
    private func prepare() throws {
        gateway.start()
        balancer.start()
        try awaitVersion()
        for processor in processors { try processor.start(witness, seed: world.random.next()) }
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

    private func step() throws {
        let shop = pick(shops)
        let keeper = CardKeeper(gateway: gateway, processors: processors, book: book, shop: shop)
        // While the archive is down, nothing that it has is changed.
        switch Int.random(in: 0..<(book.isBlind ? 11 : 22), using: &world.random) {
        case 0..<5: shop.save()
        case 5..<11: shop.charge()
        case 11..<15: keeper.bringIn()
        case 15, 16: keeper.actAtProcessor()
        case 17, 18: keeper.detach()
        case 19: keeper.endCustomer()
        case 20: shop.misuse(with: shops.first { $0 !== shop }!)
        default: shop.lookAtOrders()
        }
        try world.run(for: .milliseconds(Int64.random(in: 0...400, using: &world.random)))
    }

    /// The shops' life under faults, which are mended in the end.
    private func live(_ faults: MethodFaults) throws {
        killCount = 4
        let mayKill: (String) -> Void = { [unowned self] cause in
            guard killCount > 0, world.random.chance(1, in: 30) else { return }
            let delay = Int64.random(in: 0...pick([2000, 20_000, 200_000]), using: &world.random)
            world.schedule(after: .microseconds(delay)) { [self] in
                guard killCount > 0, faults.nodes.membership.isAtRest,
                    gateway.killLeader(of: pick(gateway.merchantGroups))
                else { return }
                killCount -= 1
                book.count("leader_killed_after_\(cause)")
            }
        }
        balancer.willAsk = { _ in mayKill("notice_or_browser") }
        for shop in shops {
            shop.client.watch = { _, _ in
                mayKill("request")
                return { _ in }
            }
        }
        for shop in shops + shops { shop.save() }
        for number in 0..<(gateway.archive == nil ? 64 : 32) {
            if world.random.chance(1, in: 4) { faults.disturbProcessor() }
            try step()
            // Else all steps would fall into the first outage.
            if number % 8 == 7 { try awaitShops() }
        }
        killCount = 0
        faults.stop()
        // Calls that a fault has held up arrive.
        try world.run(for: MethodFaults.stall)
        try desk.wait("the members") { faults.nodes.membership.isAtRest }
        try awaitQuiet()
    }

    /// Cards are saved after the backup: some reach the archive's log, and the last ones do not.
    private func restore(from archive: SimulatedArchive) throws {
        try desk.backUp()
        let backup = try archive.backups(seenBy: gateway.nodes[0]).last?.id ?? ""
        for shop in shops + shops { shop.save() }
        for _ in 0..<20 { try step() }
        for _ in 0..<2 {
            try world.run(for: RestoreRun.archiving)
            try awaitQuiet()
        }
        for shop in shops { shop.refunds = false }
        try world.run(for: RestoreRun.archiving)
        (archive.isDown, book.isBlind) = (true, true)
        for _ in 0..<10 { try step() }
        for node in gateway.nodes { node.crash(.powerLoss) }
        archive.isDown = false
        try world.run(for: RestoreRun.silence)
        book.isCopy = true
        try gateway.startCopy(named: "copy", restoredTo: pick([.backup(id: backup), .latest]))
        try awaitVersion()
        guard try SimulatedAdoption(gateway: gateway, willSend: { _ in }).run() else {
            throw WorldFailure.violated("P3 the copy can never open", elapsed: world.elapsed)
        }
        book.isBlind = false
        book.count("restored")
        for shop in shops { shop.repeatLost() }
    }

    /// Live mode has no test clock, so the nodes are down while all clocks jump.
    private func passDeadlines() throws {
        for processor in processors { processor.tell("settle") }
        try world.run(for: .milliseconds(100))
        balancer.mayBeStale = true
        for node in gateway.nodes { node.crash(.kill) }
        for process in gateway.nodes.map(\.process) + processors.map(\.process) {
            process.jumpWallClock(by: Self.jump)
        }
        for node in gateway.nodes { node.restart() }
        payers.goOnLate()
        try world.run(for: .seconds(8))
        try awaitQuiet()
    }

    private func checkAtRest() throws -> CardChecks {
        var lookCount = 0
        while true {
            try awaitQuiet()
            let checks = try CardChecks(shops, processors, book, losesNotices: losesNotices)
            lookCount += 1
            if checks.violations.isEmpty || lookCount == Self.lookCountMax { return checks }
            try world.run(for: .seconds(3))
        }
    }

    /// Each attached card pays, or its issuer asks for the payer.
    private func chargeAll(_ attached: [JSONText]) throws -> [String] {
        let ids = attached.compactMap { $0["id"]?.text }
        let orders = shops.flatMap { shop in
            shop.methods.filter { ids.contains($0.id) && !book.isGivenUp($0.card) }
                .map { shop.charge($0, isOffSession: true) }
        }
        try world.run(for: .seconds(2))
        try awaitQuiet()
        return orders.filter {
            $0.steps.isDisjoint(with: ["success", "hold", "authentication_required"])
        }.map { "P1 card \($0.card.mark) does not pay: \($0.path ?? "") \($0.steps.sorted())" }
    }

    private func moneyFaults() throws -> [String] {
        let found = try paymentFaults()
        guard gateway.archive == nil else {
            return try !found.isEmpty && closeWindowsAtAdyen() ? paymentFaults() : found
        }
        let ledger = ProcessorLedger(gateway: gateway)
        return try found + ledger.breaks()
            + shops.flatMap { try ledger.balanceFaults(of: $0.merchant, $0.client) }
    }

    /// The capture of an older hold waits for its account's window of doubt. Adyen's may stay open
    /// for a week, so the operator closes it. Stripe's has to close by itself.
    ///
    /// - Returns: whether one was open.
    private func closeWindowsAtAdyen() throws -> Bool {
        var sources: Set<String> = []
        for case .doubts(let all) in try desk.operate({
            try await MoneyOperations($0).ask(.window(.doubts(source: nil)))
        }) {
            sources.formUnion(all.filter(\.isOpen).map(\.source))
        }
        let open = sources.filter { $0.hasPrefix(ProcessorKind.adyen.rawValue) }.sorted()
        for source in open {
            book.count("window_closed_by_operator")
            _ = try desk.operate {
                try await MoneyOperations($0).ask(.window(.close(source: source, .operator)))
            }
        }
        return !open.isEmpty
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

    /// Only the books tell of a failed refund whose notification is lost, and close a window.
    private func paymentFaults() throws -> [String] {
        var found: [String] = []
        for _ in 0..<Self.moneyLookCountMax {
            let books = try GatewaySnapshot.read(gateway)
            if let fault = books.payments.lazy.compactMap(Self.misrouting).first { return [fault] }
            let checks = ProcessorChecks(books, witness, losesNotices: losesNotices)
            if gateway.archive == nil {
                let sold = book.orders.filter { $0.amount > 0 && $0.status == "succeeded" }
                found = checks.violations(
                    sold: Set(
                        sold.compactMap { $0.path?.split(separator: "/").last }.map(String.init)))
            } else {
                // The money of lost orders is the subject of `RestoreScenario`.
                let lost = book.orders.filter(\.isLost).map(\.amount)
                found = books.payments.filter { !lost.contains($0.terms.amount.minorUnits) }
                    .compactMap(checks.violation)
            }
            if found.isEmpty { break }
            try world.run(for: .seconds(3))
        }
        return found
    }

    private func awaitShops() throws {
        try desk.wait("the shops' requests") { shops.allSatisfy { $0.openCount == 0 } }
    }

    /// Waits until all notifications are acknowledged, and the shops know their orders' states.
    private func awaitQuiet() throws {
        try desk.wait("the notifications") {
            for processor in processors { processor.peek() }
            return processors.allSatisfy { $0.waitingNoticeCount == 0 }
        }
        for shop in shops { shop.lookAtOrders() }
        try awaitShops()
    }

    private func awaitVersion() throws {
        let newest = SupportedVersions.current.newest
        try desk.wait("the version") { gateway.nodes.allSatisfy { $0.topology?.version == newest } }
    }

    private func pick<Value>(_ values: [Value]) -> Value {
        values.randomElement(using: &world.random)!
    }
}
