import Primitives
import Testing

@Suite("Inline texts")
struct InlineTextTests {
    private static let texts =
        (0...40).map { String("0123456789abcdefghijklmnopqrstuvwxyzABCDE".prefix($0)) }
        + ["\0", "a\0", "é", "0123456789abcdefghijklmnopé", String(repeating: "x", count: 300)]

    @Test("a text of any length comes back, and has the bytes of a string")
    func bytes() throws {
        for text in Self.texts {
            var writer = ByteWriter()
            writer.write(text)
            #expect(InlineText(text).text == text)
            #expect(InlineText(text).encoded == writer.bytes)
            #expect(try InlineText(encoded: writer.bytes) == InlineText(text))
        }
        #expect(Set(Self.texts.map { InlineText($0) }).count == Self.texts.count)
    }

    @Test("bytes that are no text are rejected")
    func rejected() {
        #expect(throws: DecodingError.invalid(what: "UTF-8", offset: 0)) {
            try InlineText(encoded: [2, 0x61, 0xFF])
        }
        #expect(throws: DecodingError.truncated(offset: 0)) { try InlineText(encoded: [2, 0x61]) }
    }
}
