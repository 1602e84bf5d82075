import Environment
import Payments
import Primitives
import Records
import Requests
import Vault
import WebWire

/// A code or a refresh token. Each names its merchant, and so its shard:
///
///     ac_ <stem of the account> <24 random characters>
///     rt_ <the same two> <a mark of 16 characters> <32 characters that change>
///
/// The mark comes from the verifier. Without it, a code from a browser's history would give the
/// start of a refresh token, which is enough to end a public client's grant.
struct ChainSecret: Sendable {
    let merchant: MerchantID
    let text: String

    private static let randomCount = 24
    private static let markCount = 16
    private static let codeCount = 3 + IdentifierStem.characterCount + randomCount

    init(codeOf merchant: MerchantID, random: any RandomSource) {
        self.merchant = merchant
        text = "ac_" + merchant.stem.text + Base62.random(Self.randomCount, from: random)
    }

    /// - Parameter chance: 32 bytes.
    init(after other: ChainSecret, verifier: String, chance: [UInt8]) {
        merchant = other.merchant
        let count = other.mark.isEmpty ? Self.markCount : 0
        let new = sha256Digest(of: other.body + Array(verifier.utf8)).prefix(count) + chance
        let digits = other.body + other.mark + new.map { Base62.alphabet[Int($0) % 62] }
        text = "rt_" + String(decoding: digits, as: UTF8.self)
    }

    init?(_ text: String, isCode: Bool) {
        guard text.hasPrefix(isCode ? "ac_" : "rt_"),
            text.utf8.count == Self.codeCount + (isCode ? 0 : Self.markCount + 32),
            let stem = IdentifierStem(
                utf8: text.utf8.dropFirst(3).prefix(IdentifierStem.characterCount))
        else { return nil }
        (merchant, self.text) = (MerchantID(stem: stem), text)
    }

    func chain(in grant: OAuthGrant?) -> SecretChain? {
        grant?.chain(of: codeDigest).flatMap { $0.newest.starts(with: markDigest) ? $0 : nil }
    }

    var digest: [UInt8] { markDigest + sha256Digest(of: Array(text.utf8)) }
    var codeDigest: [UInt8] { sha256Digest(of: Array("ac_".utf8) + body) }
    private var markDigest: [UInt8] { mark.isEmpty ? [] : sha256Digest(of: mark) }
    private var mark: [UInt8] { Array(text.utf8.dropFirst(Self.codeCount).prefix(Self.markCount)) }
    private var body: [UInt8] { Array(text.utf8.prefix(Self.codeCount).dropFirst(3)) }
}

/// A DPoP proof or a client's assertion whose signature is verified. A class, so that it adds one
/// word to each `Caller`.
final class SingleUse: Sendable {
    /// The thumbprint of the proof's key, or the client's id.
    let signer: String
    let start: Timestamp
    let end: Timestamp
    private let id: String

    /// The lead that a client's clock may have, in seconds.
    private static let lead: Int64 = 15
    /// With the lead, the minute for which a shard keeps a minted key.
    private static let proofSeconds: Int64 = 45
    /// Authlib's assertions last an hour.
    private static let assertionSeconds: Int64 = 3600

    private init?(_ token: WebToken, by signer: String, from: Int64, until: Int64, now: Timestamp) {
        guard let id = token.claims["jti"].text, !id.isEmpty,
            from - Self.lead <= now.seconds, now.seconds < until
        else { return nil }
        (self.signer, self.id) = (signer, id)
        start = Timestamp(milliseconds: (from - Self.lead) * 1000)
        end = Timestamp(milliseconds: until * 1000)
    }

    /// The idempotency key under which a shard remembers it: for a minute, or for a day.
    func claim(at merchant: MerchantID) -> IdempotencyClaim {
        var message = ByteWriter()
        message.fields("sunny single use 1", merchant, signer, id)
        let digest = sha256Digest(of: message.bytes)
        return OAuthClientID(signer) == nil
            ? IdempotencyClaim(keyDigest: Array(digest.prefix(12)), fingerprint: [])
            : IdempotencyClaim(keyDigest: Array(digest.prefix(16)), fingerprint: digest)
    }

    /// Checks a request's proof (RFC 9449, section 4.3).
    static func proof(
        of request: APIRequest, origin: String, accessToken: String?, now: Timestamp,
        _ signatures: any TokenSignatures
    ) async throws(APIError) -> SingleUse {
        let headers = request.headers.filter { $0.name == "dpop" }
        guard headers.count == 1, let token = WebToken(headers[0].value),
            token.header["typ"] == "dpop+jwt", let key = WebKey(token.header["jwk"])
        else { throw .badProof("must be one signed JWT of type dpop+jwt, with a public jwk") }
        guard token.claims["htm"].text == request.method,
            let url = HTTPURL(String((token.claims["htu"].text ?? "").prefix { $0 != "?" })),
            url == HTTPURL(origin + request.path)
        else { throw .badProof("names another method or URL than that of this request") }
        if let accessToken, token.claims["ath"].text != webDigest(of: Array(accessToken.utf8)) {
            throw .badProof("lacks the hash of this access token in ath")
        }
        guard let made = token.seconds("iat"),
            let proof = SingleUse(
                token, by: webDigest(of: key.canonical.bytes), from: made,
                until: made + proofSeconds, now: now)
        else {
            throw .badProof(
                "needs a jti, and an iat of the last \(proofSeconds) seconds: check your clock")
        }
        guard await signatures.verifies(token, with: key) else {
            throw .badProof("has a wrong signature")
        }
        return proof
    }

    /// Checks the claims of an assertion (RFC 7523, section 3). With several audiences, each of
    /// them could use it at the others.
    static func assertion(
        _ token: WebToken, of client: OAuthClientID, audiences: [String], now: Timestamp
    ) -> SingleUse? {
        guard token.claims["iss"] == "\(client)", token.claims["sub"] == "\(client)",
            token.audiences.count == 1, let audience = HTTPURL(token.audiences[0]),
            audiences.contains(where: { HTTPURL($0) == audience }), let end = token.seconds("exp")
        else { return nil }
        let start = max(
            end - assertionSeconds, token.seconds("nbf") ?? 0, token.seconds("iat") ?? 0)
        return SingleUse(token, by: "\(client)", from: start, until: end, now: now)
    }
}

/// SHA-256 as PKCE and DPoP write it.
func webDigest(of bytes: [UInt8]) -> String { Base64URL.encoded(sha256Digest(of: bytes)) }

extension APIError {
    static let spentProof = badProof("was used before, or has expired: sign one for each request")

    static func badProof(_ fault: String) -> APIError {
        oauth("invalid_dpop_proof", "The proof in the DPoP header \(fault).", status: 401)
    }

    static func oauth(_ code: String, _ message: String, status: Int = 400) -> APIError {
        APIError(status: status, kind: .invalidRequest, code: code, message: message)
    }
}
