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
    ///   - sealer: nil for the meta group.
    ///   - life: a random value.
    package init(
        _ group: GroupID, into store: StateStore, members: [UInt8], sealer: (any Sealer)?,
        life: UInt64
    ) throws {
        self.store = store
        generation = try store.beginGeneration(of: group)
        try store.install(
            generation,
            InstalledState(applied: AppliedState(group: group, index: 1, term: 1), context: members)
        )
        table = MachineTable(
            group, cleanCountMax: Self.dirtyCountMax,
            sealing: sealer.map { RowSealing(group, $0, life: life) }
        )
    }

    package var group: GroupID { generation.group }

    /// Adds rows as another store had them.
    package func add(_ rows: [AggregateRow]) throws { try store.write(rows, to: generation) }

    /// - Parameter payload: in plain text.
    package func apply(_ payload: [UInt8]) throws {
        let entry = try table.decode(entry: payload)
        var missing: [AggregateKey] = []
        try entry.findMissing(&missing)
        if let damage = table.admit(try store.load(missing), for: missing) { throw damage }
        _ = try entry.apply()
        if table.dirtyCount >= Self.dirtyCountMax { try flush() }
    }

    package func fetch(_ key: AggregateKey) throws -> Machine.Aggregate? {
        if !table.knows(key), let damage = table.admit(try store.load([key]), for: [key]) {
            throw damage
        }
        return table.aggregates[key]
    }

    /// Passes all aggregates of these kinds as of the call, with their keys in order.
    package func forEachPage(
        of kinds: [AggregateKind],
        _ body: ([AggregateKey], [AggregateKey: Machine.Aggregate]) throws -> Void
    ) throws {
        try flush()
        for kind in kinds {
            var last: String?
            while case let rows = try store.scan(group: group, kind: kind, after: last),
                let end = rows.last
            {
                let keys = rows.map(\.key)
                try body(keys, Dictionary(uniqueKeysWithValues: zip(keys, table.decode(rows))))
                last = end.key.id
            }
        }
    }

    /// Writes everything, and frees the memory.
    package func release() throws {
        try flush()
        table.clear()
    }

    private func flush() throws {
        let removed = table.removedKeys
        if let group = removed.first?.group {
            try store.write([
                StateBatch(
                    group: group, appliedIndex: 1, appliedTerm: 1, rows: [], removed: removed)
            ])
        }
        try add(table.takeDirty()())
        _ = table.takeWindow(sheds: false)
        table.written()
    }
}
