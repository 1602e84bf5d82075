package import Archive
import Gateway
import Primitives

// A restored copy has a history of its own. Until it has a backup too, its state is built as it
// came about:
//
//   original   base copy ── log ──┬── later log, dropped
//   copy                   origin └── closed ── adoption ── open ── log ──▶ latest

/// The objects that lead one shard to a moment.
package struct RestoreRoute {
    /// A restored cluster that was opened.
    struct Copy {
        let history: String
        let origin: Restoration

        /// The index of its restored state; its log begins behind it.
        static let firstIndex: LogIndex = 1
    }

    package let manifest: BackupManifest
    /// Each was restored from the one before, and the first from the manifest's history.
    fileprivate(set) var copies: [Copy] = []

    package init(_ manifest: BackupManifest) { self.manifest = manifest }

    /// That of a child without a backup: no rows, and all of its log.
    ///
    /// - Parameter other: a part of the backup that its ancestors begin with.
    fileprivate init(birthOf history: String, beside other: BackupManifest) {
        let record = other.record
        manifest = BackupManifest(
            record: record, cluster: other.cluster, shardCount: other.shardCount, history: history,
            base: BaseCopy(name: "", expires: record.expires, oldestKey: record.oldestKey),
            firstIndex: 0, lastIndex: 0)
    }

    var isFromBirth: Bool { manifest.base.name.isEmpty }

    /// The history that has the moment.
    var history: String { copies.last?.history ?? manifest.history }
}

extension RestoreRoute.Copy {
    /// Passes the entries behind `start` that made this copy's first state.
    func readOrigin(
        from archive: ShardArchive, after start: LogIndex, entry: ([UInt8]) throws -> Void
    ) throws {
        let read = try archive.readLog(of: origin.history, after: start) { index, payload in
            guard index > origin.index else {
                try entry(payload)
                return true
            }
            // A recovery also takes the survivor's journal, of which the origin records no index.
            guard try ShardEntry.stamp(of: payload) > origin.stamp else {
                throw ArchiveError.copyWithoutBackup
            }
            return false
        }
        if let read, read < origin.index { throw ArchiveError(archive.hole(at: read + 1)) }
        try entry(origin.closingEntry.encoded)
    }
}

extension ArchiveError {
    fileprivate static let copyWithoutBackup = ArchiveError(
        "a copy has taken over, which has no backup and whose first state is not in the archive; "
            + "--backup or --at returns to a moment before it")
}

/// The histories of one shard: the original's, and those of the copies that followed it. Every
/// call blocks.
struct Descent {
    private let archive: ShardArchive
    /// Oldest first.
    private let backups: [BackupShelf.Backup]
    /// A copy has no head until it is open.
    private let heads: [String: ArchiveHead]
    private var copies = Set<String>()

    init(_ archive: ShardArchive, backups: [BackupShelf.Backup]) throws {
        self.archive = archive
        self.backups = backups
        heads = try archive.heads()
        for var history in heads.keys {
            while let next = try archive.successor(of: history), copies.insert(next).inserted {
                history = next
            }
        }
    }

    /// Nil without a backup that is old enough, and for a child that has archived nothing.
    ///
    /// - Parameters:
    ///   - time: nil for the latest state.
    ///   - other: for a child, a part of the backup that its ancestors begin with.
    func route(to time: Timestamp?, childBeside other: BackupManifest?) throws -> RestoreRoute? {
        if let other, heads.isEmpty, archive.group.rawValue >= other.shardCount { return nil }
        // A copy opens after its original's last sign of life, so their periods never overlap.
        let lives = heads.sorted { ($0.value.stamp, $0.key) < ($1.value.stamp, $1.key) }
        let atTime = time.flatMap { time in lives.first { time <= $0.value.stamp } }
        guard let life = atTime ?? lives.last else { throw archive.missingHead }
        let manifests = backups.compactMap { $0.manifests[archive.group] }
        let isHidden = manifests.contains {
            heads[$0.history] == nil && $0.record.stamp > life.value.stamp
                && $0.record.stamp <= time ?? $0.record.stamp
        }
        guard !isHidden else { throw archive.missingHead }
        var (history, way) = (life.key, [RestoreRoute.Copy]())
        while true {
            let candidates = backups.filter { backup in
                guard let found = backup.manifests[archive.group], found.history == history else {
                    return false
                }
                if let origin = way.first?.origin { return found.base.index <= origin.index }
                return found.record.stamp <= time ?? found.record.stamp
            }
            if let manifest = candidates.last(where: { $0.problem == nil })?.manifests[
                archive.group]
            {
                var route = RestoreRoute(manifest)
                route.copies = way
                return route
            }
            guard copies.contains(history), !way.contains(where: { $0.history == history }) else {
                if let other {
                    var route = RestoreRoute(birthOf: history, beside: other)
                    route.copies = way
                    return route
                }
                if let failure = candidates.last?.failure { throw failure }
                guard way.isEmpty else { throw ArchiveError.copyWithoutBackup }
                guard time == nil else { return nil }
                throw ArchiveError(
                    "the newest log of shard \(archive.group.rawValue) has no backup to start "
                        + "from; --backup or --at returns to a moment before it")
            }
            let copy = try self.copy(history, openBy: time)
            // No log has a split that a restore has made.
            guard other == nil || copy.origin.index > 0 else {
                throw ArchiveError.copyWithoutBackup
            }
            way.insert(copy, at: 0)
            history = copy.origin.history
        }
    }

    /// Reads a copy's origin from the entry that opened it.
    private func copy(_ history: String, openBy time: Timestamp?) throws -> RestoreRoute.Copy {
        var opened: Restoration?
        _ = try archive.readLog(of: history, after: RestoreRoute.Copy.firstIndex) { _, payload in
            for case .backup(.restoration(let found)) in try ShardEntry(encoded: payload).events
            where found.openedAt != nil { opened = found }
            return opened == nil
        }
        guard let opened, let since = opened.openedAt, let head = heads[opened.history],
            opened.stamp <= head.stamp
        else { throw ArchiveError.copyWithoutBackup }
        if let time, time < since {
            throw ArchiveError(
                "the archive ends before that time, and goes on "
                    + "\(since.seconds - time.seconds) s after it with a restored copy")
        }
        return RestoreRoute.Copy(history: history, origin: opened)
    }
}
