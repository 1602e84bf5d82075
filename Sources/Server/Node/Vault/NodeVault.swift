public import Environment
import Keyring
public import Primitives
public import Vault

/// A node's vault with its keys, at the start.
public struct NodeVault: Sendable {
    let vault: any KeyVault
    public let keys: KeyCache
    let file: KeyringFile
    /// False for a software vault's first keyring.
    let isStored: Bool

    /// Reads the keyring and unwraps it. Blocks.
    ///
    /// - Parameter software: makes the first keyring; an HSM needs a stored one.
    public init(
        _ vault: any KeyVault, _ file: KeyringFile, firstBy software: SoftwareKeyVault?,
        random: any RandomSource, now: Timestamp
    ) throws(VaultError) {
        let stored = try file.read()
        guard let keyring = try software?.keyring(stored: stored, at: now) ?? stored else {
            throw .noKeyring(path: file.path)
        }
        self.vault = vault
        self.file = file
        keys = KeyCache(try UnwrappedKeys(keyring, by: vault, random: random))
        isStored = keyring == stored
    }
}

/// An event of the vault, for the node's log.
public enum VaultNotice: Sendable {
    case unavailable(VaultError)
    case available
    case keyStaged(UInt32)
    case keyActivated(UInt32)
    case keyRetired(UInt32)
    case keyDestroyed(UInt32)
    case keyringNotStored(reason: String)
    /// The key-encryption key went to this node's HSM, or was refused.
    case enrolled(NodeIdentity, refusal: String?)
}
