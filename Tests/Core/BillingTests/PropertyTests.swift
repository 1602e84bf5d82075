import Billing
import Payments
import Primitives
import Records
import Testing

/// `World` itself checks at every step that no attempt begins while one runs, that an invoice gets
/// one payment of its amount, and that no timer stays due.
@Suite("Properties of random histories")
struct PropertyTests {
    @Test("a schedule's periods neither overlap nor leave gaps")
    func schedules() {
        var random = SeededRandom(seed: 1)
        for _ in 0..<200 {
            let anchor = Timestamp(
                milliseconds: .random(in: 1_000_000_000...4_200_000_000, using: &random) * 1000)
            let interval = Recurrence.Interval.allCases.randomElement(using: &random)!
            let schedule = Schedule(
                anchor: anchor,
                Recurrence(interval: interval, count: .random(in: 1...3, using: &random)))
            var period = schedule.cycle(containing: anchor.advanced(byMilliseconds: -1000))
            #expect(period.end == anchor)
            for _ in 0..<30 {
                let next = schedule.cycle(containing: period.end)
                #expect(next.start == period.end && next.end > next.start)
                #expect(
                    schedule.cycle(containing: next.end.advanced(byMilliseconds: -1000)) == next)
                if interval == .month || interval == .year {
                    let (day, own) = (CivilTime(next.end).day, CivilTime(anchor).day)
                    let isLast = CivilTime(next.end.advanced(byMilliseconds: 86_400_000)).day == 1
                    #expect(day == own || (day < own && isLast))
                }
                period = next
            }
        }
    }

    @Test("outages and declines leave no gap between billed periods", arguments: 1...UInt64(12))
    func gaps(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        let world = World(at: date("2027-12-29").advanced(byMilliseconds: Int64(seed) * 21_601_000))
        world.settings.lastResort = seed % 2 == 0 ? .leavePastDue : .markUnpaid
        let id = try world.subscribe(
            world.price(1000, per: [.week, .month, .month][Int(seed % 3)]))
        for _ in 0..<12 {
            world.issuer = [.approves, .declines, .challenges].randomElement(using: &random)!
            world.now = world.now.advanced(
                byMilliseconds: .random(in: 0..<40, using: &random) * 86_400_000)
            try world.advance(hours: 1)
        }
        try world.advance(hours: 1)
        let periods = world.invoices.flatMap(\.lines).map(\.billed.period)
        #expect(zip(periods, periods.dropFirst()).allSatisfy { $0.end == $1.start })
        #expect(periods.last == world[id].period && world[id].period.end > world.now)
    }

    @Test("a preview equals the invoice that follows", arguments: 1...UInt64(25))
    func previews(seed: UInt64) throws {
        var history = try History(seed: seed)
        let (world, id) = (history.world, history.id)
        for _ in 0..<8 where world[id].status.ended == nil {
            let update = history.change()
            let before = world.invoices.count
            let preview = try? world.preview { ($0.subscription, $0.changes) = (id, update) }
            guard (try? world.run(.updateSubscription(id, update))) != nil else {
                #expect(preview == nil)
                continue
            }
            while world.invoices.count == before, let due = world[id].due {
                try world.advance(to: due)
            }
            try world.advance(hours: 1)
            let real = world.invoices.dropFirst(before).first
            #expect(preview?.lines.map(\.shape) == real?.lines.map(\.shape))
            #expect(
                preview?.amountDue == real?.amountDue
            )
            try world.advance(hours: .random(in: 0..<100, using: &history.random))
            try world.advance(hours: world.last.status == .draft ? 1 : 0)
        }
        try history.check()
    }

    @Test("any history keeps the books", arguments: 1...UInt64(40))
    func histories(seed: UInt64) throws {
        var history = try History(seed: seed)
        for _ in 0..<30 { try history.act() }
        try history.check()
    }

    @Test("flexible mode bills each second at its price", arguments: 1...UInt64(20))
    func fairness(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        let world = World()
        let id = try world.subscribe(world.price(300_000))
        var (quantity, owed): (Int64, Int64) = (1, 0)
        for _ in 0..<12 {
            let hours = Int64.random(in: 0..<59, using: &random)
            try world.advance(hours: hours)
            owed += quantity * 300_000 * hours
            quantity = .random(in: 0...9, using: &random)
            try world.update(id) { $0.items = [ItemChange(world.item(of: id), quantity: quantity)] }
        }
        try world.cancel(id, prorates: true)
        let billed = world.last.total + world.pending.reduce(0, +)
        // Each of the 25 lines is rounded by half a cent at most.
        #expect(abs(billed - owed / 720) <= 13)
    }
}

/// A subscription, and what its merchant, its payer and their issuer may do with it.
private struct History {
    var random: SeededRandom
    let world = World()
    let id: SubscriptionID

    init(seed: UInt64) throws {
        random = SeededRandom(seed: seed)
        world.currency = Currency(code: ["usd", "jpy", "kwd", "isk"][Int(seed % 4)])!
        world.settings.lastResort = BillingSettings.LastResort.allCases[Int(seed % 3)]
        let (price, hasTrial) = (world.price(100_000, per: .week), random.chance(1, in: 4))
        id = try world.subscribe(price, mode: random.chance(1, in: 2) ? .classic : .flexible) {
            if hasTrial { $0.trialDays = 5 }
        }
    }

    private mutating func number(_ range: ClosedRange<Int64>) -> Int64 {
        .random(in: range, using: &random)
    }
    private mutating func amount() -> Int64 { number(0...3000) * 100 }

    mutating func change() -> SubscriptionUpdate {
        var update = SubscriptionUpdate()
        let (item, old) = (world.item(of: id), world[id].items[0].price.recurring?.interval)
        let later = world.now.advanced(byMilliseconds: number(2...400) * 3_600_000)
        update.proration = ProrationBehavior.allCases.randomElement(using: &random)!
        switch number(0...10) {
        case 0: update.items = [ItemChange(item, quantity: number(0...5))]
        case 1: update.items = [ItemChange(item, price: world.price("\(amount()).37", per: old))]
        case 2:
            update.items = [
                ItemChange(item, price: world.price(amount(), per: old == .week ? .month : .week))
            ]
        case 3: update.items = [ItemChange(price: world.price(amount(), per: old))]
        case 4: update.items = [ItemChange(item, isDeleted: true)]
        case 5:
            let durations: [Coupon.Duration] = [.once, .repeating(monthCount: 1), .forever]
            update.discounts = [
                world.coupon(percent: number(1...100), durations.randomElement(using: &random)!),
                world.coupon(off: amount(), durations.randomElement(using: &random)!),
            ]
        case 6:
            update.taxRates = [world.tax(percent: 19), world.tax(percent: 7, isInclusive: true)]
        case 7: update.anchor = .now
        case 8: update.trialEnd = random.chance(1, in: 2) ? .now : .at(later)
        case 9: update.cancelAt = .set(.at(later.advanced(byMilliseconds: 5 * 86_400_000)))
        default: update.cancelsAtPeriodEnd = random.chance(1, in: 4)
        }
        return update
    }

    mutating func act() throws {
        let invoice = world.invoices.suffix(3).randomElement(using: &random)!
        let state = world.payments[invoice.id]?.state
        do {
            switch number(0...12) {
            case 0, 1, 2:
                var update = change()
                update.payment = PaymentBehavior.allCases.randomElement(using: &random)!
                try world.run(.updateSubscription(id, update))
            case 3:
                world.issuer = World.Issuer.allCases.dropLast().randomElement(using: &random)!
                if world.issuer == .approves { world.attachCard() }
            case 4: try world.addItem(amount() - 200_000)
            case 5: try world.pay(invoice.id)
            case 6:
                try world.run(
                    random.chance(1, in: 2)
                        ? .voidInvoice(invoice.id) : .markUncollectible(invoice.id))
            case 7:
                // The payer comes to the invoice's page.
                guard invoice.takesMoney, invoice.tentative == nil, state != .debiting else {
                    return
                }
                try world.report(.pending, of: invoice.id)
            case 8:
                // The cluster is down.
                world.now = world.now.advanced(byMilliseconds: number(1...400) * 3_600_000)
            default:
                try answer()
                try world.advance(
                    hours: world.payments.values.contains { $0.state == .pending }
                        ? 1 : number(1...200))
            }
        } catch is BillingRefusal {}
    }

    private mutating func answer() throws {
        for invoice in world.invoices {
            let state = world.payments[invoice.id]?.state
            guard state == .pending || state == .debiting, random.chance(3, in: 4) else { continue }
            try world.report(
                random.chance(2, in: 3)
                    ? .succeeded(amount: invoice.amountDue)
                    : .failed(isFinal: false, needsAuthentication: false), of: invoice.id)
        }
    }

    func check() throws {
        let invoices = world.invoices
        var (balance, owed): (Int64, Int64) = (0, 0)
        for transaction in world.transactions {
            balance += transaction.amount.minorUnits
            #expect(transaction.endingBalance == balance)
        }
        #expect(world.billing.balance == balance)
        for invoice in invoices {
            try checkLines(of: invoice)
            #expect(try Invoice(encoded: invoice.encoded) == invoice)
            let isPaid = world.payments[invoice.id]?.state == .succeeded(amount: invoice.amountDue)
            #expect(invoice.amountPaid == (isPaid ? invoice.amountDue : 0))
            guard let fixed = invoice.finalization, invoice.takesMoney || invoice.paidAt != nil
            else { continue }
            #expect(invoice.total + fixed.startingBalance == fixed.amountDue + fixed.endingBalance)
            owed += invoice.total - fixed.amountDue
        }
        #expect(owed == balance, "all that was billed is due on an invoice, or in the balance")
        let live = invoices.filter { $0.status != .deleted }
        let items = live.flatMap(\.lines).compactMap(\.item) + world.billing.pendingItems
        let stored = (world.all() as [InvoiceItem]).filter { $0.status != .deleted }.map(\.id)
        #expect(items.sorted() == stored.sorted(), "an item is on one invoice, or pending")
        checkPeriods(of: live)
    }

    private func checkLines(of invoice: Invoice) throws {
        let exclusive = invoice.lines.flatMap(\.taxes).filter { !$0.isInclusive }.reduce(0) {
            $0 + $1.amount
        }
        #expect(invoice.total == invoice.subtotal - invoice.discountAmount + exclusive)
        for line in invoice.lines {
            #expect((0...max(0, line.billed.amount)).contains(line.discountAmount))
            #expect(line.total % invoice.currency.amountStep == 0)
        }
        for discount in invoice.discounts {
            guard case .amount(let most) = discount.coupon.reduction else { continue }
            let shares = invoice.lines.flatMap(\.reductions).filter { $0.discount == discount.id }
            #expect(shares.reduce(0) { $0 + $1.amount } <= most.minorUnits)
        }
    }

    /// A renewal begins where the period that it names has ended, and those periods never overlap.
    private func checkPeriods(of invoices: [Invoice]) {
        let renewals = invoices.filter { $0.reason == .cycle }
        #expect(zip(renewals, renewals.dropFirst()).allSatisfy { $0.period.end <= $1.period.start })
        for renewal in renewals {
            let own = renewal.lines.filter { $0.item == nil }
            #expect(own.allSatisfy { $0.billed.period.start == renewal.period.end })
        }
    }
}

extension InvoiceLine {
    /// Without ids.
    fileprivate var shape: [String] {
        [
            "\(billed.amount) \(discountAmount) \(taxAmount)", "\(billed.period)",
            billed.description ?? "",
        ]
    }
}
