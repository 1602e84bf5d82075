public import Payments

/// The texts that callers have chosen for an object, each under its parameter's name in the API.
public struct FreeTexts: Sendable, ExpressibleByDictionaryLiteral {
    package struct Entry: Hashable, Sendable {
        /// The whole parameter, such as `shipping[name]`.
        package let field: String
        /// Its last part, which tells an order number from a card number.
        package let name: String
        package let text: String
        /// Whether the text alone points to a person, as a name does and a city does not.
        package let identifies: Bool
    }

    package private(set) var entries: [Entry] = []

    public init() {}

    public init(dictionaryLiteral elements: (String, String?)...) {
        for (name, text) in elements { add(name, text) }
    }

    /// With a list of texts under one name.
    public func with(_ name: String, _ texts: [String?], identifies: Bool = false) -> FreeTexts {
        var all = self
        for text in texts { all.add(name, text, identifies: identifies) }
        return all
    }

    /// The same without a conversion of the array.
    public func with(_ name: String, _ texts: [String], identifies: Bool = false) -> FreeTexts {
        var all = self
        for text in texts { all.add(name, text, identifies: identifies) }
        return all
    }

    public func with(_ metadata: Metadata, identifies: Bool = false) -> FreeTexts {
        var all: FreeTexts = [:]
        for entry in metadata { all.add(entry.key, entry.value, identifies: identifies) }
        return with(all, under: "metadata")
    }

    /// With the members of a nested object; without a group, with further members of this one.
    public func with(_ members: FreeTexts?, under group: String? = nil) -> FreeTexts {
        var all = self
        for one in members?.entries ?? [] {
            let (head, rest) = one.field.splitBeforeBracket
            let field = group.map { "\($0)[\(head)]\(rest)" } ?? one.field
            all.entries.append(
                Entry(field: field, name: one.name, text: one.text, identifies: one.identifies))
        }
        return all
    }

    private mutating func add(_ name: String, _ text: String?, identifies: Bool = false) {
        guard let text, !text.isEmpty else { return }
        entries.append(Entry(field: name, name: name, text: text, identifies: identifies))
    }

    /// The entries that the other texts lack.
    package func subtracting(_ other: FreeTexts) -> FreeTexts {
        var rest = self
        let known = Set(other.entries)
        rest.entries.removeAll { known.contains($0) }
        return rest
    }

    package func without(_ exempt: [ExemptField]) -> FreeTexts {
        guard !exempt.isEmpty else { return self }
        var rest = self
        rest.entries.removeAll { entry in exempt.contains { $0.covers(entry.field) } }
        return rest
    }

    /// The first field with a card number in its text or in a key of metadata. The result never
    /// holds the number.
    package var fieldWithCardNumber: String? {
        for entry in entries {
            if CardNumber.isEvident(in: entry.field) { return entry.field.splitBeforeBracket.head }
            if CardNumber.isEvident(in: entry.text, named: entry.name) { return entry.field }
        }
        return nil
    }
}

extension String {
    fileprivate var splitBeforeBracket: (head: String, rest: String) {
        let head = utf8.prefix { $0 != UInt8(ascii: "[") }
        return (
            String(decoding: head, as: UTF8.self),
            String(decoding: utf8.dropFirst(head.count), as: UTF8.self)
        )
    }
}

extension BillingDetails {
    package var texts: FreeTexts {
        let place: FreeTexts = [
            "line2": line2, "city": city, "state": state, "postal_code": postalCode,
        ]
        return FreeTexts().with("name", [name], identifies: true)
            .with("email", [email], identifies: true).with("phone", [phone], identifies: true)
            .with(place.with("line1", [line1], identifies: true), under: "address")
    }
}

extension PaymentTerms {
    package var texts: FreeTexts {
        let own: FreeTexts = [
            "description": description, "statement_descriptor": statementDescriptor,
            "statement_descriptor_suffix": statementDescriptorSuffix,
        ]
        return own.with("receipt_email", [receiptEmail], identifies: true).with(metadata)
            .with(details.shipping?.texts, under: "shipping")
    }
}
