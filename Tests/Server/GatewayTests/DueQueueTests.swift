import Gateway
import Payments
import Primitives
import StateStore
import Testing

/// A list of due rows, and a scheduler without I/O that counts its work.
private struct DueShard {
    typealias Item = DueQueue.Item

    var queue = DueQueue()
    var now = MonotonicInstant(nanoseconds: 0)
    var failing: Set<Item> = []
    private(set) var performed: [Item] = []
    private(set) var readCount = 0
    private var lists: [DueQueue.List: [(position: ListPosition, item: Item)]] = [:]
    private var done: Set<Item> = []

    init(_ items: [Item]) { add(items) }

    /// Merchants differ within one slot.
    static func items(
        _ count: Int, of merchant: Int, isLive: Bool = true, at time: (Int) -> Int = { _ in 1 }
    ) -> [Item] {
        let owner = MerchantMode(merchant: MerchantID(stem: stem(merchant, 0)), isLive: isLive)
        return (0..<count).map {
            Item(
                .record(RecordID(.session, stem(merchant, $0)), of: owner),
                at: Timestamp(milliseconds: Int64(time($0))))
        }
    }

    private static func stem(_ merchant: Int, _ number: Int) -> IdentifierStem {
        IdentifierStem(utf8: "0a0\(1_000_000 + merchant)\(1_000_000 + number)".utf8)!
    }

    mutating func add(_ items: [Item]) {
        for item in items { lists[item.list, default: []].append((item.position, item)) }
        lists = lists.mapValues { $0.sorted { $0.position < $1.position } }
    }

    /// False when no page is needed.
    @discardableResult
    mutating func read() -> Bool {
        guard let read = queue.nextRead else { return false }
        let rows = lists[read.list, default: []]
        var (low, high) = (0, rows.count)
        while low < high {
            let middle = (low + high) / 2
            if rows[middle].position > read.after { high = middle } else { low = middle + 1 }
        }
        var page: [Item] = []
        for row in rows[low...] where !done.contains(row.item) {
            page.append(row.item)
            if page.count == DueQueue.pageCount { break }
        }
        readCount += page.count
        queue.take(page, of: read, at: now)
        return true
    }

    /// Reads a page and performs eight items in turn, until nothing is left or `limit` are done.
    mutating func work(limit: Int = .max) {
        while performed.count < limit {
            let hasRead = read()
            let batch = (0..<8).compactMap { _ in queue.next() }
            guard hasRead || !batch.isEmpty else { return }
            for item in batch {
                performed.append(item)
                if !failing.contains(item) { done.insert(item) }
                queue.finish(item, leaving: failing.contains(item) ? item : nil, at: now)
            }
        }
    }

    mutating func pass(after seconds: Int = 30, retriesAll: Bool = false, limit: Int = .max) {
        now = now + .seconds(seconds)
        queue.beginPass(at: now, retriesAll: retriesAll)
        work(limit: limit)
    }
}

@Suite struct DueQueueTests {
    @Test("one pass performs 100,000 records of one moment, and they do not hold back another's")
    func backlog() throws {
        let late = DueShard.items(1, of: 2) { _ in 2 }
        var shard = DueShard(DueShard.items(100_000, of: 1) + late)
        shard.pass()
        #expect(shard.performed.count == 100_001 && Set(shard.performed).count == 100_001)
        // It waits for the scan, which reads a page for each batch.
        #expect(try #require(shard.performed.firstIndex(of: late[0])) < 4000)
        #expect(shard.readCount <= 200_001)
    }

    @Test("merchants take turns, each with its oldest first, and share the pages of their refills")
    func turns() {
        let all = (1...10).map { merchant in DueShard.items(2000, of: merchant) { $0 + 1 } }
        var shard = DueShard(all.flatMap { $0 })
        shard.pass()
        for items in all {
            let own = { (item: DueQueue.Item) in item.object.owner == items[0].object.owner }
            #expect(shard.performed.filter(own) == items)
            #expect((999...1001).contains(shard.performed.prefix(10_000).count(where: own)))
        }
        #expect(shard.readCount < 3 * 20_000)
    }

    @Test("a record that comes due during a backlog is performed at the next tick")
    func latecomer() {
        var shard = DueShard(DueShard.items(5000, of: 1))
        shard.pass(limit: 1000)
        let late = DueShard.items(1, of: 2) { _ in 2 }
        shard.add(late)
        shard.pass(after: 1, limit: 1100)
        #expect(shard.performed.contains(late[0]))
    }

    @Test("a record that is written with a time that has passed is found")
    func writtenLate() {
        var shard = DueShard(DueShard.items(3, of: 1) { _ in 9 })
        shard.pass()
        shard.add(DueShard.items(1, of: 2))
        shard.pass()
        #expect(shard.performed.count == 4)
    }

    @Test("items that hang leave places for other merchants")
    func hanging() {
        var shard = DueShard(DueShard.items(300, of: 1))
        shard.queue.beginPass(at: shard.now)
        while shard.read() {}
        while shard.queue.next() != nil {}
        #expect(shard.queue.runningCount == DueQueue.runningCountMax / 2)
        let others = DueShard.items(300, of: 2)
        shard.add(others)
        shard.pass()
        #expect(shard.performed == others)
    }

    @Test("long work of several merchants in test mode leaves places for live work")
    func hangingTests() {
        var shard = DueShard((1...3).flatMap { DueShard.items(300, of: $0, isLive: false) })
        shard.queue.beginPass(at: shard.now)
        while shard.read() {}
        while shard.queue.next() != nil {}
        #expect(shard.queue.runningCount == DueQueue.testRunningCountMax)
        let live = DueShard.items(300, of: 4)
        shard.add(live)
        shard.pass()
        #expect(shard.performed == live)
    }

    @Test("a live merchant's places do not shrink with the number of waiting test merchants")
    func manyTests() {
        let tests = (1...200).flatMap { DueShard.items(3, of: $0, isLive: false) }
        var shard = DueShard(tests + DueShard.items(300, of: 201))
        shard.queue.beginPass(at: shard.now)
        while shard.read() {}
        var liveCount = 0
        while let item = shard.queue.next() {
            if item.object.owner?.isLive == true { liveCount += 1 }
        }
        #expect(liveCount == DueQueue.runningCountMax - DueQueue.testRunningCountMax)
    }

    @Test("an item that keeps failing is retried ever less often, and at least every 5 minutes")
    func backoff() {
        let items = DueShard.items(1, of: 1)
        var shard = DueShard(items)
        shard.failing = Set(items)
        let tries = (0..<240).filter { _ in
            let before = shard.performed.count
            shard.pass()
            return shard.performed.count > before
        }
        let pauses = zip(tries, tries.dropFirst()).map { $1 - $0 }
        #expect(pauses == pauses.sorted() && pauses.first == 1 && pauses.last == 10)
        let before = shard.performed.count
        for _ in 0..<2 { shard.pass(after: 0, retriesAll: true) }
        #expect(shard.performed.count == before + 2)
    }

    @Test("items that fail do not starve their merchant's later ones, and are not read each tick")
    func failures() {
        let items = DueShard.items(10_010, of: 1) { $0 + 1 }
        var shard = DueShard(items)
        shard.failing = Set(items.prefix(10_000))
        shard.pass()
        #expect(shard.performed == items)
        let readCount = shard.readCount
        shard.pass()
        #expect(shard.readCount == readCount)
        shard.failing = []
        shard.pass(after: 60)
        #expect(shard.performed.count == 20_010)
    }

    @Test("a record whose next time has passed too goes on at once")
    func catchingUp() throws {
        var shard = DueShard(DueShard.items(1, of: 1))
        shard.queue.beginPass(at: shard.now)
        while shard.read() {}
        let started = shard.queue.next()
        let first = try #require(started)
        let second = DueQueue.Item(first.object, at: Timestamp(milliseconds: 2))
        shard.queue.finish(first, leaving: second, at: shard.now)
        shard.work()
        #expect(shard.performed == [second])
    }
}
