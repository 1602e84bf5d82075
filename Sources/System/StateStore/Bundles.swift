import GRDB

/// Entries by key in the table `bundle`, inside a transaction that the caller holds. An entry is in
/// the last bundle whose first key is not behind its own.
struct Bundles {
    let database: Database
    /// The beginning of `first` in all its bundles, and in no others. The last byte is not 255.
    let space: [UInt8]

    var end: [UInt8] { space.dropLast() + [space[space.count - 1] + 1] }

    // MARK: Reading

    private static let fromKey = """
        first >= ifnull((SELECT max(first) FROM bundle WHERE first >= ?1 AND first <= ?2), ?2)
            AND first < ?3 ORDER BY first
        """
    private static let allSQL = "SELECT bytes FROM bundle WHERE " + fromKey
    private static let openSQL =
        "SELECT bytes FROM bundle INDEXED BY bundle_open WHERE is_open AND " + fromKey

    /// Lends the entries from a key on, until `body` returns false. It must not visit any itself.
    func visit(
        from key: [UInt8], isOpenOnly: Bool = false, _ body: (BundleEntry) throws -> Bool
    ) throws {
        let run = try SQLRun(database, isOpenOnly ? Self.openSQL : Self.allSQL)
        try run.bind(space, at: 1)
        try run.bind(space + key, at: 2)
        try run.bind(end, at: 3)
        var reader = BundleReader()
        while try run.next() {
            try reader.begin(run.lentBytes(0))
            while let entry = try reader.next() {
                guard !isOpenOnly || entry.counts.isOpen,
                    key.withUnsafeBytes({ entry.key.compare($0) >= 0 })
                else { continue }
                guard try body(entry) else { return }
            }
        }
    }

    /// The last keys before `end`, the nearest first.
    func keys(from start: [UInt8], before end: [UInt8], lastCount: Int) throws -> [[UInt8]] {
        let run = try SQLRun(
            database, "SELECT bytes FROM bundle WHERE first >= ? AND first < ? ORDER BY first DESC")
        try run.bind(space, at: 1)
        try run.bind(space + end, at: 2)
        var reader = BundleReader()
        var (keys, isAtStart): ([[UInt8]], Bool) = ([], false)
        while keys.count < lastCount, !isAtStart, try run.next() {
            try reader.begin(run.lentBytes(0))
            var found: [[UInt8]] = []
            while let key = try reader.next()?.key, end.withUnsafeBytes({ key.compare($0) < 0 }) {
                if start.withUnsafeBytes({ key.compare($0) < 0 }) {
                    isAtStart = true
                } else {
                    found.append(Array(key))
                }
            }
            keys += found.reversed().prefix(lastCount - keys.count)
        }
        return keys
    }

    // MARK: Writing

    /// Merges the changes into their bundles. Neighbours that both change are cut anew as one, so
    /// that all but the last are full.
    ///
    /// - Parameter observe: gets the entry before and behind each change; nil for none.
    func apply(
        _ changes: inout BundleChanges,
        observe: (_ old: BundleEntry?, _ new: BundleEntry?) throws -> Void = { _, _ in }
    ) throws {
        guard changes.count > 0 else { return }
        changes.sort()
        let holder = try SQLRun(database, Self.holderSQL)
        let follower = try SQLRun(database, Self.followerSQL)
        try holder.bind(space, at: 1)
        try follower.bind(end, at: 1)
        var reader = BundleReader()
        var output = try BundleOutput(database, space: space)
        var next: (number: Int64, key: [UInt8], byteCount: Int)?
        var (position, target) = (0, space + changes.change(at: 0).entry.key)
        while true {
            // Bundles that were read or written so far all begin before the target's.
            var held: BundleOutput.Place?
            try holder.bind(target, at: 2)
            if try holder.next() {
                held = try BundleOutput.Place(
                    number: holder.integer(0), first: holder.bytes(1),
                    isOpen: holder.integer(2) != 0
                )
                try reader.begin(holder.lentBytes(3))
            }
            holder.reset()
            if held?.number != next?.number { try output.finish() }
            if let held { output.spare.append(held) }

            try follower.bind(target, at: 2)
            next = nil
            if try follower.next() {
                let key = Array(try follower.lentBytes(1).dropFirst(space.count))
                next = (try follower.integer(0), key, Int(try follower.integer(2)))
            }
            follower.reset()

            var old = try reader.next()
            while position < changes.count {
                let (change, isRemoval) = changes.change(at: position)
                let key = change.key
                if next?.key.withUnsafeBytes({ key.compare($0) >= 0 }) == true { break }
                while let entry = old, entry.key.compare(key) < 0 {
                    try output.add(entry)
                    old = try reader.next()
                }
                let isReplaced = old?.key.compare(key) == 0
                try observe(isReplaced ? old : nil, isRemoval ? nil : change)
                if isReplaced { old = try reader.next() }
                if !isRemoval { try output.add(change) }
                position += 1
            }
            while let entry = old {
                try output.add(entry)
                old = try reader.next()
            }

            if let next, output.hasRoom(for: next.byteCount) {
                target = space + next.key
            } else if position < changes.count {
                target = space + changes.change(at: position).entry.key
            } else {
                return try output.finish()
            }
        }
    }

    private static let holderSQL = """
        SELECT number, first, is_open, bytes FROM bundle WHERE first >= ? AND first <= ?
        ORDER BY first DESC LIMIT 1
        """
    private static let followerSQL = """
        SELECT number, first, length(bytes) FROM bundle WHERE first < ? AND first > ?
        ORDER BY first LIMIT 1
        """
}

/// Stores entries, which come in their order, in place of the bundles that they were in.
///
/// Bundles that fill their pages have positive numbers. The others have negative ones, so that
/// they lie side by side and share pages.
private struct BundleOutput: ~Copyable {
    struct Place {
        let number: Int64
        let first: [UInt8]
        let isOpen: Bool
    }

    /// Bundles that were read, and are overwritten or removed.
    var spare: [Place] = []
    private let database: Database
    private let space: [UInt8]
    private var writer: BundleWriter
    // With `OR FAIL` SQLite keeps no copies of pages for a statement. The transaction is undone.
    private let change: SQLRun
    private let move: SQLRun

    init(_ database: Database, space: [UInt8]) throws {
        let change = try SQLRun(database, "UPDATE OR FAIL bundle SET bytes = ?2 WHERE number = ?1")
        move = try SQLRun(
            database,
            "UPDATE OR FAIL bundle SET bytes = ?2, first = ?3, is_open = ?4 WHERE number = ?1")
        self.change = change
        self.database = database
        self.space = space
        writer = BundleWriter(overhead: space.count + 7)
    }

    /// Whether a further bundle fits into the page that is begun.
    func hasRoom(for byteCount: Int) -> Bool {
        !writer.isEmpty && writer.byteCount + byteCount <= BundleWriter.pageByteCount
    }

    mutating func add(_ entry: BundleEntry) throws {
        while !writer.add(entry) { try store() }
    }

    mutating func finish() throws {
        if !writer.isEmpty { try store() }
        for place in spare {
            try SQLRun.execute(database, "DELETE FROM bundle WHERE number = ?", place.number)
        }
        spare = []
    }

    private mutating func store() throws {
        let (first, isOpen) = (space + writer.first, writer.isOpen)
        let isFull = writer.room < BundleWriter.pageByteCount / 4
        let place = spare.firstIndex { ($0.number > 0) == isFull }.map { spare.remove(at: $0) }
        let number = try place?.number ?? newNumber(isFull: isFull)
        func write(_ bytes: UnsafeRawBufferPointer, by run: borrowing SQLRun, keyed: Bool) throws {
            try run.bind(number, at: 1)
            try run.bind(lent: bytes, at: 2)
            if keyed {
                try run.bind(first, at: 3)
                try run.bind(isOpen ? 1 : 0, at: 4)
            }
            try run.execute()
        }
        let bytes = writer.finish()
        if place == nil {
            let sql =
                "INSERT OR FAIL INTO bundle (number, bytes, first, is_open) VALUES (?, ?, ?, ?)"
            try write(bytes, by: SQLRun(database, sql), keyed: true)
        } else if place?.first == first, place?.isOpen == isOpen {
            try write(bytes, by: change, keyed: false)
        } else {
            try write(bytes, by: move, keyed: true)
        }
        writer.reset()
    }

    private func newNumber(isFull: Bool) throws -> Int64 {
        let run = try SQLRun(
            database, isFull ? "SELECT max(number) FROM bundle" : "SELECT min(number) FROM bundle")
        let outer = try run.next() ? run.optionalInteger(0) ?? 0 : 0
        return isFull ? max(outer, 0) + 1 : min(outer, 0) - 1
    }
}
