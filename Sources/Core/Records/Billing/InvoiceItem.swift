public import Payments
public import Primitives

/// An amount to bill, as an invoice item and a line of an invoice both have it.
public struct BilledAmount: Hashable, Sendable {
    /// For the whole quantity, before discounts and exclusive taxes. Negative for credit.
    public var amount: Int64
    public var period: Period
    public var quantity: Int64 = 1
    public var description: String?
    /// Nil for an amount that the merchant has named.
    @Boxed public var price: Price?
    public var subscriptionItem: SubscriptionItemID?
    public var isProration = false
    /// The lines whose unused time a proration credits.
    public var creditedLines: [InvoiceLineID] = []
    public var isDiscountable = true
    /// They replace those of the invoice.
    public var taxRates: [TaxRate] = []
    /// From version 26 of the cluster on.
    public var tax = ItemTax()
    public var metadata: Metadata = []

    public init(amount: Int64, period: Period) {
        self.amount = amount
        self.period = period
    }

    var erased: BilledAmount {
        var copy = self
        (copy.description, copy.metadata) = (nil, [])
        return copy
    }

    var texts: FreeTexts {
        (["description": description, "tax_code": tax.code] as FreeTexts).with(metadata)
    }
}

/// An amount for a customer's next invoice, or for a draft.
public struct InvoiceItem: Hashable, Sendable {
    public enum Status: Hashable, Sendable {
        case pending
        case invoiced(InvoiceID)
        case deleted
    }

    public let id: InvoiceItemID
    public let owner: MerchantMode
    public let created: Timestamp
    public let customer: CustomerID
    public let currency: Currency
    public var billed: BilledAmount
    public var version: UInt64 = 1
    public var status = Status.pending
    /// Only an invoice of this subscription takes it.
    public var subscription: SubscriptionID?
    public var testClock: TestClockID?

    public init(
        id: InvoiceItemID, owner: MerchantMode, created: Timestamp, customer: CustomerID,
        currency: Currency, billed: BilledAmount
    ) {
        self.id = id
        self.owner = owner
        self.created = created
        self.customer = customer
        self.currency = currency
        self.billed = billed
    }
}

extension InvoiceItem: StoredRecord {
    public static var kind: RecordKind { .invoiceItem }

    public init?(record: MerchantRecord) {
        guard case .invoiceItem(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: id.stem, owner: owner, created: created, version: version,
            metadata: billed.metadata, isDeleted: status == .deleted,
            person: DataSubject(customer: customer, objects: [id.stem]))
    }

    public var erased: Self {
        var copy = self
        copy.billed = billed.erased
        return copy
    }

    public var aging: Aging { Aging(followsTestClock: true, awaitsParties: status == .pending) }
    public var label: String { "invoice item \(id)" }
    public var texts: FreeTexts { billed.texts }
}

// MARK: Binary forms

extension BilledAmount: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(amount, period, quantity, description)
        writer.fields(price, subscriptionItem, isProration, creditedLines)
        writer.writeBillingPrefix(tax == ItemTax() ? nil : tax)
        writer.fields(isDiscountable, taxRates, metadata)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        amount = try reader.field()
        period = try reader.field()
        quantity = try reader.field()
        description = try reader.field()
        price = try reader.field()
        subscriptionItem = try reader.field()
        isProration = try reader.field()
        creditedLines = try reader.field()
        tax = try reader.readBillingPrefix(ItemTax.self) ?? ItemTax()
        isDiscountable = try reader.field()
        taxRates = try reader.field()
        metadata = try reader.field()
    }
}

extension InvoiceItem: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(id, owner, created, customer)
        writer.fields(currency, billed, version, status)
        writer.fields(subscription, testClock)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        id = try reader.field()
        owner = try reader.field()
        created = try reader.field()
        customer = try reader.field()
        currency = try reader.field()
        billed = try reader.field()
        version = try reader.field()
        status = try reader.field()
        subscription = try reader.field()
        testClock = try reader.field()
    }
}

extension InvoiceItem.Status: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .pending: writer.fields(0)
        case .invoiced(let id): writer.fields(1, id)
        case .deleted: writer.fields(2)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .pending
        case 1: self = .invoiced(try reader.field())
        case 2: self = .deleted
        default: throw .invalid(what: "invoice item status", offset: start)
        }
    }
}
