import ConfigText
import HSM
import Journal
import Keyring
import Transport
package import Vault

/// The SoftHSM2 tokens of a demo: one for each node, so that each can be unplugged alone.
package enum DemoVault {
    package static var isInstalled: Bool { Files.exists(HSMOptions.softHSM) }

    package static func options(of node: String, in folder: DemoFolder) -> HSMOptions {
        HSMOptions(
            folder: "\(folder.path)/\(node).vault", cluster: DemoConfiguration.clusterName,
            jurisdiction: DemoConfiguration.jurisdiction, node: node)
    }

    /// Makes the key in the first node's token, and enrolls the others; once.
    static func prepare(_ demo: DemoSettings, in folder: DemoFolder) throws(CommandFailure) {
        let all = demo.nodes.map { options(of: $0.id, in: folder) }
        guard all.contains(where: { !Files.exists(VaultFiles.keyring(in: $0.folder).path) }) else {
            return
        }
        for options in all { try VaultFiles.prepareSoftHSM(options) }
        let (vaults, keyring) = try VaultFiles.explained { () throws(VaultError) in
            let vaults = try all.map { options throws(VaultError) in
                try HardwareKeyVault(options, PosixFileSystem(), createsToken: true)
            }
            let (now, keyrings) = (CivilClock.now, all.map { VaultFiles.keyring(in: $0.folder) })
            let stored = try keyrings.map { file throws(VaultError) in try file.read() }
            let first = stored.firstIndex { $0 != nil } ?? 0
            let source =
                if let keyring = stored[first] {
                    try vaults[first].key(for: keyring.check)
                } else {
                    try vaults[first].firstKey(at: now)
                }
            let keyring =
                if let keyring = stored[first] { keyring } else {
                    try source.makeKeyring(random: SystemRandom(), at: now)
                }
            for (vault, own) in zip(vaults, stored) where own == nil {
                try vault.install(source.inClear(), version: keyring.wrappingVersion, at: now)
            }
            return (vaults, keyring)
        }
        for vault in vaults where !Files.exists(VaultFiles.keyring(in: vault.options.folder).path) {
            try VaultFiles.store(keyring, of: vault)
        }
    }
}
