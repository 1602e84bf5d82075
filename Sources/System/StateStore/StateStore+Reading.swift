import GRDB
public import Primitives

extension StateStore {
    /// How far the shard's log is in the rows; nil for a shard that was never written.
    public func appliedState(of group: GroupID) throws(StateStoreError) -> AppliedState? {
        try view("read an applied index") { database, counts in
            counts.statements += 1
            return try RowReader.applied(database, group)
        }
    }

    /// How far each shard's log is in the rows, in the order of the shards.
    public func appliedStates() throws(StateStoreError) -> [AppliedState] {
        try view("read the applied indexes") { database, counts in
            counts.statements += 1
            return try RowReader.applied(database)
        }
    }

    /// The members of the groups at their applied indexes, where they are not the first ones.
    public func configurations() throws(StateStoreError) -> [GroupID: [UInt8]] {
        try view("read the groups' members") { database, counts in
            guard
                try StateStoreSchema.version(database)
                    >= StateStoreSchema.versionWithConfigurations
            else { return [:] }
            counts.statements += 1
            let run = try SQLRun(
                database, "SELECT shard, configuration FROM shard WHERE configuration NOTNULL")
            var found: [GroupID: [UInt8]] = [:]
            while try run.next() {
                guard let shard = UInt32(exactly: try run.integer(0)) else { continue }
                found[GroupID(shard)] = try run.bytes(1)
            }
            return found
        }
    }

    /// The rows of the keys that exist, in the order of the keys.
    public func load(_ keys: [AggregateKey]) throws(StateStoreError) -> [AggregateRow] {
        guard !keys.isEmpty else { return [] }
        return try viewRows("load rows", isLookUp: true) { table, slots, counts in
            let rows = try table.load(keys, slots).compactMap { $0 }
            counts.statements += UInt64(keys.count)
            counts.rowsRead += UInt64(rows.count)
            return rows
        }
    }

    /// One page of a listing, newest first.
    public func list(_ query: AggregateQuery) throws(StateStoreError) -> [AggregateRow] {
        guard query.limit > 0 else { return [] }
        return try viewRows("list rows") { table, slots, counts in
            let rows = try table.list(query, in: slots[query.group])
            counts.statements += 1
            counts.rowsRead += UInt64(rows.count)
            return rows
        }
    }

    /// All aggregates of a kind by the bytes of their ids: the first `limit` of them that come
    /// after `after`.
    public func scan(
        group: GroupID, kind: AggregateKind, after: String? = nil,
        limit: Int = AggregateQuery.limitMax
    ) throws(StateStoreError) -> [AggregateRow] {
        let range = RowPage.Range.kind(kind, after: after, isOpenOnly: false)
        return try read("scan rows", range, of: group, limit: limit)
    }

    /// Aggregates with unfinished outbox work, by the bytes of their ids: the first `limit` of them
    /// that come after `after`. A new leader reads them page by page.
    public func openRows(
        group: GroupID, kind: AggregateKind, after: String? = nil,
        limit: Int = AggregateQuery.limitMax
    ) throws(StateStoreError) -> [AggregateRow] {
        guard limit > 0 else { return [] }
        let range = RowPage.Range.kind(kind, after: after, isOpenOnly: true)
        return try read("read open rows", range, of: group, limit: limit)
    }

    private func read(
        _ operation: StaticName, _ range: RowPage.Range, of group: GroupID, limit: Int
    ) throws(StateStoreError) -> [AggregateRow] {
        let page = RowPage(range: range, countMax: min(limit, AggregateQuery.limitMax))
        return try viewRows(operation) { table, slots, counts in
            let rows = try table.read(page, in: slots[group])
            counts.statements += 1
            counts.rowsRead += UInt64(rows.count)
            return rows
        }
    }

    /// The fact that `setFact` remembered, or nil.
    public func fact(_ name: String) throws(StateStoreError) -> [UInt8]? {
        try view("read a fact") { database, counts in
            counts.statements += 1
            let run = try SQLRun(database, "SELECT value FROM meta WHERE name = ?")
            try run.bind("fact:" + name, at: 1)
            return try run.next() ? try run.bytes(0) : nil
        }
    }

    /// How SQLite goes about a listing, for the test that it never sorts or scans.
    package func queryPlan(of query: AggregateQuery) throws(StateStoreError) -> [String] {
        let list = ListStatement(query)
        let sql = layout == .wide ? WideRows.sql(list) : CompactRows.sql(list, isListed: true)
        return try view("explain a listing") { database, _ in
            let run = try SQLRun(database, "EXPLAIN QUERY PLAN " + sql)
            var steps: [String] = []
            while try run.next() { steps.append(try run.text(3)) }
            return steps
        }
    }
}
