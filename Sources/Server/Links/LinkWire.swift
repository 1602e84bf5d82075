import Payments
public import Primitives
package import Resilience

// The asks to the owner of a region's links, and its answers. Version 1 of both starts with the
// version and one tag; merchants' asks have other tags (`MerchantWire.swift`).
//
//     ask      01 08                                       how are the links?
//              01 09 term send-by fence link kind message  write this
//              01 0a command                               drain, undrain
//     answer   01 0b report
//              01 0c term clock reply
//              01 0d outcome
//
// A message has its connector's form, without card number and verification code: the vault seals
// the number, and the owner's key the code (`OwnerSealing`), bound to the message's bytes. So no
// frame between nodes has plain card data.
//
// `send-by` is an instant of the owner's clock. The asker knows an earlier reading of that clock,
// and adds the time since, less a hundredth. The instant is therefore never later than intended,
// however long the ask travels.

/// A request to the owner of a region's links.
package enum LinkAsk: Hashable, Sendable {
    case status
    case order(LinkOrderFrame)
    case change(LinkCommand)

    private static let formatVersion: UInt8 = 1

    /// A message, a sealed card and ids; the vault seals no more than 64 KiB.
    static let byteCountMax = 96 << 10

    private enum Tag {
        static let status: UInt8 = 8
        static let order: UInt8 = 9
        static let change: UInt8 = 10
    }

    package func encoded() -> [UInt8] {
        var writer = ByteWriter(capacity: 512)
        writer.write(Self.formatVersion)
        switch self {
        case .status:
            writer.write(Tag.status)
        case .order(let frame):
            writer.write(Tag.order)
            writer.write(frame)
        case .change(let command):
            writer.write(Tag.change)
            writer.write(command)
        }
        return writer.bytes
    }

    package init(encoded bytes: [UInt8]) throws(Primitives.DecodingError) {
        guard bytes.count <= Self.byteCountMax else {
            throw .invalid(what: "size of an ask", offset: 0)
        }
        var reader = ByteReader(bytes)
        try reader.readVersion(Self.formatVersion)
        let start = reader.offset
        switch try reader.readByte() {
        case Tag.status: self = .status
        case Tag.order: self = .order(try reader.read())
        case Tag.change: self = .change(try reader.read())
        default: throw .invalid(what: "ask", offset: start)
        }
        try reader.finish()
    }
}

/// An order as it travels to the owner.
package struct LinkOrderFrame: Hashable, Sendable {
    package enum Kind: Hashable, Sendable {
        case request(LinkSubject, SealedCard, sealedCode: [UInt8]?, followsAuthorization: Bool)
        /// With a card only in a cluster of version 2.
        case advice(undoes: LinkOrder.ReversedRequest?, card: SealedCard?)
    }

    /// The owner's term.
    let term: Term
    /// On the owner's clock.
    let sendBy: MonotonicInstant
    let fence: LinkFence
    let link: String
    let kind: Kind
    /// In the form of the link's connector.
    let message: [UInt8]

    package init(
        term: Term, sendBy: MonotonicInstant, fence: LinkFence, link: String, kind: Kind,
        message: [UInt8]
    ) {
        self.term = term
        self.sendBy = sendBy
        self.fence = fence
        self.link = link
        self.kind = kind
        self.message = message
    }
}

/// An answer of the owner of a region's links.
package enum LinkAnswer: Hashable, Sendable {
    case report(LinkReport)
    /// The outcome of an order, with the owner's term and its clock.
    case reply(LinkReply, term: Term, clock: MonotonicInstant)
    case changed(LinkRefusal?)

    private static let formatVersion: UInt8 = 1

    private enum Tag {
        static let report: UInt8 = 11
        static let reply: UInt8 = 12
        static let changed: UInt8 = 13
    }

    package func encoded() -> [UInt8] {
        var writer = ByteWriter(capacity: 512)
        writer.write(Self.formatVersion)
        switch self {
        case .report(let report):
            writer.write(Tag.report)
            writer.write(report)
        case .reply(let reply, let term, let clock):
            writer.write(Tag.reply)
            writer.writeVarint(term)
            writer.write(clock)
            writer.write(reply)
        case .changed(let refusal):
            writer.write(Tag.changed)
            writer.writeOptional(refusal) { $0.write($1.tag) }
        }
        return writer.bytes
    }

    package init(encoded bytes: [UInt8]) throws(Primitives.DecodingError) {
        var reader = ByteReader(bytes)
        try reader.readVersion(Self.formatVersion)
        let start = reader.offset
        switch try reader.readByte() {
        case Tag.report:
            self = .report(try reader.read())
        case Tag.reply:
            let term = try reader.readVarint()
            let clock = try reader.readInstant()
            self = .reply(try reader.read(), term: term, clock: clock)
        case Tag.changed:
            self = .changed(
                try reader.readOptional { (reader) throws(Primitives.DecodingError) in
                    try LinkRefusal(from: &reader)
                })
        default: throw .invalid(what: "answer", offset: start)
        }
        try reader.finish()
    }
}

// MARK: - Parts

extension ByteWriter {
    mutating func write(_ instant: MonotonicInstant) {
        writeSigned(instant.nanoseconds)
    }
}

extension ByteReader {
    mutating func readInstant() throws(Primitives.DecodingError) -> MonotonicInstant {
        MonotonicInstant(nanoseconds: try readSigned())
    }
}

extension LinkRefusal {
    fileprivate var tag: UInt8 {
        switch self {
        case .noSuchLink: 0
        case .tooMany: 1
        }
    }

    fileprivate init(from reader: inout ByteReader) throws(Primitives.DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .noSuchLink
        case 1: self = .tooMany
        default: throw .invalid(what: "refusal", offset: start)
        }
    }
}

extension LinkSession: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(UInt64(group.rawValue), term, stream)
    }

    package init(from reader: inout ByteReader) throws(Primitives.DecodingError) {
        group = GroupID(try reader.readInteger(UInt32.self))
        term = try reader.readVarint()
        stream = try reader.readVarint()
    }
}

extension LinkFence: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(UInt64(group.rawValue), term)
    }

    package init(from reader: inout ByteReader) throws(Primitives.DecodingError) {
        group = GroupID(try reader.readInteger(UInt32.self))
        term = try reader.readVarint()
    }
}

extension LinkSubject: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(payment, request)
    }

    package init(from reader: inout ByteReader) throws(Primitives.DecodingError) {
        payment = try reader.read()
        request = try reader.read()
    }
}

extension SealedCard: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(method, merchant)
        writer.write(bytes)
    }

    public init(from reader: inout ByteReader) throws(Primitives.DecodingError) {
        method = try reader.read()
        merchant = try reader.read()
        bytes = try reader.readBytes()
    }
}

extension LinkOrder.ReversedRequest: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(session, isQuiet)
    }

    package init(from reader: inout ByteReader) throws(Primitives.DecodingError) {
        session = try reader.readOptional()
        isQuiet = try reader.readBool()
    }
}

extension LinkOrderFrame: BinaryCodable {
    private enum Tag {
        static let request: UInt8 = 0
        static let advice: UInt8 = 1
        static let adviceWithCard: UInt8 = 2
    }

    package func encode(to writer: inout ByteWriter) {
        writer.writeVarint(term)
        writer.write(sendBy)
        writer.write(fence)
        writer.write(link)
        switch kind {
        case .request(let subject, let card, let sealedCode, let followsAuthorization):
            writer.write(Tag.request)
            writer.write(subject)
            writer.write(card)
            writer.writeOptional(sealedCode) { $0.write($1) }
            writer.write(followsAuthorization)
        case .advice(let original, let card):
            writer.write(card == nil ? Tag.advice : Tag.adviceWithCard)
            writer.writeOptional(original)
            if let card { writer.write(card) }
        }
        writer.write(message)
    }

    package init(from reader: inout ByteReader) throws(Primitives.DecodingError) {
        term = try reader.readVarint()
        sendBy = try reader.readInstant()
        fence = try reader.read()
        link = try reader.readString()
        let start = reader.offset
        switch try reader.readByte() {
        case Tag.request:
            let subject: LinkSubject = try reader.read()
            let card: SealedCard = try reader.read()
            let code = try reader.readOptional { (reader) throws(Primitives.DecodingError) in
                try reader.readBytes()
            }
            kind = .request(
                subject, card, sealedCode: code, followsAuthorization: try reader.readBool())
        case Tag.advice:
            kind = .advice(undoes: try reader.readOptional(), card: nil)
        case Tag.adviceWithCard:
            kind = .advice(undoes: try reader.readOptional(), card: try reader.read())
        default: throw .invalid(what: "order", offset: start)
        }
        message = try reader.readBytes()
    }
}
