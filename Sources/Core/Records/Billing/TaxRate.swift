public import Payments
public import Primitives

/// A tax of a fixed percentage. Its percentage and `isInclusive` never change.
public struct TaxRate: Hashable, Sendable {
    public let id: TaxRateID
    public let owner: MerchantMode
    public let created: Timestamp
    public let percentage: Percentage
    public let isInclusive: Bool
    public var displayName: String
    public var version: UInt64 = 1
    public var isActive = true
    public var description: String?
    public var jurisdiction: String?
    public var country: String?
    public var state: String?
    public var taxType: String?
    public var metadata: Metadata = []

    public init(
        id: TaxRateID, owner: MerchantMode, created: Timestamp, percentage: Percentage,
        isInclusive: Bool, displayName: String
    ) {
        self.id = id
        self.owner = owner
        self.created = created
        self.percentage = percentage
        self.isInclusive = isInclusive
        self.displayName = displayName
    }
}

extension TaxRate: StoredRecord {
    public static var kind: RecordKind { .taxRate }

    public init?(record: MerchantRecord) {
        guard case .taxRate(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: id.stem, owner: owner, created: created, version: version, metadata: metadata)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "tax rate \(id)" }
    public var texts: FreeTexts {
        (["display_name": displayName, "description": description, "jurisdiction": jurisdiction]
            as FreeTexts).with(metadata)
    }
}

// MARK: Binary forms

extension TaxRate: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(id, owner, created, percentage)
        writer.fields(isInclusive, displayName, version, isActive)
        writer.fields(description, jurisdiction, country, state)
        writer.fields(taxType, metadata)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        id = try reader.field()
        owner = try reader.field()
        created = try reader.field()
        percentage = try reader.field()
        isInclusive = try reader.field()
        displayName = try reader.field()
        version = try reader.field()
        isActive = try reader.field()
        description = try reader.field()
        jurisdiction = try reader.field()
        country = try reader.field()
        state = try reader.field()
        taxType = try reader.field()
        metadata = try reader.field()
    }
}
