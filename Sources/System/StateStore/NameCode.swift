import Primitives

/// Shortens ids and keeps their order: about six bits for a letter or digit, and four in a run of
/// hexadecimal digits. The codes are stored, so they never change.
///
/// The symbols are the end and the 256 bytes, in this order. They are halved by weight again and
/// again, and each halving gives a bit. The end is all zeros, and is left out.
struct NameCode: Sendable {
    /// By symbol, its code at the top of `width` bits; behind them one that no code reaches.
    private var starts: [Int] = []
    private var lengths: [Int] = []
    /// By the first eight bits, the least symbol that they may begin.
    private var firsts: [Int] = []

    /// More than the longest code.
    private static let width = 32
    private static let general = NameCode(favoring: Base62.alphabet)
    private static let hexadecimal = NameCode(favoring: Array("0123456789abcdef".utf8))
    /// A random id of base 62 rarely has so many hexadecimal digits in a row.
    private static let runMin = 4

    private init(favoring favored: [UInt8]) {
        var weights = [Int](repeating: 1, count: 257)
        for byte in Base62.alphabet + "-:_".utf8 { weights[Int(byte) + 1] = 64 }
        for byte in favored { weights[Int(byte) + 1] = 16_384 }
        assign(weights[...], code: 0, length: 0)
        starts.append(1 << Self.width)
        var symbol = 0
        for bits in 0..<256 {
            while starts[symbol + 1] <= bits << (Self.width - 8) { symbol += 1 }
            firsts.append(symbol)
        }
    }

    private mutating func assign(_ weights: ArraySlice<Int>, code: Int, length: Int) {
        guard weights.count > 1 else {
            starts.append(code << (Self.width - length))
            return lengths.append(length)
        }
        let total = weights.reduce(0, +)
        var (middle, sum) = (weights.startIndex + 1, weights[weights.startIndex])
        while 2 * sum + weights[middle] < total {
            sum += weights[middle]
            middle += 1
        }
        assign(weights[..<middle], code: 2 * code, length: length + 1)
        assign(weights[middle...], code: 2 * code + 1, length: length + 1)
    }

    private static func run(_ run: Int, after byte: UInt8) -> Int {
        byte &- 48 < 10 || byte &- 97 < 6 ? run + 1 : 0
    }

    /// By byte, 64 times its code plus the code's length: the general ones, then the hexadecimal.
    private static let codes: [Int] = [general, hexadecimal].flatMap { code in
        (1...256).map { (code.starts[$0] >> (width - code.lengths[$0])) << 6 | code.lengths[$0] }
    }

    /// Appends the code of a name.
    static func encode(_ name: AggregateName, to key: inout ByteBuffer) {
        let (start, codes) = (key.count, codes)
        name.withBytes { bytes in
            let room = key.resize(to: start + width / 8 * bytes.count + 8)
            var bits = BitWriter(UnsafeMutableRawBufferPointer(rebasing: room[start...]))
            var count = 0
            for byte in bytes {
                let code = codes[(count < runMin ? 0 : 256) + Int(byte)]
                bits.put(code >> 6, code & 63)
                count = run(count, after: byte)
            }
            var end = start + bits.finish(fillingWithOnes: false)
            while end > start, room[end - 1] == 0 { end -= 1 }
            key.resize(to: end)
        }
    }

    static func encode(_ name: AggregateName, behind prefix: [UInt8]) -> [UInt8] {
        var key = ByteBuffer()
        key.append(prefix)
        encode(name, to: &key)
        return key.array
    }

    static func decode(_ key: [UInt8], from start: Int) -> [UInt8] {
        var bits = BitReader(key, from: start)
        let (general, hexadecimal) = (general, hexadecimal)
        var (name, count): ([UInt8], Int) = ([], 0)
        name.reserveCapacity(2 * key.count)
        while let byte = count < runMin ? general.take(&bits) : hexadecimal.take(&bits) {
            name.append(byte)
            count = run(count, after: byte)
        }
        return name
    }

    private func take(_ bits: inout BitReader) -> UInt8? {
        let next = bits.peek(Self.width)
        var symbol = firsts[next &>> (Self.width - 8)]
        while starts[symbol + 1] <= next { symbol += 1 }
        _ = bits.take(lengths[symbol])
        return symbol == 0 ? nil : UInt8(symbol - 1)
    }
}
