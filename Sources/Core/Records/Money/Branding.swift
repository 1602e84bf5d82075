public import Payments
public import Primitives

/// The look of a merchant's pages, in one mode.
public struct Branding: Hashable, Sendable {
    public let owner: MerchantMode
    /// 0 for the one that every merchant begins with.
    public private(set) var version: UInt64 = 0
    public private(set) var logo: FileID?

    public init(owner: MerchantMode) { self.owner = owner }

    /// The next version.
    public func with(logo: FileID?) -> Branding {
        var next = self
        next.version += 1
        next.logo = logo
        return next
    }
}

extension Branding: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(owner, version, logo) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        owner = try reader.field()
        version = try reader.field()
        logo = try reader.field()
    }
}

extension Branding: StoredRecord {
    public static var kind: RecordKind { .branding }

    public init?(record: MerchantRecord) {
        guard case .money(.branding(let found)) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(stem: nil, owner: owner, created: Timestamp(milliseconds: 0), version: version)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "logo" }
    public var texts: FreeTexts { [:] }
}
