public import Payments
public import Primitives

/// The time of some customers in test mode, which stands still until the merchant advances it.
/// Their subscriptions and invoices have no timers: the clock's timer does their steps.
public struct TestClock: Hashable, Sendable {
    public enum Status: Hashable, Sendable {
        case ready
        case advancing(target: Timestamp)
        /// Its customers are being deleted.
        case deleting
        case deleted
    }

    public let id: TestClockID
    public let owner: MerchantMode
    public let created: Timestamp
    public var frozen: Timestamp
    public var version: UInt64 = 1
    public var name: String?
    public var status = Status.ready
    public var customers: [CustomerID] = []

    public init(id: TestClockID, owner: MerchantMode, created: Timestamp, frozen: Timestamp) {
        self.id = id
        self.owner = owner
        self.created = created
        self.frozen = frozen
    }

    /// Stripe allows three.
    public static let customerCountMax = 100

    /// Stripe deletes a clock after 30 days.
    public var expires: Timestamp { created.advanced(byMilliseconds: 30 * 86_400_000) }

    private var due: Timestamp? {
        switch status {
        case .ready: expires
        case .advancing, .deleting: created
        case .deleted: nil
        }
    }
}

extension TestClock: StoredRecord {
    public static var kind: RecordKind { .testClock }

    public init?(record: MerchantRecord) {
        guard case .testClock(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: id.stem, owner: owner, created: created, version: version,
            isDeleted: status == .deleting || status == .deleted, due: due)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "test clock \(id)" }
    public var texts: FreeTexts { ["name": name] }
}

// MARK: Binary forms

extension TestClock: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(id, owner, created, frozen)
        writer.fields(version, name, status, customers)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        id = try reader.field()
        owner = try reader.field()
        created = try reader.field()
        frozen = try reader.field()
        version = try reader.field()
        name = try reader.field()
        status = try reader.field()
        customers = try reader.field()
    }
}

extension TestClock.Status: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .ready: writer.fields(0)
        case .advancing(let target): writer.fields(1, target)
        case .deleting: writer.fields(2)
        case .deleted: writer.fields(3)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .ready
        case 1: self = .advancing(target: try reader.field())
        case 2: self = .deleting
        case 3: self = .deleted
        default: throw .invalid(what: "test clock status", offset: start)
        }
    }
}
