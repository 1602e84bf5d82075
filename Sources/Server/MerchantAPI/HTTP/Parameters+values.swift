package import Payments
import Primitives

extension Parameters {
    /// A parameter's text; nil when it was not sent. Empty text is refused, as is text of more than
    /// `characterCountMax` characters.
    package mutating func text(
        _ name: String, characterCountMax: Int = 5000
    ) throws(APIError) -> String? {
        guard let value = try take(name) else { return nil }
        guard !value.isEmpty else { throw .empty(name) }
        guard value.hasScalars(atMost: characterCountMax) else {
            throw .invalid(
                "Invalid string: \(name) must be at most \(characterCountMax) characters",
                param: name)
        }
        return value
    }

    /// A parameter's text where an empty one means that there is none.
    package mutating func clearableText(
        _ name: String, characterCountMax: Int = 5000
    ) throws(APIError) -> String? {
        guard try take(name)?.isEmpty == false else { return nil }
        return try text(name, characterCountMax: characterCountMax)
    }

    package mutating func required(_ name: String) throws(APIError) -> String {
        guard let value = try text(name) else { throw .missing(name) }
        return value
    }

    /// A decimal integer with an optional minus sign.
    mutating func integer(_ name: String) throws(APIError) -> Int64? {
        guard let value = try text(name) else { return nil }
        guard value.utf8.first != UInt8(ascii: "+"), let integer = Int64(value) else {
            throw .invalid(
                "Invalid integer: \(APIError.shown(value))", code: "parameter_invalid_integer",
                param: name)
        }
        return integer
    }

    /// An integer from 1 upward.
    package mutating func positiveInteger(_ name: String) throws(APIError) -> Int64? {
        guard let integer = try integer(name) else { return nil }
        guard integer >= 1 else { throw .notPositive(name) }
        return integer
    }

    /// `true` and `false`, also as older SDKs of Python and .NET write them.
    package mutating func boolean(_ name: String) throws(APIError) -> Bool? {
        switch try text(name) {
        case nil: return nil
        case "true", "True": return true
        case "false", "False": return false
        case .some(let value):
            throw .invalid("Invalid boolean: \(APIError.shown(value))", param: name)
        }
    }

    /// One of some words, with its value.
    package mutating func choice<Value>(
        _ name: String, of choices: @autoclosure () -> [(word: String, value: Value)]
    ) throws(APIError) -> Value? {
        guard let word = try text(name) else { return nil }
        let choices = choices()
        guard let choice = choices.first(where: { $0.word == word }) else {
            let words = choices.map(\.word)
            let list =
                words.count < 2
                ? words.joined()
                : words.dropLast().joined(separator: ", ") + " or " + words[words.count - 1]
            throw .invalid("Invalid \(name): must be one of \(list)", param: name)
        }
        return choice.value
    }

    /// An e-mail address, as far as that can be checked: text on both sides of one `@`.
    package mutating func emailAddress(_ name: String) throws(APIError) -> String? {
        guard let address = try clearableText(name, characterCountMax: 512) else { return nil }
        let halves = address.split(separator: "@", omittingEmptySubsequences: false)
        guard halves.count == 2, !halves[0].isEmpty, !halves[1].isEmpty,
            !address.unicodeScalars.contains(where: { $0.value <= 0x20 || $0.value == 0x7F })
        else {
            throw .invalid(
                "Invalid email address: \(APIError.shown(address))", code: "email_invalid",
                param: name)
        }
        return address
    }

    /// An address for the payment page, where the payer cannot correct `name@gmail`.
    mutating func payerEmailAddress(_ name: String) throws(APIError) -> String? {
        guard let address = try emailAddress(name) else { return nil }
        guard address.hasDomainEnding else {
            throw .invalid(
                "Invalid email address: \(APIError.shown(address)). It needs a whole domain, as in "
                    + "name@example.com.", code: "email_invalid", param: name)
        }
        return address
    }

    /// Up to 50 pairs, sorted by key. Pairs with an empty value are dropped: that is how a key is
    /// unset.
    mutating func metadata(_ name: String = "metadata") throws(APIError) -> Metadata {
        try metadataEntries(name).filter { !$0.value.isEmpty }
    }

    /// The same with empty values.
    mutating func metadataEntries(_ name: String) throws(APIError) -> Metadata {
        var entries: Metadata = []
        for (key, value) in try takeMembers(of: name) {
            guard key.hasScalars(atMost: 40) else {
                throw .invalid(
                    "Metadata keys can have up to 40 characters, but you passed in a key that is "
                        + "\(key.unicodeScalars.count) characters.", param: name)
            }
            guard value.hasScalars(atMost: 500) else {
                throw .invalid(
                    "Metadata values can have up to 500 characters, but you passed in a value that "
                        + "is \(value.unicodeScalars.count) characters.",
                    param: APIError.shown("\(name)[\(key)]"))
            }
            entries.append(MetadataEntry(key: key, value: value))
        }
        let count = entries.count { !$0.value.isEmpty }
        guard count <= 50 else {
            throw .invalid(
                "You can only have up to 50 metadata keys, but you passed in \(count).",
                param: name)
        }
        return entries
    }

    /// Name, e-mail address, phone and address below `name`.
    package mutating func billingDetails(
        _ name: String, hasEmail: Bool = true
    ) throws(APIError) -> BillingDetails {
        var billing = BillingDetails()
        guard try group(name) else { return billing }
        billing.name = try clearableText("\(name)[name]")
        if hasEmail { billing.email = try emailAddress("\(name)[email]") }
        billing.phone = try clearableText("\(name)[phone]", characterCountMax: 20)
        let address = "\(name)[address]"
        guard try group(address) else { return billing }
        billing.line1 = try clearableText("\(address)[line1]")
        billing.line2 = try clearableText("\(address)[line2]")
        billing.city = try clearableText("\(address)[city]")
        billing.state = try clearableText("\(address)[state]")
        billing.postalCode = try clearableText("\(address)[postal_code]")
        billing.country = try country("\(address)[country]")
        return billing
    }

    /// Two letters of ISO 3166-1.
    mutating func country(_ name: String) throws(APIError) -> String? {
        guard let country = try clearableText(name) else { return nil }
        let letters = Array(country.utf8)
        guard letters.count == 2, letters.allSatisfy({ (0x41...0x5A).contains($0 & 0xDF) }) else {
            throw .invalid(
                "Country '\(APIError.shown(country))' is unknown. Try using a 2-character "
                    + "country code instead, such as 'US', 'EG', or 'GB'.", param: name)
        }
        return country.uppercased()
    }
}

extension APIError {
    static func empty(_ name: String) -> APIError {
        invalid(
            "You passed an empty string for '\(name)'. We assume empty values are an attempt to "
                + "unset a parameter; however '\(name)' cannot be unset. You should remove "
                + "'\(name)' from your request or supply a non-empty value.",
            code: "parameter_invalid_empty", param: name)
    }

    static func notPositive(_ name: String) -> APIError {
        invalid(
            "This value must be greater than or equal to 1.", code: "parameter_invalid_integer",
            param: name)
    }
}

extension String {
    fileprivate func hasScalars(atMost count: Int) -> Bool {
        utf8.count <= count || unicodeScalars.count <= count
    }

    /// Whether an e-mail address ends in a domain that mail can reach: `example.com`, and neither
    /// `example`, `example.c` nor `example..com`.
    package var hasDomainEnding: Bool {
        guard let sign = lastIndex(of: "@") else { return false }
        let labels = self[sign...].dropFirst().unicodeScalars
            .split(separator: ".", omittingEmptySubsequences: false)
        guard labels.count >= 2, let ending = labels.last, ending.count >= 2 else { return false }
        return labels.allSatisfy { label in
            !label.isEmpty
                && label.allSatisfy {
                    !$0.isASCII || $0 == "-" || Base62.value(of: UInt8(ascii: $0)) != nil
                }
        }
    }
}
