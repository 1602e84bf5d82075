import Gateway
package import StateStore

/// Decides when the scan for one page stops.
package struct PageBudget: Sendable {
    package enum Verdict: Hashable, Sendable {
        case goOn
        case page(hasMore: Bool)
        /// The deadline is near, and an empty page would wrongly mean that nothing matches.
        case tooLate
    }

    private let limit: Int
    package private(set) var readCount = 0

    /// After this many objects, a second or two of work, a partly filled page is returned.
    package static let patience = 50_000

    package init(limit: Int) { self.limit = limit }

    package mutating func noteReading(of count: Int) { readCount += count }

    package func verdict(foundCount: Int, isAtEnd: Bool, isLate: Bool) -> Verdict {
        if foundCount > limit || isAtEnd { return .page(hasMore: foundCount > limit) }
        if foundCount > 0, isLate || readCount >= Self.patience { return .page(hasMore: true) }
        return isLate ? .tooLate : .goOn
    }
}

/// The range of a list that a scan has yet to read. A value without I/O.
package struct ListWalk: Sendable {
    private var lower: ListPosition
    private var upper: ListPosition
    /// Whether it goes from older objects to newer ones, for a page before its cursor.
    package let isUpwards: Bool

    /// - Parameters:
    ///   - from: seconds since the Unix epoch; inclusive, as is `through`.
    ///   - cursor: the object beyond which it begins.
    package init(from: Int64?, through: Int64?, cursor: ListPosition?, isUpwards: Bool = false) {
        func position(_ seconds: Int64, plus rest: Int64) -> ListPosition {
            ListPosition(created: seconds.multipliedOrSaturated(by: 1000, plus: rest), id: "")
        }
        lower = from.map { position($0, plus: 0) } ?? .first
        upper = through.map { position($0, plus: 1000) } ?? .last
        self.isUpwards = isUpwards
        if let cursor { pass(to: isUpwards ? cursor.justAbove : cursor) }
    }

    package var isAtEnd: Bool { lower >= upper }

    /// Whether all remaining objects were created before this second.
    func isBefore(_ seconds: Int64) -> Bool { upper.created / 1000 < seconds }

    /// The next stretch to read; nil after a step that only skipped. Call `pass` after the read.
    ///
    /// - Precondition: it is not at its end.
    package mutating func next(by index: SearchIndex?, _ filter: SearchFilter?)
        -> Range<ListPosition>?
    {
        guard let index, let filter else { return lower..<upper }
        let step =
            isUpwards ? index.step(from: lower, for: filter) : index.step(below: upper, for: filter)
        switch step {
        case .skip(let position):
            pass(to: position)
            return nil
        case .read(let stretch):
            pass(to: isUpwards ? stretch.lowerBound : stretch.upperBound)
            return isAtEnd ? nil : stretch.clamped(to: lower..<upper)
        }
    }

    package mutating func pass(to position: ListPosition) {
        if isUpwards { lower = max(lower, position) } else { upper = min(upper, position) }
    }
}

// Stretches include their lower end, and cursors exclude theirs. Ids have only letters, digits and
// underscores, so no row lies between a position and these two neighbours.
extension ListPosition {
    package var justAbove: ListPosition { ListPosition(created: created, id: id + "!") }

    /// The position just below. Unchanged for an empty id, which no row has.
    package var justBelow: ListPosition {
        guard let last = id.utf8.last else { return self }
        let bytes = Array(id.utf8.dropLast()) + [last - 1, 0x7F]
        return ListPosition(created: created, id: String(decoding: bytes, as: UTF8.self))
    }
}
