import Environment
import Primitives
import StateStore

/// A shard's aggregates in memory, as its host sees them, without their type.
///
/// Used on the shard's loop only, except for the results of `soundness` and `takeDirty`.
protocol ShardTable: AnyObject, Sendable {
    /// `ShardMachine.rowFormat`.
    var rowFormat: UInt8 { get }
    var rowRules: RowRules { get }
    var dirtyCount: Int { get }
    /// Nil where rows are not sealed.
    var sealing: RowSealing? { get set }
    /// The aggregates that the store may lack, at most.
    var unwrittenCount: Int { get }

    /// Makes a check whether the machine can read a row, for one thread.
    var soundness: @Sendable () -> (AggregateRow) -> Bool { get }

    func decode(entry payload: [UInt8]) throws(Primitives.DecodingError) -> DecodedEntry
    /// Adds an entry's aggregates that are not in memory to `missing`: they have to be admitted
    /// before it is applied.
    func findMissing(_ keys: EntryKeys, _ missing: inout [AggregateKey])

    func knows(_ key: AggregateKey) -> Bool
    /// Adds stored rows of unknown keys; a key without a row has none. Returns the damage of an
    /// unreadable row, and adds nothing then.
    func admit(_ rows: [AggregateRow], for keys: [AggregateKey]) -> RowDamage?

    /// `AggregateTable.removedKeys`.
    var removedKeys: [AggregateKey] { get }
    /// The changes since the last call; the caller encodes and writes them.
    func takeDirty() -> @Sendable () -> [AggregateRow]
    func written()
    func notWritten()
    func trim()
    /// `AggregateTable.takeWindow`.
    func takeWindow() -> [UInt32]
    func prepareWindow()
    /// `ShardMachine.expired`.
    func expired() -> [(kind: AggregateKind, createdBefore: Int64)]
    /// A snapshot has replaced the state.
    func clear()
}

/// A committed entry that waits to be applied to its table.
struct DecodedEntry {
    let keys: EntryKeys
    let apply: () throws(Primitives.DecodingError) -> ApplyVerdict
}

/// A stored row that cannot be read: this node did not write it so.
struct RowDamage: Error, Hashable, Sendable, CustomStringConvertible {
    let key: AggregateKey
    let reason: String

    var description: String { "the stored row of \(key.id) cannot be read: \(reason)" }
}

/// The table of one machine.
///
/// Only this type is generic: a generic host would look up its own type at run time with each call,
/// which takes ten times as long as the call.
//
// Proof of `Sendable`: `aggregates` is used on the shard's loop only, by the host, which is an
// actor of the loop, and by `Replica`, which asks the loop whether it runs on it.
@usableFromInline
final class MachineTable<Machine: ShardMachine>: ShardTable, @unchecked Sendable {
    private let group: GroupID
    @usableFromInline var aggregates: AggregateTable<Machine.Aggregate>
    var sealing: RowSealing?

    init(_ group: GroupID, cleanCountMax: Int, sealing: RowSealing?) {
        self.group = group
        self.sealing = sealing
        aggregates = AggregateTable(cleanCountMax: cleanCountMax)
    }

    var rowFormat: UInt8 { Machine.rowFormat }
    var rowRules: RowRules { Machine.rowRules }
    var dirtyCount: Int { aggregates.dirtyCount }
    var removedKeys: [AggregateKey] { aggregates.removedKeys }
    var unwrittenCount: Int { aggregates.unwrittenCount }

    var soundness: @Sendable () -> (AggregateRow) -> Bool {
        { [sealing] in
            var sealing = sealing
            return { row in
                let clear = sealing == nil ? row : sealing?.open(row)
                return clear.map { (try? Machine.Aggregate(row: $0)) != nil } ?? false
            }
        }
    }

    func decode(entry payload: [UInt8]) throws(Primitives.DecodingError) -> DecodedEntry {
        let entry = try Machine.entry(of: payload)
        return DecodedEntry(keys: try Machine.keys(of: entry, in: group)) {
            [self] () throws(Primitives.DecodingError) in
            try Machine.apply(entry, in: group, to: &aggregates)
        }
    }

    func findMissing(_ keys: EntryKeys, _ missing: inout [AggregateKey]) {
        aggregates.findMissing(keys, &missing)
    }

    func knows(_ key: AggregateKey) -> Bool { aggregates.knows(key) }

    func admit(_ rows: [AggregateRow], for keys: [AggregateKey]) -> RowDamage? {
        do throws(RowDamage) {
            let found = try decode(rows)
            for (row, aggregate) in zip(rows, found) { aggregates.admit(row.key, aggregate) }
        } catch {
            return error
        }
        for key in keys { aggregates.admit(key, nil) }
        return nil
    }

    func decode(_ rows: [AggregateRow]) throws(RowDamage) -> [Machine.Aggregate] {
        try Self.decode(rows, &sealing)
    }

    /// Reads rows outside the loop: for one thread.
    var decoder: @Sendable ([AggregateRow]) throws(RowDamage) -> [Machine.Aggregate] {
        { [sealing] rows throws(RowDamage) in
            var sealing = sealing
            return try Self.decode(rows, &sealing)
        }
    }

    private static func decode(
        _ rows: [AggregateRow], _ sealing: inout RowSealing?
    ) throws(RowDamage) -> [Machine.Aggregate] {
        var found: [Machine.Aggregate] = []
        found.reserveCapacity(rows.count)
        for row in rows {
            guard let clear = sealing == nil ? row : sealing?.open(row) else {
                throw RowDamage(key: row.key, reason: "its seal is broken")
            }
            do {
                found.append(try Machine.Aggregate(row: clear))
            } catch {
                throw RowDamage(key: row.key, reason: "\(error)")
            }
        }
        return found
    }

    func takeDirty() -> @Sendable () -> [AggregateRow] {
        let changed = aggregates.takeDirty()
        guard let seal = sealing?.seal(ofRows: changed.count) else {
            return { changed.map { $0.row } }
        }
        return { seal(changed.map { $0.row }) }
    }

    func written() { aggregates.written() }
    func notWritten() { aggregates.notWritten() }
    func trim() { aggregates.trim() }
    func takeWindow() -> [UInt32] { aggregates.takeWindow() }
    func prepareWindow() { aggregates.prepareWindow() }

    func expired() -> [(kind: AggregateKind, createdBefore: Int64)] {
        Machine.expired(in: group, aggregates)
    }

    func clear() {
        aggregates = AggregateTable(cleanCountMax: aggregates.cleanCountMax)
    }
}
