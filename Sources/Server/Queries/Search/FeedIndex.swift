import Gateway
package import Payments
import Primitives
package import Records

/// Selects the pages of a feed that a list of events has to read. Full pages never change, so each
/// scan adds summaries of those that it has read. A value without I/O.
package struct FeedIndex: Sendable {
    /// The types and the times of a page's events, or those that a list asks for.
    package struct Summary: Hashable, Sendable {
        /// A bit for each type. Types that share a bit only cause an extra read.
        fileprivate var types: UInt128
        /// Seconds since the Unix epoch, both inclusive.
        fileprivate var from: Int64
        fileprivate var through: Int64

        fileprivate static let unknown = Summary(types: .max, from: .min, through: .max)

        /// Whether every event is earlier than all of the other's.
        package func isBefore(_ other: Summary) -> Bool { through < other.from }

        fileprivate func overlaps(_ other: Summary) -> Bool {
            types & other.types != 0 && !isBefore(other) && !other.isBefore(self)
        }
    }

    /// Keyed by the page's index divided by `chunkSize`.
    private var chunks: [UInt64: [Summary]] = [:]

    private static let chunkSize: UInt64 = 128
    package static let chunkByteCount = Int(chunkSize) * MemoryLayout<Summary>.stride
    /// Limits a step to a millisecond or two.
    private static let stepPageCountMax = 32_768

    package init() {}

    package var byteCount: Int { chunks.count * Self.chunkByteCount }

    package mutating func note(_ summary: Summary, ofFullPage page: UInt64) {
        chunks[
            page / Self.chunkSize, default: Array(repeating: .unknown, count: Int(Self.chunkSize))
        ][Int(page % Self.chunkSize)] = summary
    }

    package mutating func dropOldest() {
        if let oldest = chunks.keys.min() { chunks[oldest] = nil }
    }

    /// Takes pages from the near end of `rest`, and returns up to `countMax` that may match.
    package func take(
        from rest: inout Range<UInt64>, isUpwards: Bool, for wanted: Summary, countMax: Int
    ) -> [UInt64] {
        var pages: [UInt64] = []
        for _ in 0..<Self.stepPageCountMax {
            guard pages.count < countMax, let page = isUpwards ? rest.popFirst() : rest.popLast()
            else { break }
            let summary = chunks[page / Self.chunkSize]?[Int(page % Self.chunkSize)] ?? .unknown
            if summary.overlaps(wanted) { pages.append(page) }
            // The feed is sorted by time, so no older page can match.
            if !isUpwards, summary.isBefore(wanted) { rest = 0..<0 }
        }
        return pages
    }
}

extension FeedIndex.Summary {
    package init(_ lines: [EventLine]) {
        let times = lines.map(\.at.seconds)
        self.init(lines.map(\.type), from: times.min(), through: times.max())
    }

    package init(_ types: [EventType], from: Int64?, through: Int64?) {
        self.init(
            types: types.reduce(0) { $0 | UInt128(1) << ($1.rawValue % 128) }, from: from ?? .min,
            through: through ?? .max)
    }
}
