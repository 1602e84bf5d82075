import GRDB
import Primitives

/// The rows of kinds whose ids grow with time, from cluster version 25 on. A batch brings hundreds
/// of neighbours, which share a statement and most of their columns.
///
///     row   space = the kind's `CompactKeys` ‖ 0     key = `NameCode` of the id
///           note  = owner ‖ created ‖ version ‖ life ‖ the seal's number, unless life is 0
///           tail  = the payload, without life and number
///     line  space = the kind's `CompactKeys` ‖ 1
///           key   = owner's label ‖ created + 2⁶³, big-endian ‖ the row's key
///
/// Numbers are varints. `owner` is twice a label, plus 1 if its rows have no lines.
struct BundledRows: KindTable {
    let database: Database
    let rules: LabelRules

    private func rows(of kind: AggregateKind, in slot: Slot) -> Bundles {
        Bundles(database: database, space: CompactKeys(slot).start(of: kind) + [0])
    }

    private func lines(of kind: AggregateKind, in slot: Slot) -> Bundles {
        Bundles(database: database, space: CompactKeys(slot).start(of: kind) + [1])
    }

    /// The beginning of a note: the row's place in its list.
    private struct Place: Equatable {
        let owner: UInt64
        let created: UInt64

        var label: UInt64 { owner >> 1 }
        var isListed: Bool { owner & 1 == 0 }
        var time: Int64 { Int64(bitPattern: created) }

        init(owner: Int64, created: Int64) {
            self.owner = owner.magnitude << 1 | (owner < 0 ? 1 : 0)
            self.created = UInt64(bitPattern: created)
        }

        init(_ entry: BundleEntry, end: inout Int) throws {
            owner = try entry.note.varint(at: &end)
            created = try entry.note.varint(at: &end)
        }

        init(_ entry: BundleEntry) throws {
            var end = 0
            try self.init(entry, end: &end)
        }

        /// Leaves the key of a row's line in `line`.
        func writeLine(of key: UnsafeRawBufferPointer, to line: inout ByteBuffer) {
            line.resize(to: 0)
            line.append(varint: label)
            line.append(word: (created ^ 1 << 63).byteSwapped)
            line.append(key)
        }

        func line(of key: [UInt8]) -> [UInt8] {
            var line = ByteBuffer()
            key.withUnsafeBytes { writeLine(of: $0, to: &line) }
            return line.array
        }
    }

    // MARK: Reading

    /// Makes rows of entries, and reads each label once.
    private struct RowMaker {
        let database: Database
        private var names: [UInt64: [UInt8]] = [:]

        init(_ database: Database) { self.database = database }

        mutating func row(_ entry: BundleEntry, _ key: AggregateKey) throws -> AggregateRow {
            var end = 0
            let (place, note) = (try Place(entry, end: &end), entry.note)
            let (version, life) = (try note.varint(at: &end), try note.varint(at: &end))
            guard let owner = String(validating: try name(of: place.label), as: UTF8.self) else {
                throw SQLRun.damaged
            }
            let payload =
                try life == 0
                ? Array(entry.tail)
                : Labels.payload(
                    life: name(of: life), number: note.varint(at: &end), rest: entry.tail)
            return AggregateRow(
                key: key, owner: owner, created: place.time, version: version,
                isOpen: entry.counts.isOpen, payload: payload)
        }

        private mutating func name(of label: UInt64) throws -> [UInt8] {
            if let name = names[label] { return name }
            let run = try SQLRun(database, "SELECT name FROM label WHERE number = ?")
            try run.bind(Int64(truncatingIfNeeded: label), at: 1)
            guard try run.next() else { throw SQLRun.damaged }
            let name = try run.bytes(0)
            names[label] = name
            return name
        }
    }

    private func load(
        _ key: AggregateKey, in slot: Slot, _ maker: inout RowMaker
    ) throws -> AggregateRow? {
        let code = NameCode.encode(key.name, behind: [])
        var row: AggregateRow?
        try rows(of: key.kind, in: slot).visit(from: code) { entry in
            if code.withUnsafeBytes({ entry.key.compare($0) == 0 }) {
                row = try maker.row(entry, key)
            }
            return false
        }
        return row
    }

    func load(_ keys: [AggregateKey], _ slots: SlotTable) throws -> [AggregateRow?] {
        var maker = RowMaker(database)
        return try keys.map { try load($0, in: slots[$0.group], &maker) }
    }

    func read(_ page: RowPage, in slot: Slot) throws -> [AggregateRow] {
        guard case .kind(let kind, let last, let isOpenOnly) = page.range else {
            preconditionFailure("bundles are read kind by kind")
        }
        let start = last.map { NameCode.encode(AggregateName($0), behind: []) + [0] } ?? []
        var (maker, found, byteCount) = (RowMaker(database), [AggregateRow](), 0)
        try rows(of: kind, in: slot).visit(from: start, isOpenOnly: isOpenOnly) { entry in
            guard found.count < page.countMax, byteCount < page.byteCountMax else { return false }
            let key = try AggregateKey(slot.group, kind, code: Array(entry.key), from: 0)
            let row = try maker.row(entry, key)
            found.append(row)
            byteCount += row.payload.count
            return true
        }
        return found
    }

    func list(_ query: AggregateQuery, in slot: Slot) throws -> [AggregateRow] {
        guard let owner = try Labels(database, slot, rules).find(owner: query.owner, of: query.kind)
        else { return [] }
        let keyStart = Place(owner: owner, created: 0).line(of: []).count
        var maker = RowMaker(database)
        return try lines(of: query, owner: owner, in: slot).map { line in
            let key = try AggregateKey(slot.group, query.kind, code: line, from: keyStart)
            guard let row = try load(key, in: slot, &maker) else { throw SQLRun.damaged }
            return row
        }
    }

    /// Newest first.
    private func lines(of query: AggregateQuery, owner: Int64, in slot: Slot) throws -> [[UInt8]] {
        func line(_ created: Int64, _ id: String = "") -> [UInt8] {
            Place(owner: owner, created: created)
                .line(of: NameCode.encode(AggregateName(id), behind: []))
        }
        var (start, isOldestFirst) = (line(query.createdFrom ?? .min), false)
        // Behind all of the owner's; the last byte of a varint is below 128.
        var end = start.dropLast(9) + [start[start.count - 9] + 1]
        if let through = query.createdThrough, through < .max { end = line(through + 1)[...] }
        switch query.cursor {
        case nil: break
        case .after(let position):
            let bound = line(position.created, position.id)
            if bound.lexicographicallyPrecedes(end) { end = bound[...] }
        case .before(let position):
            let bound = line(position.created, position.id) + [0]
            if start.lexicographicallyPrecedes(bound) { start = bound }
            isOldestFirst = true
        }
        let lines = lines(of: query.kind, in: slot)
        var found: [[UInt8]] = []
        if owner < 0 {
            // Rows without lines are found by a scan of their kind.
            func trim() {
                found.sort { $1.lexicographicallyPrecedes($0) }
                found = Array(isOldestFirst ? found.suffix(query.limit) : found.prefix(query.limit))
            }
            try rows(of: query.kind, in: slot).visit(from: []) { entry in
                guard case let place = try Place(entry), place.label == owner.magnitude,
                    case let line = place.line(of: Array(entry.key)),
                    !line.lexicographicallyPrecedes(start), line.lexicographicallyPrecedes(end)
                else { return true }
                found.append(line)
                if found.count > 2 * query.limit { trim() }
                return true
            }
            trim()
            return found
        }
        guard isOldestFirst else {
            return try lines.keys(from: start, before: Array(end), lastCount: query.limit)
        }
        try lines.visit(from: start) { entry in
            guard found.count < query.limit, entry.key.lexicographicallyPrecedes(end) else {
                return false
            }
            found.append(Array(entry.key))
            return true
        }
        return found.reversed()
    }

    // MARK: Writing

    func write(_ rows: SortedRows, in slot: Slot) throws -> Int {
        var labels = Labels(database, slot, rules)
        var key = ByteBuffer()
        var note = ByteBuffer()
        for (kind, part) in rows.kinds {
            var changes = BundleChanges()
            try part.forEach { row in
                key.resize(to: 0)
                NameCode.encode(row.key.name, to: &key)
                let place = Place(owner: try labels.owner(of: row), created: row.created)
                note.resize(to: 0)
                note.append(varint: place.owner)
                note.append(varint: place.created)
                note.append(varint: row.version)
                try row.payload.withUnsafeBytes { payload in
                    let seal = try labels.seal(of: payload)
                    note.append(varint: UInt64(seal?.life ?? 0))
                    if let seal { note.append(varint: seal.number) }
                    try changes.add(
                        key: key.bytes, note: note.bytes, isOpen: row.isOpen,
                        tail: payload.part(seal == nil ? 0 : Labels.sealByteCount, payload.count))
                }
            }
            _ = try apply(&changes, to: kind, in: slot)
        }
        return 0
    }

    /// Changes the rows, and their lines with them.
    ///
    /// - Returns: how many rows were replaced or removed.
    private func apply(
        _ changes: inout BundleChanges, to kind: AggregateKind, in slot: Slot
    ) throws -> Int {
        var lineChanges = BundleChanges()
        var line = ByteBuffer()
        var count = 0
        try rows(of: kind, in: slot).apply(&changes) { old, new in
            if old != nil { count += 1 }
            let (from, to) = (try old.map { try Place($0) }, try new.map { try Place($0) })
            guard from != to else { return }
            if let old, let from, from.isListed {
                from.writeLine(of: old.key, to: &line)
                try lineChanges.add(key: line.bytes, tail: nil)
            }
            if let new, let to, to.isListed {
                to.writeLine(of: new.key, to: &line)
                try lineChanges.add(key: line.bytes, tail: .init(start: nil, count: 0))
            }
        }
        try lines(of: kind, in: slot).apply(&lineChanges)
        return count
    }

    // MARK: Removing

    func remove(_ keys: [AggregateKey], in slot: Slot) throws -> Int {
        var code = ByteBuffer()
        var count = 0
        for kind in Set(keys.map(\.kind)).sorted() {
            var changes = BundleChanges()
            for key in keys where key.kind == kind {
                code.resize(to: 0)
                NameCode.encode(key.name, to: &code)
                try changes.add(key: code.bytes, tail: nil)
            }
            count += try apply(&changes, to: kind, in: slot)
        }
        return count
    }

    /// By a scan: kinds that expire are better not bundled.
    func remove(_ expired: ExpiredRows, in slot: Slot, limit: Int) throws -> Int {
        var changes = BundleChanges()
        try rows(of: expired.kind, in: slot).visit(from: []) { entry in
            guard changes.count < limit else { return false }
            if !entry.counts.isOpen, try Place(entry).time < expired.createdBefore {
                try changes.add(key: entry.key, tail: nil)
            }
            return true
        }
        return try apply(&changes, to: expired.kind, in: slot)
    }

    /// A page costs about as much to remove as so many rows of other tables.
    private static let rowsOfBundle = 8

    /// - Returns: `limit` while bundles may be left.
    func removeAll(in slot: Slot, limit: Int) throws -> Int {
        let (keys, countMax) = (CompactKeys(slot), max(1, limit / Self.rowsOfBundle))
        let run = try SQLRun(
            database,
            """
            DELETE FROM bundle WHERE number IN (
                SELECT number FROM bundle WHERE first >= ? AND first < ? LIMIT ?)
            """)
        try run.bind(keys.start, at: 1)
        try run.bind(keys.end, at: 2)
        try run.bind(Int64(countMax), at: 3)
        let count = try run.execute()
        return count == countMax ? limit : count * Self.rowsOfBundle
    }
}
