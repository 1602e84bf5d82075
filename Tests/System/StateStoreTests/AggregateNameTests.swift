import Primitives
import StateStore
import Testing

@Suite struct AggregateNameTests {
    @Test("is its text, however it was made, and is ordered by its bytes", arguments: 1...20)
    func model(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        // Long common beginnings, NULs, and lengths around what fits inline.
        let texts = (0..<40).map { _ in
            String(repeating: "a", count: Int.random(in: 0...44, using: &random))
                + (0..<Int.random(in: 0...3, using: &random)).map { _ in
                    ["\0", "b", "é", "e\u{301}"].randomElement(using: &random)!
                }.joined()
        }
        for text in texts {
            let cut = Int.random(in: 0...text.count, using: &random)
            let name: AggregateName = "\(String(text.prefix(cut)))\(String(text.dropFirst(cut)))"
            #expect(name.description.utf8.elementsEqual(text.utf8))
            #expect(name.hashValue == AggregateName(text).hashValue)
            var writer = ByteWriter()
            name.encode(to: &writer)
            var plain = ByteWriter()
            plain.write(text)
            #expect(writer.bytes == plain.bytes)
            for other in texts {
                #expect((name == AggregateName(other)) == text.utf8.elementsEqual(other.utf8))
                let precedes = text.utf8.lexicographicallyPrecedes(other.utf8)
                #expect((name < AggregateName(other)) == precedes)
            }
        }
    }

    @Test("writes a digest in lower-case digits")
    func hexadecimal() {
        #expect(AggregateName(hexadecimal: [0x09, 0xAF, 0xF0]) == "09aff0")
        #expect(AggregateName(hexadecimal: []) == "")
        let long = AggregateName(hexadecimal: Array(repeating: 0x1B, count: 32))
        #expect(long.description == String(repeating: "1b", count: 32))
    }
}
