import ConfigText
package import Node

/// The section `backup`.
package struct BackupPart: Hashable, Sendable {
    package let destination: StoreDestination
    package private(set) var options = BackupOptions()

    init?(_ root: ConfigurationSection, folder: String, cluster: String, backupDays: Int)
        throws(CommandFailure)
    {
        guard root.has("backup") else { return nil }
        let keys = ["destination", "every_hours", "archive_interval"]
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
    }

    var tree: ConfigurationTree {
        .texts(
            destination.texts + [("archive_interval", NodeFile.text(options.interval))],
            and: ["every_hours": .number(options.everyHours)])
    }
}
