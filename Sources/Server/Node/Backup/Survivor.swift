import Archive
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

    /// Nil for a shard that the node never had.
    package func copy(of group: GroupID, _ vault: NodeVault) throws -> Copy? {
        let entries = log.groups[group]?.entries ?? []
        let stored = try Restoration(of: group, in: store, sealer: vault.keys)
        guard stored != nil || !entries.isEmpty else { return nil }
        let start = stored ?? Restoration(history: "", index: 0, stamp: Timestamp(milliseconds: 0))
        var copy = Copy(
            node: name, restoration: start,
            end: (try store.appliedState(of: group)?.term ?? 0, start.index), store: store)
        var sealing = EntrySealing(group, vault.keys, seed: 0)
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
