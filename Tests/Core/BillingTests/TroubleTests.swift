import Billing
import Payments
import Primitives
import Records
import Testing

@Suite("Bad input, bounds and restores")
struct TroubleTests {
    let world = World()

    private func message(_ change: (inout SubscriptionUpdate) -> Void) throws -> String {
        try refusal { try world.subscribe(world.price(1000), with: change) }.message
    }

    @Test("a price has to fit its subscription")
    func prices() throws {
        let add = { (price: Price) in try message { $0.items.append(ItemChange(price: price)) } }
        #expect(
            try add(world.price(1000, in: "eur")).hasPrefix(
                "The price specified only supports `eur`"))
        #expect(try add(world.price(1000, per: .year)).contains("same `recurring.interval`"))
        #expect(try add(world.price(1000, per: nil)).contains("`type=one_time`"))
        #expect(try message { $0.items += $0.items }.hasPrefix("Cannot add multiple"))
        let id = try world.subscribe(world.price(1000))
        let euros = world.price(1000, in: "eur")
        #expect(try refusal { try world.swap(id, to: euros) }.param == "items")
        #expect(try refusal { try world.subscribe(euros) }.message.hasPrefix("You cannot combine"))
    }

    @Test("a quantity or a total that overflows is refused")
    func overflow() throws {
        for quantity in [-1, Int64.max] {
            #expect(try message { $0.items[0].quantity = quantity }.hasPrefix("The quantity must"))
        }
        let largest = world.price(Money.chargeMaximum)
        let tooLarge = "Amount must be no more than $9,999,999,999.99"
        #expect(
            try message {
                $0.items = [ItemChange(price: largest, quantity: BillingBounds.quantityMax)]
            } == tooLarge)
        #expect(try message { $0.items.append(ItemChange(price: largest)) } == tooLarge)
        // Neither a trial nor a discount may hide a renewal that cannot be charged.
        #expect(
            try message {
                ($0.items, $0.taxRates) = ([ItemChange(price: largest)], [world.tax(percent: 1)])
                ($0.trialDays, $0.discounts) = (7, [world.coupon(percent: 100, .once)])
            } == tooLarge)
        #expect(try refusal { try world.addItem(.min) }.code == "amount_too_large")
    }

    @Test("times in the past, or too far ahead, are refused")
    func times() throws {
        let past = BillingTime.at(date("2026-03-31"))
        let sentence = "Invalid timestamp: must be an integer Unix timestamp in the future."
        #expect(try message { $0.anchor = past } == sentence)
        #expect(try message { $0.trialEnd = past } == sentence)
        #expect(try message { $0.cancelAt = .set(past) } == sentence)
        #expect(
            try message { $0.anchor = .at(date("2026-05-02")) }.contains("natural billing date"))
        #expect(try message { $0.trialDays = 731 }.contains("730"))
    }

    @Test("a coupon that has expired or is used up is refused")
    func coupons() throws {
        let expired = world.coupon(off: 1) { $0.redeemBy = date("2026-03-31") }
        #expect(try message { $0.discounts = [expired] }.contains("is expired"))
        let single = world.coupon(off: 1) { $0.redemptionCountMax = 1 }
        try world.subscribe(world.price(1000)) { $0.discounts = [single] }
        #expect(try message { $0.discounts = [single] }.contains("is used up"))
        let codes = [
            world.code { $0.isActive = false }, world.code { $0.isForFirstPurchase = true },
            world.code { $0.customer = CustomerID(stem: world.stem()) },
            world.code { $0.minimumAmount = Money(minorUnits: 1001, currency: world.currency) },
        ]
        for code in codes {
            #expect(try message { $0.discounts = [code] }.hasPrefix("This promotion code cannot"))
        }
    }

    @Test("a customer without a card cannot subscribe")
    func noCard() throws {
        world.detachCards()
        #expect(try refusal { try world.subscribe(world.price(1000)) }.code == "resource_missing")
    }

    @Test("the subscription's card precedes the customer's, and a detached one fails")
    func cards() throws {
        let own = world.attachCard()
        world.attachCard()
        let id = try world.subscribe(world.price(1000)) { $0.defaultMethod = .set(own) }
        #expect(world.attempts.map(\.plan.method) == [own])
        try world.advance(days: 30)
        world.detachCards()
        try world.advance(hours: 1)
        #expect(world[id].status == .pastDue && world.attempts.count == 1)
        #expect(world.told().last == "invoice.payment_failed")
    }

    @Test("a deleted or erased customer is not charged", arguments: [true, false])
    func deleted(isTold: Bool) throws {
        let id = try world.subscribe(world.price(1000))
        world.issuer = .declines
        try world.advance(days: 31)
        let open = world.last.id
        _ = try world.draft(500) { $0.autoAdvance = true }
        if isTold {
            try world.deleteCustomer()
        } else {
            world.insert(.customer(world.customer.erased))
        }
        #expect((world[id].status.ended != nil) == isTold)
        try world.advance(days: 90)
        #expect(world[id].status.ended != nil && world.attempts.count == 2)
        #expect(world.invoices.map(\.status.name) == ["paid", "open", "draft"])
        #expect(try refusal { try world.pay(open) }.message.contains("has been deleted"))
        try world.run(.voidInvoice(open))
    }

    @Test("an incomplete subscription expires with its customer, and its invoice is void")
    func deletedWhileIncomplete() throws {
        world.issuer = .declines
        let id = try world.subscribe(world.price(1000))
        try world.deleteCustomer()
        #expect(world[id].status == .incompleteExpired(at: world.now))
        #expect(world.last.status.name == "void")
    }

    @Test("a renewal takes the items that fit, and leaves the others")
    func manyItems() throws {
        try world.subscribe(world.price(1000))
        for _ in 0..<260 { try world.addItem(1) }
        try world.advance(days: 31)
        #expect(world.last.lines.count == InvoiceLine.countMax && world.last.amountPaid == 1249)
        #expect(world.pending.count == 11)
    }

    @Test("large items do not outgrow an entry")
    func largeItems() throws {
        let id = try world.subscribe(world.price(1000))
        let text = String(repeating: "x", count: 500)
        let entries = (10..<60).map { MetadataEntry(key: "\($0)", value: text) }
        for _ in 0..<40 {
            try world.addItem(1) {
                $0.metadata = MetadataUpdate(clearsAll: false, entries: entries)
            }
        }
        world.now = world[id].period.end
        try world.advance(hours: 1)
        #expect(world.last.paidAt != nil && world.pending.count == 36)
        #expect(world.last.encoded.count * 6 < BillingBounds.decisionByteCountMax)
    }

    @Test("the end of a subscription fits an entry, apart from the invoices that it only stops")
    func manyOpenInvoices() throws {
        let id = try world.subscribe(world.price(1000))
        world.issuer = .declines
        try world.advance(days: 32)
        var (subscription, open) = (world[id], world.last)
        open.description = String(repeating: "x", count: 25_000)
        for _ in 0..<60 {
            let stem = world.stem()
            let copy = try Invoice(
                encoded: Array(open.encoded.replacing(open.id.stem.encoded, with: stem.encoded)))
            world.insert(.invoice(copy))
            subscription.invoices.append(copy.id)
        }
        world.insert(.subscription(subscription))
        let before = world.rows
        let decision = try world.give(.command(.cancelSubscription(id, SubscriptionEnd())))
        var together: [RecordKind] = []
        for case .store(let record, _) in decision.facts
        where !BillingEngine.onlyStops(record, after: record.id.flatMap { before[$0] }) {
            together.append(record.kind)
        }
        #expect(together == [.customer, .subscription])
        #expect(world.invoices.count == 62 && !world.invoices.contains { $0.autoAdvance })
    }

    @Test("an invoice whose stop a crash has lost is not charged", arguments: [true, false])
    func lostStop(isEdited: Bool) throws {
        let id = try world.subscribe(world.price(1000))
        world.issuer = .declines
        try world.advance(days: 32)
        let open = world.last
        try world.run(.cancelSubscription(id, SubscriptionEnd()))
        world.insert(.invoice(open))
        if isEdited { try world.run(.updateInvoice(open.id, InvoiceUpdate())) }
        try world.advance(days: 30)
        #expect(open.autoAdvance && !world.last.autoAdvance)
        #expect(world.last.attemptCount == open.attemptCount)
    }

    @Test(
        "a running attempt whose stop a crash has lost is the last",
        arguments: ["nothing", "edit", "early step", "timer", "debit"],
        [World.Issuer.declines, .isUnreachable, .approves])
    func lostStopOfAttempt(meanwhile: String, issuer: World.Issuer) throws {
        let id = try world.subscribe(world.price(1000))
        world.issuer = .isSilent
        try world.advance(days: 30, hours: 1)
        let running = world.last
        try #require(running.autoAdvance && running.awaitsAnswer)
        try world.cancel(id)
        world.insert(.invoice(running))
        switch meanwhile {
        case "edit": try world.run(.updateInvoice(running.id, InvoiceUpdate()))
        case "early step": try world.step(RecordID(.invoice, running.id.stem))
        case "timer": try world.advance(hours: 1)
        case "debit": try world.report(.debiting, of: running.id)
        default: break
        }
        world.issuer = issuer
        try world.report(
            issuer == .approves
                ? .succeeded(amount: 1000) : .failed(isFinal: false, needsAuthentication: false),
            of: running.id)
        #expect(!world.last.autoAdvance && world.billing.invoices.isEmpty)
        try world.advance(days: 30)
        #expect(world.attempts.count == 2)
        #expect(world.last.amountPaid == (issuer == .approves ? 1000 : 0))
    }

    @Test("a requested attempt whose stop a crash has lost is not made", arguments: [true, false])
    func lostStopOfRequest(isEdited: Bool) throws {
        let id = try world.subscribe(world.price(1000))
        world.issuer = .declines
        try world.advance(days: 31)
        var requested = world.last
        (requested.interrupted, requested.due) = (requested.collection, world.now)
        requested.collection = .requested(InvoiceAttempt())
        try world.cancel(id)
        world.insert(.invoice(requested))
        if isEdited { try world.run(.updateInvoice(requested.id, InvoiceUpdate())) }
        try world.advance(days: 30)
        #expect(world.attempts.count == 2 && !world.last.autoAdvance)
    }

    @Test("a renewal beyond the largest charge leaves the rest in the balance")
    func largeTotal() throws {
        try world.subscribe(world.price(1000))
        try world.addItem(Money.chargeMaximum)
        try world.advance(days: 31)
        #expect(world.last.amountPaid == Money.chargeMaximum && world.billing.balance == 1000)
        #expect(world.transactions.map(\.reason) == [.invoiceTooLarge])
    }

    @Test("a balance is never applied to another currency, and no credit is lost")
    func twoCurrencies() throws {
        let dollars = try world.draft(-500)
        world.currency = try #require(Currency(code: "eur"))
        try world.run(
            .adjustBalance(
                world.customerID, amount: Money(minorUnits: -70, currency: world.currency),
                description: nil, []))
        try world.finalize(dollars)
        #expect(world.billing.balance == -70 && world.pending == [-500])
    }

    @Test("lost rows stop no renewal")
    func lostRows() throws {
        let id = try world.subscribe(world.price(1000))
        try world.advance(days: 30)
        try world.addItem(5)
        world.rows = world.rows.filter {
            ![.invoice, .invoiceItem, .product, .price].contains($0.key.kind)
        }
        try world.advance(days: 32)
        #expect(world.invoices.map(\.amountPaid) == [1000] && world.billing.pendingItems.isEmpty)
        #expect(world[id].period.start == date("2026-06-01"))
    }

    @Test("a key gives the same ids after a restore, and others when it is used again")
    func ids() throws {
        let new = world.creation([world.price(1000)]) { $0.trialDays = 5 }
        let before = world.rows
        world.key = [1]
        let first = try world.subscribe(new)
        world.rows = before
        #expect(try world.subscribe(new) == first)
        #expect(try Set((0..<5).map { _ in try world.subscribe(new) } + [first]).count == 6)
    }

    @Test("a cancellation that outlives a restore stops an older invoice")
    func carriedCancellation() throws {
        let id = try world.subscribe(world.price(1000))
        try world.advance(days: 30)
        let before = world.rows
        try world.cancel(id)
        let canceled = world[id]
        world.rows = before
        world.insert(.subscription(canceled))
        try world.advance(days: 40)
        #expect(world.attempts.count == 1 && world.last.status == .draft)
    }

    @Test("a held invoice is charged only on request, and holds no later period")
    func held() throws {
        try world.subscribe(world.price(1000))
        try world.advance(days: 30)
        let id = world.last.id
        try world.give(.hold(id))
        try world.advance(days: 32)
        #expect(
            world[id].collection == .held && world.invoices.map(\.amountPaid) == [1000, 0, 1000])
        world.issuer = .declines
        try world.pay(id)
        #expect(world[id].collection == .held)
        world.issuer = .approves
        try world.pay(id)
        #expect(world[id].amountPaid == 1000)
    }

    @Test("an invoice whose payment is canceled is held, and can be voided")
    func canceledPayment() throws {
        let subscription = try world.subscribe(world.price(1000))
        world.issuer = .isSilent
        try world.advance(days: 30, hours: 1)
        let id = world.last.id
        try world.report(.canceled, of: id)
        #expect(world[id].collection == .held && world[subscription].status == .pastDue)
        for isWrittenOff in [false, true] {
            if isWrittenOff { try world.run(.markUncollectible(id)) }
            try world.give(.command(.payInvoice(id, InvoiceAttempt())))
            try world.report(.canceled, of: id)
            #expect(world[id].collection == (isWrittenOff ? .none : .held))
        }
        try world.run(.voidInvoice(id))
        #expect(world[id].voidedAt != nil && world[subscription].status == .active)
    }

    @Test("a last decline leaves a tentative invoice and its coupon to their own step")
    func lastDeclineBesideChange() throws {
        let id = try world.subscribe(world.price(1000))
        (world.issuer, world.settings.retryDays) = (.isSilent, [])
        try world.advance(days: 30, hours: 1)
        let renewal = world.last.id
        var update = SubscriptionUpdate()
        update.items = [ItemChange(world.item(of: id), quantity: 5)]
        (update.proration, update.payment) = (.alwaysInvoice, .errorIfIncomplete)
        update.discounts = [world.coupon(percent: 10)]
        try world.give(.command(.updateSubscription(id, update)))
        try world.report(.failed(isFinal: false, needsAuthentication: false), of: renewal)
        #expect(world[id].status.ended != nil)
        #expect((world.all() as [Coupon]).map(\.redemptionCount) == [1])
        try world.advance()
        #expect(world.last.status == .deleted && world.attempts.count == 2)
        #expect((world.all() as [Coupon]).map(\.redemptionCount) == [0])
    }

    @Test(
        "a cancellation credits no renewal that it keeps from being charged",
        arguments: [Subscription.Mode.classic, .flexible], [0, 1] as [Int64])
    func creditOfDraft(mode: Subscription.Mode, hours: Int64) throws {
        let id = try world.subscribe(world.price(7440), mode: mode)
        try world.advance(days: 30, hours: hours)
        try world.cancel(id, prorates: true, invoicesNow: true)
        try world.advance(days: 1)
        #expect(world.attempts.count == (hours == 0 ? 1 : 2))
        #expect(world.billing.balance == (hours == 0 ? 0 : -7430))
    }

    @Test("an adopted payment pays an invoice once", arguments: [true, false])
    func adopted(isDraft: Bool) throws {
        let id = try world.draft(1000)
        if !isDraft { try world.finalize(id) }
        let payment = PaymentID(stem: world.stem())
        for _ in 0..<2 { try world.give(.adopt(id, payment, amount: 1200)) }
        try world.advance()
        #expect(world[id].payment == payment && world[id].amountPaid == 1200)
        #expect(world[id].amountOverpaid == 200 && world[id].collection == .none)
        #expect(world.billing.balance == 0)
        #expect(world.payments[id]?.state == (isDraft ? nil : .canceled))
    }

    @Test("an adopted payment ends the attempt that was its duplicate", arguments: [false, true])
    func adoptedDuringAttempt(wasCredited: Bool) throws {
        let id = try world.draft(1000)
        try world.finalize(id)
        let payment = PaymentID(stem: world.stem())
        try world.report(.pending, of: id)
        if wasCredited {
            // As release 0.4.0 has left it.
            var running = world[id]
            running.status = .void(at: world.now)
            world.rows[RecordID(.invoice, id.stem)] = .invoice(running)
            try world.give(.adopt(id, payment, amount: 1000))
            running = world[id]
            running.status = .open
            world.rows[RecordID(.invoice, id.stem)] = .invoice(running)
            #expect(world.billing.balance == -1000)
        }
        try world.give(.adopt(id, payment, amount: 1000))
        try world.report(.canceled, of: id)
        #expect(world[id].amountPaid == 1000 && world[id].amountOverpaid == 0)
        #expect(world.billing.balance == 0 && world[id].collection == .none)
    }

    @Test("an adopted charge forgives no debt that only the copy has put on its invoice")
    func adoptedBesideDebt() throws {
        world.restored = world.now
        _ = try world.subscribe(world.price(1000))
        let (first, payment) = (world.last.id, try #require(world.last.payment))
        try world.give(.recount(first, payment, amount: 0))
        let id = try world.draft(1000)
        try world.finalize(id)
        #expect(world[id].amountDue == 2000)
        try world.report(.succeeded(amount: 1000), of: id)
        try world.give(.recount(first, payment, amount: 1000))
        #expect(world.billing.balance == 0)
    }

    @Test("a debt that another adopted charge has collected is gone", arguments: [false, true])
    func debtOnOtherInvoice(isReversed: Bool) throws {
        world.restored = world.now
        _ = try world.subscribe(world.price(1000))
        try world.give(.recount(world.last.id, #require(world.last.payment), amount: 0))
        var charges: [(InvoiceID, Int64)] = []
        for amount: Int64 in [700, 1700] {
            let id = try world.draft(700)
            try world.finalize(id)
            try world.report(.pending, of: id)
            charges.append((id, amount))
        }
        if isReversed { charges.reverse() }
        for (id, amount) in charges { try world.report(.succeeded(amount: amount), of: id) }
        #expect(world.billing.balance == 0)
    }

    @Test(
        "an adopted excess pays a debt once, whatever its amount and their order",
        arguments: [400, 1000, 1300] as [Int64],
        ["debt restore lost own", "debt restore own lost", "restore lost debt own"])
    func excess(amount: Int64, order: String) throws {
        _ = try world.subscribe(world.price(1000))
        let (first, payment) = (world.last.id, try #require(world.last.payment))
        let (lost, own) = (try world.draft(700), try world.draft(500))
        try world.finalize(lost)
        for step in order.split(separator: " ") {
            switch step {
            case "debt": try world.give(.recount(first, payment, amount: 0))
            case "restore": world.restored = world.now
            case "lost": try world.report(.succeeded(amount: 700 + amount), of: lost)
            default:
                try world.finalize(own)
                try world.report(.pending, of: own)
                try world.succeed(own)
            }
        }
        #expect(world[own].amountPaid + world.billing.balance == 500 + max(0, 1000 - amount))
    }

    @Test("an excess pays no debt that an adopted charge has paid, and none of a later time")
    func excessOfChange() throws {
        _ = try world.subscribe(world.price(1000))
        try world.give(.recount(world.last.id, #require(world.last.payment), amount: 0))
        world.restored = world.now
        for amount: Int64 in [1700, 900] {
            let id = try world.draft(700)
            try world.finalize(id)
            try world.report(.succeeded(amount: amount), of: id)
        }
        #expect(world.billing.balance == 0)
        try world.advance(days: 70)
        try world.give(.recount(world.last.id, #require(world.last.payment), amount: 0))
        #expect(world.billing.balance == 1000)
    }

    @Test("a debt from before the restore is not owed again", arguments: [false, true])
    func archivedDebt(wasRestoredBefore: Bool) throws {
        if wasRestoredBefore { world.restored = world.now }
        _ = try world.subscribe(world.price(1000))
        try world.give(.recount(world.last.id, #require(world.last.payment), amount: 0))
        var reader = ByteReader(world.billing.encoded)
        #expect(try CustomerBilling(from: &reader) == world.billing)
        try world.advance(days: 1)
        world.restored = world.now
        let id = try world.draft(700)
        try world.finalize(id)
        // A new debt is not the one that this invoice has taken.
        let other = try world.draft(300)
        try world.finalize(other)
        try world.succeed(other)
        try world.give(.recount(other, #require(world[other].payment), amount: 0))
        try world.report(.succeeded(amount: 700), of: id)
        #expect(world[id].amountDue == 1700 && world.billing.balance == 300)
    }

    @Test("a renewal whose lost hold has ended gets one second payment, which pays it")
    func endedHold() throws {
        _ = try world.subscribe(world.price(1000))
        world.issuer = .isUnreachable
        try world.advance(days: 30, hours: 2)
        let (id, first) = (world.last.id, world.last.payment)
        #expect(try world.give(.replacePayment(id)).payment != nil)
        #expect(try world.give(.replacePayment(id)).facts.isEmpty)
        world.issuer = .approves
        try world.advance(days: 1)
        #expect(world[id].amountPaid == 1000 && world[id].payment != first)
        #expect(world.attempts.last?.plan.payment == world[id].payment)
    }

    @Test("the invoices and payments of one night sort as their subscriptions do")
    func order() throws {
        let price = world.price(1000)
        for _ in 0..<8 { _ = try world.subscribe(price) }
        try world.advance(days: 32)
        let renewals = world.invoices.suffix(8)
        func places(by stem: (Invoice) -> IdentifierStem?) -> [String] {
            renewals.sorted { stem($0)?.text ?? "" < stem($1)?.text ?? "" }
                .compactMap { $0.subscription.map { String($0.stem.text.prefix(5)) } }
        }
        let expected = places { $0.subscription?.stem }
        #expect(Set(expected).count > 4)
        #expect(places { $0.id.stem } == expected && places { $0.payment?.stem } == expected)
    }
}
