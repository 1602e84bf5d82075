import GRDB
public import Primitives
import Synchronization

// A shard's rows as a whole: read at one moment, and replaced by those of another node.
//
//   beginGeneration ─▶ write(_:to:) … ─▶ install ─▶ (checkpoint) ─▶ removeStaleRows …
//                                  └───▶ abandon ─────────────────▶ removeStaleRows …
//
// The new rows are written beside the old ones, so that neither a transaction nor a lock is as
// large as a shard; one transaction activates them. An interruption at any step leaves inactive
// rows, which are removed in time.

/// Rows of a shard that do not count yet.
public struct StateGeneration: Hashable, Sendable {
    public let group: GroupID
    let slot: Slot

    /// See `StateStore.resumeGeneration`.
    public var number: Int64 { slot.generation }
}

/// The snapshot that a shard's rows began with.
public struct InstalledState: Hashable, Sendable {
    /// Where in the log the snapshot was taken.
    public let applied: AppliedState
    /// The group's members there; the store does not read it.
    public let context: [UInt8]

    public init(applied: AppliedState, context: [UInt8]) {
        self.applied = applied
        self.context = context
    }
}

extension StateStore {
    /// Begins a new generation of a shard's rows, which is invisible until it is installed.
    public func beginGeneration(
        of group: GroupID
    ) throws(StateStoreError) -> StateGeneration {
        let known = slots.withLock { $0 }
        let highest = try viewRows("begin a generation") { table, _, counts in
            counts.statements += 1
            // Rows that were left behind keep their number until they are gone.
            return try table.lastSlot()?.generation ?? 0
        }
        let unfinished = known.unfinished.map(\.generation).max() ?? 0
        let generation = max(highest, known[group].generation, unfinished) + 1
        guard generation < Slot.generationMax else {
            throw .outOfRange(operation: "begin a generation")
        }
        let slot = Slot(group, generation: generation)
        slots.withLock { $0.begin(slot) }
        return StateGeneration(group: group, slot: slot)
    }

    /// Continues a generation that an earlier process has left unfinished, before any stale rows
    /// are removed. Nil when it has been installed, or a later one.
    public func resumeGeneration(_ number: Int64, of group: GroupID) -> StateGeneration? {
        slots.withLock { slots in
            guard number > slots[group].generation, number < Slot.generationMax else { return nil }
            let slot = Slot(group, generation: number)
            slots.begin(slot)
            return StateGeneration(group: group, slot: slot)
        }
    }

    /// Writes rows of a generation that does not count yet, all in one transaction.
    ///
    /// - Precondition: every row is of the generation's group.
    public func write(
        _ rows: [AggregateRow], to generation: StateGeneration
    ) throws(StateStoreError) {
        guard !rows.isEmpty else { return }
        try change("write a generation") { database, counts in
            try batchWriter(database).write(rows, in: generation.slot, &counts)
        }
    }

    /// Makes a generation the shard's rows, with where in the log they are, in one transaction.
    ///
    /// - Throws: `appliedIndexWentBack` unless the index rises and the term does not fall.
    public func install(
        _ generation: StateGeneration, _ installed: InstalledState
    ) throws(StateStoreError) {
        let applied = installed.applied
        precondition(applied.group == generation.group, "\(applied) for \(generation)")
        try change("install a generation") { database, counts in
            guard let index = Int64(exactly: applied.index), let term = Int64(exactly: applied.term)
            else { throw StateStoreError.outOfRange(operation: "install a generation") }
            let run = try SQLRun(database, Self.installSQL)
            try run.bind(Int64(applied.group.rawValue), at: 1)
            try run.bind(index, at: 2)
            try run.bind(term, at: 3)
            try run.bind(generation.slot.number, at: 4)
            try run.bind(installed.context, at: 5)
            counts.statements += 1
            guard try run.execute() == 0 else { return }
            guard let stored = try RowReader.applied(database, applied.group) else {
                preconditionFailure("\(applied.group): nothing is stored, nothing was inserted")
            }
            throw StateStoreError.appliedIndexWentBack(stored: stored, offered: applied)
        }
        slots.withLock { $0.finish(generation.slot, of: generation.group) }
    }

    private static let installSQL = """
        INSERT INTO shard (shard, applied_index, applied_term, slot, installed_index,
            installed_term, installed_context, configuration)
        VALUES (?1, ?2, ?3, ?4, ?2, ?3, ?5, ?5)
        ON CONFLICT (shard) DO UPDATE
        SET applied_index = excluded.applied_index, applied_term = excluded.applied_term,
            slot = excluded.slot, installed_index = excluded.installed_index,
            installed_term = excluded.installed_term,
            installed_context = excluded.installed_context,
            configuration = excluded.configuration
        WHERE excluded.applied_index > applied_index AND excluded.applied_term >= applied_term
        """

    /// Makes a generation the shard's rows, in place of damaged ones, with where in the log they
    /// are and the members there. The log stays as it is.
    public func replace(
        _ generation: StateGeneration, _ applied: AppliedState, configuration: [UInt8]
    ) throws(StateStoreError) {
        precondition(applied.group == generation.group, "\(applied) for \(generation)")
        try change("replace damaged rows") { database, counts in
            guard let index = Int64(exactly: applied.index), let term = Int64(exactly: applied.term)
            else { throw StateStoreError.outOfRange(operation: "replace damaged rows") }
            let run = try SQLRun(database, Self.replaceSQL)
            try run.bind(Int64(applied.group.rawValue), at: 1)
            try run.bind(index, at: 2)
            try run.bind(term, at: 3)
            try run.bind(generation.slot.number, at: 4)
            try run.bind(configuration, at: 5)
            counts.statements += 1
            guard try run.execute() == 0 else { return }
            guard let stored = try RowReader.applied(database, applied.group) else {
                preconditionFailure("\(applied.group): damage in a shard that was never written")
            }
            throw StateStoreError.appliedIndexWentBack(stored: stored, offered: applied)
        }
        slots.withLock { $0.finish(generation.slot, of: generation.group) }
    }

    private static let replaceSQL = """
        UPDATE shard SET applied_index = ?2, applied_term = ?3, slot = ?4, configuration = ?5
        WHERE shard = ?1 AND applied_index <= ?2
        """

    /// Leaves the rows of an unfinished generation to `removeStaleRows`.
    public func abandon(_ generation: StateGeneration) {
        slots.withLock { $0.abandon(generation.slot) }
    }

    /// Abandons every unfinished generation: its writer has ended.
    public func abandonGenerations() {
        slots.withLock { $0.abandonAll() }
    }

    /// The snapshots that the shards' rows began with, in the order of the shards; none for a shard
    /// that has written its rows itself since the beginning.
    public func installedStates() throws(StateStoreError) -> [InstalledState] {
        try view("read the installed snapshots") { database, counts in
            guard try StateStoreSchema.version(database) >= StateStoreSchema.versionWithSlots
            else { return [] }
            counts.statements += 1
            let run = try SQLRun(
                database,
                """
                SELECT shard, installed_index, installed_term, installed_context FROM shard
                WHERE installed_index > 0 ORDER BY shard
                """)
            var states: [InstalledState] = []
            while try run.next() {
                let applied = try RowReader.applied(run)
                states.append(InstalledState(applied: applied, context: try run.bytes(3)))
            }
            return states
        }
    }

    // MARK: Removing what does not count

    /// False once no rows are left that do not count. In memory: costs nothing.
    public var mayHaveStaleRows: Bool { slots.withLock { $0.mayHaveStaleRows } }

    /// Removes rows that do not count: of generations before the present one, and of those that
    /// were given up.
    ///
    /// - Returns: how many were removed, at most `limit`; fewer when none are left.
    public func removeStaleRows(limit: Int) throws(StateStoreError) -> Int {
        guard limit > 0 else { return 0 }
        let known = slots.withLock { $0 }
        let removedCount = try change("remove stale rows") { database, counts in
            let table = try table(database, known: layout)
            var removedCount = 0
            var last = Int64.min
            while removedCount < limit, let slot = try table.slot(after: last) {
                last = slot.number
                counts.statements += 1
                if known.isInUse(slot) { continue }
                removedCount += try table.removeAll(in: slot, limit: limit - removedCount)
                counts.statements += 1
            }
            counts.rowsChanged += UInt64(removedCount)
            return removedCount
        }
        if removedCount < limit { slots.withLock { $0.mayHaveStaleRows = false } }
        return removedCount
    }

    // MARK: Reading all of it

    /// Reads all rows of a shard as of one moment, by kind and id, in portions.
    ///
    /// All of it is one read transaction: the write-ahead log grows until its end. In memory it
    /// has exclusive access.
    /// - Parameters:
    ///   - countMax: the most rows of a portion.
    ///   - byteCountMax: the most payload of a portion of more than one row.
    /// - visit: gets the position in the log, and a portion; the first one is empty. False ends the
    ///   export.
    /// - Returns: false for a shard that was never written, which is not visited.
    public func export(
        _ group: GroupID, countMax: Int, byteCountMax: Int,
        _ visit: (AppliedState, [AggregateRow]) -> Bool
    ) throws(StateStoreError) -> Bool {
        exportCount.withLock { $0 += 1 }
        defer { exportCount.withLock { $0 -= 1 } }
        let known = layout
        return try view("export a shard") { database, counts in
            guard let applied = try RowReader.applied(database, group) else { return false }
            let slot = try SlotTable.slot(of: group, in: database)
            counts.statements += 3
            guard visit(applied, []) else { return true }
            let table = try table(database, known: known)
            var page = try table.read(Self.page(after: nil), in: slot)[...]
            var portion: [AggregateRow] = []
            var byteCount = 0
            while let row = page.popFirst() {
                if page.isEmpty { page = try table.read(Self.page(after: row.key), in: slot)[...] }
                counts.rowsRead += 1
                let isFull =
                    portion.count >= countMax || byteCount + row.payload.count > byteCountMax
                if isFull, !portion.isEmpty {
                    guard visit(applied, portion) else { return true }
                    portion.removeAll(keepingCapacity: true)
                    byteCount = 0
                }
                byteCount += row.payload.count
                portion.append(row)
            }
            if !portion.isEmpty { _ = visit(applied, portion) }
            return true
        }
    }
}
