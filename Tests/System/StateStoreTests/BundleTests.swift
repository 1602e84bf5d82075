import GRDB
import Primitives
import StateStore
import Testing

@Suite("Bundles of rows")
struct BundleTests {
    private let folder = TemporaryFolder()
    private let store: StateStore
    private var random = SeededRandom(seed: 1)

    init() throws {
        store = try StateStore.open(path: folder.state)
        try store.beginMoving()
        try store.beginBundling([payment])
        _ = try store.moveRows(of: nil) { $0 }
    }

    private func file<Value>(_ body: (Database) throws -> Value) throws -> Value {
        try DatabaseQueue(path: folder.state).write(body)
    }

    private mutating func number(below end: Int) -> Int { Int(random.next() % UInt64(end)) }

    @Test("Bundles that are cut, joined and emptied answer as wide rows do")
    mutating func changes() throws {
        let model = try StateStore.openInMemory()
        // The kinds on both sides are not bundled.
        let others = [0, 2].map { row("x", kind: AggregateKind(rawValue: $0)) }
        for step in 1...60 {
            // Everywhere, or in a stretch.
            let width = step % 3 == 0 ? 1_000 : 100
            let start = 1_000 + number(below: 1_001 - width)
            let rows = (0..<number(below: step % 4 == 0 ? 5 : 150)).map { _ in
                row(
                    "\(start + number(below: width))", owner: "acct_\(number(below: 2))",
                    created: Int64(number(below: 20)) - 5, version: UInt64(step),
                    isOpen: number(below: 40) == 0,
                    payload: Array(
                        repeating: UInt8(step), count: number(below: step % 7 == 0 ? 6_000 : 300)))
            }
            let removed = (0..<(step % 5 == 0 ? 200 : 1)).map { key("\(start + $0)") }
            let position = ListPosition(created: Int64(number(below: 15)), id: "\(start)")
            let queries = [nil, .after(position), .before(position)].map { cursor in
                AggregateQuery(
                    group: GroupID(0), kind: payment, owner: "acct_\(step % 2)", cursor: cursor,
                    createdFrom: step % 4 < 2 ? 2 : nil, createdThrough: step % 8 < 4 ? 9 : nil,
                    limit: step % 20 == 19 ? 1_000 : 7)
            }
            let answers = try [store, model].map { one in
                try one.write([batch(LogIndex(step), rows + others, removed: removed)])
                var all: [AggregateRow] = []
                if step % 6 == 0 {
                    _ = try one.export(GroupID(0), countMax: 100, byteCountMax: 1 << 20) {
                        all += $1
                        return true
                    }
                }
                return try queries.map(one.list) + [
                    all,
                    one.load(removed.prefix(3) + rows.prefix(5).map(\.key) + others.map(\.key)),
                    one.openRows(group: GroupID(0), kind: payment, after: position.id),
                ]
            }
            try #require(answers[0] == answers[1], "step \(step)")
        }
        try store.write([batch(99, removed: (1_000..<2_000).map { key("\($0)") })])
        #expect(try file { try Int.fetchOne($0, sql: "SELECT count(*) FROM bundle") } == 0)
        try store.close()
    }

    @Test("Rows that come among recent ones fill their pages", arguments: [200, 2_100])
    mutating func fill(byteCount: Int) throws {
        let count = 40_000 / byteCount
        for step in 0..<12 {
            let rows = (0..<count).map { _ in
                row(
                    "\(step / 4)\(100_000 + number(below: 900_000))", created: Int64(step),
                    payload: Array(repeating: 1, count: byteCount))
            }
            try store.write([batch(LogIndex(step + 1), rows)])
        }
        let used = try file {
            try Int.fetchOne($0, sql: "SELECT sum(pgsize) FROM dbstat WHERE name = 'bundle'")
        }
        #expect(try #require(used) < 12 * count * byteCount * 5 / 4)
        try store.close()
    }

    @Test("Rows of a payment's size leave less than a fortieth of their pages unused")
    mutating func waste() throws {
        let rows = (100_000..<102_000).map {
            row("\($0)", payload: Array(repeating: 1, count: 300 + number(below: 200)))
        }
        try store.write([batch(1, rows)])
        let sql = "SELECT 1.0 * sum(unused) / sum(pgsize) FROM dbstat WHERE name = 'bundle'"
        let share = try file { try Double.fetchOne($0, sql: sql) }
        #expect(try #require(share) < 0.025)
        try store.close()
    }

    @Test("Stored bytes keep their form, and a damaged head is not believed")
    func golden() throws {
        let seal = bytes(hexadecimal: "0102030405060708 07000000000000c0")
        let rows = [row("a1", payload: seal + [9, 9]), row("a2", created: 1_001, isOpen: true)]
        try store.write([batch(1, rows)])
        let sql = "SELECT hex(first) || ' ' || hex(bytes) FROM bundle ORDER BY first"
        let stored = [
            "0001009610 93EF6EF2160000009102020CFF02E8070102079610810107F20102918E100909010203",
            "0001010180000000000003E89610 155078630F000000100B8301800307E896100000050108",
        ]
        #expect(try file { try String.fetchAll($0, sql: sql) } == stored)
        #expect(try store.load(rows.map(\.key)) == rows)
        try file {
            try $0.execute(
                sql: """
                    UPDATE bundle
                    SET bytes = CAST(substr(bytes, 1, 12) || x'77' || substr(bytes, 14) AS BLOB)
                    """)
        }
        #expect(throws: StateStoreError.self) { try store.load([key("a2")]) }
        try store.close()
    }
}
