import Primitives
import Testing

@Suite struct TextDecoderTests {
    private static let text = "Köln 😀\r\n€"

    private static var files: [[UInt8]] {
        let little = text.utf16.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] }
        let big = text.utf16.flatMap { [UInt8($0 >> 8), UInt8($0 & 255)] }
        let plain = Array(text.utf8)
        return [
            plain, [0xEF, 0xBB, 0xBF] + plain, little, [0xFF, 0xFE] + little, big,
            [0xFE, 0xFF] + big,
        ]
    }

    @Test("reads UTF-8 and UTF-16, whole and in portions of any size", arguments: files)
    func encodings(file: [UInt8]) throws {
        #expect(try TextDecoder.text(file) == Self.text)
        for size in 1...5 {
            var (decoder, bytes) = (TextDecoder(), [UInt8]())
            for start in stride(from: 0, to: file.count, by: size) {
                bytes += decoder.feed(file[start...].prefix(size), isEnd: false)
            }
            #expect(bytes + decoder.feed([], isEnd: true) == Array(Self.text.utf8))
        }
    }

    @Test("reads files that are shorter than a byte order mark") func short() throws {
        for text in ["", "a", "ab"] { #expect(try TextDecoder.text(Array(text.utf8)) == text) }
        #expect(try TextDecoder.text([0xFF, 0xFE]) == "")
        #expect(try TextDecoder.text([0xFF, 0xFE, 0x61, 0, 0x0A]) == "a")
    }

    @Test("refuses a code page by its line, or takes it for Windows-1252") func codePage() {
        let file: [UInt8] = [0x61, 0x0A, 0x4B, 0xF6, 0x80, 0x8A, 0x92, 0x9F]
        #expect(#expect(throws: TextDecoder.Fault.self) { try TextDecoder.text(file) }?.line == 2)
        #expect(TextDecoder.lenientText(file) == "a\nKö€Š’Ÿ")
        #expect(throws: TextDecoder.Fault.self) { try TextDecoder.text([0x61, 0x62, 0]) }
    }
}
