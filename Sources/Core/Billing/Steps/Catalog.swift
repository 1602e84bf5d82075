import Payments
import Primitives
import Records

/// Finds the prices, products, tax rates and payment methods that a command names.
struct Catalog {
    let work: BillingWork

    /// Loads in one round all that an update names.
    func load(for update: SubscriptionUpdate) throws(BillingStop) {
        let prices = update.items.map(\.price) + update.invoiceItems.map(\.price)
        let rates =
            [update.taxRates] + update.items.map(\.taxRates) + update.invoiceItems.map(\.taxRates)
        var needs: [BillingNeed] = [.settings]
        for case let source? in prices {
            switch source {
            case .stored(let id): needs.append(.record(RecordID(.price, id.stem)))
            case .inline(let product, _, _, _): needs.append(.product(product))
            }
        }
        needs += rates.flatMap { $0 ?? [] }.map { .record(RecordID(.taxRate, $0.stem)) }
        needs += (update.discounts ?? []).compactMap(Discounts.need)
        try work.load(needs)
        var products: [BillingNeed] = []
        for case .stored(let id)? in prices {
            if let price: Price = try work.record(id.stem) {
                products.append(.product(price.product))
            }
        }
        try work.load(products)
    }

    /// A copy of a price. An inline one is stored, archived.
    /// - Parameter current: a price that stays usable though it is archived.
    func price(
        _ source: PriceSource, _ taxBehavior: Price.TaxBehavior?, current: PriceID? = nil,
        param: String
    ) throws(BillingStop) -> Price {
        switch source {
        case .stored(let id):
            guard let price: Price = try work.record(id.stem) else {
                throw .noSuch("price", id, param: param)
            }
            guard price.isActive || id == current || work.onSale.contains(id.stem) else {
                throw .invalid(
                    "The price specified is inactive. This field only accepts active prices.",
                    param: param)
            }
            guard BillingBounds.copied(price.metadata) != price.metadata else { return price }
            var update = PriceUpdate()
            update.metadata = MetadataUpdate(clearsAll: true, entries: [])
            return price.applying(update)
        case .inline(let id, let amount, let currency, let recurrence):
            guard let product: Product = try work.row(.product(id)), !product.isDeleted else {
                throw .noSuch("product", id, param: param)
            }
            var new = NewPrice(amount, currency)
            (new.recurring, new.details.isActive) = (recurrence, false)
            new.details.taxBehavior = taxBehavior
            let price = Price(new, id: work.newID(.price), of: product, at: work.context.now)
            if !product.hasPrices { work.put(.product(product.priced)) }
            work.put(.price(price))
            work.tell(.priceCreated, RecordID(.price, price.id.stem))
            return price
        }
    }

    /// Nil for one that a restore has lost.
    func product(of price: Price) throws(BillingStop) -> Product? {
        try work.row(.product(price.product))
    }

    /// - Parameter current: those that stay usable though they are archived.
    func taxRates(
        _ ids: [TaxRateID], current: [TaxRate] = [], param: String
    ) throws(BillingStop) -> [TaxRate] {
        guard ids.count <= BillingBounds.taxRateCountMax, Set(ids).count == ids.count else {
            throw .invalid(
                "You can apply up to \(BillingBounds.taxRateCountMax) different tax rates.",
                param: param)
        }
        try work.load(ids.map { .record(RecordID(.taxRate, $0.stem)) })
        var rates: [TaxRate] = []
        for id in ids {
            guard var rate: TaxRate = try work.record(id.stem) else {
                throw .noSuch("tax rate", id, param: param)
            }
            guard
                rate.isActive || work.onSale.contains(id.stem)
                    || current.contains(where: { $0.id == id })
            else {
                throw .invalid("The tax rate \(id) is inactive.", param: param)
            }
            rate.metadata = BillingBounds.copied(rate.metadata)
            rates.append(rate)
        }
        return rates
    }

    func check(_ id: PaymentMethodID, param: String) throws(BillingStop) {
        guard let method: PaymentMethod = try work.record(id.stem) else {
            throw .noSuch("PaymentMethod", id, param: param)
        }
        guard method.customer == work.customerID else {
            throw .invalid(
                "The customer does not have a payment method with the ID \(id). "
                    + "The payment method must be attached to the customer.", param: param)
        }
    }

    /// The first of these that is attached to the customer, or else the customer's default.
    func method(preferring own: [PaymentMethodID?]) throws(BillingStop) -> PaymentMethodID? {
        try attached(own + [work.customer?.details?.defaultMethod])
    }

    /// The first of these that is attached to the customer.
    func attached(_ ids: [PaymentMethodID?]) throws(BillingStop) -> PaymentMethodID? {
        let methods: [PaymentMethod] = try work.all(ids.compactMap { $0?.stem })
        return methods.first { $0.customer == work.customerID }?.id
    }
}
