import Payments
import Primitives
import Records
import Testing

@Suite struct MethodConfigurationTests {
    private let owner = Samples.customer.header.owner

    private func decide(_ switches: MethodSwitches, on stored: MethodConfiguration) throws
        -> MethodConfiguration
    {
        let context = EditContext(
            id: RecordID(.methodConfiguration, owner.merchant.stem), owner: owner, now: Samples.at,
            stored: .methodConfiguration(stored))
        let record = try RecordEdit.switchMethods(switches).decide(in: context)
        return try #require(MethodConfiguration(record: record))
    }

    @Test("a switch changes only the methods that it names, and never cards")
    func switches() throws {
        let first = try decide(
            MethodSwitches(on: [.upi, .pix]), on: MethodConfiguration(owner: owner))
        let second = try decide(
            MethodSwitches(on: [.processorPage], off: [.upi, .card]), on: first)
        #expect(first.enabled == [.card, .pix, .upi] && second.enabled == [.card, .pix])
        #expect(try decide(MethodSwitches(on: [.pix]), on: second) == second)
        let record = MerchantRecord.methodConfiguration(second)
        #expect(record.encoded == [115] + owner.encoded + [2, 2, 0, 129])
        #expect(try MerchantRecord(encoded: record.encoded) == record)
    }

    @Test(
        "the usual methods of the place come first, and those that cannot pay are left out",
        arguments: [
            ("brl", 1000, "US", "pix card"), ("eur", 1000, "NL", "ideal card sepa_debit"),
            ("eur", 1000, "DE", "sepa_debit card ideal"),
            ("eur", 1000, "", "card sepa_debit ideal"),
            ("usd", 1000, "BR", "card"), ("inr", 10_000, "", "upi card"),
            ("inr", 90_000_000, "IN", "card"), ("kes", 10_000, "GB", "mobile_money card"),
        ] as [(String, Int64, String, String)])
    func order(_ code: String, _ units: Int64, _ country: String, _ expected: String) throws {
        let offered = MethodOrder.offered(
            among: [.upi, .ideal, .card, .pix, .pix, .mobileMoney, .sepaDebit],
            for: Money(minorUnits: units, currency: try #require(Currency(code: code))),
            country: Country(code: country))
        #expect(offered.map(\.name).joined(separator: " ") == expected)
    }
}
