public import Payments
public import Primitives

/// The subscription that a session or a link sells, or a single payment with a discount or
/// `SaleTerms`. From version 23 of the cluster on.
public struct SubscriptionOrder: Hashable, Sendable {
    /// The part of a line that billing needs, at the same place as its `LineItem`.
    public struct Line: Hashable, Sendable {
        /// An archived one is made for a line with an amount of its own.
        public let price: PriceID
        /// Nil for an amount that only the first invoice has.
        public let recurring: Recurrence?
        public let taxRates: [TaxRateID]

        public init(price: PriceID, recurring: Recurrence?, taxRates: [TaxRateID]) {
            self.price = price
            self.recurring = recurring
            self.taxRates = taxRates
        }
    }

    /// The facts of a session whose payer has sent a form.
    public struct Agreement: Hashable, Sendable {
        /// Both ids follow from the session's, and their rows exist once it is complete.
        public let subscription: SubscriptionID
        /// Nil once the subscription has begun without anything to bill.
        public var invoice: InvoiceID?
        /// Set while the quote's coupon and code count a redemption that may yet be given back.
        public var heldUntil: Timestamp?
        /// Of the quote's coupon, once the subscription has it.
        public var discount: Discount?
        /// Whether the invoice of a single payment exists. From version 26 of the cluster on.
        public var isInvoiced = false

        public init(subscription: SubscriptionID, invoice: InvoiceID) {
            self.subscription = subscription
            self.invoice = invoice
        }
    }

    public var mode: Subscription.Mode
    /// Empty until the shard has read the catalog.
    public var lines: [Line] = []
    public var trialDays: Int?
    public var trialEnd: Timestamp?
    public var takesTrialFromPrice = false
    public var trialEnding: Subscription.TrialEnding?
    public var anchor: Timestamp?
    /// Whether the time up to the anchor is billed.
    public var prorates = true
    public var taxRates: [TaxRateID] = []
    public var description: String?
    public var metadata: Metadata = []
    /// The merchant's choice, in place of the page's field for a code.
    public var discount: DiscountSource?
    public var allowsCodes: Bool?
    /// Whether the page asks for a card also where nothing is due.
    public var alwaysSavesMethod = true
    /// As of the creation, and then of the last form.
    public var quote = SubscriptionQuote()
    @Boxed public var agreement: Agreement?
    /// Such an order has only its discount, quote and agreement; with `SaleTerms` also lines.
    public private(set) var isSinglePayment = false

    public init(mode: Subscription.Mode) {
        self.mode = mode
    }

    public init(singlePaymentWith discount: DiscountSource?) {
        self.init(mode: .classic)
        (self.discount, isSinglePayment) = (discount, true)
    }

    /// All recurring lines have the same.
    public var recurrence: Recurrence? { lines.lazy.compactMap { $0.recurring }.first }

    var erased: SubscriptionOrder {
        var copy = self
        (copy.description, copy.metadata, copy.quote.code) = (nil, [], nil)
        (copy.quote.place, copy.quote.taxIDs) = (nil, [])
        return copy
    }

    var texts: FreeTexts { (["description": description] as FreeTexts).with(metadata) }
}

/// Changes of the subscription that a link sells; nil keeps a part.
public struct SubscriptionOrderUpdate: Hashable, Sendable {
    public var allowsCodes: Bool?
    public var alwaysSavesMethod: Bool?
    /// Zero for no trial.
    public var trialDays: Int?
    public var trialEnding: Subscription.TrialEnding?
    public var metadata = MetadataUpdate.none

    public init() {}

    public func applied(to old: SubscriptionOrder) -> SubscriptionOrder {
        var next = old
        next.allowsCodes = allowsCodes ?? old.allowsCodes
        next.alwaysSavesMethod = alwaysSavesMethod ?? old.alwaysSavesMethod
        if let trialDays { next.trialDays = trialDays > 0 ? trialDays : nil }
        next.trialEnding = trialEnding ?? old.trialEnding
        next.metadata = metadata.applied(to: old.metadata)
        return next
    }
}

/// The amounts that the page shows of a subscription, in minor units of the order's currency.
public struct SubscriptionQuote: Hashable, Sendable {
    /// A line's part in the first invoice.
    public struct Line: Hashable, Sendable {
        public var amount: Int64 = 0
        public var discount: Int64 = 0
        public var tax: Int64 = 0
        public var total: Int64 = 0

        public init() {}
    }

    public struct Tax: Hashable, Sendable {
        public let rate: TaxRate
        public var amount: Int64 = 0
        public var taxableAmount: Int64 = 0

        public init(rate: TaxRate) {
            self.rate = rate
        }
    }

    public var lines: [Line] = []
    public var taxes: [Tax] = []
    /// The session's own, as it is after the redemption. The customer's may apply in its place.
    @Boxed public var coupon: Coupon?
    public var promotionCode: PromotionCodeID?
    public var code: String?
    /// The total with the customer's balance: the amount of the session's payment.
    public var due: Int64 = 0
    public var hasTrial = false
    /// The end of the first period, and the total of the invoice that follows it.
    public var renewal = Timestamp(milliseconds: 0)
    public var renewalTotal: Int64 = 0
    /// The total of a period once all discounts with an end have ended.
    public var lastingTotal: Int64 = 0
    /// This and the following are set only under `SaleTerms`.
    public var place: PayerPlace?
    /// The first invoice keeps it, whatever changes after the form.
    public var automaticTax: AutomaticTax?
    /// The customer's, with that of the place.
    public var taxIDs: [CustomerTaxID.Number] = []
    public var taxExemption = CustomerBilling.TaxExemption.none
    /// Each line's automatic tax, at the place of the line.
    public var lineTaxes: [[InvoiceLine.Tax]] = []

    public init() {}

    public var subtotal: Int64 { lines.reduce(0) { $0 + $1.amount } }
    public var discountAmount: Int64 { lines.reduce(0) { $0 + $1.discount } }
    public var taxAmount: Int64 { lines.reduce(0) { $0 + $1.tax } }
    public var total: Int64 { lines.reduce(0) { $0 + $1.total } }
}

/// The part of a line of an `OrderDraft` that only billing reads.
public struct LineBilling: Hashable, Sendable {
    /// Of an amount of the line's own.
    public var recurring: Recurrence?
    public var taxRates: [TaxRateID] = []
    /// Of an amount and a product of the line's own. From version 26 of the cluster on.
    public var taxBehavior: Price.TaxBehavior?
    public var taxCode: String?

    public init() {}
}

// MARK: Binary forms

extension SubscriptionOrder: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(mode, lines, trialDays, trialEnd)
        writer.fields(takesTrialFromPrice, trialEnding, anchor, prorates)
        writer.fields(taxRates, description, metadata, discount)
        writer.fields(allowsCodes, alwaysSavesMethod, quote, agreement)
        writer.fields(isSinglePayment)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        mode = try reader.field()
        lines = try reader.field()
        trialDays = try reader.field()
        trialEnd = try reader.field()
        takesTrialFromPrice = try reader.field()
        trialEnding = try reader.field()
        anchor = try reader.field()
        prorates = try reader.field()
        taxRates = try reader.field()
        description = try reader.field()
        metadata = try reader.field()
        discount = try reader.field()
        allowsCodes = try reader.field()
        alwaysSavesMethod = try reader.field()
        quote = try reader.field()
        agreement = try reader.field()
        isSinglePayment = try reader.field()
    }
}

extension SubscriptionOrder.Line: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(price, recurring, taxRates)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        price = try reader.field()
        recurring = try reader.field()
        taxRates = try reader.field()
    }
}

extension SubscriptionOrder.Agreement: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(subscription)
        if isInvoiced { writer.fields(ByteWriter.saleTag) }
        writer.fields(invoice, heldUntil, discount)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        subscription = try reader.field()
        isInvoiced = try reader.readTag(ByteWriter.saleTag)
        invoice = try reader.field()
        heldUntil = try reader.field()
        discount = try reader.field()
    }
}

extension SubscriptionOrderUpdate: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(allowsCodes, alwaysSavesMethod, trialDays, trialEnding)
        writer.fields(metadata)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        allowsCodes = try reader.field()
        alwaysSavesMethod = try reader.field()
        trialDays = try reader.field()
        trialEnding = try reader.field()
        metadata = try reader.field()
    }
}

extension SubscriptionQuote: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(lines, taxes)
        if place != nil || automaticTax != nil || !taxIDs.isEmpty || taxExemption != .none {
            writer.fields(ByteWriter.saleTag, place, automaticTax)
            writer.fields(taxIDs, taxExemption, lineTaxes)
        }
        writer.fields(coupon, promotionCode)
        writer.fields(code, due, hasTrial, renewal)
        writer.fields(renewalTotal, lastingTotal)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        lines = try reader.field()
        taxes = try reader.field()
        if try reader.readTag(ByteWriter.saleTag) {
            place = try reader.field()
            automaticTax = try reader.field()
            taxIDs = try reader.field()
            taxExemption = try reader.field()
            lineTaxes = try reader.field()
        }
        coupon = try reader.field()
        promotionCode = try reader.field()
        code = try reader.field()
        due = try reader.field()
        hasTrial = try reader.field()
        renewal = try reader.field()
        renewalTotal = try reader.field()
        lastingTotal = try reader.field()
    }
}

extension SubscriptionQuote.Line: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(amount, discount, tax, total)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        amount = try reader.field()
        discount = try reader.field()
        tax = try reader.field()
        total = try reader.field()
    }
}

extension SubscriptionQuote.Tax: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(rate, amount, taxableAmount)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        rate = try reader.field()
        amount = try reader.field()
        taxableAmount = try reader.field()
    }
}

extension LineBilling: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        if taxBehavior != nil || taxCode != nil {
            writer.fields(ByteWriter.saleTag, taxBehavior, taxCode)
        }
        writer.fields(recurring, taxRates)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        if try reader.readTag(ByteWriter.saleTag) {
            taxBehavior = try reader.field()
            taxCode = try reader.field()
        }
        recurring = try reader.field()
        taxRates = try reader.field()
    }
}
