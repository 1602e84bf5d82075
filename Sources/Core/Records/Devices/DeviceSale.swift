public import Payments
public import Primitives

public enum DeviceSaleKind: ObjectKind {
    public static var prefix: String { "dsale_" }
}

public typealias DeviceSaleID = ObjectID<DeviceSaleKind>

/// The gateway's record of one number of a device. It has nothing of the card or its holder.
public struct DeviceSale: Hashable, Sendable {
    public enum Outcome: Hashable, Sendable {
        /// Whatever becomes of the payment.
        case accepted(PaymentID)
        case refused(SaleRefusal)
    }

    /// Another sale with the same number, which was not charged.
    public struct Conflict: Hashable, Sendable {
        public let facts: SaleHeader
        let digest: [UInt8]
    }

    public let id: DeviceSaleID
    public let owner: MerchantMode
    public let received: Timestamp
    public let facts: SaleHeader
    /// SHA-256 of the signed bytes. Signatures are left out, as ECDSA has many for one message.
    public let digest: [UInt8]
    public let outcome: Outcome
    public private(set) var conflicts: [Conflict] = []

    /// Enough to show that there are several clones.
    public static let conflictCountMax = 8

    public init(
        id: DeviceSaleID, owner: MerchantMode, received: Timestamp, facts: SaleHeader,
        digest: [UInt8], outcome: Outcome
    ) {
        (self.id, self.owner, self.received) = (id, owner, received)
        (self.facts, self.digest, self.outcome) = (facts, digest, outcome)
    }

    public var payment: PaymentID? { if case .accepted(let id) = outcome { id } else { nil } }
    public var refusal: SaleRefusal? { if case .refused(let why) = outcome { why } else { nil } }

    /// The next version after its number has come again; nil where nothing is to be stored.
    public func meeting(_ other: SaleHeader, digest: [UInt8]) -> DeviceSale? {
        guard digest != self.digest, conflicts.count < Self.conflictCountMax,
            !conflicts.contains(where: { $0.digest == digest })
        else { return nil }
        var next = self
        next.conflicts.append(Conflict(facts: other, digest: digest))
        return next
    }
}

extension DeviceSale: StoredRecord {
    public static var kind: RecordKind { .deviceSale }

    public init?(record: MerchantRecord) {
        guard case .deviceSale(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: id.stem, owner: owner, created: received, version: UInt64(1 + conflicts.count))
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "sale \(facts.number) of \(facts.device)" }
    public var texts: FreeTexts { [:] }

    public func encode(to writer: inout ByteWriter) {
        writer.fields(id, owner, received, facts)
        writer.fields(digest, conflicts)
        switch outcome {
        case .accepted(let payment): writer.fields(true, payment)
        case .refused(let refusal): writer.fields(false, refusal)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        id = try reader.field()
        owner = try reader.field()
        received = try reader.field()
        facts = try reader.field()
        digest = try reader.field()
        conflicts = try reader.field()
        outcome = try reader.field(Bool.self) ? .accepted(reader.field()) : .refused(reader.field())
    }
}

extension DeviceSale.Conflict: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(facts, digest) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        facts = try reader.field()
        digest = try reader.field()
    }
}
