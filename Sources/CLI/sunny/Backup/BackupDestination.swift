import Archive
import Environment
import Glibc
import Logging
import Node
import Primitives
import Remote
import Settings
import Telemetry
import Transport

extension BackupPart {
    var place: String {
        switch destination {
        case .folder(let path): path
        case .bucket(let bucket): "s3://" + bucket.path
        }
    }

    fileprivate func open(dataFolder: String, isNode: Bool) throws(CommandFailure)
        -> any ObjectStore
    {
        guard case .bucket(let bucket) = destination else {
            return MountedFolder(
                path: place, cluster: options.cluster, dataFolder: dataFolder, isNode: isNode)
        }
        do {
            _ = try bucket.credentials()
            return try S3Store(
                path: bucket.path, endpoint: bucket.endpoint, region: bucket.region,
                authorities: bucket.authorities, timeout: bucket.timeout,
                credentials: bucket.credentials
            ) { CivilClock.now }
        } catch {
            throw CommandFailure(
                .badConfiguration, "\(error)", at: place,
                remedy: "look at backup.credentials_file and backup.authorities")
        }
    }
}

extension BackupPart.Bucket {
    /// From the default profile of a file as the AWS CLI writes it, or else from the environment.
    fileprivate func credentials() throws -> S3Store.Credentials {
        var (values, isDefault) = ([String: String](), true)
        for line in String(decoding: credentialsFile.flatMap(Files.read) ?? [], as: UTF8.self)
            .split(whereSeparator: \.isNewline)
        {
            let parts = line.filter { $0.isASCII && !$0.isWhitespace }.split(
                separator: "=", maxSplits: 1)
            if parts.first?.first == "[" { isDefault = parts[0] == "[default]" }
            if isDefault, parts.count == 2 { values[parts[0].uppercased()] = String(parts[1]) }
        }
        func value(_ name: String) -> String? {
            credentialsFile == nil ? environmentValue(name) : values[name]
        }
        guard let id = value("AWS_ACCESS_KEY_ID"), let secret = value("AWS_SECRET_ACCESS_KEY")
        else {
            throw ArchiveError(
                "\(credentialsFile ?? "the environment") lacks "
                    + "AWS_ACCESS_KEY_ID or AWS_SECRET_ACCESS_KEY")
        }
        return S3Store.Credentials(id: id, secret: secret, token: value("AWS_SESSION_TOKEN"))
    }
}

extension NodeFile {
    /// The destination of a node that starts; nil without one. A thread watches it from now on,
    /// also while the node leads no shard.
    func openArchive(_ vault: NodeVault, metrics: MetricRegistry, logger: Logger)
        throws(CommandFailure) -> (any ObjectStore)?
    {
        guard let backup else { return nil }
        let objects = try backup.open(dataFolder: configuration.dataDirectory, isNode: true)
        let kept = KeptKeyring(objects, cluster: backup.options.cluster, vault: vault)
        let isUp = metrics.gauge(
            "sunny_backup_destination_up", "Whether backup.destination can be read.")
        let isCurrent = metrics.gauge(
            "sunny_keyring_copy_current", "Whether the kept keyring has the present keys.")
        // The alert on it does not wait, and the first answer may take a while.
        isUp.set(1)
        let pause = UInt32(clamping: min(backup.options.interval.wholeMilliseconds, 60_000) * 1000)
        startThread {
            var wasUp = true
            while true {
                do {
                    isCurrent.set(try kept.isCurrent() ? 1 : 0)
                    if !wasUp { logger.info("backup destination available again") }
                    wasUp = true
                } catch {
                    if wasUp {
                        logger.error(
                            "backup destination unavailable", metadata: ["reason": "\(error)"])
                    }
                    wasUp = false
                }
                isUp.set(wasUp ? 1 : 0)
                usleep(pause)
            }
        }
        return objects
    }

    /// Runs `body` on the backups at this node's destination, and explains its errors.
    func withShelf<Value>(_ vault: NodeVault, _ body: (BackupShelf) throws -> Value)
        throws(CommandFailure) -> Value
    {
        try withDestination {
            try body(
                BackupShelf($0, configuration, vault, random: SystemRandom(), now: CivilClock.now))
        }
    }

    func withDestination<Value>(_ body: (any ObjectStore) throws -> Value)
        throws(CommandFailure) -> Value
    {
        guard let backup else {
            throw CommandFailure(
                .badConfiguration, "\(configuration.name) has no destination for backups",
                remedy: "set backup.destination in its file")
        }
        do {
            return try body(backup.open(dataFolder: configuration.dataDirectory, isNode: false))
        } catch let failure as CommandFailure { throw failure } catch let error as ArchiveError {
            throw CommandFailure(
                .failed, "\(error)", at: backup.place,
                remedy: "sunny backup list shows those that this name and these keys can read")
        } catch {
            throw CommandFailure(
                .unavailable, "\(error)", at: backup.place,
                remedy: "look at the destination and at the room on this disk, and try again")
        }
    }
}
