import Crypto
import FoundationEssentials
package import Primitives

/// X-Wing (draft-connolly-cfrg-xwing-kem): ML-KEM-768 with X25519. The secret is safe while one of
/// the two is.
package struct XWing {
    static let publicKeyByteCount = 1216
    static let ciphertextByteCount = 1120

    private let key: XWingMLKEM768X25519.PrivateKey

    init() throws { key = try .generate() }

    /// For published vectors.
    package init(seed: [UInt8]) throws { key = try .init(seedRepresentation: seed, publicKey: nil) }

    package var publicKey: [UInt8] { Array(key.publicKey.rawRepresentation) }

    static func encapsulate(
        to publicKey: [UInt8]
    ) throws -> (secret: Secret<[UInt8]>, ciphertext: [UInt8]) {
        let result = try XWingMLKEM768X25519.PublicKey(rawRepresentation: publicKey).encapsulate()
        return (secret(result.sharedSecret), Array(result.encapsulated))
    }

    package func decapsulate(_ ciphertext: [UInt8]) throws -> Secret<[UInt8]> {
        Self.secret(try key.decapsulate(Data(ciphertext)))
    }

    private static func secret(_ key: SymmetricKey) -> Secret<[UInt8]> {
        Secret(key.withUnsafeBytes { Array($0) })
    }
}
