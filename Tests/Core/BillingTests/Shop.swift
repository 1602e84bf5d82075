import Billing
import Payments
import Primitives
import Records
import Testing

/// The merchant's side of a `World`: its catalog, and its usual requests.
extension World {
    func price(
        _ amount: some CustomStringConvertible, per interval: Recurrence.Interval? = .month,
        count: Int = 1, in code: String? = nil
    ) -> Price {
        var details = ProductUpdate()
        details.name = "Plan"
        let row = stem()
        let product = Product(
            NewProduct(details), id: ProductID(stem: row), stem: row, owner: owner, at: now,
            hasPrices: true)
        insert(.product(product), as: .product(product.id))
        var new = NewPrice(
            DecimalAmount(amount.description)!, code.flatMap { Currency(code: $0) } ?? currency)
        new.recurring = interval.map { Recurrence(interval: $0, count: count) }
        let price = Price(new, id: PriceID(stem: stem()), of: product, at: now)
        insert(.price(price))
        return price
    }

    func coupon(
        off amount: Int64 = 0, percent: Int64? = nil, _ duration: Coupon.Duration = .forever,
        _ change: (inout Coupon) -> Void = { _ in }
    ) -> DiscountSource {
        let row = stem()
        var coupon = Coupon(
            id: row.text, stem: row, owner: owner, created: now,
            reduction: percent.map { .percentage(Percentage(millionths: $0 * 10_000)) }
                ?? .amount(Money(minorUnits: amount, currency: currency)), duration: duration)
        change(&coupon)
        insert(.coupon(coupon), as: .coupon(id: coupon.id))
        return .coupon(id: coupon.id)
    }

    func code(_ change: (inout PromotionCode) -> Void = { _ in }) -> DiscountSource {
        _ = coupon(percent: 50)
        var code = PromotionCode(
            id: PromotionCodeID(stem: stem()), owner: owner, created: now, code: "HALF",
            coupon: (all() as [Coupon]).last!)
        change(&code)
        insert(.promotionCode(code))
        return .promotionCode(code.id)
    }

    func tax(percent: Int64, isInclusive: Bool = false) -> TaxRateID {
        let rate = TaxRate(
            id: TaxRateID(stem: stem()), owner: owner, created: now,
            percentage: Percentage(millionths: percent * 10_000), isInclusive: isInclusive,
            displayName: "VAT")
        insert(.taxRate(rate))
        return rate.id
    }

    /// It becomes the customer's default.
    @discardableResult
    func attachCard() -> PaymentMethodID {
        let method = PaymentMethod(
            id: PaymentMethodID(stem: stem()), merchant: owner.merchant, isLive: false,
            created: now,
            instrument: .card(
                CardFacts(
                    brand: .visa, lastFour: "4242", expiry: CardExpiry(month: 12, year: 2040)!,
                    funding: .credit, fingerprint: "abcdefghijklmnop", hasVerificationCode: true)),
            sealedCard: [], billing: BillingDetails(), metadata: [], owner: .customer(customerID))
        insert(.method(method))
        var details = customer.details!
        details.defaultMethod = method.id
        insert(.customer(customer.with(details)))
        return method.id
    }

    func detachCards() {
        for method: PaymentMethod in all() { insert(.method(method.owned(by: .detached))) }
    }

    func updateCustomer(_ change: (inout CustomerBillingUpdate) -> Void) throws {
        var update = CustomerBillingUpdate()
        change(&update)
        try give(.customer(customer.with(customer.details), update))
    }

    func deleteCustomer() throws {
        try give(.customerDeleted(customerID))
        insert(.customer(customer.with(nil)))
    }

    func creation(
        _ prices: [Price], _ mode: Subscription.Mode = .flexible,
        _ change: (inout SubscriptionUpdate) -> Void = { _ in }
    ) -> NewSubscription {
        var terms = SubscriptionUpdate()
        terms.items = prices.map { ItemChange(price: $0) }
        change(&terms)
        return NewSubscription(
            customer: customerID, mode: mode, terms: terms, origin: "https://pay.example")
    }

    @discardableResult
    func subscribe(
        _ prices: Price..., mode: Subscription.Mode = .flexible,
        with change: (inout SubscriptionUpdate) -> Void = { _ in }
    ) throws -> SubscriptionID {
        try subscribe(creation(prices, mode, change))
    }

    func subscribe(_ new: NewSubscription) throws -> SubscriptionID {
        try #require(Subscription(record: run(.createSubscription(new)))).id
    }

    func update(_ id: SubscriptionID, _ change: (inout SubscriptionUpdate) -> Void) throws {
        var update = SubscriptionUpdate()
        change(&update)
        try run(.updateSubscription(id, update))
    }

    /// Gives the first item another price.
    func swap(
        _ id: SubscriptionID, to price: Price, _ proration: ProrationBehavior = .createProrations,
        payment: PaymentBehavior = .allowIncomplete
    ) throws {
        try update(id) {
            $0.items = [ItemChange(item(of: id), price: price)]
            ($0.proration, $0.payment) = (proration, payment)
        }
    }

    func item(of id: SubscriptionID, at place: Int = 0) -> SubscriptionItemID {
        SubscriptionItemID(subscription: id, number: self[id].items[place].number)
    }

    func cancel(_ id: SubscriptionID, prorates: Bool = false, invoicesNow: Bool = false) throws {
        var end = SubscriptionEnd()
        (end.prorates, end.invoicesNow) = (prorates, invoicesNow)
        try run(.cancelSubscription(id, end))
    }

    @discardableResult
    func addItem(
        _ amount: Int64, to invoice: InvoiceID? = nil,
        _ change: (inout InvoiceItemUpdate) -> Void = { _ in }
    ) throws -> InvoiceItemID {
        var new = NewInvoiceItem(customer: customerID, details: InvoiceItemUpdate())
        (new.details.amount, new.currency, new.invoice) = (amount, currency, invoice)
        change(&new.details)
        return try #require(InvoiceItem(record: run(.createItem(new)))).id
    }

    /// A draft with these amounts.
    func draft(
        _ amounts: Int64..., with change: (inout InvoiceUpdate) -> Void = { _ in }
    ) throws -> InvoiceID {
        for amount in amounts { try addItem(amount) }
        var new = NewInvoice(origin: "https://pay.example")
        (new.customer, new.takesPendingItems) = (customerID, true)
        change(&new.details)
        return try #require(Invoice(record: run(.createInvoice(new)))).id
    }

    func pay(_ id: InvoiceID) throws { try run(.payInvoice(id, InvoiceAttempt())) }
    func finalize(_ id: InvoiceID) throws { try run(.finalizeInvoice(id, autoAdvance: nil)) }
}

extension ItemChange {
    init(
        _ id: SubscriptionItemID? = nil, price: Price? = nil, quantity: Int64? = nil,
        isDeleted: Bool = false
    ) {
        self.init()
        (self.id, self.price) = (id, price.map { .stored($0.id) })
        (self.quantity, self.isDeleted) = (quantity, isDeleted)
    }
}
