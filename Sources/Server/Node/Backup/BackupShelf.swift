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
    /// The end of the archived log, of the last cluster in the line of descent. It has stopped.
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

        var failure: ArchiveError? { problem.map { ArchiveError("backup \(id): \($0)") } }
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

    private func archive(_ group: GroupID) -> ShardArchive {
        ShardArchive(group: group, store: store)
    }

    /// The backups that have not expired, oldest first.
    package func list(id: String? = nil) throws -> [Backup] {
        var found: [String: Backup] = [:]
        let groups = configuration.ownGroups
        for group in groups {
            var inventory = Inventory(archive: archive(group))
            for (id, result) in try inventory.archive.manifests(at: now, id: id) {
                var backup = found[id] ?? Backup(id: id)
                do { backup.manifests[group] = try checked(result.get()) } catch {
                    backup.problem = backup.problem ?? "\(error)"
                }
                if backup.problem == nil, let manifest = backup.manifests[group] {
                    backup.problem = try inventory.problem(of: manifest)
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

    /// A backup that is whole.
    package func backup(id: String) throws -> Backup {
        guard let backup = try list(id: id).first else { throw noBackup }
        if let failure = backup.failure { throw failure }
        return backup
    }

    private var noBackup: ArchiveError {
        ArchiveError("\(configuration.backup.cluster) has no such backup, or it has expired")
    }

    /// The way of each shard to a point.
    package func routes(to point: RestorePoint) throws -> [GroupID: RestoreRoute] {
        if case .backup(let id) = point {
            return try backup(id: id).manifests.mapValues { RestoreRoute($0) }
        }
        let backups = try list()
        guard backups.contains(where: { $0.problem == nil }) else {
            throw backups.last?.failure ?? noBackup
        }
        var routes: [GroupID: RestoreRoute] = [:]
        for group in configuration.ownGroups {
            let descent = try Descent(archive(group), backups: backups)
            let time: Timestamp? = if case .time(let time) = point { time } else { nil }
            guard let route = try descent.route(to: time) else { throw noBackup }
            routes[group] = route
        }
        return routes
    }

    /// Opens every row and entry of a shard's part.
    package func verify(_ backup: Backup, _ group: GroupID, progress: (Int) -> Void) throws {
        var sealing = RowSealing(group, vault.keys, life: 0)
        let route = RestoreRoute(backup.manifests[group]!)
        _ = try read(route, group, to: .backup(id: backup.id), progress: progress) { rows in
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
        _ route: RestoreRoute, _ group: GroupID, to point: RestorePoint, progress: (Int) -> Void,
        rows: ([AggregateRow]) throws -> Void, entry: ([UInt8]) throws -> Void
    ) throws -> Restoration {
        let (archive, manifest) = (self.archive(group), route.manifest)
        let end = try end(of: point, route, archive)
        for number in 0..<manifest.base.partCount {
            try rows(archive.rows(ofPart: number, of: manifest.base))
            progress(Int(clamping: manifest.base.byteCount) / manifest.base.partCount)
        }
        var (applied, firstIndex) = (manifest.base.index, manifest.firstIndex)
        for copy in route.copies {
            try copy.readOrigin(from: archive, after: applied) {
                try entry($0)
                progress($0.count)
            }
            (applied, firstIndex) = (RestoreRoute.Copy.firstIndex, 0)
        }
        let read = try archive.readLog(of: route.history, after: applied) { index, payload in
            guard
                try point == .latest || index <= firstIndex
                    || ShardEntry.stamp(of: payload) <= end.stamp
            else { return false }
            try entry(payload)
            applied = index
            progress(payload.count)
            return true
        }
        if let read, read < end.index {
            throw ArchiveError(
                archive.hole(at: read + 1) + "; --backup or an earlier --at ends before that")
        }
        return Restoration(history: route.history, index: applied, stamp: end.stamp)
    }

    /// The point's stamp, and an index by which the log has passed it.
    private func end(of point: RestorePoint, _ route: RestoreRoute, _ archive: ShardArchive)
        throws -> (stamp: Timestamp, index: LogIndex)
    {
        if case .backup = point { return (route.manifest.record.stamp, route.manifest.lastIndex) }
        guard let head = try archive.head(of: route.history) else { throw archive.missingHead }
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

    /// The settings in the log behind a restored moment, also that of later copies.
    func settings(after restoration: Restoration, _ group: GroupID) throws -> DroppedSettings {
        let archive = self.archive(group)
        var (settings, seen) = (DroppedSettings(of: group), Set<String>())
        var (next, index) = (Optional(restoration.history), restoration.index)
        while let history = next, seen.insert(history).inserted {
            for segment in try archive.segments(of: history, after: index) {
                for command in try archive.commands(in: segment, after: index) {
                    settings.note(try ShardEntry(encoded: command.payload).events)
                }
                index = max(index, segment.indexes.upperBound)
            }
            (next, index) = (try archive.successor(of: history), RestoreRoute.Copy.firstIndex)
        }
        return settings
    }
}

/// The objects of a shard by their names, listed once for all backups that share them.
private struct Inventory {
    let archive: ShardArchive
    var logs: [String: LogCoverage] = [:]
    var wholeBases = Set<BaseCopy>()

    /// Nil when every object that the manifest needs is there.
    mutating func problem(of manifest: BackupManifest) throws -> String? {
        let base = manifest.base
        guard try wholeBases.contains(base) || archive.hasAllParts(of: base) else {
            return "a part of the base copy of shard \(archive.group.rawValue) is missing"
        }
        wholeBases.insert(base)
        let log = try logs[manifest.history] ?? archive.coverage(of: manifest.history)
        logs[manifest.history] = log
        return log.firstMissing(after: base.index, through: manifest.lastIndex).map(archive.hole)
    }
}

extension ShardArchive {
    func hole(at index: LogIndex) -> String {
        "the log of shard \(group.rawValue) is missing from entry \(index) on"
    }

    var missingHead: ArchiveError { ArchiveError("the head of shard \(group.rawValue) is missing") }
}

extension NodeConfiguration {
    /// The shards of this node's jurisdiction.
    package var ownGroups: [GroupID] {
        (0..<shardCount).filter {
            ["", jurisdiction].contains(plan.jurisdiction(ofShard: $0, of: shardCount))
        }.map { GroupID(UInt32($0)) }
    }
}
