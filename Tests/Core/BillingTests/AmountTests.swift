import Billing
import Payments
import Primitives
import Records
import Testing

/// Worlds begin on 1 April, so that the first period has 30 days.
@Suite("Amounts, to the cent")
struct AmountTests {
    let world = World()

    @Test("periods are computed from the anchor")
    func anchor() throws {
        let world = World(at: date("2026-01-31"))
        try world.subscribe(world.price(1000))
        try world.advance(to: date("2026-04-01"))
        let ends = world.invoices.map { $0.lines[0].billed.period.end }
        #expect(ends == ["2026-02-28", "2026-03-31", "2026-04-30"].map(date))
        let leap = Schedule(anchor: date("2024-02-29"), Recurrence(interval: .year, count: 1))
        let cycle = leap.cycle(containing: date("2027-06-01"))
        #expect(cycle == Period(start: date("2027-02-28"), end: date("2028-02-29")))
    }

    @Test("1000 to 2000, halfway", arguments: Subscription.Mode.allCases)
    func halfway(mode: Subscription.Mode) throws {
        let id = try world.subscribe(world.price(1000), mode: mode)
        let first = world.last
        try world.advance(days: 15)
        try world.swap(id, to: world.price(2000))
        #expect(world.pending == [-500, 1000])
        try world.advance(days: 15)
        #expect(
            world.last.lines.map(\.billed.description) == [
                "Unused time on Plan after 16 Apr 2026", "Remaining time on Plan after 16 Apr 2026",
                "1 × Plan (at $20.00 / month)",
            ])
        let credited = world.last.lines[0].billed.creditedLines
        #expect(credited == [InvoiceLineID(invoice: first.id, number: 0)])
    }

    @Test("1000 to 3252, with 445,540 of 2,678,400 seconds left")
    func seconds() throws {
        let world = World(at: date("2026-05-01"))
        let id = try world.subscribe(world.price(1000))
        try world.advance(seconds: 2_678_400 - 445_540)
        try world.swap(id, to: world.price(3252))
        try world.advance(seconds: 445_540)
        #expect(world.last.amounts == [-166, 541, 3252] && world.last.total == 3627)
    }

    @Test(
        "classic mode credits the present price, and flexible mode what was billed",
        arguments: [(Subscription.Mode.classic, Int64(-667)), (.flexible, -333)])
    func raisedWithoutProration(mode: Subscription.Mode, credit: Int64) throws {
        let low = world.price(1000)
        let id = try world.subscribe(low, mode: mode)
        try world.advance(days: 10)
        try world.swap(id, to: world.price(2000), .none)
        try world.advance(days: 10)
        try world.swap(id, to: low)
        #expect(world.pending == [credit, 333])
    }

    @Test(
        "a coupon of 500 on items of 1000 and 2000",
        arguments: [(Subscription.Mode.classic, Int64(-250)), (.flexible, -417)])
    func sharedCoupon(mode: Subscription.Mode, credit: Int64) throws {
        let id = try world.subscribe(world.price(1000), world.price(2000), mode: mode) {
            $0.discounts = [world.coupon(off: 500)]
        }
        #expect(world.last.lines.map(\.discountAmount) == [166, 334])
        try world.advance(days: 15)
        try world.update(id) { $0.items = [ItemChange(world.item(of: id), isDeleted: true)] }
        #expect(world.pending == [credit])
    }

    @Test("a month to a year, after four seconds", arguments: Subscription.Mode.allCases)
    func newInterval(mode: Subscription.Mode) throws {
        let id = try world.subscribe(world.price(2500), mode: mode)
        try world.advance(seconds: 4)
        try world.swap(id, to: world.price(25000, per: .year))
        #expect(world.last.amounts == [-2500, 25000] && world.last.amountPaid == 22500)
        #expect(world[id].anchor == (mode == .classic ? world.now : date("2026-04-01")))
        #expect(world.last.lines[1].billed.isProration == (mode == .flexible))
    }

    @Test("ties are rounded downward: 1000 to 1800, with 1/400 left")
    func ties() throws {
        let id = try world.subscribe(world.price(1000))
        try world.advance(seconds: 30 * 86_400 / 400 * 399)
        try world.swap(id, to: world.price(1800))
        #expect(world.pending == [-3, 4])
    }

    @Test(
        "taxes follow discounts, and are rounded by line",
        arguments: [(false, [Int64(23), 45], Int64(1418)), (true, [21, 43], 1350)])
    func taxes(isInclusive: Bool, taxes: [Int64], total: Int64) throws {
        _ = try world.draft(500, 1000) {
            $0.discounts = [world.coupon(percent: 10)]
            $0.taxRates = [world.tax(percent: 5, isInclusive: isInclusive)]
        }
        #expect(world.last.lines.map(\.taxAmount) == taxes && world.last.total == total)
    }

    @Test("a line's own rates replace the defaults")
    func ownRates() throws {
        try world.addItem(1000) { $0.taxRates = [world.tax(percent: 7)] }
        _ = try world.draft(1000) { $0.taxRates = [world.tax(percent: 19)] }
        #expect(world.last.lines.map(\.taxAmount) == [70, 190])
    }

    @Test(
        "an exempt customer pays no tax",
        arguments: [CustomerBilling.TaxExemption.exempt, .reverse])
    func exempt(exemption: CustomerBilling.TaxExemption) throws {
        try world.updateCustomer { $0.taxExemption = exemption }
        _ = try world.draft(10000) {
            $0.taxRates = [world.tax(percent: 10, isInclusive: true), world.tax(percent: 5)]
        }
        #expect(world.last.taxAmount == 0 && world.last.total == 9091)
    }

    @Test("stacked discounts apply in their order")
    func stacked() throws {
        let (half, fixed) = (world.coupon(percent: 50), world.coupon(off: 300))
        _ = try world.draft(1000) { $0.discounts = [half, fixed] }
        _ = try world.draft(1000) { $0.discounts = [fixed, half] }
        _ = try world.draft(200) { $0.discounts = [fixed] }
        #expect(world.invoices.map(\.total) == [200, 350, 0])
    }

    @Test(
        "a coupon lasts once, for some months or for ever",
        arguments: [(Coupon.Duration.once, 1), (.repeating(monthCount: 3), 3), (.forever, 5)])
    func durations(duration: Coupon.Duration, count: Int) throws {
        try world.subscribe(world.price(1000)) { $0.discounts = [world.coupon(off: 100, duration)] }
        try world.advance(to: date("2026-08-02"))
        #expect(world.invoices.map(\.total) == (0..<5).map { $0 < count ? 900 : 1000 })
    }

    @Test("a customer's coupon for one use outlasts a trial")
    func onceAfterTrial() throws {
        try world.updateCustomer { $0.discount = .set(world.coupon(percent: 10, .once)) }
        try world.subscribe(world.price(1000)) { $0.trialDays = 7 }
        try world.advance(days: 40)
        #expect(world.invoices.map(\.total) == [0, 900, 1000] && world.billing.discount == nil)
    }

    @Test("a coupon for some products leaves the others")
    func products() throws {
        let (one, other) = (world.price(1000), world.price(2000))
        try world.subscribe(one, other) {
            $0.discounts = [world.coupon(percent: 10) { $0.products = [other.product] }]
        }
        #expect(world.last.lines.map(\.discountAmount) == [0, 200])
    }

    @Test("a decimal price is rounded once, for its whole quantity")
    func decimal() throws {
        try world.subscribe {
            $0.items = [ItemChange(price: world.price("0.125", count: 3), quantity: 1003)]
        }
        #expect(world.last.total == 125)
        #expect(
            world.last.lines[0].billed.description == "1003 × Plan (at $0.00125 / every 3 months)")
    }

    @Test("krónur are billed in whole ones")
    func steps() throws {
        world.currency = try #require(Currency(code: "isk"))
        let id = try world.subscribe(world.price(100_000)) {
            $0.taxRates = [world.tax(percent: 24)]
        }
        try world.advance(days: 10)
        try world.swap(id, to: world.price(200_000), .alwaysInvoice)
        #expect(world.last.amounts == [-66700, 133_300])
        #expect(world.last.lines.map(\.taxAmount) == [-16000, 32000])
    }

    @Test("a negative total, and one below the least charge, move to the balance")
    func balance() throws {
        try world.finalize(world.draft(-300))
        try world.finalize(world.draft(330))
        #expect(world.invoices.map(\.status.name) == ["paid", "paid"] && world.payments.isEmpty)
        #expect(world.billing.balance == 30)
        try world.finalize(world.draft(1000))
        #expect(world.last.amountDue == 1030 && world.billing.balance == 0)
        try world.run(.voidInvoice(world.last.id))
        #expect(world.billing.balance == 30)
        #expect(
            world.transactions.map(\.reason) == [
                .appliedToInvoice, .invoiceTooSmall, .appliedToInvoice, .unappliedFromInvoice,
            ])
    }

    @Test(
        "a later anchor is prorated, or free",
        arguments: [ProrationBehavior.createProrations, .none])
    func laterAnchor(proration: ProrationBehavior) throws {
        let world = World(at: date("2026-04-21"))
        let id = try world.subscribe(world.price(3000)) {
            ($0.anchor, $0.proration) = (.at(date("2026-05-01")), proration)
        }
        #expect(world[id].status == .active)
        try world.advance(days: 11)
        #expect(world.invoices.map(\.total) == (proration == .none ? [3000] : [1000, 3000]))
    }

    @Test("a backdated start bills the time since")
    func backdated() throws {
        var new = world.creation([world.price(2800)])
        new.startDate = date("2026-02-15")
        let id = try world.subscribe(new)
        #expect(world.last.amounts == [1400, 2800, 2800])
        #expect(world[id].startDate == new.startDate && world[id].period.start == world.now)
    }

    @Test("a cancellation within the period is credited, and billed again if it is withdrawn")
    func shortened() throws {
        let id = try world.subscribe(world.price(3000))
        try world.update(id) { $0.cancelAt = .set(.at(date("2026-04-21"))) }
        #expect(world.pending == [-1000] && world[id].period.end == date("2026-04-21"))
        try world.update(id) { $0.cancelAt = .set(nil) }
        #expect(world.pending == [-1000, 1000] && world[id].period.end == date("2026-05-01"))
    }

    @Test("time that was not credited is not billed again")
    func notCredited() throws {
        let id = try world.subscribe(world.price(3000), mode: .classic)
        try world.update(id) {
            ($0.cancelAt, $0.proration) = (.set(.at(date("2026-04-21"))), .none)
        }
        try world.update(id) { $0.cancelAt = .set(nil) }
        #expect(world.pending.isEmpty)
    }

    @Test("a proration date makes a preview exact")
    func prorationDate() throws {
        let id = try world.subscribe(world.price(100_000))
        try world.advance(days: 3)
        var change = SubscriptionUpdate()
        change.items = [ItemChange(world.item(of: id), quantity: 3)]
        (change.prorationDate, change.proration) = (world.now, .alwaysInvoice)
        let preview = try world.preview { ($0.subscription, $0.changes) = (id, change) }
        try world.advance(hours: 1)
        try world.run(.updateSubscription(id, change))
        #expect(preview.amounts == [-90000, 270_000] && world.last.amounts == preview.amounts)
    }

    @Test("a preview below the least charge has nothing due, as its invoice")
    func smallPreview() throws {
        try world.addItem(30)
        let preview = try world.preview { _ in }
        #expect(preview.total == 30 && preview.amountDue == 0)
    }

    @Test("a new subscription is quoted without a customer")
    func quote() throws {
        let preview = try world.preview {
            ($0.customer, $0.discounts) = (nil, [world.coupon(percent: 25)])
            $0.changes.items = [ItemChange(price: world.price(1000), quantity: 2)]
        }
        #expect(preview.amountDue == 1500 && preview.reason == .upcoming)
        #expect(try refusal { try world.preview { _ in } }.code == "invoice_upcoming_none")
    }
}
