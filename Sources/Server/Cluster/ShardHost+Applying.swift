import Environment
package import Primitives
import Raft
import StateStore

// Applies committed entries in order, once the aggregates that they read and write are in memory.

/// Entries in a row; those for the machine are decoded.
typealias DecodedBatch = [(entry: LogEntry, command: (any DecodedEntry)?)]

extension ShardHost {
    /// The entries that one pass applies before other work may run.
    private static let batchCountMax = 512

    /// The changed aggregates, about 4 KiB each, that may wait for a store without room. Beyond it
    /// nothing is applied: the log is on disk, and the changes would be in memory.
    private static let unwrittenCountMax = 16_384

    /// Background work yields to a store that lags by so many, before commands are slowed.
    private static let laggingCount = 12_288

    private var mayApply: Bool {
        hasStoreRoom || table.unwrittenCount < Self.unwrittenCountMax
    }

    /// Applies up to the commit index: at once, or as a busy follower with the next ones.
    func noteCommit() {
        let now = loop.now
        if group != ClusterNode.metaGroup { pace.committed(through: committedIndex, at: now) }
        guard pace.isBusy(at: now), !raft.isLeader,
            committedIndex < appliedIndex + LogIndex(BatchPace.entryCountMax)
        else {
            releaseProposals()
            return applyCommitted()
        }
        guard !pace.isApplyingDue else { return }
        pace.isApplyingDue = true
        loop.schedule(after: BatchPace.applyDelay) { [self] in
            onLoop { host in
                host.pace.isApplyingDue = false
                guard !host.isStopped else { return }
                host.applyCommitted()
                host.perform()
            }
        }
    }

    /// While entries are being decoded or applied, the index of the last one that was begun.
    package var applyingIndex: LogIndex? { isApplying ? appliedIndex : nil }

    func applyCommitted() {
        guard !isApplying, !isFetching, !snapshots.isInstalling else { return }
        isApplying = true
        defer { isApplying = false }
        while appliedIndex < committedIndex, mayApply {
            guard let batch = nextBatch() else { return }
            let missing = admitAbsent(findMissing(batch))
            guard missing.isEmpty else {
                fetchedBatch = batch
                return fetch(missing)
            }
            for (entry, command) in batch { apply(entry, command) }
            raft.onApplied(through: appliedIndex, node.moment(), &directives)
            finishReads()
            noteChange()
            if table.unwrittenCount > Self.laggingCount { node.budget.hold() }
            observer?.shardApplied(group)
        }
    }

    /// Nil while a key is awaited. Entries that were committed during a fetch wait for the next
    /// batch: they would need another fetch, and hold up those before them.
    private func nextBatch() -> DecodedBatch? {
        // A snapshot or a repair may have moved the index.
        if let batch = fetchedBatch.take(), batch.first?.entry.index == appliedIndex + 1 {
            return batch
        }
        let last = min(committedIndex, appliedIndex + LogIndex(Self.batchCountMax))
        let entries = raft.entries(from: appliedIndex + 1, through: last)
        guard let payloads = opened(entries) else { return nil }
        return zip(entries, payloads).map { entry, payload in
            guard entry.kind == .command else { return (entry, nil) }
            do throws(Primitives.DecodingError) {
                return (entry, try table.decode(entry: payload))
            } catch { fail(reading: entry, error) }
        }
    }

    private func findMissing(_ batch: DecodedBatch) -> [AggregateKey] {
        var missing: [AggregateKey] = []
        for place in batch.indices {
            do {
                try batch[place].command?.findMissing(&missing)
            } catch { fail(reading: batch[place].entry, error) }
        }
        return missing
    }

    private func fetch(_ keys: [AggregateKey]) {
        isFetching = true
        let store = store
        let generation = snapshots.generation
        reader.submit({ StoreResult { () throws(StateStoreError) in try store.load(keys) } }) {
            [self] rows in
            onLoop {
                $0.isFetching = false
                // Rows of the state before a snapshot was installed are read again.
                if generation == $0.snapshots.generation { $0.admit(rows, for: keys) }
                $0.applyCommitted()
                $0.perform()
            }
        }
    }

    private func apply(_ entry: LogEntry, _ command: (any DecodedEntry)?) {
        precondition(
            entry.index == appliedIndex + 1, "\(group) applies \(entry.index) after \(appliedIndex)"
        )
        appliedIndex = entry.index
        appliedTerm = entry.term
        var outcome = ProposalOutcome.applied(entry.index)
        var verdict: ApplyVerdict?
        if let command {
            do { verdict = try command.apply() } catch { fail(reading: entry, error) }
            if case .stale(let key) = verdict { outcome = .stale(key) }
        }
        comparison.own.note(entry, verdict)
        if StateChecksums.isEnd(entry.index) {
            // A leader's services still read what has just finished.
            let rows = table.takeWindow(sheds: !raft.isLeader)
            comparison.own.endWindow(at: entry.index, rows: rows)
        } else {
            table.prepareWindow()
        }
        guard !proposals.isEmpty else { return }
        proposals.removeValue(forKey: entry.index)?.resumption.resume(returning: outcome)
    }

    /// An unreadable committed entry is a broken invariant: every replica has it.
    private func fail(reading entry: LogEntry, _ error: Primitives.DecodingError) -> Never {
        preconditionFailure("\(group) cannot read committed entry \(entry.index): \(error)")
    }
}
