import Records
import Requests

// The language of searches, as the public API documents it (docs.stripe.com/search):
//
//   status:"succeeded" AND metadata["order"]:"7" AND -currency:'eur' AND amount>1000
//
//   :  equal, whatever the case      ~  contains, at least three characters     > >= < <=  numbers
//   -  not                           null instead of a value: an object without the field
//
// A blank between two clauses means AND. Keywords and null may be in capitals.

/// Reads the text of a search, one clause after the other.
struct SearchText {
    private let kind: SearchPage.Kind
    private let text: [Character]
    private var place = 0
    private var known: ResolvedIDs?
    /// The values that are compared with ids.
    private var ids: [String] = []

    /// The prefixes of the ids that fields have. A `text` finds a payment by that of its method.
    private static let prefixes: [SearchQuery.Field: String] = [
        .customer: "cus_", .subscription: "sub_", .text: "pm_",
    ]

    /// Reads a text with imported ids a second time, when their native ones are known.
    static func read(
        _ text: String, _ kind: SearchPage.Kind, by merchant: MerchantReader
    ) async throws(APIError) -> SearchQuery {
        var reader = SearchText(kind: kind, text: Array(text))
        let query = try reader.query()
        let foreign = reader.ids.filter { !merchant.caller.merchant.hasMade($0) }
        guard !foreign.isEmpty else { return query }
        (reader.place, reader.known) = (0, try await ResolvedIDs(foreign, by: merchant))
        return try reader.query()
    }

    private mutating func query() throws(APIError) -> SearchQuery {
        var conditions = [try condition()]
        var joint: String?
        while true {
            let blanks = take { $0.isWhitespace }
            guard place < text.count else { break }
            guard let word = keyword() ?? (blanks.isEmpty ? nil : "AND") else {
                throw malformed("there has to be a blank, AND or OR between two conditions")
            }
            guard joint == nil || joint == word else {
                throw malformed("AND and OR cannot be mixed, and a blank means AND")
            }
            joint = word
            conditions.append(try condition())
        }
        guard conditions.count <= SearchQuery.conditionCountMax else {
            throw malformed("there can be up to \(SearchQuery.conditionCountMax) conditions")
        }
        return SearchQuery(conditions, needsAll: joint != "OR")
    }

    /// Takes AND or OR, and leaves any other word.
    private mutating func keyword() -> String? {
        let start = place
        let word = take { $0.isLetter }.uppercased()
        if word == "AND" || word == "OR" { return word }
        place = start
        return nil
    }

    private mutating func condition() throws(APIError) -> SearchQuery.Condition {
        skipBlanks()
        let isNegated = takeIf("-")
        let (field, isNumber) = try field()
        skipBlanks()
        let sign = take { ":~<>=".contains($0) }
        let comparisons: [String: SearchQuery.Comparison] = [
            ":": .equal, "~": .contains, ">": .above, ">=": .atLeast, "<": .below, "<=": .atMost,
        ]
        guard let comparison = comparisons[isNumber && sign == "=" ? ":" : sign] else {
            throw malformed("a field is followed by one of : ~ > >= < <=")
        }
        skipBlanks()
        var value = try value()
        if comparison == .equal, let id = value, let prefix = Self.prefixes[field],
            field != .text || ["pm_", "card_", "src_"].contains(where: { id.hasPrefix($0) })
        {
            ids.append(id)
            value = known?.native(id, prefix: prefix) ?? id
        }
        switch comparison {
        case .equal, .same: break
        case .contains:
            guard !isNumber, value?.count ?? 0 >= 3 else {
                throw malformed("~ needs a text of at least three characters")
            }
        case .above, .atLeast, .below, .atMost:
            guard isNumber else { throw malformed("\(sign) compares numbers only") }
        }
        guard field != .disputed || ["true", "false"].contains(value?.lowercased()) else {
            throw malformed("disputed is \"true\" or \"false\"")
        }
        guard field != .text || (comparison == .equal && value != nil) else {
            throw malformed("text takes words in quotes, as in text:\"ada king\"")
        }
        guard !isNumber || value.map({ Int64($0) != nil }) ?? (comparison == .equal) else {
            throw malformed("the value has to be a whole number")
        }
        return SearchQuery.Condition(
            field, comparison, isNumber ? value.flatMap { Int64($0) }.map { "\($0)" } : value,
            isNegated: isNegated)
    }

    private mutating func field() throws(APIError) -> (SearchQuery.Field, isNumber: Bool) {
        let name = take { $0.isLetter || $0.isNumber || $0 == "_" || $0 == "." }
        if name == "metadata" {
            guard takeIf("["), let key = try value(), takeIf("]") else {
                throw malformed("metadata needs a key, as in metadata[\"order\"]:\"7\"")
            }
            return (.metadata(key), false)
        }
        let terminal = Self.terminals.first { name.hasPrefix($0) }
        let online = terminal.map { Self.card + name.dropFirst($0.count) } ?? name
        guard let found = Self.fields(of: kind).first(where: { $0.name == online }) else {
            let names = Self.fields(of: kind).map(\.name).joined(separator: ", ")
            throw malformed(
                "'\(APIError.shown(name))' is no field that can be searched; these are metadata, "
                    + names)
        }
        return (terminal == nil ? found.field : Self.fieldOfNoCharge, found.isNumber)
    }

    private static let card = "payment_method_details.card."
    /// Sunny has no terminals, so their fields are null in every charge.
    private static let terminals = [
        "payment_method_details.card_present.", "payment_method_details.interac_present.",
    ]
    private static let fieldOfNoCharge = SearchQuery.Field.phone

    private static func fields(
        of kind: SearchPage.Kind
    ) -> [(name: String, field: SearchQuery.Field, isNumber: Bool)] {
        switch kind {
        case .customers:
            [
                ("created", .created, true), ("email", .email, false), ("name", .name, false),
                ("phone", .phone, false),
            ]
        case .products:
            [
                ("active", .active, false), ("created", .created, true),
                ("description", .description, false), ("name", .name, false),
                ("shippable", .shippable, false), ("url", .url, false),
            ]
        case .prices:
            [
                ("active", .active, false), ("created", .created, true),
                ("currency", .currency, false), ("lookup_key", .lookupKey, false),
                ("product", .product, false), ("type", .type, false),
            ]
        case .subscriptions: [("created", .created, true), ("status", .status, false)]
        case .invoices:
            [
                ("created", .created, true), ("currency", .currency, false),
                ("customer", .customer, false), ("number", .number, false),
                ("status", .status, false), ("subscription", .subscription, false),
                ("total", .amount, true),
            ]
        case .payments:
            [
                ("amount", .amount, true), ("created", .created, true),
                ("currency", .currency, false), ("customer", .customer, false),
                ("description", .description, false), ("receipt_email", .receiptEmail, false),
                ("status", .status, false), ("text", .text, false),
            ]
        case .charges:
            [
                ("amount", .amount, true), ("created", .created, true),
                ("currency", .currency, false), ("customer", .customer, false),
                ("description", .description, false), ("disputed", .disputed, false),
                ("receipt_email", .receiptEmail, false), ("refunded", .refunded, false),
                ("status", .status, false), (card + "brand", .cardBrand, false),
                (card + "exp_month", .expiryMonth, true), (card + "exp_year", .expiryYear, true),
                (card + "fingerprint", .fingerprint, false), (card + "last4", .lastFour, false),
                ("billing_details.address.postal_code", .postalCode, false),
                ("billing_details.email", .billingEmail, false), ("text", .text, false),
            ]
        }
    }

    /// A quoted text, a number, true or false; nil for null.
    private mutating func value() throws(APIError) -> String? {
        guard place < text.count else { throw malformed("a value is missing at the end") }
        guard let quote = ["\"", "'"].first(where: { $0 == text[place] }) else {
            let word = take { $0.isLetter || $0.isNumber || $0 == "-" }.lowercased()
            guard Int64(word) != nil || ["true", "false", "null"].contains(word) else {
                throw malformed("a text has to be in quotes")
            }
            return word == "null" ? nil : word
        }
        place += 1
        var value = ""
        while place < text.count, text[place] != quote {
            if text[place] == "\\", place + 1 < text.count { place += 1 }
            value.append(text[place])
            place += 1
        }
        guard takeIf(quote) else { throw malformed("a quote is not closed") }
        return value
    }

    private mutating func skipBlanks() { _ = take { $0.isWhitespace } }

    private mutating func take(while belongs: (Character) -> Bool) -> String {
        let start = place
        while place < text.count, belongs(text[place]) { place += 1 }
        return String(text[start..<place])
    }

    private mutating func takeIf(_ sign: Character) -> Bool {
        guard place < text.count, text[place] == sign else { return false }
        place += 1
        return true
    }

    private func malformed(_ reason: String) -> APIError {
        .invalid("Invalid query, at character \(place + 1): \(reason).", param: "query")
    }
}
