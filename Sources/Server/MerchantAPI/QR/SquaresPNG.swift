/// Writes black and white squares of eight pixels as a PNG file: one byte a square and line.
struct SquaresPNG {
    /// One block of RFC 1951 with the fixed codes.
    private var deflated: [UInt8] = [0b011]
    private var bitCount = 3

    /// - Parameter rows: as many as each has squares, from 10 to 256; true is black.
    static func file(of rows: [[Bool]]) -> [UInt8] {
        var image = SquaresPNG()
        var (low, high): (UInt32, UInt32) = (1, 0)
        for row in rows {
            let line: [UInt8] = [0] + row.map { $0 ? 0 : 255 }
            for byte in line { image.put(symbol: Int(byte)) }
            for _ in 1..<8 { image.repeatLast(line.count) }
            for byte in repeatElement(line, count: 8).joined() {
                low = (low + UInt32(byte)) % 65_521
                high = (high + low) % 65_521
            }
        }
        image.put(symbol: 256)
        let side = bytes(UInt32(rows.count * 8))
        var file: [UInt8] = [0x89, 0x50, 0x4E, 0x47, 0x0D, 0x0A, 0x1A, 0x0A]
        file += chunk("IHDR", side + side + [1, 0, 0, 0, 0])
        file += chunk("IDAT", [0x78, 1] + image.deflated + bytes(high << 16 | low))
        return file + chunk("IEND", [])
    }

    /// A match whose length is its distance. Both have a code for their highest bits.
    private mutating func repeatLast(_ count: Int) {
        let (length, distance) = (count - 3, count - 1)
        var extra = Int.bitWidth - length.leadingZeroBitCount - 3
        put(symbol: 257 + 4 * extra + length >> extra)
        put(length, bits: 0..<extra)
        extra = Int.bitWidth - distance.leadingZeroBitCount - 2
        put(2 * extra + distance >> extra, bits: (0..<5).reversed())
        put(distance, bits: 0..<extra)
    }

    private mutating func put(symbol: Int) {
        switch symbol {
        case ..<144: put(symbol + 0x30, bits: (0..<8).reversed())
        case ..<256: put(symbol + 256, bits: (0..<9).reversed())
        case ..<280: put(symbol - 256, bits: (0..<7).reversed())
        default: put(symbol - 88, bits: (0..<8).reversed())
        }
    }

    private mutating func put(_ value: Int, bits: some Sequence<Int>) {
        for bit in bits {
            if bitCount % 8 == 0 { deflated.append(0) }
            deflated[bitCount / 8] |= UInt8(value >> bit & 1) << (bitCount % 8)
            bitCount += 1
        }
    }

    private static func chunk(_ name: String, _ content: [UInt8]) -> [UInt8] {
        let named = Array(name.utf8) + content
        var check = UInt32.max
        for byte in named {
            check ^= UInt32(byte)
            for _ in 0..<8 { check = check >> 1 ^ (check & 1) * 0xEDB8_8320 }
        }
        return bytes(UInt32(content.count)) + named + bytes(~check)
    }

    private static func bytes(_ value: UInt32) -> [UInt8] {
        [24, 16, 8, 0].map { UInt8(truncatingIfNeeded: value >> $0) }
    }
}
