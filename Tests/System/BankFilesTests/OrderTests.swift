import ISO20022
import Payments
import Primitives
import Testing

@Suite("pain.001")
struct OrderTests {
    /// Without line ends and indentation.
    private func text(_ payout: Payout, daysLater: Int64 = 0) throws -> String {
        let order = try CreditTransfer(
            payout, from: Sample.profile(), address: TownAndCountry(town: "Zürich", country: "ch"),
            at: Sample.day.advanced(by: daysLater).start)
        return String(decoding: order.bytes, as: UTF8.self).replacing(/\n\s*/, with: "")
    }

    @Test("a reference is in SEPA's characters, and leads back in any case")
    func references() throws {
        #expect(Sample.reference == "PO-1A0BCDEFGHIJ01234-29540")
        var random = SeededRandom(seed: 1)
        for _ in 0..<300 {
            let letters = (0..<14).map { _ in Base62.alphabet.randomElement(using: &random)! }
            let id = PayoutID(stem: try #require(IdentifierStem(utf8: "1v0".utf8 + letters)))
            let text = PayoutReference.text(of: id)
            #expect(text.utf8.allSatisfy(SEPAText.isCarried))
            #expect(PayoutReference.payout(in: "ref \(text.lowercased())/x") == id)
            #expect(PayoutReference.payout(in: String(text.dropLast())) == nil)
        }
    }

    @Test(
        "names keep their meaning",
        arguments: [
            ("Müller & Söhne GmbH", "Muller + Sohne GmbH"), ("Mu\u{308}ller", "Muller"),
            ("Weiß  Łódź Ærø", "Weiss Lodz Aero"), ("Nguyễn Đức", "Nguyen Duc"),
            ("O’Brien <Ltd>", "O'Brien (Ltd)"), ("Θεόδωρος ΨΑΡΑΣ", "Theodoros PSARAS"),
            ("Щастие ЕООД", "Shtastie EOOD"), ("İstanbul\u{A0}Işık", "Istanbul Isik"),
            ("Shop® a=b", "Shop a.b"), ("Сыр Эльфёнок", "Syr Elyfenok"),
            ("Ґанок Євгенії", "Ganok Yevgenii"),
        ])
    func names(given: String, expected: String) throws {
        #expect(try SEPAText.convert(given) == expected)
    }

    @Test("a name without a conversion is refused", arguments: ["山田商店", "Shop 🙂", "متجر", "!!"])
    func refusedNames(name: String) throws {
        #expect(CreditTransfer.refusal(ofName: name)?.code == "incorrect_account_holder_name")
        #expect(throws: TransferRefusal.self) { try text(Sample.payout(holder: name)) }
    }

    @Test("euros to an IBAN of SEPA go by SEPA, and nothing else does")
    func serviceLevels() throws {
        let sepa = try text(Sample.payout())
        #expect(sepa.contains("<Cd>SEPA</Cd>") && sepa.contains("SLEV"))
        #expect(sepa.contains("<PstlAdr><TwnNm>Zurich</TwnNm><Ctry>CH</Ctry></PstlAdr>"))
        let american = try text(Sample.payout(1050, "usd", to: "021000021/000123456789"))
        #expect(american.contains("<Cd>USABA</Cd></ClrSysId><MmbId>021000021</MmbId>"))
        #expect(american.contains("<CdtrAcct><Id><Othr><Id>000123456789</Id>"))
        let others = [
            american, try text(Sample.payout(1050, "gbp")),
            try text(Sample.payout(to: "TR330006100519786457841326")),
            try text(Sample.payout(100_000_000_000)),
        ]
        for other in others { #expect(!other.contains("SEPA") && other.contains("SHAR")) }
    }

    @Test(
        "amounts have the places of ISO 4217",
        arguments: [
            (5, "eur", "0.05"), (1050, "jpy", "1050"), (1050, "kwd", "1.050"), (1000, "isk", "10"),
            (7, "mga", "7.00"),
        ])
    func amounts(amount: Int64, currency: String, expected: String) throws {
        #expect(try text(Sample.payout(amount, currency)).contains(">\(expected)</InstdAmt>"))
        #expect(BankAmount(expected, currency: currency)?.money?.minorUnits == amount)
    }

    @Test("an order that is sent later keeps its ids, and is not dated back")
    func later() throws {
        let later = try text(Sample.payout(), daysLater: 3)
        #expect(later.contains("<ReqdExctnDt><Dt>2026-12-27</Dt>"))
        #expect(later.ranges(of: "Id>\(Sample.reference)<").count == 3)
    }

    @Test("the initiating party and the debtor have the ids that the bank has given")
    func ids() throws {
        var profile = try Sample.profile()
        profile.initiatorID = try PartyID("B12345678000", scheme: "SEPA", issuer: "CBI")
        profile.debtorID = try PartyID("4711", scheme: "CUST", isPrivate: true)
        let order = try CreditTransfer(
            Sample.payout(), from: profile, address: nil, at: Sample.day.start)
        let text = String(decoding: order.bytes, as: UTF8.self).replacing(/\n\s*/, with: "")
        #expect(
            text.contains(
                "</Nm><Id><OrgId><Othr><Id>B12345678000</Id><SchmeNm><Prtry>SEPA</Prtry></SchmeNm>"
                    + "<Issr>CBI</Issr></Othr></OrgId></Id></InitgPty>"))
        #expect(text.contains("</PstlAdr><Id><PrvtId><Othr><Id>4711</Id><SchmeNm><Cd>CUST</Cd>"))
        for id in ["", " 1", "ä", String(repeating: "1", count: 36)] {
            #expect(throws: BankProfile.Fault.self) { try PartyID(id) }
        }
    }

    @Test("wrong settings name their key")
    func settings() {
        func key(
            name: String = "Sunny", account: String = Sample.iban, bic: String? = nil,
            town: String? = nil, payers: [BankProfile.Payer] = []
        ) -> String? {
            do {
                _ = try BankProfile(
                    name: name, account: account, bic: bic, town: town, payers: payers)
                return nil
            } catch {
                return error.key
            }
        }
        #expect(key() == nil)
        #expect(key(name: "山田") == "name")
        #expect(key(account: "DE88370400440532013000") == "iban")
        #expect(key(bic: "COBADE") == "bic")
        #expect(key(town: "Bonn") == "country")
        #expect(key(payers: [BankProfile.Payer(link: "a", account: nil, text: " ")]) == "transfers")
        let alike = ["a", "b"].map { BankProfile.Payer(link: $0, account: nil, text: "cards") }
        #expect(key(payers: alike) == "transfers")
    }
}
