public import Payments
public import Primitives

/// A line of the index of prices by their lookup keys. It names the last price that took the key,
/// which may have dropped it since.
public struct LookupKeyEntry: StoredRecord {
    /// The shard derives it from the owner and the key.
    public let stem: IdentifierStem
    public let owner: MerchantMode
    public let created: Timestamp
    public let version: UInt64
    public let price: PriceID

    public init(_ stem: IdentifierStem, for price: Price, replacing old: LookupKeyEntry?) {
        (self.stem, owner, self.price) = (stem, price.owner, price.id)
        (created, version) = (old?.created ?? price.created, (old?.version ?? 0) + 1)
    }

    public static var kind: RecordKind { .lookupKey }

    public init?(record: MerchantRecord) {
        guard case .lookupKey(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(stem: stem, owner: owner, created: created, version: version)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "lookup key of \(price)" }
    public var texts: FreeTexts { [:] }

    public func encode(to writer: inout ByteWriter) {
        writer.fields(stem, owner, created, version)
        writer.fields(price)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        stem = try reader.field()
        owner = try reader.field()
        created = try reader.field()
        version = try reader.field()
        price = try reader.field()
    }
}
