public import Payments
public import Primitives

/// Names an access token at its shard. Its 32 bytes travel in place of a key's digest, so that the
/// leader checks a token wherever it checks a key. No key can be found that has them as its digest.
public struct TokenHandle: Hashable, Sendable {
    /// The client or the grant.
    public let source: RecordID
    let generation: UInt32
    let serial: [UInt8]

    public static let lifetimeSeconds: Int64 = 300

    /// The stem comes first: rate limits go by the first bytes, and so count all tokens as one key.
    public var bytes: [UInt8] {
        var writer = ByteWriter()
        writer.fields(source.stem, source.kind.rawValue)
        writer.writeFixed(generation)
        writer.writeRaw(serial)
        return writer.bytes
    }

    /// The most that the token may do, by its source; nil once it is revoked.
    public func scope(under record: MerchantRecord) -> OAuthScope? {
        if case .oauthClient(let client) = record, client.state == .active {
            return client.tokens.includes(self) ? client.terms.scope : nil
        }
        guard case .oauthGrant(let grant) = record, grant.tokens.includes(self) else { return nil }
        return grant.consent?.scope
    }
}

extension TokenHandle: BinaryCodable {
    fileprivate static let serialByteCount = 10

    public init?(bytes: [UInt8]) {
        var reader = ByteReader(bytes)
        guard let stem = try? reader.field(IdentifierStem.self), let tag = try? reader.readByte(),
            let kind = RecordKind(rawValue: tag), kind == .oauthClient || kind == .oauthGrant,
            let generation = try? reader.readFixed(UInt32.self),
            reader.remainingCount == Self.serialByteCount
        else { return nil }
        self.init(
            source: RecordID(kind, stem), generation: generation,
            serial: Array(bytes.suffix(Self.serialByteCount)))
    }

    public func encode(to writer: inout ByteWriter) { writer.fields(bytes) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        guard let handle = TokenHandle(bytes: try reader.field()) else {
            throw .invalid(what: "handle of a token", offset: reader.offset)
        }
        self = handle
    }
}

/// The access tokens of a client or a grant. Only revocations are stored.
public struct IssuedTokens: Hashable, Sendable {
    private struct Revocation: Hashable, Sendable {
        let serial: [UInt8]
        let at: Timestamp
    }

    private var generation: UInt32 = 0
    private var revocations: [Revocation] = []

    /// Each request searches them. One more ends all tokens so far.
    public static let revocationCountMax = 256

    init() {}

    public func newHandle(of source: RecordID, random: some RandomSource) -> TokenHandle {
        TokenHandle(
            source: source, generation: generation,
            serial: random.bytes(TokenHandle.serialByteCount))
    }

    func includes(_ token: TokenHandle) -> Bool {
        token.generation == generation && !revocations.contains { $0.serial == token.serial }
    }

    mutating func revoke(_ token: TokenHandle, at now: Timestamp) {
        guard includes(token) else { return }
        // Two lifetimes allow for clocks.
        let oldest = now.advanced(byMilliseconds: -2000 * TokenHandle.lifetimeSeconds)
        revocations.removeAll { $0.at < oldest }
        revocations.append(Revocation(serial: token.serial, at: now))
        if revocations.count > Self.revocationCountMax { revokeAll() }
    }

    mutating func revokeAll() { (generation, revocations) = (generation &+ 1, []) }
}

extension IssuedTokens: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.writeFixed(generation)
        writer.writeArray(revocations) { $0.fields($1.serial, $1.at) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        generation = try reader.readFixed(UInt32.self)
        revocations = try reader.readArray { (reader) throws(DecodingError) in
            Revocation(serial: try reader.field(), at: try reader.field())
        }
    }
}
