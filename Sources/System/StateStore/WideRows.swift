import GRDB
import Primitives

/// The rows before cluster version 13, in the table `aggregate`.
struct WideRows: RowTable {
    let database: Database

    // MARK: Reading

    private static let select =
        "SELECT id, owner, created, version, is_open, payload, kind FROM aggregate"

    private static func next(_ run: borrowing SQLRun, of group: GroupID) throws -> AggregateRow? {
        guard try run.next() else { return nil }
        guard let kind = UInt8(exactly: try run.integer(6)) else { throw SQLRun.damaged }
        return try AggregateRow(
            key: AggregateKey(group: group, kind: AggregateKind(rawValue: kind), id: run.text(0)),
            owner: run.text(1), created: run.integer(2),
            version: UInt64(bitPattern: run.integer(3)), isOpen: run.integer(4) != 0,
            payload: run.bytes(5))
    }

    private static func bind(_ key: AggregateKey, _ slot: Slot, to run: borrowing SQLRun) throws {
        try run.bind(slot.number, at: 1)
        try run.bind(Int64(key.kind.rawValue), at: 2)
        try run.bind(name: key.name, at: 3)
    }

    func load(_ keys: [AggregateKey], _ slots: SlotTable) throws -> [AggregateRow?] {
        let run = try SQLRun(database, Self.select + " WHERE shard = ? AND kind = ? AND id = ?")
        return try keys.map { key in
            defer { run.reset() }
            try Self.bind(key, slots[key.group], to: run)
            return try Self.next(run, of: key.group)
        }
    }

    func read(_ page: RowPage, in slot: Slot) throws -> [AggregateRow] {
        let way: String
        let start: (kind: Int64, id: String?)
        switch page.range {
        case .all(let last):
            way = "WHERE shard = ? AND (kind, id) > (?, ?) ORDER BY kind, id"
            start = (last.map { Int64($0.kind.rawValue) } ?? -1, last?.id)
        case .kind(let kind, let last, let isOpenOnly):
            // Left to itself SQLite takes the primary key, and walks over every finished row.
            let head = isOpenOnly ? "INDEXED BY aggregate_open WHERE is_open = 1 AND" : "WHERE"
            // The first page has the empty id too, if there is one.
            way = "\(head) shard = ? AND kind = ? AND id \(last == nil ? ">=" : ">") ? ORDER BY id"
            start = (Int64(kind.rawValue), last)
        }
        let run = try SQLRun(database, "\(Self.select) \(way)")
        try run.bind(slot.number, at: 1)
        try run.bind(start.kind, at: 2)
        try run.bind(start.id ?? "", at: 3)
        return try page.take { try Self.next(run, of: slot.group) }
    }

    func list(_ query: AggregateQuery, in slot: Slot) throws -> [AggregateRow] {
        let list = ListStatement(query)
        let run = try SQLRun(database, Self.sql(list))
        try run.bind(slot.number, at: 1)
        try run.bind(Int64(query.kind.rawValue), at: 2)
        try run.bind(query.owner, at: 3)
        try list.bindRange(to: run)
        if let id = list.position?.id { try run.bind(id, at: 8) }
        var rows: [AggregateRow] = []
        while let row = try Self.next(run, of: query.group) { rows.append(row) }
        return list.isOldestFirst ? rows.reversed() : rows
    }

    static func sql(_ list: ListStatement) -> String {
        "\(select) WHERE shard = ?1 AND kind = ?2 AND owner = ?3 AND \(list.range(id: "id"))"
    }

    func slot(after number: Int64) throws -> Slot? {
        try Slot(database, "SELECT min(shard) FROM aggregate WHERE shard > ?", number)
    }

    func lastSlot() throws -> Slot? { try Slot(database, "SELECT max(shard) FROM aggregate") }

    // MARK: Writing

    func write(_ rows: SortedRows, in slot: Slot) throws -> Int {
        let upsert = try SQLRun(database, Self.upsertSQL)
        var replacedCount = 0
        try rows.forEach { row in
            try Self.bind(row, slot, to: upsert)
            guard try upsert.execute() == 0 else { return }
            replacedCount += try remove([row.key], in: slot)
            try upsert.execute()
        }
        return replacedCount
    }

    private static func bind(
        _ row: AggregateRow, _ slot: Slot, to run: borrowing SQLRun
    ) throws {
        try bind(row.key, slot, to: run)
        try run.bind(row.owner, at: 4)
        try run.bind(row.created, at: 5)
        try run.bind(Int64(bitPattern: row.version), at: 6)
        try run.bind(row.isOpen ? 1 : 0, at: 7)
        try run.bind(row.payload, at: 8)
    }

    /// `owner` and `created` are not set, because naming them would make SQLite rewrite the listing
    /// index with every update; where they differ nothing changes.
    private static let upsertSQL = """
        INSERT INTO aggregate (shard, kind, id, owner, created, version, is_open, payload)
        VALUES (?, ?, ?, ?, ?, ?, ?, ?)
        ON CONFLICT (shard, kind, id) DO UPDATE
        SET version = excluded.version, is_open = excluded.is_open, payload = excluded.payload
        WHERE owner = excluded.owner AND created = excluded.created
        """

    // MARK: Removing

    func remove(_ keys: [AggregateKey], in slot: Slot) throws -> Int {
        let run = try SQLRun(
            database, "DELETE FROM aggregate WHERE shard = ? AND kind = ? AND id = ?")
        return try keys.reduce(0) { count, key in
            try Self.bind(key, slot, to: run)
            return try count + run.execute()
        }
    }

    func remove(_ expired: ExpiredRows, in slot: Slot, limit: Int) throws -> Int {
        try SQLRun.execute(
            database, Self.removeExpiredSQL, slot.number, Int64(expired.kind.rawValue),
            expired.createdBefore, Int64(limit))
    }

    /// Walks from owner to owner of the listing index, and of each takes the old end. An index by
    /// `created` alone would cost a write on every row that is ever stored.
    private static let removeExpiredSQL = """
        DELETE FROM aggregate WHERE shard = ?1 AND kind = ?2 AND id IN (
            WITH RECURSIVE owners (owner) AS (
                SELECT min(owner) FROM aggregate WHERE shard = ?1 AND kind = ?2
                UNION ALL
                SELECT (SELECT min(next.owner) FROM aggregate AS next
                    WHERE next.shard = ?1 AND next.kind = ?2 AND next.owner > owners.owner)
                FROM owners WHERE owners.owner IS NOT NULL
            )
            SELECT old.id FROM owners CROSS JOIN aggregate AS old
            WHERE old.shard = ?1 AND old.kind = ?2 AND old.owner = owners.owner
                AND old.created < ?3 AND old.is_open = 0
            LIMIT ?4)
        """

    func removeAll(in slot: Slot, limit: Int) throws -> Int {
        try SQLRun.execute(database, Self.removeStaleSQL, slot.number, Int64(limit))
    }

    private static let removeStaleSQL = """
        DELETE FROM aggregate WHERE shard = ?1 AND (kind, id) IN (
            SELECT kind, id FROM aggregate WHERE shard = ?1 ORDER BY kind, id LIMIT ?2)
        """
}
