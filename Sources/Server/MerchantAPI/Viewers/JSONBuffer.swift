/// The bytes of a JSON text while it is written.
///
/// They overwrite blanks that are already there, so that the array seldom grows, and indentation
/// needs no writing.
struct JSONBuffer {
    private static var blank: UInt8 { UInt8(ascii: " ") }

    /// Blanks from `count` on. A payment takes about 1,400.
    private var bytes = [UInt8](repeating: blank, count: 2000)
    private var count = 0

    mutating func finish() -> [UInt8] {
        bytes.removeLast(bytes.count - count)
        return bytes
    }

    mutating func append(_ byte: UInt8) {
        makeRoom(for: 1)
        bytes[count] = byte
        count += 1
    }

    mutating func skipBlanks(_ blankCount: Int) {
        makeRoom(for: blankCount)
        count += blankCount
    }

    mutating func newLine(indentation: Int) {
        append(UInt8(ascii: "\n"))
        skipBlanks(indentation)
    }

    mutating func append(word: StaticString) {
        word.withUTF8Buffer { append($0) }
    }

    mutating func append(decimal integer: Int64) {
        if integer < 0 { append(UInt8(ascii: "-")) }
        let start = count
        var rest = integer.magnitude
        repeat {
            append(UInt8(ascii: "0") + UInt8(rest % 10))
            rest /= 10
        } while rest > 0
        for offset in 0..<(count - start) / 2 { bytes.swapAt(start + offset, count - 1 - offset) }
    }

    mutating func append(quoting text: String) {
        append(UInt8(ascii: "\""))
        var text = text
        text.withUTF8 { utf8 in
            if utf8.allSatisfy(Self.isPlain) { append(utf8) } else { append(escaping: utf8) }
        }
        append(UInt8(ascii: "\""))
    }

    private mutating func append(_ piece: UnsafeBufferPointer<UInt8>) {
        makeRoom(for: piece.count)
        let start = count
        // Proof: the array has room for the piece from `start` on.
        bytes.withUnsafeMutableBytes { all in
            UnsafeMutableRawBufferPointer(rebasing: all[start...])
                .copyMemory(from: UnsafeRawBufferPointer(piece))
        }
        count += piece.count
    }

    private mutating func makeRoom(for addedCount: Int) {
        if addedCount > bytes.count - count { grow(by: addedCount) }
    }

    @inline(never)
    private mutating func grow(by addedCount: Int) {
        // An unoptimized build would copy any other sequence byte by byte.
        bytes += [UInt8](repeating: Self.blank, count: max(addedCount, bytes.count))
    }

    /// Whether a byte needs no escape in a quoted text.
    private static func isPlain(_ byte: UInt8) -> Bool {
        byte >= 0x20 && byte != 0x7F && byte != UInt8(ascii: "\"") && byte != UInt8(ascii: "\\")
    }

    @inline(never)
    private mutating func append(escaping utf8: UnsafeBufferPointer<UInt8>) {
        for byte in utf8 {
            switch byte {
            case UInt8(ascii: "\""): append(word: #"\""#)
            case UInt8(ascii: "\\"): append(word: #"\\"#)
            case 0x08: append(word: #"\b"#)
            case 0x09: append(word: #"\t"#)
            case 0x0A: append(word: #"\n"#)
            case 0x0C: append(word: #"\f"#)
            case 0x0D: append(word: #"\r"#)
            case 0x00..<0x20, 0x7F:
                append(word: #"\u00"#)
                append(Self.hexadecimalDigits[Int(byte >> 4)])
                append(Self.hexadecimalDigits[Int(byte & 0xF)])
            default: append(byte)
            }
        }
    }

    private static let hexadecimalDigits = Array("0123456789abcdef".utf8)
}
