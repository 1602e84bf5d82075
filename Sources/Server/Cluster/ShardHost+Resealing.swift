import Environment
import Primitives
import Raft
import StateStore

// A shard's data under older keys than the sealing one. Rows are rewritten by the state's writing
// thread, a page between two of its batches, so that no newer row is overwritten. Entries go with
// the log's compaction.

extension ShardHost {
    /// Changes when a snapshot or a repair brings rows of another node; nil meanwhile, and while a
    /// snapshot is made or received.
    package var stateGeneration: UInt64? {
        if case .making = snapshots.delivery.state { return nil }
        return snapshots.isInstalling || snapshots.reception != nil ? nil : snapshots.generation
    }

    /// Visits all stored rows, and tells how many of each page are under an older key. A damaged
    /// row is under none.
    ///
    /// - Returns: false when the node stops before the end.
    package func sweepRows(reseals: Bool, found: @Sendable (Int) -> Void) async -> Bool {
        guard let sealer = node.sealer else { return true }
        var last: AggregateKey?
        var total = 0
        while !isStopped {
            guard let sealing = table.sealing,
                let seal = table.sealing?.seal(ofRows: StateStore.pageRowCountMax)
            else { return true }
            let version = sealer.sealingVersion
            let result = await snapshotStorage.writer.run(on: loop) { [store, group, last] in
                StoreResult { () throws(StateStoreError) in
                    var (sealing, count) = (sealing, 0)
                    let next = try store.rewritePage(of: group, after: last) { rows in
                        let outdated = rows.compactMap { sealing.openVersion($0) }
                            .filter { $0.version < version }.map(\.row)
                        count = outdated.count
                        return reseals ? seal(outdated) : []
                    }
                    return (next, count)
                }
            }
            switch result {
            case .success(let (next?, count)):
                found(count)
                (last, total) = (next, total + count)
                // A row that is written costs as much as three that are read.
                let rowCount = StateStore.pageRowCountMax + (reseals ? 3 * count : 0)
                await node.budget.spend(WorkBudget.steps(forRows: rowCount), for: .resealing)
            case .success:
                // It has the rows as they were.
                if total > 0 { abandonDelivery(.keyRotated) }
                return true
            // The page is sealed again under new numbers: its rows may have changed.
            case .failure(.full): await loop.sleep(for: StateWriter.fullPause)
            case .failure(let error):
                end(unreadable: error)
                return false
            }
        }
        return false
    }

    /// The entries under older keys. A former replica never applies the rest of its log.
    package var outdatedEntryCount: Int {
        let last = isReplica ? raft.lastIndex : min(appliedIndex, raft.lastIndex)
        guard var sealing, raft.firstIndex <= last else { return 0 }
        var run: (term: Term, keyID: UInt32, isOutdated: Bool)?
        return raft.entries(from: raft.firstIndex, through: last).count { entry in
            guard entry.keyID != 0 else { return false }
            if run?.term != entry.term || run?.keyID != entry.keyID {
                run = (entry.term, entry.keyID, sealing.isOutdated(entry))
            }
            return run!.isOutdated
        }
    }
}

extension WorkParty {
    package static let resealing = WorkParty("resealing")
}
