public import Keyring
public import Primitives

//   key-encryption key     in the vault; one for a jurisdiction
//     ├─ fingerprint key   wrapped in the keyring, and in locked memory
//     └─ data key N        wrapped in the keyring; its derived keys are in locked memory
//          ├─ card key     wraps a key for each card; dropped while the vault does not answer
//          └─ shard key    seals entries and rows

/// Keeps a jurisdiction's key-encryption key: an HSM, or in development `SoftwareKeyVault`.
///
/// Calls may block: run them on a worker.
public protocol KeyVault: Sendable {
    /// Whether it is a device, which can go away.
    var isHardware: Bool { get }

    /// AES key wrap (RFC 3394) of 32 bytes.
    func wrap(_ key: Secret<[UInt8]>) throws(VaultError) -> [UInt8]
    /// The caller wipes the result.
    func unwrap(_ wrapped: [UInt8]) throws(VaultError) -> Secret<[UInt8]>
    /// Throws unless the key-encryption key can be used now.
    func probe() throws(VaultError)
    /// Wraps the key-encryption key for the HSM that made this public key of P-256.
    func export(to publicKey: [UInt8]) throws(VaultError) -> ExportedKey
}

/// A key-encryption key under a transport key that two HSMs agree on.
public struct ExportedKey: Hashable, Sendable {
    /// The sender's half of the agreement.
    public let publicKey: [UInt8]
    public let wrappedKey: [UInt8]

    public init(publicKey: [UInt8], wrappedKey: [UInt8]) {
        self.publicKey = publicKey
        self.wrappedKey = wrappedKey
    }
}

extension KeyVault {
    /// See `Keyring.check`.
    public func check() throws(VaultError) -> [UInt8] {
        try wrap(Secret([UInt8](repeating: 0, count: LockedKey.byteCount)))
    }

    /// A new data key, wrapped.
    public func makeKey(random: any RandomSource) throws(VaultError) -> [UInt8] {
        var key = Secret(random.bytes(LockedKey.byteCount))
        defer { key.wipe() }
        return try wrap(key)
    }

    /// The first keyring of a jurisdiction.
    public func makeKeyring(
        random: any RandomSource, at now: Timestamp
    ) throws(VaultError) -> Keyring {
        Keyring(
            check: try check(), lineage: random.next() | 1,
            wrappedFingerprintKey: try makeKey(random: random),
            wrappedKey: try makeKey(random: random), created: now)
    }

    /// Takes over the keys of another vault.
    public func adopt(_ keyring: Keyring, of other: any KeyVault) throws(VaultError) -> Keyring {
        try keyring.rewrapped { wrapped throws(VaultError) in
            var key = try other.unwrap(wrapped)
            defer { key.wipe() }
            return try wrap(key)
        }
    }
}

/// Whether real cards may come: it decides which vault a node accepts.
public enum DeploymentEnvironment: String, Hashable, Sendable {
    case development
    case production
}
