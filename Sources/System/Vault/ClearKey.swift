import Crypto
public import Primitives

/// A key-encryption key or a recovery key, in locked memory until its last use.
public struct ClearKey: KeyEncryptionKey {
    private let key: LockedKey

    /// A new one, from the system's generator.
    public init() { key = LockedKey(SymmetricKey(size: .bits256)) }

    /// Wipes the bytes.
    public init(taking bytes: inout Secret<[UInt8]>) throws(VaultError) {
        defer { bytes.wipe() }
        key = try LockedKey(bytes)
    }

    fileprivate init(agreed secret: SharedSecret) { key = LockedKey(SymmetricKey(data: secret)) }

    /// The caller wipes the result.
    public func bytes() -> Secret<[UInt8]> { Secret(key.key.array) }

    public func wrap(_ inner: Secret<[UInt8]>) throws(VaultError) -> [UInt8] {
        try KeyWrap.wrap(inner.reveal { SymmetricKey(data: $0) }, under: key)
    }

    public func unwrap(_ wrapped: [UInt8]) throws(VaultError) -> Secret<[UInt8]> {
        try KeyWrap.unwrap(wrapped, under: key)
    }

    public func wrap(key inner: ClearKey) throws(VaultError) -> [UInt8] {
        try KeyWrap.wrap(inner.key.key, under: key)
    }

    public func unwrapKey(_ wrapped: [UInt8]) throws(VaultError) -> ClearKey {
        var bytes = try unwrap(wrapped)
        return try ClearKey(taking: &bytes)
    }

    public func export(to publicKey: [UInt8]) throws(VaultError) -> ExportedKey {
        let own = TransportKey()
        return ExportedKey(
            publicKey: own.publicKey, wrappedKey: try own.agree(with: publicKey).wrap(key: self))
    }
}

/// One side of one agreement by ECDH on P-256. The shared secret is the wrapping key as it is, like
/// that of a token with `CKD_NULL`, which may be the other side.
///
/// Proof of `Sendable`: the private key never changes.
public struct TransportKey: @unchecked Sendable {
    private let privateKey = P256.KeyAgreement.PrivateKey()

    public init() {}

    /// An uncompressed point.
    public var publicKey: [UInt8] { Array(privateKey.publicKey.x963Representation) }

    public func open(_ exported: ExportedKey) throws(VaultError) -> ClearKey {
        try agree(with: exported.publicKey).unwrapKey(exported.wrappedKey)
    }

    fileprivate func agree(with point: [UInt8]) throws(VaultError) -> ClearKey {
        guard let other = try? P256.KeyAgreement.PublicKey(x963Representation: point),
            let secret = try? privateKey.sharedSecretFromKeyAgreement(with: other)
        else { throw .malformed }
        return ClearKey(agreed: secret)
    }
}
