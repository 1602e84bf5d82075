import Environment
import Journal
public import Primitives
import Raft
import StateStore

// Writes the state to the store, and compacts the log behind it.

extension ShardHost {
    /// The changes since the last call, with their index; nil without any. `written` or
    /// `notWritten` follows.
    func takeBatch(after written: LogIndex) -> TakenChanges? {
        // An installation writes the store itself.
        guard !snapshots.isInstalling else { return nil }
        isChangeNoted = false
        guard appliedIndex > max(written, snapshots.installedIndex) else {
            table.trim()
            return nil
        }
        let configuration = raft.configuration(at: appliedIndex)
        let isNew = configuration != storedConfiguration
        configurationBeingStored = configuration
        let encoded = isNew ? configuration.encoded : nil
        let removed = table.removedKeys
        let (group, index, term, rows) = (group, appliedIndex, appliedTerm, table.takeDirty())
        return TakenChanges(group: group, appliedIndex: index) {
            StateBatch(
                group: group, appliedIndex: index, appliedTerm: term, configuration: encoded,
                rows: rows(), removed: removed)
        }
    }

    /// Notifies the writer of changes, once until it takes them.
    func noteChange() {
        guard !isChangeNoted, let changeObserver else { return }
        isChangeNoted = true
        changeObserver()
    }

    func written() {
        // A read that began before this write would bring back an older state of an evicted key.
        for key in loads.reading + loads.keys { table.keep(key) }
        table.written()
        hasOversizedRow = false
        if let configuration = configurationBeingStored { storedConfiguration = configuration }
        configurationBeingStored = nil
        applyCommitted()
        perform()
    }

    /// The store is full: the changes are taken again.
    func notWritten() {
        table.notWritten()
        configurationBeingStored = nil
        noteChange()
    }

    /// A row is too large. The changes are taken again behind the next entry, which may shrink it.
    func notWritten(oversized row: AggregateRow) {
        table.notWritten()
        configurationBeingStored = nil
        guard !hasOversizedRow else { return }
        hasOversizedRow = true
        let what = "a row of kind \(row.key.kind.rawValue) with \(row.payload.count) bytes"
        node.tell(.oversized(group, what: what))
    }

    func expired() -> [(kind: AggregateKind, createdBefore: Int64)] {
        table.expired()
    }

    /// The entries that the log drops at a time, at least: freeing them takes about a tenth of a
    /// millisecond, and there may be as many as were committed between two checkpoints.
    private static let compactionCountMin: LogIndex = 1_024
    /// The pause between two portions. Posted jobs would all run in one turn.
    private static let compactionPause = Duration.milliseconds(4)
    /// The largest number of portions, so that it takes three of the ten seconds between two
    /// checkpoints: all members do this at the same time, and commits wait for the slowest but few.
    private static let compactionPortionCount: LogIndex = 750

    /// Compacts the log through an entry that the store has synced, and then the journal.
    func compactLog(through stored: LogIndex) {
        guard stored > compactedIndex || retention.hasAbsence else { return }
        let isAlone = raft.configuration.members.count == 1
        let settled = retention.settled(through: stored, at: loop.now)
        let index = raft.isLogFull ? stored : min(isAlone ? stored : settled, archivedIndex ?? .max)
        let count = index < raft.firstIndex ? 0 : index + 1 - raft.firstIndex
        compactLog(
            through: index, by: max(Self.compactionCountMin, count / Self.compactionPortionCount))
    }

    private func compactLog(through index: LogIndex, by portion: LogIndex) {
        // The mark of the snapshot that is being installed goes further.
        guard !snapshots.isInstalling else { return }
        let step = min(index, raft.firstIndex - 1 + portion)
        let entries =
            snapshots.delivery.log == nil ? [] : raft.entries(from: raft.firstIndex, through: step)
        let base = raft.compact(through: step, isKept: isLogKept(), node.moment())
        keepBehindSnapshot(Array(entries.prefix { $0.index <= base.index }))
        if base.index == step, step < index {
            loop.schedule(after: Self.compactionPause) { [self] in
                onLoop { $0.compactLog(through: index, by: portion) }
            }
            return
        }
        guard base.index > compactedIndex else { return }
        compactedIndex = base.index
        journal.compact(group, upTo: base.index, term: base.term)
    }

    /// Applied entries behind `index`, or from the log's start if that is later.
    package func appliedEntries(after index: LogIndex, count: Int) -> [LogEntry] {
        let first = max(index + 1, raft.firstIndex)
        guard first <= appliedIndex else { return [] }
        return raft.entries(from: first, through: min(appliedIndex, first + LogIndex(count) - 1))
    }

    /// The index of the applied state.
    public var applied: LogIndex { appliedIndex }
}
