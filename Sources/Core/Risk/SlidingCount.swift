import Primitives

/// A count over a sliding window, in two buckets of the window's length. The older bucket counts
/// by the share of it that the window still covers.
struct SlidingCount: Hashable, Sendable {
    private var current: UInt32 = 0
    private var previous: UInt32 = 0

    static let hour: Int64 = 3600
    static let day: Int64 = 86_400
    static let week: Int64 = 7 * day
    static let month: Int64 = 30 * day

    init(_ count: Int64 = 0) { current = UInt32(clamping: count) }

    mutating func increment() { if current < .max { current += 1 } }

    /// Moves from the age `old`, at or before which everything was counted, to the age `new`.
    mutating func advance(from old: Int64, to new: Int64, window: Int64) {
        if new - old >= window {
            self = SlidingCount()
        } else if new / window != old / window {
            (previous, current) = (current, 0)
        }
    }

    func count(at age: Int64, window: Int64) -> Int64 {
        Int64(current) + (Int64(previous) * (window - age % window) + window / 2) / window
    }
}

extension SlidingCount: BinaryCodable {
    func encode(to writer: inout ByteWriter) { writer.fields(UInt64(current), UInt64(previous)) }

    init(from reader: inout ByteReader) throws(DecodingError) {
        current = try reader.readInteger(UInt32.self)
        previous = try reader.readInteger(UInt32.self)
    }
}

extension ByteReader {
    /// A signed integer within bounds that keep all arithmetic on it from overflowing.
    mutating func readBounded(_ bound: Int64 = 1 << 48) throws(DecodingError) -> Int64 {
        let (start, value) = (offset, try field(Int64.self))
        guard value >= -bound, value <= bound else { throw .invalid(what: "count", offset: start) }
        return value
    }
}
