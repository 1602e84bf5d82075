public import Primitives

public enum FileKind: ObjectKind {
    public static var prefix: String { "file_" }
}

public typealias FileID = ObjectID<FileKind>

/// A merchant's document for disputes, or a logo. Its bytes are in pieces, each a row of its own.
///
///     uploading ──▶ stored ──▶ removed    a day after its last dispute, or 30 days without one
///         └──────────────────────▲        after a day
///
/// An erasure removes the files of the person's disputes at once. A logo stays while it is in use,
/// and for 30 days otherwise.
public struct EvidenceFile: Hashable, Sendable {
    public enum State: String, Hashable, Sendable, BinaryCodable {
        case uploading, stored, removed
    }

    public enum Format: String, Hashable, Sendable, BinaryCodable {
        case pdf, jpg, png
    }

    /// Not in the bytes of a file: the tag of its `MoneyRecord` says it.
    public enum Purpose: String, Hashable, Sendable, CaseIterable {
        case evidence = "dispute_evidence"
        case logo = "business_logo"

        /// As the public API has it.
        public var byteCountMax: Int { self == .logo ? 512 << 10 : EvidenceFile.byteCountMax }
    }

    public let id: FileID
    public package(set) var purpose = Purpose.evidence
    public let owner: MerchantMode
    public let created: Timestamp
    public private(set) var name: String
    public let format: Format
    public let byteCount: Int
    public private(set) var version: UInt64 = 1
    public private(set) var state = State.uploading
    /// The payments whose disputes keep the file.
    public private(set) var payments: [PaymentID] = []
    /// The time at which it is removed, unless one of those is open; nil once it is, and for the
    /// logo in use.
    public private(set) var expires: Timestamp?

    /// As the public API has it for evidence.
    public static let byteCountMax = 5 << 20
    /// Caches and snapshots count rows, and take each for this size.
    public static let pieceByteCount = 4096
    /// Open disputes that share one document, such as a refund policy.
    public static let paymentCountMax = 1000
    /// Uploads of a merchant in a day: a gigabyte on every replica.
    public static let dailyCountMax = 200

    public init(
        id: FileID, owner: MerchantMode, created: Timestamp, name: String, format: Format,
        byteCount: Int, purpose: Purpose = .evidence
    ) {
        self.purpose = purpose
        self.id = id
        self.owner = owner
        self.created = created
        self.name = name
        self.format = format
        self.byteCount = byteCount
        expires = created.advanced(byMilliseconds: CivilDay.milliseconds)
    }

    public var pieceCount: Int { (byteCount + Self.pieceByteCount - 1) / Self.pieceByteCount }

    /// The next version, once all pieces are there.
    public var stored: EvidenceFile { unused(since: created) }

    /// The next version, kept for 30 days.
    public func unused(since time: Timestamp) -> EvidenceFile {
        var next = self
        next.version += 1
        next.state = .stored
        next.expires = time.advanced(byMilliseconds: 30 * CivilDay.milliseconds)
        return next
    }

    /// The next version, as the logo in use.
    public var shown: EvidenceFile {
        var next = self
        next.version += 1
        next.expires = nil
        return next
    }

    /// The next version, kept for another day; removed without any payment.
    public func kept(for payments: [PaymentID], at now: Timestamp) -> EvidenceFile {
        var next = self
        next.version += 1
        next.payments = payments
        next.expires = now.advanced(byMilliseconds: CivilDay.milliseconds)
        // The name may be a customer's.
        if payments.isEmpty { (next.state, next.name, next.expires) = (.removed, "", nil) }
        return next
    }

    /// A copy in an event or a stored answer, without its name.
    public var erased: EvidenceFile {
        var copy = self
        copy.name = ""
        return copy
    }
}

extension MetadataEntry {
    /// The file that a piece of evidence names.
    public var evidenceFile: FileID? { EvidenceField.files.contains(key) ? FileID(value) : nil }
}

extension EvidenceFile: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(id, owner, created, name)
        writer.fields(format, byteCount, version, state)
        writer.fields(payments, expires)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        id = try reader.field()
        owner = try reader.field()
        created = try reader.field()
        name = try reader.field()
        format = try reader.field()
        byteCount = try reader.field()
        version = try reader.field()
        state = try reader.field()
        payments = try reader.field()
        expires = try reader.field()
    }
}
