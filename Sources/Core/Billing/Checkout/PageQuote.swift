import Payments
import Primitives
import Records

/// Finds the amounts of a page's subscription by making it. Its changes are thrown away.
struct PageQuote {
    let work: BillingWork
    let terms: CheckoutTerms

    func quote(code: PromotionCodeID?) throws(BillingStop) -> SubscriptionQuote {
        guard let order = terms.quoted else { throw .missing(param: "items") }
        if let id = terms.customer { try work.openExisting(id) } else { work.openWithoutCustomer() }
        if order.isSinglePayment { return try singlePayment(with: order.discount) }
        work.keepOnSale(order)
        let start = SubscriptionStart(work: work, takesPendingItems: false)
        try start.checkCount()
        var new = terms.newSubscription(order, for: work.customerID)
        new.terms.discounts = (code.map(DiscountSource.promotionCode) ?? order.discount).map {
            [$0]
        }
        let id: SubscriptionID = work.newID(nil)
        var quote = SubscriptionQuote()
        quote.lines = order.lines.map { _ in SubscriptionQuote.Line() }
        if var invoice = try start.draft(new, id: id, invoice: work.newID(nil)) {
            try Drafting.check(invoice)
            try Finalizing(work: work).finalize(&invoice)
            quote.due = invoice.amountDue
            add(invoice, of: order, to: &quote)
        }
        try noteRedemption(in: &quote)
        guard let subscription = try work.subscription(id) else { return quote }
        (quote.hasTrial, quote.renewal) = (subscription.trial != nil, subscription.period.end)
        let discounts = Discounts(work: work)
        let next = discounts.applying(to: subscription.discounts, at: quote.renewal)
        let lasts = { (discount: Discount) in discount.coupon.duration == .forever }
        let lasting = discounts.applying(
            to: subscription.discounts.filter(lasts), at: quote.renewal)
        quote.renewalTotal = try total(of: subscription, with: next)
        quote.lastingTotal = try total(of: subscription, with: lasting.filter(lasts))
        return quote
    }

    /// No invoice follows, so the customer's balance and own discount take no part.
    private func singlePayment(with source: DiscountSource?) throws(BillingStop)
        -> SubscriptionQuote
    {
        guard let source, let currency = terms.currency else { throw .missing(param: "coupon") }
        let items = terms.items
        let holder = Discounts.Holder(
            currency: currency, subtotal: items.reduce(0) { $0 + $1.amount })
        _ = try Discounts(work: work).resolve([source], keeping: [], for: holder)
        var quote = SubscriptionQuote()
        guard try noteRedemption(in: &quote)?.isForFirstPurchase != true else {
            // Only invoices tell a customer's billing that it has paid.
            throw .invalid(
                "A promotion code for first purchases applies only to subscriptions.",
                param: "promotion_code")
        }
        guard let coupon = quote.coupon else { throw .missing(param: "coupon") }
        let covered = items.map { item -> Int64 in
            let isNamed = item.stored.map { coupon.products.contains($0.product) } ?? false
            return coupon.products.isEmpty || isNamed ? item.amount : 0
        }
        for (item, share) in zip(items, LineTotals.shares(of: coupon, covered, currency)) {
            var line = SubscriptionQuote.Line()
            (line.amount, line.discount, line.total) = (item.amount, share, item.amount - share)
            quote.lines.append(line)
        }
        quote.due = quote.total
        guard quote.due == 0 || quote.due >= currency.chargeMinimum else {
            throw .invalid(
                "The total after the discount is below the smallest amount that can be charged.",
                code: "amount_too_small")
        }
        return quote
    }

    /// Returns the promotion code, if the redemption had one.
    @discardableResult
    private func noteRedemption(in quote: inout SubscriptionQuote) throws(BillingStop)
        -> PromotionCode?
    {
        guard let discount = work.redeemed.first else { return nil }
        (quote.coupon, quote.promotionCode) = (discount.coupon, discount.promotionCode)
        let codes: [PromotionCode] = try work.all([discount.promotionCode?.stem].compactMap { $0 })
        quote.code = codes.first?.code
        return codes.first
    }

    private func add(
        _ invoice: Invoice, of order: SubscriptionOrder, to quote: inout SubscriptionQuote
    ) {
        // One-time lines keep their order, and may repeat a price.
        var oneTime = order.lines.indices.filter { order.lines[$0].recurring == nil }[...]
        for line in invoice.lines {
            let place =
                line.billed.subscriptionItem == nil
                ? oneTime.popFirst() : order.lines.firstIndex { $0.price == line.billed.price?.id }
            guard let place else { continue }
            quote.lines[place].amount += line.billed.amount
            quote.lines[place].discount += line.discountAmount
            quote.lines[place].tax += line.taxAmount
            quote.lines[place].total += line.total
            for tax in line.taxes {
                guard
                    let rate = (line.billed.taxRates + invoice.taxRates).first(where: {
                        $0.id == tax.rate
                    })
                else { continue }
                let known = quote.taxes.firstIndex { $0.rate.id == rate.id }
                if known == nil { quote.taxes.append(SubscriptionQuote.Tax(rate: rate)) }
                let index = known ?? quote.taxes.count - 1
                quote.taxes[index].amount += tax.amount
                quote.taxes[index].taxableAmount += tax.taxableAmount
            }
        }
    }

    /// Of one whole period.
    private func total(
        of subscription: Subscription, with discounts: [Discount]
    ) throws(BillingStop) -> Int64 {
        let (drafting, period) = (Drafting(work: work), subscription.period)
        var invoice = try drafting.begin(
            work.newID(nil), .upcoming, in: subscription.currency, period: period, origin: "",
            of: subscription)
        for item in subscription.items {
            drafting.add(
                subscription.billed(item, item.amount, over: period), of: subscription.id,
                to: &invoice)
        }
        invoice.discounts = discounts
        LineTotals.compute(&invoice)
        return invoice.total
    }
}
