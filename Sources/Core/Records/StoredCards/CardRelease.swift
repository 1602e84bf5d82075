public import Payments
public import Primitives

/// The order to take the references from all cards of a deleted customer, or of a closed merchant
/// in one mode. They may be too many for the entry that has caused it.
public struct CardRelease: Hashable, Sendable {
    /// The customer's, or one that follows from the owner.
    public let stem: IdentifierStem
    public let owner: MerchantMode
    /// Nil for all cards of the owner.
    public let customer: CustomerID?
    /// By the clock of the owner's mode.
    public let due: Timestamp
    /// Rises when a merchant is reopened and closed again before the order is due.
    public let version: UInt64

    /// A merchant that was closed by mistake is reopened with its cards, and payers who were on a
    /// processor's page at the closing have left it by then.
    public static let closingDelayMilliseconds = 7 * CivilDay.milliseconds

    public init(
        stem: IdentifierStem, owner: MerchantMode, customer: CustomerID?, due: Timestamp,
        version: UInt64
    ) {
        (self.stem, self.owner, self.customer) = (stem, owner, customer)
        (self.due, self.version) = (due, version)
    }
}

extension CardRelease: StoredRecord {
    public static var kind: RecordKind { .cardRelease }

    public init?(record: MerchantRecord) {
        guard case .cardRelease(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(stem: stem, owner: owner, created: due, version: version, due: due)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "removal of cards at their processors" }
    public var texts: FreeTexts { [:] }

    public func encode(to writer: inout ByteWriter) {
        writer.fields(stem, owner, customer, due)
        writer.fields(version)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(
            stem: try reader.field(), owner: try reader.field(), customer: try reader.field(),
            due: try reader.field(), version: try reader.field())
    }
}
