import Testing
import WebWire

@Suite struct JSONValueTests {
    private static let sample: JSONValue = [
        "text": "\"\\\u{0}\n\u{1F}é😀", "list": [1, -2, true, false, .null, [], [:]],
        "rate": .number("1.25e-3"),
    ]

    @Test("a value reads back from its text")
    func roundTrip() {
        #expect(JSONValue(parsing: Self.sample.bytes) == Self.sample)
    }

    @Test("escapes are read, and half a surrogate pair is replaced")
    func escapes() {
        let text = #" [ "\u00e9\/\b\f\t\r" , "\ud83d\ude00", "\ud83d\u0041" ] "#
        #expect(JSONValue(parsing: Array(text.utf8)) == ["é/\u{8}\u{C}\t\r", "😀", "\u{FFFD}A"])
    }

    @Test(
        "only a whole number that fits is an integer",
        arguments: ["1.0", "1e3", "9223372036854775808"])
    func integers(text: String) throws {
        #expect(try #require(JSONValue(parsing: Array(text.utf8))).integer == nil)
    }

    @Test(
        "anything else is refused",
        arguments: [
            "", "<html>", "{} {}", "[1,]", "{\"a\"}", "01", "-", "1.", "\"\n\"", "\"\\x\"",
            "\"\\u12\"", String(repeating: "[", count: 100_000),
        ])
    func refused(text: String) {
        #expect(JSONValue(parsing: Array(text.utf8)) == nil)
    }

    @Test("no cut text is read, and no changed byte traps")
    func damaged() {
        let bytes = Self.sample.bytes
        for place in bytes.indices {
            #expect(JSONValue(parsing: Array(bytes[..<place])) == nil)
            for byte: UInt8 in [0, 0x22, 0x5C, 0x7B, 0xFF] {
                var changed = bytes
                changed[place] = byte
                guard let value = JSONValue(parsing: changed) else { continue }
                #expect(JSONValue(parsing: value.bytes) == value)
            }
        }
    }

    @Test("a form keeps its texts apart")
    func form() {
        let text = FormText.text([("a[b]", "1&c=2 é+%"), ("absent", nil), ("empty", "")])
        #expect(text == "a%5Bb%5D=1%26c%3D2%20%C3%A9%2B%25&empty=")
        #expect(
            FormText.pairs(text.utf8).map { [$0.name, $0.value] } == [
                ["a[b]", "1&c=2 é+%"], ["empty", ""],
            ])
        #expect(
            FormText.pairs("a+b=%4&c".utf8).map { [$0.name, $0.value] } == [
                ["a b", "%4"], ["c", ""],
            ])
    }
}
