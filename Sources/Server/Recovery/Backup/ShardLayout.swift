package import Archive
import Environment
import Gateway
package import Primitives
package import Topology

/// The splits of a cluster, as a restore needs them.
package struct ShardLayout: Hashable, Sendable {
    package private(set) var slots: SlotMap
    /// By child, its jurisdiction where that is not its parent's.
    private var jurisdictions: [String?] = []

    package init(founding shardCount: Int) { slots = SlotMap(founding: shardCount) }

    package init(_ topology: Topology) {
        slots = topology.slots
        jurisdictions = splits.map {
            topology.changesJurisdiction($0) ? topology.rule(of: $0.child)?.jurisdiction : nil
        }
    }

    /// In any state, by rising child.
    package var splits: [ShardSplit] {
        (slots.foundingCount..<slots.count).compactMap { slots.origin(of: GroupID(UInt32($0))) }
    }

    /// Nil unless the shard is a child in another jurisdiction than its parent.
    package func newJurisdiction(of group: GroupID) -> String? {
        let place = Int(group.rawValue) - slots.foundingCount
        return jurisdictions.indices.contains(place) ? jurisdictions[place] : nil
    }

    /// Without splits under way. One to another jurisdiction is cancelled, as its range may have
    /// merchants; any other is finished.
    package var settled: ShardLayout {
        var layout = self
        for split in slots.splits {
            if newJurisdiction(of: split.child) == nil {
                layout.slots.finish(split.child)
            } else {
                layout.slots.cancel(split.child)
            }
        }
        return layout
    }

    package func follows(_ earlier: ShardLayout) -> Bool {
        slots.foundingCount == earlier.slots.foundingCount && splits.starts(with: earlier.splits)
    }
}

extension ShardLayout: BinaryCodable {
    package func encode(to writer: inout ByteWriter) { writer.fields(slots, jurisdictions) }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        slots = try reader.field()
        jurisdictions = try reader.field()
    }
}

/// The layouts at a destination. A cluster that has never split writes none. Every call blocks.
///
///     layouts/LINEAGE-CLUSTER-SHARDS-ENDED-WRITTEN.EXPIRY
///
/// No object is replaced, so a node with an older topology hides no newer one.
package final class LayoutShelf {
    private struct Object {
        let name: String
        let cluster: UInt64
        /// The shards, those that are not under way, and the time in seconds.
        let rank: (count: Int64, ended: Int64, written: Int64)
        let expires: Int64
    }

    private let store: SealedStore
    /// Of this keyring's lineage, the newest first.
    private let objects: [Object]
    private var opened: [String: ShardLayout] = [:]

    package init(_ store: SealedStore) throws {
        self.store = store
        objects = try store.list("layouts").compactMap { name -> Object? in
            let parts = name.split { $0 == "-" || $0 == "." }
            let numbers = parts.dropFirst(2).compactMap { Int64($0) }
            guard numbers.count == 4, UInt64(parts[0], radix: 36) == store.sealer.fingerprint,
                let cluster = UInt64(parts[1], radix: 36)
            else { return nil }
            return Object(
                name: "layouts/\(name)", cluster: cluster,
                rank: (numbers[0], numbers[1], numbers[2]), expires: numbers[3])
        }.sorted { $0.rank > $1.rank }
    }

    static func write(
        _ layout: ShardLayout, of cluster: ClusterID, to store: SealedStore,
        life: ClosedRange<Timestamp>
    ) throws {
        let owner = [store.sealer.fingerprint, cluster.rawValue].map { String($0, radix: 36) }
        let (count, open) = (layout.slots.count, layout.slots.splits.count)
        try store.put(
            layout.encoded,
            as: "layouts/\(owner[0])-\(owner[1])-\(count)-\(count - open)-"
                + "\(life.lowerBound.seconds).\(life.upperBound.seconds)",
            version: ClusterFeature.splits.version)
    }

    func removeExpired(at now: Timestamp) throws {
        for object in objects where object.expires < now.seconds { try store.remove(object.name) }
    }

    /// The most shards of a layout that was written since then; 0 without one.
    func shardCount(since time: Timestamp) -> Int {
        Int(objects.first { $0.rank.written >= time.seconds }?.rank.count ?? 0)
    }

    /// The newest layout of a backup's cluster, or of a copy that has followed it.
    package func layout(after manifest: BackupManifest) throws -> ShardLayout {
        let count = min(max(1, manifest.shardCount), Topology.shardCountMax)
        let own = try newest { $0.cluster == manifest.cluster } ?? ShardLayout(founding: count)
        let later = try newest {
            $0.cluster != manifest.cluster && $0.rank.written >= manifest.record.stamp.seconds
        }
        return (later.flatMap { $0.follows(own) ? $0 : nil } ?? own).settled
    }

    package func newestOfEachCluster() throws -> [ShardLayout] {
        try Set(objects.map(\.cluster)).sorted().compactMap { cluster in
            try newest { $0.cluster == cluster }?.settled
        }
    }

    /// Skips damaged layouts and those under other keys: every node writes its own.
    private func newest(where matches: (Object) -> Bool) throws -> ShardLayout? {
        for object in objects where matches(object) {
            do {
                let layout =
                    try opened[object.name] ?? ShardLayout(encoded: store.require(object.name))
                opened[object.name] = layout
                return layout
            } catch is ArchiveError { continue }
        }
        return nil
    }
}
