package import Environment
import Keyring
import Primitives
import Vault

/// The record of the keyrings that an operator or a node has copied, at the destination of the
/// backups that need them. Every call blocks.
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

    private func name(of keyring: Keyring) -> String {
        "\(cluster)/kept-keyrings/\(keyring.digest)"
    }

    func record(_ keyring: Keyring) throws { try objects.put([], as: name(of: keyring)) }

    func has(_ keyring: Keyring) throws -> Bool { try objects.get(name(of: keyring)) != nil }

    /// Notes that the present keyring is kept.
    package func record() throws { try record(vault.keys.keyring) }

    /// Whether a copy has exactly the present keys. Always reads the destination.
    package func isCurrent() throws -> Bool {
        let keyring = vault.keys.keyring
        let isKept = try has(keyring)
        // A software vault's first keyring follows from its key file.
        return isKept || !vault.vault.isHardware && keyring.newest.number == 1
    }
}

extension Keyring {
    /// Names the keys without their stages: a copy opens the same data in each.
    var digest: String {
        let bytes = sha256Digest(of: check + versions.flatMap(\.wrappedKey))
        return bytes.map { String(0x100 + Int($0), radix: 16).dropFirst() }.joined()
    }
}
