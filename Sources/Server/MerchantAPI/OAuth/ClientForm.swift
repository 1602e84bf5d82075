import Primitives
import Records
import WebWire

/// The parameters of a client's request, and its credential, which is not verified yet.
struct ClientForm: Sendable {
    enum Credential {
        case secret(String)
        case assertion(WebToken)
        case absent
    }

    let client: OAuthClientID
    let credential: Credential
    private let values: [String: String]

    /// An assertion and a token, each four times their usual size.
    private static let byteCountMax = 16 << 10
    private static let assertionType = "urn:ietf:params:oauth:client-assertion-type:jwt-bearer"

    init(_ request: APIRequest) throws(APIError) {
        let type = request.header("content-type")?.lowercased()
        guard type?.hasPrefix("application/x-www-form-urlencoded") != false, request.query.isEmpty,
            request.body.count <= Self.byteCountMax
        else {
            throw .invalid("Send the parameters as a form-encoded body of at most 16 KiB.")
        }
        var values: [String: String] = [:]
        // Empty and unknown parameters are ignored (RFC 6749, section 3.2).
        for (name, value) in request.body.read({ FormText.pairs($0) }) where !value.isEmpty {
            guard values.updateValue(value, forKey: name) == nil else {
                throw .invalid("A parameter is given more than once.")
            }
        }
        self.values = values
        let header = try Self.read(request.header("authorization"))
        // Stripe's SDKs send their global key beside a client_secret.
        let secret = values["client_secret"] ?? header.secret
        var names = [values["client_id"], header.name].compactMap { $0 }
        if let text = values["client_assertion"] {
            guard secret == nil, values["client_assertion_type"] == Self.assertionType,
                let token = WebToken(text)
            else { throw .unknownClient }
            names.append(token.claims["sub"].text ?? "")
            credential = .assertion(token)
        } else if let secret {
            names.append(OAuthClientID(secret: secret)?.description ?? "")
            credential = .secret(secret)
        } else {
            credential = .absent
        }
        guard Set(names).count == 1, let id = OAuthClientID(names[0]) else { throw .unknownClient }
        client = id
    }

    subscript(name: String) -> String? { values[name] }

    func required(_ name: String) throws(APIError) -> String {
        guard let value = values[name] else { throw .invalid("The parameter \(name) is missing.") }
        return value
    }

    /// Basic, or the secret alone as Stripe takes it.
    private static func read(_ header: String?) throws(APIError) -> (name: String?, secret: String?)
    {
        guard let words = header?.split(separator: " ") else { return (nil, nil) }
        guard words.count == 2 else { throw .unknownClient }
        if words[0].lowercased() == "bearer" { return (nil, String(words[1])) }
        guard words[0].lowercased() == "basic", let pair = Base64.decoded(Array(words[1].utf8))
        else { throw .unknownClient }
        // Both parts are form-encoded (RFC 6749, section 2.3.1).
        let parts = FormText.pairs(pair.map { $0 == UInt8(ascii: ":") ? UInt8(ascii: "=") : $0 })
        guard parts.count == 1, let (name, secret) = parts.first else { throw .unknownClient }
        guard secret.isEmpty else { return (name, secret) }
        return OAuthClientID(name) == nil ? (nil, name) : (name, nil)
    }
}

extension APIError {
    static let unknownClient = oauth(
        "invalid_client", "The client is unknown or revoked, or its credential is wrong.",
        status: 401)
}
