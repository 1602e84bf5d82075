import Payments
import Primitives
import Testing

@Suite("Numbers as people type them")
struct TypedNumberTests {
    private func text(_ bytes: SensitiveBytes) -> String {
        bytes.read { String(decoding: $0, as: UTF8.self) }
    }

    @Test(arguments: [
        "NL91ABNA0417164300", " nl91 abna 0417 1643 00\n", "IBAN: NL91-ABNA-0417.1643.00",
        "\u{FEFF}NL91\u{A0}ABNA\u{202F}0417164300", "ＮＬ９１ａｂｎａ0417164300",
    ])
    func account(_ typed: String) throws {
        let iban = try IBAN(typed.utf8)
        #expect(text(iban.characters) == "NL91ABNA0417164300")
        let facts = iban.facts(fingerprint: "")
        #expect([facts.country.code, facts.bankCode, facts.lastFour] == ["NL", "ABNA", "4300"])
        #expect(!"\(iban)".contains("0417"))
    }

    @Test(arguments: [
        ("", IBAN.Fault.malformed), ("IBAN", .malformed), ("0417164300", .malformed),
        ("NL91ABNA04171643+0", .malformed), ("NL91ÄBNA0417164300", .malformed),
        ("NL91" + String(repeating: "0", count: 50), .malformed),
        ("NL91ABNA041716430", .length(Country(code: "NL")!, expected: 18)),
        ("NL91ABNA0417163400", .checkDigits),
        ("TR330006100519786457841326", .outsideSEPA(Country(code: "TR")!)),
    ])
    func wrongAccount(_ typed: String, _ fault: IBAN.Fault) {
        #expect(throws: fault) { try IBAN(typed.utf8) }
    }

    @Test(arguments: [
        ("0712 345 678", "254712345678"), ("712345678", "254712345678"),
        ("+254 (0)712-345.678", "254712345678"), ("00254712345678", "254712345678"),
        ("254712345678", "254712345678"), ("\u{202A}+254 110 345678\u{202C}", "254110345678"),
        ("055 123 4987", "233551234987"), ("233 24 123 4567", "233241234567"),
        // National numbers that begin like a calling code.
        ("233123456", "233233123456"), ("0254123456", "233254123456"),
    ])
    func phone(_ typed: String, _ digits: String) throws {
        #expect(text(try #require(PhoneNumber(typed.utf8)).characters) == digits)
    }

    @Test(arguments: [
        "", "+", "00", "071234567", "07123456789", "+712345678", "+255712345678", "+254201234567",
        "07l2345678", "0712+45678",
    ])
    func wrongPhone(_ typed: String) { #expect(PhoneNumber(typed.utf8) == nil) }

    @Test(arguments: [
        ("390.533.447-05", "39053344705", TaxID.Kind.cpf),
        ("16.727.230/0001-97", "16727230000197", .cnpj),
        ("12.abc.345/01de-35", "12ABC34501DE35", .cnpj),
    ])
    func taxID(_ typed: String, _ plain: String, _ kind: TaxID.Kind) throws {
        let id = try TaxID(typed.utf8)
        #expect(text(id.characters) == plain && id.kind == kind && !id.isPlaceholder)
    }

    @Test(arguments: [
        "", "390.533.447-15", "390.533.447-06", "3905334470", "39053344A05", "12ABC34501DE3A",
        "++++++++++++++",
    ])
    func wrongTaxID(_ typed: String) {
        #expect(throws: TaxID.Fault.self) { try TaxID(typed.utf8) }
    }
}
