import Payments
import Primitives
import Testing

struct InstrumentTests {
    private func bytes(_ value: some BinaryCodable) -> [UInt8] {
        var writer = ByteWriter()
        value.encode(to: &writer)
        return writer.bytes
    }

    @Test("a card is stored without a tag", arguments: CardBrand.allCases)
    func card(_ brand: CardBrand) throws {
        let card = CardFacts(
            brand: brand, lastFour: "4242", expiry: try #require(CardExpiry(month: 8, year: 2030)),
            funding: .debit, fingerprint: "abc", hasVerificationCode: true)
        #expect(bytes(Instrument.card(card)) == bytes(card))
        var reader = ByteReader(bytes(card))
        #expect(try Instrument(from: &reader) == .card(card))
    }

    @Test("a processor's page is its tag alone") func page() throws {
        #expect(bytes(Instrument.processorPage) == [128])
        var reader = ByteReader([128, 7])
        #expect(try Instrument(from: &reader) == .processorPage)
        #expect(try reader.readByte() == 7)
    }

    @Test("brands and the tags of other kinds share no byte") func tags() {
        #expect(CardBrand.allCases.allSatisfy { $0.rawValue < Instrument.Kind.firstTag })
        let others = Instrument.Kind.allCases.filter { $0 != .card }
        #expect(others.allSatisfy { $0.rawValue >= Instrument.Kind.firstTag })
    }

    @Test("a kind of a later release is rejected") func unknown() {
        var reader = ByteReader([UInt8.max] + bytes(Fixture.visa.instrument).dropFirst())
        #expect(throws: DecodingError.self) { try Instrument(from: &reader) }
    }

    @Test("each kind is found by its name") func names() {
        for kind in Instrument.Kind.allCases { #expect(Instrument.Kind(name: kind.name) == kind) }
        #expect(Instrument.Kind(name: "Card") == nil)
    }
}
