/// A QR code of ISO/IEC 18004, in byte mode and with the error correction M.
package struct QRCode: Sendable {
    /// Rows of modules with the quiet zone around them; true is dark.
    package let rows: [[Bool]]

    /// Nil above 1,059 bytes, which is twice the longest code of Pix.
    package init?(_ text: String) {
        let bytes = Array(text.utf8)
        guard let version = QRVersion.all.first(where: { bytes.count <= $0.byteCountMax }) else {
            return nil
        }
        let modules = QRGrid(version).drawing(version.codewords(of: bytes))
        let margin = [Bool](repeating: false, count: 4)
        let band = margin.map { [Bool](repeating: $0, count: version.size + 8) }
        rows = band + modules.map { margin + $0 + margin } + band
    }

    package var svg: String {
        var path = ""
        for (y, row) in rows.enumerated() {
            for run in row.split(separator: false) {
                path += "M\(run.startIndex) \(y).5h\(run.count)"
            }
        }
        let size = rows.count
        return """
            <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 \(size) \(size)" \
            width="\(size * 8)" height="\(size * 8)" shape-rendering="crispEdges">\
            <path fill="#fff" d="M0 0h\(size)v\(size)H0z"/><path stroke="#000" d="\(path)"/></svg>
            """
    }

    package var png: [UInt8] { SquaresPNG.file(of: rows) }
}

/// One size of QR codes, with its blocks of error correction.
private struct QRVersion {
    let number: Int
    let blockCount: Int
    /// Of each block.
    let checkCount: Int

    static let all = [
        (1, 10), (1, 16), (1, 26), (2, 18), (2, 24), (4, 16), (4, 18), (4, 22), (5, 22), (5, 26),
        (5, 30), (8, 22), (9, 22), (9, 24), (10, 24), (10, 28), (11, 28), (13, 26), (14, 26),
        (16, 26), (17, 26), (17, 28), (18, 28), (20, 28), (21, 28), (23, 28),
    ].enumerated().map { QRVersion(number: $0 + 1, blockCount: $1.0, checkCount: $1.1) }

    var size: Int { 17 + 4 * number }
    var byteCountMax: Int { dataCount - lengthByteCount - 1 }
    private var lengthByteCount: Int { number < 10 ? 1 : 2 }

    /// The rows and columns of the alignment patterns.
    var alignments: [Int] {
        guard number > 1 else { return [] }
        let gaps = number / 7 + 1
        let step = (size - 14) / (2 * gaps) * 2 + 2
        return [6] + (0..<gaps).map { size - 7 - $0 * step }
    }

    private var dataCount: Int {
        let count = alignments.count
        var free = (16 * number + 128) * number + 64
        if number > 1 { free -= (25 * count - 10) * count - 55 }
        if number > 6 { free -= 36 }
        return free / 8 - blockCount * checkCount
    }

    /// Data and check bytes, with the blocks interleaved.
    func codewords(of bytes: [UInt8]) -> [UInt8] {
        let length = [UInt8(bytes.count >> 8), UInt8(bytes.count & 255)].suffix(lengthByteCount)
        // The mode and the terminator have four bits each.
        let shifted: [UInt8] = [0b0100] + Array(length) + bytes + [0]
        var data = zip(shifted, shifted.dropFirst()).map { $0 << 4 | $1 >> 4 }[...]
        data += (0..<dataCount - data.count).map { $0 % 2 == 0 ? 0xEC : 0x11 }
        let blocks = (1...blockCount).reversed().map { left in
            let block = Array(data.prefix(data.count / left))
            data.removeFirst(block.count)
            return block
        }
        return [blocks, blocks.map(checkBytes)].flatMap { parts in
            (0...parts[0].count).flatMap { place in parts.compactMap { $0.dropFirst(place).first } }
        }
    }

    /// Reed-Solomon: the remainder of the block by the product of all (x - 2^i).
    private func checkBytes(of block: [UInt8]) -> [UInt8] {
        var (divisor, root): ([UInt8], UInt8) = ([1], 1)
        for _ in 0..<checkCount {
            divisor = zip(divisor + [0], [0] + divisor).map { $0 ^ Self.product($1, root) }
            root = Self.product(root, 2)
        }
        var rest = block + [UInt8](repeating: 0, count: checkCount)
        for place in block.indices {
            let factor = rest[place]
            for term in divisor.indices {
                rest[place + term] ^= Self.product(divisor[term], factor)
            }
        }
        return rest.suffix(checkCount)
    }

    private static func product(_ first: UInt8, _ second: UInt8) -> UInt8 {
        var (sum, doubled, bits): (UInt8, UInt8, UInt8) = (0, first, second)
        while bits != 0 {
            if bits & 1 != 0 { sum ^= doubled }
            doubled = doubled < 128 ? doubled << 1 : doubled << 1 ^ 0x1D
            bits >>= 1
        }
        return sum
    }
}

/// The fixed patterns of a version; nil where data goes.
private struct QRGrid {
    private let size: Int
    private var fixed: [[Bool?]]

    init(_ version: QRVersion) {
        size = version.size
        fixed = Array(repeating: Array(repeating: nil, count: size), count: size)
        for (x, y) in [(3, 3), (size - 4, 3), (3, size - 4)] {
            drawRings([true, true, false, true, false], x, y)
        }
        for x in version.alignments {
            for y in version.alignments where fixed[y][x] == nil {
                drawRings([true, false, true], x, y)
            }
        }
        for place in 8..<size - 8 {
            fixed[6][place] = place % 2 == 0
            fixed[place][6] = place % 2 == 0
        }
        fixed[size - 8][8] = true
        guard version.number > 6 else { return }
        let bits = Self.checked(version.number, by: 0x1F25, degree: 12)
        for place in 0..<18 {
            let (near, far, isDark) = (place / 3, size - 11 + place % 3, bits >> place & 1 == 1)
            fixed[near][far] = isDark
            fixed[far][near] = isDark
        }
    }

    /// The modules under the mask that is easiest to scan.
    func drawing(_ codewords: [UInt8]) -> [[Bool]] {
        let drawings = (0..<8).map { drawing(codewords, mask: $0) }
        return zip(drawings, drawings.map(Self.penalty)).min { $0.1 < $1.1 }?.0 ?? []
    }

    private mutating func drawRings(_ rings: [Bool], _ x: Int, _ y: Int) {
        for row in max(0, y - rings.count + 1)..<min(size, y + rings.count) {
            for column in max(0, x - rings.count + 1)..<min(size, x + rings.count) {
                fixed[row][column] = rings[max(abs(row - y), abs(column - x))]
            }
        }
    }

    private func drawing(_ codewords: [UInt8], mask: Int) -> [[Bool]] {
        var modules = fixed
        let format = Self.checked(mask, by: 0x537, degree: 10) ^ 0x5412
        let down = [0, 1, 2, 3, 4, 5, 7, 8] + Array(size - 7..<size)
        let across = (1...8).map { size - $0 } + [7, 5, 4, 3, 2, 1, 0]
        for place in 0..<15 {
            modules[down[place]][8] = format >> place & 1 == 1
            modules[8][across[place]] = format >> place & 1 == 1
        }
        // Pairs of columns from the right, up and down in turn, around the timing pattern.
        var bit = 0
        for pair in 0..<size / 2 {
            let right = size - 1 - 2 * pair
            for step in 0..<2 * size {
                let x = (right > 6 ? right : right - 1) - step % 2
                let y = pair % 2 == 0 ? size - 1 - step / 2 : step / 2
                guard modules[y][x] == nil else { continue }
                let byte = bit / 8 < codewords.count ? codewords[bit / 8] : 0
                modules[y][x] = (byte << (bit % 8) >= 128) != (Self.pattern(mask, x, y) == 0)
                bit += 1
            }
        }
        return modules.map { $0.map { $0 == true } }
    }

    /// Zero where the mask inverts a module.
    private static func pattern(_ mask: Int, _ x: Int, _ y: Int) -> Int {
        let (sum, product) = (x + y, x * y)
        switch mask {
        case 0: return sum % 2
        case 1: return y % 2
        case 2: return x % 3
        case 3: return sum % 3
        case 4: return (x / 3 + y / 2) % 2
        case 5: return product % 6
        case 6: return (product + product % 3) % 2
        default: return (sum + product % 3) % 2
        }
    }

    /// Points for long runs, blocks, false finder patterns and uneven darkness.
    private static func penalty(_ rows: [[Bool]]) -> Int {
        var (points, darkCount) = (0, 0)
        for line in rows + rows.indices.map({ x in rows.map { $0[x] } }) {
            var (window, run) = (0, 0)
            for isDark in line {
                run = isDark == (window & 1 == 1) ? run + 1 : 1
                window = window << 1 & 0x7FF | (isDark ? 1 : 0)
                if run >= 5 { points += run == 5 ? 3 : 1 }
                if window == 0b101_1101_0000 || window == 0b000_0101_1101 { points += 40 }
                if isDark { darkCount += 1 }
            }
        }
        for (upper, lower) in zip(rows, rows.dropFirst()) {
            for x in 1..<rows.count where upper[x] == lower[x] && upper[x] == upper[x - 1] {
                if lower[x] == lower[x - 1] { points += 3 }
            }
        }
        // Each module was counted twice.
        let area = rows.count * rows.count
        return points + abs(darkCount - area) * 10 / area * 10
    }

    /// A value with the check bits of a BCH code behind it.
    private static func checked(_ value: Int, by generator: Int, degree: Int) -> Int {
        var rest = value
        for _ in 0..<degree { rest = rest << 1 ^ (rest >> (degree - 1)) * generator }
        return value << degree | rest
    }
}
