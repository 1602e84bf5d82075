import ConfigText
import HSM
import Keyring
import Transport
package import Vault

/// The SoftHSM2 tokens of a demo: one for each node, so that each can be unplugged alone.
package enum DemoVault {
    package static var isInstalled: Bool { Files.exists(HSMOptions.softHSM) }

    package static func options(of node: String, in folder: DemoFolder) -> HSMOptions {
        HSMOptions(
            folder: "\(folder.path)/\(node).vault", cluster: DemoConfiguration.clusterName,
            jurisdiction: DemoConfiguration.jurisdiction)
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
                try HardwareKeyVault(options, createsToken: true)
            }
            let source = vaults.first(where: \.hasKey) ?? vaults[0]
            if !source.hasKey { try source.generateKey() }
            for vault in vaults where vault !== source && !vault.hasKey {
                try vault.importKey(source.export(to: vault.offerTransport()))
            }
            let stored = all.compactMap { try? VaultFiles.keyring(in: $0.folder).read() }.first
            if let stored { return (vaults, stored) }
            return (vaults, try source.makeKeyring(random: SystemRandom(), at: CivilClock.now))
        }
        for vault in vaults where !Files.exists(VaultFiles.keyring(in: vault.options.folder).path) {
            try VaultFiles.store(keyring, of: vault)
        }
    }
}
