import GRDB
import Primitives

/// The rows from cluster version 13 on, in the tables `item`, `label` and `large`.
///
/// An item's body is `version ‖ payload`. The life of a packed payload is one of the `Labels`, and
/// its body is
///
///     2 × number, plus 1 if a version follows ‖ version ‖ the rest of the payload
struct CompactRows: RowTable {
    let database: Database
    let rules: LabelRules

    /// SQLite gives an item of more than 1,002 bytes an overflow page of its own.
    private static let inlineByteCountMax = 970
    /// Ten pieces fill a page, of which a whole body may leave half empty.
    private static let pieceByteCount = 398

    // MARK: Reading

    private static let select = """
        SELECT key, (SELECT name FROM label WHERE number = abs(owner)), created, mark,
            (SELECT name FROM label WHERE number = mark >> 1),
            body, typeof(body) = 'blob'
        FROM item
        """
    private static let loadSQL = select + " WHERE key = ?"
    private static let pageSQL = select + " WHERE key >= ? AND key < ? ORDER BY key"
    private static let openSQL =
        select + " INDEXED BY item_open WHERE mark & 1 AND key >= ? AND key < ? ORDER BY key"

    private func row(_ run: borrowing SQLRun, _ key: AggregateKey) throws -> AggregateRow {
        let mark = try run.integer(3)
        let body = try run.integer(6) == 1 ? run.bytes(5) : loadLarge(run.integer(5))
        guard let owner = String(validating: try run.bytes(1), as: UTF8.self) else {
            throw SQLRun.damaged
        }
        let (version, payload) = try body.withUnsafeBytes { body in
            var end = 0
            let head = try body.varint(at: &end)
            guard mark > 1 else { return (head, Array(body.part(end, body.count))) }
            let version = head & 1 == 0 ? 0 : try body.varint(at: &end)
            let rest = body.part(end, body.count)
            return (version, try Labels.payload(life: run.bytes(4), number: head >> 1, rest: rest))
        }
        return AggregateRow(
            key: key, owner: owner, created: try run.integer(2), version: version,
            isOpen: mark & 1 == 1, payload: payload)
    }

    private func loadLarge(_ place: Int64) throws -> [UInt8] {
        let run = try SQLRun(
            database, "SELECT bytes FROM large WHERE number BETWEEN ? AND ? ORDER BY number")
        try run.bind(place / 16 - place % 16, at: 1)
        try run.bind(place / 16, at: 2)
        var body: [UInt8] = []
        while try run.next() { body += try run.bytes(0) }
        return body
    }

    func load(_ keys: [AggregateKey], _ slots: SlotTable) throws -> [AggregateRow?] {
        let run = try SQLRun(database, Self.loadSQL)
        return try keys.map { key in
            defer { run.reset() }
            try run.bind(CompactKeys(slots[key.group]).bytes(key.kind, key.name), at: 1)
            return try run.next() ? try row(run, key) : nil
        }
    }

    func read(_ page: RowPage, in slot: Slot) throws -> [AggregateRow] {
        try read(page, from: AggregateKind(rawValue: 0), before: nil, in: slot)
    }

    /// The same, where "all" are the kinds between two bounds.
    func read(
        _ page: RowPage, from first: AggregateKind, before next: AggregateKind?, in slot: Slot
    ) throws -> [AggregateRow] {
        let keys = CompactKeys(slot)
        var (sql, start, end) = (
            Self.pageSQL, keys.start(of: first), next.map(keys.start(of:)) ?? keys.end
        )
        switch page.range {
        case .all(let last):
            if let last { start = keys.behind(last.kind, last.name) }
        case .kind(let kind, let last, let isOpenOnly):
            start = last.map { keys.behind(kind, AggregateName($0)) } ?? keys.start(of: kind)
            end = keys.end(of: kind)
            if isOpenOnly { sql = Self.openSQL }
        }
        let run = try SQLRun(database, sql)
        try run.bind(start, at: 1)
        try run.bind(end, at: 2)
        return try page.take { try run.next() ? row(run, keys.key(run.bytes(0))) : nil }
    }

    func list(_ query: AggregateQuery, in slot: Slot) throws -> [AggregateRow] {
        guard let owner = try Labels(database, slot, rules).find(owner: query.owner, of: query.kind)
        else { return [] }
        let (keys, list) = (CompactKeys(slot), ListStatement(query))
        let run = try SQLRun(database, Self.sql(list, isListed: owner > 0))
        let (start, end) = (keys.start(of: query.kind), keys.end(of: query.kind))
        try run.bind(start, at: 1)
        try run.bind(end, at: 2)
        try run.bind(owner, at: 3)
        try list.bindRange(to: run)
        if let id = list.position?.id {
            try run.bind(keys.bytes(query.kind, AggregateName(id)), at: 8)
        }
        var rows: [AggregateRow] = []
        while try run.next() { rows.append(try row(run, keys.key(run.bytes(0)))) }
        return list.isOldestFirst ? rows.reversed() : rows
    }

    /// Rows without lines in the index are found by a scan of their kind.
    static func sql(_ list: ListStatement, isListed: Bool) -> String {
        let way =
            isListed ? "INDEXED BY item_by_owner WHERE owner > 0" : "WHERE key >= ?1 AND key < ?2"
        return "\(select) \(way) AND owner = ?3 AND \(list.range(id: "key"))"
    }

    func slot(after number: Int64) throws -> Slot? {
        try Slot(database, "SELECT min(slot) FROM label WHERE slot > ?", number)
    }

    func lastSlot() throws -> Slot? { try Slot(database, "SELECT max(slot) FROM label") }

    // MARK: Writing

    private static let insertSQL =
        "INSERT OR IGNORE INTO item (key, owner, created, mark, body) VALUES (?, ?, ?, ?, ?)"

    /// Leaves the index of lists alone, and so changes nothing where owner or time differ. A large
    /// body goes only with the removal of its item.
    private static let updateSQL = """
        UPDATE item SET mark = ?4, body = ?5
        WHERE key = ?1 AND owner = ?2 AND created = ?3 AND typeof(body) = 'blob'
        """

    func write(_ rows: SortedRows, in slot: Slot) throws -> Int {
        let keys = CompactKeys(slot)
        let insert = try SQLRun(database, Self.insertSQL)
        let update = try SQLRun(database, Self.updateSQL)
        var labels = Labels(database, slot, rules)
        var key = ByteBuffer()
        var body = ByteBuffer()
        var secondCount = 0
        try rows.forEach { row in
            keys.write(row.key, to: &key)
            let owner = try labels.owner(of: row)
            let mark = try 2 * Self.writeBody(of: row, to: &body, &labels) + (row.isOpen ? 1 : 0)
            var large: Int64?
            if key.count + body.count > Self.inlineByteCountMax {
                // First, so that the new body takes the room of the old one.
                secondCount += try remove([row.key], in: slot)
                large = try storeLarge(body.bytes)
            }
            let (keyBytes, bodyBytes) = (key.bytes, body.bytes)
            func isStored(by run: borrowing SQLRun) throws -> Bool {
                try run.bind(lent: keyBytes, at: 1)
                try run.bind(owner, at: 2)
                try run.bind(row.created, at: 3)
                try run.bind(mark, at: 4)
                if let large {
                    try run.bind(large, at: 5)
                } else {
                    try run.bind(lent: bodyBytes, at: 5)
                }
                return try run.execute() > 0
            }
            if try isStored(by: insert) { return }
            secondCount += 1
            if try isStored(by: update) { return }
            secondCount += try remove([row.key], in: slot)
            guard try isStored(by: insert) else { throw SQLRun.damaged }
        }
        return secondCount
    }

    /// - Returns: the label of the seal's life, or 0.
    private static func writeBody(
        of row: AggregateRow, to body: inout ByteBuffer, _ labels: inout Labels
    ) throws -> Int64 {
        guard row.payload.count <= SQLRun.blobByteCountMax else {
            throw StateStoreError.outOfRange(operation: "bind a payload")
        }
        body.resize(to: 0)
        return try row.payload.withUnsafeBytes { payload in
            guard let (life, number) = try labels.seal(of: payload) else {
                body.append(varint: row.version)
                body.append(payload)
                return 0
            }
            body.append(varint: number << 1 | (row.version == 0 ? 0 : 1))
            if row.version != 0 { body.append(varint: row.version) }
            body.append(payload.part(Labels.sealByteCount, payload.count))
            return life
        }
    }

    /// - Returns: 16 times the number of the last piece, plus the count of those before it. The
    ///   sixteenth piece has all the rest.
    private func storeLarge(_ body: UnsafeRawBufferPointer) throws -> Int64 {
        let run = try SQLRun(database, "INSERT INTO large (bytes) VALUES (?)")
        let last = min(15, (body.count - 1) / Self.pieceByteCount)
        for piece in 0...last {
            let start = piece * Self.pieceByteCount
            let end = piece == last ? body.count : start + Self.pieceByteCount
            try run.bind(lent: body.part(start, end), at: 1)
            try run.execute()
        }
        return database.lastInsertedRowID * 16 + Int64(last)
    }

    // MARK: Removing

    func remove(_ removed: [AggregateKey], in slot: Slot) throws -> Int {
        let keys = CompactKeys(slot)
        let run = try SQLRun(database, "DELETE FROM item WHERE key = ?")
        return try removed.reduce(0) { count, key in
            try run.bind(keys.bytes(key.kind, key.name), at: 1)
            return try count + run.execute()
        }
    }

    /// Of listed rows; `sweep` finds the others.
    func remove(_ expired: ExpiredRows, in slot: Slot, limit: Int) throws -> Int {
        try SQLRun.execute(
            database,
            """
            DELETE FROM item WHERE key IN (
                SELECT key FROM label CROSS JOIN item INDEXED BY item_by_owner
                WHERE slot = ? AND kind = ? AND owner = number AND owner > 0 AND created < ?
                    AND mark & 1 = 0
                LIMIT ?)
            """, slot.number, Int64(expired.kind.rawValue), expired.createdBefore, Int64(limit))
    }

    func hasUnlistedRows(of kind: AggregateKind, in slot: Slot) throws -> Bool {
        let run = try SQLRun(
            database, "SELECT 1 FROM label WHERE slot = ? AND kind = ? AND sign < 0")
        try run.bind(slot.number, at: 1)
        try run.bind(Int64(kind.rawValue), at: 2)
        return try run.next()
    }

    /// Visits rows from a key on until `budget` is used up, and removes the expired ones.
    ///
    /// - Returns: the key to go on with; nil at the end of the kind.
    func sweep(
        _ expired: ExpiredRows, in slot: Slot, from start: [UInt8], budget: inout Int
    ) throws -> (next: [UInt8]?, removedCount: Int) {
        let look = try SQLRun(
            database,
            """
            SELECT count(*), max(key) FROM (
                SELECT key FROM item WHERE key >= ? AND key < ? ORDER BY key LIMIT ?)
            """)
        try look.bind(start, at: 1)
        try look.bind(CompactKeys(slot).end(of: expired.kind), at: 2)
        try look.bind(Int64(budget), at: 3)
        guard try look.next(), case let count = try look.integer(0), count > 0 else {
            return (nil, 0)
        }
        let end = try look.bytes(1) + [0]
        look.reset()
        budget -= Int(count)
        let run = try SQLRun(
            database, "DELETE FROM item WHERE key >= ? AND key < ? AND created < ? AND mark & 1 = 0"
        )
        try run.bind(start, at: 1)
        try run.bind(end, at: 2)
        try run.bind(expired.createdBefore, at: 3)
        return (budget == 0 ? end : nil, try run.execute())
    }

    func removeAll(in slot: Slot, limit: Int) throws -> Int {
        let keys = CompactKeys(slot)
        let run = try SQLRun(
            database,
            """
            DELETE FROM item WHERE key IN (
                SELECT key FROM item WHERE key >= ? AND key < ? ORDER BY key LIMIT ?)
            """)
        try run.bind(keys.start, at: 1)
        try run.bind(keys.end, at: 2)
        try run.bind(Int64(limit), at: 3)
        let count = try run.execute()
        // Labels go last, as they tell which slots have rows. They count as rows.
        return try count
            + SQLRun.execute(
                database,
                """
                DELETE FROM label WHERE number IN (SELECT number FROM label WHERE slot = ? LIMIT ?)
                """, slot.number, Int64(limit - count))
    }
}
