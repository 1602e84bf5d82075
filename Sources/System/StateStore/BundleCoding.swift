import Primitives

// A bundle: entries that follow each other by key, as one value of SQLite.
//
//   bundle = CRC-32C of count and heads u32 ‖ byte count of the heads u32 ‖ heads ‖ tails
//   head   = tail's count u32 ‖ key's count u24 ‖ 2 × note's count, plus 1 if open u8 ‖ note ‖ key
//            ‖ zeros up to a multiple of eight bytes
//
// Numbers are little-endian. Neighbours have nearly the same head, so a head is stored as its
// exclusive or with the one before it, or with zeros where there is none: for each eight bytes a
// mask of those that are not zero, the lowest bit first, and then these bytes.
//
// Damage in a head would reach all entries behind it, so the heads have a checksum. Tails have
// their seals. The form is stored, so it never changes.

/// An entry of a bundle, in bytes that its maker lends.
struct BundleEntry {
    let head: UnsafeRawBufferPointer
    let tail: UnsafeRawBufferPointer

    /// The first eight bytes of a head.
    struct Counts {
        let word: UInt64

        var tail: Int { Int(truncatingIfNeeded: word & 0xFFFF_FFFF) }
        var isOpen: Bool { word >> 56 & 1 == 1 }
        var keyStart: Int { 8 + Int(truncatingIfNeeded: word >> 57) }
        var keyEnd: Int { keyStart + Int(truncatingIfNeeded: word >> 32 & 0xFF_FFFF) }
        var head: Int { (keyEnd + 7) & ~7 }
    }

    var counts: Counts { Counts(word: head.word(at: 0)) }
    var note: UnsafeRawBufferPointer { head.part(8, counts.keyStart) }

    var key: UnsafeRawBufferPointer {
        let counts = counts
        return head.part(counts.keyStart, counts.keyEnd)
    }
}

/// Changes of entries, in any order. The last one of a key counts.
struct BundleChanges: ~Copyable {
    private struct Change {
        let start: Int
        let counts: BundleEntry.Counts
        let isRemoval: Bool
    }

    private var buffer = ByteBuffer()
    private var changes: [Change] = []

    var count: Int { changes.count }

    /// - Parameter tail: nil removes the entry.
    mutating func add(
        key: UnsafeRawBufferPointer, note: UnsafeRawBufferPointer = .init(start: nil, count: 0),
        isOpen: Bool = false, tail: UnsafeRawBufferPointer?
    ) throws {
        let tailCount = tail?.count ?? 0
        guard key.count < 1 << 24, note.count < 128, tailCount <= SQLRun.blobByteCountMax else {
            throw StateStoreError.outOfRange(operation: "bundle a row")
        }
        let last = UInt64(2 * note.count + (isOpen ? 1 : 0))
        let counts = BundleEntry.Counts(
            word: last << 56 | UInt64(key.count) << 32 | UInt64(tailCount))
        let start = buffer.count
        changes.append(Change(start: start, counts: counts, isRemoval: tail == nil))
        buffer.append(word: counts.word)
        buffer.append(note)
        buffer.append(key)
        buffer.append(word: 0)
        buffer.resize(to: start + counts.head)
        if let tail { buffer.append(tail) }
    }

    /// Leaves one change for each key, in their order.
    mutating func sort() {
        let bytes = buffer.bytes
        func key(_ change: Change) -> UnsafeRawBufferPointer {
            bytes.part(change.start + change.counts.keyStart, change.start + change.counts.keyEnd)
        }
        changes.sort { key($0).compare(key($1)) < 0 }
        var kept = 0
        for place in changes.indices {
            if kept > 0, key(changes[kept - 1]).compare(key(changes[place])) == 0 { kept -= 1 }
            changes[kept] = changes[place]
            kept += 1
        }
        changes.removeLast(changes.count - kept)
    }

    /// Valid until the next `add`.
    func change(at place: Int) -> (entry: BundleEntry, isRemoval: Bool) {
        let change = changes[place]
        let middle = change.start + change.counts.head
        let entry = BundleEntry(
            head: buffer.bytes.part(change.start, middle),
            tail: buffer.bytes.part(middle, middle + change.counts.tail))
        return (entry, change.isRemoval)
    }
}

/// Reads the entries of a bundle in their order.
struct BundleReader: ~Copyable {
    private var bytes = ByteBuffer()
    private var head = ByteBuffer()
    private var nextHead = 0
    private var headsEnd = 0
    private var nextTail = 0

    mutating func begin(_ bundle: UnsafeRawBufferPointer) throws {
        guard bundle.count >= 8, case let word = bundle.word(at: 0),
            case let end = 8 + Int(word >> 32), end <= bundle.count,
            CRC32C.checksum(bundle.part(4, end)) == UInt32(truncatingIfNeeded: word)
        else { throw SQLRun.damaged }
        bytes.resize(to: 0)
        bytes.append(bundle)
        head.resize(to: 0)
        (nextHead, headsEnd, nextTail) = (8, end, end)
    }

    /// Nil at the end. An entry is valid until the next call.
    mutating func next() throws -> BundleEntry? {
        guard nextHead < headsEnd else { return nil }
        let (bytes, before) = (bytes.bytes, head.bytes)
        var word = try difference(bytes) ^ (before.count == 0 ? 0 : before.word(at: 0))
        let counts = BundleEntry.Counts(word: word)
        guard counts.tail <= bytes.count - nextTail, counts.head <= 8 * headsEnd else {
            throw SQLRun.damaged
        }
        let words = head.resize(to: counts.head)
        var place = 0
        while true {
            words.storeBytes(of: word.littleEndian, toByteOffset: place, as: UInt64.self)
            place += 8
            guard place < words.count else { break }
            word = try difference(bytes)
            if place < before.count { word ^= UnsafeRawBufferPointer(words).word(at: place) }
        }
        nextTail += counts.tail
        return BundleEntry(head: head.bytes, tail: bytes.part(nextTail - counts.tail, nextTail))
    }

    @inline(__always)
    private mutating func difference(_ bytes: UnsafeRawBufferPointer) throws -> UInt64 {
        guard nextHead < headsEnd else { throw SQLRun.damaged }
        var (mask, place, word) = (bytes[nextHead], nextHead + 1, UInt64(0))
        while mask != 0 {
            guard place < headsEnd else { throw SQLRun.damaged }
            word |=
                UInt64(bytes[place]) &<< UInt64(truncatingIfNeeded: 8 * mask.trailingZeroBitCount)
            mask &= mask &- 1
            place += 1
        }
        nextHead = place
        return word
    }
}

/// Makes bundles that fill SQLite's pages.
struct BundleWriter: ~Copyable {
    /// The key of the first entry.
    private(set) var first: [UInt8] = []
    /// Whether any entry is open.
    private(set) var isOpen = false
    private var bytes = ByteBuffer()
    private var tails = ByteBuffer()
    private var previous = ByteBuffer()
    /// The bytes of SQLite's record beside the bundle and its first key.
    private let overhead: Int

    /// A page of a table holds a record of up to 4,061 bytes, and each further one 4,092 more
    /// (SQLite, "Database File Format", 1.6).
    static let pageByteCount = 4_061
    private static let overflowByteCount = 4_092

    init(overhead: Int) {
        self.overhead = overhead
        bytes.append(word: 0)
    }

    var isEmpty: Bool { previous.count == 0 }

    /// Of SQLite's record.
    var byteCount: Int { overhead + first.count + bytes.count + tails.count }

    /// The bytes that the record leaves of its pages.
    var room: Int {
        let over = byteCount - Self.pageByteCount
        return over <= 0 ? -over : Self.overflowByteCount - 1 - (over - 1) % Self.overflowByteCount
    }

    /// Whether the record wastes so little of its pages that it may end here. A change rewrites the
    /// whole bundle, so from the fourth page on a larger waste is the smaller cost.
    private var isFilled: Bool {
        let shareMax = byteCount > 3 * Self.overflowByteCount ? 8 : 64
        return !isEmpty && shareMax * room <= byteCount
    }

    /// False when the entry belongs into the next bundle: it needs a further page, and this one
    /// leaves little room. So long entries share several pages.
    mutating func add(_ entry: BundleEntry) -> Bool {
        let (head, before, start) = (entry.head, previous.bytes, bytes.count)
        let (room, isFilled) = (self.room, self.isFilled)
        let output = bytes.resize(to: start + head.count + head.count / 8)
        var (end, place) = (start, 0)
        while place < head.count {
            var rest = head.word(at: place) ^ (place < before.count ? before.word(at: place) : 0)
            var (mask, next) = (UInt8(0), end + 1)
            while rest != 0 {
                let shift = UInt64(truncatingIfNeeded: rest.trailingZeroBitCount & 56)
                mask |= 1 &<< UInt8(truncatingIfNeeded: shift &>> 3)
                output[next] = UInt8(truncatingIfNeeded: rest &>> shift)
                rest &= ~(0xFF &<< shift)
                next += 1
            }
            output[end] = mask
            end = next
            place += 8
        }
        guard !isFilled || end - start + entry.tail.count <= room else {
            bytes.resize(to: start)
            return false
        }
        bytes.resize(to: end)
        tails.append(entry.tail)
        if isEmpty { first = Array(entry.key) }
        if entry.counts.isOpen { isOpen = true }
        previous.resize(to: 0)
        previous.append(head)
        return true
    }

    /// The bundle, valid until `reset`, which has to follow.
    mutating func finish() -> UnsafeRawBufferPointer {
        let end = bytes.count
        bytes.append(tails.bytes)
        let whole = bytes.resize(to: bytes.count)
        whole.storeBytes(of: UInt32(end - 8).littleEndian, toByteOffset: 4, as: UInt32.self)
        let checksum = CRC32C.checksum(bytes.bytes.part(4, end))
        whole.storeBytes(of: checksum.littleEndian, as: UInt32.self)
        return bytes.bytes
    }

    mutating func reset() {
        bytes.resize(to: 8)
        tails.resize(to: 0)
        previous.resize(to: 0)
        isOpen = false
    }
}
