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
    /// Nil without an HSM.
    let protectedKeys: ProtectedKeys?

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
        protectedKeys = try (vault as? any ProtectingVault)?.protectedKeys()
    }

    /// Changes to the destination's copy if that has newer keys. Only outside a node. Blocks.
    ///
    /// - Parameter stores: whether the copy also replaces the keyring's file.
    package func fetchKeys(
        from destination: KeyringDestination, stores: Bool, random: any RandomSource
    ) throws {
        let own = keys.keyring
        guard
            let copy = try destination.copies().last(where: {
                $0.isKin(of: own) && $0.replaces(own)
            }),
            copy.newest.number > own.newest.number
        else { return }
        let unwrapped = try UnwrappedKeys(copy, by: vault, random: random)
        if stores { try file.write(copy) }
        keys.replace(by: unwrapped)
    }
}

/// An event of the vault, for the node's log.
public enum VaultNotice: Sendable {
    case unavailable(VaultError)
    case available
    case keyStaged(UInt32)
    case keyAwaitsCopy(UInt32)
    case keyActivated(UInt32)
    case keyRetired(UInt32)
    case keyDestroyed(UInt32)
    case keyringNotStored(reason: String)
    case keyringNotCopied(reason: String)
    /// The key-encryption key went to this new node, or was refused.
    case enrolled(NodeIdentity, refusal: String?)
    /// A new key-encryption key went to this member.
    case encryptionKeyExported(to: String)
    case encryptionKeyReplaced(version: Int)
    case hsmKeyReplaced(label: String, mechanism: String)
    case keyNotReplaced(reason: String)
}
