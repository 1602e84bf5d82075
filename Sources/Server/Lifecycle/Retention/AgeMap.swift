package import Primitives
package import StateStore

/// For each stretch of a kind's ids, the time until which none of its rows can outlive a period.
/// A pass reads only the other stretches. A value.
///
/// A row's last use never moves back, so only a new row can make a stretch due earlier.
package struct AgeMap: Sendable {
    package struct Stretch: Hashable, Sendable {
        /// Nil for the last stretch, which has no end.
        package let last: AggregateName?
        package var due: Timestamp

        package init(through last: AggregateName?, due: Timestamp) {
            (self.last, self.due) = (last, due)
        }
    }

    /// The position of a stretch, until the map gains or loses one.
    package struct Place: Sendable {
        fileprivate let block: Int
        fileprivate let index: Int

        package static let first = Place(block: 0, index: 0)
        package var beginsBlock: Bool { index == 0 }
    }

    /// The rows of a stretch. The map takes about a byte for each row, and a row that is due has
    /// so many read.
    package static let rowCount = 64
    /// A block is moved or skipped in some microseconds. A shard may have millions of stretches.
    package static let blockCount = 1024
    package static let always = Timestamp(milliseconds: .min)
    package static let never = Timestamp(milliseconds: .max)

    /// The stretches in the order of their ids. No block is empty.
    private var blocks = [[Stretch(through: nil, due: always)]]
    private let blockCount: Int

    package init(blockCount: Int = AgeMap.blockCount) { self.blockCount = max(1, blockCount) }

    /// Nil behind the last stretch.
    package subscript(place: Place) -> Stretch? {
        place.block < blocks.count ? blocks[place.block][place.index] : nil
    }

    package func place(after place: Place) -> Place { settled(place.block, place.index + 1) }

    private func settled(_ block: Int, _ index: Int) -> Place {
        index < blocks[block].count
            ? Place(block: block, index: index) : Place(block: block + 1, index: 0)
    }

    package mutating func note(_ name: AggregateName, due: Timestamp) {
        let block = Self.first(of: blocks, reaching: name) { $0[$0.count - 1].last }
        let index = Self.first(of: blocks[block], reaching: name) { $0.last }
        blocks[block][index].due = min(blocks[block][index].due, due)
    }

    private static func first<Part>(
        of parts: [Part], reaching name: AggregateName, end: (Part) -> AggregateName?
    ) -> Int {
        var (low, high) = (0, parts.count - 1)
        while low < high {
            let middle = (low + high) / 2
            let isBehind = end(parts[middle]).map { $0 < name } ?? false
            if isBehind { low = middle + 1 } else { high = middle }
        }
        return low
    }

    /// Forgets the time of a stretch that is about to be read. Notes from now on are kept.
    package mutating func beginReading(at place: Place) {
        blocks[place.block][place.index].due = Self.never
    }

    /// Makes a stretch of the first rows that were read. Returns the place of the rest.
    package mutating func split(at place: Place, through last: AggregateName, due: Timestamp)
        -> Place
    {
        let (block, index) = (place.block, place.index)
        let part = Stretch(through: last, due: min(due, blocks[block][index].due))
        blocks[block].insert(part, at: index)
        guard blocks[block].count > blockCount else { return self.place(after: place) }
        let half = blocks[block].count / 2
        blocks.insert(Array(blocks[block][half...]), at: block + 1)
        blocks[block] = Array(blocks[block][..<half])
        return index < half ? settled(block, index + 1) : settled(block + 1, index - half + 1)
    }

    /// Returns the place of the next stretch.
    ///
    /// - Parameter due: of the rows since the last split; nil without any.
    package mutating func endReading(at place: Place, due: Timestamp?) -> Place {
        let (block, index) = (place.block, place.index)
        let old = blocks[block][index]
        guard due == nil, old.due == Self.never, old.last != nil else {
            blocks[block][index].due = min(old.due, due ?? Self.never)
            return self.place(after: place)
        }
        // An empty stretch joins the next one.
        blocks[block].remove(at: index)
        guard blocks[block].isEmpty else { return settled(block, index) }
        blocks.remove(at: block)
        return place
    }
}
