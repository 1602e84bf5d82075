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

    func decode(entry payload: [UInt8]) throws(Primitives.DecodingError) -> any DecodedEntry

    func knows(_ key: AggregateKey) -> Bool
    /// `AggregateTable.keep`.
    @discardableResult func keep(_ key: AggregateKey) -> Bool
    /// Adds stored rows of unknown keys; a key without a row has none. Returns the damage of an
    /// unreadable row, and adds nothing then.
    func admit(_ rows: [AggregateRow], for keys: [AggregateKey]) -> RowDamage?

    /// `AggregateTable.removedKeys`.
    var removedKeys: [AggregateKey] { get }
    /// The changes since the last call; the caller seals and writes them.
    func takeDirty() -> @Sendable () -> [AggregateRow]
    func written()
    func notWritten()
    func trim()
    /// `AggregateTable.takeWindow`.
    func takeWindow(sheds: Bool) -> [UInt32]
    func prepareWindow()
    /// `ShardMachine.expired`.
    func expired() -> [(kind: AggregateKind, createdBefore: Int64)]
    /// A snapshot has replaced the state.
    func clear()
}

/// A committed entry that waits to be applied to its table.
protocol DecodedEntry: AnyObject {
    /// Adds its aggregates that are not in memory: they have to be admitted before it is applied.
    func findMissing(_ missing: inout [AggregateKey]) throws(Primitives.DecodingError)
    func apply() throws(Primitives.DecodingError) -> ApplyVerdict
}

private final class MachineEntry<Machine: ShardMachine>: DecodedEntry {
    private let table: MachineTable<Machine>
    private let entry: Machine.Entry

    init(_ payload: [UInt8], for table: MachineTable<Machine>) throws(Primitives.DecodingError) {
        self.table = table
        entry = try Machine.entry(of: payload)
    }

    func findMissing(_ missing: inout [AggregateKey]) throws(Primitives.DecodingError) {
        table.keys.removeAll()
        try Machine.addKeys(of: entry, in: table.group, to: &table.keys)
        table.aggregates.findMissing(table.keys, &missing)
    }

    func apply() throws(Primitives.DecodingError) -> ApplyVerdict {
        try Machine.apply(entry, in: table.group, to: &table.aggregates)
    }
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
    fileprivate let group: GroupID
    /// Those of one entry at a time, in buffers that are reused.
    fileprivate var keys = EntryKeys()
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

    func decode(entry payload: [UInt8]) throws(Primitives.DecodingError) -> any DecodedEntry {
        try MachineEntry(payload, for: self)
    }

    func knows(_ key: AggregateKey) -> Bool { aggregates.knows(key) }
    func keep(_ key: AggregateKey) -> Bool { aggregates.keep(key) }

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
        let rows = aggregates.takeDirty()
        guard let seal = sealing?.seal(ofRows: rows.count) else { return { rows } }
        return { seal(rows) }
    }

    func written() { aggregates.written() }
    func notWritten() { aggregates.notWritten() }
    func trim() { aggregates.trim() }
    func takeWindow(sheds: Bool) -> [UInt32] { aggregates.takeWindow(sheds: sheds) }

    func prepareWindow() {
        // A window of payments stays below the count, so none of their rows is encoded twice.
        let count = 1024
        if aggregates.places.hasOldOfWindow(leaving: count) {
            aggregates.prepareWindow(leaving: count)
        }
    }

    func expired() -> [(kind: AggregateKind, createdBefore: Int64)] {
        Machine.expired(in: group, aggregates)
    }

    func clear() {
        aggregates = AggregateTable(cleanCountMax: aggregates.cleanCountMax)
    }
}
