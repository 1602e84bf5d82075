public import Primitives

/// One line of an order, with its price and its product.
public struct LineItem: Hashable, Sendable {
    public var name: String
    public var description: String?
    /// Addresses for the merchant's own use: the page loads nothing from third parties.
    public var images: [String] = []
    public var productMetadata: Metadata = []
    public var metadata: Metadata = []
    /// In minor units of the order's currency.
    public let unitAmount: Int64
    public let quantity: Int64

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
}

/// The merchant's terms for the page on which a customer pays, or leaves a card.
public struct CheckoutTerms: Hashable, Sendable {
    public enum Purpose: Hashable, Sendable {
        /// The amount is the sum of the lines.
        case payment(PaymentTerms, [LineItem])
        case setup(description: String?, Metadata, Currency?)
    }

    /// The word on the page's button.
    public enum Submit: String, Sendable, CaseIterable, BinaryCodable {
        case auto, pay, book, donate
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

    public init(_ purpose: Purpose, origin: String) {
        self.purpose = purpose
        self.origin = origin
    }

    /// Nil for a setup.
    public var payment: PaymentTerms? {
        if case .payment(let terms, _) = purpose { terms } else { nil }
    }

    public var items: [LineItem] {
        if case .payment(_, let items) = purpose { items } else { [] }
    }

    var erased: CheckoutTerms {
        var copy = CheckoutTerms(purpose, origin: origin)
        switch purpose {
        case .payment(let terms, let items):
            copy.purpose = .payment(
                terms.erased,
                items.map { LineItem(name: "", unitAmount: $0.unitAmount, quantity: $0.quantity) })
        case .setup(_, _, let currency): copy.purpose = .setup(description: nil, [], currency)
        }
        copy.customer = customer
        copy.createsCustomer = createsCustomer
        copy.submit = submit
        return copy
    }
}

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
        switch purpose {
        case .payment(let terms, let items): writer.fields(0, terms, items)
        case .setup(let description, let metadata, let currency):
            writer.fields(1, description, metadata, currency)
        }
        writer.fields(customer, email, createsCustomer, reference)
        writer.fields(metadata, locale, submit)
        writer.fields(successURL, cancelURL, confirmation, origin)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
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
        guard items.count <= LineItem.countMax, payment?.metadata.isWithinLimits ?? true else {
            throw .invalid(what: "order of a checkout", offset: start)
        }
    }
}
