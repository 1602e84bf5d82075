import Chaos
import Clearing
import Links
import Payments
import Primitives
import ProcessorHost
import Processors

/// Two shops whose processors refund, capture, cancel and dispute their payments unasked.
///
/// Its aimed faults: calls end without an outcome, notices come early, late or never, and the
/// leader loses power once.
final class ActWorkload: Workload {
    private let plan: WorkloadPlan
    private unowned let run: SimulationRun
    private let processors: [WorldProcessor]
    private let shops: [ActShop]
    private var random: SeededRandom
    private var deadHolds: Set<String> = []
    /// The amount of each story's payment.
    private var stories: [(story: ActStory, amount: Int64)] = []
    private var cases: [String] = []
    private var world: World { run.world }
    var counts: [String: Int] { Dictionary(cases.map { ($0, 1) }, uniquingKeysWith: +) }

    /// The longest time for which a call or a notice is held up.
    private static let stallMilliseconds = 1500
    private static let unknownOutcomes = ["silence", "disconnect after", "cut", "500", "502"]
    private static let otherFaults = ["stall", "late", "disconnect before", "429", "503"]
    private static let methods: [ProcessorKind: (kind: Instrument.Kind, currency: String)] = [
        .pix: (.pix, "brl"), .paystack: (.mobileMoney, "kes"),
    ]

    init(_ plan: WorkloadPlan, _ run: SimulationRun) {
        (self.plan, self.run, random) = (plan, run, run.chance(for: plan))
        processors = run.counterparts.processors.filter { !$0.isLive && $0.kind != .sepa }
        let method = processors.compactMap { Self.methods[$0.kind] }.first
        shops = [0, 1].map {
            ActShop(
                run.client(for: plan, offset: $0), currency: method?.currency ?? "usd",
                regional: method?.kind)
        }
        for processor in processors {
            (processor.link.overdueDayCount, processor.tick) = (5, .milliseconds(200))
        }
    }

    func play() throws {
        for story in plan.options.words("stories").compactMap(ActStory.init) {
            stories.append((story, try story.play(by: shops[0], at: processors, in: run)))
        }
        guard stories.isEmpty else { return }
        for processor in processors { processor.tell("life \(random.next() >> 1) 250") }
        if random.chance(1, in: 2) || plan.options.flag("decision") {
            let processor = pick(processors.filter(\.link.takesCardNumbers))
            run.counterparts.sellBesideGateway(at: processor, 9000, currency: shops[0].currency)
        }
        let stepCount = 10 * plan.size
        let killStep = Int.random(in: 5..<stepCount, using: &random)
        for step in 0..<stepCount {
            if plan.isAimed, random.chance(1, in: 3) { disturb() }
            run.counterparts.playPayers()
            if plan.isAimed, step == killStep,
                run.injector.killLeader(of: run.merchant(of: plan).id)
            {
                cases.append("fault_leader_killed")
            }
            if random.chance(1, in: 12) { run.calendar.begin(days: 1) }
            readJournals()
            if step < 4 { pick(shops).pay() } else { pick(shops).act(deadHolds: deadHolds) }
            try world.run(for: .milliseconds(Int64.random(in: 0...300, using: &random)))
        }
        for processor in processors { processor.tell("life off") }
    }

    func willRestore() { for shop in shops { shop.client.refusals += [404, 409] } }

    func finish() throws {
        let calmAt = world.elapsed + .milliseconds(plan.isAimed ? Self.stallMilliseconds : 0)
        try run.desk.wait("the shops' requests") {
            shops.allSatisfy { $0.client.openCount == 0 } && world.elapsed >= calmAt
        }
    }

    func violations(in books: Books) throws -> [String] {
        let own = books.compared.filter { isOwn($0.payment.terms.amount.minorUnits) }
        cases += own.flatMap(Self.cases)
        if !own.isEmpty, !books.bank.acceptedPayouts.isEmpty { cases.append("merchants_paid") }
        for (story, amount) in stories
        where own.contains(where: {
            $0.payment.terms.amount.minorUnits == amount && story.isShown(by: $0)
        }) {
            cases.append(story.rawValue)
        }
        // A copy may lack a notice that the original has acknowledged.
        let captures = run.operations.restoreCount > 0 ? [] : shops.flatMap(\.captures)
        let found = captures.compactMap { id, deadHolds -> String? in
            guard let one = own.first(where: { "\($0.payment.id)" == id }),
                let last = one.theirs.last, deadHolds.contains(last.id)
            else { return nil }
            return "P1 the dead hold of \(id) was reported as captured; \(one.story)"
        }
        return try found + (plan.options.flag("decision") ? interruptDecision(books) : [])
    }

    /// The acts on a payment, and their consequences here.
    private static func cases(of one: PaymentComparison) -> [String] {
        let payment = one.payment
        var names = one.theirs.flatMap { there in
            there.acts.map { "\(there.link ?? "")_\($0.verb)" }
        }
        names.append(payment.isPaidToMerchant ? "paid_to_merchant" : "paid_to_gateway")
        names += payment.refunds.filter(\.isAdopted).map { _ in "adopted_refund" }
        if one.theirs.contains(where: \.isCapturedUnasked), payment.amountReceived > 0 {
            names.append("adopted_capture")
            // Any effect beside it and our refunds is an order that it has overtaken.
            if payment.effects.count > payment.refunds.count(where: { !$0.isAdopted }) + 1 {
                names.append("adopted_rival_capture")
            }
        }
        return names + (payment.disputes.count > 1 ? ["adopted_second_dispute"] : [])
    }

    /// A sale beside the gateway has left a break. A shop is charged only if it has a balance.
    private func interruptDecision(_ books: Books) throws -> [String] {
        let shop = shops[1].client
        guard
            let found = books.breaks.first(where: {
                $0.commands.contains(.charge) && $0.isOfLine && !$0.isLateWin
            }),
            try !shop.list("/v1/balance_transactions").isEmpty
        else { return [] }
        return try InterruptedDecision(
            gateway: run.gateway, shop: shop, merchant: run.merchant(of: plan, offset: 1).id,
            found: found
        ).play(cases: &cases)
    }

    private func isOwn(_ amount: Int64) -> Bool { shops.contains { $0.amounts.contains(amount) } }

    /// Other workloads' models know no such acts, so the processors leave their payments alone.
    /// The gateway knows of every hold that has ended, once it has acknowledged all notices.
    private func readJournals() {
        for processor in processors {
            processor.peek()
            let own = processor.lines.filter { isOwn($0.amount) }.map(\.payment)
            if !run.isAlone(plan) { processor.perform { $0.confineLife(to: own) } }
            guard !processor.hasLostNotices, processor.waitingNoticeCount == 0 else { continue }
            for line in processor.lines where line.kind == .cancel || line.kind == .expiry {
                deadHolds.insert(line.payment)
            }
        }
    }

    private func disturb() {
        let (processor, delay) = (pick(processors), " \(pick([200, 700, Self.stallMilliseconds]))")
        let line: String
        switch Int.random(in: 0..<10, using: &random) {
        case 0: line = pick(["settle", "settle", "return", "fail-captures"])
        case 1...5:
            let losses = plan.options.flag("loses_notices") ? ["never", "never", "never"] : []
            let name = pick(["early", "twice", "late"] + losses)
            line = "notices \(name) all\(name == "late" ? delay : "") count \(pick([1, 3]))"
            cases.append("fault_notices_\(name)")
        default:
            let name = pick(Self.unknownOutcomes + Self.otherFaults)
            let group = pick(["authorization", "advice", "advice", "reversal"])
            let time = ["stall", "late"].contains(name) ? delay : ""
            line = "\(name) \(group)\(time) count \(pick([1, 2]))"
            if Self.unknownOutcomes.contains(name) { cases.append("fault_unknown_outcome") }
        }
        world.note("fault: \(processor.kind) \(line)")
        processor.tell(line)
    }

    private func pick<Value>(_ values: [Value]) -> Value { values.randomElement(using: &random)! }
}
