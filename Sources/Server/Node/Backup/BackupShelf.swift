package import Archive
import Cluster
package import Environment
import Gateway
package import Primitives
import StateStore
import Vault

/// The moment that a restore returns to.
package enum RestorePoint: Hashable, Sendable {
    case backup(id: String)
    case time(Timestamp)
    /// The end of the archived log, of a cluster that has stopped.
    case latest
}

/// The backups of a jurisdiction at their destination, read without a cluster. Every call blocks.
package struct BackupShelf {
    package struct Backup {
        package let id: String
        package var manifests: [GroupID: BackupManifest] = [:]
        /// The reason why it cannot be restored.
        package var problem: String?

        /// Nil without a readable manifest. Its end is that of the first part to expire.
        package var record: BackupRecord? {
            manifests.values.map(\.record).min { $0.expires < $1.expires }
        }
    }

    private let store: SealedStore
    private let configuration: NodeConfiguration
    private let vault: NodeVault
    private let now: Timestamp

    package init(
        _ objects: any ObjectStore, _ configuration: NodeConfiguration, _ vault: NodeVault,
        random: any RandomSource, now: Timestamp
    ) {
        store = SealedStore(
            objects: objects, cluster: configuration.backup.cluster, sealer: vault.keys,
            random: random)
        self.configuration = configuration
        self.vault = vault
        self.now = now
    }

    /// The backups that have not expired, oldest first.
    package func list(id: String? = nil) throws -> [Backup] {
        var found: [String: Backup] = [:]
        let groups = configuration.ownGroups
        for group in groups {
            for (id, result) in try ShardArchive(group: group, store: store).manifests(
                at: now, id: id)
            {
                var backup = found[id] ?? Backup(id: id)
                do { backup.manifests[group] = try checked(result.get()) } catch {
                    backup.problem = backup.problem ?? "\(error)"
                }
                found[id] = backup
            }
        }
        return found.values.map { backup in
            var backup = backup
            if backup.problem == nil,
                let missing = groups.first(where: { backup.manifests[$0] == nil })
            {
                backup.problem = "it lacks shard \(missing.rawValue)"
            }
            return backup
        }.sorted { ($0.record?.stamp ?? now, $0.id) < ($1.record?.stamp ?? now, $1.id) }
    }

    private func checked(_ manifest: BackupManifest) throws -> BackupManifest {
        guard manifest.shardCount == configuration.shardCount else {
            throw ArchiveError(
                "it has \(manifest.shardCount) shards, "
                    + "and the configuration \(configuration.shardCount)"
            )
        }
        for key in [manifest.record.oldestKey, manifest.record.newestKey]
        where !vault.keys.versions.contains(where: { $0 == key }) {
            throw ArchiveError("it needs key \(key), which the keyring does not have")
        }
        return manifest
    }

    /// The newest whole backup that leads to a point.
    package func backup(for point: RestorePoint) throws -> Backup {
        let candidates: [Backup] =
            switch point {
            case .backup(let id): try list(id: id)
            case .time(let time): try list().filter { $0.record?.stamp ?? time <= time }
            case .latest: try list()
            }
        if let backup = candidates.last(where: { $0.problem == nil }) { return backup }
        throw ArchiveError(
            candidates.last.map { "backup \($0.id): \($0.problem!)" }
                ?? "\(configuration.backup.cluster) has no such backup, or it has expired"
        )
    }

    /// Opens every row and entry of a shard's part.
    package func verify(_ backup: Backup, _ group: GroupID, progress: (Int) -> Void) throws {
        var sealing = RowSealing(group, vault.keys, life: 0)
        _ = try read(backup, group, to: .backup(id: backup.id), progress: progress) { rows in
            for row in rows {
                guard let clear = sealing.open(row) else {
                    throw ArchiveError("a row of shard \(group.rawValue) does not open")
                }
                _ = try GatewayAggregate(row: clear)
            }
        } entry: {
            _ = try ShardEntry(encoded: $0)
        }
    }

    /// Passes a shard's rows, and then its entries up to the point.
    ///
    /// - Parameter progress: gets the bytes of each step.
    func read(
        _ backup: Backup, _ group: GroupID, to point: RestorePoint, progress: (Int) -> Void,
        rows: ([AggregateRow]) throws -> Void, entry: ([UInt8]) throws -> Void
    ) throws -> Restoration {
        let (archive, manifest) = (
            ShardArchive(group: group, store: store), backup.manifests[group]!
        )
        let end = try end(of: point, manifest, archive)
        for number in 0..<manifest.base.partCount {
            try rows(archive.rows(ofPart: number, of: manifest.base))
            progress(Int(clamping: manifest.base.byteCount) / manifest.base.partCount)
        }
        var (read, applied) = (manifest.base.index, manifest.base.index)
        var restoration: Restoration {
            Restoration(history: manifest.history, index: applied, stamp: end.stamp)
        }
        for segment in try archive.segments(of: manifest.history, after: read)
        where segment.indexes.contains(read + 1) {
            for (index, payload) in try archive.commands(in: segment, after: read) {
                guard
                    try point == .latest || index <= manifest.firstIndex
                        || ShardEntry.stamp(of: payload) <= end.stamp
                else {
                    return restoration
                }
                try entry(payload)
                applied = index
                progress(payload.count)
            }
            read = segment.indexes.upperBound
        }
        guard read >= end.index else {
            throw ArchiveError(
                "the log of shard \(group.rawValue) is missing from entry \(read + 1) on")
        }
        return restoration
    }

    /// The point's stamp, and an index by which the log has passed it.
    private func end(of point: RestorePoint, _ manifest: BackupManifest, _ archive: ShardArchive)
        throws -> (stamp: Timestamp, index: LogIndex)
    {
        if case .backup = point { return (manifest.record.stamp, manifest.lastIndex) }
        guard let head = try archive.head(of: manifest.history) else {
            throw ArchiveError("the head of shard \(archive.group.rawValue) is missing")
        }
        guard case .time(let time) = point else {
            guard now >= head.silentFrom else {
                throw ArchiveError(
                    "the original has just written to the archive: stop it, or name a time")
            }
            return (head.stamp, head.index)
        }
        guard time <= head.stamp else {
            throw ArchiveError(
                "the archive ends \(time.seconds - head.stamp.seconds) s before that time")
        }
        return (time, head.index)
    }
}

extension NodeConfiguration {
    /// The shards of this node's jurisdiction.
    package var ownGroups: [GroupID] {
        (0..<shardCount).filter {
            ["", jurisdiction].contains(plan.jurisdiction(ofShard: $0, of: shardCount))
        }.map { GroupID(UInt32($0)) }
    }
}
