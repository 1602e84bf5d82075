package import Environment
import Keyring
import Primitives
import Vault

/// The record of the keyrings that an operator has copied, at the destination of the backups that
/// need them. Every call blocks.
///
///     CLUSTER/kept-keyrings/DIGEST     empty; the digest is of the wrapped keys
package struct KeptKeyring: Sendable {
    private let objects: any ObjectStore
    private let cluster: String
    private let vault: NodeVault

    package init(_ objects: any ObjectStore, cluster: String, vault: NodeVault) {
        self.objects = objects
        self.cluster = cluster
        self.vault = vault
    }

    /// Without the keys' stages: a copy opens the same data in each.
    private func name(of keyring: Keyring) -> String {
        let keys = keyring.check + keyring.versions.flatMap(\.wrappedKey)
        let digits = sha256Digest(of: keys).map { String(0x100 + Int($0), radix: 16).dropFirst() }
        return "\(cluster)/kept-keyrings/\(digits.joined())"
    }

    /// Notes that the present keyring is kept.
    package func record() throws { try objects.put([], as: name(of: vault.keys.keyring)) }

    /// Whether a copy has exactly the present keys. Always reads the destination.
    package func isCurrent() throws -> Bool {
        let keyring = vault.keys.keyring
        let isKept = try objects.get(name(of: keyring)) != nil
        // A software vault's first keyring follows from its key file.
        return isKept || !vault.vault.isHardware && keyring.newest.number == 1
    }
}
