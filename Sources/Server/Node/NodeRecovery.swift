import Cluster
import Environment
import Journal
import Primitives
import Recovery
import StateStore
import Topology
import Vault

/// Opens a node's journal and state, and refuses a data folder that does not fit the node.
struct NodeRecovery {
    let journal: Journal
    let stored: StoredShards
    let start: NodeStart
    let snapshots: SnapshotStorage
    let promises: RecoveredLog.Group?
    let hasRunShards: Bool
    let journalStarts: [GroupID: LogIndex]

    init(
        _ configuration: NodeConfiguration, _ seat: Seat, _ environment: NodeEnvironment
    ) throws(NodeStartError) {
        precondition((1...NodeConfiguration.shardCountMax).contains(configuration.shardCount))
        guard seat.founding.shards.count == configuration.shardCount else {
            throw .shardCount(
                found: seat.founding.shards.count, configured: configuration.shardCount)
        }
        guard
            seat.founding.shardSets
                == configuration.plan.shardSets(shardCount: configuration.shardCount)
        else { throw .placements }
        try Self.refuseMark(configuration, environment)
        let (journal, log) = try Self.openJournal(configuration, seat, environment)
        try Self.refuseKey(log, environment)
        stored = try Self.readStored(configuration, environment.store)
        start = try NodeStart(log: log, stored: stored, seat: seat)
        snapshots = try Self.prepareSnapshots(configuration, environment)
        promises = try start.promises(in: log, of: seat)
        self.journal = journal
        hasRunShards = log.groups.contains {
            $0.key.rawValue < Topology.shardCountMax && $0.value.lastIndex > 1
        }
        journalStarts = Set(start.configurations.keys).union(start.groups.keys).reduce(into: [:]) {
            $0[$1] = log.groups[$1]?.compactedUpTo ?? 0
        }
        if !(start.unmarked + start.covering).isEmpty {
            try Self.synchronize(environment.store, configuration)
        }
    }

    /// The process that installed a snapshot may have ended before it was synced, and the journal
    /// is about to forget the log before it.
    private static func synchronize(
        _ store: StateStore, _ configuration: NodeConfiguration
    ) throws(NodeStartError) {
        do {
            let covered = try store.checkpoint()
            configuration.writing.checkpointed?(covered)
        } catch {
            throw .store("\(error)")
        }
    }

    private static func prepareSnapshots(
        _ configuration: NodeConfiguration, _ environment: NodeEnvironment
    ) throws(NodeStartError) -> SnapshotStorage {
        var storage = SnapshotStorage(
            fileSystem: environment.fileSystem,
            directory: configuration.dataDirectory + "/snapshots",
            worker: environment.snapshotWorker,
            writer: environment.writeWorker, synchronized: configuration.writing.checkpointed)
        storage.pieceByteCount = configuration.snapshotPieceByteCount
        do {
            try storage.prepare(resumingIn: environment.store)
        } catch {
            throw .snapshots("\(error)")
        }
        return storage
    }

    /// A node that has nothing sealed yet takes the key that it has, and remembers which it is.
    private static func refuseKey(
        _ log: RecoveredLog, _ environment: NodeEnvironment
    ) throws(NodeStartError) {
        var own = ByteWriter()
        own.writeFixed(environment.sealer.fingerprint)
        do {
            let found = try environment.store.fact(StateStore.sealerFact)
            if found == own.bytes { return }
            let sealed = try environment.store.appliedStates().filter {
                $0.group != ClusterNode.metaGroup
            }
            if found == nil, !sealed.isEmpty { throw NodeStartError.unsealedState }
            let hasSealedEntries = log.groups.values.contains {
                $0.entries.contains { $0.keyID != 0 }
            }
            if found != nil, !sealed.isEmpty || hasSealedEntries { throw NodeStartError.otherKey }
            try environment.store.setFact(StateStore.sealerFact, own.bytes)
        } catch let error as NodeStartError {
            throw error
        } catch {
            throw .store("\(error)")
        }
    }

    private static func refuseMark(
        _ configuration: NodeConfiguration, _ environment: NodeEnvironment
    ) throws(NodeStartError) {
        let found: String?
        do throws(FileError) {
            found = try StateMark.read(in: configuration.dataDirectory, environment.fileSystem)
        } catch {
            throw .store("\(error)")
        }
        if let found { throw .stateDiffers(found) }
    }

    private static func openJournal(
        _ configuration: NodeConfiguration, _ seat: Seat, _ environment: NodeEnvironment
    ) throws(NodeStartError) -> (Journal, RecoveredLog) {
        do {
            let opened = try Journal.open(
                loop: environment.loop, worker: environment.journalWorker,
                fileSystem: environment.fileSystem,
                directory: configuration.dataDirectory + "/journal", halt: environment.halt,
                options: Journal.Options(
                    segmentByteCount: configuration.segmentByteCount,
                    owner: JournalOwner(
                        cluster: "\(seat.cluster)", node: seat.name, member: seat.member)))
            try NodeSeat.takeMark(configuration, environment.fileSystem)
            return (opened.journal, opened.recovered)
        } catch let error as NodeStartError {
            throw error
        } catch {
            throw .journal("\(error)")
        }
    }

    private static func readStored(
        _ configuration: NodeConfiguration, _ store: StateStore
    ) throws(NodeStartError) -> StoredShards {
        let shardCountFact = "shard_count"
        do {
            if let fact = try store.fact(shardCountFact) {
                let found = Int(fact.reduce(UInt64(0)) { $0 << 8 | UInt64($1) })
                guard found == configuration.shardCount else {
                    throw NodeStartError.shardCount(
                        found: found, configured: configuration.shardCount)
                }
            } else {
                try store.setFact(
                    shardCountFact,
                    [
                        UInt8(truncatingIfNeeded: configuration.shardCount >> 8),
                        UInt8(truncatingIfNeeded: configuration.shardCount),
                    ])
            }
            store.abandonGenerations()
            return try StoredShards(store)
        } catch let error as NodeStartError {
            throw error
        } catch {
            throw .store("\(error)")
        }
    }
}
