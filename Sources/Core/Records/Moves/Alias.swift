public import Payments
public import Primitives

/// The id that an object had at its former processor, and that its merchant goes on using.
///
/// Its stem follows from the owner and the foreign id, and is also that of the object. It outlives
/// the object, so that one that was deleted or erased is never imported again.
public struct Alias: Hashable, Sendable {
    /// An id that contains the object's stem: that of a subscription's item, or of a mandate.
    public struct Part: Hashable, Sendable {
        public let native: String
        public let foreign: String

        public init(native: String, foreign: String) {
            self.native = native
            self.foreign = foreign
        }
    }

    public let stem: IdentifierStem
    public let owner: MerchantMode
    public let created: Timestamp
    public let foreign: String
    public var version: UInt64 = 1
    /// The native id, where that is not the foreign id's prefix and this stem.
    public var target: String?
    public var parts: [Part] = []

    public init(stem: IdentifierStem, owner: MerchantMode, created: Timestamp, foreign: String) {
        self.stem = stem
        self.owner = owner
        self.created = created
        self.foreign = foreign
    }

    public var native: String {
        if let target { return target }
        let word = String(decoding: foreign.utf8.prefix { $0 != UInt8(ascii: "_") }, as: UTF8.self)
        return stem.text(prefix: word == "card" || word == "src" ? "pm_" : word + "_")
    }

    /// Whether it was not imported, but chosen here as the id of a new plan. It is its own target.
    public var isChosen: Bool { target == foreign }

    public static let mark = IdentifierStem.aliasMark
    /// As long as Stripe's ids may be.
    public static let foreignByteCountMax = 255
}

extension Alias: StoredRecord {
    public static var kind: RecordKind { .alias }

    public init?(record: MerchantRecord) {
        guard case .alias(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(stem: stem, owner: owner, created: created, version: version)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "imported id of \(native)" }
    public var texts: FreeTexts { [:] }
}

// MARK: Binary forms

extension Alias: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(stem, owner, created, foreign)
        writer.fields(version, target, parts)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        stem = try reader.field()
        owner = try reader.field()
        created = try reader.field()
        foreign = try reader.field()
        version = try reader.field()
        target = try reader.field()
        parts = try reader.field()
    }
}

extension Alias.Part: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(native, foreign)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        native = try reader.field()
        foreign = try reader.field()
    }
}
