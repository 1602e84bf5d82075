import Crypto
public import Environment
import Foundation
import JWTKit
public import WebWire

/// The signatures of jwt-kit. Each call gives it one key with one algorithm, as a collection of
/// several falls back to its first key, and may take the algorithm from the token.
public struct JWTSignatures: TokenSignatures {
    public init() {}

    public func verifies(_ token: WebToken, with key: WebKey) async -> Bool {
        guard key.fits(token.algorithm) else { return false }
        return (try? await Self.verify(token, key.canonical)) ?? false
    }

    public func signature(of bytes: [UInt8], secret: [UInt8]) async -> [UInt8]? {
        try? await Self.sign(bytes, secret)
    }

    public func publicKey(ofSecret secret: [UInt8]) -> WebKey? {
        (try? Self.privateKey(secret)).flatMap { Self.key("P-256", $0.parameters) }
    }

    public func publicKey(pem: String) -> WebKey? {
        if let key = try? ES256PublicKey(pem: pem) { return Self.key("P-256", key.parameters) }
        if let key = try? ES384PublicKey(pem: pem) { return Self.key("P-384", key.parameters) }
        if let key = try? ES512PublicKey(pem: pem) { return Self.key("P-521", key.parameters) }
        if let key = try? JWTKit.Insecure.RSA.PublicKey(pem: pem).getKeyPrimitives() {
            return WebKey([
                "kty": "RSA", "n": Self.text(key.modulus), "e": Self.text(key.publicExponent),
            ])
        }
        guard let key = try? EdDSA.PublicKey(pem: pem) else { return nil }
        return WebKey(["kty": "OKP", "crv": "Ed25519", "x": Self.text(key.rawRepresentation)])
    }

    @concurrent
    private static func sign(_ bytes: [UInt8], _ secret: [UInt8]) async throws -> [UInt8] {
        try await JWTKeyCollection().add(ecdsa: privateKey(secret)).getKey().sign(bytes)
    }

    @concurrent
    private static func verify(_ token: WebToken, _ jwk: JSONValue) async throws -> Bool {
        let keys = JWTKeyCollection()
        let point = (x: jwk["x"].text ?? "", y: jwk["y"].text ?? "")
        func rsa() throws -> JWTKit.Insecure.RSA.PublicKey {
            try .init(modulus: jwk["n"].text ?? "", exponent: jwk["e"].text ?? "")
        }
        switch token.algorithm {
        case .es256: try await keys.add(ecdsa: ES256PublicKey(parameters: point))
        case .es384: try await keys.add(ecdsa: ES384PublicKey(parameters: point))
        case .es512: try await keys.add(ecdsa: ES512PublicKey(parameters: point))
        case .rs256: try await keys.add(rsa: rsa(), digestAlgorithm: .sha256)
        case .rs384: try await keys.add(rsa: rsa(), digestAlgorithm: .sha384)
        case .rs512: try await keys.add(rsa: rsa(), digestAlgorithm: .sha512)
        case .ps256: try await keys.add(pss: rsa(), digestAlgorithm: .sha256)
        case .ps384: try await keys.add(pss: rsa(), digestAlgorithm: .sha384)
        case .ps512: try await keys.add(pss: rsa(), digestAlgorithm: .sha512)
        case .edDSA, .ed25519:
            try await keys.add(eddsa: EdDSA.PublicKey(x: point.x, curve: .ed25519))
        }
        return try await keys.getKey().verify(token.signature, signs: token.signedBytes)
    }

    private static func privateKey(_ secret: [UInt8]) throws -> ES256PrivateKey {
        try ES256PrivateKey(backing: P256.Signing.PrivateKey(rawRepresentation: secret))
    }

    /// jwt-kit writes coordinates in plain Base64.
    private static func key(_ curve: JSONValue, _ point: ECDSAParameters?) -> WebKey? {
        guard let point, let x = Base64.decoded(Array(point.x.utf8)),
            let y = Base64.decoded(Array(point.y.utf8))
        else { return nil }
        return WebKey(["kty": "EC", "crv": curve, "x": text(x), "y": text(y)])
    }

    private static func text(_ bytes: some Sequence<UInt8>) -> JSONValue {
        .string(Base64URL.encoded(Array(bytes)))
    }
}
