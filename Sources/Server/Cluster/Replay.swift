package import Environment
package import Primitives
package import StateStore

/// Builds a shard's state in a store that no node has open: rows first, then the entries behind
/// them. The result is like a snapshot at the first index of a new log. Every call blocks.
package final class Replay<Machine: ShardMachine> {
    private let store: StateStore
    private let generation: StateGeneration
    private let table: MachineTable<Machine>

    /// The rows of one transaction.
    private static var dirtyCountMax: Int { 16_384 }

    /// - Parameters:
    ///   - members: the group's encoded configuration.
    ///   - life: a random value.
    package init(
        _ group: GroupID, into store: StateStore, members: [UInt8], sealer: any Sealer, life: UInt64
    ) throws {
        self.store = store
        generation = try store.beginGeneration(of: group)
        try store.install(
            generation,
            InstalledState(applied: AppliedState(group: group, index: 1, term: 1), context: members)
        )
        table = MachineTable(
            group, cleanCountMax: Self.dirtyCountMax, sealing: RowSealing(group, sealer, life: life)
        )
    }

    /// Adds rows as another store had them.
    package func add(_ rows: [AggregateRow]) throws { try store.write(rows, to: generation) }

    /// - Parameter payload: in plain text.
    package func apply(_ payload: [UInt8]) throws {
        let entry = try table.decode(entry: payload)
        var missing: [AggregateKey] = []
        table.findMissing(entry.keys, &missing)
        if let damage = table.admit(try store.load(missing), for: missing) { throw damage }
        _ = try entry.apply()
        if table.dirtyCount >= Self.dirtyCountMax { try flush() }
    }

    package func flush() throws {
        try add(table.takeDirty()())
        _ = table.takeWindow()
        table.written()
    }
}
