import Payments
import Primitives
import Records
import Testing

/// One row of a shard. A secret is one byte.
private final class Row {
    static let owner = MerchantMode(merchant: Fixture.merchant, isLive: false)
    static let id = OAuthClientID(owner: owner, stem: Fixture.stem)
    static let terms = ClientTerms(
        name: "Books", scope: OAuthScope("refunds:write,charges:read")!, credential: .absent,
        redirectURIs: ["https://a/b"], needsProof: false)

    private let random = SeededSource(seed: 1)
    var record: MerchantRecord?
    var seconds: Int64 = 0

    func apply(_ change: OAuthChange, by owner: MerchantMode = Row.owner) throws {
        let next = try change.decide(
            on: record, of: Self.id, by: owner, now: Timestamp(milliseconds: seconds * 1000))
        #expect(next == record || next.version == (record?.version ?? 0) + 1)
        #expect(try MerchantRecord(encoded: next.encoded) == next && next.outlivesRestore)
        record = next
    }

    func consent(_ code: UInt8, _ scope: OAuthScope = Row.terms.scope) throws {
        let terms = CodeTerms(code: [code], redirectURI: "https://a/b", challenge: "c")
        try apply(.consent(Self.terms, scope, member: "m", terms, proofKey: nil))
    }

    func exchange(_ secret: UInt8, for next: UInt8, code: UInt8 = 1) throws {
        try apply(.exchange(secret: [secret], code: [code], next: [next], proofKey: nil))
    }

    func token() -> TokenHandle {
        let tokens = OAuthClient(record: record!)?.tokens ?? OAuthGrant(record: record!)!.tokens
        return TokenHandle(bytes: tokens.newHandle(of: record!.id!, random: random).bytes)!
    }

    func accepts(_ token: TokenHandle) -> Bool { token.scope(under: record!) != nil }
}

@Suite struct OAuthTests {
    private let row = Row()

    @Test("an answer repeats the requested words only if all of them are granted")
    func spelling() throws {
        for text in [
            "read_write", "read_only", "refunds:read refunds:write", "files:read,events:read",
        ] {
            let granted = try #require(OAuthScope(text))
            #expect(granted.spelled(as: text, in: .newest) == text)
        }
        let narrow = Row.terms.scope
        for text in ["read_write", "charges:read", "other", nil] {
            #expect(narrow.spelled(as: text, in: .newest) == "charges:read refunds:write")
        }
        let older = try #require(OAuthScope("read_write")).known(in: ClusterFeature.oauth.version)
        #expect(older.spelled(as: "read_write", in: ClusterFeature.oauth.version) == "read_write")
        #expect(older.spelled(as: "read_write", in: .newest) == "read_write")
        #expect(older.spelled(as: "read_only", in: .newest) == older.description)
    }

    @Test("the requested scope of a code has a tag of its own") func requestedScope() throws {
        let terms = CodeTerms(code: [1], redirectURI: "u", challenge: "c", requestedScope: "s")
        #expect(terms.encoded == [84, 1, 0x73, 1, 1, 1, 0x75, 1, 0x63])
        #expect(try CodeTerms(encoded: terms.encoded) == terms)
    }

    @Test("a scope can only be narrowed") func scopes() {
        let scope = Row.terms.scope
        #expect(scope.narrowed(to: "read_write")?.description == "charges:read refunds:write")
        #expect(scope.narrowed(to: "read_only")?.description == "charges:read refunds:read")
        for wider in ["charges:write", "files:read", "refunds", " ", "read_only refunds:read"] {
            #expect(scope.narrowed(to: wider) == nil, "\(wider)")
        }
    }

    @Test(
        "an app's endpoint gets the events whose objects its present consent reads",
        arguments: [
            ("webhook_endpoints:write", ["webhook_endpoint"]),
            ("webhook_endpoints:write payouts:read", ["payout", "webhook_endpoint"]),
            ("webhook_endpoints:write customers:write", ["customer", "webhook_endpoint"]),
            ("webhook_endpoints:read customers:read events:read", []),
        ])
    func events(scope: String, objects: [String]) throws {
        func received() -> Set<String> {
            let types = EventType.allCases.filter(OAuthGrant(record: row.record!)!.receives)
            return Set(types.map { String($0.name.prefix { $0 != "." }) })
        }
        try row.consent(1, OAuthScope("webhook_endpoints:write events:read")!)
        #expect(received() == [])
        try row.exchange(1, for: 2)
        #expect(EventType.allCases.allSatisfy(OAuthGrant(record: row.record!)!.receives))
        try row.consent(3, OAuthScope(scope)!)
        try row.exchange(3, for: 4, code: 3)
        #expect(received() == Set(objects))
        try row.apply(.end(code: nil))
        #expect(received() == [])
    }

    @Test("a code lasts a minute, and an unused refresh token 90 days") func expiry() throws {
        try row.consent(1)
        row.seconds = 60
        #expect(throws: OAuthRefusal.missing) { try row.exchange(1, for: 2) }
        row.seconds = 59
        try row.exchange(1, for: 2)
        row.seconds += 90 * 86_400 - 1
        try row.exchange(2, for: 3)
        row.seconds += 90 * 86_400
        #expect(throws: OAuthRefusal.missing) { try row.exchange(3, for: 4) }
    }

    @Test(
        "a used secret ends its chain, unless it comes with a prompt retry",
        arguments: [(2, 3, 179, true), (2, 3, 180, false), (2, 4, 0, false), (1, 2, 0, false)])
    func reuse(secret: Int, next: Int, seconds: Int, isRetry: Bool) throws {
        try row.consent(1)
        try row.exchange(1, for: 2)
        try row.exchange(2, for: 3)
        let token = row.token()
        row.seconds = Int64(seconds)
        try row.exchange(UInt8(secret), for: UInt8(next))
        #expect(row.accepts(token) == isRetry)
    }

    @Test("a consent replaces the last one at its exchange, and revives no token")
    func consents() throws {
        try row.consent(1)
        try row.exchange(1, for: 2)
        let token = row.token()
        try row.consent(5)
        #expect(row.accepts(token))
        try row.apply(.end(code: nil))
        #expect(throws: OAuthRefusal.missing) { try row.exchange(5, for: 6, code: 5) }
        try row.consent(7)
        try row.exchange(7, for: 8, code: 7)
        #expect(!row.accepts(token) && row.accepts(row.token()))
    }

    @Test("one revocation too many ends all tokens so far") func revocations() throws {
        try row.apply(.create(Row.terms))
        let tokens = (0...IssuedTokens.revocationCountMax + 1).map { _ in row.token() }
        for token in tokens.dropLast(2) { try row.apply(.revoke(token)) }
        #expect(tokens.filter(row.accepts) == Array(tokens.suffix(2)))
        try row.apply(.revoke(tokens.last!))
        #expect(tokens.filter(row.accepts) == [] && row.accepts(row.token()))
    }

    @Test("only its owner revokes a client, and for good") func revokedClient() throws {
        try row.apply(.create(Row.terms))
        let other = MerchantMode(merchant: .operators, isLive: false)
        #expect(throws: OAuthRefusal.missing) { try row.apply(.advance(to: .revoked), by: other) }
        try row.apply(.advance(to: .revoking))
        try row.apply(.advance(to: .active))
        #expect(!row.accepts(row.token()))
        #expect(throws: OAuthRefusal.exists) { try row.apply(.create(Row.terms)) }
        #expect(throws: OAuthRefusal.missing) { try row.apply(.addMerchant(.operators)) }
    }
}
