import Glibc
import Primitives

/// Bytes that are written again and again, and lent to SQLite and to coders without a copy.
struct ByteBuffer: ~Copyable {
    private var start = UnsafeMutableRawPointer.allocate(byteCount: 256, alignment: 8)
    private var capacity = 256
    private(set) var count = 0

    deinit { start.deallocate() }

    /// Valid until the next change.
    var bytes: UnsafeRawBufferPointer { UnsafeRawBufferPointer(start: start, count: count) }

    var array: [UInt8] { Array(bytes) }

    /// Sets the count. Bytes beyond the former count have no values yet.
    ///
    /// - Returns: all bytes, valid until the next change.
    @inline(__always) @discardableResult
    mutating func resize(to count: Int) -> UnsafeMutableRawBufferPointer {
        if count > capacity { grow(to: 2 * count) }
        self.count = count
        return UnsafeMutableRawBufferPointer(start: start, count: count)
    }

    private mutating func grow(to capacity: Int) {
        let larger = UnsafeMutableRawPointer.allocate(byteCount: capacity, alignment: 8)
        larger.copyMemory(from: start, byteCount: count)
        start.deallocate()
        start = larger
        self.capacity = capacity
    }

    /// - Parameter other: no part of this buffer.
    @inline(__always)
    mutating func append(_ other: UnsafeRawBufferPointer) {
        guard let source = other.baseAddress else { return }
        resize(to: count + other.count)
        (start + count - other.count).copyMemory(from: source, byteCount: other.count)
    }

    mutating func append(_ other: [UInt8]) { other.withUnsafeBytes { append($0) } }

    /// Little-endian.
    @inline(__always)
    mutating func append(word: UInt64) {
        resize(to: count + 8)
        start.storeBytes(of: word.littleEndian, toByteOffset: count - 8, as: UInt64.self)
    }

    mutating func append(varint: UInt64) {
        var (place, rest) = (count, varint)
        let bytes = resize(to: place + 10)
        while rest >= 0x80 {
            bytes[place] = UInt8(truncatingIfNeeded: rest) | 0x80
            rest >>= 7
            place += 1
        }
        bytes[place] = UInt8(rest)
        count = place + 1
    }
}

extension UnsafeRawBufferPointer {
    /// Traps outside the bytes, also in an optimized build.
    @inline(__always)
    func part(_ start: Int, _ end: Int) -> UnsafeRawBufferPointer {
        precondition(0 <= start && start <= end && end <= count)
        return UnsafeRawBufferPointer(start: baseAddress?.advanced(by: start), count: end - start)
    }

    /// Eight bytes, little-endian.
    @inline(__always)
    func word(at place: Int) -> UInt64 {
        part(place, place + 8).baseAddress!.loadUnaligned(as: UInt64.self).littleEndian
    }

    /// Negative when these bytes come first, and 0 when both are the same.
    @inline(__always)
    func compare(_ other: UnsafeRawBufferPointer) -> Int {
        let shared = Swift.min(count, other.count)
        let order = shared == 0 ? 0 : Int(memcmp(baseAddress!, other.baseAddress!, shared))
        return order == 0 ? count - other.count : order
    }

    func varint(at place: inout Int) throws -> UInt64 {
        var (value, shift): (UInt64, UInt64) = (0, 0)
        while place < count, shift < 64 {
            let byte = self[place]
            place += 1
            value |= UInt64(byte & 0x7F) << shift
            if byte < 0x80 { return value }
            shift += 7
        }
        throw SQLRun.damaged
    }
}
