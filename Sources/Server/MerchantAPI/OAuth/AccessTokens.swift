package import Environment
package import Payments
import Primitives
import Records
import Requests
import WebWire

/// The node's contribution to OAuth.
package struct OAuthParts: Sendable {
    let signatures: any TokenSignatures
    let cluster: String
    /// Any account in each jurisdiction. Loop only.
    let sampleAccounts: @Sendable () -> [MerchantID]

    package init(
        signatures: any TokenSignatures, cluster: String,
        sampleAccounts: @escaping @Sendable () -> [MerchantID]
    ) {
        (self.signatures, self.cluster, self.sampleAccounts) = (signatures, cluster, sampleAccounts)
    }
}

/// The claims of an access token (RFC 9068).
struct AccessToken: Sendable {
    let issuer: String
    let merchant: MerchantID
    let client: OAuthClientID
    let handle: TokenHandle
    let scope: OAuthScope
    /// In seconds.
    let issued: Int64
    /// The thumbprint of the DPoP key.
    let proofKey: String?

    var owner: MerchantMode { MerchantMode(merchant: merchant, isLive: client.owner.isLive) }
    var expires: Int64 { issued + TokenHandle.lifetimeSeconds }
    var type: String { proofKey == nil ? "Bearer" : "DPoP" }
}

/// Signs and verifies access tokens.
///
/// A signing key is derived from the cluster, the hour, and the key of the merchant's jurisdiction.
/// So keys rotate, and nodes agree on them, without a shard that all merchants would depend on.
actor AccessTokens {
    private struct KeyName: Hashable {
        let jurisdiction: String
        let hour: Int64
    }

    private struct SigningKey {
        let secret: Secret<[UInt8]>
        let publicKey: WebKey

        var id: JSONValue { .string(webDigest(of: publicKey.canonical.bytes)) }
    }

    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }
    nonisolated let parts: OAuthParts
    private let tokenizer: any CardTokenizer
    private let guide: (any JurisdictionGuide)?
    private var keys: [KeyName: SigningKey] = [:]
    /// By their SHA-256.
    private var verified: [[UInt8]: AccessToken] = [:]
    private var issues = PeriodCounter<RecordID>(period: .seconds(10))

    /// About 4 MiB.
    private static let verifiedCountMax = 10_000
    /// Within ten seconds: a large shop's processes that start together.
    private static let issueCountMax = 500

    init(
        _ parts: OAuthParts, loop: any NodeLoop, tokenizer: any CardTokenizer,
        guide: (any JurisdictionGuide)?
    ) {
        (self.parts, self.loop, self.tokenizer, self.guide) = (parts, loop, tokenizer, guide)
    }

    /// Counts an authenticated request to an endpoint.
    func admit(_ source: RecordID) throws(APIError) {
        guard issues.count(of: source, at: loop.now) < Self.issueCountMax else {
            throw .tooMany("This client sends too many requests. Use a token until it expires.")
        }
        issues.add(source, at: loop.now)
    }

    nonisolated func claims(of token: AccessToken) -> JSONValue {
        let claims: JSONValue = [
            "iss": .string(token.issuer), "aud": "urn:sunny:\(parts.cluster)",
            "sub": "\(token.merchant)", "client_id": "\(token.client)", "scope": "\(token.scope)",
            "iat": JSONValue(token.issued), "exp": JSONValue(token.expires),
            "jti": .string(Base64URL.encoded(token.handle.bytes)),
            "cnf": token.proofKey.map { ["jkt": .string($0)] } ?? .null,
        ]
        return claims.withoutNulls
    }

    func text(of token: AccessToken) async throws(APIError) -> String {
        let key = try await key(of: token.merchant, hour: token.issued / 3600)
        let header: JSONValue = ["alg": "ES256", "typ": "at+jwt", "kid": key.id]
        let signed = [header, claims(of: token)].map { Base64URL.encoded($0.bytes) }
            .joined(separator: ".")
        let signature = await parts.signatures.signature(
            of: Array(signed.utf8), secret: key.secret.reveal { $0 })
        guard let signature else { throw .unavailable }
        return signed + "." + Base64URL.encoded(signature)
    }

    /// Nil unless this cluster has signed it lately. It may have expired, or be revoked.
    func token(_ text: String, now: Timestamp) async throws(APIError) -> AccessToken? {
        let digest = tokenizer.sha256(of: Array(text.utf8))
        if let known = verified[digest] { return known }
        guard let given = WebToken(text), given.header["typ"] == "at+jwt",
            let token = Self.read(given), claims(of: token) == given.claims,
            (now.seconds - 3600...now.seconds + 60).contains(token.issued)
        else { return nil }
        let key = try await key(of: token.merchant, hour: token.issued / 3600)
        guard given.header["kid"] == key.id,
            await parts.signatures.verifies(given, with: key.publicKey)
        else { return nil }
        if verified.count >= Self.verifiedCountMax { verified = [:] }
        verified[digest] = token
        return token
    }

    /// The keys of the last, this and the next hour, of the jurisdictions that answer.
    func keySet(now: Timestamp) async -> JSONValue {
        var found: [JSONValue] = []
        for account in parts.sampleAccounts() {
            for hour in [0, -1, 1].map({ now.seconds / 3600 + $0 }) {
                guard let key = try? await key(of: account, hour: hour, within: .seconds(1)) else {
                    break
                }
                let use: JSONValue = ["kid": key.id, "use": "sig", "alg": "ES256"]
                found.append(.object(key.publicKey.canonical.members + use.members))
            }
        }
        return ["keys": .array(found)]
    }

    private static func read(_ token: WebToken) -> AccessToken? {
        let claims = token.claims
        guard let issuer = claims["iss"].text, let merchant = MerchantID(claims["sub"].text ?? ""),
            let client = OAuthClientID(claims["client_id"].text ?? ""),
            let handle = TokenHandle(bytes: Base64URL.decoded(claims["jti"].text ?? "") ?? []),
            let scope = OAuthScope(claims["scope"].text ?? ""), let issued = token.seconds("iat")
        else { return nil }
        return AccessToken(
            issuer: issuer, merchant: merchant, client: client, handle: handle, scope: scope,
            issued: issued, proofKey: claims["cnf"]["jkt"].text)
    }

    private func key(
        of merchant: MerchantID, hour: Int64, within time: Duration = OAuthRegistry.patience
    ) async throws(APIError) -> SigningKey {
        let name = KeyName(jurisdiction: guide?.jurisdiction(of: merchant) ?? "", hour: hour)
        if let key = keys[name] { return key }
        var message = ByteWriter()
        message.fields("sunny token signing key 1", parts.cluster, name.jurisdiction, hour)
        let digests = await tokenizer.keyedDigests(
            of: [message.bytes], for: merchant, deadline: loop.now + time)
        guard var secret = digests?.first else { throw .unavailable }
        // Below the order of the curve.
        secret[0] = min(secret[0], 0xFE)
        guard let publicKey = parts.signatures.publicKey(ofSecret: secret) else {
            throw .unavailable
        }
        let key = SigningKey(secret: Secret(secret), publicKey: publicKey)
        keys = keys.filter { abs($0.key.hour - hour) <= 2 }
        keys[name] = key
        return key
    }
}
