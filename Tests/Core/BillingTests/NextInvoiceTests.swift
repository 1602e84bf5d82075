import Billing
import Connectors
import Moving
import Payments
import Primitives
import Records
import Testing

@Suite struct NextInvoiceTests {
    /// Ten dollars for May 2026, less a credit of seven.
    private static let preview = """
        {"object": "invoice", "currency": "usd", "total": 1000, "amount_due": 300,
        "created": 1777593600,
        "lines": {"data": [{"period": {"start": 1777593601, "end": 1780272000}}]}}
        """
    private static let noInvoice = #"{"error": {"code": "invoice_upcoming_none"}}"#

    private func shown(_ body: String, status: Int = 200) -> NextInvoice? {
        NextInvoice.shown(by: WebAnswer(to: "move_read", status: status, body: Array(body.utf8)))
    }

    /// Lets Stripe answer so for the last subscription.
    @discardableResult
    private func judge(_ move: MovingWorld, by there: NextInvoice?) throws -> NextInvoice {
        let copy = try #require(move.there.last).terms
        move.balance = -700
        let draft = try move.world.run { context throws(BillingStop) in
            try BillingEngine.preview(
                moved: copy, of: move.world.customer, balance: move.balance, in: context)
        }
        move.invoices[copy.id] = NextInvoices(here: NextInvoice(draft), there: there)
        return NextInvoice(draft)
    }

    @Test("the invoice that Stripe has confirmed is the one that is billed")
    func equal() throws {
        let move = try MovingWorld()
        let foretold = try judge(move, by: shown(Self.preview))
        #expect("\(foretold)" == "$10.00 ($3.00 due) on 2026-05-01 for 2026-05-01 to 2026-06-01")
        try move.cutOver()
        try move.reach("2026-05-01")
        #expect(move.world.invoices.map { NextInvoice($0) } == [foretold])
    }

    @Test(
        "one difference, or a part of a preview, leaves all subscriptions unmarked",
        arguments: [
            ("1000", "1001", StayReason.invoiceDiffers), ("300", "299", .invoiceDiffers),
            ("usd", "eur", .invoiceDiffers), ("1777593600", "1777680000", .invoiceDiffers),
            ("1777593601", "1777593599", .invoiceDiffers),
            ("1780272000", "1780358400", .invoiceDiffers), ("1000", "null", .noPreview),
            ("1000", "-9223372036854775808", .noPreview), ("lines", "other", .noPreview),
            ("1780272000", "1e99", .noPreview), ("invoice", "list", .noPreview),
        ])
    func differs(_ old: String, _ new: String, _ reason: StayReason) throws {
        let move = try MovingWorld(count: 2)
        try judge(move, by: shown(Self.preview.replacing(old, with: new)))
        try move.cutOver()
        #expect(move.reasons == [reason] && move.writes.isEmpty && move.handover.state == .atSource)
    }

    @Test("without a preview, both sides have to show that no invoice is to come")
    func withoutInvoice() throws {
        let move = try MovingWorld()
        try judge(move, by: shown(Self.noInvoice, status: 404))
        #expect(Marking(move.sides).verdict?.reason == .invoiceDiffers)
        move.world.detachCards()
        var trial = move.there[0].terms
        (trial.trial, trial.status, trial.trialEnding) = (trial.period, .trialing, .cancel)
        move.there[0].terms = trial
        try judge(move, by: shown("{}", status: 404))
        #expect(Marking(move.sides).verdict?.reason == .noPreview)
        try judge(move, by: shown(Self.noInvoice, status: 404))
        var sides = move.sides
        #expect(Marking(sides).verdict == nil)
        (sides.source.invoices, sides.bindsMarkers) = ([:], false)
        #expect(Marking(sides).verdict?.reason == .unsupported)
    }

    @Test("a promise at a later plan's price is corrected, and an update keeps the earlier plan")
    func earlierPlan() throws {
        let move = try MovingWorld()
        try move.cutOver()
        let (world, listed) = (move.world, move.here.items[0].price)
        var terms = NewPrice(try #require(DecimalAmount("500")), listed.currency)
        terms.recurring = listed.recurring
        let product = try #require((world.all() as [Product]).first)
        move.there[0].terms.items[0].price = Price(
            terms, id: listed.id, of: product, at: date("2020-01-01"))
        try move.advance()
        #expect(move.here.items[0].price == listed)
        // The marker of release 0.4.0.
        move.there[0].marker = "\(world.owner.merchant)"
        try move.reach("2026-05-01")
        try world.swap(move.id, to: listed)
        try move.reach("2026-06-01")
        #expect(world.invoices.map(\.total) == [500, 500] && move.reasons == [.otherPrice])
    }

    @Test("one that has renewed at a later plan's price gets its own from the next period on")
    func renewedAtLaterPlan() throws {
        let move = try MovingWorld()
        try move.cutOver()
        try move.reach("2026-05-01")
        let (world, item) = (move.world, move.here.items[0])
        var terms = NewPrice(try #require(DecimalAmount("500")), item.price.currency)
        terms.recurring = item.price.recurring
        let product = try #require((world.all() as [Product]).first)
        let own = Price(terms, id: item.price.id, of: product, at: date("2020-01-01"))
        var change = BillingMove(world.customer)
        change.handed = [try #require(PriceCorrection(move.here, prices: [own])).subscription]
        try world.give(.move(change))
        #expect(move.here.items[0].debits == item.debits)
        try move.reach("2026-06-01")
        #expect(world.invoices.map(\.total) == [1000, 500])
    }

    @Test("a change does not reach back into periods that are still to be billed")
    func backlog() throws {
        let move = try MovingWorld()
        try move.cutOver()
        try move.reach("2026-05-01")
        let (world, dearer) = (move.world, move.world.price(2000))
        world.now = date("2026-07-10")
        #expect(throws: BillingRefusal.self) { try world.swap(move.id, to: dearer) }
        #expect(throws: BillingRefusal.self) { try world.update(move.id) { $0.anchor = .now } }
        #expect(throws: BillingRefusal.self) {
            try world.update(move.id) { $0.collectionPause = .set(.init(behavior: .keepAsDraft)) }
        }
        try world.advance(hours: 4)
        try world.swap(move.id, to: dearer)
        #expect(world.invoices.map(\.total) == [1000, 1000, 1000])
    }

    @Test("a cancellation bills the periods that were missed", arguments: [false, true])
    func canceledBehind(prorates: Bool) throws {
        let move = try MovingWorld()
        try move.cutOver()
        try move.reach("2026-05-01")
        let world = move.world
        world.now = date("2026-09-16")
        try world.cancel(move.id, prorates: prorates)
        #expect(move.here.status == .canceled(at: world.now))
        try world.advance(to: date("2026-12-01"))
        #expect(world.invoices.map(\.total) == Array(repeating: 1000, count: 5))
        #expect(world.invoices.allSatisfy { $0.paidAt != nil })
        #expect((world.all() as [InvoiceItem]).map(\.billed.amount) == (prorates ? [-500] : []))
    }

    @Test("a cancellation at the period's end means the present period, also while behind")
    func canceledLaterBehind() throws {
        let move = try MovingWorld()
        try move.cutOver()
        try move.reach("2026-05-01")
        let world = move.world
        world.now = date("2026-09-16")
        for _ in 0..<2 { try world.update(move.id) { $0.cancelsAtPeriodEnd = true } }
        try world.advance(to: date("2026-12-01"))
        #expect(move.here.status == .canceled(at: date("2026-10-01")))
        #expect(world.invoices.map(\.total) == Array(repeating: 1000, count: 5))
    }

    @Test("a cancellation that is dated back to the period's end bills no later period")
    func datedBack() throws {
        let world = World()
        let id = try world.subscribe(world.price(1000))
        let end = world[id].period.end
        world.now = date("2026-06-10")
        try world.update(id) { ($0.cancelsAtPeriodEnd, $0.prorationDate) = (true, end) }
        try world.advance(days: 40)
        #expect(world[id].status.ended != nil && world.invoices.count == 1)
    }

    @Test("a missed period that is canceled in its first hour stays a draft")
    func canceledInFirstHour() throws {
        let move = try MovingWorld()
        try move.cutOver()
        try move.reach("2026-05-01")
        let world = move.world
        world.now = date("2026-07-01").advanced(byMilliseconds: 60_000)
        try world.cancel(move.id)
        try world.advance(to: date("2026-12-01"))
        #expect(world.invoices.count { $0.paidAt != nil } == 2)
        #expect(world.invoices.count { $0.status == .draft } == 1)
    }

    @Test("an overdue renewal is collected however far it has come", arguments: 0...2)
    func canceledBeforeFirstAttempt(stepCount: Int) throws {
        let world = World()
        let id = try world.subscribe(world.price(1000))
        try world.advance(days: 29)
        world.now = date("2026-05-03")
        if stepCount > 0 { try world.step(RecordID(.subscription, id.stem)) }
        if stepCount > 1 { try world.step(RecordID(.invoice, world.last.id.stem)) }
        try world.cancel(id)
        try world.advance(hours: 1)
        #expect(world.invoices.map(\.status.name) == ["paid", "paid"])
    }

    @Test("a cancellation behind more periods than fit one entry ends it once they are billed")
    func canceledFarBehind() throws {
        let move = try MovingWorld()
        try move.cutOver()
        try move.reach("2026-05-01")
        let world = move.world
        let id = try world.subscribe(world.price(100, per: .day))
        world.now = world.now.advanced(byMilliseconds: 370 * 86_400_000)
        let end = world.now
        try world.cancel(id)
        try world.advance(hours: 48)
        #expect(world[id].status == .canceled(at: end))
        #expect(world.invoices.count { $0.subscription == id && $0.paidAt != nil } == 370)
    }

    @Test("the periods before a cancellation during a hold become drafts")
    func canceledWhileHeld() throws {
        let move = try MovingWorld()
        try move.cutOver()
        move.world.now = date("2026-06-10")
        try move.world.cancel(move.id)
        try move.reach("2026-08-01")
        #expect(move.here.status == .canceled(at: date("2026-06-10")))
        #expect(move.world.invoices.map(\.status) == [.draft, .draft])
    }

    /// Checks that its invoices bill one period after the other, up to its end.
    private func drafts(of id: SubscriptionID, in world: World) throws -> [Invoice] {
        let own = world.invoices.filter { $0.subscription == id && $0.reason == .cycle }
        let periods = own.compactMap(\.lines.last?.billed.period)
        let (last, ended) = (try #require(periods.last), try #require(world[id].status.ended))
        #expect(zip(periods, periods.dropFirst()).allSatisfy { $0.end == $1.start })
        #expect(last.start < ended && ended <= last.end && world[id].due == nil)
        return own.filter { $0.status == .draft && $0.collection == .none }
    }

    /// A daily subscription whose first renewal has only its last retry left.
    private func indebted(_ world: World) throws -> (id: SubscriptionID, retry: RecordID) {
        (world.settings.retryDays, world.settings.lastResort) = ([1], .cancel)
        let id = try world.subscribe(world.price(100, per: .day))
        world.issuer = .declines
        try world.advance(hours: 26)
        return (id, RecordID(.invoice, world.last.id.stem))
    }

    @Test("the end of a hold drafts more than fits one entry", arguments: [false, true])
    func canceledWhileLongHeld(isDeleted: Bool) throws {
        let move = try MovingWorld(count: 2)
        try move.cutOver()
        let (world, ids) = (move.world, move.there.map(\.terms.id))
        for id in ids {
            var large = world[id]
            large.metadata = (0..<50).map {
                .init(key: "\($0)", value: String(repeating: "x", count: 500))
            }
            world.insert(.subscription(large))
        }
        world.now = date("2027-12-10")
        if isDeleted { try world.deleteCustomer() } else { for id in ids { try world.cancel(id) } }
        try world.advance(days: 1)
        #expect(world.invoices.isEmpty && move.here.aging.awaitsParties)
        try move.reach("2028-03-01")
        for id in ids { #expect(try drafts(of: id, in: world).count == 20) }
        #expect(!move.here.aging.awaitsParties)
    }

    @Test("a last retry ends it at once, and all missed periods become drafts")
    func lastRetryFarBehind() throws {
        let world = World()
        let (id, retry) = try indebted(world)
        (world.now, world.events) = (date("2027-04-08"), [])
        try world.step(retry)
        #expect(world[id].status == .canceled(at: world.now))
        try world.advance(days: 3)
        #expect(try drafts(of: id, in: world).count == 370 && world.attempts.count == 3)
        #expect(world.events.count { $0 == .invoiceCreated } == 370)
        #expect(!world.events.contains(.subscriptionUpdated))
    }

    @Test("the drafts wait for a tentative change, and take its outcome", arguments: [false, true])
    func lastRetryBesideTentative(isPaid: Bool) throws {
        let world = World()
        let (id, retry) = try indebted(world)
        world.issuer = .isSilent
        try world.swap(
            id, to: world.price(900, per: .day), .alwaysInvoice, payment: .errorIfIncomplete)
        let change = world.last.id
        (world.now, world.issuer) = (date("2026-04-06"), .declines)
        try world.step(retry)
        try world.advance(hours: 2)
        #expect(world[id].status == .canceled(at: date("2026-04-06")) && world.last.id == change)
        let failure = CollectionProgress.State.failed(isFinal: false, needsAuthentication: false)
        try isPaid ? world.succeed(change) : world.report(failure, of: change)
        try world.advance(hours: 2)
        let amounts = try drafts(of: id, in: world).map(\.amounts.last)
        #expect(amounts == Array(repeating: isPaid ? 900 : 100, count: 3))
    }

    @Test("no draft reaches beyond a planned end", arguments: [-6, 100] as [Int64])
    func lastRetryBesidePlannedEnd(hours: Int64) throws {
        let world = World()
        let (id, retry) = try indebted(world)
        let planned = date("2026-04-05").advanced(byMilliseconds: 12 * 3_600_000)
        try world.update(id) { $0.cancelAt = .set(.at(planned)) }
        world.now = planned.advanced(byMilliseconds: hours * 3_600_000)
        try world.step(retry)
        #expect(world[id].status == .canceled(at: min(planned, world.now)))
        try world.advance(hours: 1)
        #expect(try drafts(of: id, in: world).map(\.total) == [100, 100, 50])
        #expect((world[id].cancellation == nil) == (hours < 0))
    }

    @Test("a deleted customer's missed periods keep its terms", arguments: [true, false])
    func deletedBehind(fitsEntry: Bool) throws {
        let world = World()
        let half = world.coupon(percent: 50)
        try world.updateCustomer { ($0.discount, $0.taxExemption) = (.set(half), .exempt) }
        let id = try world.subscribe(world.price(1000)) { $0.taxRates = [world.tax(percent: 19)] }
        world.now = date("2026-07-10")
        try fitsEntry ? world.deleteCustomer() : world.insert(.customer(world.customer.erased))
        try world.advance(days: 60)
        let late = try drafts(of: id, in: world)
        #expect(late.map(\.total) == [500, 500, 500] && late.allSatisfy { $0.isErased })
        #expect(world.attempts.count == 1)
    }

    @Test("a trial that pauses has no missed period", arguments: [true, false], [true, false])
    func deletedAfterTrial(hasCard: Bool, isLate: Bool) throws {
        let world = World(hasCard: hasCard)
        try world.subscribe(world.price(1000)) { ($0.trialDays, $0.trialEnding) = (5, .pause) }
        if !isLate { try world.advance(days: 6) }
        world.now = date("2026-05-10")
        try world.deleteCustomer()
        try world.advance(days: 60)
        #expect(world.invoices.map(\.total) == (hasCard ? [0, 1000, 1000] : [0]))
    }

    @Test("the shop is asked about a plan that it may have chosen", arguments: ["500", "1500"])
    func chosenPlan(amount: String) throws {
        let move = try MovingWorld()
        try move.cutOver()
        let (world, listed) = (move.world, move.here.items[0].price)
        for price in [world.price(2000), listed] {
            try world.advance(hours: 24)
            try world.swap(move.id, to: price)
        }
        // One that is paused already gets the finding too.
        if amount == "500" {
            try world.update(move.id) { $0.collectionPause = .set(.init(behavior: .keepAsDraft)) }
        }
        var terms = NewPrice(try #require(DecimalAmount(amount)), listed.currency)
        terms.recurring = listed.recurring
        let product = try #require((world.all() as [Product]).first)
        move.there[0].terms.items[0].price = Price(
            terms, id: listed.id, of: product, at: date("2020-01-01"))
        move.there[0].marker = "\(world.owner.merchant)"
        try move.reach("2026-05-01")
        #expect(move.here.items[0].price == listed && move.reasons == [.otherPrice])
        #expect(world.invoices.map(\.status) == [.draft])
    }

    @Test("a method that stays at Stripe averts the last resort", arguments: [true, false])
    func stranded(hasMethod: Bool) throws {
        let move = try MovingWorld()
        try move.cutOver()
        move.world.detachCards()
        var details = try #require(move.world.customer.details)
        details.billing.seenAtSource = hasMethod ? [CustomerBilling.stayingMethodMark] : []
        try move.world.give(.move(BillingMove(move.world.customer.amending(details))))
        try move.reach("2026-05-01")
        try move.reach("2026-05-25")
        #expect(move.here.status.name == (hasMethod ? "past_due" : "canceled"))
    }
}
