public import Payments
public import Primitives

/// A word with which payers redeem a coupon.
public struct PromotionCode: Hashable, Sendable {
    public let id: PromotionCodeID
    public let owner: MerchantMode
    public let created: Timestamp
    /// Unique among the active codes that one customer can use, in any case of its letters.
    public let code: String
    /// As it was at the code's last change. A coupon of another `created` has only reused its id.
    public var coupon: Coupon
    public var version: UInt64 = 1
    public var isActive = true
    public var customer: CustomerID?
    public var expires: Timestamp?
    public var redemptionCountMax: Int64?
    public var redemptionCount: Int64 = 0
    public var isForFirstPurchase = false
    public var minimumAmount: Money?
    public var metadata: Metadata = []

    public init(
        id: PromotionCodeID, owner: MerchantMode, created: Timestamp, code: String, coupon: Coupon
    ) {
        self.id = id
        self.owner = owner
        self.created = created
        self.code = code
        self.coupon = coupon
    }

    /// Whether it can be redeemed, as far as that depends on no purchase. Its coupon must be the
    /// present one.
    public func isUsable(at now: Timestamp) -> Bool {
        isActive && redemptionCount < redemptionCountMax ?? .max && now <= expires ?? now
            && coupon.isValid(at: now)
    }

    /// The same with the present state of its coupon, given the row of the coupon's id.
    public func following(_ stored: Coupon?) -> PromotionCode {
        var copy = self
        if let stored, stored.created == coupon.created {
            copy.coupon = stored
        } else {
            copy.coupon.isDeleted = true
        }
        return copy
    }

    /// The copy to show at a time: it is active only while it can be redeemed.
    public func shown(at now: Timestamp) -> PromotionCode {
        var copy = self
        (copy.isActive, copy.coupon) = (isUsable(at: now), coupon.shown(at: now))
        return copy
    }
}

extension PromotionCode: StoredRecord {
    public static var kind: RecordKind { .promotionCode }

    public init?(record: MerchantRecord) {
        guard case .promotionCode(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: id.stem, owner: owner, created: created, version: version, metadata: metadata)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "promotion code \(id)" }
    public var texts: FreeTexts { (["code": code] as FreeTexts).with(metadata) }
}

// MARK: Binary forms

extension PromotionCode: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(id, owner, created, code)
        writer.fields(coupon, version, isActive, customer)
        writer.fields(expires, redemptionCountMax, redemptionCount, isForFirstPurchase)
        writer.fields(minimumAmount, metadata)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        id = try reader.field()
        owner = try reader.field()
        created = try reader.field()
        code = try reader.field()
        coupon = try reader.field()
        version = try reader.field()
        isActive = try reader.field()
        customer = try reader.field()
        expires = try reader.field()
        redemptionCountMax = try reader.field()
        redemptionCount = try reader.field()
        isForFirstPurchase = try reader.field()
        minimumAmount = try reader.field()
        metadata = try reader.field()
    }
}
