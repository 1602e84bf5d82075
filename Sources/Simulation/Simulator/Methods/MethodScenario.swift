import BackOffice
import Clearing
import Connectors
import Gateway
import Links
import Node
import Payments
import Primitives
import ProcessorHost
import Treasury
import Vault

/// Some seeded days of a shop on three nodes, whose payers send money by regional methods.
///
///     orders, payers, refunds and faults ─▶ all is mended ─▶ days pass until both sides agree
///     ─▶ the merchant is paid out ─▶ payers claim debits back ─▶ days pass again
///     ─▶ an operator fails the lost refunds ─▶ the balance
public enum MethodScenario {
    public static func run(seed: UInt64, onTraceLine: (@Sendable (String) -> Void)? = nil) throws
        -> MoneyScenario.Verdict
    {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        parameters.onTraceLine = onTraceLine
        return try World.simulate(seed: seed, parameters: parameters) { try MethodRun($0).play() }
    }
}

// Proof: a world and all its loops run on one thread.
private final class MethodRun: @unchecked Sendable {
    private let world: World
    private let gateway: GatewayWorld
    private let balancer: WorldBalancer
    private let processors: [WorldProcessor]
    private let shop: MethodShop
    private let payers: WorldPayers
    private let bankJournal: FileJournal
    private var desk: SimulatedOperator { SimulatedOperator(gateway: gateway) }
    private var isConverting: Bool { world.seed.isMultiple(of: 3) }
    private var clockLead: Int64 = 0
    private var cases: [String] = []

    private static let stepCount = 24
    /// A debit has 21 days.
    private static let dayCountMax = 30
    private static let adyen = ProcessorKind.adyen.rawValue
    /// Whether a refund without a result may have its break.
    private var isOverdue: Bool { clockLead >= 5 * CivilDay.milliseconds }

    init(_ world: World) throws {
        self.world = world
        let gateway = try GatewayWorld(
            world, nodeCount: 3, shardCount: 1, grows: false, hostForgets: false)
        self.gateway = gateway
        processors = try Self.twoProcessors(in: gateway)
        gateway.otherLinks = processors.map(\.link)
        gateway.folders = try SimulatedFolders(world, isMapped: false, speaksISO20022: false)
        gateway.folders?.otherSources = processors.compactMap(\.source)
        bankJournal = try FileJournal(path: nil)
        balancer = WorldBalancer(gateway)
        shop = MethodShop(gateway, methods: processors.map(\.link.methods))
        payers = WorldPayers(gateway, processors, balancer, shop)
    }

    /// Few links, so that faults meet payments. Five seeds in a row have each kind first once.
    private static func twoProcessors(in gateway: GatewayWorld) throws -> [WorldProcessor] {
        let world = gateway.world
        var kinds = ProcessorKind.allCases
        let first = kinds.remove(at: Int(world.seed % UInt64(kinds.count)))
        let both = try [first, kinds.randomElement(using: &world.random)!].map { kind in
            let isOwn = kind != .sepa && world.random.chance(1, in: 6)
            let processor = try WorldProcessor(
                kind, payee: isOwn ? .merchant : .gateway, takesCardNumbers: false, gateway)
            if let abilities = WorldProcessor.connector(of: kind)?.abilities {
                processor.link.methods = abilities.methods.filter { $0.rules != nil }
                // A refund without a key counts as lost only after the longest stall.
                if let count = abilities.refundQuietPeriodCount {
                    processor.link.quietPeriod = MethodFaults.stall / count
                }
            }
            return processor
        }
        // Each method has one link, as the first would take all of its payments.
        let links = both.sorted { $0.link.methods.count < $1.link.methods.count }
        let taken = Array(links[0].link.methods.shuffled(using: &world.random).prefix(3))
        links[0].link.methods = taken
        links[1].link.methods.removeAll(where: taken.contains)
        return both
    }

    func play() throws -> MoneyScenario.Verdict {
        gateway.start()
        balancer.start()
        gateway.folders?.startBank(on: world.addProcess("bank"), bankJournal)
        for processor in processors { try processor.start(seed: world.random.next()) }
        if isConverting { try settleInEuros() }
        let faults = MethodFaults(gateway, processors, balancer)
        defer { withExtendedLifetime(faults) {} }
        try live(faults)
        var checks = try passDaysUntilAgreed()
        if checks.violations.isEmpty { checks = try reclaimAfterPayout(checks) }
        var found = checks.violations
        if found.isEmpty { found = try breaks(checks) }
        if found.isEmpty {
            checks = try failUnconfirmedRefunds(checks)
            found = try checks.violations + balanceFaults(checks)
        }
        return MoneyScenario.Verdict(
            traceHash: world.traceHash,
            counts: Dictionary(
                (cases + faults.cases + checks.cases).map { ($0, 1) }, uniquingKeysWith: +),
            violations: found + processors.flatMap(\.process.haltReasons))
    }

    private func settleInEuros() throws {
        let key = APIKeyDraft(
            digest: sha256Digest(of: Array(gateway.secretKey.utf8)), isLive: false, access: .all,
            name: "shop", hint: "")
        _ = try desk.operate { [merchant = gateway.merchant] node in
            // The nodes would adopt the merchant of their files only after some seconds.
            var settings = AccountSettings(name: "Shop", fees: MoneyChecks.fees)
            _ = await MerchantAccounts(node).change(.adopt(settings, keys: [key]), of: merchant)
            settings.settlement = SettlementTerms(currencies: [RateTable.euro])
            settings.fees = FeeSchedule(
                basisPoints: 0, fixedMinorUnits: MoneyChecks.fees.fixedMinorUnits,
                disputeMinorUnits: MoneyChecks.fees.disputeMinorUnits, currency: RateTable.euro)
            guard case .done = await MerchantAccounts(node).change(.update(settings), of: merchant)
            else {
                throw MoneyObstacle.noLeader
            }
            return []
        }
    }

    /// The shop's life under faults, which are mended in the end.
    private func live(_ faults: MethodFaults) throws {
        var killStep = Int.random(in: 3..<Self.stepCount, using: &world.random)
        let jumpStep = Int.random(in: 10..<Self.stepCount, using: &world.random)
        for step in 0..<Self.stepCount {
            if world.random.chance(1, in: 3) { faults.disturbProcessor() }
            if isConverting { MovingRates.move(at: step, desk) }
            if step < 5 || world.random.chance(1, in: 5) { shop.order() } else { shop.revisit() }
            try world.run(for: .milliseconds(Int64.random(in: 0...600, using: &world.random)))
            try payers.answerRequests()
            if step >= killStep, payers.isAnyWaiting, try faults.killLeader() {
                cases.append("leader_killed_while_payer_waits")
                killStep = .max
            }
            if step == jumpStep {
                let lead = jump(hours: 5)
                desk.begin { try await MoneyOperations($0).setTestClock(lead: lead) }
            }
        }
        faults.stop()
        // Calls that a fault has held up arrive.
        let calmAt = world.elapsed + MethodFaults.stall
        try desk.wait("the shop's requests") {
            try payers.answerRequests()
            return shop.client.openCount == 0 && faults.nodes.membership.isAtRest
                && world.elapsed >= calmAt
        }
    }

    /// Moves the clocks of the counterparts, and returns their lead.
    private func jump(hours: Int64) -> Int64 {
        clockLead += hours * 3_600_000
        for processor in processors {
            processor.perform { [clockLead] in $0.set(clockLead: clockLead) }
        }
        payers.payLate()
        return clockLead
    }

    private func passDaysUntilAgreed() throws -> MethodChecks {
        var checks = try rest()
        for day in 0..<Self.dayCountMax {
            checks = try passDay()
            if checks.violations.isEmpty, !payers.isAnyWaiting { break }
            // Stripe pays out no negative balance, so its books go on only with further sales.
            guard day.isMultiple(of: 2) else { continue }
            for kind in checks.unsettledMethods(at: ProcessorKind.stripe.rawValue) {
                shop.order(kind, about: MethodShop.largeAmount)
            }
            if shop.client.openCount > 0 { _ = try rest() }
        }
        return checks
    }

    private func passDay() throws -> MethodChecks {
        let lead = jump(hours: 24)
        _ = try desk.operate {
            try await MoneyOperations($0).setTestClock(lead: lead)
            return []
        }
        // The counterparts close their day, and the books are read each second.
        try world.run(for: .milliseconds(1700))
        var checks = try rest()
        if isOverdue {
            checks.reported = Set(try openBreaks().filter { $0.source == Self.adyen }.map(\.id))
        }
        return checks
    }

    private func openBreaks() throws -> [ClearingBreak] {
        try desk.operate { try await MoneyOperations($0).ask(.breaks(areOpen: true)) }.flatMap {
            answer -> [ClearingBreak] in
            if case .breaks(let all) = answer { all } else { [] }
        }
    }

    /// Waits until no message is due in either direction. An operator retries refused surpluses.
    private func rest() throws -> MethodChecks {
        var checks = MethodChecks(GatewaySnapshot(), [])
        let begun = world.elapsed
        /// After a lost notice, Adyen's messages wait for its next report.
        func counts(_ link: String?) -> Bool {
            link != Self.adyen || world.elapsed - begun < .seconds(60)
        }
        do {
            try desk.wait("the messages") {
                let isShopDone = shop.client.openCount == 0
                try payers.answerRequests()
                let isQuiet = isShopDone && payers.openCount + shop.client.openCount == 0
                checks = MethodChecks(try GatewaySnapshot.read(gateway), processors)
                for payment in checks.books.payments { retrySurpluses(of: payment) }
                return isQuiet
                    && processors.allSatisfy { $0.waitingNoticeCount == 0 || !counts($0.link.name) }
                    && !checks.books.payments.contains {
                        isSending($0) && counts($0.attempts.last?.trace.link)
                    }
            }
        } catch WorldFailure.violated(let text, let elapsed) {
            let open = checks.books.payments.filter(isSending).map(checks.story)
            throw WorldFailure.violated("\(text): \(open)", elapsed: elapsed)
        }
        return checks
    }

    private func isSending(_ payment: Payment) -> Bool {
        payment.nextEffect?.state == .open || payment.attempts.last?.state == .pending
            || payment.surpluses.contains(where: \.isDue)
    }

    private func retrySurpluses(of payment: Payment) {
        // The gateway takes an unconfirmed one only once that has its break.
        let mayBeLost = isOverdue && payment.attempts.last?.trace.link == Self.adyen
        for surplus in payment.surpluses
        where surplus.isRefused || mayBeLost && surplus.state == .accepted {
            desk.begin {
                _ = try await MoneyOperations($0).decideSurplus(
                    surplus.number, of: payment.id, isRepaid: false, note: "it works again")
            }
        }
    }

    private func reclaimAfterPayout(_ before: MethodChecks) throws -> MethodChecks {
        let debits = before.books.payments.flatMap(\.attempts)
            .filter { $0.method.instrument.kind == .sepaDebit }.compactMap(\.creditID)
        guard !debits.isEmpty else { return before }
        _ = try passDay()
        let isPaidOut =
            try funds()["eur", default: 0] == 0
            && bankJournal.files().flatMap(\.lines).contains { $0.currency == "eur" }
        payers.reclaimDebits(among: Set(debits))
        let after = try passDaysUntilAgreed()
        let counts = [before, after].map { $0.books.payments.flatMap(\.disputes).count }
        if isPaidOut {
            cases += repeatElement("reclaimed_after_payout", count: counts[1] - counts[0])
        }
        return after
    }

    /// An operator ends the refunds that a processor lacks. Until then each holds its amount back,
    /// also from a dispute.
    private func failUnconfirmedRefunds(_ before: MethodChecks) throws -> MethodChecks {
        let ids = before.books.payments.flatMap { payment in
            payment.refunds.filter { before.isReported($0, payment) }
                .map { "\(payment.id):unconfirmed-\($0.number)" }
        }
        for id in ids {
            _ = try desk.operate {
                [.break(try await MoneyOperations($0).end(id, .fail, note: "they have none"))]
            }
        }
        return ids.isEmpty ? before : try rest()
    }

    /// The merchant's balance by currency.
    private func funds() throws -> [String: Int64] {
        let balance = try shop.client.get("/v1/balance")
        let parts = ["available", "pending"].flatMap { balance[$0]?.elements ?? [] }
        return Dictionary(
            parts.map { ($0["currency"]?.text ?? "", $0["amount"]?.integer ?? 0) },
            uniquingKeysWith: +)
    }

    /// The balance and the payouts that the bank has come to the merchant's due.
    private func balanceFaults(_ checks: MethodChecks) throws -> [String] {
        let owed = checks.owed.filter { $0.value != 0 }
        guard !isConverting || owed.keys.allSatisfy({ $0 == "eur" }) else {
            return ["P6 a merchant that settles in eur is owed \(owed.sorted(by: <))"]
        }
        var had: [String: Int64] = [:]
        // A payout may be on its way to the bank.
        for _ in 0..<4 {
            had = try funds()
            let lines = try bankJournal.files().flatMap(\.lines)
            for line in Dictionary(lines.map { ($0.reference, $0) }, uniquingKeysWith: { $1 })
                .values
            where line.kind == .payoutAccepted || line.kind == .payoutPaid {
                had[line.currency, default: 0] += line.amount
            }
            if had.filter({ $0.value != 0 }) == owed { return [] }
            _ = try passDay()
        }
        return ["P6 the merchant has \(had.sorted(by: <)), and is owed \(owed.sorted(by: <))"]
    }

    private func breaks(_ checks: MethodChecks) throws -> [String] {
        var found: [String] = []
        for one in try openBreaks() {
            let payment = checks.books.payments.first { "\($0.id)" == one.subject }
            if one.kind == .unproven, one.source == Self.adyen {
                // Adyen cannot be asked about a debit whose answer is lost.
                cases.append("debit_unproven")
            } else if one.kind == .missingWithThem, let payment,
                payment.refunds.contains(where: { checks.isReported($0, payment) })
            {
                cases.append("refund_unconfirmed")
            } else if one.kind == .state,
                payment?.attempts.contains(where: checks.isReturnedFirst) == true
            {
                cases.append("debit_returned_first")
            } else {
                found.append(
                    "P2 a break of kind \(one.kind) at \(one.id): \(one.detail); "
                        + (payment.map(checks.story) ?? one.subject))
            }
        }
        return found
    }
}
