package import Archive
import Cluster
package import Gateway
package import Primitives
import Topology

/// The data that a new cluster begins with. Every call blocks.
package protocol RestoreSource {
    var cluster: ClusterID { get }
    /// The original's newest layout, without splits under way.
    var layout: ShardLayout { get }
    /// The oldest version of the key that the data may be sealed under.
    var oldestKey: Int { get }

    /// Passes a shard's own rows and entries; a child may have none.
    ///
    /// - Parameter progress: gets the bytes of each step.
    /// - Returns: its origin, and its last entry.
    func fill(_ shard: RebuiltShard, progress: (Int) -> Void) throws -> (Restoration, LogIndex)
    /// The error for a child that lacks rows which its parent has given away.
    func lack(of child: GroupID) -> ArchiveError
}

/// The way of each shard of a jurisdiction from its backups to a point.
package struct RestorePlan: RestoreSource {
    let shelf: BackupShelf
    let point: RestorePoint
    /// A part of the backup that it begins with.
    let first: BackupManifest
    package let layout: ShardLayout
    /// Without children that have archived nothing.
    var routes: [GroupID: RestoreRoute] = [:]

    package var cluster: ClusterID { ClusterID(first.cluster) }
    package var oldestKey: Int { routes.values.map(\.manifest.record.oldestKey).min() ?? 0 }

    package func fill(_ shard: RebuiltShard, progress: (Int) -> Void) throws -> (
        Restoration, LogIndex
    ) {
        let group = shard.replay.group
        let unborn = Restoration(
            history: routes[group]?.history ?? "", index: 0, stamp: first.record.stamp)
        guard let route = routes[group] else { return (unborn, 0) }
        let mayFence = point == .latest && layout.splits.contains { $0.parent == group }
        do {
            let restoration = try shelf.read(
                route, group, to: point, progress: progress, rows: shard.replay.add,
                entry: shard.replay.apply
            ) { try mayFence && isFenceWithoutChild(ShardEntry(encoded: $0)) }
            return (restoration, restoration.index)
        } catch let error as ArchiveError {
            // A child needs its own log only if its parent has fenced by then.
            guard route.isFromBirth, try shard.holding() == nil,
                routes.values.allSatisfy(\.copies.isEmpty)
            else { throw error }
            try shard.clear()
            return (unborn, 0)
        }
    }

    /// Opens what `fill` would pass for each shard.
    ///
    /// - Returns: the earliest end of a shard.
    func verify(progress: (Int) -> Void) throws -> Timestamp? {
        try routes.sorted { $0.key < $1.key }.map { group, route in
            try shelf.verify(route, group, to: point, progress: progress) { entry in
                guard try !isFenceWithoutChild(entry) else { return true }
                try checkChildren(of: entry, in: group)
                return false
            }.stamp
        }.min()
    }

    /// Throws for a fence that gives rows to a child which the archive does not have.
    private func checkChildren(of entry: ShardEntry, in parent: GroupID) throws {
        // A running cluster may have split since the plan was made.
        for case .split(.fenced(let holding, _)) in entry.events where entry.stamp < shelf.now {
            guard let child = holding.handover?.child else { continue }
            guard layout.slots.parent(of: child) != nil else {
                throw ArchiveError("a split of shard \(parent.rawValue) is missing in the layout")
            }
            if layout.newJurisdiction(of: child) == nil, routes[child] == nil {
                throw lack(of: child)
            }
        }
    }

    /// Each shard archives by itself, so a disaster may leave a fence without the child's last
    /// rows. The parent then ends before it, and still has them.
    private func isFenceWithoutChild(_ entry: ShardEntry) throws -> Bool {
        for case .split(.fenced(let holding, _)) in entry.events {
            guard let child = holding.handover?.child else { continue }
            if layout.newJurisdiction(of: child) != nil {
                return layout.slots.range(of: child) == nil
            }
            let head = try routes[child].flatMap { try shelf.archive(child).head(of: $0.history) }
            guard head?.stamp ?? entry.stamp <= entry.stamp else { return false }
            // A parent that has gone on for long shows a child that is lost, and not late.
            let own = try layout.slots.parent(of: child).flatMap { parent in
                try routes[parent].flatMap { try shelf.archive(parent).head(of: $0.history) }
            }
            return own.map { $0.stamp.seconds - entry.stamp.seconds < Self.lateSecondsMax } ?? false
        }
        return false
    }

    /// An election of the child's leader, and some rounds of archiving.
    private static let lateSecondsMax: Int64 = 60

    package func lack(of child: GroupID) -> ArchiveError {
        ArchiveError(
            "the archive lacks the rows that shard \(child.rawValue) got in its split; "
                + "--backup or --at returns to a moment before that")
    }
}
