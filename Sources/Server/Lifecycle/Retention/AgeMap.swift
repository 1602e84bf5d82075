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

    /// The rows of a stretch. The map takes about a byte for each row, and a row that is due has
    /// so many read.
    package static let rowCount = 64
    package static let always = Timestamp(milliseconds: .min)
    package static let never = Timestamp(milliseconds: .max)

    /// In the order of their ids.
    package private(set) var stretches = [Stretch(through: nil, due: always)]

    package init() {}

    package mutating func note(_ name: AggregateName, due: Timestamp) {
        var (low, high) = (0, stretches.count - 1)
        while low < high {
            let middle = (low + high) / 2
            let isBehind = stretches[middle].last.map { $0 < name } ?? false
            if isBehind { low = middle + 1 } else { high = middle }
        }
        stretches[low].due = min(stretches[low].due, due)
    }

    /// Forgets the time of a stretch that is about to be read. Notes from now on are kept.
    package mutating func beginReading(at place: Int) { stretches[place].due = Self.never }

    /// Replaces a stretch by the parts that were read, which end where it does. Returns the place
    /// of the next one.
    package mutating func endReading(at place: Int, as parts: [Stretch]) -> Int {
        let old = stretches[place]
        // An empty stretch joins the next one.
        let isGone = old.last != nil && old.due == Self.never && parts.isEmpty
        var new = parts.map { Stretch(through: $0.last, due: min($0.due, old.due)) }
        if !isGone {
            let end = new.popLast()?.due ?? old.due
            new.append(Stretch(through: old.last, due: end))
        }
        stretches.replaceSubrange(place...place, with: new)
        return place + new.count
    }
}
