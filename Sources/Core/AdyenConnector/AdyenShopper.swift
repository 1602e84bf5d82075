import Connectors
import Payments
import Primitives
import WebWire

/// The payer's data in Adyen's forms. A value that Adyen would refuse is left out, as it would fail
/// the payment.
struct AdyenShopper {
    private let operation: LinkOperation
    private var billing: BillingDetails { operation.method.billing }

    /// Adyen demands every part of an address. Its own forms send this for one that they lack.
    private static let absent = "N/A"

    init(_ operation: LinkOperation) {
        self.operation = operation
    }

    var email: JSONValue { JSONValue(Self.text(operation.payerEmail, limit: 256)) }

    /// Adyen passes on only a plus sign, a country code of up to 3 digits, and 4 to 15 more.
    var phone: JSONValue {
        let text = (billing.phone ?? "").utf8.filter { !" -./()".utf8.contains($0) }
        let fits =
            text.first == UInt8(ascii: "+") && (6...19).contains(text.count)
            && text.dropFirst().allSatisfy { 0x30...0x39 ~= $0 }
        return fits ? .string(String(decoding: text, as: UTF8.self)) : .null
    }

    var ipAddress: JSONValue {
        JSONValue(Self.text(operation.presence.screening?.payer.address, limit: 50))
    }

    /// Null without a street or a postal code, which are all that an issuer checks.
    var address: JSONValue {
        let country = billing.country.flatMap { Country(code: $0) }?.code ?? "ZZ"
        // A ZIP+4 code is too long.
        let postalCode = Self.text(
            country == "US" ? billing.postalCode.map { String($0.prefix(5)) } : billing.postalCode,
            limit: 10)
        let (house, street) = houseAndStreet
        guard postalCode != nil || street != nil else { return .null }
        let needsState = country == "US" || country == "CA"
        let state = Self.text(billing.state?.uppercased(), limit: 3)
        return [
            "street": .string(street ?? Self.absent),
            "houseNumberOrName": .string(house ?? Self.absent),
            "postalCode": .string(postalCode ?? Self.absent),
            "city": .string(Self.text(billing.city) ?? Self.absent),
            "stateOrProvince": needsState ? .string(state ?? Self.absent) : .null,
            "country": .string(country),
        ]
    }

    /// The house number is the first or the last word of the first line, if that has a digit first.
    private var houseAndStreet: (house: String?, street: String?) {
        var words = (billing.line1 ?? "").split { $0 == " " || $0 == "," }
        let ends = words.count > 1 ? [0, words.count - 1] : []
        let place = ends.first { words[$0].first?.isNumber == true }
        let house = place.map { String(words.remove(at: $0)) }
        words += (billing.line2 ?? "").split(separator: " ")
        return (Self.text(house), Self.text(words.joined(separator: " ")))
    }

    private static func text(_ text: String?, limit: Int = 3000) -> String? {
        text.flatMap { (1...limit).contains($0.utf8.count) ? $0 : nil }
    }
}
