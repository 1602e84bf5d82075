import Gateway
import Primitives
import Queries
import Records
import StateStore
import Testing

/// A list whose objects have two fields, and its index.
private struct IndexedList {
    typealias Fields = (amount: Int, status: Int)

    var index = SearchIndex()
    /// Newest first.
    private(set) var objects: [(position: ListPosition, fields: Fields)] = []

    mutating func set(_ position: ListPosition, _ fields: Fields) {
        let place = objects.firstIndex { $0.position <= position } ?? objects.count
        if place < objects.count, objects[place].position == position { objects.remove(at: place) }
        objects.insert((position, fields), at: place)
        index.noteChange(at: position)
    }

    /// Begins a stretch, and reads it; nil at the end of a sweep.
    mutating func read(limit: Int) -> [SearchIndex.Block]? {
        guard let stretch = index.begin() else { return nil }
        let found = objects.lazy.drop { $0.position >= stretch.upperBound }
            .prefix { $0.position >= stretch.lowerBound }.prefix(limit)
            .map { ($0.position, Self.terms($0.fields)) }
        let all = Array(found)
        return SearchIndex.blocks(
            of: all, from: all.count < limit ? stretch.lowerBound : all[limit - 1].0)
    }

    mutating func indexAll() {
        for _ in 0..<2 {
            while let blocks = read(limit: 256) { index.finish(with: blocks) }
        }
    }

    static func terms(_ fields: Fields) -> [SearchTerm] {
        [SearchTerm(.amount, "\(fields.amount)"), SearchTerm(.status, "\(fields.status)")]
    }

    /// The objects that a search reads.
    func candidates(_ wanted: Fields, needsAll: Bool) -> [ListPosition] {
        let conditions = [
            SearchQuery.Condition(.amount, .equal, "\(wanted.amount)", isNegated: false),
            SearchQuery.Condition(.status, .equal, "\(wanted.status)", isNegated: false),
        ]
        let filter = SearchFilter(SearchQuery(conditions, needsAll: needsAll), .payments)!
        var (upper, found, rest) = (ListPosition.last, [ListPosition](), objects[...])
        while upper > .first {
            let before = upper
            switch index.step(below: upper, for: filter) {
            case .skip(let position): upper = position
            case .read(let stretch):
                rest = rest.drop { $0.position >= stretch.upperBound }
                found += rest.prefix { $0.position >= stretch.lowerBound }.map(\.position)
                upper = stretch.lowerBound
            }
            precondition(upper < before, "a search has to advance")
        }
        return found
    }

    func matches(_ wanted: Fields, needsAll: Bool) -> [ListPosition] {
        objects.filter { _, fields in
            needsAll
                ? fields == wanted
                : fields.amount == wanted.amount || fields.status == wanted.status
        }.map(\.position)
    }
}

@Suite("The index of searches")
struct SearchIndexTests {
    /// Three objects share a millisecond.
    private static func position(_ number: Int) -> ListPosition {
        ListPosition(created: Int64(number / 3), id: "\(number % 3)")
    }

    private static func list(count: Int) -> IndexedList {
        var list = IndexedList()
        for number in 0..<count { list.set(position(number), (number, number / 4)) }
        list.indexAll()
        return list
    }

    @Test(
        "hides no match, whatever changes while it is read or shrunk", .tags(.long),
        arguments: 1...20)
    func againstReading(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        var (list, newest) = (IndexedList(), 0)
        var reading: [SearchIndex.Block]?
        func fields() -> IndexedList.Fields {
            (.random(in: 0..<200, using: &random), .random(in: 0..<100, using: &random))
        }
        for _ in 0..<(seed * 20) {
            newest += 2
            list.set(Self.position(newest), fields())
        }
        for _ in 0..<400 {
            switch Int.random(in: 0..<100, using: &random) {
            case 0..<20:
                newest += 2
                list.set(Self.position(newest), fields())
            case 20..<35:
                // Odd numbers come between the others, as adopted payments do.
                list.set(Self.position(.random(in: 0...newest, using: &random)), fields())
            case 35..<80:
                if let blocks = reading.take() {
                    list.index.finish(with: blocks)
                } else {
                    reading = list.read(limit: [1, 32, 50, 256].randomElement(using: &random)!)
                }
            case 80 where seed % 4 == 0:
                list.index.shrink(toByteCount: list.index.byteCount * 3 / 4)
            default: break
            }
            let wanted = list.objects.randomElement(using: &random)!.fields
            let needsAll = Bool.random(using: &random)
            let read = list.candidates(wanted, needsAll: needsAll)
            #expect(Set(read).isSuperset(of: list.matches(wanted, needsAll: needsAll)))
            #expect(Set(read).count == read.count)
        }
    }

    @Test("has one block read for a match, and none for terms of distant objects")
    func work() {
        let list = Self.list(count: 3200)
        #expect(list.index.isWarm)
        #expect(list.candidates((100, 25), needsAll: true).count == SearchIndex.blockSize)
        #expect(list.candidates((100, 26), needsAll: true).isEmpty)
        #expect(list.candidates((100, 700), needsAll: false).count == 2 * SearchIndex.blockSize)
        #expect(list.candidates((-1, -1), needsAll: false).isEmpty)
    }

    @Test("forgets the terms that an object has lost, and does not grow by changes")
    func changes() {
        var list = Self.list(count: 320)
        let before = list.index.byteCount
        for amount in 1000..<1050 {
            list.set(Self.position(100), (amount, 25))
            list.indexAll()
        }
        #expect(list.candidates((100, 25), needsAll: true).isEmpty)
        #expect(list.index.byteCount == before)
    }

    @Test("fills its blocks when objects come one at a time")
    func trickle() {
        var list = IndexedList()
        for number in 0..<320 {
            list.set(Self.position(number), (number, number / 4))
            list.indexAll()
        }
        #expect(list.index.byteCount == Self.list(count: 320).index.byteCount)
    }

    @Test("keeps the newest objects within a bound, and leaves the others to reading")
    func bound() {
        var list = Self.list(count: 3200)
        let half = list.index.byteCount / 2
        list.index.shrink(toByteCount: half)
        list.indexAll()
        #expect(list.index.byteCount <= half)
        let read = list.candidates((-1, -1), needsAll: false)
        #expect(read == (0..<1600).reversed().map(Self.position))
    }

    @Test("takes texts for the same that a condition does")
    func terms() {
        let key = SearchQuery.Field.metadata("caf\u{E9}")
        #expect(SearchTerm(key, "\u{C9}T") == SearchTerm(.metadata("cafe\u{301}"), "e\u{301}t"))
        #expect(SearchTerm(key, "注文") != SearchTerm(key, "返金"))
        #expect(SearchTerm(.name, "7") != SearchTerm(.phone, "7"))
    }

    @Test("filters only by conditions that need a value")
    func filters() {
        typealias Condition = SearchQuery.Condition
        let equal = Condition(.currency, .equal, "usd", isNegated: false)
        for other in [
            Condition(.currency, .equal, "eur", isNegated: true),
            Condition(.customer, .equal, nil, isNegated: false),
            Condition(.description, .contains, "abc", isNegated: false),
            Condition(.amount, .above, "7", isNegated: false),
            Condition(.created, .equal, "7", isNegated: false),
        ] {
            #expect(SearchFilter(SearchQuery([other], needsAll: true), .payments) == nil)
            #expect(SearchFilter(SearchQuery([equal, other], needsAll: false), .payments) == nil)
            #expect(
                SearchFilter(SearchQuery([equal, other], needsAll: true), .payments)
                    == SearchFilter(SearchQuery([equal], needsAll: true), .payments))
        }
    }
}
