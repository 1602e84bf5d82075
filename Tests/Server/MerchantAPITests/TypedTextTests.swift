import MerchantAPI
import Primitives
import Testing

@Suite("What people type")
struct TypedTextTests {
    @Test(
        "digits of any script, with any space or dash",
        arguments: [
            ("४२४२\u{A0}৪২৪২\u{202F}๔๒๔๒\u{3000}𝟜𝟚𝟜𝟚", "4242424242424242"),
            ("\u{202A}42–42\u{200B}\t٤٢.۴۲\u{202C}\n", "42424242"), ("12a", "12?"), ("²", ""),
        ])
    func digits(typed: String, expected: String) {
        let digits = TypedText.digits(of: SensitiveBytes(copying: typed.utf8))
        #expect(digits.read { String(decoding: $0, as: UTF8.self) } == expected)
    }

    @Test(
        "a phone number needs its country code",
        arguments: [
            ("+44 (0)20 7946-0000", "+442079460000"), ("0049 30/23125000", "+493023125000"),
            ("＋８１ ３ ００００ ００００", "+81300000000"), ("+1 (212) 555.0100", "+12125550100"),
            ("020 7946 0000", nil), ("+0 20 7946 0000", nil), ("+44 20", nil), ("+", nil),
            ("+44 20 7946 0000 x1", nil), ("+4242424242424242", nil),
        ] as [(String, String?)])
    func phone(typed: String, expected: String?) {
        #expect(TypedText.phone(typed) == expected)
    }

    @Test(
        "a date has its month or its year first",
        arguments: [
            "3/29", "03 / 2029", "0329", "329", "32029", "032029", "2029-03", "2029/3", "202903",
            "2029-03-31", "2029年3月", "०३/२९", "０３／２９", "\u{200F}٢٠\u{200B}٢٩\u{A0}-\u{A0}٠٣",
        ])
    func expiry(typed: String) throws {
        let (month, year) = try #require(TypedText.expiry(typed))
        #expect(month == 3 && year % 2000 == 29)
    }

    @Test(
        "no date is guessed",
        arguments: [
            "", "/", "3", "129", "2029", "13/29", "0/29", "29/03", "2029-13", "03/04/2029", "3/202",
            "3/0029", "2029-03-31-1", String(repeating: "9", count: 100),
        ])
    func noExpiry(typed: String) { #expect(TypedText.expiry(typed) == nil) }

    @Test(
        "an address is found in what was pasted",
        arguments: [
            "\u{A0}ada@example.com\u{200B} ", "ａｄａ＠example。com", "mailto:ada@example.com",
            "Ada Lovelace <ada@example.com>", "\u{202A}ada@example.com\u{202C}",
        ])
    func address(typed: String) { #expect(TypedText.address(typed) == "ada@example.com") }

    @Test(
        "statements have a name in ASCII, or none",
        arguments: [
            ("Müller", "Muller"), ("Mu\u{308}ller", "Muller"), ("Café Łódź", "Cafe Lodz"),
            ("Großmann\u{A0}– Smørrebrød", "Grossmann - Smorrebrod"), ("İzmir Işık", "Izmir Isik"),
            ("Phở Đặng", "Pho Dang"), ("ŒUVRE þing", "OEUVRE thing"), ("Ｔｅａ ２４", "Tea 24"),
            ("Joe’s ☕ <Bar>", "Joes Bar"), ("茶舗 Chaho", "Chaho"), ("1688", "1688"), ("茶舗", nil),
            ("Кафе 24", nil), ("Мoсква", nil), ("☕ ☕", nil), (" ", nil),
        ] as [(String, String?)])
    func statement(name: String, shown: String?) {
        #expect(StatementText.make(name: name) == shown)
    }
}
