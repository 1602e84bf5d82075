public import Clearing
import Primitives

/// Reads the books of a period from all shards. A value without I/O: its driver calls `next`, and
/// gives the answer to each ask to `take`.
///
///     each shard: close, openings ─▶ accounts ─▶ stretches to add up ─▶ the journal's stretches
///
/// Each shard names its last slot, and the next slot leads to the next shard, so none is missed.
/// Pages stay in their shard, and only the openings have to begin again after a split.
public struct BooksReader: Sendable {
    public enum Step: Sendable {
        case ask(PostingAsk)
        /// Only for a journal: the balances at the period's start, and then its lines by time.
        case opening([AccountBalance])
        case lines([PostingLine])
        case done(ProviderBooks)
    }

    private enum Phase {
        case closing(Slot)
        /// Of the last shard so far.
        case openings(after: String?)
        case accounts(shard: Int)
        case stretches
    }

    private let period: BooksPeriod
    private let isJournal: Bool
    private var phase = Phase.closing(Slot(0)!)
    private var shards: [ClosedShard] = []
    private var links: Set<String> = []
    private var before = PostingSums()
    private var within = PostingSums()
    private var begins: CivilDay?
    /// The stretches that are still to be added up, and those that the journal merges.
    private var summed: [PostingStretch] = []
    private var merged: [PostingStretch] = []
    private var hasOpened = false
    private var splitCount = 0

    /// A shard's openings take far less time than a split.
    private static let splitCountMax = 8
    /// The pages of all shards that a journal has in memory, about 8 MB as lines.
    private static let mergedPageCount = 1024

    public init(_ period: BooksPeriod, isJournal: Bool) {
        (self.period, self.isJournal) = (period, isJournal)
    }

    public mutating func next() throws(BooksFailure) -> Step {
        if let (slot, part) = question {
            return .ask(PostingAsk(slot: slot, isLive: period.isLive, part: part))
        }
        if isJournal, !hasOpened {
            hasOpened = true
            return .opening(try books().balances)
        }
        // No shard can still bring a line from before the horizon. Equal times go by shard.
        guard let horizon = merged.compactMap(\.latest).min(),
            let slowest = merged.firstIndex(where: { $0.latest == horizon })
        else { return .done(try books()) }
        var lines: [PostingLine] = []
        for place in merged.indices {
            lines += merged[place].takeLines { ($0, place) <= (horizon, slowest) }
        }
        for line in lines { within.add(line) }
        return .lines(
            lines.indices.sorted { (lines[$0].at, $0) < (lines[$1].at, $1) }.map { lines[$0] })
    }

    private var question: (Slot, PostingAsk.Part)? {
        switch phase {
        case .closing(let slot): (slot, .close(before: period.days.upperBound))
        case .openings(let id): (shards[shards.count - 1].first, .openings(after: id))
        case .accounts(let place): (shards[place].first, .accounts(links.sorted()))
        case .stretches: (summed.last ?? merged.first(where: \.needsPages))?.question
        }
    }

    public mutating func take(_ answer: PostingAnswer) throws(BooksFailure) {
        switch (phase, answer.part) {
        case (.closing(let slot), .closed) where slot <= answer.lastSlot:
            shards.append(ClosedShard(first: slot, last: answer.lastSlot, head: answer.head))
            phase = .openings(after: nil)
        case (.openings, .openings(let sums, let names, let next)):
            guard answer.lastSlot == shards.last?.last else { return try beginAgain() }
            for sum in sums { before.add(sum) }
            links.formUnion(names)
            let further = Slot(Int(answer.lastSlot.rawValue) + 1).map(Phase.closing)
            phase = next.map { .openings(after: $0) } ?? further ?? .accounts(shard: 0)
        case (.accounts(let place), .openings(let sums, _, _)):
            for sum in sums { before.add(sum) }
            if place + 1 < shards.count { phase = .accounts(shard: place + 1) } else { try plan() }
        case (.stretches, .pages(let pages)): try take(pages, keptFrom: answer.head.keptFrom)
        default: throw .unreadable
        }
    }

    private mutating func take(_ pages: [PostingPage], keptFrom: CivilDay) throws(BooksFailure) {
        guard var stretch = summed.popLast() else {
            guard let place = merged.firstIndex(where: \.needsPages) else { throw .unreadable }
            return try merged[place].keepLines(of: pages, keptFrom: keptFrom)
        }
        for page in try stretch.advance(over: pages, keptFrom: keptFrom) {
            do {
                if period.days.contains(page.place.day) {
                    try within.add(page)
                } else {
                    try before.add(page)
                }
            } catch { throw .unreadable }
        }
        if stretch.needsPages { summed.append(stretch) }
    }

    private mutating func beginAgain() throws(BooksFailure) {
        let count = splitCount + 1
        guard count <= Self.splitCountMax else { throw .splitting }
        self = BooksReader(period, isJournal: isJournal)
        splitCount = count
    }

    private mutating func plan() throws(BooksFailure) {
        let days = period.days
        if !before.all.isEmpty { begins = shards.map(\.head.since).min() }
        if let begins, days.upperBound <= begins { throw .notItemized(before: begins) }
        let count = min(max(4, Self.mergedPageCount / shards.count), PostingAsk.pageCountMax)
        for shard in shards {
            summed += shard.stretches(min(.epoch, days.lowerBound)..<days.lowerBound)
            if isJournal {
                merged.append(PostingStretch(.lines, days, of: shard, pageCount: count))
            } else {
                summed += shard.stretches(days)
            }
        }
        phase = .stretches
    }

    private func books() throws(BooksFailure) -> ProviderBooks {
        try ProviderBooks(
            before: before, within: within,
            hasEnded: shards.allSatisfy { $0.head.closedBefore >= period.days.upperBound },
            begins: begins)
    }
}
