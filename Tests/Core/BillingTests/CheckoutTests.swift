import Billing
import Payments
import Primitives
import Records
import Testing

@Suite("The subscription of a payment page")
struct CheckoutTests {
    let world = World()

    /// A session after its form, for one monthly price of 1000.
    private func session(
        _ change: (inout SubscriptionOrder) -> Void = { _ in }
    ) throws -> CheckoutSession {
        let price = world.price(1000)
        let payment = PaymentTerms(
            amount: Money(minorUnits: 1000, currency: world.currency), capture: .automatic,
            description: nil, receiptEmail: nil, statementDescriptor: nil,
            statementDescriptorSuffix: nil, metadata: [], details: .none)
        let item = LineItem(name: "Plan", unitAmount: 1000, quantity: 1)
        var terms = CheckoutTerms(.payment(payment, [item]), origin: "https://pay.example")
        var order = SubscriptionOrder(mode: .flexible)
        order.lines = [.init(price: price.id, recurring: price.recurring, taxRates: [])]
        change(&order)
        (terms.subscription, terms.customer) = (order, world.customerID)
        let quote = try world.run { context throws(BillingStop) in
            try CheckoutBilling.firstQuote(terms, in: context)
        }
        let agreement = SubscriptionOrder.Agreement(
            subscription: SubscriptionID(stem: world.stem()), invoice: InvoiceID(stem: world.stem())
        )
        let card = try #require((world.all() as [PaymentMethod]).first)
        return try CheckoutSession(
            id: SessionID(stem: world.stem()), owner: world.owner, created: world.now,
            expires: world.now.advanced(byMilliseconds: 86_400_000), link: nil,
            intent: world.stem(), terms: terms
        ).revised(quote, agreement).admitting(
            card.snapshot, form: "a", customer: world.customerID, isNew: false, at: world.now
        ).get()
    }

    @discardableResult
    private func subscribe(
        _ session: CheckoutSession, _ state: CollectionProgress.State?, at time: Timestamp? = nil
    ) throws -> Subscription {
        var start = CheckoutBilling.Start(at: time ?? world.now, method: session.cards.last)
        start.progress = state.map { CollectionProgress($0, version: 3) }
        let made = try world.run { context throws(BillingStop) in
            try CheckoutBilling.subscribe(session, start, in: context)
        }
        #expect(made.decision.payment == nil)
        for case .store(let record, _) in made.decision.facts { world.insert(record) }
        return world[made.agreement.subscription]
    }

    @Test("a quote has the first invoice, the next, and those after the discount")
    func quote() throws {
        let session = try session {
            $0.discount = world.coupon(percent: 50, .repeating(monthCount: 3))
            $0.taxRates = [world.tax(percent: 10)]
        }
        let quote = try #require(session.terms.subscription?.quote)
        #expect([quote.due, quote.renewalTotal, quote.lastingTotal] == [550, 550, 1100])
        #expect(try subscribe(session, .succeeded(amount: 550)).status == .active)
        #expect(world.last.total == 550 && world.last.payment == session.payment)
        try world.advance(days: 123)
        #expect(world.invoices.map(\.total) == [550, 550, 550, 1100, 1100])
    }

    @Test("a restored shard makes the same subscription, also for a customer that it has lost")
    func restore() throws {
        let (session, paid) = (try session(), world.now)
        let before = world.rows
        let original = try subscribe(session, .succeeded(amount: 1000))
        world.rows = before.filter { $0.key.kind != .customer }
        world.now = paid.advanced(byMilliseconds: 5 * 86_400_000)
        #expect(try subscribe(session, .succeeded(amount: 1000), at: paid) == original)
        #expect(world.billing.subscriptions == [original.id])
        let rows = world.rows
        try subscribe(session, .succeeded(amount: 1000), at: paid)
        #expect(world.rows == rows)
    }

    @Test("an anchor that passes during the payment leaves its amount as credit")
    func lateAnchor() throws {
        let anchor = world.now.advanced(byMilliseconds: 2 * 86_400_000)
        let session = try session { $0.anchor = anchor }
        let due = try #require(session.terms.subscription?.quote.due)
        world.now = anchor.advanced(byMilliseconds: 5000)
        #expect(try subscribe(session, .succeeded(amount: due)).status == .active)
        #expect(due > 0 && world.last.amountPaid == due && world.billing.balance == -due)
    }

    @Test("a second currency refuses no payer, and its balance stays")
    func currencies() throws {
        let session = try session()
        let euros = try #require(Currency(code: "eur"))
        try world.run(
            .adjustBalance(
                world.customerID, amount: Money(minorUnits: -500, currency: euros),
                description: nil, []))
        #expect(try subscribe(session, .succeeded(amount: 1000)).status == .active)
        #expect(world.billing.currency == euros && world.billing.balance == -500)
    }

    @Test("a debit that has failed is retried, and one that a restore has lost is held")
    func debits() throws {
        let failed = try subscribe(session(), .failed(isFinal: false, needsAuthentication: false))
        #expect(
            failed.status == .pastDue && BillingEngine.nextStep(of: .invoice(world.last)) != nil)
        #expect(try subscribe(session(), nil).status == .active)
        #expect(world.last.collection == .held)
    }
}
