import GRDB
import Primitives

/// Writes batches on one connection, inside a transaction that the caller holds.
struct BatchWriter {
    let database: Database
    let table: any RowTable
    /// Gets all rows before they are written.
    let note: (SortedRows) -> Void

    func write(_ batch: StateBatch, in slot: Slot, _ counts: inout StatementCounts) throws {
        try writeApplied(batch.applied, slot, &counts)
        if let configuration = batch.configuration {
            try writeConfiguration(configuration, of: batch.group, &counts)
        }
        for key in batch.removed {
            precondition(
                key.group == batch.group, "a key of \(key.group) in a batch of \(batch.group)")
        }
        counts.rowsChanged += UInt64(try table.remove(batch.removed, in: slot))
        counts.statements += UInt64(batch.removed.count)
        try write(batch.rows, in: slot, &counts)
    }

    func write(_ rows: [AggregateRow], in slot: Slot, _ counts: inout StatementCounts) throws {
        precondition(
            rows.allSatisfy { $0.key.group == slot.group }, "a foreign row for \(slot.group)")
        let sorted = SortedRows(rows)
        note(sorted)
        counts.statements += UInt64(try rows.count + table.write(sorted, in: slot))
        counts.rowsChanged += UInt64(rows.count)
    }

    private func writeApplied(
        _ applied: AppliedState, _ slot: Slot, _ counts: inout StatementCounts
    ) throws {
        guard let index = Int64(exactly: applied.index), let term = Int64(exactly: applied.term)
        else { throw StateStoreError.outOfRange(operation: "write an applied index") }
        let apply = try SQLRun(database, Self.applySQL)
        try apply.bind(Int64(applied.group.rawValue), at: 1)
        try apply.bind(index, at: 2)
        try apply.bind(term, at: 3)
        try apply.bind(slot.number, at: 4)
        counts.statements += 1
        guard try apply.execute() == 0 else { return }
        guard let stored = try RowReader.applied(database, applied.group) else {
            preconditionFailure("\(applied.group): nothing is stored and nothing was inserted")
        }
        throw StateStoreError.appliedIndexWentBack(stored: stored, offered: applied)
    }

    /// Members change rarely: the statement is made when it is needed.
    private func writeConfiguration(
        _ configuration: [UInt8], of group: GroupID, _ counts: inout StatementCounts
    ) throws {
        let run = try SQLRun(database, "UPDATE shard SET configuration = ? WHERE shard = ?")
        try run.bind(configuration, at: 1)
        try run.bind(Int64(group.rawValue), at: 2)
        counts.statements += 1
        try run.execute()
    }

    /// Changes nothing when the index or the term would go back.
    private static let applySQL = """
        INSERT INTO shard (shard, applied_index, applied_term, slot) VALUES (?, ?, ?, ?)
        ON CONFLICT (shard) DO UPDATE
        SET applied_index = excluded.applied_index, applied_term = excluded.applied_term
        WHERE (excluded.applied_index > applied_index AND excluded.applied_term >= applied_term)
            OR (excluded.applied_index = applied_index AND excluded.applied_term = applied_term)
        """
}
