package import Archive
import Cluster
package import Environment
package import Gateway
import Journal
package import Primitives
import StateStore
import Topology
import Vault

/// The data folder of a stopped node whose cluster has lost its majority. Every call blocks.
package struct Survivor {
    /// One shard as the node has it.
    package struct Copy {
        package let node: String
        package fileprivate(set) var restoration: Restoration
        /// The last entry, by which copies are compared as in an election.
        package fileprivate(set) var end: (term: Term, index: LogIndex)
        let store: StateStore
        /// The commands behind the state. Some may not have been committed; their attempts are
        /// reversed like all with an unknown outcome.
        var payloads: [[UInt8]] = []
    }

    package let cluster: ClusterID
    private let name: String
    private let store: StateStore
    private let log: RecoveredLog

    package init(folder: String, _ files: any FileSystem, shardCount: Int) throws {
        guard let seat = try Seat.read(in: folder, files) else {
            throw ArchiveError("\(folder) is not the data folder of a node")
        }
        guard seat.founding.shards.count == shardCount else {
            throw ArchiveError(
                "\(folder) has \(seat.founding.shards.count) shards, "
                    + "and the configuration \(shardCount)"
            )
        }
        guard try StateMark.read(in: folder, files) == nil,
            let log = try JournalInspection(files, directory: folder + "/journal").log
        else { throw ArchiveError("\(folder) is damaged") }
        (cluster, name, self.log) = (seat.cluster, seat.name, log)
        store = try StateStore.openReadOnly(path: folder + "/state.sqlite")
    }

    /// The newest one in its state and its log.
    fileprivate func topology() throws -> Topology {
        let group = ClusterNode.metaGroup
        let row = try store.load([TopologyMachine.key(in: group)]).first
        var topology = try row.map { try Topology(encoded: $0.payload) } ?? Topology()
        for entry in log.groups[group]?.entries ?? [] where entry.kind == .command {
            _ = try topology.apply(encoded: entry.payload)
        }
        return topology
    }

    /// Nil for a shard that the node never had.
    fileprivate func copy(of group: GroupID, _ keys: KeyCache) throws -> Copy? {
        let entries = log.groups[group]?.entries ?? []
        let stored = try Restoration(of: group, in: store, sealer: keys)
        guard stored != nil || !entries.isEmpty else { return nil }
        let start = stored ?? Restoration(history: "", index: 0, stamp: Timestamp(milliseconds: 0))
        var copy = Copy(
            node: name, restoration: start,
            end: (try store.appliedState(of: group)?.term ?? 0, start.index), store: store)
        var sealing = EntrySealing(group, keys, seed: 0)
        for entry in entries where entry.index == copy.end.index + 1 && entry.term >= copy.end.term
        {
            copy.end = (entry.term, entry.index)
            guard entry.kind == .command else { continue }
            guard let payload = sealing.open(entry) else {
                throw ArchiveError("the log is sealed under keys that this vault does not have")
            }
            let command = try ShardEntry(encoded: payload)
            copy.restoration.stamp = command.stamp
            // The stored rows may be older than the history, whose original has to be fenced.
            for case .backup(.catalog(let catalog)) in command.events {
                copy.restoration.history = catalog.history
            }
            copy.payloads.append(payload)
        }
        return copy
    }
}

/// The best copy of each shard among the survivors. Every call blocks.
package struct Salvage: RestoreSource {
    package let cluster: ClusterID
    package let layout: ShardLayout
    package let oldestKey = 0
    package private(set) var copies: [GroupID: Survivor.Copy] = [:]

    /// - Parameter founders: of the new cluster; at least one.
    package init(_ survivors: [Survivor], for founders: [RestoringNode]) throws {
        guard Set(survivors.map(\.cluster)).count == 1,
            let topology = try survivors.map({ try $0.topology() }).max(by: { $0.epoch < $1.epoch })
        else { throw ArchiveError("the survivors are of different clusters") }
        let count = founders[0].shardCount
        guard founders.allSatisfy({ $0.shardCount == count }) else {
            throw ArchiveError("the files of the new nodes differ in node.shards")
        }
        cluster = survivors[0].cluster
        layout = topology.isFounded ? ShardLayout(topology).settled : ShardLayout(founding: count)
        for founder in founders {
            for group in founder.plan.ownGroups(in: layout) where copies[group] == nil {
                copies[group] = try survivors.compactMap { try $0.copy(of: group, founder.keys) }
                    .max { $0.end < $1.end }
                guard copies[group] != nil || topology.slots.state(of: group) == .underWay else {
                    throw lack(of: group)
                }
            }
        }
    }

    package func fill(_ shard: RebuiltShard, progress: (Int) -> Void) throws -> (
        Restoration, LogIndex
    ) {
        let group = shard.replay.group
        guard let copy = copies[group] else {
            return (Restoration(history: "", index: 0, stamp: Timestamp(milliseconds: 0)), 0)
        }
        var failure: (any Error)?
        _ = try copy.store.export(group, countMax: 8192, byteCountMax: ShardArchive.partByteCount) {
            _, rows in
            do { try shard.replay.add(rows) } catch { failure = error }
            progress(rows.reduce(0) { $0 + $1.payload.count })
            return failure == nil
        }
        if let failure { throw failure }
        try copy.payloads.forEach(shard.replay.apply)
        return (copy.restoration, copy.end.index)
    }

    package func lack(of child: GroupID) -> ArchiveError {
        ArchiveError("no survivor has shard \(child.rawValue)")
    }
}
