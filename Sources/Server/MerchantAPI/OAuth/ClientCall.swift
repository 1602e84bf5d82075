import Environment
import Payments
import Primitives
import Records
import Requests
import WebWire

/// One request of a client to an endpoint. Loop only.
struct ClientCall: Sendable {
    private let request: APIRequest
    private let form: ClientForm
    private let issuer: String
    private let deadline: MonotonicInstant
    private let service: MerchantService
    private let tokens: AccessTokens

    private var registry: OAuthRegistry { service.oauthRegistry }
    private var now: Timestamp { service.gateway.agreedTime ?? service.loop.wallTime }
    private var isPublic: Bool { if case .absent = form.credential { true } else { false } }

    init(
        _ request: APIRequest, issuer: String, deadline: MonotonicInstant,
        _ service: MerchantService, _ tokens: AccessTokens
    ) throws(APIError) {
        form = try ClientForm(request)
        (self.request, self.issuer, self.deadline) = (request, issuer, deadline)
        (self.service, self.tokens) = (service, tokens)
    }

    // MARK: Tokens

    func token() async throws(APIError) -> JSONValue {
        switch try form.required("grant_type") {
        case "client_credentials":
            guard !isPublic else { throw .unknownClient }
            let (client, merchant) = (try await ownClient(), form.client.owner.merchant)
            let scope = try scope(within: client.terms.scope)
            let key = try await proofKey(client.terms, at: merchant, expected: nil)
            let handle = client.tokens.newHandle(of: client.id.record, random: service.random)
            return try await issue(
                handle, for: merchant, scope, requested: form["scope"], proofKey: key, refresh: nil)
        case "authorization_code": return try await exchange(form.required("code"), isCode: true)
        case "refresh_token":
            return try await exchange(form.required("refresh_token"), isCode: false)
        default:
            throw .oauth(
                "unsupported_grant_type",
                "The grant types are client_credentials, authorization_code and refresh_token.")
        }
    }

    private func exchange(_ text: String, isCode: Bool) async throws(APIError) -> JSONValue {
        let secret = ChainSecret(text, isCode: isCode)
        guard let grant = try await grant(of: secret?.merchant), let secret,
            let chain = secret.chain(in: grant)
        else { throw Self.unknownGrant }
        let source = grant.client.grant(of: grant.merchant)
        if isCode { try check(chain.terms) }
        if isPublic { try await admit(source) }
        let scope = isCode ? chain.consent.scope : try scope(within: chain.consent.scope)
        let key = try await proofKey(grant.terms, at: grant.merchant, expected: chain.proofKey)
        let next = try await successor(of: secret)
        let change = OAuthChange.exchange(
            secret: secret.digest, code: secret.codeDigest, next: next.digest, proofKey: key)
        let record = try await registry.perform(change, grant.client, at: grant.merchant)
        guard case .oauthGrant(let after)? = record else { throw Self.unknownGrant }
        guard after.chain(of: secret.codeDigest)?.newest == next.digest else {
            throw .oauth(
                "invalid_grant",
                "This code or refresh token was used before, so all tokens that came from it are "
                    + "revoked. Ask the merchant to consent again.")
        }
        let handle = after.tokens.newHandle(of: source, random: service.random)
        return try await issue(
            handle, for: grant.merchant, scope,
            requested: form["scope"] ?? chain.terms.requestedScope, proofKey: key, refresh: next)
    }

    /// With PKCE the redirect URI may be left out, as Stripe's SDKs do.
    private func check(_ terms: CodeTerms) throws(APIError) {
        let verifier = Array((form["code_verifier"] ?? "").utf8)
        guard (43...128).contains(verifier.count), webDigest(of: verifier) == terms.challenge,
            form["redirect_uri"]?.utf8.elementsEqual(terms.redirectURI.utf8) != false
        else {
            throw .oauth(
                "invalid_grant",
                "The code_verifier or the redirect_uri is not that of the authorization request.")
        }
    }

    /// The same for a retry under an idempotency key, by which the shard tells it from a copy.
    private func successor(of secret: ChainSecret) async throws(APIError) -> ChainSecret {
        let verifier = form["code_verifier"] ?? ""
        guard let key = request.header("idempotency-key"), !key.isEmpty else {
            return ChainSecret(after: secret, verifier: verifier, chance: service.random.bytes(32))
        }
        var message = ByteWriter()
        message.fields("sunny refresh token 1", secret.text, key)
        let digests = await service.tokenizer.keyedDigests(
            of: [message.bytes], for: secret.merchant, deadline: deadline)
        guard let chance = digests?.first else { throw .unavailable }
        return ChainSecret(after: secret, verifier: verifier, chance: chance)
    }

    private func scope(within widest: OAuthScope) throws(APIError) -> OAuthScope {
        guard let scope = widest.narrowed(to: form["scope"]) else {
            throw .oauth("invalid_scope", "The scope has to be a part of: \(widest)")
        }
        return scope
    }

    /// Spends the request's proof, and returns the thumbprint of its key.
    private func proofKey(
        _ terms: ClientTerms, at merchant: MerchantID, expected: String?
    ) async throws(APIError) -> String? {
        guard terms.needsProof || expected != nil || request.header("dpop") != nil else {
            return nil
        }
        let proof = try await SingleUse.proof(
            of: request, origin: issuer, accessToken: nil, now: now, tokens.parts.signatures)
        guard expected == nil || expected == proof.signer else {
            throw .badProof("is not signed by the key that the grant is bound to")
        }
        try await service.spend(proof, at: merchant, by: deadline)
        return proof.signer
    }

    private func issue(
        _ handle: TokenHandle, for merchant: MerchantID, _ scope: OAuthScope, requested: String?,
        proofKey: String?, refresh: ChainSecret?
    ) async throws(APIError) -> JSONValue {
        let token = AccessToken(
            issuer: issuer, merchant: merchant, client: form.client, handle: handle, scope: scope,
            issued: now.seconds, proofKey: proofKey)
        let text = try await tokens.text(of: token)
        return [
            "access_token": .string(text), "token_type": .string(token.type),
            "expires_in": JSONValue(TokenHandle.lifetimeSeconds),
            "scope": .string(scope.spelled(as: requested, in: service.gateway.clusterVersion)),
            "refresh_token": JSONValue(refresh?.text), "stripe_user_id": "\(merchant)",
            "livemode": .bool(token.owner.isLive),
        ]
    }

    // MARK: Introspection and revocation

    private enum OwnToken {
        case access(AccessToken)
        case refresh(ChainSecret, SecretChain)
    }

    /// RFC 7662.
    func introspect() async throws(APIError) -> JSONValue {
        switch try await ownToken() {
        case .access(let token)?:
            guard try await service.holder(of: token) != nil else { break }
            let state: JSONValue = ["active": true, "token_type": .string(token.type)]
            return .object(state.members + tokens.claims(of: token).members)
        case .refresh(let secret, let chain)?:
            guard chain.newest == secret.digest, now < chain.expires else { break }
            return [
                "active": true, "client_id": "\(form.client)", "sub": "\(secret.merchant)",
                "scope": "\(chain.consent.scope)", "exp": JSONValue(chain.expires.seconds),
            ]
        case nil: break
        }
        return ["active": false]
    }

    /// RFC 7009.
    func revoke() async throws(APIError) -> JSONValue {
        switch try await ownToken() {
        case .access(let token)?:
            _ = try await registry.perform(.revoke(token.handle), form.client, at: token.merchant)
        case .refresh(let secret, _)?:
            let change = OAuthChange.end(code: secret.codeDigest)
            _ = try await registry.perform(change, form.client, at: secret.merchant)
        case nil: break
        }
        return [:]
    }

    func deauthorize() async throws(APIError) -> JSONValue {
        guard !isPublic else { throw .unknownClient }
        guard let grant = try await grant(of: MerchantID(try form.required("stripe_user_id")))
        else {
            throw .invalid("This client is not connected to the account in stripe_user_id.")
        }
        _ = try await registry.revokeGrant(to: grant.client, of: grant.merchant)
        return ["stripe_user_id": "\(grant.merchant)"]
    }

    /// Authenticates the client. Another client's token counts as unknown.
    private func ownToken() async throws(APIError) -> OwnToken? {
        let text = try form.required("token")
        if let secret = ChainSecret(text, isCode: false) {
            guard let chain = secret.chain(in: try await grant(of: secret.merchant))
            else { return nil }
            if isPublic { try await admit(form.client.grant(of: secret.merchant)) }
            return .refresh(secret, chain)
        }
        let token = try await tokens.token(text, now: now)
        _ = try await grant(of: token?.handle.source.kind == .oauthGrant ? token?.merchant : nil)
        guard let token, token.client == form.client, now.seconds < token.expires else {
            return nil
        }
        if isPublic { try await admit(token.handle.source) }
        return .access(token)
    }

    // MARK: Authentication

    private func ownClient() async throws(APIError) -> OAuthClient {
        guard let client = try await registry.client(form.client) else { throw .unknownClient }
        try await authenticate(client.terms, client.id.record)
        return client
    }

    /// Authenticates the client. A grant in force has its terms, so that the shard of the client's
    /// owner is not needed.
    private func grant(of merchant: MerchantID?) async throws(APIError) -> OAuthGrant? {
        var grant: OAuthGrant?
        if let merchant { grant = try await registry.grant(to: form.client, of: merchant) }
        if let grant, grant.consent != nil {
            try await authenticate(grant.terms, grant.client.grant(of: grant.merchant))
        } else {
            _ = try await ownClient()
        }
        return grant
    }

    private func authenticate(_ terms: ClientTerms, _ source: RecordID) async throws(APIError) {
        switch (terms.credential, form.credential) {
        // It is admitted once it has shown a code or a token.
        case (.absent, .absent): return
        case (.secret(let digest, _), .secret(let secret)):
            let given = service.tokenizer.sha256(of: Array(secret.utf8))
            guard MerchantDirectory.isEqualInConstantTime(digest, given) else {
                throw .unknownClient
            }
        case (.keys(let texts), .assertion(let token)):
            let keys = texts.compactMap { WebKey(JSONValue(parsing: Array($0.utf8)) ?? .null) }
            guard await tokens.parts.signatures.verifies(token, among: keys) else {
                throw .unknownClient
            }
            try await spend(token)
        case (.absent, _), (.secret, _), (.keys, _): throw .unknownClient
        }
        try await admit(source)
    }

    /// Always at the client's own shard: an assertion names no merchant.
    private func spend(_ token: WebToken) async throws(APIError) {
        let audiences = ["", OAuthEndpoint.token.rawValue, request.path].map { issuer + $0 }
        guard let use = SingleUse.assertion(token, of: form.client, audiences: audiences, now: now),
            try await registry.spend(use, at: form.client.owner.merchant, deadline: deadline)
        else {
            throw .oauth(
                "invalid_client",
                "The assertion needs the client's id in iss and sub, the issuer as its only aud, "
                    + "an exp within the next hour, and a jti that was not used before.",
                status: 401)
        }
    }

    private func admit(_ source: RecordID) async throws(APIError) {
        request.onAuthentication()
        try await tokens.admit(source)
    }

    private static let unknownGrant = APIError.oauth(
        "invalid_grant", "The code or refresh token is unknown, has expired, or was revoked.")
}
