public import Primitives

/// The id of an aggregate within its shard and kind: text, compared and ordered by its bytes, as
/// the store does.
///
/// An entry names a dozen aggregates on every replica. Their names lie in the value itself, where a
/// string would be allocated.
public struct AggregateName: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// Zero beyond `count`, and where there is `long`.
    private var words: (UInt64, UInt64, UInt64, UInt64, UInt64) = (0, 0, 0, 0, 0)
    private var count = 0
    /// All bytes of a name that does not fit.
    private var long: [UInt8]?

    /// Fits a digest in hexadecimal digits, and a merchant's books.
    private static let inlineCount = 40

    public init(_ text: String) {
        appendInterpolation(text)
    }

    public init(_ stem: IdentifierStem) {
        appendInterpolation(stem)
    }

    /// Two lower-case digits for each byte.
    public init(hexadecimal bytes: [UInt8]) {
        func digit(_ value: UInt8) -> UInt8 { value + (value < 10 ? 48 : 87) }
        withUnsafeTemporaryAllocation(byteCount: 2 * bytes.count, alignment: 1) { digits in
            for (place, byte) in bytes.enumerated() {
                (digits[2 * place], digits[2 * place + 1]) = (digit(byte >> 4), digit(byte & 15))
            }
            append(UnsafeRawBufferPointer(digits))
        }
    }

    private mutating func append(_ bytes: UnsafeRawBufferPointer) {
        let start = count
        if start + bytes.count <= Self.inlineCount {
            withUnsafeMutableBytes(of: &words) {
                UnsafeMutableRawBufferPointer(rebasing: $0[start...]).copyMemory(from: bytes)
            }
        } else {
            long = withBytes { Array($0) } + bytes
            words = (0, 0, 0, 0, 0)
        }
        count += bytes.count
    }

    /// Lends the text as UTF-8.
    @inline(__always)
    func withBytes<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        if let long { return long.withUnsafeBytes(body) }
        return withUnsafeBytes(of: words) { body(UnsafeRawBufferPointer(rebasing: $0[..<count])) }
    }

    public var description: String { withBytes { String(decoding: $0, as: UTF8.self) } }

    /// Writes it as a `ByteWriter` writes text.
    public func encode(to writer: inout ByteWriter) {
        writer.fields(UInt64(count))
        withBytes { writer.writeRaw($0) }
    }

    public static func == (left: Self, right: Self) -> Bool {
        left.words == right.words && left.count == right.count && left.long == right.long
    }

    public static func < (left: Self, right: Self) -> Bool {
        if left.long == nil, right.long == nil { return left.rank < right.rank }
        return left.withBytes { first in right.withBytes { first.lexicographicallyPrecedes($0) } }
    }

    private var rank: (UInt64, UInt64, UInt64, UInt64, UInt64, Int) {
        let (a, b, c, d, e) = words
        return (a.bigEndian, b.bigEndian, c.bigEndian, d.bigEndian, e.bigEndian, count)
    }

    /// Secret for each process, so that a caller cannot choose ids that collide.
    private static let seeds: (UInt64, UInt64) = (
        UInt64(truncatingIfNeeded: 1.hashValue), UInt64(truncatingIfNeeded: 2.hashValue)
    )

    /// Folded multiplications, as in wyhash: a fifth of the time of `Hasher`.
    func shortHash(after context: UInt64) -> UInt32 {
        guard long == nil else { return UInt32(truncatingIfNeeded: hashValue ^ Int(context)) }
        func fold(_ left: UInt64, _ right: UInt64) -> UInt64 {
            let product = left.multipliedFullWidth(by: right)
            return product.high ^ product.low
        }
        let (first, second) = Self.seeds
        var state = fold(words.0 ^ first, words.1 ^ second)
        state = fold(words.2 ^ first, words.3 ^ state)
        state = fold(words.4 ^ first, context ^ state)
        return UInt32(truncatingIfNeeded: fold(state, second | 1))
    }

    public func hash(into hasher: inout Hasher) {
        withBytes { hasher.combine(bytes: $0) }
    }
}

extension AggregateName: ExpressibleByStringInterpolation, StringInterpolationProtocol {
    public init(stringLiteral text: String) { self.init(text) }
    public init(stringInterpolation name: AggregateName) { self = name }
    public init(literalCapacity: Int, interpolationCount: Int) {}

    public mutating func appendLiteral(_ text: String) { appendInterpolation(text) }

    public mutating func appendInterpolation(_ text: String) {
        guard !text.isEmpty else { return }
        var text = text
        text.withUTF8 { append(UnsafeRawBufferPointer($0)) }
    }

    public mutating func appendInterpolation(_ stem: IdentifierStem) {
        stem.withBytes { append($0) }
    }
}
