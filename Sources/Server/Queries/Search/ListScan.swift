package import Cluster
import Environment
package import Gateway
import Payments
package import Primitives
import Records
import StateStore

/// Scans a list for a request's matches, however old they are. Indexes let it skip most objects.
/// While an index is being built, the scan of a very long list may time out; a retry gets further.
package struct ListScan {
    typealias Page<Match> = (matches: [Match], hasMore: Bool)
    typealias NumberedLine = (number: UInt64, line: EventLine)

    let replica: Replica<GatewayMachine>
    /// Nil until the leader has begun its term.
    let gateway: ShardGateway?
    let deadline: MonotonicInstant

    /// Objects per read. It is small, because payments wait for the same thread.
    private static let readLimit = SearchIndex.stretchBlockCountMax * SearchIndex.blockSize
    /// Feed pages per read.
    private static let feedReadLimit = 16
    /// The cost of reading a feed page, in objects.
    private static let feedPageWeight = 8
    /// The time reserved for sending the answer to the caller.
    private static let margin = Duration.seconds(1)

    package init(
        _ replica: Replica<GatewayMachine>, _ gateway: ShardGateway?, deadline: MonotonicInstant
    ) {
        (self.replica, self.gateway, self.deadline) = (replica, gateway, deadline)
    }

    private var loop: any NodeLoop { replica.host.loop }
    var indexes: SearchService? { gateway?.services.first(SearchService.self) }

    /// Up to `limit` matches, newest first; nil when there was no time to find any.
    ///
    /// - Parameters:
    ///   - known: matches that come before those of the walk.
    ///   - filter: the terms that every match has.
    ///   - older: a narrower filter for the objects that were created before a second.
    ///   - needsRelated: whether payments come with the texts of their customers and sessions.
    func page<Match: Sendable>(
        of list: SearchList, _ walk: ListWalk, limit: Int, known: [Match] = [],
        filter wide: SearchFilter?, older: (before: Int64, filter: SearchFilter)? = nil,
        needsRelated: Bool = false, matches: @escaping @Sendable (ListedObject) -> [Match]
    ) async -> Page<Match>? {
        var (walk, found, budget) = (walk, known, PageBudget(limit: limit))
        while true {
            switch verdict(of: budget, foundCount: found.count, isAtEnd: walk.isAtEnd) {
            case .goOn: break
            case .tooLate: return nil
            case .page(let hasMore):
                let shown = Array(found.prefix(limit))
                return (walk.isUpwards ? shown.reversed() : shown, hasMore)
            }
            // A page that the first read fills needs no index.
            let isFirst = budget.readCount == 0
            let filter = older.flatMap { walk.isBefore($0.before) ? $0.filter : nil } ?? wide
            let service = filter == nil ? nil : indexes
            let next = walk.next(by: await service?.index(of: list, mayBegin: !isFirst), filter)
            guard let stretch = next else {
                await loop.sleep(for: .zero)
                continue
            }
            let begun = loop.now
            let part = await read(
                list, stretch, limit: isFirst && filter == nil ? limit + 1 : Self.readLimit,
                isUpwards: walk.isUpwards, needsRelated: needsRelated, matches)
            guard let (matching, count, end) = part else { return nil }
            found += matching
            budget.noteReading(of: count)
            walk.pass(to: end)
            await pause(budget, since: begun)
        }
    }

    /// The next part of a background scan, which ends with `enough` matches or at the deadline. It
    /// always gets further, also without a match.
    ///
    /// - Returns: the matches, and the cursor of the rest if there is any; nil when the node stops.
    func part<Match: Sendable>(
        of list: SearchList, _ walk: ListWalk, enough: Int, filter: SearchFilter?,
        matches: @escaping @Sendable (ListedObject) -> [Match]
    ) async -> (matches: [Match], cursor: ListPosition?)? {
        var (walk, found, hasRead) = (walk, [Match](), false)
        while !walk.isAtEnd {
            let begun = loop.now
            let index = await indexes?.index(of: list, mayBegin: hasRead)
            if let stretch = walk.next(by: index, filter) {
                let part = await read(
                    list, stretch, limit: Self.readLimit, isUpwards: walk.isUpwards,
                    needsRelated: false, matches)
                guard let (matching, _, end) = part else { return nil }
                found += matching
                hasRead = true
                walk.pass(to: end)
                if walk.isAtEnd { break }
                if found.count >= enough || loop.now >= deadline { return (found, end) }
            }
            await loop.sleep(for: (loop.now - begun) / 2)
        }
        return (found, nil)
    }

    private func read<Match: Sendable>(
        _ list: SearchList, _ stretch: Range<ListPosition>, limit: Int, isUpwards: Bool,
        needsRelated: Bool, _ matches: @escaping @Sendable (ListedObject) -> [Match]
    ) async -> (matching: [Match], readCount: Int, end: ListPosition)? {
        guard needsRelated else {
            return await replica.read(list, stretch, limit: limit, isUpwards: isUpwards) {
                objects, end in (objects.flatMap { matches($0.object) }, objects.count, end)
            }
        }
        let part = await replica.read(list, stretch, limit: limit, isUpwards: isUpwards) {
            objects, end in (objects.map(\.object), end)
        }
        guard let (objects, end) = part else { return nil }
        return await ListedObject.relating(objects, in: replica) {
            ($0.flatMap(matches), $0.count, end)
        }
    }

    /// A page of the lines of events.
    func lines(_ page: EventPage, of owner: MerchantMode) async -> Page<NumberedLine>? {
        let newest = await replica.feed(owner)
        let (numbers, isUpwards) = page.numbers(below: newest.next)
        guard let first = numbers.first, let last = numbers.last else { return ([], false) }
        var rest = FeedPage.index(of: first)..<FeedPage.index(of: last) + 1
        let wanted = FeedIndex.Summary(
            page.wantedTypes, from: page.createdFrom, through: page.createdThrough)
        var (found, budget) = ([NumberedLine](), PageBudget(limit: page.limit))
        while true {
            switch verdict(of: budget, foundCount: found.count, isAtEnd: rest.isEmpty) {
            case .goOn: break
            case .tooLate: return nil
            case .page(let hasMore):
                let shown = Array(found.prefix(page.limit))
                return (isUpwards ? shown.reversed() : shown, hasMore)
            }
            // Most lists end within two pages, and need no index.
            let isLong = budget.readCount >= 2 * Self.feedPageWeight
            let pages = (await indexes?.index(ofFeed: owner) ?? FeedIndex()).take(
                from: &rest, isUpwards: isUpwards, for: wanted,
                countMax: isLong ? Self.feedReadLimit : 1)
            let begun = loop.now
            guard let parts = await read(pages, of: owner, newest, page, numbers) else {
                return nil
            }
            for part in parts {
                found += isUpwards ? part.matches : part.matches.reversed()
                if isLong, part.isFull {
                    await indexes?.note(part.summary, ofFullPage: part.index, of: owner)
                }
                if !isUpwards, part.summary.isBefore(wanted) { rest = 0..<0 }
            }
            // A missing page has expired, and so have all older ones.
            if parts.count < pages.count { rest = 0..<0 }
            budget.noteReading(of: parts.count * Self.feedPageWeight)
            await pause(budget, since: begun)
        }
    }

    private struct FeedPart: Sendable {
        let index: UInt64
        let isFull: Bool
        let summary: FeedIndex.Summary
        /// The oldest first.
        let matches: [NumberedLine]
    }

    /// Reads the pages up to the first expired one; nil when the node stops.
    private func read(
        _ pages: [UInt64], of owner: MerchantMode, _ newest: FeedPage, _ page: EventPage,
        _ numbers: Range<UInt64>
    ) async -> [FeedPart]? {
        let keys = pages.map { AggregateKey.feedPage(owner, $0, in: replica.group) }
        let types = Set(page.wantedTypes)
        let times = (from: page.createdFrom ?? .min, through: page.createdThrough ?? .max)
        return await replica.read(keys) { stored in
            var parts: [FeedPart] = []
            for (index, key) in zip(pages, keys) {
                var part = index == FeedPage.index(of: newest.first) ? newest : nil
                if case .feed(let full)? = stored[key] { part = full }
                guard let part, let lines = try? part.lines() else { break }
                let matches = zip(part.first..., lines).filter { number, line in
                    numbers.contains(number) && types.contains(line.type)
                        && line.at.seconds >= times.from && line.at.seconds <= times.through
                }
                parts.append(
                    FeedPart(
                        index: index, isFull: part.isFull, summary: FeedIndex.Summary(lines),
                        matches: matches.map { (number: $0.0, line: $0.1) }))
            }
            return parts
        }
    }

    private func verdict(of budget: PageBudget, foundCount: Int, isAtEnd: Bool)
        -> PageBudget.Verdict
    {
        let isLate = budget.readCount > 0 && loop.now + Self.margin >= deadline
        return budget.verdict(foundCount: foundCount, isAtEnd: isAtEnd, isLate: isLate)
    }

    /// Pauses a long scan for a third of its time, so that payments are not delayed.
    private func pause(_ budget: PageBudget, since begun: MonotonicInstant) async {
        guard budget.readCount >= PageBudget.patience else { return }
        await loop.sleep(for: (loop.now - begun) / 2)
    }
}

extension EventPage {
    /// The numbers of the events beyond the cursor. `next` is the feed's next number.
    fileprivate func numbers(below next: UInt64) -> (Range<UInt64>, isUpwards: Bool) {
        switch cursor {
        case nil: (1..<next, false)
        case .after(let number): (1..<(number <= next ? max(1, number) : 1), false)
        case .before(let number): ((number < next ? number + 1 : next)..<next, true)
        }
    }

    /// The requested types, with wildcards such as `charge.*` expanded.
    fileprivate var wantedTypes: [EventType] {
        EventType.allCases.filter { type in
            types.isEmpty
                || types.contains {
                    $0.hasSuffix("*") ? type.name.hasPrefix($0.dropLast()) : $0 == type.name
                }
        }
    }
}
