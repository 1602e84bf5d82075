public import Payments
public import Primitives

/// A merchant's keys for card files that come in, and its approvals for those that go out. It has
/// both modes, and counts as a record of test mode. From version 24 of the cluster on.
public struct CardFileBook: Hashable, Sendable {
    public struct Side: Hashable, Sendable {
        public var key: ImportKey?
        /// The newest one, in any state.
        public var approval: ExportApproval?

        public init() {}

        /// Nil also for one that has expired.
        public func validKey(at now: Timestamp) -> ImportKey? {
            key.flatMap { now < $0.expires ? $0 : nil }
        }

        /// The number that an approver names: that of the open approval, or else the next.
        public func approvalNumber(at now: Timestamp) -> Int {
            guard let approval else { return 1 }
            return approval.isOpen(at: now) ? approval.number : approval.number + 1
        }
    }

    public let merchant: MerchantID
    public let created: Timestamp
    public internal(set) var version: UInt64 = 1
    public internal(set) var test: Side = Side()
    public internal(set) var live: Side = Side()

    public init(merchant: MerchantID, created: Timestamp) {
        self.merchant = merchant
        self.created = created
    }

    public static func id(of merchant: MerchantID) -> RecordID {
        RecordID(.cardFileBook, merchant.stem)
    }

    public func side(isLive: Bool) -> Side { isLive ? live : test }

    public var withoutSecrets: CardFileBook {
        var copy = self
        copy.test.key?.lockedSecret = []
        copy.live.key?.lockedSecret = []
        return copy
    }
}

/// The OpenPGP key to which another processor encrypts a merchant's card files.
public struct ImportKey: Hashable, Sendable {
    /// Hexadecimal, in capitals.
    public let fingerprint: String
    public let publicKey: [UInt8]
    /// Under a passphrase that only the vault can derive. Empty in answers.
    public var lockedSecret: [UInt8]
    public let expires: Timestamp

    public init(fingerprint: String, publicKey: [UInt8], lockedSecret: [UInt8], expires: Timestamp)
    {
        self.fingerprint = fingerprint
        self.publicKey = publicKey
        self.lockedSecret = lockedSecret
        self.expires = expires
    }

    /// Processors take weeks to write a file.
    public static let lifetimeMilliseconds = 180 * CivilDay.milliseconds
}

/// The permission for one export to one key.
///
///     open ── two operators and an owner have approved ──▶ spent ──▶ spent, with a result
///       └─────────────▶ withdrawn ◀──────────────────────────┘
///
/// The next approval replaces one that is not open, and so ends its run.
public struct ExportApproval: Hashable, Sendable {
    public enum State: Hashable, Sendable {
        case open(Approvers)
        case withdrawn(by: Maker)
        case spent(Approvers, run: UInt64, by: String, at: Timestamp, result: ExportResult?)
    }

    /// Counts from 1, so that a late or repeated request cannot act on a later approval.
    public let number: Int
    /// Of the receiver's key: hexadecimal, in capitals.
    public let fingerprint: String
    /// The last moment at which its run may begin.
    public let expires: Timestamp
    public var state: State

    public init(number: Int, fingerprint: String, expires: Timestamp, state: State) {
        self.number = number
        self.fingerprint = fingerprint
        self.expires = expires
        self.state = state
    }

    /// Three people have a working week.
    public static let lifetimeMilliseconds = 7 * CivilDay.milliseconds

    public func isOpen(at now: Timestamp) -> Bool {
        if case .open = state { now < expires } else { false }
    }

    /// Nil unless this run has spent the approval, and has not finished.
    public func approvers(of run: UInt64) -> Approvers? {
        guard case .spent(let approvers, run, _, _, nil) = state else { return nil }
        return approvers
    }
}

/// The people who have approved an export so far.
public struct Approvers: Hashable, Sendable {
    public var operators: [String] = []
    public var owner: TeamMemberID?

    public init() {}

    /// No single operator can send a merchant's cards away.
    public static let operatorCount = 2

    public var isComplete: Bool { operators.count >= Self.operatorCount && owner != nil }
}

/// The totals of a finished export.
public struct ExportResult: Hashable, Sendable {
    public let cards: Int
    public let mandates: Int
    public let leftOut: Int
    /// SHA-256 of each encrypted file.
    public let digests: [[UInt8]]

    public init(cards: Int, mandates: Int, leftOut: Int, digests: [[UInt8]]) {
        self.cards = cards
        self.mandates = mandates
        self.leftOut = leftOut
        self.digests = digests
    }
}

extension CardFileBook: StoredRecord {
    public static var kind: RecordKind { .cardFileBook }

    public init?(record: MerchantRecord) {
        guard case .cardFiles(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: merchant.stem, owner: MerchantMode(merchant: merchant, isLive: false),
            created: created, version: version)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "keys and approvals of card files" }
    public var texts: FreeTexts { [:] }
}

// MARK: Binary forms

extension CardFileBook: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(merchant, created, version, test)
        writer.fields(live)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        merchant = try reader.field()
        created = try reader.field()
        version = try reader.field()
        test = try reader.field()
        live = try reader.field()
    }
}

extension CardFileBook.Side: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(key, approval)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        key = try reader.field()
        approval = try reader.field()
    }
}

extension ImportKey: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(fingerprint, publicKey, lockedSecret, expires)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        fingerprint = try reader.field()
        publicKey = try reader.field()
        lockedSecret = try reader.field()
        expires = try reader.field()
    }
}

extension ExportApproval: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(number, fingerprint, expires, state)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        number = try reader.field()
        fingerprint = try reader.field()
        expires = try reader.field()
        state = try reader.field()
    }
}

extension ExportApproval.State: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .open(let approvers): writer.fields(0, approvers)
        case .withdrawn(let maker): writer.fields(1, maker)
        case .spent(let approvers, let run, let text, let time, let result):
            writer.fields(2, approvers, run, text)
            writer.fields(time, result)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .open(try reader.field())
        case 1: self = .withdrawn(by: try reader.field())
        case 2:
            self = .spent(
                try reader.field(), run: try reader.field(), by: try reader.field(),
                at: try reader.field(), result: try reader.field())
        default: throw .invalid(what: "export approval state", offset: start)
        }
    }
}

extension Approvers: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(operators, owner)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        operators = try reader.field()
        owner = try reader.field()
    }
}

extension ExportResult: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(cards, mandates, leftOut, digests)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        cards = try reader.field()
        mandates = try reader.field()
        leftOut = try reader.field()
        digests = try reader.field()
    }
}
