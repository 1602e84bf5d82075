import Billing
import Payments
import Primitives
import Records
import Testing

@Suite("States of subscriptions and invoices")
struct StateTests {
    let world = World()

    /// An active subscription whose first renewal has just been attempted.
    private func renewed(by issuer: World.Issuer) throws -> SubscriptionID {
        let id = try world.subscribe(world.price(1000))
        (world.issuer, world.events) = (issuer, [])
        try world.advance(days: 30, hours: 1)
        return id
    }

    @Test("a request that pays tells one creation, which is already active")
    func creation() throws {
        let decision = try world.give(
            .command(.createSubscription(world.creation([world.price(1000)]))))
        #expect(world.told() == ["customer.updated", "invoice.created", "invoice.finalized"])
        try world.step(RecordID(.invoice, #require(decision.awaited).stem))
        #expect(
            world.told() == [
                "customer.subscription.created", "invoice.paid", "invoice.payment_succeeded",
                "invoice_payment.paid",
            ])
        #expect((world.all() as [Subscription]).map(\.status) == [.active])
    }

    @Test("a renewal is drafted at the period's end, and charged an hour later")
    func renewal() throws {
        let id = try world.subscribe(world.price(1000))
        let (row, version) = (RecordID(.subscription, id.stem), world.customer.version)
        (world.events, world.now) = ([], date("2026-05-01"))
        try world.step(row)
        #expect(world.roundCount == 2 && world.last.status == .draft)
        #expect(world.told() == ["customer.subscription.updated", "invoice.created"])
        #expect(try world.give(.due(row)).facts.isEmpty)
        try world.advance(seconds: 3599)
        #expect(world.last.status == .draft)
        try world.advance(seconds: 1)
        #expect(
            world.told() == [
                "invoice.finalized", "invoice.paid", "invoice.payment_succeeded",
                "invoice_payment.paid",
            ])
        #expect(world.customer.version == version && world[id].invoices.isEmpty)
        #expect(world.attempts.last?.plan.isOffSession == true)
    }

    @Test(
        "incomplete becomes active when it is paid",
        arguments: [World.Issuer.declines, .challenges])
    func incomplete(issuer: World.Issuer) throws {
        world.issuer = issuer
        let id = try world.subscribe(world.price(1000))
        #expect(world[id].status.name == "incomplete" && world[id].visibility == .announced)
        #expect(world.last.isAttempted && world.last.attemptCount == (issuer == .declines ? 1 : 0))
        try world.advance(hours: 22)
        try world.report(.pending, of: world.last.id)
        try world.succeed(world.last.id)
        #expect(world[id].status == .active && world.attempts.count == 1)
    }

    @Test("incomplete expires after 23 hours, but not during an attempt")
    func expiry() throws {
        let id = try world.subscribe(world.price(1000)) { $0.payment = .defaultIncomplete }
        try world.report(.pending, of: world.last.id)
        try world.advance(hours: 30)
        #expect(world[id].status.name == "incomplete" && world.attempts.isEmpty)
        try world.report(.failed(isFinal: false, needsAuthentication: false), of: world.last.id)
        try world.advance()
        #expect(world[id].status.name == "incomplete_expired" && world.last.voidedAt != nil)
        #expect(world.payments[world.last.id]?.state == .canceled)
    }

    @Test(
        "a failure with error_if_incomplete leaves nothing",
        arguments: [World.Issuer.declines, .challenges])
    func withdrawn(issuer: World.Issuer) throws {
        try world.updateCustomer { $0.balance = -100 }
        try world.addItem(700)
        (world.issuer, world.events) = (issuer, [])
        let id = try world.subscribe(world.price(1000)) {
            ($0.payment, $0.discounts) = (.errorIfIncomplete, [world.code()])
        }
        try world.advance()
        #expect(world[id].visibility == .withdrawn && world.last.status == .deleted)
        #expect(world.billing.balance == -100 && world.pending == [700])
        #expect(world.billing.subscriptions.isEmpty && world.billing.invoices.isEmpty)
        #expect((world.all() as [Coupon]).map(\.redemptionCount) == [0])
        #expect((world.all() as [PromotionCode]).map(\.redemptionCount) == [0])
        #expect(Set(world.told()) == ["customer.updated", "promotion_code.updated"])
    }

    @Test(
        "an update with error_if_incomplete takes effect with its payment",
        arguments: [true, false])
    func tentativeUpdate(isPaid: Bool) throws {
        let (low, high) = (world.price(1000), world.price(2000))
        let id = try world.subscribe(low)
        (world.issuer, world.events) = (.isSilent, [])
        try world.swap(id, to: high, .alwaysInvoice, payment: .errorIfIncomplete)
        #expect(world[id].items[0].price == low && world.told().isEmpty)
        #expect(try refusal { try world.swap(id, to: high) }.kind == .busy)
        try world.report(
            isPaid ? .succeeded(amount: 1000) : .failed(isFinal: false, needsAuthentication: false),
            of: world.last.id)
        #expect(world[id].items[0].price == (isPaid ? high : low))
        #expect(world[id].status == .active && world.pending.isEmpty && !world[id].isWaiting)
        #expect(world.told().first == (isPaid ? "customer.subscription.updated" : nil))
    }

    @Test("a trial warns three days ahead, and is then billed")
    func trial() throws {
        let id = try world.subscribe(world.price(1000)) { $0.trialDays = 14 }
        #expect(world[id].status == .trialing && world.last.paidAt != nil)
        world.events = []
        try world.advance(days: 11)
        #expect(world.told() == ["invoice.upcoming", "customer.subscription.trial_will_end"])
        try world.advance(days: 3, hours: 1)
        #expect(world[id].status == .active && world.last.amountPaid == 1000)
        #expect(world[id].period == Period(start: date("2026-04-15"), end: date("2026-05-15")))
    }

    @Test(
        "a trial without a card ends as its settings say",
        arguments: zip(Subscription.TrialEnding.allCases, ["past_due", "paused", "canceled"]))
    func trialWithoutCard(ending: Subscription.TrialEnding, status: String) throws {
        let world = World(hasCard: false)
        let id = try world.subscribe(world.price(1000)) {
            ($0.trialDays, $0.trialEnding) = (5, ending)
        }
        #expect(world[id].pendingSetup != nil)
        try world.advance(days: 6)
        #expect(world[id].status.name == status)
        guard ending == .pause else { return }
        try world.advance(days: 100)
        world.attachCard()
        var update = SubscriptionUpdate()
        update.anchor = .now
        try world.run(.resumeSubscription(id, update))
        #expect(world[id].status == .active && world[id].period.start == world.now)
        #expect(world.invoices.map(\.amountPaid) == [0, 1000])
        #expect(world.told().contains("customer.subscription.resumed"))
    }

    @Test("a trial's start credits the period, and its end bills at once")
    func trialByUpdate() throws {
        let id = try world.subscribe(world.price(3000))
        try world.advance(days: 10)
        try world.update(id) { $0.trialEnd = .at(date("2026-06-01")) }
        #expect(world[id].status == .trialing && world.billing.balance == -2000)
        try world.swap(id, to: world.price(5000), .alwaysInvoice)
        #expect(world.invoices.count == 2)
        try world.update(id) { $0.trialEnd = .now }
        #expect(world[id].status == .active && world[id].anchor == world.now)
        #expect(world.last.total == 5000 && world.last.amountPaid == 3000)
    }

    @Test("free to paid bills at once in classic mode", arguments: Subscription.Mode.allCases)
    func freeToPaid(mode: Subscription.Mode) throws {
        let id = try world.subscribe(world.price(0), mode: mode)
        try world.advance(days: 15)
        try world.swap(id, to: world.price(1000))
        #expect(world.invoices.map(\.total) == (mode == .classic ? [0, 1000] : [0]))
    }

    @Test(
        "retries come on the merchant's days, and then its last resort",
        arguments: zip(BillingSettings.LastResort.allCases, ["canceled", "unpaid", "past_due"]))
    func dunning(resort: BillingSettings.LastResort, status: String) throws {
        world.settings.lastResort = resort
        let id = try renewed(by: .declines)
        #expect(world[id].status == .pastDue && world.billing.isDelinquent)
        try world.advance(days: 1)
        try world.pay(world.last.id)
        try world.advance(days: 20)
        let days = world.attempts.dropFirst().map { CivilTime($0.at).day }
        #expect(days == [1, 2, 4, 9, 16] && world.last.attemptCount == 4)
        #expect(world[id].status.name == status && world.last.status == .open)
        #expect(world.last.collection == .none && !world.last.autoAdvance)
    }

    @Test("an unpaid subscription keeps drafts, until its latest invoice is paid")
    func unpaid() throws {
        world.settings.lastResort = .markUnpaid
        let id = try renewed(by: .declines)
        try world.advance(days: 65)
        #expect(world.invoices.map(\.status.name) == ["paid", "open", "draft", "draft"])
        world.issuer = .approves
        try world.pay(world.invoices[1].id)
        #expect(world[id].status == .unpaid)
        try world.pay(world.last.id)
        #expect(world[id].status == .active && !world.billing.isDelinquent)
    }

    @Test(
        "a final decline, or a challenge, waits for another card",
        arguments: [World.Issuer.declinesFinally, .challenges])
    func anotherCard(issuer: World.Issuer) throws {
        let id = try renewed(by: issuer)
        #expect(world.told().contains("invoice.payment_action_required") == (issuer == .challenges))
        world.issuer = .approves
        try world.advance(days: 4)
        #expect(world.attempts.count == 2 && world.last.attemptCount == 2)
        #expect(world[id].status == .pastDue)
        world.attachCard()
        try world.advance(days: 4)
        #expect(world[id].status == .active && world.last.attemptCount == 3)
    }

    @Test("a first attempt that is declined for want of a challenge counts")
    func declinedFirstAttempt() throws {
        let id = try world.draft(1000)
        try world.give(.command(.payInvoice(id, InvoiceAttempt())))
        var progress = CollectionProgress(.challenged(isPending: false), version: 2)
        (progress.isDirected, progress.chargeNumber) = (true, 0)
        try world.give(.payment(id, progress))
        #expect(world[id].attemptCount == 1)
        #expect(
            world.told().suffix(2) == ["invoice.payment_failed", "invoice.payment_action_required"])
    }

    @Test("an expired challenge counts once")
    func expiredChallenge() throws {
        _ = try renewed(by: .challenges)
        try world.report(.failed(isFinal: true, needsAuthentication: false), of: world.last.id)
        #expect(world.last.attemptCount == 1 && world.last.failureCount == 1)
    }

    @Test("an attempt that reaches no issuer never counts")
    func unreachable() throws {
        let id = try renewed(by: .isUnreachable)
        try world.advance(hours: 1)
        #expect(world.last.attemptCount == 0 && world[id].status == .active)
        world.now = world.now.advanced(byMilliseconds: 3 * 86_400_000)
        try world.advance()
        #expect(world.last.attemptCount == 0 && world[id].status == .active)
        #expect(world.last.awaitsOperator)
    }

    @Test("nothing happens to an invoice while its outcome is unknown")
    func unknown() throws {
        let id = try renewed(by: .isSilent)
        let invoice = world.last.id
        let commands: [BillingCommand] = [
            .payInvoice(invoice, InvoiceAttempt()), .payOutOfBand(invoice), .voidInvoice(invoice),
            .markUncollectible(invoice),
        ]
        for command in commands { #expect(try refusal { try world.run(command) }.kind == .busy) }
        world.now = date("2026-06-03")
        try world.advance(hours: 2)
        #expect(world.attempts.count == 2 && world.invoices.count == 2)
        world.issuer = .approves
        try world.succeed(invoice)
        try world.advance(hours: 1)
        #expect(world[id].period.start == date("2026-06-01") && world.last.paidAt != nil)
    }

    @Test("a debit makes a subscription active, and its failure past due")
    func debit() throws {
        world.issuer = .debits
        let id = try world.subscribe(world.price(1000))
        #expect(world[id].status == .active && !world.last.awaitsAnswer)
        try world.advance(days: 3)
        try world.report(.failed(isFinal: false, needsAuthentication: false), of: world.last.id)
        #expect(world[id].status == .pastDue)
    }

    @Test("three lost days are billed in order, up to a cancellation")
    func catchUp() throws {
        let id = try world.subscribe(world.price(1000, per: .day)) {
            $0.cancelAt = .set(.at(date("2026-04-04").advanced(byMilliseconds: 12 * 3_600_000)))
        }
        world.now = date("2026-04-06")
        try world.advance()
        #expect(world.attempts.map(\.plan.invoice) == world.invoices.map(\.id))
        #expect(world.invoices.map(\.amountPaid) == [1000, 1000, 1000, 500])
        #expect(world[id].status.ended == world[id].cancellation?.at)
    }

    @Test("an update that overtakes a late timer changes the new period")
    func lateTimer() throws {
        let id = try world.subscribe(world.price(3100))
        world.now = date("2026-05-02")
        try world.swap(id, to: world.price(6200))
        #expect(world.last.amounts == [3100] && world.pending == [-3000, 6000])
    }

    @Test("a cancellation stops collection, and removes pending prorations")
    func cancelNow() throws {
        let id = try renewed(by: .declines)
        try world.swap(id, to: world.price(2000))
        try world.cancel(id)
        #expect(world.told().contains("customer.subscription.deleted") && world.pending.isEmpty)
        try world.advance(days: 90)
        #expect(world.attempts.count == 2 && world.invoices.count == 2)
        try world.update(id) { $0.comment = .set("too dear") }
        #expect(
            try refusal { try world.update(id) { $0.cancelsAtPeriodEnd = false } }.kind == .invalid)
        #expect(try refusal { try world.cancel(id) }.kind == .missing)
    }

    @Test("a cancellation can credit the unused time on a last invoice")
    func cancelWithCredit() throws {
        let id = try world.subscribe(world.price(3000))
        try world.advance(days: 10)
        try world.cancel(id, prorates: true, invoicesNow: true)
        try world.advance(hours: 1)
        #expect(world.last.total == -2000 && world.billing.balance == -2000)
    }

    @Test("a payer who raises the price unbilled gets no credit for it")
    func cancelByPayer() throws {
        let id = try world.subscribe(world.price(3000), mode: .classic)
        try world.advance(days: 10)
        try world.swap(id, to: world.price(90000), .none)
        var end = SubscriptionEnd()
        (end.prorates, end.invoicesNow, end.creditsOnlyBilled) = (true, true, true)
        try world.run(.cancelSubscription(id, end))
        try world.advance(hours: 1)
        #expect(world.billing.balance == -2000)
    }

    @Test("a cancellation at the period's end collects pending prorations")
    func cancelAtEnd() throws {
        let id = try world.subscribe(world.price(1000))
        try world.advance(days: 15)
        try world.swap(id, to: world.price(2000))
        try world.update(id) { $0.cancelsAtPeriodEnd = true }
        try world.advance(days: 60)
        #expect(world[id].status == .canceled(at: date("2026-05-01")))
        #expect(world.invoices.map(\.amountPaid) == [1000, 500])
    }

    @Test(
        "a paused collection keeps, writes off or voids invoices, until it resumes",
        arguments: zip(
            Subscription.CollectionPause.Behavior.allCases, ["draft", "uncollectible", "void"]))
    func pause(behavior: Subscription.CollectionPause.Behavior, status: String) throws {
        let id = try world.subscribe(world.price(1000))
        var pause = Subscription.CollectionPause(behavior: behavior)
        pause.resumes = date("2026-05-20")
        try world.update(id) { $0.collectionPause = .set(pause) }
        try world.advance(to: date("2026-06-02"))
        #expect(world.invoices.map(\.status.name) == ["paid", status, "paid"])
        #expect(world[id].status == .active && world[id].collectionPause == nil)
    }

    @Test("an invoice moves only as its diagram says")
    func invoiceTable() throws {
        let moves: [(String, (InvoiceID) -> BillingCommand)] = [
            ("deleted", { .deleteInvoice($0) }),
            ("open", { .finalizeInvoice($0, autoAdvance: nil) }),
            ("paid", { .payInvoice($0, InvoiceAttempt()) }), ("void", { .voidInvoice($0) }),
            ("uncollectible", { .markUncollectible($0) }),
        ]
        let table: [(path: [Int], next: [String])] = [
            ([], ["deleted", "open", "paid"]), ([1], ["paid", "void", "uncollectible"]),
            ([1, 4], ["paid", "void"]), ([2], []), ([1, 3], []), ([0], []),
        ]
        for (path, next) in table {
            for (name, command) in moves {
                let id = try world.draft(1000)
                for place in path { try world.run(moves[place].1(id)) }
                #expect(((try? world.run(command(id))) != nil) == next.contains(name))
                let status = world[id].status == .deleted ? "deleted" : world[id].status.name
                #expect(status == name || !next.contains(name))
            }
        }
    }

    @Test("a draft follows its items, and finalization fixes it")
    func items() throws {
        let id = try world.draft(1000)
        let item = try world.addItem(200, to: id)
        var update = InvoiceItemUpdate()
        update.quantity = 3
        try world.run(.updateItem(item, update))
        #expect(world[id].amounts == [1000, 600])
        let first = InvoiceLineID(invoice: id, number: 0)
        try world.run(.changeLines(id, [.remove(first, deletesItem: false)], .none))
        #expect(world[id].amounts == [600] && world.pending == [1000])
        try world.finalize(id)
        #expect(try refusal { try world.run(.deleteItem(item)) }.code == "invoice_not_editable")
        #expect(try refusal { try world.addItem(1, to: id) }.code == "invoice_not_editable")
    }

    @Test("money for a void invoice goes to the balance, once")
    func overpaid() throws {
        let id = try world.draft(1000)
        try world.finalize(id)
        try world.run(.voidInvoice(id))
        try world.succeed(id)
        try world.succeed(id)
        #expect(world.billing.balance == -1000 && world[id].voidedAt != nil)
    }

    @Test("on a test clock only the clock takes steps")
    func testClock() throws {
        var clock = TestClock(
            id: TestClockID(stem: world.stem()), owner: world.owner, created: world.now,
            frozen: date("2030-01-01"))
        world.insert(.testClock(clock))
        var details = try #require(world.customer.details)
        details.billing.testClock = clock.id
        world.insert(.customer(world.customer.with(details)))
        let id = try world.subscribe(world.price(1000))
        let (row, end) = (RecordID(.subscription, id.stem), date("2030-02-01"))
        try world.give(.due(row, until: date("2030-01-25")))
        #expect(world.events.last == .invoiceUpcoming)
        #expect(world[id].due == nil && BillingEngine.nextStep(of: .subscription(world[id])) == end)
        #expect(world[id].created < world.last.created && world.last.paidAt == clock.frozen)
        #expect(try world.give(.due(row, until: date("2030-01-31"))).facts.isEmpty)
        try world.give(.due(row, until: date("2030-03-01")))
        #expect(world.last.created == end && world.last.due == nil)
        clock.status = .advancing(target: end)
        world.insert(.testClock(clock))
        #expect(try refusal { try world.cancel(id) }.message.hasPrefix("Test clock advancement"))
    }
}
