package import Environment
package import Keyring
import Primitives
import Vault

/// The record of the keyrings that an operator or a node has copied, at the destination of the
/// backups that need them. Every call blocks.
///
///     CLUSTER/kept-keyrings/DIGEST       of all wrapped keys; empty if an operator has the copy
///     CLUSTER/kept-keyrings/DIGEST.key   of one key in an operator's copy; since release 0.5.0
package struct KeptKeyring: Sendable {
    package enum Recovery: Sendable {
        case possible, impossible
        /// An older release has recorded a copy, by a digest of keys that are partly destroyed.
        case unknown
    }

    private let objects: any ObjectStore
    private let cluster: String
    private let vault: NodeVault

    package init(_ objects: any ObjectStore, cluster: String, vault: NodeVault) {
        self.objects = objects
        self.cluster = cluster
        self.vault = vault
    }

    private var folder: String { "\(cluster)/kept-keyrings" }

    private func name(of keyring: Keyring) -> String { "\(folder)/\(keyring.digest)" }

    private func name(of key: Keyring.Version, in keyring: Keyring) -> String {
        "\(folder)/\(keyring.digest(of: [key])).key"
    }

    /// Notes a copy at the keyring's destination.
    func record(_ keyring: Keyring) throws { try objects.put([1], as: name(of: keyring)) }

    func has(_ keyring: Keyring) throws -> Bool { try objects.get(name(of: keyring)) != nil }

    /// Notes that an operator has a copy of the present keyring.
    package func record() throws {
        let keyring = vault.keys.keyring
        for key in keyring.versions where key.number >= keyring.sealing.number {
            try objects.put([], as: name(of: key, in: keyring))
        }
        try objects.put([], as: name(of: keyring))
    }

    /// Whether a saved keyring has the sealing key, and so every older one. An old backup needs it
    /// too: its adoption reads the archive's end.
    ///
    /// - Parameter copies: those at the keyring's destination; nil without one.
    package func recovery(with copies: [Keyring]?) throws -> Recovery {
        let keyring = vault.keys.keyring
        let key = keyring.sealing
        if !vault.vault.isHardware, key.number == 1 { return .possible }
        if (copies ?? []).flatMap(\.versions).contains(where: { $0.wrappedKey == key.wrappedKey }) {
            return .possible
        }
        for name in [
            name(of: key, in: keyring), name(of: keyring), name(of: keyring.withoutStaged),
        ] {
            guard let record = try objects.get(name) else { continue }
            // A node's record does not count against the destination itself.
            if record.isEmpty || copies == nil { return .possible }
        }
        guard copies == nil, keyring.oldest.number > 1 else { return .impossible }
        let names = try objects.list(folder)
        return names.isEmpty || names.contains { $0.hasSuffix(".key") } ? .impossible : .unknown
    }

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
    var digest: String { digest(of: versions) }

    fileprivate func digest(of keys: [Version]) -> String {
        let bytes = sha256Digest(of: check + keys.flatMap(\.wrappedKey))
        return bytes.map { String(0x100 + Int($0), radix: 16).dropFirst() }.joined()
    }
}
