import Lifecycle
import Primitives
import StateStore
import Testing

/// Rows with their due times, and passes that remove the due ones.
private struct AgingRows {
    var map: AgeMap
    var random: SeededRandom
    private(set) var rows: [Int: Int64] = [:]
    private(set) var readCount = 0

    private static let pageCount = 4

    init(blockCount: Int, seed: UInt64) {
        (map, random) = (AgeMap(blockCount: blockCount), SeededRandom(seed: seed))
    }

    private static func name(_ number: Int) -> AggregateName {
        AggregateName(String(100_000 + number))
    }

    mutating func add(_ number: Int, due: Int64) {
        rows[number] = due
        map.note(Self.name(number), due: Timestamp(milliseconds: due))
    }

    /// - Parameter meanwhile: runs wherever a real pass waits.
    mutating func pass(at now: Int64, meanwhile: (inout Self) -> Void = { _ in }) {
        var (place, start) = (AgeMap.Place.first, AggregateName?.none)
        while let stretch = map[place] {
            if stretch.due.milliseconds <= now {
                place = read(at: place, after: start, through: stretch.last, now, meanwhile)
            } else {
                place = map.place(after: place)
                meanwhile(&self)
            }
            start = stretch.last
        }
    }

    private mutating func read(
        at first: AgeMap.Place, after start: AggregateName?, through end: AggregateName?,
        _ now: Int64, _ meanwhile: (inout Self) -> Void
    ) -> AgeMap.Place {
        var (place, last) = (first, start)
        map.beginReading(at: place)
        while true {
            let left = rows.keys.sorted().filter { number in
                let name = Self.name(number)
                return last.map { $0 < name } ?? true && name <= end ?? name
            }
            let page = left.prefix(Self.pageCount)
            let due = page.compactMap { rows[$0] }.min().map { Timestamp(milliseconds: $0) }
            readCount += page.count
            for number in page where rows[number]! <= now { rows[number] = nil }
            meanwhile(&self)
            guard left.count > page.count, let due else {
                return map.endReading(at: place, due: due)
            }
            last = Self.name(page.last!)
            place = map.split(at: place, through: last!, due: due)
        }
    }
}

@Suite struct AgeMapTests {
    @Test("a pass finds every due row, whatever is written during passes", arguments: 1...20)
    func findsAll(seed: Int) {
        var shard = AgingRows(blockCount: 1 + seed % 5, seed: UInt64(seed))
        for now in Int64(1)...40 {
            shard.pass(at: now) { shard in
                guard shard.rows.count < 100, Int.random(in: 0..<3, using: &shard.random) == 0
                else { return }
                for _ in 0..<3 {
                    let number = Int.random(in: 0..<1000, using: &shard.random)
                    shard.add(number, due: now + .random(in: 1...8, using: &shard.random))
                }
            }
            #expect(shard.rows.values.allSatisfy { $0 > now })
            shard.add(.random(in: 0..<1000, using: &shard.random), due: now + 1)
        }
        #expect(shard.readCount > 100)
    }

    @Test("later passes read only the due rows' stretches, and emptied ones leave the map")
    func readsLittle() {
        var shard = AgingRows(blockCount: 8, seed: 0)
        for number in 0..<400 { shard.add(number, due: number < 396 ? 100 : 2) }
        shard.pass(at: 1)
        shard.pass(at: 2)
        #expect(shard.readCount == 404 && shard.rows.count == 396)
        shard.pass(at: 100)
        shard.pass(at: 101)
        #expect(shard.rows.isEmpty && shard.map[shard.map.place(after: .first)] == nil)
    }
}
