import Primitives

/// Shortens a payload before it is sealed: LZ77 for a few hundred bytes that repeat their row's
/// columns, and are mostly ids and zeros. `RowPacker` writes it.
///
///     0    byte:8                   a byte
///     100  bit                      the byte 0 or 1
///     101  count-5:5  digit:6 …     characters of `digits`
///     110  place  count-3:5         a copy out of primer, columns and the payload so far; the
///                                   place has as many bits as their length has
///     1110 count-3:4                zeros
///     1111 count-1:8  byte:8 …      bytes
///
/// Ones fill the last byte. The second form has another primer, and differs in these:
///
///     101  count-4:5  bit  digit:6 …    with the bit set, their count comes first as a byte
///     110  1  distance-1:7  count-3:5   where a place has ten bits or more, 0 precedes it, or
///                                       else the copy is of bytes nearby
///
/// There a count of 34 is followed by six bits that add to it. The forms are stored, so they never
/// change.
package enum RowPacking: Sendable {
    /// From cluster version 13 on.
    case first
    /// From cluster version 25 on.
    case second

    /// Marks the number in the head of a sealed payload that is packed.
    package var mark: UInt64 { self == .first ? 0b10 << 62 : 0b11 << 62 }

    /// Nil for the number of a payload that is not packed.
    package init?(marked number: UInt64) {
        guard number >> 63 == 1 else { return nil }
        self = number & Self.second.mark == Self.second.mark ? .second : .first
    }

    private static let digits = Base62.alphabet + "-_".utf8
    /// By byte, its place in `digits`, or -1.
    static let digitValues = (0...UInt8.max).map { Int8(digits.firstIndex(of: $0) ?? -1) }
    static let nearWidth = 7

    /// Bytes that most payments have: beginnings of texts, features of risk, unset terms.
    var primer: [UInt8] { self == .first ? Self.firstPrimer : Self.secondPrimer }

    private static let firstPrimer: [UInt8] =
        Array("\u{12}req_https://www.".utf8) + [
            0, 0, 1, 0, 0, 0, 0, 0, 0, 1, 1, 3, 201, 1, 1, 201, 1, 1, 0, 1, 1, 0, 0, 0, 0, 0, 0, 0,
            0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 201, 1, 1, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 128, 0, 0, 0, 0,
            0, 0, 0, 64,
        ]

    private static let secondPrimer: [UInt8] =
        Array("\u{1}\u{12}req_https://www.http://".utf8) + [
            1, 3, 201, 1, 1, 201, 1, 1, 0, 1, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0,
            201, 1, 1, 1, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 128, 0, 0, 0, 0, 0, 0, 0, 64, 6, 0, 0, 0, 0,
            1, 64, 0, 0, 41, 0, 0, 0, 2, 0, 0, 6,
        ]

    static func width(of count: Int) -> Int { count.bitWidth - count.leadingZeroBitCount }

    /// Nil for bytes that no packer has made. The result is at most 39 times as long.
    package func unpack(_ packed: [UInt8], beside columns: [UInt8]) -> [UInt8]? {
        var text: [UInt8] = []
        text.reserveCapacity(primer.count + columns.count + 4 * packed.count)
        text += primer
        text += columns
        let (start, digits, isSecond) = (text.count, Self.digits, self == .second)
        var bits = BitReader(packed)
        while case let rest = bits.remainingCount, rest >= 0 {
            if rest < 8, bits.peek(rest) == 1 << rest - 1 { return Array(text[start...]) }
            switch bits.peek(4) {
            case 0b1000, 0b1001:
                text.append(UInt8(bits.take(4) & 1))
            case 0b1010, 0b1011:
                let count = (bits.take(8) & 31) + (isSecond ? 4 : 5)
                if isSecond, bits.take(1) == 1 { text.append(UInt8(count)) }
                for _ in 0..<count { text.append(digits[bits.take(6)]) }
            case 0b1100, 0b1101:
                _ = bits.take(3)
                let width = Self.width(of: text.count)
                let isNear = isSecond && width > Self.nearWidth + 2 && bits.take(1) == 1
                let earlier = isNear ? text.count - 1 - bits.take(Self.nearWidth) : bits.take(width)
                guard earlier < text.count else { return nil }
                var count = bits.take(5) + 3
                if isSecond, count == 34 { count += bits.take(6) }
                for place in earlier..<earlier + count { text.append(text[place]) }
            case 0b1110:
                text += repeatElement(0, count: (bits.take(8) & 15) + 3)
            case 0b1111:
                for _ in 0...(bits.take(12) & 255) { text.append(UInt8(bits.take(8))) }
            default:
                text.append(UInt8(bits.take(9)))
            }
        }
        return nil
    }
}
