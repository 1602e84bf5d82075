import Cluster
import Primitives
import StateStore
import Testing

/// A store that lags behind the states in memory.
private struct LaggingList {
    var stored: [Int: AggregateRow] = [:]
    var unwritten: [Int: AggregateRow] = [:]

    static func row(_ number: Int, at created: Int64, isListed: Bool = true) -> AggregateRow {
        AggregateRow(
            key: AggregateKey(group: GroupID(0), kind: kind, id: "\(100_000 + number)"),
            owner: isListed ? "shop" : "", created: created, version: 1, isOpen: false, payload: [])
    }

    private static let kind = AggregateKind(rawValue: 1)

    static func query(_ cursor: ListCursor?, limit: Int) -> AggregateQuery {
        AggregateQuery(group: GroupID(0), kind: kind, owner: "shop", cursor: cursor, limit: limit)
    }

    private static func page(_ query: AggregateQuery, of rows: [Int: AggregateRow])
        -> [AggregateRow]
    {
        let all = rows.values.filter(query.contains).sorted {
            ($0.created, $0.key.id) > ($1.created, $1.key.id)
        }
        if case .before = query.cursor { return all.suffix(query.limit) }
        return Array(all.prefix(query.limit))
    }

    func expected(_ query: AggregateQuery) -> [String] {
        Self.page(query, of: stored.merging(unwritten) { $1 }).map(\.key.id)
    }

    func listed(_ query: AggregateQuery) -> [String] {
        let changed = Set(unwritten.values.map(\.key))
        var page = ListedPage<String>(query)
        while let read = page.nextRead {
            let rows = Self.page(read, of: stored)
            let present =
                rows.filter { !changed.contains($0.key) } + unwritten.values.filter(read.contains)
            page.take(present.map { ($0.key.id, $0) }, stored: rows)
        }
        return page.aggregates
    }
}

@Suite struct ListedPageTests {
    @Test("new rows do not take the place of stored ones, behind thousands that have left the list")
    func behindStaleRows() {
        var list = LaggingList()
        for number in 0..<3000 {
            list.stored[number] = LaggingList.row(number, at: 1)
            list.unwritten[number] = LaggingList.row(number, at: 1, isListed: false)
        }
        for number in 3000..<3300 { list.stored[number] = LaggingList.row(number, at: 2) }
        for number in 3300..<3600 { list.unwritten[number] = LaggingList.row(number, at: 3) }
        let page = list.listed(LaggingList.query(.before(.first), limit: 256))
        #expect(page == (3000..<3256).reversed().map { "\(100_000 + $0)" })
    }

    @Test("a page is the same as if the store had every change", arguments: 1...50)
    func asIfStored(seed: UInt64) {
        var (list, random) = (LaggingList(), SeededRandom(seed: seed))
        for number in 0..<60 {
            if number < 45 {
                list.stored[number] = LaggingList.row(
                    number, at: .random(in: 0...20, using: &random))
            }
            guard number >= 45 || Bool.random(using: &random) else { continue }
            list.unwritten[number] = LaggingList.row(
                number, at: .random(in: 0...20, using: &random), isListed: .random(using: &random))
        }
        let middle = ListPosition(created: 10, id: "100030")
        for cursor in [nil, ListCursor.before(.first), .before(middle), .after(middle)] {
            for limit in [0, 1, 3, 10, 100] {
                let query = LaggingList.query(cursor, limit: limit)
                #expect(list.listed(query) == list.expected(query))
            }
        }
    }
}
