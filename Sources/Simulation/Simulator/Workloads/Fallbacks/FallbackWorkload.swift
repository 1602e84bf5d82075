import Chaos
import Links
import Payments
import Primitives
import ProcessorHost
import Processors
import Routing

/// A shop whose card payments meet challenges, and fall back between links.
///
/// Its aimed faults: Stripe and Adyen are silent, late or wrong for one or two calls.
final class FallbackWorkload: Workload {
    private let plan: WorkloadPlan
    private unowned let run: SimulationRun
    private let shop: ProcessorShop
    private var random: SeededRandom
    private var law: DatedLaw?
    /// The only link that a routing rule leaves to sales.
    private var salesLink: String?
    private var tableFaults: [String] = []
    private var isPlaying = false
    private var stallMax = Duration.zero
    private(set) var counts: [String: Int] = [:]
    private var world: World { run.world }

    private static let faults = [
        "silence", "dark", "stall", "stall", "late", "disconnect before", "disconnect after", "cut",
        "401", "429", "500", "502", "503", "unknown-status", "other-amount", "decline",
        "notices early", "notices twice", "notices late",
    ]

    init(_ plan: WorkloadPlan, _ run: SimulationRun) {
        (self.plan, self.run, random) = (plan, run, run.chance(for: plan))
        let balancer = run.counterparts.balancer
        shop = ProcessorShop(run.client(for: plan), run.gateway, balancer)
        if plan.options.flag("rule") {
            var rule = RoutingRule(name: "sales", links: [run.counterparts.links[0].name])
            (rule.kinds, salesLink) = ([.sale], rule.links[0])
            run.gateway.routing?.policy.rules.insert(rule, at: 0)
        }
        guard plan.options.flag("strand") else { return }
        balancer.willAsk = { [unowned self, earlier = balancer.willAsk] in
            earlier?($0)
            if isPlaying, random.chance(1, in: 6) { strand($0) }
        }
    }

    func open() throws {
        if plan.options.flag("law") { law = try DatedLaw(run.desk, now: run.calendar.now) }
    }

    func play() throws {
        if plan.options.flag("each_fault") {
            var table = FaultTable(run, shop.client)
            (tableFaults, counts["each_fault_met"]) = (try table.play(), 1)
            return
        }
        isPlaying = true
        for _ in 0..<10 * plan.size {
            if plan.isAimed, random.chance(1, in: 2) { disturb() }
            shop.act()
            try world.run(for: .milliseconds(Int64.random(in: 0...750, using: &random)))
        }
        isPlaying = false
    }

    func willRestore() { shop.client.refusals += [404, 409] }

    /// Calls that a fault has held up arrive.
    func finish() throws {
        let calmAt = world.elapsed + stallMax
        try run.desk.wait("the shop's requests") { shop.isAtRest && world.elapsed >= calmAt }
    }

    func violations(in books: Books) -> [String] {
        let own = books.compared.filter { shop.order(of: $0.payment) != nil }
        let payments = own.map(\.payment)
        counts.merge(law?.counts(of: payments) ?? [:], uniquingKeysWith: +)
        for name in own.flatMap(Self.paths) { counts[name, default: 0] += 1 }
        counts["fallback_order"] = own.count
        var found = tableFaults + payments.compactMap { law?.fault(of: $0) }
        if Set(payments.map(shop.order)).count != payments.count {
            found.append("P2 an order has two payments")
        }
        let succeeded = Set(books.payments.filter { $0.amountCaptured > 0 }.map { "\($0.id)" })
        found += shop.sold.filter {
            !succeeded.contains($0.id) && !run.operations.mayHaveLost(answeredAt: $0.at)
        }.map { "P1 \($0.id) had succeeded" }
        return found
            + payments.filter { payment in
                payment.terms.capture == .automatic
                    && payment.attempts.contains { $0.trace.link != salesLink ?? $0.trace.link }
            }.map { "\($0.id) went to a link that its rule excludes" }
    }

    private static func paths(of one: PaymentComparison) -> [String] {
        var names: [String] = []
        for attempt in one.payment.attempts {
            let link = attempt.trace.link
            if attempt.captured > 0 { names.append("captured_at_\(link)") }
            if let cause = attempt.start.route?.fallback { names.append("fallback_\(cause)") }
            if attempt.wasChallenged, attempt.hold != nil {
                names.append("challenge_passed_at_\(link)")
            }
            if attempt.state == .reversed(.abandoned) { names.append("challenge_closed") }
            guard one.payment.effects.contains(where: { $0.isUnprovenClose(of: attempt) }) else {
                continue
            }
            names.append("unproven_close")
            if attempt.hold == nil, one.theirs(of: attempt).contains(where: { $0.sum(.cancel) > 0 })
            {
                names.append("late_hold_closed")
            }
        }
        return names
    }

    /// Cuts a node off, and kills it a moment later: it must not acknowledge a notification
    /// meanwhile. Chance seldom meets the milliseconds before a commit.
    private func strand(_ place: Int) {
        guard run.injector.cutOff(place, for: .milliseconds(21)) else { return }
        world.schedule(after: .milliseconds(20)) { [unowned self] in
            if run.injector.crash(place) { counts["stranded_with_notice", default: 0] += 1 }
        }
    }

    private func disturb() {
        let processor = pick(
            run.counterparts.processors.filter { $0.kind == .stripe || $0.kind == .adyen })
        if random.chance(1, in: 10) {
            return processor.tell(pick(["return", "fail-captures", "settle"]))
        }
        if law != nil, random.chance(1, in: 2) { return processor.tell("decline 1A count 1") }
        let losses = plan.options.flag("loses_notices") ? ["notices never", "notices never"] : []
        let name = pick(Self.faults + losses)
        let group = pick(["authorization", "authorization", "advice", "reversal", "all"])
        var line = "\(name) \(name == "decline" ? "91" : group)"
        if ["stall", "late", "notices late"].contains(name) {
            let delay = Int.random(in: 100...12_000, using: &random)
            line += " \(delay)"
            if name == "stall" { stallMax = max(stallMax, .milliseconds(delay)) }
        }
        line += " count \(pick([1, 2]))"
        world.note("fault: \(processor.kind) \(line)")
        processor.tell(line)
    }

    private func pick<Value>(_ values: [Value]) -> Value { values.randomElement(using: &random)! }
}
