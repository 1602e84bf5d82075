import MerchantAPI
import Records
import WebWire

/// The query of `/oauth/authorize` (RFC 6749, section 4.1.1), whose client exists and has
/// registered its redirect URI. Any other query leads nowhere.
struct AuthorizationRequest: Sendable {
    /// A mistake that the client is told at its redirect URI.
    struct Mistake: Error {
        let code: String
        let message: String
    }

    /// The access that the client asks for, and the secrets that its code is bound to.
    struct Terms: Sendable {
        let scope: OAuthScope
        let challenge: String
        let proofKey: String?
    }

    let client: OAuthClient
    let redirectURI: String
    private let issuer: String?
    private let values: [String: String]

    /// Others are ignored, as the RFC demands.
    private static let names: Set = [
        "client_id", "redirect_uri", "response_type", "response_mode", "scope", "state",
        "code_challenge", "code_challenge_method", "dpop_jkt",
    ]

    init(_ query: String, issuer: String?, _ registry: OAuthRegistry) async throws(APIError) {
        var values: [String: String] = [:]
        for (name, value) in FormText.pairs(query.utf8)
        where Self.names.contains(name) && !value.isEmpty {
            guard values.updateValue(value, forKey: name) == nil else {
                throw .invalid("The parameter \(name) is given more than once.", param: name)
            }
        }
        guard let id = OAuthClientID(values["client_id"] ?? ""),
            let client = try await registry.client(id)
        else {
            throw .invalid("No app has this client_id. It may be revoked.", param: "client_id")
        }
        let registered = client.terms.redirectURIs
        guard let uri = values["redirect_uri"] ?? (registered.count == 1 ? registered[0] : nil),
            client.terms.allows(redirectURI: uri)
        else {
            throw .invalid(
                "The redirect_uri must be one that the app has registered, to the character.",
                param: "redirect_uri")
        }
        (self.client, redirectURI, self.issuer, self.values) = (client, uri, issuer, values)
    }

    var requestedScope: String? { values["scope"] }

    var terms: Result<Terms, Mistake> {
        func mistake(_ message: String, code: String = "invalid_request") -> Result<Terms, Mistake>
        {
            .failure(Mistake(code: code, message: message))
        }
        guard let type = values["response_type"] else { return mistake("Send response_type=code.") }
        guard type == "code" else {
            return mistake("The response_type must be code.", code: "unsupported_response_type")
        }
        guard values["response_mode"] ?? "query" == "query" else {
            return mistake("The response_mode must be query.")
        }
        guard let challenge = values["code_challenge"], OAuthRegistry.isDigest(challenge),
            values["code_challenge_method"] == "S256"
        else {
            return mistake("PKCE is required: send code_challenge and code_challenge_method=S256.")
        }
        guard values["dpop_jkt"].map(OAuthRegistry.isDigest) ?? true else {
            return mistake("The dpop_jkt must be the SHA-256 thumbprint of a key.")
        }
        guard let scope = client.terms.scope.narrowed(to: values["scope"]) else {
            return mistake("The scope is unknown, or beyond the app's own.", code: "invalid_scope")
        }
        return .success(Terms(scope: scope, challenge: challenge, proofKey: values["dpop_jkt"]))
    }

    /// The address that brings an answer to the client, with the issuer (RFC 9207).
    func redirect(_ answer: [(String, String?)]) -> String {
        redirectURI + (redirectURI.contains("?") ? "&" : "?")
            + FormText.text(answer + [("state", values["state"]), ("iss", issuer)])
    }

    func redirect(_ mistake: Mistake) -> String {
        redirect([("error", mistake.code), ("error_description", mistake.message)])
    }
}
