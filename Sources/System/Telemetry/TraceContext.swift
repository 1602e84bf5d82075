import Primitives

/// A span's place in a trace: the header `traceparent` of W3C Trace Context.
public struct TraceContext: Hashable, Sendable {
    let high: UInt64
    let low: UInt64
    public var span: UInt64
    public var isSampled = false

    /// The trace of a payment or a request follows from its id, so every node knows it.
    public init(of id: String) {
        func hash(_ start: UInt64) -> UInt64 {
            var random = SeededRandom(
                seed: id.utf8.reduce(start) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 })
            return max(1, random.next())
        }
        (high, low) = (hash(0xCBF2_9CE4_8422_2325), hash(1))
        span = high
    }

    /// Nil for an invalid header, which is ignored (section 3.2).
    public init?(header: String) {
        let parts = header.utf8.split(
            separator: UInt8(ascii: "-"), omittingEmptySubsequences: false)
        guard parts.prefix(4).map(\.count) == [2, 32, 16, 2], let version = Self.number(parts[0]),
            version < 0xFF, version > 0 || parts.count == 4,
            let high = Self.number(parts[1].prefix(16)), let low = Self.number(parts[1].suffix(16)),
            high | low != 0,
            let span = Self.number(parts[2]), span != 0, let flags = Self.number(parts[3])
        else { return nil }
        (self.high, self.low, self.span, isSampled) = (high, low, span, flags & 1 == 1)
    }

    public var traceID: String { Self.text(high) + Self.text(low) }

    /// Made in one piece, as every answer has one.
    public var header: String {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(55)
        bytes += "00-".utf8
        Self.append(high, to: &bytes)
        Self.append(low, to: &bytes)
        bytes += "-".utf8
        Self.append(span, to: &bytes)
        bytes += (isSampled ? "-01" : "-00").utf8
        return String(decoding: bytes, as: UTF8.self)
    }

    private static let digits = Array("0123456789abcdef".utf8)

    /// Sixteen hexadecimal digits.
    public static func text(_ number: UInt64) -> String {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(16)
        append(number, to: &bytes)
        return String(decoding: bytes, as: UTF8.self)
    }

    private static func append(_ number: UInt64, to bytes: inout [UInt8]) {
        for place in 0..<16 { bytes.append(digits[Int(number >> UInt64(60 - 4 * place) & 15)]) }
    }

    private static func number(_ text: some Sequence<UInt8>) -> UInt64? {
        text.reduce(0 as UInt64?) { sum, byte in
            sum.flatMap { sum in digits.firstIndex(of: byte).map { sum << 4 | UInt64($0) } }
        }
    }
}
