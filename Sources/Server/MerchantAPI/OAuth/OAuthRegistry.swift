package import Environment
package import Payments
import Primitives
package import Records
import Requests
import Vault
import WebWire

/// Clients and grants, at their shards.
///
/// A consent and a revocation each touch two shards, in an order that leaves no usable grant of a
/// revoked client:
///
///     consent      add the merchant to the client ─▶ store the code ─▶ read the client again
///     revocation   mark the client ─▶ end the grant of each of its merchants ─▶ delete the client
package actor OAuthRegistry {
    private nonisolated let loop: any NodeLoop
    private let gateway: any MerchantGateway
    private let random: any RandomSource

    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    /// An election, a round trip to another region, and a sync.
    static let patience = Duration.seconds(10)
    /// Grants that end together, and so share their syncs.
    private static let batchCount = 100

    init(loop: any NodeLoop, gateway: any MerchantGateway, random: any RandomSource) {
        (self.loop, self.gateway, self.random) = (loop, gateway, random)
    }

    /// Whether a text is a SHA-256 in Base64, as a challenge and a thumbprint are.
    package static func isDigest(_ text: String) -> Bool { Base64URL.decoded(text)?.count == 32 }

    /// May be repeated with the same terms.
    package func create(
        _ id: OAuthClientID, _ terms: ClientTerms, by maker: Maker
    ) async throws(APIError) -> OAuthClient {
        try terms.check()
        var terms = terms
        terms.scope = terms.scope.known(in: gateway.clusterVersion)
        guard !terms.scope.grants.isEmpty else { throw .beingUpdated }
        return try await change(id, .create(terms), by: maker)
    }

    /// Nil unless it is active.
    package func client(_ id: OAuthClientID) async throws(APIError) -> OAuthClient? {
        let client = try await ask(.record(OAuthClient.self, id.record.stem), of: id.owner)
        return client?.state == .active ? client : nil
    }

    func grant(to id: OAuthClientID, of merchant: MerchantID) async throws(APIError) -> OAuthGrant?
    {
        let owner = MerchantMode(merchant: merchant, isLive: id.owner.isLive)
        let grant = try await ask(.record(OAuthGrant.self, id.grant(of: merchant).stem), of: owner)
        return grant?.client == id ? grant : nil
    }

    package func clients(of owner: MerchantMode) async throws(APIError) -> [OAuthClient] {
        try await all(of: owner)
    }

    package func grants(of owner: MerchantMode) async throws(APIError) -> [OAuthGrant] {
        try await all(of: owner).filter { $0.consent != nil }
    }

    /// Ends a client with all its grants. After a failure it has to be repeated.
    package func revoke(_ id: OAuthClientID) async throws(APIError) -> OAuthClient {
        let merchants = try await change(id, .advance(to: .revoking)).merchants
        var leftCount = 0
        for start in stride(from: 0, to: merchants.count, by: Self.batchCount) {
            var tasks: [Task<Bool, Never>] = []
            for merchant in merchants[start...].prefix(Self.batchCount) {
                tasks.append(loop.spawn { await self.endGrant(to: id, of: merchant) })
            }
            for task in tasks where await !task.value { leftCount += 1 }
        }
        guard leftCount == 0 else {
            throw APIError(
                status: 503, kind: .apiError,
                message: "The client may still act for \(leftCount) merchants, whose shards did "
                    + "not answer. Revoke it again.", shouldRetry: true)
        }
        return try await change(id, .advance(to: .revoked))
    }

    private func endGrant(to id: OAuthClientID, of merchant: MerchantID) async -> Bool {
        do {
            _ = try await perform(.end(code: nil), id, at: merchant)
            return true
        } catch {
            return error.status == 404
        }
    }

    package func revokeGrant(
        to id: OAuthClientID, of merchant: MerchantID
    ) async throws(APIError) -> OAuthGrant {
        guard case .oauthGrant(let grant)? = try await perform(.end(code: nil), id, at: merchant)
        else { throw .noSuch("grant", "\(id)", param: "id", status: 404) }
        return grant
    }

    /// Stores a consent, and returns its code.
    package func authorize(
        _ client: OAuthClient, for merchant: MerchantID, scope: OAuthScope, member: String,
        redirectURI: String, challenge: String, proofKey: String?, requestedScope: String?
    ) async throws(APIError) -> String {
        guard client.terms.allows(redirectURI: redirectURI),
            scope.isWithin(client.terms.scope.access)
        else { throw .invalid("The client has not registered this redirect URI or scope.") }
        if !client.merchants.contains(merchant) {
            _ = try await change(client.id, .addMerchant(merchant))
        }
        let code = ChainSecret(codeOf: merchant, random: random)
        let words = scope.spelled(as: requestedScope, in: gateway.clusterVersion)
        let keepsWords = words != "\(scope)" && gateway.clusterVersion.supports(.shopParameters)
        let terms = CodeTerms(
            code: code.digest, redirectURI: redirectURI, challenge: challenge,
            requestedScope: keepsWords ? words : nil)
        let consent = OAuthChange.consent(
            client.terms, scope, member: member, terms, proofKey: proofKey)
        guard try await perform(consent, client.id, at: merchant) != nil,
            try await self.client(client.id) != nil
        else { throw .noSuch("client", "\(client.id)", param: "client_id", status: 404) }
        return code.text
    }

    /// Nil where the client, the grant or the secret is missing.
    func perform(
        _ change: OAuthChange, _ id: OAuthClientID, at merchant: MerchantID, by maker: Maker? = nil
    ) async throws(APIError) -> MerchantRecord? {
        guard gateway.clusterVersion.supports(.oauth) else { throw .beingUpdated }
        var request = MerchantRequest(
            merchant: merchant, isLive: id.owner.isLive,
            requestID: "req_" + Base62.random(14, from: random), claim: .minted(from: random),
            command: .object(.oauth(id, change)), deadline: loop.now + Self.patience)
        request.record(maker, in: gateway.clusterVersion)
        switch await gateway.perform(request) {
        case .outcome(.record(let record), _): return record
        case .outcome(.refused(.object(.oauth(.missing)), _), _): return nil
        case .outcome(.refused(.object(.oauth(.exists)), _), _):
            throw .invalid("The id \(id) is taken. Begin again, to get another.")
        case .outcome(.refused(.object(.oauth(.tooMany)), _), _):
            throw .invalid(
                "An account has at most \(OAuthClient.countMax) clients in each mode, and a client "
                    + "acts for at most \(OAuthClient.merchantCountMax) merchants.")
        case .outcome(.refused(.object(.account), _), _):
            throw .noSuch("account", "\(merchant)", param: "account", status: 404)
        case .outcome: throw .unavailable
        case .failure(let failure): throw APIError(failure, key: nil)
        }
    }

    /// Commits the use of a proof or an assertion; false unless it is the first, and in time.
    func spend(
        _ proof: SingleUse, at merchant: MerchantID, deadline: MonotonicInstant
    ) async throws(APIError) -> Bool {
        // Tells this use from another, however often it is sent to the shard.
        let use = random.next()
        let request = MerchantRequest(
            merchant: merchant, isLive: false, requestID: "", claim: proof.claim(at: merchant),
            command: .object(.spend(use, from: proof.start, until: proof.end)), deadline: deadline)
        while loop.now < deadline {
            switch await gateway.perform(request) {
            case .outcome(let outcome, _): return outcome == .refused(.object(.spent(by: use)), nil)
            // Another use is being committed.
            case .failure(.keyInUse), .failure(.unavailable):
                await loop.sleep(for: .milliseconds(50))
            case .failure(let failure): throw APIError(failure, key: nil)
            }
        }
        throw .unavailable
    }

    private func change(
        _ id: OAuthClientID, _ change: OAuthChange, by maker: Maker? = nil
    ) async throws(APIError) -> OAuthClient {
        let record = try await perform(change, id, at: id.owner.merchant, by: maker)
        guard case .oauthClient(let client)? = record
        else { throw .noSuch("client", "\(id)", param: "id", status: 404) }
        return client
    }

    func ask<Reply>(_ query: ShardQuery<Reply>, of owner: MerchantMode) async throws(APIError)
        -> Reply
    {
        guard gateway.clusterVersion.supports(.oauth) else { throw .beingUpdated }
        let reply = await gateway.ask(
            query, by: MerchantAsker(merchant: owner.merchant, isLive: owner.isLive),
            deadline: loop.now + Self.patience)
        do { return try reply.get() } catch { throw APIError(error, key: nil) }
    }

    private func all<Record: StoredRecord>(
        of owner: MerchantMode
    ) async throws(APIError) -> [Record] {
        var found: [Record] = []
        while true {
            let page = ObjectPage(
                kind: .all(Record.kind), limit: 100,
                cursor: found.last?.header.stem.map { .after($0) })
            guard let (records, hasMore) = try await ask(.objects(page), of: owner)
            else { throw .unavailable }
            found += records.compactMap { Record(record: $0) }
            guard hasMore, !records.isEmpty else { return found }
        }
    }
}

extension ClientCredential {
    /// An old key and a new one, for two places.
    private static let keyCountMax = 4

    package init(secret: String) {
        self = .secret(digest: sha256Digest(of: Array(secret.utf8)), hint: String(secret.suffix(4)))
    }

    /// Reads a JWK, a JWK set, or a public key in PEM.
    package init(publicKeys text: String, _ signatures: (any TokenSignatures)?) throws(APIError) {
        let keys: [WebKey?]
        if let json = JSONValue(parsing: Array(text.utf8)) {
            keys = (json["keys"] == .null ? [json] : json["keys"].elements).map { WebKey($0) }
        } else {
            let lines = text.drop { $0 != "-" }.split(whereSeparator: \.isNewline)
            keys = [signatures?.publicKey(pem: lines.joined(separator: "\n"))]
        }
        guard (1...Self.keyCountMax).contains(keys.count), !keys.contains(nil),
            !text.contains("PRIVATE KEY")
        else {
            throw .invalid(
                "Give a public key in PEM, as a JWK, or as a set of up to \(Self.keyCountMax) "
                    + "JWKs: P-256, P-384, P-521, Ed25519, or RSA of 2048 to 4096 bits. The "
                    + "private key stays with the client.", param: "public_key")
        }
        self = .keys(
            keys.compactMap { $0 }.map { String(decoding: $0.canonical.bytes, as: UTF8.self) })
    }
}

extension ClientTerms {
    /// The bounds keep a grant's copy small.
    fileprivate func check() throws(APIError) {
        let hidden: [Unicode.GeneralCategory] = [
            .control, .format, .lineSeparator, .paragraphSeparator,
        ]
        guard name.unicodeScalars.count <= 100, !name.allSatisfy(\.isWhitespace),
            !name.unicodeScalars.contains(where: { hidden.contains($0.properties.generalCategory) })
        else { throw .invalid("A client's name has 1 to 100 visible characters.", param: "name") }
        guard redirectURIs.count <= 10, redirectURIs.allSatisfy(Self.isRedirectURI) else {
            throw .invalid(
                "A client has up to 10 redirect URIs of up to 500 characters. Each begins with "
                    + "https://, or with http:// for localhost, 127.0.0.1 and [::1], and has no "
                    + "user, wildcard or fragment.", param: "redirect_uris")
        }
        guard !([name] + redirectURIs).contains(where: { CardNumber.isEvident(in: $0) }) else {
            throw .cardNumber(in: "The name or a redirect URI", param: nil)
        }
        guard credential != .absent || !redirectURIs.isEmpty else {
            throw .invalid("A public client needs a redirect URI.", param: "redirect_uris")
        }
    }

    private static func isRedirectURI(_ text: String) -> Bool {
        guard text.utf8.count <= 500, !text.contains(where: { "#*\\\"<>".contains($0) }),
            let url = HTTPURL(text)
        else { return false }
        return url.isSecure || ["localhost", "127.0.0.1", "::1"].contains(url.host)
    }
}
