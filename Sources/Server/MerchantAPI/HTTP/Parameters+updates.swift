import Payments

// Parameters that change an object: one that was not sent keeps its value, and an empty one clears
// it.

extension Parameters {
    mutating func textUpdate(
        _ name: String, characterCountMax: Int = 5000
    ) throws(APIError) -> FieldUpdate<String> {
        guard has(name) else {
            // Refuses a group in the place of the text.
            _ = try take(name)
            return .keep
        }
        return .set(try clearableText(name, characterCountMax: characterCountMax))
    }

    mutating func emailUpdate(_ name: String) throws(APIError) -> FieldUpdate<String> {
        has(name) ? .set(try emailAddress(name)) : .keep
    }

    /// `metadata[key]=value`, `metadata[key]=` to unset one, and `metadata=` to unset all.
    mutating func metadataUpdate(_ name: String = "metadata") throws(APIError) -> MetadataUpdate {
        let clearsAll = has(name)
        return MetadataUpdate(clearsAll: clearsAll, entries: try metadataEntries(name))
    }

    /// Changes of name, e-mail address, phone and address, with the names that `name` gives them.
    mutating func contactChanges(
        _ name: (String) -> String
    ) throws(APIError) -> [ContactChange] {
        var changes: [ContactChange] = []
        func note(_ part: BillingDetails.Part, _ update: FieldUpdate<String>) {
            if case .set(let text) = update { changes.append(ContactChange(part, text)) }
        }
        note(.name, try textUpdate(name("name")))
        note(.email, try emailUpdate(name("email")))
        note(.phone, try textUpdate(name("phone"), characterCountMax: 20))
        let address = name("address")
        if has(address), try !group(address) {
            for part in BillingDetails.Part.ofAddress { changes.append(ContactChange(part, nil)) }
            return changes
        }
        for (part, word) in BillingDetails.Part.addressWords {
            note(part, try textUpdate("\(address)[\(word)]"))
        }
        if has("\(address)[country]") {
            changes.append(ContactChange(.country, try country("\(address)[country]")))
        }
        return changes
    }

    /// `shipping`, which is replaced as a whole.
    mutating func shippingUpdate(_ root: String = "shipping") throws(APIError) -> FieldUpdate<
        BillingDetails
    > {
        guard try group(root) else { return has(root) ? .set(nil) : .keep }
        for name in ["\(root)[name]", "\(root)[address]"] {
            let isThere = name.hasSuffix("[name]") ? has(name) : try group(name)
            guard isThere else { throw .missing(name) }
        }
        return .set(try billingDetails(root, hasEmail: false))
    }

    /// The customer of a payment.
    mutating func customerUpdate() throws(APIError) -> FieldUpdate<CustomerID> {
        switch try textUpdate("customer") {
        case .keep: return .keep
        case .set(nil): return .set(nil)
        case .set(let text?):
            guard let id = CustomerID(text) else {
                throw .noSuch("customer", text, param: "customer", status: 400)
            }
            return .set(id)
        }
    }

    /// `setup_future_usage`, which an empty text clears.
    mutating func futureUsageUpdate() throws(APIError) -> FieldUpdate<FutureUsage> {
        switch try textUpdate("setup_future_usage") {
        case .keep: return .keep
        case .set(nil): return .set(nil)
        case .set(let word?):
            guard let usage = FutureUsage(word: word) else {
                throw .invalid(
                    "Invalid setup_future_usage: must be one of off_session or on_session",
                    param: "setup_future_usage")
            }
            return .set(usage)
        }
    }
}

extension FutureUsage {
    /// As the API writes it.
    var word: String {
        switch self {
        case .onSession: "on_session"
        case .offSession: "off_session"
        }
    }

    fileprivate init?(word: String) {
        switch word {
        case "on_session": self = .onSession
        case "off_session": self = .offSession
        default: return nil
        }
    }
}

extension BillingDetails.Part {
    fileprivate static let addressWords: [(BillingDetails.Part, String)] = [
        (.line1, "line1"), (.line2, "line2"), (.city, "city"), (.state, "state"),
        (.postalCode, "postal_code"),
    ]
    fileprivate static let ofAddress = addressWords.map(\.0) + [.country]
}
