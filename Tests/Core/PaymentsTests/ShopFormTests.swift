import Payments
import Primitives
import Records
import Testing

/// The forms of version 18, whose bytes never change.
struct ShopFormTests {
    private func check<Value: BinaryCodable & Equatable>(
        _ value: Value, is prefix: [UInt8], before plain: Value
    ) throws {
        #expect(value.encoded == prefix + plain.encoded)
        #expect(try Value(encoded: value.encoded) == value)
    }

    @Test("a customer's profile is a part of its personal data, and an update's comes first")
    func customer() throws {
        var update = CustomerUpdate()
        (update.profile.locales, update.profile.businessName) = (["de"], .set("M"))
        try check(update, is: [78, 1, 1, 2, 100, 101, 2, 1, 77, 0], before: CustomerUpdate())
        let (plain, details) = (Customer.Details().encoded, update.applied(to: Customer.Details()))
        let (profile, end): ([UInt8], Int) = ([78, 1, 2, 100, 101, 1, 1, 77, 0], Int(plain[0]))
        var expected = plain
        expected[0] += UInt8(profile.count)
        expected.insert(contentsOf: profile, at: end + 1)
        #expect(details.encoded == expected)
        #expect(try Customer.Details(encoded: expected) == details)
    }

    @Test("the wording of a payment's update comes first")
    func wording() throws {
        var update = PaymentUpdate()
        (update.wording.statementDescriptor, update.wording.statementText) = (.set("A"), .set(nil))
        try check(update, is: [78, 2, 1, 65, 0, 1, 0], before: PaymentUpdate())
    }

    @Test("the parts of a customer that a session updates come first")
    func session() throws {
        let plain = CheckoutTerms(.setup(description: nil, [], nil), origin: "https://a.example")
        var terms = plain
        terms.updatedParts = [.name]
        try check(terms, is: [78, 1, 4] + Array("name".utf8), before: plain)
    }
}
