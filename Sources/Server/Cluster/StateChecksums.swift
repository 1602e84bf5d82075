package import Primitives
import StateStore

// Checksums of a replica's state, to compare with other members.
//
//   index      1 … 128 │ 129 … 256 │ 257 …
//   window        whole │ whole     │ under way: its entries are noted
//   started at 200:     │ (partial) │ the first that can be whole
//
// At the end of a window, every aggregate that changed in it is encoded once for its checksum: a
// merchant's books, which every entry changes, cost one encoding a window. The checksums are
// sorted, so that the order of changes, and that of the table, do not matter.
//
// CRC-32C is enough: this looks for faults, not forgeries (peers are authenticated), and a diverged
// replica differs in later windows too.

/// The checksum of one window of a shard's log.
package struct WindowChecksum: Hashable, Sendable {
    /// The window's last index.
    package let end: LogIndex
    package let checksum: UInt32

    package init(end: LogIndex, checksum: UInt32) {
        self.end = end
        self.checksum = checksum
    }
}

/// The checksums of the windows that this process has applied completely. A value.
package struct StateChecksums: Sendable {
    /// The entries of a window. Shorter windows would encode a merchant's books more often, longer
    /// ones block the loop longer at their end (some hundred rows, a few microseconds each).
    package static let windowLength: LogIndex = 128
    /// The windows that are kept: those of ten seconds, the pause between two comparisons, at 1600
    /// entries a second.
    package static let windowCountMax = 128

    /// Oldest first.
    package private(set) var recent: [WindowChecksum] = []
    /// Notes of the current window; nil where its start was not applied here.
    private var entries: ByteWriter?

    /// Starts at a state whose history is unknown.
    package init(startingAfter index: LogIndex) {
        if Self.isEnd(index) { entries = Self.writer() }
    }

    private static func writer() -> ByteWriter { ByteWriter(capacity: 2_048) }

    package static func isEnd(_ index: LogIndex) -> Bool { index % windowLength == 0 }

    /// Notes an applied entry; `verdict` is nil for entries that the machine does not see.
    package mutating func note(_ entry: LogEntry, _ verdict: ApplyVerdict?) {
        guard entries != nil else { return }
        entries!.fields(entry.index, entry.term, entry.kind.rawValue)
        switch verdict {
        case nil: entries!.fields(0)
        case .applied?: entries!.fields(1)
        case .stale(let key)?: entries!.fields(2, key.kind.rawValue, key.id)
        }
    }

    /// Ends a window after its last entry.
    ///
    /// - Parameter rows: a checksum for each aggregate that changed in it, in any order.
    package mutating func endWindow(at index: LogIndex, rows: [UInt32]) {
        precondition(Self.isEnd(index), "no window ends at \(index)")
        if var whole = entries.take() {
            for row in rows.sorted() { whole.writeFixed(row) }
            let checksum = CRC32C.checksum(whole.bytes)
            if recent.count == Self.windowCountMax { recent.removeFirst() }
            recent.append(WindowChecksum(end: index, checksum: checksum))
        }
        entries = Self.writer()
    }

    /// The checksum of the window that ends at `end`; nil without one.
    package subscript(end: LogIndex) -> UInt32? {
        // There are no gaps between windows, from the first complete one.
        guard let first = recent.first?.end, end >= first, Self.isEnd(end) else { return nil }
        let place = (end - first) / Self.windowLength
        return place < LogIndex(recent.count) ? recent[Int(place)].checksum : nil
    }
}

extension AggregateRow {
    /// CRC-32C of all fields of the row.
    package var checksum: UInt32 {
        CRC32C.checksum(payload, from: CRC32C.checksum(columns))
    }
}
