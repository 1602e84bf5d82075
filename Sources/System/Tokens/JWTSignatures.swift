import Crypto
public import Environment
import FoundationEssentials
public import WebWire

/// The signatures of RFC 7518 and RFC 8037: elliptic curves by swift-crypto, RSA by OpenSSL.
/// Each is computed in a detached task, as it takes too long for the node's loop.
public struct JWTSignatures: TokenSignatures {
    public init() {}

    public func verifies(_ token: WebToken, with key: WebKey) async -> Bool {
        guard key.fits(token.algorithm) else { return false }
        let jwk = key.canonical
        return await Task.detached { (try? Self.verify(token, jwk)) ?? false }.value
    }

    public func signature(of bytes: [UInt8], secret: [UInt8]) async -> [UInt8]? {
        await Task.detached { try? Self.sign(bytes, secret) }.value
    }

    public func publicKey(ofSecret secret: [UInt8]) -> WebKey? {
        guard let key = try? P256.Signing.PrivateKey(rawRepresentation: secret) else { return nil }
        return Self.key("P-256", point: key.publicKey.rawRepresentation)
    }

    public func publicKey(pem: String) -> WebKey? {
        if let key = try? P256.Signing.PublicKey(pemRepresentation: pem) {
            return Self.key("P-256", point: key.rawRepresentation)
        }
        if let key = try? P384.Signing.PublicKey(pemRepresentation: pem) {
            return Self.key("P-384", point: key.rawRepresentation)
        }
        if let key = try? P521.Signing.PublicKey(pemRepresentation: pem) {
            return Self.key("P-521", point: key.rawRepresentation)
        }
        // OpenSSL would drop a second key in silence.
        guard pem.split(whereSeparator: \.isNewline).count(where: { $0.hasPrefix("-----") }) == 2,
            let key = OpenSSLKey(pem: pem)
        else { return nil }
        if let (modulus, exponent) = key.rsaNumbers {
            return WebKey(["kty": "RSA", "n": Self.text(modulus), "e": Self.text(exponent)])
        }
        guard let bytes = key.ed25519Bytes else { return nil }
        return WebKey(["kty": "OKP", "crv": "Ed25519", "x": Self.text(bytes)])
    }

    private static func sign(_ bytes: [UInt8], _ secret: [UInt8]) throws -> [UInt8] {
        let key = try P256.Signing.PrivateKey(rawRepresentation: secret)
        return Array(try key.signature(for: bytes).rawRepresentation)
    }

    private static func verify(_ token: WebToken, _ jwk: JSONValue) throws -> Bool {
        let (signature, message): ([UInt8], [UInt8]) = (token.signature, token.signedBytes)
        func bytes(_ name: String) -> [UInt8] { Base64URL.decoded(jwk[name].text ?? "") ?? [] }
        func rsa(_ digest: String, _ padding: OpenSSLKey.Padding) -> Bool {
            guard let key = OpenSSLKey(modulus: bytes("n"), exponent: bytes("e")) else {
                return false
            }
            return key.verifiesRSA(signature, of: message, digest: digest, padding: padding)
        }
        let point: [UInt8] = bytes("x") + bytes("y")
        return switch token.algorithm {
        case .es256:
            try P256.Signing.PublicKey(rawRepresentation: point).isValidSignature(
                P256.Signing.ECDSASignature(rawRepresentation: signature), for: message)
        case .es384:
            try P384.Signing.PublicKey(rawRepresentation: point).isValidSignature(
                P384.Signing.ECDSASignature(rawRepresentation: signature), for: message)
        case .es512:
            try P521.Signing.PublicKey(rawRepresentation: point).isValidSignature(
                P521.Signing.ECDSASignature(rawRepresentation: signature), for: message)
        case .rs256: rsa("SHA256", .pkcs1)
        case .rs384: rsa("SHA384", .pkcs1)
        case .rs512: rsa("SHA512", .pkcs1)
        case .ps256: rsa("SHA256", .pss)
        case .ps384: rsa("SHA384", .pss)
        case .ps512: rsa("SHA512", .pss)
        case .edDSA, .ed25519:
            try Curve25519.Signing.PublicKey(rawRepresentation: point)
                .isValidSignature(signature, for: message)
        }
    }

    /// A point is its two coordinates, one after the other.
    private static func key(_ curve: JSONValue, point: Data) -> WebKey? {
        let half: Int = point.count / 2
        return WebKey([
            "kty": "EC", "crv": curve, "x": text(point.prefix(half)), "y": text(point.suffix(half)),
        ])
    }

    private static func text(_ bytes: some Sequence<UInt8>) -> JSONValue {
        .string(Base64URL.encoded(Array(bytes)))
    }
}
