package import Archive
import Cluster
package import Environment
import Gateway
package import Primitives
import StateStore
import Topology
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

        var first: BackupManifest? { manifests.min { $0.key < $1.key }?.value }
        var failure: ArchiveError? { problem.map { ArchiveError("backup \(id): \($0)") } }
    }

    /// Begins the refusal of `.latest` that ends by itself if the original has stopped.
    package static let originalIsRecent = "the original has just written to the archive"

    private let store: SealedStore
    private let node: RestoringNode
    let now: Timestamp
    private var resting = RestingHeads()
    /// Whether the latest state is that of a cluster which has stopped.
    private var needsSilence = true

    package init(
        _ objects: any ObjectStore, _ node: RestoringNode, random: any RandomSource, now: Timestamp
    ) {
        store = SealedStore(
            objects: objects, cluster: node.backupFolder, sealer: node.keys,
            random: random)
        self.node = node
        self.now = now
    }

    func archive(_ group: GroupID) -> ShardArchive {
        var archive = ShardArchive(group: group, store: store)
        archive.resting = resting
        return archive
    }

    /// The backups that have not expired, oldest first.
    package func list(id: String? = nil) throws -> [Backup] {
        var found: [String: Backup] = [:]
        let layouts = try LayoutShelf(store)
        let founding = ShardLayout(founding: node.shardCount)
        let known = try [founding] + layouts.newestOfEachCluster().filter { $0.follows(founding) }
        for group in Set(known.flatMap(node.plan.ownGroups)).sorted() {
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
        return try found.values.map { backup in
            var backup = backup
            if let first = backup.first {
                backup.problem = try problem(of: backup, first, layouts.layout(after: first))
            }
            return backup
        }.sorted { ($0.record?.stamp ?? now, $0.id) < ($1.record?.stamp ?? now, $1.id) }
    }

    private func problem(of backup: Backup, _ first: BackupManifest, _ layout: ShardLayout)
        -> String?
    {
        let count = layout.slots.foundingCount
        guard count == node.shardCount else {
            return "it has \(count) shards\(layout.splits.isEmpty ? "" : " before its splits"), "
                + "and the configuration \(node.shardCount)"
        }
        if let problem = backup.problem { return problem }
        guard first.shardCount <= layout.slots.count else { return "its layout is missing" }
        return node.plan.ownGroups(in: layout).first {
            $0.rawValue < first.shardCount && backup.manifests[$0] == nil
        }.map { "it lacks shard \($0.rawValue)" }
    }

    private func checked(_ manifest: BackupManifest) throws -> BackupManifest {
        for key in [manifest.record.oldestKey, manifest.record.newestKey]
        where !node.keys.versions.contains(where: { $0 == key }) {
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
        ArchiveError("\(node.backupFolder) has no such backup, or it has expired")
    }

    /// The way of each shard to a point.
    ///
    /// - Parameter start: the backup to begin with; nil for the newest that leads there.
    package func plan(to point: RestorePoint, from start: Backup? = nil) throws -> RestorePlan {
        var (start, time) = (start, Timestamp?.none)
        if case .time(let given) = point { time = given }
        if case .backup(let id) = point { start = try backup(id: id) }
        let backups = try start.map { [$0] } ?? list()
        let whole = backups.filter { $0.problem == nil }.compactMap(\.first)
        guard let first = whole.last(where: { $0.record.stamp <= time ?? now }) ?? whole.last else {
            throw backups.last?.failure ?? noBackup
        }
        if case .backup = point { time = first.record.stamp }
        var shelf = self
        shelf.resting = try RestingHeads(store)
        var plan = RestorePlan(
            shelf: shelf, point: point, first: first,
            layout: try LayoutShelf(store).layout(after: first))
        for group in node.plan.ownGroups(in: plan.layout) {
            if let manifest = start?.manifests[group] {
                plan.routes[group] = RestoreRoute(manifest)
                continue
            }
            let isChild = plan.layout.slots.parent(of: group) != nil
            let descent = try Descent(shelf.archive(group), backups: backups)
            plan.routes[group] = try descent.route(to: time, childBeside: isChild ? first : nil)
            guard isChild || plan.routes[group] != nil else { throw noBackup }
        }
        return plan
    }

    /// Opens every row and entry of a shard's part.
    package func verify(_ backup: Backup, _ group: GroupID, progress: (Int) -> Void) throws {
        let route = RestoreRoute(backup.manifests[group]!)
        _ = try verify(route, group, to: .backup(id: backup.id), progress: progress) { _ in false }
    }

    /// Opens a backup, and all that a restore to the latest state reads. The cluster may run.
    ///
    /// - Returns: the moment that every shard reaches.
    package func verifyLatest(with backup: Backup, progress: (Int) -> Void) throws -> Timestamp? {
        var shelf = self
        shelf.needsSilence = false
        let plan = try shelf.plan(to: .latest)
        for group in backup.manifests.keys.sorted()
        where plan.routes[group]?.manifest.record.id != backup.id
            || plan.routes[group]?.copies.isEmpty != true
        {
            try verify(backup, group, progress: progress)
        }
        return try plan.verify(progress: progress)
    }

    /// - Parameter endsBefore: true for an entry that ends the shard earlier.
    func verify(
        _ route: RestoreRoute, _ group: GroupID, to point: RestorePoint, progress: (Int) -> Void,
        endsBefore: (ShardEntry) throws -> Bool
    ) throws -> Restoration {
        var sealing = RowSealing(group, node.keys, life: 0)
        return try read(route, group, to: point, progress: progress) { rows in
            for row in rows {
                guard let clear = sealing.open(row) else {
                    throw ArchiveError("a row of shard \(group.rawValue) does not open")
                }
                _ = try GatewayAggregate(row: clear)
            }
        } entry: {
            // The entries of the route's last history are decoded below.
            if !route.copies.isEmpty { _ = try ShardEntry(encoded: $0) }
        } endsBefore: {
            try endsBefore(ShardEntry(encoded: $0))
        }
    }

    /// Passes a shard's rows, and then its entries up to the point.
    ///
    /// - Parameters:
    ///   - progress: gets the bytes of each step.
    ///   - endsBefore: true for an entry that ends the shard earlier.
    func read(
        _ route: RestoreRoute, _ group: GroupID, to point: RestorePoint, progress: (Int) -> Void,
        rows: ([AggregateRow]) throws -> Void, entry: ([UInt8]) throws -> Void,
        endsBefore: ([UInt8]) throws -> Bool = { _ in false }
    ) throws -> Restoration {
        let (archive, manifest) = (self.archive(group), route.manifest)
        var end = try end(of: point, route, archive)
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
            if try endsBefore(payload) {
                end.stamp = try ShardEntry.stamp(of: payload)
                return false
            }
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
            guard !needsSilence || now >= head.silentFrom else {
                throw ArchiveError("\(Self.originalIsRecent): stop it, or name a time")
            }
            return (head.stamp, head.index)
        }
        guard time <= head.stamp else {
            throw ArchiveError(
                "the archive ends \(time.seconds - head.stamp.seconds) s before that time")
        }
        return (time, head.index)
    }

    /// Notes the settings in a log behind a restored moment, also that of later copies.
    func note(after restoration: Restoration, _ group: GroupID, in settings: inout DroppedSettings)
        throws
    {
        let archive = self.archive(group)
        for log in try LaterLog.all(after: restoration, in: archive) {
            var index = log.start
            for segment in try archive.segments(of: log.history, after: index) {
                for command in try archive.commands(in: segment, after: index) {
                    settings.note(try ShardEntry(encoded: command.payload).events)
                }
                index = max(index, segment.indexes.upperBound)
            }
        }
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
