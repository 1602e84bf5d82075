public import Payments
public import Primitives

/// A change of a client, or of a merchant's grant to it.
public enum OAuthChange: Hashable, Sendable {
    case create(ClientTerms)
    /// Comes before the merchant's grant, so that a revocation finds it.
    case addMerchant(MerchantID)
    /// States only advance.
    case advance(to: OAuthClient.State)
    case consent(ClientTerms, OAuthScope, member: String, CodeTerms, proofKey: String?)
    case exchange(secret: [UInt8], code: [UInt8], next: [UInt8], proofKey: String?)
    /// Ends the chain of a code, or with nil the whole grant.
    case end(code: [UInt8]?)
    case revoke(TokenHandle)

    public func target(of client: OAuthClientID, at merchant: MerchantID) -> RecordID {
        switch self {
        case .create, .addMerchant, .advance: client.record
        case .revoke(let token) where token.source == client.record: client.record
        case .consent, .exchange, .end, .revoke: client.grant(of: merchant)
        }
    }

    /// The target's next version; the stored one where nothing changes.
    ///
    /// - Parameter stored: the shard's record with the target's id, of any owner.
    public func decide(
        on stored: MerchantRecord?, of client: OAuthClientID, by owner: MerchantMode,
        maker: Maker? = nil, now: Timestamp
    ) throws(OAuthRefusal) -> MerchantRecord {
        guard owner.isLive == client.owner.isLive, stored == nil || stored?.owner == owner else {
            throw .missing
        }
        switch (stored, self) {
        case (nil, .create(let terms)) where client.owner == owner:
            return .oauthClient(OAuthClient(id: client, created: now, terms: terms, maker: maker))
        case (nil, .consent(let terms, _, _, _, _)):
            let new = OAuthGrant(
                merchant: owner.merchant, client: client, terms: terms, created: now)
            return .oauthGrant(try applied(to: new, now))
        case (.oauthClient(let found)?, _) where found.id == client:
            return .oauthClient(try applied(to: found, now))
        case (.oauthGrant(let found)?, _) where found.client == client:
            return .oauthGrant(try applied(to: found, now))
        default: throw .missing
        }
    }

    private func applied(
        to client: OAuthClient, _ now: Timestamp
    ) throws(OAuthRefusal) -> OAuthClient {
        var next = client
        switch self {
        case .create(let terms):
            guard client.state == .active, terms == client.terms else { throw .exists }
        case .addMerchant(let merchant):
            guard client.state == .active else { throw .missing }
            if !client.merchants.contains(merchant) { next.merchants.append(merchant) }
            guard next.merchants.count <= OAuthClient.merchantCountMax else { throw .tooMany }
        case .advance(let state): if state.rawValue > client.state.rawValue { next.state = state }
        case .revoke(let token): next.tokens.revoke(token, at: now)
        case .consent, .exchange, .end: throw .missing
        }
        if next != client { next.version += 1 }
        return next
    }

    private func applied(to grant: OAuthGrant, _ now: Timestamp) throws(OAuthRefusal) -> OAuthGrant
    {
        var next = grant
        switch self {
        case .consent(_, let scope, let member, let terms, let proofKey):
            next.pending = SecretChain(
                consent: OAuthConsent(scope: scope, member: member, at: now), terms: terms,
                newest: terms.code, renewed: now, proofKey: proofKey)
        case .exchange(let secret, let code, let successor, let proofKey):
            try next.exchange(secret, of: code, for: successor, proofKey: proofKey, at: now)
        case .end(let code): next.end(chainOf: code)
        case .revoke(let token): next.tokens.revoke(token, at: now)
        case .create, .addMerchant, .advance: throw .missing
        }
        if next != grant { next.version += 1 }
        return next
    }
}

extension OAuthChange: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .create(let terms): writer.fields(0, terms)
        case .addMerchant(let merchant): writer.fields(1, merchant)
        case .advance(let state): writer.fields(2, state.rawValue)
        case .consent(let terms, let scope, let member, let code, let proofKey):
            writer.fields(3, terms, scope, member)
            writer.fields(code, proofKey)
        case .exchange(let secret, let code, let next, let proofKey):
            writer.fields(4, secret, code, next)
            writer.fields(proofKey)
        case .end(let code): writer.fields(5, code)
        case .revoke(let token): writer.fields(6, token)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .create(try reader.field())
        case 1: self = .addMerchant(try reader.field())
        case 2: self = .advance(to: try reader.readEnum())
        case 3:
            self = .consent(
                try reader.field(), try reader.field(), member: try reader.field(),
                try reader.field(), proofKey: try reader.field())
        case 4:
            self = .exchange(
                secret: try reader.field(), code: try reader.field(), next: try reader.field(),
                proofKey: try reader.field())
        case 5: self = .end(code: try reader.field())
        case 6: self = .revoke(try reader.field())
        default: throw .invalid(what: "change of an OAuth client", offset: start)
        }
    }
}
