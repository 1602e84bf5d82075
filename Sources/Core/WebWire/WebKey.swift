/// A public key for signatures, from a JWK (RFC 7517).
public struct WebKey: Hashable, Sendable {
    public let id: String?
    /// The required members, in the order of a thumbprint (RFC 7638).
    public let canonical: JSONValue
    private let algorithms: [WebToken.Algorithm]

    /// Providers publish a handful.
    private static let setCountMax = 32

    /// Nil for a private or symmetric key, and for one of another use, kind or size.
    public init?(_ jwk: JSONValue) {
        let sizes: [(name: String, bytes: ClosedRange<Int>)]
        let usable: [WebToken.Algorithm]
        switch (jwk["kty"].text, jwk["crv"].text) {
        case ("EC", "P-256"): (sizes, usable) = ([("x", 32...32), ("y", 32...32)], [.es256])
        case ("EC", "P-384"): (sizes, usable) = ([("x", 48...48), ("y", 48...48)], [.es384])
        case ("EC", "P-521"): (sizes, usable) = ([("x", 66...66), ("y", 66...66)], [.es512])
        case ("OKP", "Ed25519"): (sizes, usable) = ([("x", 32...32)], [.edDSA, .ed25519])
        case ("RSA", nil):
            // Bounds the work of a verification. Some libraries write a leading zero.
            sizes = [("e", 1...4), ("n", 256...513)]
            usable = [.rs256, .rs384, .rs512, .ps256, .ps384, .ps512]
        default: return nil
        }
        var members = [JSONValue.Member("kty", jwk["kty"])]
        if jwk["crv"].text != nil { members.append(JSONValue.Member("crv", jwk["crv"])) }
        for (name, size) in sizes {
            guard var bytes = Base64URL.decoded(jwk[name].text ?? "") else { return nil }
            // GnuTLS writes a coordinate as a number, with one leading zero more or some fewer.
            if jwk["kty"] == "EC", !bytes.isEmpty {
                let number = bytes.drop { $0 == 0 }
                bytes = Array(repeating: 0, count: max(0, size.lowerBound - number.count)) + number
            }
            guard size.contains(bytes.count) else { return nil }
            members.append(JSONValue.Member(name, .string(Base64URL.encoded(bytes))))
        }
        algorithms = usable.filter { jwk["alg"] == .null || jwk["alg"].text == $0.rawValue }
        guard jwk["d"] == .null, jwk["use"] == .null || jwk["use"] == "sig", !algorithms.isEmpty
        else { return nil }
        id = jwk["kid"].text
        canonical = .object(members.sorted { $0.name < $1.name })
    }

    /// The usable keys of a JWK set.
    public static func all(in set: JSONValue) -> [WebKey] {
        set["keys"].elements.prefix(setCountMax).compactMap { WebKey($0) }
    }

    public func fits(_ algorithm: WebToken.Algorithm) -> Bool { algorithms.contains(algorithm) }
}
