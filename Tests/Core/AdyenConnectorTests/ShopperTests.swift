import AdyenConnector
import Connectors
import Payments
import Primitives
import Processors
import Testing
import WebWire

@Suite struct ShopperTests {
    /// The body of a payment that the simulated Adyen has approved.
    private func body(
        _ presence: ConfirmationContext = Purchase.present, edit: (inout BillingDetails) -> Void
    ) throws -> JSONValue {
        var billing = BillingDetails()
        edit(&billing)
        let purchase = try Purchase(presence: presence, billing: billing)
        var operation = purchase.request
        operation.contactEmail = "receipt@example.com"
        #expect(try purchase.send(operation).facts != nil)
        return purchase.sandbox.bodies[0]
    }

    private func address(_ edit: (inout BillingDetails) -> Void) throws -> [String?] {
        let address = try body(edit: edit)["billingAddress"]
        return ["street", "houseNumberOrName", "postalCode", "city", "stateOrProvince", "country"]
            .map { address[$0].text }
    }

    @Test("an address has all parts that Adyen demands, within its limits")
    func addresses() throws {
        let dutch = try address {
            ($0.line1, $0.postalCode, $0.city) = ("Oude Gracht 7a", "3511 AB", "Utrecht")
            ($0.state, $0.country) = ("Utrecht", "nl")
        }
        #expect(dutch == ["Oude Gracht", "7a", "3511 AB", "Utrecht", nil, "NL"])
        let american = try address {
            ($0.line1, $0.line2, $0.postalCode) = ("12 Highway 66", "Apt 4", "94107-1234")
            ($0.state, $0.country) = ("ca", "US")
        }
        #expect(american == ["Highway 66 Apt 4", "12", "94107", "N/A", "CA", "US"])
        #expect(
            try address { $0.postalCode = "42424" } == ["N/A", "N/A", "42424", "N/A", nil, "ZZ"])
        let useless = try address { ($0.postalCode, $0.line1) = ("12345678901", " , ") }
        #expect(useless.allSatisfy { $0 == nil })
    }

    @Test("the ways to contact a payer go only with a payment that may be challenged")
    func contact() throws {
        func contact(_ body: JSONValue) -> [JSONValue] {
            ["shopperEmail", "telephoneNumber", "shopperIP"].map { body[$0] }
        }
        var present = Purchase.present
        present.screening = Screening(Payer(address: "203.0.113.7"))
        let whole = try body(present) {
            ($0.email, $0.phone) = ("a@example.com", "+31 (20) 123-45")
        }
        #expect(contact(whole) == ["a@example.com", "+312012345", "203.0.113.7"])
        let local = try body { $0.phone = "020 1234567" }
        #expect(contact(local) == ["receipt@example.com", .null, .null])
        let absent = try body(ConfirmationContext(isOffSession: true)) {
            ($0.email, $0.phone, $0.postalCode) = ("a@example.com", "+312012345", "3511")
        }
        #expect(contact(absent) == [.null, .null, .null] && absent["billingAddress"] != .null)
    }
}
