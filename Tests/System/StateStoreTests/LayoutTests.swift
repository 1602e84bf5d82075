import Primitives
import StateStore
import Testing

@Suite("Compact and bundled rows, and the moves to them")
struct LayoutTests {
    private static let groups = [GroupID(0), GroupID(64), GroupID(.max)]
    private static let kinds = [payment, idempotencyKey, AggregateKind(rawValue: 255)]
    private static let owners = ["", "acct_1", "x\0y"]
    private var random = SeededRandom(seed: 1)

    private mutating func pick<Value>(_ values: [Value]) -> Value {
        values.randomElement(using: &random)!
    }

    private mutating func anyID() -> String {
        let parts = ["", "\0", "0", "00af", "9", ":", "Z", "_", "f", "g", "~", "日"]
        return pick(parts) + pick(parts) + pick(parts)
    }

    private mutating func anyRow(_ group: GroupID) -> AggregateRow {
        var head = ByteWriter()
        head.writeFixed(pick([1, UInt64.max]))
        head.writeFixed(
            pick([0, 70_000, UInt64.max])
                | pick([0, RowPacking.first.mark, RowPacking.second.mark]))
        let rest = [UInt8](repeating: pick([0, 7]), count: pick([0, 3, 40, 960, 1_500]))
        return row(
            anyID(), kind: pick(Self.kinds), group: group, owner: pick(Self.owners),
            created: pick([.min, 0, 5, .max]), version: pick([0, 3, .max]),
            isOpen: pick([false, true]), payload: pick([[], head.bytes]) + rest)
    }

    private static func all(_ store: StateStore, _ group: GroupID) throws -> [AggregateRow] {
        var rows: [AggregateRow] = []
        _ = try store.export(group, countMax: 300, byteCountMax: 100_000) {
            rows += $1
            return true
        }
        return rows
    }

    private mutating func expectSame(_ store: StateStore, _ model: StateStore) throws {
        for group in Self.groups {
            #expect(try Self.all(store, group) == Self.all(model, group))
            for kind in Self.kinds {
                let position = ListPosition(created: 5, id: anyID())
                let query = AggregateQuery(
                    group: group, kind: kind, owner: pick(Self.owners),
                    cursor: pick([nil, .after(position), .before(position)]), limit: 9)
                let keys = (0..<20).map { _ in key(anyID(), kind: kind, group: group) }
                let last: String? = pick([nil, position.id])
                func reads(_ one: StateStore) throws -> [[AggregateRow]] {
                    try [
                        one.list(query), one.load(keys),
                        one.scan(group: group, kind: kind, after: last),
                        one.openRows(group: group, kind: kind, after: last, limit: 9),
                    ]
                }
                #expect(try reads(store) == reads(model))
            }
        }
    }

    @Test("A store that is killed behind each step of its moves answers as a wide one does")
    mutating func move() throws {
        let (folder, model) = (TemporaryFolder(), try StateStore.openInMemory())
        var store = try StateStore.open(path: "\(folder.path)/0")
        var (next, layouts): (GroupID?, [RowLayout]) = (nil, [])
        for step in 0..<17 {
            for group in Self.groups {
                store.setListing(of: group) { kind, _ in kind != idempotencyKey }
                let rows = (0..<(step == 0 ? 800 : 40)).map { _ in anyRow(group) }
                let removed = (0..<40).map { _ in anyRow(group).key }
                let change = batch(LogIndex(step + 1), group: group, rows, removed: removed)
                let old = ExpiredRows(group: group, kind: payment, createdBefore: 0)
                for one in [store, model] {
                    try one.write([change])
                    if step % 3 == 2 { _ = try one.removeExpired([old], limit: 1_000) }
                }
            }
            if step == 1 { try store.beginMoving() }
            if step == 10 { try store.beginBundling(Set(Self.kinds)) }
            for _ in 0...step / 10 { next = try store.moveRows(of: next) { $0 } }
            try expectSame(store, model)
            layouts.append(store.layout)
            for end in ["", "-wal"] {
                folder.write("\(step + 1)\(end)", folder.read("\(step)\(end)"))
            }
            try store.close()
            store = try StateStore.open(path: "\(folder.path)/\(step + 1)")
        }
        #expect(layouts.prefix(5) == [.wide, .moving, .moving, .moving, .moving])
        #expect(layouts[8...10] == [.compact, .compact, .bundling(Self.kinds)])
        #expect(layouts.last == .bundled(Self.kinds))
        #expect(try store.integrityCheck() == [])
        try store.close()
    }

    @Test("Readers that began before the move find every row")
    func earlierReaders() throws {
        let folder = TemporaryFolder()
        let store = try StateStore.open(path: folder.state)
        try store.write([batch(1, [row("a")])])
        let tool = try StateStore.openReadOnly(path: folder.state)
        for one in [store, tool] { #expect(try one.load([key("a")]) == [row("a")]) }
        var exported: [AggregateRow] = []
        _ = try store.export(GroupID(0), countMax: 1, byteCountMax: 1) {
            try? store.beginMoving()
            _ = try? store.moveRows(of: GroupID(0)) { $0 }
            exported += $1
            return true
        }
        #expect(store.layout == .compact && exported == [row("a")])
        let later = try StateStore.openReadOnly(path: folder.state)
        _ = try store.export(GroupID(0), countMax: 1, byteCountMax: 1) {
            try? store.beginBundling([payment])
            _ = try? store.moveRows(of: GroupID(0)) { $0 }
            exported += $1
            return true
        }
        #expect(store.layout == .bundled([payment]) && exported == [row("a"), row("a")])
        for one in [tool, later, store] {
            #expect(try one.load([key("a")]) == [row("a")])
            try one.close()
        }
    }

    @Test(
        "A snapshot replaces the rows of both layouts, and their room is used again",
        arguments: [false, true])
    func generations(isBundled: Bool) throws {
        let store = try StateStore.openInMemory()
        if isBundled { try store.beginMoving() }
        try store.write([batch(1, [row("old")])])
        if isBundled { try store.beginBundling([payment]) } else { try store.beginMoving() }
        try store.limitPageCount(50)
        for index in 2..<20 as Range<LogIndex> {
            let rows = [row("\(index)", payload: [UInt8](repeating: 1, count: 40_000))]
            let generation = try store.beginGeneration(of: GroupID(0))
            try store.write(rows + rows, to: generation)
            try store.install(generation, InstalledState(applied: applied(index), context: []))
            while store.mayHaveStaleRows { _ = try store.removeStaleRows(limit: 1) }
            #expect(try Self.all(store, GroupID(0)) == rows)
        }
        #expect(try store.moveRows(of: nil) { $0 } == nil)
    }

    @Test("Unlisted rows expire in rounds, one an hour, and open ones stay")
    func sweeps() throws {
        let store = try StateStore.openInMemory()
        try store.beginMoving()
        store.setListing(of: GroupID(0)) { _, _ in false }
        let rows = (10..<40).map { row("\($0)", created: Int64($0 % 3), isOpen: $0 == 12) }
        let other = row("other", kind: idempotencyKey, created: 0)
        try store.write([batch(1, rows + [other])])
        func sweep(_ time: Int64) throws -> Bool {
            let old = ExpiredRows(group: GroupID(0), kind: payment, createdBefore: time)
            return try store.sweepExpired([old], limit: 20) == [true]
        }
        #expect(try [sweep(1), sweep(1), sweep(3_600_000)] == [false, true, true])
        let kept = rows.filter { $0.created > 0 || $0.isOpen }
        #expect(try Self.all(store, GroupID(0)) == kept + [other])
        #expect(try [sweep(3_600_001), sweep(3_600_001)] == [false, true])
        #expect(try Self.all(store, GroupID(0)) == [rows[2], other])
    }

    @Test("A listing of compact rows neither sorts nor scans")
    func plan() throws {
        let store = try StateStore.openInMemory()
        try store.beginMoving()
        let ranges: [(ListCursor?, String)] = [
            (nil, "created>? AND created<?"),
            (.after(.last), "created>? AND (created,key)<(?,?)"),
            (.before(.first), "(created,key)>(?,?) AND created<?"),
        ]
        for (cursor, range) in ranges {
            let plan = try store.queryPlan(
                of: AggregateQuery(
                    group: GroupID(0), kind: payment, owner: "", cursor: cursor, limit: 10))
            #expect(plan[0].hasSuffix("item_by_owner (owner=? AND \(range))"))
            #expect(!plan.contains { $0.contains("SCAN") || $0.contains("B-TREE") })
        }
    }

    @Test("The write-ahead log stays short between two checkpoints")
    func shortLog() throws {
        let folder = TemporaryFolder()
        let store = try StateStore.open(path: folder.state)
        for index in 1...24 as ClosedRange<LogIndex> {
            let payload = [UInt8](repeating: 1, count: 1 << 20)
            try store.write([batch(index, [row("\(index)", payload: payload)])])
            try store.writeBack()
        }
        #expect(folder.byteCount("state.sqlite-wal") < 10 << 20)
        try store.close()
    }
}
