import Crypto
public import Keyring
public import Primitives

/// A vault whose keys follow from one master key in this process's memory: for development and
/// simulation. The master key is also the first data key, so that version cannot be destroyed.
public final class SoftwareKeyVault: KeyVault, KeyEncryptionKey {
    private let masterKey: LockedKey
    private let wrappingKey: LockedKey

    /// A vault with a given master key of 32 bytes.
    ///
    /// - Throws: `softwareVaultRefusedOutsideDevelopment`, `invalidKey`.
    public init(
        environment: DeploymentEnvironment, masterKey: Secret<[UInt8]>
    ) throws(VaultError) {
        try Self.refuse(environment)
        self.masterKey = try LockedKey(masterKey)
        wrappingKey = LockedKey(self.masterKey.derive("key encryption"))
    }

    /// A vault with the master key in the file at `path`; made, readable by its owner only, if it
    /// does not exist. Losing the file loses everything sealed under it.
    ///
    /// - Throws: `softwareVaultRefusedOutsideDevelopment` before the file is looked at; `keyFile`,
    ///   `keyFileExposed`, `keyFileDamaged`.
    public convenience init(
        environment: DeploymentEnvironment, keyFile path: String
    ) throws(VaultError) {
        try Self.refuse(environment)
        var masterKey = try KeyFile.readOrMake(path)
        defer { masterKey.wipe() }
        try self.init(environment: environment, masterKey: masterKey)
    }

    private static func refuse(_ environment: DeploymentEnvironment) throws(VaultError) {
        switch environment {
        case .development: return
        case .production: throw .softwareVaultRefusedOutsideDevelopment
        }
    }

    /// The keyring before the first rotation, unless the stored one is this vault's. A node with
    /// another master key than its data has is stopped by the lineage.
    public func keyring(stored: Keyring?, at now: Timestamp) throws(VaultError) -> Keyring {
        let check = try check()
        if let stored, stored.check == check { return stored }
        return Keyring(
            check: check, lineage: ShardKey(LockedKey(masterKey.derive("shards"))).fingerprint,
            wrappedFingerprintKey: try KeyWrap.wrap(
                masterKey.derive("fingerprint"), under: wrappingKey),
            wrappedKey: try KeyWrap.wrap(masterKey.key, under: wrappingKey), created: now)
    }

    public var probeInterval: Duration? { nil }

    public func key(for check: [UInt8]) throws(VaultError) -> any KeyEncryptionKey {
        try matching(check)
    }

    public func wrap(_ key: Secret<[UInt8]>) throws(VaultError) -> [UInt8] {
        try KeyWrap.wrap(key.reveal { SymmetricKey(data: $0) }, under: wrappingKey)
    }

    public func unwrap(_ wrapped: [UInt8]) throws(VaultError) -> Secret<[UInt8]> {
        try KeyWrap.unwrap(wrapped, under: wrappingKey)
    }

    public func probe() {}

    public func export(to publicKey: [UInt8]) throws(VaultError) -> ExportedKey { throw .noHSM }
}

/// AES key wrap (RFC 3394).
package enum KeyWrap {
    static func wrap(_ key: SymmetricKey, under outer: LockedKey) throws(VaultError) -> [UInt8] {
        guard let wrapped = try? AES.KeyWrap.wrap(key, using: outer.key) else {
            throw .invalidKey(byteCount: key.bitCount / 8)
        }
        return Array(wrapped)
    }

    package static func unwrap(
        _ wrapped: [UInt8], under outer: LockedKey
    ) throws(VaultError) -> Secret<[UInt8]> {
        guard wrapped.count == Keyring.wrappedByteCount,
            let key = try? AES.KeyWrap.unwrap(wrapped, using: outer.key)
        else { throw .authenticationFailed }
        return Secret(key.array)
    }
}
