import Primitives

/// Writes groups of bits, the highest bit first, into room that has eight bytes to spare.
struct BitWriter {
    private let room: UnsafeMutableRawBufferPointer
    private var count = 0
    private var pending: UInt64 = 0
    private var pendingCount: UInt64 = 0

    init(_ room: UnsafeMutableRawBufferPointer) { self.room = room }

    /// Appends a value of 1 to 48 bits.
    @inline(__always)
    mutating func put(_ value: Int, _ width: Int) {
        precondition(count &+ 8 <= room.count)
        pending = pending &<< UInt64(truncatingIfNeeded: width) | UInt64(truncatingIfNeeded: value)
        pendingCount &+= UInt64(truncatingIfNeeded: width)
        room.baseAddress.unsafelyUnwrapped.storeBytes(
            of: (pending &<< (64 &- pendingCount)).bigEndian, toByteOffset: count, as: UInt64.self)
        count &+= Int(truncatingIfNeeded: pendingCount &>> 3)
        pendingCount &= 7
    }

    /// - Returns: the count of bytes.
    mutating func finish(fillingWithOnes: Bool) -> Int {
        let width = 8 - Int(pendingCount)
        if width < 8 { put(fillingWithOnes ? 1 << width - 1 : 0, width) }
        return count
    }
}

/// Reads the output of a `BitWriter`, and zeros beyond its end.
struct BitReader {
    private let bytes: [UInt8]
    private var next: Int
    private var pending = 0
    private var pendingCount = 0

    init(_ bytes: [UInt8], from start: Int = 0) {
        self.bytes = bytes
        next = start
    }

    /// Negative beyond the end.
    var remainingCount: Int { 8 * (bytes.count - next) + pendingCount }

    /// The next `count` bits, at most 48.
    @inline(__always)
    mutating func peek(_ count: Int) -> Int {
        while pendingCount < count {
            pending = pending &<< 8 | (next < bytes.count ? Int(bytes[next]) : 0)
            pendingCount += 8
            next += 1
        }
        return pending &>> (pendingCount - count) & (1 &<< count - 1)
    }

    @inline(__always)
    mutating func take(_ count: Int) -> Int {
        defer { pendingCount -= count }
        return peek(count)
    }
}
