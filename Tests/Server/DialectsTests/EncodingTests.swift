import ConfigText
import Dialects
import ISO8583
import Primitives
import Testing

@Suite("Encodings and subfields")
struct EncodingTests {
    /// A format, a value, and its bytes. EBCDIC is that of iconv's IBM037, IBM500 and IBM1047.
    private static let fields: [(String, String, String)] = [
        ("ans5, encoding: ebcdic037", "![]^|", "5A BA BB B0 4F"),
        ("ans5, encoding: ebcdic500", "![]^|", "4F 4A 5A 5F BB"),
        ("ans5, encoding: ebcdic1047", "![]^|", "5A AD BD 5F 4F"),
        ("an..9, encoding: ebcdic037, prefix: ebcdic", "aZ9", "F0 F3 81 E9 F9"),
        ("n..19, encoding: bcd, prefix: binary", "12345678901", "0B 01 23 45 67 89 01"),
        ("n...19, encoding: bcd, prefix: bcd, odd_nibble: trailing_0", "123", "00 03 12 30"),
        ("n3, encoding: bcd, odd_nibble: leading_f", "123", "F1 23"),
        (
            "n..19, encoding: bcd, prefix: bcd, prefix_counts: bytes, odd_nibble: trailing_f",
            "123", "02 12 3F"
        ),
        ("z..37, encoding: bcd, prefix: bcd", "12=", "03 12 DF"),
        ("b..255, prefix: binary", "00FF", "02 00 FF"),
        ("b....300, prefix: binary", "AB", "00 01 AB"),
        ("b..9, encoding: hex, prefix_counts: bytes", "AB", "30 31 41 42"),
        ("b1, encoding: ebcdic_hex", "A9", "C1 F9"),
        ("ans.....9", "x", "30 30 30 30 31 78"),
        ("ans3, padding: leading_blanks", "x", "20 20 78"),
        ("an3, padding: leading_zeros", "00x", "30 30 78"),
    ]

    @Test("a field has the bytes of its format", arguments: fields.indices)
    func field(index: Int) throws {
        let (format, value, expected) = Self.fields[index]
        let dialect = try dialect("iso1987", [("40: an3", "40: { format: \(format) }")])
        let place = Place(40, try #require(dialect.specification.fields[40]))
        var message = Message(.authorizationRequest)
        try dialect.set(place, to: Array(value.utf8), in: &message)
        let encoded = try Codec.encode(message, specification: dialect.specification)
        #expect(try Array(encoded.dropFirst(12)) == bytes(expected))
        let decoded = try Codec.decode(encoded, specification: dialect.specification)
        #expect(dialect.text(at: place, in: decoded) == value)
        try fuzz(encoded, dialect)
    }

    @Test("the owner puts the card number before the shard's part of a keyed track")
    func keyedTrack() throws {
        let dialect = try dialect(
            "iso1987-bcd", [("2: $card_number", "35: $card_number=$expiry.YYMM")])
        var ofShard = Facts.sample
        ofShard.texts[.cardNumber] = nil
        let sent = try Codec.encode(
            #require(try dialect.message(.capture, ofShard, isWhole: false)),
            specification: dialect.specification)
        for (facts, track) in [
            (Facts([.cardNumber: "4242424242424242"]), "4242424242424242=2607"), (Facts(), nil),
        ] {
            var message = try Codec.decode(sent, specification: dialect.specification)
            try dialect.complete(&message, of: .capture, with: facts)
            #expect(message.text(35) == track)
        }
    }

    @Test("type and bitmap may be EBCDIC")
    func head() throws {
        let dialect = try dialect(
            "iso1987", [("type: ascii, bitmap: binary", "type: ebcdic, bitmap: ebcdic_hex")])
        let encoded = try dialect.bytes(of: .sale)
        #expect(try encoded.starts(with: bytes("F0F2F0F0 C6F2F3C3")))
        #expect(
            try Codec.decode(encoded, specification: dialect.specification).type
                == .financialRequest)
    }

    /// A definition of DE 48, its subfields in a request, and their bytes with the code 987.
    private static let subfields: [(String, String, String)] = [
        (
            "ans...99, tlv: { tag: n2, length: n1 }", "48.92: $cvc, 48.07: $eci",
            "3037 32 3035 3932 33 393837"
        ),
        (
            "ans...99, tlv: { tag: an1, length: n2, length_first: true }", "48.A: $cvc",
            "3034 41 393837"
        ),
        (
            "b...99, tlv: { tag: b1, length: b2, tags: { "
                + "C0: { format: n..4, encoding: bcd, odd_nibble: trailing_f }, "
                + "C1: { format: an3, encoding: ebcdic037 } } }",
            "48.C0: $cvc, 48.c1: $eci", "C0 0002 987F C1 0003 F0F540"
        ),
        (
            "b...255, ber_tlv: { 9F26: b130, 82: n..4 }", "48.9F26: $cryptogram_hex, 48.82: $cvc",
            "82 03 393837 9F26 8182 ABCDEFABCDEF" + String(repeating: "00", count: 124)
        ),
        (
            "b...99, bitmapped: { 1: n2, 64: n.4 }", "48.64: $cvc, 48.1: $eci",
            "8000000000000001 3035 33393837"
        ),
        (
            "ans10, positional: { has: n1, code: ans4, unused: ans3, eci: n2 }",
            "48.has: { by: cvc, present: 1, else: 0 }, 48.code: $cvc, 48.eci: $eci",
            "31 39383720 202020 3035"
        ),
    ]

    @Test("the owner adds the code to the shard's subfields", arguments: subfields.indices)
    func subfield(index: Int) throws {
        let (format, entries, expected) = Self.subfields[index]
        let dialect = try dialect(
            "iso1987",
            [
                ("48: ans...999", "48: { format: \(format) }"),
                ("{ 25: \"51\" }", "{ 25: \"51\", \(entries) }"),
            ])
        var message = try #require(try dialect.message(.verify, Facts.sample, isWhole: false))
        try dialect.complete(&message, of: .verify, with: Facts.sample)
        #expect(try message[48] == bytes(expected)[...])
        #expect(try message == dialect.message(.verify, Facts.sample))
        #expect(!MessageReport(message, dialect).fields.contains { $0.value.contains("987") })
        try fuzz(dialect.bytes(of: .verify), dialect)
    }

    @Test(
        "mutated messages are refused, or shown and encoded again", arguments: Dialect.shippedNames)
    func messageFuzz(name: String) throws {
        let dialect = try Dialect.load(name)
        for operation in [Dialect.Operation.sale, .release] {
            try fuzz(dialect.bytes(of: operation), dialect)
        }
    }

    private func fuzz(_ original: [UInt8], _ dialect: Dialect) throws {
        var random = SeededRandom(seed: 1993)
        for _ in 0..<max(200, fuzzCount / 100) {
            var mutant = original
            let place = Int.random(in: mutant.indices, using: &random)
            switch Int.random(in: 0..<4, using: &random) {
            case 0: mutant.removeSubrange(place...)
            case 1: mutant[place] = UInt8.random(in: 0...255, using: &random)
            default: mutant[place] ^= 1 << UInt8.random(in: 0..<8, using: &random)
            }
            guard let message = try? Codec.decode(mutant, specification: dialect.specification)
            else { continue }
            #expect(MessageReport(message, dialect).fields.count >= message.fieldNumbers.count)
            let again = try Codec.encode(message, specification: dialect.specification)
            #expect(try Codec.decode(again, specification: dialect.specification) == message)
        }
    }
}
