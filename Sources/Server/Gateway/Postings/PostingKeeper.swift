package import Clearing
import Cluster
import Environment
package import Primitives
import StateStore

/// The leader's work on a posting log: it closes days, adds up months, and removes old lines. Each
/// step may be repeated, also by two callers at once. Loop only.
package struct PostingKeeper: Sendable {
    private let shard: ShardGateway
    private let isLive: Bool

    /// The pages of one turn or entry: a thousand lines, and 64 KB.
    private static let pageCount = 16

    package init(_ shard: ShardGateway, isLive: Bool) {
        (self.shard, self.isLive) = (shard, isLive)
    }

    package func head() async -> PostingHead? {
        PostingHead(await shard.replica.fetch(PostingLog.head(isLive: isLive, in: shard.group)))
    }

    /// The next pages in their order; nil where one cannot be read.
    package func pages(from place: PostingPlace, before end: CivilDay, count: Int) async
        -> [PostingPage]?
    {
        let earlier = PostingPlace(place.content, place.day, number: max(0, place.number - 1))
        let row = OpaqueRow(PostingPage(earlier), isLive: isLive)
        let query = AggregateQuery(
            group: shard.group, kind: row.kind, owner: row.owner,
            cursor: .before(ListPosition(created: row.created, id: earlier == place ? "" : row.id)),
            createdThrough: end.number - 1, limit: count)
        var pages: [PostingPage] = []
        for case .opaque(let found) in await shard.replica.list(query).reversed() {
            guard let page = try? PostingPage(encoded: found.bytes) else { return nil }
            pages.append(page)
        }
        return pages
    }

    /// Closes no day that has not certainly passed. False when that was not committed.
    package func close(before end: CivilDay) async -> Bool {
        guard shard.host.clusterTime.isKnown else { return false }
        let day = min(end, CivilDay(shard.clock.now(isLive: isLive)))
        if let head = await head(), head.closedBefore >= day,
            head.page.bytes.isEmpty || head.page.place.day >= end
        {
            return true
        }
        return await commit(.closed(before: day))
    }

    /// Stores the sums of all closed months; false when it has ended early.
    @discardableResult
    package func sumMonths() async -> Bool {
        while let head = await head(), case let end = head.closedBefore.firstOfMonth,
            head.summedBefore < end
        {
            guard
                let first = await pages(
                    from: PostingPlace(.lines, head.summedBefore), before: end, count: 1)
            else { return false }
            let month = first.first?.place.day.firstOfMonth
            if let month, await !sum(month) { return false }
            guard await commit(.summed(before: month?.firstOfNextMonth ?? end)) else {
                return false
            }
        }
        return true
    }

    private func sum(_ month: CivilDay) async -> Bool {
        var (sums, next) = (PostingSums(), PostingPlace?(PostingPlace(.lines, month)))
        while let place = next {
            guard !shard.hasEnded,
                let found = await pages(
                    from: place, before: month.firstOfNextMonth, count: Self.pageCount)
            else { return false }
            do { for page in found { try sums.add(page) } } catch { return false }
            next = found.last?.place.next
            await shard.budget.spend(found.count / 4, for: WorkParty("postings", isLive: isLive))
        }
        for part in sums.pages(ofMonth: month).chunks(of: Self.pageCount) {
            guard await commit(.sums(part)) else { return false }
        }
        return true
    }

    /// Leaves only the sums of the months that have ended by this time.
    package func expire(before time: Timestamp, while goesOn: () async -> Bool) async -> Bool {
        let end = CivilDay(time).firstOfMonth
        guard let head = await head(), head.since < end else { return true }
        guard await close(before: end), await sumMonths(),
            await self.head()?.summedBefore ?? .epoch >= end
        else { return false }
        while let found = await pages(
            from: PostingPlace(.lines, .epoch), before: end, count: Self.pageCount)
        {
            guard let last = found.last?.place.day else { return true }
            guard await goesOn(),
                await commit(.expired(before: last.firstOfNextMonth, found.map(\.place)))
            else { break }
        }
        return false
    }

    private func commit(_ change: PostingEvent.Change) async -> Bool {
        await shard.propose([.postings(.changed(isLive: isLive, change))])
    }
}
