import Cluster
import Environment
package import Gateway
package import Payments
import Primitives
package import Records
import StateStore

/// Keeps an index for each list of a shard that is searched or filtered, in the memory of its
/// leader and for one term. Commits only mark blocks as unknown; one task reads those, a stretch at
/// a time.
package actor SearchService: SearchRole {
    private struct IndexedList {
        var index = SearchIndex()
        var searchedAt: MonotonicInstant
    }

    nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private let replica: Replica<GatewayMachine>
    private let work: WorkGuard
    private let budget: WorkBudget
    private var indexed: [SearchList: IndexedList] = [:]
    private var feeds: [MerchantMode: (index: FeedIndex, notedAt: MonotonicInstant)] = [:]
    private var feedByteCount = 0
    private var isIndexing = false
    private var isOver = false

    /// Enough for about two million payments.
    private static let byteCountMax = 128 << 20
    /// Enough for about 130 million events.
    private static let feedByteCountMax = 32 << 20
    /// Bounds the work of a sweep, which visits every list once a second.
    private static let listCountMax = 256
    /// Long enough for an unused index to survive a weekend.
    private static let idleMax = Duration.seconds(4 * 86_400)
    /// Objects per read. Payments wait some milliseconds for the same thread.
    private static let readLimit = 8 * SearchIndex.blockSize
    /// The time between sweeps, so that one read covers the changes of many payments.
    private static let interval = Duration.seconds(1)

    package init(_ shard: ShardGateway) {
        (replica, loop, work, budget) = (shard.replica, shard.loop, shard.work, shard.budget)
    }

    /// The list's index. Use it at once: the next commit makes it stale.
    func index(of list: SearchList, mayBegin: Bool) -> SearchIndex? {
        if mayBegin || indexed[list] != nil { keep(list) }
        return indexed[list]?.index
    }

    package func invoices(crediting invoice: Invoice, in shard: ShardGateway) async
        -> (found: [InvoiceID], place: CreditSearch.Place?)?
    {
        // Other searches wait for this step.
        await ListScan(shard.replica, shard, deadline: loop.now + Duration.seconds(1))
            .invoices(crediting: invoice)
    }

    package func swappedItems(of subscription: Subscription, in shard: ShardGateway) async -> [Int]?
    {
        await ListScan(shard.replica, shard, deadline: loop.now + Duration.seconds(60))
            .swappedItems(of: subscription)
    }

    func index(ofFeed owner: MerchantMode) -> FeedIndex? { feeds[owner]?.index }

    func note(_ summary: FeedIndex.Summary, ofFullPage page: UInt64, of owner: MerchantMode) {
        guard !isOver else { return }
        var index = feeds.removeValue(forKey: owner)?.index ?? FeedIndex()
        feedByteCount -= index.byteCount
        index.note(summary, ofFullPage: page)
        feedByteCount += index.byteCount
        feeds[owner] = (index, loop.now)
        guard feedByteCount > Self.feedByteCountMax,
            let leastRecent = feeds.min(by: {
                ($0.value.notedAt, $0.key.text) < ($1.value.notedAt, $1.key.text)
            })?.key
        else { return }
        feeds[leastRecent]?.index.dropOldest()
        feedByteCount -= FeedIndex.chunkByteCount
        if feeds[leastRecent]?.index.byteCount == 0 { feeds[leastRecent] = nil }
    }

    /// Follows every commit of the term, before its caller gets an answer.
    package nonisolated func committed(_ events: [ShardEvent]) {
        onLoop { if !$0.indexed.isEmpty { $0.noteChanges(in: events) } }
    }

    private func noteChanges(in events: [ShardEvent]) {
        for event in events {
            switch event {
            case .payment(let scope, _, _):
                let owner = MerchantMode(scope)
                guard isIndexed(.payment, of: owner) || isIndexed(.transaction, of: owner) else {
                    continue
                }
                noteChange(of: .payment(scope.payment, in: replica.group))
            case .recordChanged(let record, _), .recordCarried(let record):
                noteChange(of: .record(record))
            case .erased(let rows):
                for key in rows.map({ $0.key(in: replica.group) })
                where key.kind == .payment || key.kind == .customer || key.kind == .session {
                    noteChange(of: key)
                }
            case .replayed(let entries): for entry in entries { noteChanges(in: entry.events) }
            case .recordTold, .methodCreated, .keyClaimed, .keyCompleted, .clockCorrected,
                .eventsKept,
                .delivered, .cardsResealed, .testClock, .stored, .balanceAvailable, .backup,
                .idRangesSkipped, .changesKept, .postings, .removed,
                .countsInTotals, .auditPlaced, .opaque, .allChangesTold, .dueOwnersNamed,
                .answersByVersion, .split, .mentions:
                continue
            }
        }
    }

    fileprivate func add(to figures: inout SearchFigures) {
        figures.byteCount += feedByteCount
        for one in indexed.values {
            figures.byteCount += one.index.byteCount
            if !one.index.isWarm { figures.warmingCount += 1 }
        }
    }

    package nonisolated func end() {
        onLoop { ($0.isOver, $0.indexed, $0.feeds, $0.feedByteCount) = (true, [:], [:], 0) }
    }

    private func isIndexed(_ kind: AggregateKind, of owner: MerchantMode) -> Bool {
        indexed[SearchList(kind, of: owner)] != nil
    }

    private func noteChange(of key: AggregateKey) {
        // The row was just applied, so it is cached. If not, its block is unknown: drop all
        // indexes.
        guard let aggregate = replica.aggregate(key) else { return indexed.removeAll() }
        noteChange(of: aggregate)
    }

    private func noteChange(of aggregate: GatewayAggregate) {
        if let place = SearchPlace(aggregate) { noteChange(at: place) }
        // A payout's own list of transactions never changes, so only the merchant's is marked.
        for transaction in aggregate.transactions { noteChange(at: SearchPlace(transaction)) }
    }

    private func noteChange(at place: SearchPlace) {
        indexed[place.list]?.index.noteChange(at: place.position)
    }

    /// Starts to index the list, or delays the eviction of its index.
    func keep(_ list: SearchList) {
        guard !isOver else { return }
        if indexed[list] == nil, indexed.count >= Self.listCountMax {
            // Evicts the smallest index, which is the cheapest to rebuild.
            indexed[listsBySize[0]] = nil
        }
        indexed[list, default: IndexedList(searchedAt: loop.now)].searchedAt = loop.now
        guard !isIndexing else { return }
        isIndexing = true
        loop.spawn { await self.runSweeps() }
    }

    private var listsBySize: [SearchList] {
        indexed.map { ($0.value.index.byteCount, $0.key) }.sorted { $0 < $1 }.map { $0.1 }
    }

    private func runSweeps() async {
        defer { isIndexing = false }
        while !indexed.isEmpty {
            let end = loop.now + Self.interval
            var busy = listsBySize
            while !busy.isEmpty, loop.now < end {
                var unfinished: [SearchList] = []
                for list in busy where await indexStretch(of: list) { unfinished.append(list) }
                busy = unfinished
            }
            evict()
            if loop.now < end { await loop.sleep(for: max(.zero, end - loop.now)) }
        }
    }

    /// False at the end of the list's sweep.
    private func indexStretch(of list: SearchList) async -> Bool {
        // Searches read the blocks that their index lacks.
        guard let mark = work.beginUnlessHeld(.job("search index of shard", replica.group.rawValue))
        else { return false }
        defer { mark.end() }
        guard let stretch = indexed[list]?.index.begin() else { return false }
        let blocks = await replica.read(list, stretch, limit: Self.readLimit) { objects, start in
            SearchIndex.blocks(
                of: objects.map { ($0.position, SearchTerm.all(of: $0.object)) }, from: start)
        }
        guard let blocks else { return false }
        indexed[list]?.index.finish(with: blocks)
        await budget.spend(1 + blocks.count / 2, for: WorkParty("search"))
        return true
    }

    /// Drops idle indexes, and the oldest blocks of the largest one beyond the bound.
    private func evict() {
        let now = loop.now
        indexed = indexed.filter { now - $0.value.searchedAt < Self.idleMax }
        let excess = indexed.values.reduce(-Self.byteCountMax) { $0 + $1.index.byteCount }
        guard excess > 0, let largest = listsBySize.last,
            let byteCount = indexed[largest]?.index.byteCount
        else { return }
        indexed[largest]?.index.shrink(toByteCount: byteCount - excess)
    }
}

/// Metrics of the indexes of the shards that a node leads.
package struct SearchFigures: Sendable {
    package var byteCount = 0
    package var warmingCount = 0
}

extension GatewayRouter {
    package func searchFigures() async -> SearchFigures {
        var figures = SearchFigures()
        for shard in shards {
            await shard.serving.server?.services.first(SearchService.self)?.add(to: &figures)
        }
        return figures
    }
}
