import Payments
public import Primitives

// The binary form of a node's request to the node that serves a merchant, and of the answer.
// Version 1 of both starts with the version and one tag; the four tags differ, so that an answer is
// never read as a request. The message has no length of its own: the frame has that, a checksum,
// and the time left.
//
//     ask      01 01 code merchant mode request-id claim command
//              01 02 merchant mode query
//              01 05 digest of the caller's key, and one of these from its tag on
//              01 06 as a command, of which only a stored answer is wanted
//              01 07 name of an ordered fault, and one of these from its tag on
//     answer   01 03 reply to a command
//              01 04 reply to a query
//
// The verification code comes first and not with its card, so that one place holds it, and so that
// the rest has its space before the code is written.
//
// A change of any part, or of a form in `Payments` within it, is a new version of the message.

/// A request to the node that serves a merchant's shard.
public indirect enum MerchantAsk: Sendable {
    /// The deadline is not in the bytes, as it is an instant of one node's clock: the frame has the
    /// time left instead.
    case command(MerchantRequest)
    case query(MerchantQuery, by: MerchantAsker)

    /// The version of the binary form.
    public static let formatVersion: UInt8 = 1

    /// The largest ask: a form of at most 64 KiB, a sealed card, and a few ids.
    public static let byteCountMax = 128 << 10

    /// Whether the bytes contain a card verification code. Both ends then keep them in buffers that
    /// they wipe: after writing, and after decoding. The owner of the code itself still has to wipe
    /// it.
    public var isSensitive: Bool {
        switch self {
        case .command(let request): request.command.verificationCode != nil
        case .query: false
        }
    }

    /// The binary form, in a buffer that was never moved, so that a wipe reaches every byte of a
    /// code. A wiped code counts as none.
    public func encoded() -> [UInt8] {
        var body = ByteWriter(capacity: 512)
        switch self {
        case .command(let request):
            request.encode(to: &body)
            return Self.message(
                body.bytes, request.isReplayOnly ? Tag.replay : Tag.command,
                key: request.keyDigest, fault: request.fault,
                isTraced: request.timeline != nil, with: request.command.verificationCode)
        case .query(let query, let asker):
            Self.begin(&body, key: asker.keyDigest)
            body.fields(Tag.query, asker.merchant, asker.isLive, query)
            return body.bytes
        }
    }

    package static func isTraced(_ message: [UInt8]) -> Bool {
        message.starts(with: [formatVersion, Tag.traced])
    }

    private static func begin(
        _ writer: inout ByteWriter, key: [UInt8]?, fault: OrderedFault? = nil,
        isTraced: Bool = false
    ) {
        writer.fields(formatVersion)
        if isTraced { writer.fields(Tag.traced) }
        if let fault {
            writer.fields(Tag.fault, fault.rawValue)
        }
        guard let key else { return }
        writer.fields(Tag.keyed, key)
    }

    private static func message(
        _ body: [UInt8], _ tag: UInt8, key: [UInt8]?, fault: OrderedFault?,
        isTraced: Bool, with code: SensitiveBytes?
    ) -> [UInt8] {
        // Version, tags, the key, and the longest count of the code's digits precede the two parts.
        var writer = ByteWriter(
            capacity: 16 + (key?.count ?? 0) + (fault?.rawValue.utf8.count ?? 0)
                + (code?.count ?? 0) + body.count)
        begin(&writer, key: key, fault: fault, isTraced: isTraced)
        writer.fields(tag, UInt64(code?.count ?? 0))
        code?.read { writer.writeRaw($0) }
        writer.writeRaw(body)
        return writer.bytes
    }

    /// Reads the output of `encoded`. The code gets a buffer of its own; the caller still has to
    /// wipe the bytes.
    ///
    /// - Parameter deadline: the time by which the caller needs an answer, on this node's clock.
    /// - Throws: `unsupportedVersion` for an unknown version, `invalid` for an unknown tag, a value
    ///   that a merchant's shard rejects, or too many bytes.
    public init(
        encoded bytes: ArraySlice<UInt8>, deadline: MonotonicInstant
    ) throws(DecodingError) {
        guard bytes.count <= Self.byteCountMax else {
            throw .invalid(what: "size of an ask", offset: 0)
        }
        var reader = ByteReader(bytes)
        try reader.readVersion(Self.formatVersion)
        var start = reader.offset
        var tag = try reader.readByte()
        if tag == Tag.traced { tag = try reader.readByte() }
        var fault: OrderedFault?
        if tag == Tag.fault {
            fault = OrderedFault(rawValue: try reader.field())
            guard fault != nil else { throw .invalid(what: "ordered fault", offset: start) }
            start = reader.offset
            tag = try reader.readByte()
        }
        var key: [UInt8]?
        if tag == Tag.keyed {
            key = try reader.field([UInt8].self)
            guard key?.count == 32 else { throw .invalid(what: "digest of a key", offset: start) }
            start = reader.offset
            tag = try reader.readByte()
        }
        switch tag {
        case Tag.command, Tag.replay:
            self = .command(
                try MerchantRequest(
                    from: &reader, key: key, isReplayOnly: tag == Tag.replay, fault: fault,
                    deadline: deadline))
        case Tag.query:
            let asker = MerchantAsker(
                merchant: try reader.field(), isLive: try reader.field(), keyDigest: key)
            self = .query(try reader.field(), by: asker)
        default: throw .invalid(what: "ask", offset: start)
        }
        try reader.finish()
    }

    public init(encoded bytes: [UInt8], deadline: MonotonicInstant) throws(DecodingError) {
        try self.init(encoded: bytes[...], deadline: deadline)
    }
}

/// An answer of the node that serves a merchant's shard.
public enum MerchantAnswer: Sendable {
    case command(CommandReply)
    indirect case query(QueryReply)

    /// The version of the binary form.
    public static let formatVersion: UInt8 = 1

    /// The largest answer: one frame. A page is `cut` to fit. A payment comes near this only with
    /// some sixty refunds and disputes that each have a full form of 64 KiB; instead of a larger
    /// one, a failure is sent.
    public static let byteCountMax = 4 << 20

    /// A reply as it may leave the leader: within a frame, and without a sealed card, which stays
    /// at the shard's nodes and so in its jurisdiction.
    package init(forPeer given: QueryReply, to query: MerchantQuery) {
        var reply = given
        if case .paymentMethod(let method?) = reply {
            reply = .paymentMethod(method.withoutSealedCard)
        }
        self = .query(reply.cut(for: query, toByteCount: Self.byteCountMax - 16))
    }

    /// The binary form. It is never sensitive: cards are sealed, and codes are not stored.
    public func encoded() -> [UInt8] {
        var writer = ByteWriter(capacity: 1024)
        writer.fields(Self.formatVersion)
        switch self {
        case .command(let reply): writer.fields(Tag.commandReply, reply)
        case .query(let reply): writer.fields(Tag.queryReply, reply)
        }
        return writer.bytes
    }

    /// The binary form behind the leader's spans. An answer beyond a frame's size is replaced: the
    /// leader itself can still give it.
    package func encoded(behind spans: [UInt8]) -> [UInt8] {
        let bytes = spans.isEmpty ? encoded() : spans + encoded()
        guard bytes.count > Self.byteCountMax - 16 else { return bytes }
        return switch self {
        case .command: spans + Self.command(.failure(.unavailable)).encoded()
        case .query: spans + Self.query(.failure(.unavailable)).encoded()
        }
    }

    /// Reads the output of `encoded`. The asker checks whether it `fits` the question.
    ///
    /// - Throws: `unsupportedVersion` for an unknown version, `invalid` for an unknown tag, an
    ///   outcome that names missing parts of its payment, or too many bytes.
    public init(encoded bytes: ArraySlice<UInt8>) throws(DecodingError) {
        guard bytes.count <= Self.byteCountMax else {
            throw .invalid(what: "size of an answer", offset: 0)
        }
        var reader = ByteReader(bytes)
        try reader.readVersion(Self.formatVersion)
        let start = reader.offset
        switch try reader.readByte() {
        case Tag.commandReply: self = .command(try reader.field())
        case Tag.queryReply: self = .query(try reader.field())
        default: throw .invalid(what: "answer", offset: start)
        }
        try reader.finish()
    }

    public init(encoded bytes: [UInt8]) throws(DecodingError) {
        try self.init(encoded: bytes[...])
    }
}

private enum Tag {
    static let command: UInt8 = 1
    static let query: UInt8 = 2
    static let commandReply: UInt8 = 3
    static let queryReply: UInt8 = 4
    static let keyed: UInt8 = 5
    static let replay: UInt8 = 6
    static let fault: UInt8 = 7
    /// The asker wants the leader's spans before the answer. From version 6 on.
    static let traced: UInt8 = 8
}
