import Chaos
import Links
import Payments
import Primitives
import ProcessorHost
import Processors

/// Answers each request in a processor's journal by chance, whether or not the gateway knows of it.
final class WorldPayers {
    private unowned let run: SimulationRun
    private var gateway: GatewayWorld { run.gateway }
    private let processors: [WorldProcessor]
    private let shop: MethodShop
    /// The way in which all of them act; nil for chance.
    private let habit: String?
    private var random: SeededRandom
    private var seen: Set<String> = []
    /// The pages of the payers who wait until their time is over.
    private var late: [String] = []
    /// The test clock's lead at the last look.
    private var lead: Int64 = 0
    /// The acts that are planned, and not done.
    private(set) var openCount = 0

    init(
        _ plan: WorkloadPlan, _ run: SimulationRun, _ processors: [WorldProcessor],
        _ shop: MethodShop
    ) {
        (self.run, self.processors, self.shop) = (run, processors, shop)
        random = run.chance(for: plan, "payers")
        habit = plan.options["payers"]
    }

    var isAnyWaiting: Bool { openCount > 0 || !late.isEmpty }

    func keepAnswering() {
        answerRequests()
        gateway.schedule(after: .milliseconds(250)) { [self] in keepAnswering() }
    }

    func answerRequests() {
        // Late payers follow a jump of the clock, so that some payments race with their closes.
        if lead != run.calendar.lead {
            for page in late { play(.pay, page) }
            (late, lead) = ([], run.calendar.lead)
        }
        for processor in processors {
            processor.peek()
            for line in processor.lines
            where line.kind == .request && seen.insert(line.reference).inserted {
                if shop.kind(of: line.amount) != nil { answer(line, at: processor) }
            }
        }
    }

    /// Some payers claim back the debits that these credits have paid.
    func reclaimDebits(among credits: Set<String>) {
        for processor in processors {
            for line in processor.lines
            where line.kind == .credit && credits.contains(line.payment)
                && shop.kind(of: line.amount) == .sepaDebit && random.chance(1, in: 2)
            {
                play(.decline, page(of: line, at: processor), within: 0)
            }
        }
    }

    /// A page refuses an act that its rail does not have; that payer never pays.
    private func answer(_ request: ProcessorLine, at processor: WorldProcessor) {
        let page = page(of: request, at: processor)
        if let habit {
            play(habit == "twice" ? .payTwice : .pay, page, within: 0)
            if habit == "reclaim" { play(.decline, page, within: 300) }
            return
        }
        switch Int.random(in: 0..<12, using: &random) {
        case 0: break
        case 1: play(.decline, page)
        case 2, 3: late.append(page)
        case 4: shop.cancel(request.amount) { [self] in play(.pay, page, within: 20) }
        case 5 where processor.kind == .pix || processor.kind == .adyen: play(.payTwice, page)
        case 6...9 where processor.kind == .pix:
            play(random.chance(1, in: 2) ? .payMore : .payLess, page)
            if random.chance(1, in: 2) { play(.pay, page) }
        default: play(.pay, page)
        }
    }

    private func page(of line: ProcessorLine, at processor: WorldProcessor) -> String {
        PayerPage.url(of: line.reference, at: "http://\(processor.link.name):80")
    }

    private func play(_ act: PayerAct, _ page: String, within milliseconds: Int64 = 1500) {
        openCount += 1
        gateway.schedule(after: .milliseconds(Int64.random(in: 0...milliseconds, using: &random))) {
            [unowned self] in
            openCount -= 1
            gateway.world.note("payer: \(act.rawValue) at \(page)")
            run.counterparts.balancer.visit(
                page, form: "act=\(act.rawValue)", comesBack: random.chance(1, in: 2))
        }
    }
}
