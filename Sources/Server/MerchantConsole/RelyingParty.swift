package import Environment
import Payments
package import Primitives
import WebWire

/// The client's side of OpenID Connect's code flow with PKCE, for both consoles.
///
///     begin:  discovery ─▶ the address that the browser visits
///     finish: state ─▶ discovery ─▶ code for tokens ─▶ keys ─▶ ID token
///             ─▶ access token, if the groups are absent ─▶ user info, if a claim still is
///
/// It caches nothing: sign-ins are rare, and a rotated or withdrawn key counts at once.
package struct RelyingParty: Sendable {
    private let issuer: String
    private let clientID: String
    private let clientSecret: String?
    private let scope: String
    private let claimNames: SignOnIdentity.ClaimNames
    private let redirectURI: String
    private let web: any WebFetcher
    private let signatures: any TokenSignatures

    package static let usualScope = "openid email profile"
    /// In seconds: the allowance for the provider's clock.
    private static let clockSkewMax: Int64 = 60

    package init(
        issuer: String, clientID: String, clientSecret: String?, scope: String,
        claimNames: SignOnIdentity.ClaimNames, redirectURI: String, web: any WebFetcher,
        signatures: any TokenSignatures
    ) {
        (self.issuer, self.clientID, self.clientSecret) = (issuer, clientID, clientSecret)
        (self.scope, self.claimNames, self.redirectURI) = (scope, claimNames, redirectURI)
        (self.web, self.signatures) = (web, signatures)
    }

    /// Checks all that can be checked without a person.
    package func check() async throws(SignOnFailure) {
        let metadata = try await discover()
        _ = try endpoint("authorization_endpoint", in: metadata)
        _ = try endpoint("token_endpoint", in: metadata)
        _ = try await keys(metadata)
    }

    /// The address at which the person signs in.
    package func begin(_ attempt: SignOnAttempt) async throws(SignOnFailure) -> String {
        let url = try endpoint("authorization_endpoint", in: try await discover())
        let query = FormText.text([
            ("response_type", "code"), ("client_id", clientID), ("redirect_uri", redirectURI),
            ("scope", scope), ("state", attempt.state), ("nonce", attempt.nonce),
            ("code_challenge", Base64URL.digest(of: attempt.verifier)),
            ("code_challenge_method", "S256"),
        ])
        return url + (url.contains("?") ? "&" : "?") + query
    }

    /// - Parameter query: of the address to which the provider has sent the browser back.
    package func finish(
        _ attempt: SignOnAttempt, query: String, now: Timestamp
    ) async throws(SignOnFailure) -> SignOnIdentity {
        let code = try code(in: query, of: attempt)
        let metadata = try await discover()
        let tokens = try await exchange(code, attempt, metadata)
        guard let token = Self.token(tokens["id_token"]) else {
            throw .refused("The provider sent no ID token that is signed by RSA, ECDSA or EdDSA.")
        }
        let keys = try await keys(metadata)
        guard await signatures.verifies(token, among: keys) else {
            throw .refused("The provider's ID token is not signed by one of its public keys.")
        }
        if let claim = wrongClaim(of: token, attempt, at: now.seconds) {
            throw .refused("The claim \(claim) of the provider's ID token is not the expected one.")
        }
        var identity = try SignOnIdentity(idToken: token.claims, claimNames)
        // By default Keycloak has its roles in the access token alone. That comes before the
        // user info, whose server may refuse so large a token in a header.
        if identity.lacksGroups, let access = Self.token(tokens["access_token"]),
            ["iss", "sub"].allSatisfy({ access.claims[$0] == token.claims[$0] }),
            await signatures.verifies(access, among: keys)
        {
            identity.add(accessToken: access.claims)
        }
        if identity.lacksEmail || identity.lacksGroups, metadata["userinfo_endpoint"] != .null,
            let access = tokens["access_token"].text, access.isPrintableASCII
        {
            let more = try await document(
                "user info", at: try endpoint("userinfo_endpoint", in: metadata),
                headers: [("Authorization", "Bearer \(access)")])
            guard more["sub"] == token.claims["sub"] else {
                throw .refused("The provider's user info is about another person.")
            }
            identity.add(userInfo: more)
        }
        return identity
    }

    /// The bound of the provider's answer is the token's too: Keycloak lists every group.
    private static func token(_ value: JSONValue) -> WebToken? {
        value.text.flatMap { WebToken($0, byteCountMax: .max) }
    }

    private func code(in query: String, of attempt: SignOnAttempt) throws(SignOnFailure) -> String {
        let pairs = FormText.pairs(query.utf8)
        func value(_ name: String) -> String? { pairs.first { $0.name == name }?.value }
        // RFC 9207 has `iss`.
        guard areEqualSecrets((value("state") ?? "").utf8, attempt.state.utf8),
            value("iss") ?? issuer == issuer
        else { throw .stale }
        guard let code = value("code") else {
            throw .refused("The provider did not sign you in\(Self.shown(error: value("error"))).")
        }
        return code
    }

    /// OpenID Connect Core, section 3.1.3.7.
    private func wrongClaim(of token: WebToken, _ attempt: SignOnAttempt, at now: Int64) -> String?
    {
        let (claims, latest) = (token.claims, now + Self.clockSkewMax)
        let party = claims["azp"].text ?? (token.audiences.count == 1 ? clientID : nil)
        if claims["iss"].text != issuer { return "iss" }
        if !token.audiences.contains(clientID) { return "aud" }
        if party != clientID { return "azp" }
        if claims["nonce"].text != attempt.nonce { return "nonce" }
        if token.seconds("exp") ?? 0 <= now - Self.clockSkewMax { return "exp" }
        if token.seconds("iat") ?? .max > latest { return "iat" }
        return token.seconds("nbf") ?? 0 > latest ? "nbf" : nil
    }

    // MARK: Requests

    private func discover() async throws(SignOnFailure) -> JSONValue {
        guard HTTPURL(issuer)?.isConfidential == true, !issuer.contains(where: "?#".contains) else {
            throw .provider("The issuer must be an https URL without a query.")
        }
        let root = issuer.hasSuffix("/") ? issuer : issuer + "/"
        let metadata = try await document("metadata", at: root + ".well-known/openid-configuration")
        guard metadata["issuer"].text == issuer else {
            throw .provider(
                "The provider's metadata names another issuer. Copy it exactly, with any slash at "
                    + "its end.")
        }
        return metadata
    }

    private func endpoint(_ name: String, in metadata: JSONValue) throws(SignOnFailure) -> String {
        guard let url = HTTPURL(metadata[name].text ?? ""), url.isConfidential,
            url.isSecure || HTTPURL(issuer)?.isSecure == false
        else { throw .provider("The provider's metadata has no \(name) of https.") }
        return url.text
    }

    private func keys(_ metadata: JSONValue) async throws(SignOnFailure) -> [WebKey] {
        let url = try endpoint("jwks_uri", in: metadata)
        let keys = WebKey.all(in: try await document("keys", at: url))
        guard !keys.isEmpty else { throw .provider("The provider publishes no usable key.") }
        return keys
    }

    private func exchange(
        _ code: String, _ attempt: SignOnAttempt, _ metadata: JSONValue
    ) async throws(SignOnFailure) -> JSONValue {
        var headers: WebHeaders = [("Content-Type", "application/x-www-form-urlencoded")]
        var form: [(String, String?)] = [
            ("grant_type", "authorization_code"), ("code", code), ("redirect_uri", redirectURI),
            ("code_verifier", attempt.verifier),
        ]
        let methods = metadata["token_endpoint_auth_methods_supported"].elements
        if let clientSecret, methods.isEmpty || methods.contains("client_secret_basic") {
            let pair = FormText.escaped(clientID) + ":" + FormText.escaped(clientSecret)
            headers.append(("Authorization", "Basic " + Base64.encoded(Array(pair.utf8))))
        } else {
            form += [("client_id", clientID), ("client_secret", clientSecret)]
        }
        return try await document(
            "tokens", at: try endpoint("token_endpoint", in: metadata), headers: headers,
            body: Array(FormText.text(form).utf8))
    }

    private func document(
        _ name: String, at url: String, headers: WebHeaders = [], body: [UInt8]? = nil
    ) async throws(SignOnFailure) -> JSONValue {
        let headers = headers + [("Accept", "application/json"), ("User-Agent", "Sunny")]
        let lead = "The request for the provider's \(name) failed"
        switch await web.fetch(url, headers: headers, body: body) {
        case .failed(let cause): throw .provider("\(lead): \(cause).")
        case .answered(let response):
            let json = JSONValue(parsing: response.body) ?? .null
            guard response.status == 200 else {
                let error = Self.shown(error: json["error"].text)
                let text = "\(lead): status \(response.status)\(error)."
                throw body != nil && response.status < 500 ? .refused(text) : .provider(text)
            }
            guard case .object = json else { throw .provider("\(lead): no JSON object.") }
            return json
        }
    }

    /// Only codes such as `access_denied`: no other text of a stranger's server reaches a page.
    private static func shown(error: String?) -> String {
        guard let error, (1...40).contains(error.utf8.count),
            error.allSatisfy({ $0.isASCII && ($0.isLowercase || $0 == "_") })
        else { return "" }
        return " (\(error))"
    }
}

/// One sign-in in flight. All of it derives from a secret in the browser's cookie.
package struct SignOnAttempt: Sendable {
    package let state: String
    fileprivate let nonce: String
    fileprivate let verifier: String

    package init(secret: String) {
        state = Base64URL.digest(of: "state \(secret)")
        nonce = Base64URL.digest(of: "nonce \(secret)")
        verifier = Base64URL.digest(of: "verifier \(secret)")
    }
}

/// A failed sign-in, in a sentence for the person.
package enum SignOnFailure: Error, Hashable, CustomStringConvertible {
    /// The provider cannot be reached, or is set up wrongly.
    case provider(String)
    case refused(String)

    package static let stale = SignOnFailure.refused(
        "This sign-in is used, too old, or began in another browser. Begin again.")

    package var description: String {
        switch self {
        case .provider(let text), .refused(let text): text
        }
    }
}

extension HTTPURL {
    fileprivate var isConfidential: Bool {
        isSecure || ["localhost", "127.0.0.1", "::1"].contains(host)
    }
}

extension String {
    var isPrintableASCII: Bool { utf8.allSatisfy { (0x20...0x7E).contains($0) } }
}
