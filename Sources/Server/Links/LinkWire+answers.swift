import Connectors
import Payments
public import Primitives
import Resilience

// The parts of an answer of a links' owner.

extension LinkReply: BinaryCodable {
    private enum Tag {
        static let answered: UInt8 = 0
        static let refused: UInt8 = 1
        static let elsewhere: UInt8 = 2
        static let tooEarly: UInt8 = 3
        static let unanswered: UInt8 = 4
    }

    package func encode(to writer: inout ByteWriter) {
        switch self {
        case .answered(let message, let connection):
            writer.fields(Tag.answered, connection, message.bytes)
        // Only the owner's breaker needs the reason.
        case .notSent(.refused), .notSent(.impossible): writer.fields(Tag.refused)
        case .notSent(.elsewhere): writer.fields(Tag.elsewhere)
        case .notSent(.tooEarly(let rest)): writer.fields(Tag.tooEarly, rest.wholeNanoseconds)
        case .unanswered(let reason, let connection):
            writer.fields(Tag.unanswered, reason.rawValue, connection)
        }
    }

    package init(from reader: inout ByteReader) throws(Primitives.DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case Tag.answered:
            let connection: LinkConnection = try reader.field()
            self = .answered(LinkMessage(try reader.field([UInt8].self)), connection: connection)
        case Tag.refused: self = .notSent(.refused)
        case Tag.elsewhere: self = .notSent(.elsewhere)
        case Tag.tooEarly: self = .notSent(.tooEarly(.nanoseconds(try reader.field(Int64.self))))
        case Tag.unanswered:
            guard let reason = UnknownReason(rawValue: try reader.readByte()) else {
                throw .invalid(what: "reason", offset: start)
            }
            self = .unanswered(reason, connection: try reader.field())
        default: throw .invalid(what: "reply", offset: start)
        }
    }
}

extension LinkReport: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(term, clock.nanoseconds, publicKey, links)
    }

    package init(from reader: inout ByteReader) throws(Primitives.DecodingError) {
        term = try reader.field()
        clock = try reader.readInstant()
        publicKey = try reader.field()
        links = try reader.field()
    }
}

extension LinkStatus: BinaryCodable {
    /// Announces `webKind` and `trouble`.
    private static let webFlag: UInt8 = 32
    /// Announces `trouble` alone.
    private static let troubleFlag: UInt8 = 64

    public func encode(to writer: inout ByteWriter) {
        writer.fields(name, isLive, connection.rawValue, breaker.tag)
        // Bit 0 is the first form; the next four are the kinds.
        let tail: UInt8 = webKind != nil ? Self.webFlag : trouble != nil ? Self.troubleFlag : 0
        let flags: UInt8 = (mayAdmit ? 1 : 0) | tail
        writer.fields(shutKinds.reduce(flags) { $0 | 2 << $1.rawValue })
        writer.fields(standing.rawValue, epoch, UInt64(inFlightCount))
        if let webKind { writer.fields(webKind) }
        if tail != 0 { writer.fields(trouble?.rawValue) }
    }

    public init(from reader: inout ByteReader) throws(Primitives.DecodingError) {
        let start = reader.offset
        name = try reader.field()
        isLive = try reader.field()
        guard let connection = Connection(rawValue: try reader.readByte()),
            let breaker = CircuitBreaker.StateName(tag: try reader.readByte())
        else { throw .invalid(what: "link", offset: start) }
        self.connection = connection
        self.breaker = breaker
        let flags = try reader.readByte()
        mayAdmit = flags & 1 != 0
        shutKinds = PaymentKind.allCases.filter { flags & 2 << $0.rawValue != 0 }
        guard flags < 96, let standing = LinkStanding(rawValue: try reader.readByte()) else {
            throw .invalid(what: "link", offset: start)
        }
        self.standing = standing
        epoch = try reader.field()
        inFlightCount = try reader.readInteger(Int.self)
        if flags & Self.webFlag != 0 { webKind = try reader.field(String.self) }
        if flags >= Self.webFlag { trouble = try reader.readOptionalEnum() }
        guard flags < Self.troubleFlag || trouble != nil else {
            throw .invalid(what: "link", offset: start)
        }
    }
}

extension CircuitBreaker.StateName {
    fileprivate var tag: UInt8 {
        switch self {
        case .closed: 0
        case .open: 1
        case .halfOpen: 2
        case .forcedOpen: 3
        case .forcedClosed: 4
        case .metricsOnly: 5
        case .disabled: 6
        }
    }

    fileprivate init?(tag: UInt8) {
        guard let found = Self.allCases.first(where: { $0.tag == tag }) else { return nil }
        self = found
    }
}
