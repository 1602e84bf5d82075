import ConfigText
import Keyring
package import Node
import Vault

/// The section `backup`.
package struct BackupPart: Hashable, Sendable {
    package let destination: StoreDestination
    /// The destination of the wrapped keyring; nil where an operator copies it.
    package private(set) var keyring: StoreDestination?
    package private(set) var options = BackupOptions()

    init?(
        _ root: ConfigurationSection, folder: String, cluster: String, vault: VaultPart,
        dataFolder: String
    ) throws(CommandFailure) {
        guard root.has("backup") else { return nil }
        let backupDays = vault.policy.backupDays
        let keys = ["destination", "every_hours", "archive_interval", "keyring"]
        let section = try root.section("backup", keys: keys + StoreDestination.bucketKeys)
        guard backupDays > 0 else {
            throw section.failure(
                "destination", "backups would expire at once", remedy: "set vault.backup_days")
        }
        options.cluster = cluster
        options.interval = try section.duration("archive_interval", else: options.interval)
        options.everyHours = try section.integer(
            "every_hours", in: 0...backupDays * 12, else: min(options.everyHours, backupDays * 12))
        destination = try StoreDestination(section, of: root, folder: folder)
        guard section.has("keyring") else { return }
        let part = try section.section(
            "keyring", keys: ["destination"] + StoreDestination.bucketKeys)
        let target = try StoreDestination(part, of: root, folder: folder)
        var taken = [destination, .folder(dataFolder)]
        if case .pkcs11(let hsm) = vault.setting { taken.append(.folder(hsm.folder)) }
        // There it would be lost with the node, or keep destroyed keys beside their backups.
        guard !taken.contains(where: target.isWithin) else {
            throw part.failure(
                "destination", "the keyring would be stored with the node's data, keys or backups",
                remedy: "name a folder on another volume, or another bucket")
        }
        keyring = target
    }

    var tree: ConfigurationTree {
        var tree = ConfigurationTree.texts(
            destination.texts + [("archive_interval", NodeFile.text(options.interval))],
            and: ["every_hours": .number(options.everyHours)])
        tree["keyring"] = keyring.map { .texts($0.texts) }
        return tree
    }
}
