import Gateway
import Payments
import Primitives
import Queries
import StateStore
import Testing

/// A list of charges with a few refunds, read as a shard's leader reads it.
private struct LongList {
    let count: Int
    let refunds: Set<Int>
    private(set) var index: SearchIndex?

    private static let refund = ListFilter.all(["type": "refund"])
    private static let terms = (
        refund: refund.map { SearchTerm($0) },
        charge: ListFilter.all(["type": "charge"]).map { SearchTerm($0) }
    )

    init(count: Int, refunds: Set<Int>) {
        self.count = count
        self.refunds = refunds
    }

    /// Three objects share a second, and one's id begins with another's.
    static func position(_ number: Int) -> ListPosition {
        ListPosition(created: Int64(number / 3) * 1000, id: ["a", "a0", "b"][number % 3])
    }

    /// The objects of a stretch, the oldest first.
    private func numbers(in stretch: Range<ListPosition>) -> Range<Int> {
        func first(from position: ListPosition) -> Int {
            let near = min(count, Int(max(0, position.created / 1000)) * 3)
            return (near..<count).first { Self.position($0) >= position } ?? count
        }
        return first(from: stretch.lowerBound)..<first(from: stretch.upperBound)
    }

    mutating func makeIndex(byteCountMax: Int = .max) {
        var made = SearchIndex()
        while let stretch = made.begin() {
            let objects = numbers(in: stretch).reversed().map {
                (Self.position($0), refunds.contains($0) ? Self.terms.refund : Self.terms.charge)
            }
            made.finish(with: SearchIndex.blocks(of: objects, from: stretch.lowerBound))
        }
        made.shrink(toByteCount: byteCountMax)
        index = made
    }

    func page(_ start: ListWalk, limit: Int) -> (found: [Int], hasMore: Bool, readCount: Int) {
        var (walk, budget, found) = (start, PageBudget(limit: limit), [Int]())
        while true {
            let verdict = budget.verdict(
                foundCount: found.count, isAtEnd: walk.isAtEnd, isLate: false)
            if case .page(let hasMore) = verdict {
                return (Array(found.prefix(limit)), hasMore, budget.readCount)
            }
            guard let stretch = walk.next(by: index, SearchFilter(Self.refund)) else { continue }
            let all = numbers(in: stretch)
            let read = walk.isUpwards ? Array(all.prefix(128)) : all.suffix(128).reversed()
            found += read.filter(refunds.contains)
            budget.noteReading(of: read.count)
            if read.count < 128 {
                walk.pass(to: walk.isUpwards ? stretch.upperBound : stretch.lowerBound)
            } else {
                let last = Self.position(read[127])
                walk.pass(to: walk.isUpwards ? last.justAbove : last)
            }
        }
    }
}

@Suite("A list with a rare filter")
struct RareFilterTests {
    @Test("finds one object behind 200,000, and with an index reads one block for it")
    func work() {
        var list = LongList(count: 200_000, refunds: [1])
        let newestFirst = ListWalk(from: nil, through: nil, cursor: nil)
        #expect(list.page(newestFirst, limit: 10) == ([1], false, 200_000))
        list.makeIndex()
        #expect(list.page(newestFirst, limit: 10) == ([1], false, SearchIndex.blockSize))
        let upwards = ListWalk(
            from: nil, through: nil, cursor: LongList.position(0), isUpwards: true)
        #expect(list.page(upwards, limit: 10) == ([1], false, SearchIndex.blockSize - 1))
    }

    @Test("misses nothing in either direction, with any part of an index", arguments: 1...20)
    func againstReading(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        func number() -> Int { .random(in: 0..<1500, using: &random) }
        var list = LongList(count: 1500, refunds: Set((0..<seed * 3).map { _ in number() }))
        if seed % 5 != 0 { list.makeIndex(byteCountMax: seed % 2 == 0 ? .max : 4000) }
        for round in 0..<40 {
            let (cursor, isUpwards) = (number(), round % 2 == 0)
            let (from, through) = round % 4 < 2 ? (0, 500) : (number() / 3, number() / 3)
            let wanted = list.refunds.filter {
                (isUpwards ? $0 > cursor : $0 < cursor) && $0 / 3 >= from && $0 / 3 <= through
            }.sorted { isUpwards ? $0 < $1 : $0 > $1 }
            let walk = ListWalk(
                from: Int64(from), through: Int64(through), cursor: LongList.position(cursor),
                isUpwards: isUpwards)
            let page = list.page(walk, limit: 5)
            #expect(page.found == Array(wanted.prefix(5)))
            #expect(page.hasMore == (wanted.count > 5))
        }
    }

    @Test("gives a short page rather than wait, and never an empty one that is untrue")
    func budget() {
        var budget = PageBudget(limit: 10)
        #expect(budget.verdict(foundCount: 1, isAtEnd: false, isLate: false) == .goOn)
        #expect(budget.verdict(foundCount: 1, isAtEnd: false, isLate: true) == .page(hasMore: true))
        budget.noteReading(of: PageBudget.patience)
        #expect(budget.verdict(foundCount: 0, isAtEnd: false, isLate: false) == .goOn)
        #expect(
            budget.verdict(foundCount: 1, isAtEnd: false, isLate: false) == .page(hasMore: true))
        #expect(budget.verdict(foundCount: 0, isAtEnd: false, isLate: true) == .tooLate)
        #expect(budget.verdict(foundCount: 0, isAtEnd: true, isLate: true) == .page(hasMore: false))
    }

    @Test("has no id between a position and its neighbours")
    func neighbours() {
        let all = ["0", "A", "Z", "Z0", "Z_", "Zz", "a", "az", "b"].map {
            ListPosition(created: 1, id: $0)
        }
        for one in all {
            #expect(all.filter { $0 > one.justBelow && $0 < one.justAbove } == [one])
        }
    }

    @Test("of events reads only the pages with its types and times")
    func feed() {
        var index = FeedIndex()
        for page in 0..<Int64(50_000) {
            let types: [EventType] = page == 7 ? [.chargeRefunded] : [.chargeSucceeded]
            index.note(
                FeedIndex.Summary(types, from: page, through: page), ofFullPage: UInt64(page))
        }
        func read(_ type: EventType, from: Int64? = nil, isUpwards: Bool = false) -> [UInt64] {
            var (rest, pages) = (UInt64(0)..<50_001, [UInt64]())
            let wanted = FeedIndex.Summary([type], from: from, through: nil)
            while !rest.isEmpty {
                pages += index.take(from: &rest, isUpwards: isUpwards, for: wanted, countMax: 16)
            }
            return pages
        }
        #expect(read(.chargeRefunded) == [50_000, 7])
        #expect(read(.chargeRefunded, isUpwards: true) == [7, 50_000])
        #expect(read(.chargeSucceeded, from: 49_998) == [50_000, 49_999, 49_998])
        #expect(index.byteCount < 33 * 50_000)
        index.dropOldest()
        #expect(read(.chargeRefunded) == [50_000] + (0..<128).reversed())
    }

    @Test("of transactions has bytes of its own, which older nodes are never sent")
    func wire() throws {
        var page = TransactionPage(
            payout: nil, limit: 10, cursor: nil, isBefore: false, createdFrom: nil,
            createdThrough: nil)
        #expect(MoneyQuery.transactions(page).encoded == [6, 0, 10, 0, 0, 0, 0])
        page.type = "a"
        let bytes = MoneyQuery.transactions(page).encoded
        #expect(bytes == [7, 0, 10, 0, 0, 0, 0, 1, 1, 97, 0])
        #expect(try MoneyQuery(encoded: bytes) == .transactions(page))
    }
}
