import Payments
import Primitives
package import Records
package import WebWire

/// One of Stripe's objects. A member that is missing or out of range makes the object stay.
struct SourceFields {
    let json: JSONValue

    init(_ json: JSONValue) { self.json = json }

    subscript(name: String) -> SourceFields { SourceFields(json[name]) }

    /// Whether the member is more than null, false, zero or empty.
    func has(_ name: String) -> Bool {
        switch json[name] {
        case .null: false
        case .bool(let flag): flag
        case .number(let text): Double(text) != 0
        case .string(let text): !text.isEmpty
        case .array(let elements): !elements.isEmpty
        case .object(let members): !members.isEmpty
        }
    }

    func refuse(_ names: String..., as reason: StayReason = .unsupported) throws(Stay) {
        if let name = names.first(where: has) { throw Stay(reason, name) }
    }

    /// Refuses another value than the one that the gateway has.
    func expect(_ name: String, _ value: String) throws(Stay) {
        guard text(name) ?? value == value else { throw Stay(.unsupported, name) }
    }

    /// Stripe lists an object's own currency among its options.
    func refuseOtherCurrencies() throws(Stay) {
        guard json["currency_options"].members.count <= 1 else {
            throw Stay(.unsupported, "currency_options")
        }
    }

    func text(_ name: String) -> String? { json[name].text }

    func require<Value>(_ name: String, _ read: (JSONValue) -> Value?) throws(Stay) -> Value {
        guard let value = read(json[name]) else { throw Stay(.unreadable, name) }
        return value
    }

    func optional<Value>(_ name: String, _ read: (JSONValue) -> Value?) throws(Stay) -> Value? {
        json[name] == .null ? nil : try require(name, read)
    }

    func id(_ name: String = "id") throws(Stay) -> String { try require(name, \.sourceID) }
    func time(_ name: String) throws(Stay) -> Timestamp { try require(name, Self.time) }
    func timeIfSet(_ name: String) throws(Stay) -> Timestamp? { try optional(name, Self.time) }

    func number(_ name: String, in range: ClosedRange<Int64> = 0...Money.chargeMaximum)
        throws(Stay) -> Int64?
    {
        try optional(name) { $0.integer.flatMap { range.contains($0) ? $0 : nil } }
    }

    func currency(_ name: String = "currency") throws(Stay) -> Currency {
        guard let currency = text(name).flatMap({ Currency(code: $0) }) else {
            throw Stay(.unsupported, name)
        }
        return currency
    }

    func choice<Choice: RawRepresentable<String>>(_ name: String) throws(Stay) -> Choice? {
        guard let word = text(name) else { return nil }
        guard let choice = Choice(rawValue: word) else { throw Stay(.unsupported, name) }
        return choice
    }

    func percentage(_ name: String) throws(Stay) -> Percentage {
        try require(name) { value in
            guard case .number(let text) = value, let number = Double(text),
                (0...100).contains(number)
            else { return nil }
            let millionths = (number * 10_000).rounded()
            return abs(number * 10_000 - millionths) < 1e-6
                ? Percentage(millionths: Int64(millionths)) : nil
        }
    }

    func metadata() throws(Stay) -> Metadata {
        let entries = json["metadata"].members.map {
            MetadataEntry(key: $0.name, value: $0.value.text ?? "")
        }
        let metadata = MetadataUpdate(clearsAll: true, entries: entries).applied(to: [])
        guard metadata.isWithinLimits else { throw Stay(.tooLarge, "metadata") }
        return metadata
    }

    /// A name, an email address, a phone number and an `address`.
    var contact: BillingDetails {
        var contact = BillingDetails()
        let address = self["address"]
        (contact.name, contact.email, contact.phone) = (text("name"), text("email"), text("phone"))
        (contact.line1, contact.line2) = (address.text("line1"), address.text("line2"))
        (contact.city, contact.state) = (address.text("city"), address.text("state"))
        contact.postalCode = address.text("postal_code")
        contact.country = address.text("country")
        return contact
    }

    /// Up to the year 3000.
    private static func time(_ value: JSONValue) -> Timestamp? {
        value.integer.flatMap { (0..<1 << 35).contains($0) ? $0 * 1000 : nil }
            .map(Timestamp.init(milliseconds:))
    }
}

extension JSONValue {
    /// The id of one of Stripe's objects, or of a reference to one, if an alias can hold it.
    package var sourceID: String? {
        guard let id = text ?? self["id"].text,
            (1...Alias.foreignByteCountMax).contains(id.utf8.count),
            id.utf8.allSatisfy({ $0 >= 0x20 && $0 != 0x7F })
        else { return nil }
        return id
    }
}

extension MerchantRecord {
    /// The shard searches only callers' commands for card numbers.
    package func requireNoCardNumber(except exempt: [ExemptField]) throws(Stay) {
        guard let field = fieldWithCardNumber(after: nil, except: exempt) else { return }
        // A key of the metadata may be the number.
        throw Stay(.cardNumber, String(field.prefix { $0 != "[" }))
    }
}
