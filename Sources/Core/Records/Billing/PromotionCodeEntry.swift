public import Payments
public import Primitives

/// A line of the index of promotion codes by their texts. Its lane keeps active codes unique.
public struct PromotionCodeEntry: Hashable, Sendable {
    public struct Holder: Hashable, Sendable {
        public let code: PromotionCodeID
        /// Nil for a code that every customer can use.
        public let customer: CustomerID?

        public init(code: PromotionCodeID, customer: CustomerID?) {
            self.code = code
            self.customer = customer
        }
    }

    /// The shard derives it from the owner and the text in capitals.
    public let stem: IdentifierStem
    public let owner: MerchantMode
    public let created: Timestamp
    public var version: UInt64 = 0
    /// The codes with the text, oldest first. A full list drops those that cannot be redeemed.
    public var holders: [Holder] = []

    public init(stem: IdentifierStem, owner: MerchantMode, created: Timestamp) {
        self.stem = stem
        self.owner = owner
        self.created = created
    }

    /// One command may have to read them all.
    public static let holderCountMax = 1000
}

extension PromotionCodeEntry: StoredRecord {
    public static var kind: RecordKind { .promotionCodeEntry }

    public init?(record: MerchantRecord) {
        guard case .promotionCodeEntry(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(stem: stem, owner: owner, created: created, version: version)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "index of a promotion code" }
    public var texts: FreeTexts { [:] }
}

// MARK: Binary forms

extension PromotionCodeEntry: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(stem, owner, created, version)
        writer.fields(holders)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        stem = try reader.field()
        owner = try reader.field()
        created = try reader.field()
        version = try reader.field()
        holders = try reader.field()
    }
}

extension PromotionCodeEntry.Holder: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(code, customer)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        code = try reader.field()
        customer = try reader.field()
    }
}
