import Clearing
import Primitives

/// A shard at the moment at which a reader has closed its days.
struct ClosedShard {
    let first: Slot
    let last: Slot
    let head: PostingHead

    /// The stored sums of the whole months among these days, and the lines around them.
    func stretches(_ days: Range<CivilDay>) -> [PostingStretch] {
        let start = days.lowerBound.advanced(by: -1).firstOfNextMonth
        let end = min(head.summedBefore, days.upperBound.firstOfMonth)
        let parts: [(PostingPlace.Content, Range<CivilDay>)] =
            start < end
            ? [
                (.lines, days.lowerBound..<start), (.sums, start..<end),
                (.lines, end..<days.upperBound),
            ]
            : [(.lines, days)]
        return parts.filter { !$0.1.isEmpty }.map { PostingStretch($0.0, $0.1, of: self) }
    }
}

/// A reader's position in some days of one shard.
struct PostingStretch {
    private let shard: ClosedShard
    /// Nil behind the last page.
    private var place: PostingPlace?
    private let end: CivilDay
    private let pageCount: Int
    /// A journal's lines that wait for those of other shards.
    private var lines: ArraySlice<PostingLine> = []
    /// Their latest time; nil without any.
    private(set) var latest: Timestamp?

    init(
        _ content: PostingPlace.Content, _ days: Range<CivilDay>, of shard: ClosedShard,
        pageCount: Int = PostingAsk.pageCountMax
    ) {
        (self.shard, self.pageCount) = (shard, pageCount)
        (place, end) = (PostingPlace(content, days.lowerBound), days.upperBound)
    }

    var needsPages: Bool { place != nil && lines.isEmpty }

    var question: (Slot, PostingAsk.Part)? {
        place.map { (shard.first, .pages(from: $0, before: end, count: pageCount)) }
    }

    /// Returns the pages that the shard had at its closing.
    mutating func advance(over pages: [PostingPage], keptFrom: CivilDay) throws(BooksFailure)
        -> [PostingPage]
    {
        if let place, place.content == .lines, place.day < keptFrom {
            throw .removed(before: keptFrom)
        }
        place = pages.count < pageCount ? nil : pages.last?.place.next
        return pages.filter {
            $0.place.content == .sums || $0.place.number < shard.head.page.place.number
        }
    }

    mutating func keepLines(of pages: [PostingPage], keptFrom: CivilDay) throws(BooksFailure) {
        let bytes = try advance(over: pages, keptFrom: keptFrom).flatMap(\.bytes)
        guard let found = try? PostingLine.all(in: bytes) else { throw .unreadable }
        // Not the last line's time: a correction of the clock sets times back within a day.
        (lines, latest) = (found[...], found.lazy.map(\.at).max())
    }

    mutating func takeLines(while isDue: (Timestamp) -> Bool) -> ArraySlice<PostingLine> {
        let taken = lines.prefix { isDue($0.at) }
        lines = lines.dropFirst(taken.count)
        if lines.isEmpty { latest = nil }
        return taken
    }
}
