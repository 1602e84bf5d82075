import ConfigText
package import Node

/// The section `backup`.
package struct BackupPart: Hashable, Sendable {
    package struct Bucket: Hashable, Sendable {
        /// The bucket, and a prefix behind it.
        package let path: String
        package let endpoint: String
        package let region: String
        /// Nil for the environment's credentials.
        package let credentialsFile: String?
        package let authorities: String?
        package let timeout: Duration
    }

    package enum Destination: Hashable, Sendable {
        case folder(String)
        case bucket(Bucket)
    }

    package let destination: Destination
    package private(set) var options = BackupOptions()

    init?(_ root: ConfigurationSection, folder: String, cluster: String, backupDays: Int)
        throws(CommandFailure)
    {
        guard root.has("backup") else { return nil }
        let ofBucket = ["endpoint", "region", "credentials_file", "authorities", "timeout"]
        let section = try root.section(
            "backup", keys: ["destination", "every_hours", "archive_interval"] + ofBucket)
        guard backupDays > 0 else {
            throw section.failure(
                "destination", "backups would expire at once", remedy: "set vault.backup_days")
        }
        options.cluster = cluster
        options.interval = try section.duration("archive_interval", else: options.interval)
        options.everyHours = try section.integer(
            "every_hours", in: 0...backupDays * 12, else: min(options.everyHours, backupDays * 12))
        let text = try section.value("destination", expecting: "a folder, or s3://BUCKET/PREFIX") {
            !$0.contains("://")
                || $0.hasPrefix("s3://") && $0.dropFirst(5).split(separator: "/").isPlain ? $0 : nil
        }
        guard text.hasPrefix("s3://") else {
            if let key = ofBucket.first(where: section.has) {
                throw section.failure(
                    key, "the destination is a folder", remedy: "leave \(key) out")
            }
            destination = .folder(try section.path("destination", from: folder))
            return
        }
        let region = try section.name("region", else: "us-east-1")
        destination = .bucket(
            Bucket(
                path: String(text.dropFirst(5)),
                endpoint: try section.url("endpoint") ?? "https://s3.\(region).amazonaws.com",
                region: region,
                credentialsFile: try section.optionalPath("credentials_file", from: folder),
                authorities: try section.optionalPath("authorities", from: folder),
                timeout: try section.duration("timeout", else: .seconds(30))))
    }

    var tree: ConfigurationTree {
        let place: [(String, String?)] =
            switch destination {
            case .folder(let path): [("destination", path)]
            case .bucket(let bucket):
                [
                    ("destination", "s3://\(bucket.path)"), ("endpoint", bucket.endpoint),
                    ("region", bucket.region), ("credentials_file", bucket.credentialsFile),
                    ("authorities", bucket.authorities), ("timeout", NodeFile.text(bucket.timeout)),
                ]
            }
        return .texts(
            place + [("archive_interval", NodeFile.text(options.interval))],
            and: ["every_hours": .number(options.everyHours)])
    }
}

extension [Substring] {
    /// Whether there are some, and none needs an escape in a URL or in XML.
    fileprivate var isPlain: Bool {
        !isEmpty && allSatisfy { PercentCoding.encoded(String($0)) == $0 && !$0.hasPrefix(".") }
    }
}
