import DequeModule
import Payments
package import Primitives
package import StateStore

// Decides which due rows are read, and which one is performed next.
//
// The store lists rows by time, not by merchant. So a scan runs ahead through all that are due, and
// queues the first few hundred of each merchant. A merchant with more gets a bookmark, from which
// its queue is refilled.
//
//   read ─▶ queued ─▶ its merchant's turn ─▶ running ─┬─ not due any more ─▶ forgotten
//                                                   ├─ due at another, past time ─▶ queued
//                                                   └─ unchanged ─▶ backoff ─▶ a later scan

/// The scheduler's queue. A value.
package struct DueQueue: Sendable {
    /// The rows of one kind that go by one clock.
    package struct List: Hashable, Sendable {
        package let kind: AggregateKind
        package let hasTestClock: Bool

        static let all = DueObject.rowKinds.flatMap { kind in
            (kind == .setupDue ? [false] : [false, true]).map { List(kind: kind, hasTestClock: $0) }
        }
        /// Behind the rows that are not due.
        static let start = ListPosition(created: AggregateKey.notDue + 1, id: "")
    }

    package struct Item: Hashable, Sendable {
        package let object: DueObject
        package let time: Timestamp

        package init(_ object: DueObject, at time: Timestamp) {
            (self.object, self.time) = (object, time)
        }

        package var list: List { List(kind: object.rowKind, hasTestClock: object.hasTestClock) }
        package var position: ListPosition {
            ListPosition(created: time.milliseconds, id: object.rowName.description)
        }

        fileprivate var merchant: Merchant {
            object.owner.map { .named($0) } ?? .inSlot(object.stem.slot, object.hasTestClock)
        }
    }

    /// A page of the due rows behind a position.
    package struct Read: Sendable {
        package let list: List
        package let after: ListPosition
        fileprivate let isRefill: Bool
    }

    fileprivate enum Merchant: Hashable {
        case named(MerchantMode)
        /// A row without an owner is in its merchant's slot, which few merchants share.
        case inSlot(Slot, Bool)

        var isLive: Bool {
            switch self {
            case .named(let owner): owner.isLive
            case .inSlot(_, let hasTestClock): !hasTestClock
            }
        }
    }

    private struct Scan {
        let list: List
        var position = List.start
        var isAtEnd = true
        /// The positions behind which merchants' rows were skipped.
        var bookmarks: [Merchant: ListPosition] = [:]
    }

    /// A page takes the loop less than a millisecond.
    package static let pageCount = 256
    /// Some megabytes. Scans wait beyond it, as when 128 merchants have full queues.
    private static let knownCountMax = 65_536
    /// With 80 ms between nodes, one merchant's half of these commits 800 items a second.
    package static let runningCountMax = 128
    /// An advancing test clock keeps its place for long, so some are left for live work.
    package static let testRunningCountMax = 96
    private static let backoffMax = Duration.seconds(300)
    /// Rows that stay due are read again at most 1,000 a second, and fail at most 200 a second.
    private static let costs = (row: Duration.milliseconds(1), failure: Duration.milliseconds(5))
    /// The longest time between two scans from the start, whatever the last one has cost.
    private static let scanPauseMax = Duration.seconds(3600)

    private var scans = List.all.map { Scan(list: $0) }
    private var lastScan = (begun: MonotonicInstant(nanoseconds: 0), cost: Duration.zero)
    /// The merchants with queued items, the next one first.
    private var turns: Deque<Merchant> = []
    private var queued: [Merchant: Deque<Item>] = [:]
    private var running: [Merchant: Int] = [:]
    package private(set) var runningCount = 0
    private var testRunningCount = 0
    /// Those of `turns` that are in test mode.
    private var testTurnCount = 0
    /// Queued and running items.
    private var known: Set<Item> = []
    private var failing: [Item: (since: MonotonicInstant, retry: MonotonicInstant)] = [:]

    let pageCount: Int
    /// A refill begins at half of this, and so has room for a page.
    private var queuedCountMax: Int { 2 * pageCount }

    package init(pageCount: Int = DueQueue.pageCount) { self.pageCount = pageCount }

    /// Looks for rows that have come due. The scans start over once the last ones are paid for, as
    /// rows fail, or are written with a time that has passed.
    ///
    /// - Parameter retriesAll: starts over in any case, and ends all backoffs.
    package mutating func beginPass(at now: MonotonicInstant, retriesAll: Bool = false) {
        for place in scans.indices { scans[place].isAtEnd = false }
        guard retriesAll || now - lastScan.begun >= min(lastScan.cost, Self.scanPauseMax) else {
            return
        }
        // A row that was not retried by the last scan is gone.
        failing = failing.filter { !retriesAll && $0.value.retry >= lastScan.begun }
        for place in scans.indices { scans[place].position = List.start }
        lastScan = (now, .zero)
    }

    /// The next page to read; nil while none is needed.
    package var nextRead: Read? {
        guard known.count < Self.knownCountMax else { return nil }
        for scan in scans {
            let low = scan.bookmarks.filter { queued[$0.key]?.count ?? 0 <= pageCount }
            if let first = low.values.min() {
                return Read(list: scan.list, after: first, isRefill: true)
            }
        }
        return scans.first { !$0.isAtEnd }.map {
            Read(list: $0.list, after: $0.position, isRefill: false)
        }
    }

    /// Queues a page, oldest first. It refills every merchant whose bookmark it reaches.
    package mutating func take(_ page: [Item], of read: Read, at now: MonotonicInstant) {
        guard let place = scans.firstIndex(where: { $0.list == read.list }) else { return }
        var scan = scans[place]
        let end = page.count < pageCount ? ListPosition.last : page[page.count - 1].position
        var reached = scan.bookmarks.filter { read.after <= $0.value && $0.value <= end }
        for (index, item) in page.enumerated() {
            let merchant = item.merchant
            let bookmark = scan.bookmarks[merchant]
            if let bookmark, reached[merchant] == nil, bookmark < item.position { continue }
            guard !known.contains(item), failing[item]?.retry ?? now <= now else { continue }
            if queued[merchant]?.count ?? 0 < queuedCountMax {
                add(item)
            } else if bookmark == nil || reached.removeValue(forKey: merchant) != nil {
                // A bookmark never goes back, or rows that fail would starve those behind them.
                let before = index == 0 ? read.after : page[index - 1].position
                scan.bookmarks[merchant] = max(before, bookmark ?? before)
            }
        }
        for merchant in reached.keys { scan.bookmarks[merchant] = end == .last ? nil : end }
        if !read.isRefill {
            (scan.position, scan.isAtEnd) = (page.last?.position ?? read.after, end == .last)
            lastScan.cost += Self.costs.row * page.count
        }
        scans[place] = scan
    }

    /// The next item to perform. Merchants take turns, and each has its share of the running items,
    /// so that slow ones do not take all places.
    package mutating func next() -> Item? {
        guard runningCount < Self.runningCountMax else { return nil }
        func share(among count: Int) -> Int { max(1, Self.runningCountMax / max(2, count)) }
        // For live work, all of test mode counts as one merchant.
        let liveShare = share(among: turns.count - max(0, testTurnCount - 1))
        let testShare = share(among: turns.count)
        let admitsTests = testRunningCount < Self.testRunningCountMax
        let place = turns.firstIndex {
            ($0.isLive || admitsTests)
                && running[$0, default: 0] < ($0.isLive ? liveShare : testShare)
        }
        guard let place else { return nil }
        let merchant = turns.remove(at: place)
        let item = queued[merchant]?.popFirst()
        if queued[merchant]?.isEmpty == false {
            turns.append(merchant)
        } else {
            queued[merchant] = nil
            if !merchant.isLive { testTurnCount -= 1 }
        }
        running[merchant, default: 0] += 1
        runningCount += 1
        if !merchant.isLive { testRunningCount += 1 }
        return item
    }

    /// Ends a running item. One that is unchanged waits a quarter of the time since it first
    /// failed.
    ///
    /// - Parameter successor: the item's row, if that is still due.
    package mutating func finish(_ item: Item, leaving successor: Item?, at now: MonotonicInstant) {
        running[item.merchant] = running[item.merchant].flatMap { $0 > 1 ? $0 - 1 : nil }
        runningCount -= 1
        if !item.merchant.isLive { testRunningCount -= 1 }
        known.remove(item)
        let since = failing.removeValue(forKey: item)?.since ?? now
        guard let successor else { return }
        guard successor.time == item.time else { return add(successor) }
        lastScan.cost += Self.costs.failure
        guard failing.count < Self.knownCountMax else { return }
        failing[successor] = (since, now + min((now - since) / 4, Self.backoffMax))
    }

    private mutating func add(_ item: Item) {
        guard known.insert(item).inserted else { return }
        if queued[item.merchant] == nil {
            turns.append(item.merchant)
            if !item.merchant.isLive { testTurnCount += 1 }
        }
        queued[item.merchant, default: []].append(item)
    }
}
