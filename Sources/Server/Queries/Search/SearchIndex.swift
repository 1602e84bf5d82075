import Gateway
package import StateStore

// A list in blocks of consecutive objects, each with the terms that they have.
//
//   unknown ── begin, finish ──▶ known ── an object in it changes, or is added ──▶ unknown
//
// A search reads the unknown blocks, and the known ones that have its terms; so it misses nothing,
// however far the index is. A new index is one unknown block.

/// Selects the stretches of a list that a search has to read. A value without I/O.
package struct SearchIndex: Sendable {
    package struct Block: Sendable {
        /// The block reaches from here up to the start of the one before it.
        fileprivate let start: ListPosition
        /// Sorted; nil while unknown. Each is a term, whose lowest eight bits say which eighths of
        /// the block have it. So terms of distant objects are not mistaken for one object's match.
        fileprivate let marks: [UInt32]?
    }

    package enum Step: Hashable, Sendable {
        /// Nothing before this stretch matches.
        case read(Range<ListPosition>)
        /// Nothing on the way to this position matches.
        case skip(to: ListPosition)
    }

    /// Each match costs the read of a whole block, about a millisecond.
    package static let blockSize = 32
    static let stretchBlockCountMax = 4
    /// Limits a step to a few milliseconds for ten terms.
    private static let stepBlockCountMax = 4096
    /// A sweep restarts after this many stretches, so that new changes are indexed soon.
    private static let sweepLength = 64

    /// Newest first; adjacent unknown blocks are merged. Objects below the last are not indexed.
    private var blocks = [Block(start: .first, marks: nil)]
    /// Stretches are indexed downwards from here.
    private var sweep = (position: ListPosition.last, count: 0)
    /// The stretch that is being read, and the changes during the read, which it may have missed.
    private var reading: (stretch: Range<ListPosition>, changes: Set<ListPosition>)?
    package private(set) var byteCount = Block.emptyByteCount
    /// Whether a sweep has reached the oldest block.
    package private(set) var isWarm = false

    package init() {}

    // MARK: Searching

    /// - Precondition: `upper` is not the first position.
    package func step(below upper: ListPosition, for filter: SearchFilter) -> Step {
        let first = blocks.partitionPoint { $0.start >= upper }
        let stepCount = max(1, Self.stepBlockCountMax / (1 + filter.alternatives.count / 10))
        let end = min(blocks.count, first + stepCount)
        guard first < end else { return .read(ListPosition.first..<upper) }
        guard let found = blocks[first..<end].firstIndex(where: { $0.admits(filter) }) else {
            return .skip(to: blocks[end - 1].start)
        }
        let more = blocks[(found + 1)...].prefix(Self.stretchBlockCountMax - 1)
        let last = found + more.prefix { $0.admits(filter) }.count
        return .read(blocks[last].start..<min(upper, self.end(of: found)))
    }

    /// The next step of a scan towards newer objects.
    package func step(from lower: ListPosition, for filter: SearchFilter) -> Step {
        let first = blocks.partitionPoint { $0.start > lower }
        guard first < blocks.count else { return .read(lower..<end(of: first)) }
        let newest = max(0, first + 1 - Self.stepBlockCountMax)
        guard let found = blocks[newest...first].lastIndex(where: { $0.admits(filter) }) else {
            return .skip(to: end(of: newest))
        }
        let more = blocks[..<found].suffix(Self.stretchBlockCountMax - 1).reversed()
        let last = found - more.prefix { $0.admits(filter) }.count
        return .read(max(lower, blocks[found].start)..<end(of: last))
    }

    private func end(of place: Int) -> ListPosition { place == 0 ? .last : blocks[place - 1].start }

    // MARK: Indexing

    /// Forgets the terms of the block in which an object was changed or added.
    package mutating func noteChange(at position: ListPosition) {
        if reading?.stretch.contains(position) == true { reading?.changes.insert(position) }
        let place = blocks.partitionPoint { $0.start > position }
        guard place < blocks.count, blocks[place].marks != nil else { return }
        let first = place > 0 && blocks[place - 1].marks == nil ? place - 1 : place
        let last = place + 1 < blocks.count && blocks[place + 1].marks == nil ? place + 1 : place
        replace(first...last, by: [Block(start: blocks[last].start, marks: nil)])
    }

    /// Returns the next unknown stretch and tracks its changes; nil at the end of a sweep.
    package mutating func begin() -> Range<ListPosition>? {
        if sweep.count == Self.sweepLength { sweep = (.last, 0) }
        let first = blocks.partitionPoint { $0.start >= sweep.position }
        guard let place = blocks[first...].firstIndex(where: { $0.marks == nil }) else {
            (sweep, isWarm) = ((.last, 0), true)
            return nil
        }
        let stretch = blocks[place].start..<min(sweep.position, end(of: place))
        reading = (stretch, [])
        return stretch
    }

    /// The blocks of all objects of a stretch from its newest end down to `start`, newest first.
    /// Only the newest one has room left, as new objects come there.
    package static func blocks(
        of objects: [(position: ListPosition, terms: [SearchTerm])], from start: ListPosition
    ) -> [Block] {
        stride(from: objects.count, to: objects.isEmpty ? -1 : 0, by: -blockSize).map { end in
            Block(
                start: end == objects.count ? start : objects[end - 1].position,
                objects[..<end].suffix(blockSize).map(\.terms))
        }.reversed()
    }

    /// Stores the blocks that were read since `begin`.
    package mutating func finish(with known: [Block]) {
        guard let (stretch, changes) = reading, let start = known.last?.start else { return }
        reading = nil
        sweep = (start, sweep.count + 1)
        // The unknown block may have grown meanwhile, or have been dropped.
        let place = blocks.partitionPoint { $0.start > start }
        guard place < blocks.count else { return }
        let (upper, lower) = (stretch.upperBound, blocks[place].start)
        let above = upper < end(of: place) ? [Block(start: upper, marks: nil)] : []
        let below = lower < start ? [Block(start: lower, marks: nil)] : []
        replace(place...place, by: above + known + below)
        for position in changes { noteChange(at: position) }
    }

    /// Evicts the oldest blocks permanently: searches then read their objects one by one.
    package mutating func shrink(toByteCount byteCountMax: Int) {
        while byteCount > byteCountMax, blocks.count > 1 {
            byteCount -= blocks.removeLast().byteCount
        }
    }

    private mutating func replace(_ places: ClosedRange<Int>, by new: [Block]) {
        for block in blocks[places] { byteCount -= block.byteCount }
        for block in new { byteCount += block.byteCount }
        blocks.replaceSubrange(places, with: new)
    }
}

extension SearchIndex.Block {
    /// A block's overhead: its array slot, the id of its start, and the header of `marks`.
    fileprivate static let emptyByteCount = 160

    fileprivate init(start: ListPosition, _ objects: [[SearchTerm]]) {
        var all: [UInt32] = []
        for (place, terms) in objects.enumerated() {
            let eighth: UInt32 = 1 << (place * 8 / SearchIndex.blockSize)
            for term in terms { all.append(term.bits | eighth) }
        }
        all.sort()
        var count = 0
        for place in all.indices {
            if count > 0, all[count - 1] >> 8 == all[place] >> 8 {
                all[count - 1] |= all[place]
            } else {
                all[count] = all[place]
                count += 1
            }
        }
        // A copy has no spare capacity.
        self.init(start: start, marks: all[..<count].map { $0 })
    }

    fileprivate var byteCount: Int { Self.emptyByteCount + 4 * (marks?.count ?? 0) }

    fileprivate func admits(_ filter: SearchFilter) -> Bool {
        guard let marks else { return true }
        func eighths(with term: SearchTerm) -> UInt32 {
            let place = marks.partitionPoint { $0 < term.bits }
            let isThere = place < marks.count && marks[place] & ~0xFF == term.bits
            return isThere ? marks[place] & 0xFF : 0
        }
        if filter.alternatives.contains(where: { eighths(with: $0) != 0 }) { return true }
        var common: UInt32 = 0xFF
        for term in filter.terms {
            let found = eighths(with: term)
            if !filter.needsAll, found != 0 { return true }
            common &= found
            if filter.needsAll, common == 0 { return false }
        }
        return filter.needsAll
    }
}

extension Array {
    /// Binary search: the index of the first element for which `isBefore` is false.
    fileprivate func partitionPoint(_ isBefore: (Element) -> Bool) -> Int {
        var (low, high) = (0, count)
        while low < high {
            let middle = (low + high) / 2
            if isBefore(self[middle]) { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
