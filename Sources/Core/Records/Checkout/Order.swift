public import Payments
public import Primitives

/// The lines of an order as a merchant sends them, before the catalog is read.
public struct OrderDraft: Hashable, Sendable {
    public enum Source: Hashable, Sendable {
        case inline(LineItem, Currency)
        case price(PriceID)
        /// With the amount of one.
        case product(ProductID, Money)
    }

    public struct Line: Hashable, Sendable {
        /// In an update, the line that stays or changes. It has the values that are nil here.
        public var id: String?
        public var source: Source?
        public var quantity: Int64?
        public var metadata = MetadataUpdate.none
        /// From version 23 of the cluster on.
        public var billing = LineBilling()

        public init() {}
    }

    public var currency: Currency?
    public var lines: [Line] = []

    public init(currency: Currency?) { self.currency = currency }

    /// Whether it can be priced without the catalog.
    public var isInline: Bool {
        lines.allSatisfy { if case .inline? = $0.source { true } else { false } }
    }
}

/// Lines with their sum.
public struct Order: Hashable, Sendable {
    public let items: [LineItem]
    public let total: Money

    /// Twice a request. Stored products could otherwise make each version of a session a megabyte.
    public static let byteCountMax = 128 * 1024

    /// - Parameters:
    ///   - prices: and `products`: the merchant's own that the draft names.
    ///   - old: the session whose lines are replaced.
    public init(
        _ draft: OrderDraft, prices: [Price] = [], products: [Product] = [],
        replacing old: CheckoutSession? = nil, isOfSubscription: Bool = false
    ) throws(OrderRefusal) {
        var currency = old?.terms.payment?.amount.currency ?? draft.currency
        var items: [LineItem] = []
        var sum: Int64 = 0
        for (place, line) in draft.lines.enumerated() {
            let kept = line.id.flatMap { old?.line($0) }
            var item: LineItem
            if let source = line.source, line.id == nil || kept != nil {
                let own: Currency
                (item, own) = try Self.item(of: source, at: place, prices, products)
                guard own == currency ?? own else { throw OrderRefusal(.otherCurrency, at: place) }
                guard item.unitAmount % own.amountStep == 0 else {
                    let unit = Money(minorUnits: item.unitAmount, currency: own)
                    throw OrderRefusal(.fraction, at: place, unit)
                }
                let price = prices.first { source == .price($0.id) }
                guard isOfSubscription || price?.recurring == nil else {
                    throw OrderRefusal(.recurring, at: place)
                }
                currency = own
            } else if let kept {
                item = kept
            } else {
                throw OrderRefusal(.noSuchLine, at: place)
            }
            item.quantity = line.quantity ?? kept?.quantity ?? 1
            item.metadata = line.metadata.applied(to: kept?.metadata ?? [])
            guard item.metadata.isWithinLimits else { throw OrderRefusal(.tooLarge, at: place) }
            item.number = kept?.number ?? old?.newLineNumber(at: place)
            items.append(item)
            // One more than can be charged, so that the sum cannot overflow.
            sum = min(sum + item.amount, Money.chargeMaximum + 1)
        }
        guard let currency else { throw OrderRefusal(.noSuchLine) }
        self.items = items
        total = Money(minorUnits: sum, currency: currency)
        guard currency.isCurrent,
            sum == 0 || sum >= currency.chargeMinimum && sum <= currency.chargeMaximum
        else { throw OrderRefusal(.total, total) }
        guard Self.fits(items) else { throw OrderRefusal(.tooLarge) }
    }

    public static func fits(_ items: [LineItem]) -> Bool {
        items.reduce(0) { $0 + $1.encoded.count } <= byteCountMax
    }

    private static func item(
        of source: OrderDraft.Source, at place: Int, _ prices: [Price], _ products: [Product]
    ) throws(OrderRefusal) -> (LineItem, Currency) {
        func item(
            _ id: ProductID, _ amount: Int64, _ price: PriceID?
        ) throws(OrderRefusal) -> LineItem {
            guard let product = products.first(where: { $0.id == id }) else {
                throw OrderRefusal(.noSuchProduct, at: place)
            }
            guard product.isActive else { throw OrderRefusal(.productArchived, at: place) }
            var item = LineItem(name: "", unitAmount: amount, quantity: 1)
            item.stored = LineItem.Stored(price: price, product: id, productStem: product.stem)
            return item.showing(product)
        }
        switch source {
        case .inline(let item, let currency): return (item, currency)
        case .product(let id, let unit): return (try item(id, unit.minorUnits, nil), unit.currency)
        case .price(let id):
            guard let price = prices.first(where: { $0.id == id }) else {
                throw OrderRefusal(.noSuchPrice, at: place)
            }
            guard price.isActive else { throw OrderRefusal(.priceArchived, at: place) }
            guard let amount = price.unitAmount.minorUnits else {
                throw OrderRefusal(.fraction, at: place)
            }
            return (try item(price.product, amount, id), price.currency)
        }
    }
}

extension OrderDraft.Source: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .inline(let item, let currency): writer.fields(0, item, currency)
        case .price(let id): writer.fields(1, id)
        case .product(let id, let unit): writer.fields(2, id, unit.minorUnits, unit.currency)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .inline(try reader.field(), try reader.field())
        case 1: self = .price(try reader.field())
        case 2:
            self = .product(
                try reader.field(),
                Money(minorUnits: try reader.readAmount(), currency: try reader.field()))
        default: throw .invalid(what: "price of a line", offset: start)
        }
    }
}

extension OrderDraft.Line: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.writeBillingPrefix(billing == LineBilling() ? nil : billing)
        writer.fields(id, source, quantity, metadata)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        billing = try reader.readBillingPrefix(LineBilling.self) ?? LineBilling()
        id = try reader.field()
        source = try reader.field()
        quantity = try reader.field()
        metadata = try reader.field()
        guard (1...LineItem.quantityMax).contains(quantity ?? 1) else {
            throw .invalid(what: "quantity of a line", offset: start)
        }
    }
}

extension OrderDraft: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(currency, lines) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        currency = try reader.field()
        lines = try reader.field()
        guard (1...LineItem.countMax).contains(lines.count) else {
            throw .invalid(what: "lines of an order", offset: start)
        }
    }
}
