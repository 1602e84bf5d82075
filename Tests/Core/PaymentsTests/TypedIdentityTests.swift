import Payments
import Primitives
import Testing

@Suite struct TypedIdentityTests {
    private let link = LinkIdentities(common: AcquirerIdentity())

    @Test(arguments: [
        ("T0000009..T0000011", ["T0000009", "T0000010", "T0000011"]),
        (" 0098 .. 0100; A,B\n", ["0098", "0099", "0100", "A", "B"]),
        ("1...2", ["1", "2"]), ("a\u{A0}b,", ["a", "b"]),
    ])
    func pools(text: String, terminals: [String]) throws {
        #expect(try link.terminals(typed: text) == terminals)
        let shown = AcquirerIdentity(terminals: terminals).terminalsText
        #expect(try link.terminals(typed: shown) == terminals)
    }

    @Test(arguments: [
        ("", "at least one"), ("T1,T1", "named twice"), ("1..3,2", "named twice"),
        ("T00000001", "1 to 8"), ("T1-T9", "letters and digits"), ("T9..T1", "rise"),
        ("A1..B2", "last digits"), ("1..10", "last digits"), ("T1..", "last digits"),
        ("..", "1 to 8"), ("00000000..99999999", "up to 1000"), ("1..Ü", "last digits"),
    ])
    func refusedPools(text: String, words: String) {
        let error = #expect(throws: TypingError.self) { try link.terminals(typed: text) }
        #expect(error?.description.contains(words) == true)
    }

    @Test func categories() throws {
        #expect(try ["742", " 5999 "].map(LinkIdentities.category) == ["0742", "5999"])
        for text in ["", "59", "0000", "59999", "books"] {
            #expect(throws: TypingError.self) { try LinkIdentities.category(typed: text) }
        }
    }

    @Test(arguments: [
        (MerchantProfile.Part.country, " de", "DE"), (.country, "DEU", "DE"),
        (.country, "uk", "GB"), (.country, "", ""), (.taxID, "de 123 456 789", "DE123456789"),
        (.taxID, "12.345.678/0001-95", "12345678000195"),
        (.line1, " Große\u{A0} Straße 1\r\n", "Große Straße 1"), (.city, "東京", "東京"),
    ])
    func profiles(part: MerchantProfile.Part, typed: String, kept: String) throws {
        var profile = MerchantProfile()
        try profile.set(part, typed: typed)
        #expect(profile[part] == kept)
        #expect(try MerchantProfile(encoded: profile.encoded) == profile)
    }

    @Test(arguments: [
        (MerchantProfile.Part.country, "Germany"), (.country, "XX"), (.taxID, "none"),
        (.taxID, "1"), (.taxID, "<b>12345"), (.city, "Bonn\u{1B}[2J"),
        (.postalCode, "12345678901234567"),
    ])
    func refusedProfiles(part: MerchantProfile.Part, typed: String) {
        var profile = MerchantProfile()
        #expect(throws: TypingError.self) { try profile.set(part, typed: typed) }
    }
}
