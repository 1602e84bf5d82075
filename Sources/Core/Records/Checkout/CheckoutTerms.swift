public import Payments
public import Primitives

/// One line of an order, with its price and its product.
public struct LineItem: Hashable, Sendable {
    /// The line's place in the catalog.
    public struct Stored: Hashable, Sendable {
        /// Nil for an amount of the line's own.
        public let price: PriceID?
        public let product: ProductID
        public let productStem: IdentifierStem
    }

    public var name: String
    public var description: String?
    /// The page shows the first.
    public var images: [String] = []
    public var productMetadata: Metadata = []
    public var metadata: Metadata = []
    /// In minor units of the order's currency.
    public let unitAmount: Int64
    public var quantity: Int64
    /// Nil for a product that exists only within the line.
    public var stored: Stored?
    /// The end of its id, once the order was updated; until then that is its place.
    public var number: UInt64?

    /// The lines of one order, as the public API allows.
    public static let countMax = 100
    /// Times the largest amount, this still fits 63 bits.
    public static let quantityMax: Int64 = 999_999

    public init(name: String, unitAmount: Int64, quantity: Int64) {
        self.name = name
        self.unitAmount = unitAmount
        self.quantity = quantity
    }

    public var amount: Int64 { unitAmount * quantity }

    /// With as much of a product as the page shows.
    public func showing(_ product: Product) -> LineItem {
        var copy = self
        (copy.name, copy.description) = (product.name, product.description)
        copy.images = Array(product.images.prefix(1))
        return copy
    }

    fileprivate var erased: LineItem {
        var copy = LineItem(name: "", unitAmount: unitAmount, quantity: quantity)
        copy.number = number
        return copy
    }
}

/// The merchant's terms for the page on which a customer pays, or leaves a card.
public struct CheckoutTerms: Hashable, Sendable {
    public enum Purpose: Hashable, Sendable {
        /// The amount is the sum of the lines; for a subscription, the amount that is due first.
        case payment(PaymentTerms, [LineItem])
        case setup(description: String?, Metadata, Currency?)
    }

    /// The word on the page's button.
    public enum Submit: String, Sendable, CaseIterable, BinaryCodable {
        case auto, pay, book, donate
        /// From version 23 of the cluster on.
        case subscribe
    }

    /// A part of a customer that the page's entries can replace.
    public enum CustomerPart: String, Sendable, CaseIterable, BinaryCodable {
        case address, name, shipping
    }

    public var purpose: Purpose
    public var customer: CustomerID?
    /// The merchant knows it: the page does not ask.
    public var email: String?
    /// Whether a customer is made of the page's entries, where there is none.
    public var createsCustomer = false
    /// The merchant's own name for the order.
    public var reference: String?
    public var metadata: Metadata = []
    /// A language tag, or `auto`.
    public var locale: String?
    public var submit: Submit?
    public var successURL: String?
    public var cancelURL: String?
    /// Shown after the payment, where there is no `successURL`.
    public var confirmation: String?
    /// Scheme and authority of the page.
    public var origin: String
    public var questions = Questions()
    /// Counts the changes of lines and questions. A form pays only the revision that it showed.
    public var revision: UInt64 = 0
    /// Whether the payment begins with the session, and not with its first card.
    public var startsIntent = false
    /// Nil for cards alone, and without kinds for automatic ones. From version 12 on.
    public var methods: MethodTerms?
    /// The parameter `customer_update`. From version 18 on.
    public var updatedParts: [CustomerPart] = []
    /// Set where billing quotes the amount, and a form has to agree to it. From version 23 on.
    @Boxed public var quoted: SubscriptionOrder?
    /// Unless it is plain, the order is `quoted`.
    public var sale = SaleTerms()

    public init(_ purpose: Purpose, origin: String) {
        self.purpose = purpose
        self.origin = origin
    }

    public var subscription: SubscriptionOrder? {
        get { quoted?.isSinglePayment == true ? nil : quoted }
        set { if quoted?.isSinglePayment != true { quoted = newValue } }
    }

    /// Set where billing drafts an invoice for the quote, and each line has a stored price.
    public var billedLines: [SubscriptionOrder.Line]? {
        (sale.isPlain ? subscription : quoted)?.lines
    }

    /// Nil for a setup, also for that of a subscription that costs nothing yet.
    public var payment: PaymentTerms? {
        guard case .payment(let terms, _) = purpose else { return nil }
        return terms.amount.minorUnits == 0 && subscription?.alwaysSavesMethod == true ? nil : terms
    }

    public var currency: Currency? {
        switch purpose {
        case .payment(let terms, _): terms.amount.currency
        case .setup(_, _, let currency): currency
        }
    }

    public var items: [LineItem] {
        if case .payment(_, let items) = purpose { items } else { [] }
    }

    /// An order of zero, which needs no card.
    public var isFree: Bool { payment?.amount.minorUnits == 0 }

    /// Whether it needs the feature `checkoutDetails` of the cluster.
    public var hasDetails: Bool {
        questions != Questions() || revision > 0 || startsIntent || isFree
            || items.contains { $0.stored != nil || $0.number != nil }
    }

    public func with(_ order: Order) -> CheckoutTerms {
        with(order.items, costing: order.total)
    }

    /// The terms with a payment of the amount that the quote makes due.
    public func with(_ quote: SubscriptionQuote) -> CheckoutTerms {
        guard let currency else { return self }
        var next = with(items, costing: Money(minorUnits: quote.due, currency: currency))
        next.quoted?.quote = quote
        return next
    }

    private func with(_ items: [LineItem], costing total: Money) -> CheckoutTerms {
        guard case .payment(let payment, _) = purpose else { return self }
        var (next, update) = (self, PaymentUpdate())
        update.amount = total
        next.purpose = .payment(update.applied(to: payment, payment.details.judgement), items)
        return next
    }

    var erased: CheckoutTerms {
        var copy = CheckoutTerms(purpose, origin: origin)
        switch purpose {
        case .payment(let terms, let items):
            copy.purpose = .payment(terms.erased, items.map { $0.erased })
        case .setup(_, _, let currency): copy.purpose = .setup(description: nil, [], currency)
        }
        copy.customer = customer
        copy.createsCustomer = createsCustomer
        copy.submit = submit
        copy.startsIntent = startsIntent
        copy.methods = methods
        (copy.quoted, copy.sale) = (quoted?.erased, sale.erased)
        return copy
    }
}

extension CheckoutTerms {
    var texts: FreeTexts {
        var texts: FreeTexts = [
            "success_url": successURL, "cancel_url": cancelURL, "custom_message": confirmation,
        ]
        if case .setup(let description, let metadata, _) = purpose {
            let setup: FreeTexts = ["description": description]
            texts = texts.with(setup.with(metadata), under: "setup_intent_data")
        }
        for item in items {
            // The words of a stored product were searched when the product got them.
            let product: FreeTexts = ["name": item.name, "description": item.description]
            let own = item.stored == nil ? product.with("images", item.images) : [:]
            texts = texts.with(
                own.with(item.productMetadata).with(item.metadata), under: "line_items")
        }
        for field in questions.fields {
            let own: FreeTexts = [
                "key": field.key, "label": field.label, "default_value": field.defaultValue,
            ]
            let options = field.options.flatMap { [$0.label, $0.value] }
            texts = texts.with(own.with("options", options), under: "custom_fields")
        }
        return texts.with(metadata).with(payment?.texts, under: "payment_intent_data")
            .with(subscription?.texts, under: "subscription_data")
            .with(sale.invoice?.texts, under: "invoice_creation")
    }
}

extension LineItem.Stored: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(price, product, productStem) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        price = try reader.field()
        product = try reader.field()
        productStem = try reader.field()
    }
}

/// Without `stored` and `number`, which the terms write.
extension LineItem: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(name, description, images)
        writer.fields(productMetadata, metadata, unitAmount, quantity)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        name = try reader.field()
        description = try reader.field()
        images = try reader.field()
        productMetadata = try reader.readMetadata()
        metadata = try reader.readMetadata()
        unitAmount = try reader.readAmount()
        quantity = try reader.field()
        guard (1...Self.quantityMax).contains(quantity) else {
            throw .invalid(what: "quantity of a line", offset: start)
        }
    }
}

extension CheckoutTerms: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        if !sale.isPlain { writer.fields(ByteWriter.saleTag, sale) }
        writer.writeBillingPrefix(quoted)
        writer.writeShopPrefix(updatedParts.isEmpty ? nil : updatedParts)
        writer.writeRegionalPrefix(methods)
        if hasDetails { writer.fields(ByteWriter.checkoutDetailsTag) }
        switch purpose {
        case .payment(let terms, let items): writer.fields(0, terms, items)
        case .setup(let description, let metadata, let currency):
            writer.fields(1, description, metadata, currency)
        }
        writer.fields(customer, email, createsCustomer, reference)
        writer.fields(metadata, locale, submit)
        writer.fields(successURL, cancelURL, confirmation, origin)
        guard hasDetails else { return }
        writer.fields(questions, revision, startsIntent)
        for item in items { writer.fields(item.stored, item.number) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        if try reader.readTag(ByteWriter.saleTag) { sale = try reader.field() }
        quoted = try reader.readBillingPrefix(SubscriptionOrder.self)
        updatedParts = try reader.readShopPrefix([CustomerPart].self) ?? []
        methods = try reader.readRegionalPrefix(MethodTerms.self)
        let hasDetails = reader.hasCheckoutDetails()
        switch try reader.readByte() {
        case 0: purpose = .payment(try reader.field(), try reader.field())
        case 1:
            purpose = .setup(
                description: try reader.field(), try reader.readMetadata(), try reader.field())
        default: throw .invalid(what: "purpose of a checkout", offset: start)
        }
        customer = try reader.field()
        email = try reader.field()
        createsCustomer = try reader.field()
        reference = try reader.field()
        metadata = try reader.readMetadata()
        locale = try reader.field()
        submit = try reader.field()
        successURL = try reader.field()
        cancelURL = try reader.field()
        confirmation = try reader.field()
        origin = try reader.field()
        let counts = [billedLines?.count, quoted?.quote.lines.count].compactMap { $0 }
        guard items.count <= LineItem.countMax, payment?.metadata.isWithinLimits ?? true,
            counts.allSatisfy({ $0 == items.count })
        else {
            throw .invalid(what: "order of a checkout", offset: start)
        }
        guard hasDetails else { return }
        questions = try reader.field()
        revision = try reader.field()
        startsIntent = try reader.field()
        guard case .payment(let terms, var items) = purpose else { return }
        for place in items.indices {
            items[place].stored = try reader.field()
            items[place].number = try reader.field()
        }
        purpose = .payment(terms, items)
    }
}
