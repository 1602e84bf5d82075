import GRDB
import Primitives

/// The rows of some kinds in one layout, inside a transaction that the caller holds.
protocol KindTable {
    /// For each key its row, or nil.
    func load(_ keys: [AggregateKey], _ slots: SlotTable) throws -> [AggregateRow?]
    /// Newest first.
    func list(_ query: AggregateQuery, in slot: Slot) throws -> [AggregateRow]
    /// By kind and id.
    func read(_ page: RowPage, in slot: Slot) throws -> [AggregateRow]

    /// - Returns: how many statements were needed beyond one for each row.
    func write(_ rows: SortedRows, in slot: Slot) throws -> Int

    // These return how many rows they removed.
    func remove(_ keys: [AggregateKey], in slot: Slot) throws -> Int
    func remove(_ expired: ExpiredRows, in slot: Slot, limit: Int) throws -> Int
}

/// The same for all rows of all shards.
protocol RowTable: KindTable {
    /// The next slot that may have rows: a step through an index for each shard, not for each row.
    func slot(after number: Int64) throws -> Slot?
    func lastSlot() throws -> Slot?
    /// - Returns: how many rows it removed; fewer than `limit` when none are left.
    func removeAll(in slot: Slot, limit: Int) throws -> Int
}

/// Rows in the order of kind and id, in which pages fill instead of splitting. They are not copied.
struct SortedRows {
    private let rows: [AggregateRow]
    private var order: ArraySlice<Int>

    /// Of two with one key, the later one stays the later.
    init(_ rows: [AggregateRow]) {
        self.rows = rows
        order = rows.withUnsafeBufferPointer { rows in
            rows.indices.sorted { rows[$0].key.precedes(rows[$1].key) }[...]
        }
    }

    var keys: [AggregateKey] { order.map { rows[$0].key } }

    /// The rows of each kind.
    var kinds: [(kind: AggregateKind, rows: SortedRows)] {
        var (parts, rest): ([(kind: AggregateKind, rows: SortedRows)], _) = ([], order)
        while let first = rest.first {
            var part = self
            let kind = rows[first].key.kind
            part.order = rest.prefix { rows[$0].key.kind == kind }
            parts.append((kind, part))
            rest = rest.dropFirst(part.order.count)
        }
        return parts
    }

    @inline(__always)
    func forEach(_ body: (AggregateRow) throws -> Void) rethrows {
        try rows.withUnsafeBufferPointer { rows in
            for place in order { try body(rows[place]) }
        }
    }
}

/// A part of a shard's rows in the order of kind and id.
struct RowPage {
    enum Range {
        case all(after: AggregateKey?)
        case kind(AggregateKind, after: String?, isOpenOnly: Bool)
    }

    var range: Range
    var countMax: Int
    /// The page ends with the row whose payload reaches this sum.
    var byteCountMax = Int.max

    func take(_ next: () throws -> AggregateRow?) rethrows -> [AggregateRow] {
        var (rows, byteCount): ([AggregateRow], Int) = ([], 0)
        while rows.count < countMax, byteCount < byteCountMax, let row = try next() {
            rows.append(row)
            byteCount += row.payload.count
        }
        return rows
    }
}

/// Both layouts while rows move from one to the other. Each row is in exactly one of them.
struct MovingRows<Old: KindTable, New: KindTable>: KindTable {
    let old: Old
    let new: New

    func load(_ keys: [AggregateKey], _ slots: SlotTable) throws -> [AggregateRow?] {
        zip(try old.load(keys, slots), try new.load(keys, slots)).map { $0 ?? $1 }
    }

    func list(_ query: AggregateQuery, in slot: Slot) throws -> [AggregateRow] {
        let rows = try (old.list(query, in: slot) + new.list(query, in: slot))
            .sorted { ($0.created, $0.key.name) > ($1.created, $1.key.name) }
        if case .before = query.cursor { return rows.suffix(query.limit) }
        return Array(rows.prefix(query.limit))
    }

    /// The merged page is full no later than either part, so it skips no row.
    func read(_ page: RowPage, in slot: Slot) throws -> [AggregateRow] {
        var rows = try (old.read(page, in: slot) + new.read(page, in: slot))
            .sorted { $0.key.precedes($1.key) }.makeIterator()
        return page.take { rows.next() }
    }

    func write(_ rows: SortedRows, in slot: Slot) throws -> Int {
        _ = try old.remove(rows.keys, in: slot)
        return try new.write(rows, in: slot)
    }

    func remove(_ keys: [AggregateKey], in slot: Slot) throws -> Int {
        try old.remove(keys, in: slot) + new.remove(keys, in: slot)
    }

    func remove(_ expired: ExpiredRows, in slot: Slot, limit: Int) throws -> Int {
        let count = try old.remove(expired, in: slot, limit: limit)
        return try count + new.remove(expired, in: slot, limit: limit - count)
    }
}

extension MovingRows: RowTable where Old: RowTable, New: RowTable {
    func slot(after number: Int64) throws -> Slot? {
        try [old.slot(after: number), new.slot(after: number)].compactMap { $0 }
            .min { $0.number < $1.number }
    }

    func lastSlot() throws -> Slot? {
        try [old.lastSlot(), new.lastSlot()].compactMap { $0 }.max { $0.number < $1.number }
    }

    func removeAll(in slot: Slot, limit: Int) throws -> Int {
        let count = try old.removeAll(in: slot, limit: limit)
        return try count + new.removeAll(in: slot, limit: limit - count)
    }
}
