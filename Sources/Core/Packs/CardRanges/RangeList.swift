import HeapModule
import Primitives

/// Ranges as a file lists them, in any order and overlapping.
struct RangeList {
    fileprivate struct Row {
        let low: UInt64
        let high: UInt64
        /// The place of its facts, from 1.
        let facts: UInt32
        let line: UInt32
    }

    private var rows: [Row] = []
    private var facts: [RangeFacts] = []
    private var numbers: [RangeFacts: UInt32] = [:]

    /// Each may need two words, which then fill a pack. The schemes have a few million together.
    static let countMax = 8_000_000

    var count: Int { rows.count }

    mutating func add(
        _ prefixes: ClosedRange<UInt64>, _ given: RangeFacts, line: Int
    ) throws(CSVFault) {
        guard rows.count < Self.countMax else {
            throw CSVFault(
                line: line, what: "there are more than \(Self.countMax) ranges",
                remedy: "list ranges by their first and last numbers, not each prefix")
        }
        let number = numbers[given] ?? UInt32(facts.count + 1)
        if number > facts.count {
            guard facts.count < RangeTable.factsCountMax else {
                throw CSVFault(
                    line: line, what: "nearly every range has a product of its own",
                    remedy: "name the column of products, or none: --column product=")
            }
            facts.append(given)
            numbers[given] = number
        }
        rows.append(
            Row(
                low: prefixes.lowerBound, high: prefixes.upperBound, facts: number,
                line: UInt32(clamping: line)))
    }

    /// The content of a table in which each prefix has the facts of its narrowest range; of two
    /// that are equally wide, those of the one that begins later.
    /// A range that an earlier line has with other facts is a conflict, and is left out.
    mutating func flatten() -> (content: [UInt8], conflictCount: Int, firstConflict: CSVFault?) {
        var conflictCount = 0
        var first: (line: UInt32, earlier: UInt32)?
        rows.sort { ($0.low, $0.high, $0.line) < ($1.low, $1.high, $1.line) }
        var kept = 0
        for place in rows.indices {
            let row = rows[place]
            if kept == 0 || (rows[kept - 1].low, rows[kept - 1].high) != (row.low, row.high) {
                rows[kept] = row
                kept += 1
            } else if rows[kept - 1].facts != row.facts {
                conflictCount += 1
                if row.line < first?.line ?? .max { first = (row.line, rows[kept - 1].line) }
            }
        }
        rows.removeLast(rows.count - kept)
        let conflict = first.map {
            CSVFault(
                line: Int($0.line),
                what: "line \($0.earlier) has the same range, by its first "
                    + "\(RangeTable.digitCount) digits, with other facts",
                remedy: "remove one of them")
        }
        return (RangeTable.content(starts(), facts), conflictCount, conflict)
    }

    /// Sweeps over the sorted rows, with those that have begun in a heap.
    private func starts() -> [(prefix: UInt64, facts: UInt32)] {
        var starts: [(prefix: UInt64, facts: UInt32)] = []
        var begun = Heap<Row>()
        var (prefix, next): (UInt64, Int) = (0, 0)
        while prefix < RangeTable.prefixEnd {
            while next < rows.count, rows[next].low == prefix {
                begun.insert(rows[next])
                next += 1
            }
            while let narrowest = begun.min, narrowest.high < prefix { _ = begun.popMin() }
            let narrowest = begun.min
            let facts = narrowest?.facts ?? 0
            if facts != starts.last?.facts ?? 0 { starts.append((prefix, facts)) }
            prefix = min(
                narrowest.map { $0.high + 1 } ?? .max, next < rows.count ? rows[next].low : .max)
        }
        return starts
    }
}

extension RangeList.Row: Comparable {
    static func < (left: Self, right: Self) -> Bool {
        (left.high - left.low, right.low) < (right.high - right.low, left.low)
    }
}
