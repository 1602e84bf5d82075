import Clearing
import Gateway
import Links
import Node
import Payments
import Primitives
import ProcessorHost
import Processors
import Routing
import Treasury

/// Some seeded days of two shops on three nodes, whose Stripe and Adyen act on their own. Of four
/// seeds, one also has Pix, and one Paystack.
///
///     shops, acts, faults, days ─▶ all is mended ─▶ the last batches ─▶ payouts ─▶ `ActChecks`
public enum ActScenario {
    public static func run(seed: UInt64, onTraceLine: (@Sendable (String) -> Void)? = nil) throws
        -> MoneyScenario.Verdict
    {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        parameters.onTraceLine = onTraceLine
        return try World.simulate(seed: seed, parameters: parameters) { try ActRun($0).play() }
    }
}

// Proof: a world and all its loops run on one thread.
private final class ActRun: @unchecked Sendable {
    private let world: World
    private let gateway: GatewayWorld
    private let others: Counterparts
    private var processors: [WorldProcessor] { others.processors }
    private let shops: [ActShop]
    private var desk: SimulatedOperator {
        SimulatedOperator(gateway: gateway, pauseMax: .milliseconds(500))
    }
    /// Only in some worlds, so that in the others every notice has to count.
    private let losesNotices: Bool
    private var deadHolds: Set<String> = []
    private var cases: [String] = []

    private static let stepCount = 30
    /// The longest time for which a call or a notice is held up.
    private static let stallMilliseconds: Int64 = 1500
    /// Enough for the repetitions of a payment's messages, once nothing is broken.
    private static let repetitionTime = Duration.seconds(20)
    /// Beyond the end of a hold, and the day on which money is overdue.
    private static let restDayCount: Int64 = 8
    /// A payout has to reach the bank, and overdue money is looked for seconds after a new day.
    private static let checkCountMax = 9

    /// A world has one currency, so that its sums are numbers.
    private static let thirds: [(kind: ProcessorKind, method: Instrument.Kind, currency: String)?] =
        [nil, nil, (.pix, .pix, "brl"), (.paystack, .mobileMoney, "kes")]

    private static let unknownOutcomes = ["silence", "disconnect after", "cut", "500", "502"]
    private static let otherFaults = ["stall", "late", "disconnect before", "429", "503"]

    init(_ world: World) throws {
        self.world = world
        let gateway = try GatewayWorld(
            world, nodeCount: 3, shardCount: 1, grows: false, hostForgets: false)
        self.gateway = gateway
        gateway.addMerchants(1)
        gateway.holdSeconds = Hold.lifetimeSeconds
        losesNotices = world.random.chance(1, in: 3)
        // The second shop has no account of its own, so one link always pays the gateway.
        let own = [0, 1, nil, nil].randomElement(using: &world.random)!
        let third = Self.thirds[Int(world.seed % 4)]
        let kinds = [ProcessorKind.stripe, .adyen] + (third.map { [$0.kind] } ?? [])
        let currency = third?.currency ?? "usd"
        let processors = try kinds.enumerated().map { place, kind in
            let processor = try WorldProcessor(
                kind, payee: place == own ? .merchant : .gateway, takesCardNumbers: place < 2,
                gateway)
            if let third, kind == third.kind { processor.link.methods = [third.method] }
            processor.link.answerTimeout = .seconds(1)
            processor.link.quietPeriod = .milliseconds(500)
            processor.link.overdueDayCount = 5
            processor.tick = .milliseconds(200)
            return processor
        }
        var routing = RoutingSettings()
        routing.policy.strategy = .weighted
        (gateway.otherLinks, gateway.routing) = (processors.map(\.link), routing)
        gateway.folders = try SimulatedFolders(world, isMapped: false, speaksISO20022: false)
        gateway.folders?.otherSources = []
        gateway.folders?.isFaulty = false
        others = try Counterparts(gateway, processors, currency: currency)
        shops = gateway.merchants.map {
            ActShop(gateway, secretKey: $0.secretKey, currency: currency, regional: third?.method)
        }
    }

    func play() throws -> MoneyScenario.Verdict {
        gateway.start()
        try others.start()
        try live()
        var checks = try conclude()
        // Money is overdue days after the gateway has learned of it, so that needs another round.
        if !checks.violations.isEmpty, checks.awaitsUntoldCapture { checks = try conclude() }
        let undecided = world.seed % 4 == 1 ? try interruptDecision() : []
        return MoneyScenario.Verdict(
            traceHash: world.traceHash,
            counts: Dictionary((cases + checks.cases).map { ($0, 1) }, uniquingKeysWith: +),
            violations: checks.violations + undecided + shops.flatMap(checks.deadCaptures)
                + processors.flatMap(\.process.haltReasons))
    }

    private func conclude() throws -> ActChecks {
        // A capture or credit that only its batch has told frees a refund, which needs another.
        var count: Int
        repeat {
            try rest()
            count = refundCount
            try readLastBatches()
        } while refundCount > count
        var checks = try checkLater(days: 1)
        for number in 1..<Self.checkCountMax where !checks.violations.isEmpty {
            checks = try checkLater(days: number.isMultiple(of: 3) ? 1 : 0)
        }
        return checks
    }

    /// The sales beside the gateway have left breaks. A shop is charged only if it has a balance.
    private func interruptDecision() throws -> [String] {
        let shop = shops[1].client
        guard
            let found = try others.openBreaks().first(where: {
                $0.commands.contains(.charge) && $0.isOfLine
            }),
            try !shop.list("/v1/balance_transactions").isEmpty
        else { return [] }
        return try InterruptedDecision(
            gateway: gateway, shop: shop, merchant: gateway.merchants[1].id, found: found
        ).play(cases: &cases)
    }

    private func live() throws {
        for processor in processors {
            processor.tell("life \(world.random.next() >> 1) 250")
        }
        if world.random.chance(1, in: 2) {
            others.sellBesideGateway(at: pick(Array(processors[..<2])), 9000)
        }
        let killStep = Int.random(in: 5..<Self.stepCount, using: &world.random)
        for step in 0..<Self.stepCount {
            if world.random.chance(1, in: 3) { disturb() }
            others.playPayers()
            if step == killStep { killLeader() }
            if world.random.chance(1, in: 12) {
                let lead = others.lead(days: 1)
                desk.begin { try await MoneyOperations($0).setTestClock(lead: lead) }
            }
            noteDeadHolds()
            let shop = pick(shops)
            if step < 4 { shop.pay() } else { shop.act(deadHolds: deadHolds) }
            try world.run(for: .milliseconds(Int64.random(in: 0...300, using: &world.random)))
        }
    }

    private func disturb() {
        let (processor, count) = (pick(processors), " count \(pick([1, 2]))")
        let line: String
        switch Int.random(in: 0..<10, using: &world.random) {
        case 0: line = pick(["settle", "settle", "return", "fail-captures"])
        case 1...5:
            let name = pick(
                ["early", "twice", "late"] + (losesNotices ? ["never", "never", "never"] : []))
            line = "notices \(name) all\(name == "late" ? delay : "") count \(pick([1, 3]))"
            cases.append("fault_notices_\(name)")
        default:
            let name = pick(Self.unknownOutcomes + Self.otherFaults)
            let group = pick(["authorization", "advice", "advice", "reversal"])
            line = "\(name) \(group)\(["stall", "late"].contains(name) ? delay : "")" + count
            if Self.unknownOutcomes.contains(name) { cases.append("fault_unknown_outcome") }
        }
        world.note("fault: \(processor.kind) \(line)")
        processor.tell(line)
    }

    private var delay: String { " \(pick([200, 700, Self.stallMilliseconds]))" }

    private func killLeader() {
        for node in gateway.nodes where node.servingTerm(of: gateway.askedGroup) != nil {
            world.note("fault: the leader \(node.process.name) loses power")
            node.crash(.powerLoss)
            node.restart()
            return cases.append("fault_leader_killed")
        }
    }

    /// The gateway knows of every hold that has ended, once it has acknowledged all notices.
    private func noteDeadHolds() {
        for processor in processors where !losesNotices {
            processor.peek()
            guard processor.waitingNoticeCount == 0 else { continue }
            for line in processor.lines where line.kind == .cancel || line.kind == .expiry {
                deadHolds.insert(line.payment)
            }
        }
    }

    /// Mends everything, and waits until no message is due in either direction.
    private func rest() throws {
        for processor in processors { processor.tell("reset") }
        // Paystack deducts refunds only from a settlement that is large enough.
        if processors.last?.kind == .paystack {
            shops[0].pay(Counterparts.largeAmount, by: .mobileMoney)
        }
        let calmAt = world.elapsed + .milliseconds(Self.stallMilliseconds)
        try desk.wait("the shops' requests") {
            shops.allSatisfy { $0.client.openCount == 0 } && world.elapsed >= calmAt
        }
        try outlastStoredErrors()
        try waitForMessages()
    }

    /// Stripe replays a 500 for a day, also that of a refund which it has refused. Until then the
    /// gateway cannot know that no refund will come of it.
    private func outlastStoredErrors() throws {
        let end = world.elapsed + Self.repetitionTime
        try desk.wait("Stripe's refunds") {
            others.playPayers()
            guard world.elapsed < end else { return true }
            return try others.isQuiet
                && !GatewaySnapshot.read(gateway).payments.contains(where: isRefundingAtStripe)
        }
        guard world.elapsed >= end else { return }
        try others.pass(days: 1)
        processors[0].tell("expire-keys")
    }

    private func isRefundingAtStripe(_ payment: Payment) -> Bool {
        payment.effects.contains { effect in
            guard case .refund = effect.kind else { return false }
            return effect.isOpen && effect.trace.link == ProcessorKind.stripe.rawValue
        }
    }

    /// A capture that another has overtaken may be repeated until that one's line comes.
    private func waitForMessages() throws {
        var open: [Payment] = []
        let end = world.elapsed + Self.repetitionTime
        do {
            try desk.wait("the messages") {
                others.playPayers()
                guard others.isQuiet else { return false }
                open = try GatewaySnapshot.read(gateway).payments.filter {
                    $0.nextEffect?.state == .open && !isCapturedUnasked($0)
                        && !(world.elapsed >= end && mayLackNotice($0))
                        || $0.attempts.last?.state == .pending
                        || $0.surpluses.contains { $0.isDue && !isRefundedUnasked($0) }
                }
                return open.isEmpty && others.isQuiet
            }
        } catch WorldFailure.violated(let text, let elapsed) {
            let checks = try check()
            let counts = processors.map(\.waitingNoticeCount)
            throw WorldFailure.violated(
                "\(text): notices \(counts), \(open.compactMap(checks.story))", elapsed: elapsed)
        }
    }

    /// Adyen replays a 500, and has no look-up. Without the notice, only a line or the deadline's
    /// break ends such a wait, and the verdict demands that.
    private func mayLackNotice(_ payment: Payment) -> Bool {
        losesNotices && payment.nextEffect?.trace.link == ProcessorKind.adyen.rawValue
    }

    private func isCapturedUnasked(_ payment: Payment) -> Bool {
        guard case .capture(let attempt, _, let amount)? = payment.nextEffect?.kind else {
            return false
        }
        return processors.flatMap(JournaledPayment.all(at:)).contains {
            $0.attempt == payment.attempts[attempt].trace.reference && $0.isCapturedUnasked
                && $0.captured != amount
        }
    }

    /// Only the line of such a refund may end the surplus.
    private func isRefundedUnasked(_ surplus: Surplus) -> Bool {
        let lines = processors.flatMap(\.lines).filter { $0.payment == surplus.credit.id }
        return lines.contains {
            $0.kind == .refund && $0.reference.isEmpty && $0.amount == surplus.credit.amount
        }
    }

    private var refundCount: Int {
        processors.reduce(0) { $0 + $1.lines.count { $0.kind == .refund } }
    }

    private func readLastBatches() throws {
        // Pix and Paystack end the refunds that they have accepted.
        try world.run(for: .milliseconds(400))
        try others.closeBatches(afterDays: Self.restDayCount)
        try waitForMessages()
    }

    private func checkLater(days: Int64) throws -> ActChecks {
        if days > 0 { try others.pass(days: days) }
        try world.run(for: .milliseconds(700))
        return try check()
    }

    private func check() throws -> ActChecks {
        try others.check(shops.map(\.client), losesNotices: losesNotices)
    }

    private func pick<Value>(_ values: [Value]) -> Value {
        values.randomElement(using: &world.random)!
    }
}
