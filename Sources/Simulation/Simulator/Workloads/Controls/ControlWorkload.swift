import Chaos
import Clearing
import Node
import Payments
import Primitives
import Records
import Recovery
import Topology
import Treasury

/// Days pass while an operator sets and lifts the controls of two merchants. The plan's merchant
/// gets holds, delays and reserves amid the other workloads. A risky one, which no other workload
/// uses, also gets pauses and limits, has a subscriber, and runs into debt.
final class ControlWorkload: Workload {
    private let plan: WorkloadPlan
    private unowned let run: SimulationRun
    private let witness: PayoutWitness
    private let shared: ControlledShop
    private let risky: ControlledShop
    private let subscriber: PausedSubscriber?
    private let restores: Bool
    private var shops: [ControlledShop] { [shared, risky] }
    private var random: SeededRandom
    private var bookingCount = 0
    private var world: World { run.world }

    init(_ plan: WorkloadPlan, _ run: SimulationRun) {
        (self.plan, self.run, random) = (plan, run, run.chance(for: plan))
        witness = PayoutWitness(run)
        shared = ControlledShop(
            run.merchant(of: plan).id, run.client(for: plan), isShared: true, witness, run)
        let (id, key) = run.gateway.merchants[run.scenario.load.merchantCount]
        let client = ShopClient(
            run.gateway, origin: WorldBalancer.origin, secretKey: key, name: "risky")
        risky = ControlledShop(id, client, isShared: false, witness, run)
        subscriber =
            risky.terms.contains(.pause)
            ? PausedSubscriber(of: id, key: key, risky.officer, run) : nil
        // Other workloads bring their own restores to earlier backups.
        restores =
            random.chance(1, in: 2) && plan.isAimed && run.isAlone(plan)
            && !run.scenario.has(.restore)
        if restores { run.keepBackups() }
    }

    var counts: [String: Int] { ["controlled_sale": witness.sales.count] }

    func open() throws { try subscriber?.enroll() }

    func play() throws {
        // Money from before the controls, and perhaps from before their cluster version.
        for shop in shops { shop.sell("usd") }
        try run.desk.wait("the upgrade") {
            run.gateway.topology.version.supports(.merchantControls)
        }
        try run.awaitVersion()
        witness.merchants = shops.map(\.merchant)
        for shop in shops { try shop.rest() }
        for day in 0..<2 + 2 * plan.size {
            for shop in shops {
                for terms in shop.terms.dropFirst() {
                    let isLasting = shop.officer.known[terms.kind] != nil && terms != .pause
                    if random.chance(1, in: isLasting ? 5 : 2) { try shop.officer.toggle(terms) }
                }
            }
            try trade(makesDebt: day > 0 && random.chance(1, in: 2))
            try subscriber?.look()
            try passDay()
            if random.chance(1, in: 4) { try endDebts(inFull: false) }
            if day == 1 { try run.providerBooks.noteEndedDays() }
        }
        if restores { try restoreBeforeHolds() }
        for shop in shops { try release(shop) }
    }

    /// The backup lacks the holds, so the copy has to take them from the later log.
    private func restoreBeforeHolds() throws {
        try trade(makesDebt: false)
        var order = RestoreOrder()
        order.point = .backup(id: try run.operations.backUp())
        for shop in shops where !shop.officer.known.holdsPayouts {
            try shop.officer.toggle(shop.terms[0])
        }
        let heldAt = world.elapsed
        try world.run(for: Restorer.recovery + Operations.archiving)
        try run.operations.restore(order)
        if !run.operations.mayHaveLost(answeredAt: heldAt) { run.count("archived_hold_restored") }
        // These days close the windows of doubt, which stop payouts too.
        for _ in 0..<3 {
            try run.calendar.pass(days: 1)
            try world.run(for: .seconds(1))
            for shop in shops { try shop.rest() }
        }
    }

    private func trade(makesDebt: Bool) throws {
        shared.sell("usd")
        for _ in 0..<2 { risky.sell(makesDebt ? "eur" : "usd") }
        // So it meets new payouts, or only those that wait for their order.
        let isDebtLate = random.chance(1, in: 2)
        if makesDebt, !isDebtLate { try risky.refundDollars() }
        for shop in shops { shop.shop.act() }
        // The host's next file makes some of it available.
        try world.run(for: .milliseconds(700))
        for shop in shops where random.chance(2, in: 3) { try shop.askForPayouts() }
        try world.run(for: .milliseconds(Int64.random(in: 0...300, using: &random)))
        if makesDebt, isDebtLate { try risky.refundDollars() }
        for shop in shops { try shop.rest() }
    }

    /// A hold comes before the day's orders, or races them.
    private func passDay() throws {
        let held = shops.filter { random.chance($0.officer.known.holdsPayouts ? 2 : 1, in: 3) }
        let (isRace, count) = (random.chance(2, in: 3), witness.stepCount)
        for shop in held where !isRace { try shop.officer.toggle(shop.terms[0]) }
        run.calendar.begin(days: 1)
        for processor in run.counterparts.processors where !processor.isLive {
            processor.tell("settle")
        }
        let patience = Duration.milliseconds(random.chance(1, in: 3) ? 10 : 1000)
        _ = try world.run(limit: world.elapsed + patience) { witness.stepCount > count }
        for shop in held where isRace { try shop.officer.toggle(shop.terms[0]) }
        if plan.isAimed, let shop = held.last { run.injector.killLeader(of: shop.merchant) }
        try world.run(for: .milliseconds(700))
    }

    /// The risky merchant's delay and rolling reserve have to release their money by themselves.
    private func release(_ shop: ControlledShop) throws {
        try shop.officer.look()
        for kind in shop.officer.known.all.map(\.terms.kind)
        where shop === shared || ![.delay, .rollingReserve].contains(kind) {
            try shop.officer.lift(kind)
        }
    }

    private func endDebts(inFull: Bool) throws {
        let debts = try run.desk.ask { try await Debts($0).all(isLive: false) }
        for debt in debts where debt.owner.merchant == risky.merchant {
            let units = inFull ? debt.amount.minorUnits : (debt.amount.minorUnits + 1) / 2
            // A debt that may still shrink cannot be written off.
            for isRepaid in random.chance(1, in: 2) ? [true] : [false, true] {
                bookingCount += 1
                let booking = DebtBooking(
                    owner: debt.owner,
                    amount: Money(minorUnits: units, currency: debt.amount.currency),
                    isRepaid: isRepaid, note: "letter \(bookingCount)")
                let answer = try run.desk.ask { try await Debts($0).book(booking, isTrial: false) }
                guard case .done = answer else { continue }
                run.count(isRepaid ? "debt_repaid" : "debt_written_off")
                break
            }
        }
    }

    func willRestore() { for shop in shops { shop.shop.willRestore() } }

    /// A restore, or a late try, may have brought a control back.
    func finish() throws {
        for shop in shops { try release(shop) }
        try subscriber?.finish()
    }

    func attend(_ books: Books) throws -> [String] {
        for shop in shops { try release(shop) }
        var open = books.payouts.filter {
            $0.terms.owner.merchant == risky.merchant && $0.state == .pending
        }.map { "\($0.id) is not ordered" }
        for (account, sums) in books.snapshot.money.flatMap(\.balances) {
            if sums[.merchantReserve] != 0 { open.append("the reserve of \(account) stays") }
            guard account.owner.merchant == risky.merchant else { continue }
            if sums.payable(reserved: 0) > 0 { open.append("\(account) is not paid out") }
            guard sums.merchantBalance < 0 else { continue }
            open.append("\(account) stays in debt")
            try endDebts(inFull: true)
        }
        return open
    }

    func violations(in books: Books) throws -> [String] {
        try shops.flatMap { try $0.violations(in: books) } + witness.violations
            + (subscriber?.violations(in: books) ?? [])
    }
}
