public import Payments
public import Primitives

// A consent begins a chain of secrets: a code, and then refresh tokens. Each is exchanged once for
// the next.
//
//   exchanged                            result
//   -----------------------------------  ---------------------------------------------------
//   the pending code, within a minute    its chain replaces the active one, whose tokens end
//   the newest refresh token             the next one
//   the previous secret, by its retry    nothing changes
//   any other secret of the chain        it was copied: the chain and its tokens end

/// A team member's decision on the consent page.
public struct OAuthConsent: Hashable, Sendable {
    public let scope: OAuthScope
    /// The member's id.
    public let member: String
    public let at: Timestamp
}

/// The code and the refresh tokens of one consent. Secrets are stored as their SHA-256.
public struct SecretChain: Hashable, Sendable {
    public let consent: OAuthConsent
    public let terms: CodeTerms
    public internal(set) var newest: [UInt8]
    public internal(set) var renewed: Timestamp
    /// The thumbprint of the DPoP key that the next exchange needs.
    public internal(set) var proofKey: String?

    /// A minute for a code, and 90 days for a refresh token.
    public var expires: Timestamp {
        renewed.advanced(byMilliseconds: newest == terms.code ? 60_000 : 90 * 86_400_000)
    }
}

/// A code, and the conditions of its exchange.
public struct CodeTerms: Hashable, Sendable {
    /// Also names the chain, as each refresh token contains the code.
    public let code: [UInt8]
    public let redirectURI: String
    /// Of PKCE, by S256.
    public let challenge: String
    /// The `scope` of the authorization request, where its words differ from those of the consent.
    /// From version 18 on.
    public let requestedScope: String?

    public init(
        code: [UInt8], redirectURI: String, challenge: String, requestedScope: String? = nil
    ) {
        (self.code, self.redirectURI, self.challenge) = (code, redirectURI, challenge)
        self.requestedScope = requestedScope
    }
}

/// The access of one client to one merchant's account, in that merchant's shard.
public struct OAuthGrant: Hashable, Sendable {
    public let merchant: MerchantID
    public let client: OAuthClientID
    public let terms: ClientTerms
    public let created: Timestamp
    var version: UInt64 = 0
    var pending: SecretChain?
    var active: SecretChain?
    public internal(set) var tokens = IssuedTokens()

    /// Two timeouts of Stripe's SDKs, and their backoff.
    private static let retryMilliseconds: Int64 = 180_000

    /// Nil before the first exchange, and after a revocation.
    public var consent: OAuthConsent? { active?.consent }
    public var renewed: Timestamp? { active?.renewed }
    /// The member who has given the consent in force.
    public var maker: Maker? { consent.flatMap { TeamMemberID($0.member) }.map { .member($0) } }

    public func chain(of code: [UInt8]) -> SecretChain? {
        pending?.terms.code == code ? pending : active?.terms.code == code ? active : nil
    }

    mutating func exchange(
        _ secret: [UInt8], of code: [UInt8], for next: [UInt8], proofKey: String?, at now: Timestamp
    ) throws(OAuthRefusal) {
        guard var chain = chain(of: code), now < chain.expires else { throw .missing }
        guard secret == chain.newest else {
            let isRecent = now < chain.renewed.advanced(byMilliseconds: Self.retryMilliseconds)
            if next != chain.newest || !isRecent { end(chainOf: code) }
            return
        }
        if secret == code {
            pending = nil
            tokens.revokeAll()
        }
        (chain.newest, chain.renewed) = (next, now)
        // Other clients' refresh tokens are bound to their credential (RFC 9449, section 5).
        chain.proofKey = if case .absent = terms.credential { proofKey } else { nil }
        active = chain
    }

    /// Nil ends both chains.
    mutating func end(chainOf code: [UInt8]?) {
        if code == nil || pending?.terms.code == code { pending = nil }
        if code == nil || active?.terms.code == code { active = nil }
    }
}

extension OAuthGrant: StoredRecord {
    public static var kind: RecordKind { .oauthGrant }

    public init?(record: MerchantRecord) {
        guard case .oauthGrant(let found) = record else { return nil }
        self = found
    }

    public var header: RecordHeader {
        RecordHeader(
            stem: client.grant(of: merchant).stem,
            owner: MerchantMode(merchant: merchant, isLive: client.owner.isLive), created: created,
            version: version)
    }

    public var erased: Self { self }
    public var aging: Aging { .sinceCreation }
    public var label: String { "grant to \(client)" }
    public var texts: FreeTexts { [:] }

    public func encode(to writer: inout ByteWriter) {
        writer.fields(merchant, client, terms, created)
        writer.fields(version, pending, active, tokens)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(
            merchant: try reader.field(), client: try reader.field(), terms: try reader.field(),
            created: try reader.field(), version: try reader.field(),
            pending: try reader.field(SecretChain?.self),
            active: try reader.field(SecretChain?.self), tokens: try reader.field())
    }
}

extension SecretChain: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(consent.scope, consent.member, consent.at)
        writer.fields(terms, newest, renewed, proofKey)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        consent = OAuthConsent(
            scope: try reader.field(), member: try reader.field(), at: try reader.field())
        (terms, newest, renewed) = (try reader.field(), try reader.field(), try reader.field())
        proofKey = try reader.field()
    }
}

extension CodeTerms: BinaryCodable {
    /// Stands in the place of the code's length, which is 32.
    private static let scopeTag: UInt8 = 84

    public func encode(to writer: inout ByteWriter) {
        if let requestedScope { writer.fields(Self.scopeTag, requestedScope) }
        writer.fields(code, redirectURI, challenge)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        var (ahead, requestedScope) = (reader, String?.none)
        if try ahead.readByte() == Self.scopeTag {
            requestedScope = try ahead.field(String.self)
            reader = ahead
        }
        self.init(
            code: try reader.field(), redirectURI: try reader.field(),
            challenge: try reader.field(), requestedScope: requestedScope)
    }
}
