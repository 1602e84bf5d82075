public import Payments
public import Primitives

// The audit log: what operators and merchants' teams asked for, and what became of it.
//
//   request ──▶ line with the signed request ──▶ the change ──▶ line with its result
//
// Each line holds the digest of the line before it: a line that is changed, taken out or put in
// breaks the chain from there on. A request's signature proves its author, without trust in any
// node. `AuditPolicy` gives each field its readers.

/// A request with the signature of its operator.
public struct OperatorRequest: Hashable, Sendable {
    /// Empty for one without a certificate, as older programs send it.
    public let name: String
    /// The signed text: where, when and what.
    public let text: String
    /// In PEM.
    public let certificate: [UInt8]
    public let signature: [UInt8]

    /// The longest text that is logged; a request's parameters are names and numbers.
    public static let textByteCountMax = 8192

    public init(name: String, text: String, certificate: [UInt8], signature: [UInt8]) {
        self.name = name
        self.text = text
        self.certificate = certificate
        self.signature = signature
    }
}

/// One line of the audit log.
public struct AuditLine: Hashable, Sendable {
    public enum Entry: Hashable, Sendable {
        /// Its fields are nil before version 19 of the cluster, as is the audience of a result.
        case requested(OperatorRequest, fields: [AuditField]? = nil)
        /// From version 7 of the cluster on.
        case acted(TeamAction)
        /// From version 24 of the cluster on.
        case atSource(SourceChange)
        /// The request of that line was carried out, or not; `text` says what was before and after.
        case concluded(request: UInt64, isDone: Bool, text: String, audience: AuditAudience? = nil)
    }

    /// From 1 on.
    public let number: UInt64
    public let at: Timestamp
    /// SHA-256 of the line before it; zeros for the first.
    public let previous: [UInt8]
    public let entry: Entry

    public static let noDigest = [UInt8](repeating: 0, count: 32)

    public init(number: UInt64, at: Timestamp, previous: [UInt8], entry: Entry) {
        self.number = number
        self.at = at
        self.previous = previous
        self.entry = entry
    }

    /// The id of its row: rising with the number, and in the slot of the log's owner.
    public var stem: IdentifierStem { Self.stem(of: number) }

    public static func stem(of number: UInt64) -> IdentifierStem {
        var digits: [UInt8] = []
        var rest = number
        while digits.count < IdentifierStem.characterCount {
            digits.append(Base62.alphabet[Int(rest % 62)])
            rest /= 62
        }
        // 64 bits take eleven digits: those of the slot are zeros.
        return IdentifierStem(utf8: digits.reversed())!
    }
}

extension OperatorRequest: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(name, text, certificate, signature)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        name = try reader.field()
        text = try reader.field()
        certificate = try reader.field()
        signature = try reader.field()
    }
}

extension AuditLine.Entry: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .requested(let request, nil): writer.fields(0, request)
        case .requested(let request, let fields?): writer.fields(116, request, fields)
        case .acted(let action): writer.fields(2, action)
        case .atSource(let change): writer.fields(190 as UInt8, change)
        case .concluded(let request, let isDone, let text, let audience):
            writer.fields(audience == nil ? 1 : 117, request, isDone, text)
            if let audience { writer.fields(audience) }
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        let tag = try reader.readByte()
        switch tag {
        case 0: self = .requested(try reader.field())
        case 116: self = .requested(try reader.field(), fields: try reader.field([AuditField].self))
        case 1, 117:
            self = .concluded(
                request: try reader.field(), isDone: try reader.field(), text: try reader.field(),
                audience: tag == 1 ? nil : try AuditAudience(from: &reader))
        case 2: self = .acted(try reader.field())
        case 190: self = .atSource(try reader.field())
        default: throw .invalid(what: "entry of the audit log", offset: start)
        }
    }
}

extension AuditLine: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(number, at, previous, entry)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        number = try reader.field()
        at = try reader.field()
        previous = try reader.field()
        entry = try reader.field()
    }
}

extension AuditLine: StoredRecord {
    public static var kind: RecordKind { .auditLine }

    public init?(record: MerchantRecord) {
        guard case .auditLine(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: stem, owner: MerchantMode(merchant: .operators, isLive: false), created: at,
            version: 1)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "audit line \(number)" }
    public var texts: FreeTexts { [:] }
}
