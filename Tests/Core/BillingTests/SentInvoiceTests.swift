import Billing
import Payments
import Primitives
import Records
import Testing

struct SentInvoiceTests {
    private let world = World.selling(to: "DE")

    private func terms(days: Int?) -> InvoicingUpdate {
        var terms = InvoicingUpdate()
        (terms.method, terms.daysUntilDue) = (.sendInvoice, days)
        return terms
    }

    private func subscribe(days: Int) throws -> SubscriptionID {
        try world.subscribe(world.price(1000)) { $0.invoicing = terms(days: days) }
    }

    @Test func aSubscriptionIsActiveUntilTheDueDate() throws {
        let id = try subscribe(days: 14)
        #expect(world[id].status == .active && world.last.status == .draft)
        world.events = []
        try world.advance(days: 14, seconds: -1)
        #expect(world.told() == ["invoice.finalized", "invoice.sent"])
        try world.advance(days: 5)
        #expect(
            world.told() == [
                "customer.updated", "customer.subscription.updated", "invoice.overdue",
            ])
        #expect(world[id].status == .pastDue && world.attempts.isEmpty)
        try world.succeed(world.last.id)
        #expect(world[id].status == .active && !world.billing.isDelinquent)
    }

    @Test func anInvoiceThatIsNotDueYetHoldsNothingBack() throws {
        let id = try subscribe(days: 75)
        try world.advance(days: 76)
        #expect(world.invoices.count == 3 && world[id].status == .pastDue)
        try world.run(.payOutOfBand(world.invoices[0].id))
        #expect(world[id].status == .active)
    }

    @Test(arguments: [nil, "2026-04-20"])
    func afterAnOutageNoRenewalOvertakesTheFirstInvoice(anchor: String?) throws {
        let id = try world.subscribe(world.price(1000)) {
            $0.invoicing = terms(days: 14)
            if let anchor { $0.anchor = .at(date(anchor)) }
        }
        world.now = date("2026-06-10")
        try world.step(RecordID(.subscription, id.stem))
        try world.step(RecordID(.invoice, world.last.id.stem))
        #expect(world.invoices.map(\.status) == [.draft, .draft])
        try world.advance(seconds: 1)
        #expect(world.invoices.map { $0.sending?.count } == [1, 1, 1])
    }

    @Test func theFirstDraftDoesNotDelayTheEndOfAShortTrial() throws {
        let end = world.now.advanced(byMilliseconds: 600_000)
        let id = try world.subscribe(world.price(1000)) {
            ($0.invoicing, $0.trialEnd) = (terms(days: 14), .at(end))
        }
        try world.advance(seconds: 600)
        #expect(world[id].status == .active)
        try world.advance(seconds: 3600)
        #expect(world.invoices.map(\.status.name) == ["paid", "open"])
        // The trial's invoice bills nothing, so it is not sent.
        #expect(world.invoices.map { $0.sending?.count } == [0, 1])
    }

    @Test func aPlannedEndInItsFirstHourSendsTheFirstInvoice() throws {
        let end = world.now.advanced(byMilliseconds: 1_800_000)
        _ = try world.subscribe(world.price(1_000_000)) {
            ($0.invoicing, $0.cancelAt) = (terms(days: 14), .set(.at(end)))
        }
        try world.advance(days: 1)
        #expect(world.invoices.map { $0.sending?.count } == [1])
    }

    @Test func aCancellationAfterAnOutageSendsAllMissedPeriodsInOrder() throws {
        let id = try subscribe(days: 14)
        world.now = date("2026-06-10")
        try world.cancel(id)
        for invoice in world.invoices.dropFirst().reversed() {
            try world.step(RecordID(.invoice, invoice.id.stem))
        }
        #expect(world.invoices.map(\.status) == [.draft, .draft, .draft])
        try world.advance(seconds: 1)
        #expect(world.invoices.map { $0.sending?.count } == [1, 1, 1])
    }

    @Test func aCancellationInItsFirstHourSendsNothing() throws {
        try world.cancel(subscribe(days: 14))
        try world.advance(days: 1)
        #expect(world.invoices.map(\.status) == [.draft])
    }

    @Test(arguments: [World.Issuer.declines, .isUnreachable, .challenges])
    func nothingChargesItAgain(issuer: World.Issuer) throws {
        world.settings.retryDays = []
        let subscription = try subscribe(days: 14)
        try world.advance(days: 1)
        let id = world.last.id
        world.issuer = issuer
        try world.pay(id)
        #expect(world[subscription].status == .active)
        world.issuer = .approves
        try world.advance(days: 14)
        try world.update(subscription) { $0.defaultMethod = .set(world.attachCard()) }
        try world.give(.keyChecked(id, isNew: true))
        try world.advance(days: 1)
        for isOn in [false, true] { try world.edit(id) { $0.autoAdvance = isOn } }
        try world.advance(days: 60)
        #expect(world.attempts.count == 1 && world[id].sending?.count == 1)
        #expect(world[subscription].status == .pastDue)
    }

    @Test func aDebitUnderWayIsNotOverdue() throws {
        let id = try world.draft(1000) { $0.invoicing = terms(days: 1) }
        world.issuer = .debits
        try world.pay(id)
        try world.advance(days: 3)
        #expect(!world.events.contains(.invoiceOverdue))
        try world.report(.failed(isFinal: false, needsAuthentication: false), of: id)
        try world.advance(seconds: 1)
        #expect(world.events.last == .invoiceOverdue)
    }

    @Test func refusals() throws {
        let id = try world.draft(1000)
        #expect(try refusal { try world.run(.sendInvoice(id)) }.message.contains("send_invoice"))
        #expect(
            try refusal { try world.edit(id) { $0.invoicing.daysUntilDue = 3 } }.param
                == "days_until_due")
        #expect(
            try refusal { try world.edit(id) { $0.invoicing = terms(days: nil) } }.code
                == "parameter_missing")
        try world.edit(id) { $0.invoicing = terms(days: 3) }
        for _ in 0..<InvoiceSending.countMax { try world.run(.sendInvoice(id)) }
        #expect(try refusal { try world.run(.sendInvoice(id)) }.message.contains("52"))
        let change = try refusal {
            try world.edit(id) { $0.invoicing.method = .chargeAutomatically }
        }
        #expect(change.code == "invoice_not_editable")
        world.editCustomer { $0.contact.email = nil }
        #expect(try refusal { try subscribe(days: 3) }.message.contains("email"))
    }
}
