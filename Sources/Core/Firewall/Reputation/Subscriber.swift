public import Primitives

/// An IPv4 address, or the 64 bits of IPv6 within which a subscriber can choose any address.
public struct Subscriber: Hashable, Sendable {
    /// The first byte is the highest.
    private var bits: UInt64
    private let isIPv6: Bool

    /// - Parameter bytes: four, or sixteen.
    public init(_ bytes: [UInt8]) {
        isIPv6 = bytes.count > 4
        bits = (0..<8).reduce(0) { $0 << 8 | UInt64($1 < bytes.count ? bytes[$1] : 0) }
    }

    /// Its first address.
    public var bytes: [UInt8] {
        (0..<(isIPv6 ? 16 : 4)).map {
            $0 < 8 ? UInt8(truncatingIfNeeded: bits >> (56 - 8 * $0)) : 0
        }
    }

    /// The start of its range of that length.
    func prefix(_ bitCount: Int) -> Subscriber {
        var start = self
        start.bits &= ~(UInt64.max >> bitCount)
        return start
    }
}

extension Subscriber: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(isIPv6, bits.byteSwapped) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        isIPv6 = try reader.field()
        bits = try reader.field(UInt64.self).byteSwapped
    }
}

/// Ranges that another system has banned. A look-up takes one step for each length in use.
public struct ListedRanges: Sendable {
    /// The ends of the bans, by the length of their ranges.
    private var ends: [Int: [Subscriber: Timestamp]] = [:]

    public init() {}

    public var count: Int { ends.values.reduce(0) { $0 + $1.count } }

    public mutating func add(_ start: Subscriber, bitCount: Int, until end: Timestamp) {
        let (length, start) = (min(bitCount, 64), start.prefix(bitCount))
        let latest = max(end, ends[length]?[start] ?? end)
        ends[length, default: [:]][start] = latest
    }

    /// The latest end among the ranges that contain a subscriber.
    public func end(of subscriber: Subscriber) -> Timestamp? {
        ends.compactMap { length, ranges in ranges[subscriber.prefix(length)] }.max()
    }
}
