public import Payments
public import Primitives

/// A reduction that a merchant offers. A redemption copies it into a `Discount`.
public struct Coupon: Hashable, Sendable {
    public enum Reduction: Hashable, Sendable {
        case percentage(Percentage)
        case amount(Money)
    }

    public enum Duration: Hashable, Sendable {
        case once
        case repeating(monthCount: Int)
        case forever
    }

    /// A merchant may choose it, so it is unique only within its owner.
    public let id: String
    /// The name of its row, which the shard derives from the owner and the id.
    public let stem: IdentifierStem
    public let owner: MerchantMode
    public let created: Timestamp
    public let reduction: Reduction
    public let duration: Duration
    public var version: UInt64 = 1
    public var name: String?
    public var redeemBy: Timestamp?
    public var redemptionCountMax: Int64?
    public var redemptionCount: Int64 = 0
    /// Empty for all products.
    public var products: [ProductID] = []
    public var metadata: Metadata = []
    public var isDeleted = false
    /// Whether `redeemBy` had passed when this copy was read, as rendering has no clock.
    public var hasLapsed = false

    public init(
        id: String, stem: IdentifierStem, owner: MerchantMode, created: Timestamp,
        reduction: Reduction, duration: Duration
    ) {
        self.id = id
        self.stem = stem
        self.owner = owner
        self.created = created
        self.reduction = reduction
        self.duration = duration
    }

    /// Whether it can still be redeemed.
    public func isValid(at now: Timestamp) -> Bool {
        !isDeleted && redemptionCount < redemptionCountMax ?? .max && now <= redeemBy ?? now
    }

    /// The copy to show at a time.
    public func shown(at now: Timestamp) -> Coupon {
        var copy = self
        copy.hasLapsed = now > redeemBy ?? now
        return copy
    }
}

/// A coupon that a customer, a subscription, an invoice or an item has redeemed.
public struct Discount: Hashable, Sendable {
    public let id: DiscountID
    /// As it was after the redemption.
    public var coupon: Coupon
    public let customer: CustomerID
    public let start: Timestamp
    /// Of a repeating coupon.
    public var end: Timestamp?
    public var promotionCode: PromotionCodeID?
    public var subscription: SubscriptionID?
    public var invoice: InvoiceID?
    public var session: SessionID?

    public init(id: DiscountID, coupon: Coupon, customer: CustomerID, start: Timestamp) {
        self.id = id
        self.coupon = coupon
        self.customer = customer
        self.start = start
    }
}

/// A caller's name for a discount.
public enum DiscountSource: Hashable, Sendable {
    case coupon(id: String)
    case promotionCode(PromotionCodeID)
    /// Keeps one that the object has.
    case discount(DiscountID)
}

extension Coupon: StoredRecord {
    public static var kind: RecordKind { .coupon }

    public init?(record: MerchantRecord) {
        guard case .coupon(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: stem, owner: owner, created: created, version: version, metadata: metadata,
            isDeleted: isDeleted)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "coupon \(id)" }
    public var texts: FreeTexts { (["id": id, "name": name] as FreeTexts).with(metadata) }
}

// MARK: Binary forms

extension Coupon: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(id, stem, owner, created)
        writer.fields(reduction, duration, version, name)
        writer.fields(redeemBy, redemptionCountMax, redemptionCount, products)
        writer.fields(metadata, isDeleted, hasLapsed)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        id = try reader.field()
        stem = try reader.field()
        owner = try reader.field()
        created = try reader.field()
        reduction = try reader.field()
        duration = try reader.field()
        version = try reader.field()
        name = try reader.field()
        redeemBy = try reader.field()
        redemptionCountMax = try reader.field()
        redemptionCount = try reader.field()
        products = try reader.field()
        metadata = try reader.field()
        isDeleted = try reader.field()
        hasLapsed = try reader.field()
    }
}

extension Coupon.Reduction: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .percentage(let percentage): writer.fields(0, percentage)
        case .amount(let money): writer.fields(1, money)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .percentage(try reader.field())
        case 1: self = .amount(try reader.field())
        default: throw .invalid(what: "coupon reduction", offset: start)
        }
    }
}

extension Coupon.Duration: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .once: writer.fields(0)
        case .repeating(let monthCount): writer.fields(1, monthCount)
        case .forever: writer.fields(2)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .once
        case 1: self = .repeating(monthCount: try reader.field())
        case 2: self = .forever
        default: throw .invalid(what: "coupon duration", offset: start)
        }
    }
}

extension Discount: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(id, coupon, customer, start)
        writer.fields(end, promotionCode, subscription, invoice)
        writer.fields(session)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        id = try reader.field()
        coupon = try reader.field()
        customer = try reader.field()
        start = try reader.field()
        end = try reader.field()
        promotionCode = try reader.field()
        subscription = try reader.field()
        invoice = try reader.field()
        session = try reader.field()
    }
}

extension DiscountSource: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .coupon(let id): writer.fields(0, id)
        case .promotionCode(let id): writer.fields(1, id)
        case .discount(let id): writer.fields(2, id)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .coupon(id: try reader.field())
        case 1: self = .promotionCode(try reader.field())
        case 2: self = .discount(try reader.field())
        default: throw .invalid(what: "discount source", offset: start)
        }
    }
}
