import Payments
import Primitives
import Testing

@Suite struct CardIssuanceTests {
    private func card(_ issuance: CardIssuance) -> CardFacts {
        CardFacts(
            brand: .visa, lastFour: "7899", expiry: CardExpiry(month: 12, year: 2030)!,
            funding: .debit, fingerprint: "f", hasVerificationCode: false, issuance: issuance)
    }

    @Test("a card without a range has its released bytes, and one with a range adds to them")
    func bytes() throws {
        let start: [UInt8] = [1, 4, 55, 56, 57, 57, 12, 238, 15]
        #expect(card(.unknown).encoded == start + [2, 1, 102, 0])
        let known = card(CardIssuance(country: Country(code: "DE"), product: "G", pack: PackID(7)))
        let issuance: [UInt8] = [1, 69, 68, 1, 1, 71, 1, 7, 0, 0, 0, 0, 0, 0, 0]
        #expect(known.encoded == start + [130, 1, 102, 0] + issuance)
        #expect(try CardFacts(encoded: known.encoded) == known)
    }

    @Test(
        "test cards have their documented funding and country",
        arguments: [
            ("visa", "credit US"), ("visa_debit", "debit US"), ("mastercard_prepaid", "prepaid US"),
            ("br", "credit BR"), ("gb_debit", "debit GB"), ("gb_mastercard", "credit GB"),
            ("th_debit", "debit TH"), ("jcb", "credit JP"),
        ])
    func testCards(token: String, expected: String) throws {
        let digits = try #require(TestCards.number(token: "pm_card_" + token))
        let (funding, country) = TestCards.range(of: try CardNumber(digits.utf8))
        #expect("\(funding.name) \(country?.code ?? "")" == expected)
    }
}
