public import Payments
public import Primitives

/// Conditions on a merchant's objects, as `status:"succeeded" AND metadata["order"]:"7"` has them.
public struct SearchQuery: Hashable, Sendable {
    public enum Field: Hashable, Sendable {
        case amount, created, currency, customer, status
        case email, name, phone
        case disputed, refunded
        case cardBrand, lastFour, expiryMonth, expiryYear, fingerprint, postalCode
        /// From version 7 of the cluster on.
        case receiptEmail, description, billingEmail
        /// Any e-mail address, name or order reference of a payment. From version 10 on.
        case text
        /// Of products and prices. From version 10 on.
        case active, lookupKey, product, shippable, type, url
        /// Of invoices. From version 23 on.
        case number, subscription
        case metadata(String)

        /// Whether `equal` looks for words, as the public API does in fields of type string.
        public var hasWords: Bool { self == .email || self == .name || self == .phone }
    }

    public enum Comparison: UInt8, Sendable {
        case equal = 0
        case contains, above, atLeast, below, atMost
        /// Equal, also in capitals.
        case same
    }

    public struct Condition: Hashable, Sendable {
        public let field: Field
        public let comparison: Comparison
        /// In lower case unless capitals count; nil for an object whose field is missing or empty.
        public let value: String?
        public let isNegated: Bool

        public init(_ field: Field, _ comparison: Comparison, _ value: String?, isNegated: Bool) {
            self.field = field
            self.comparison = comparison
            self.value = comparison == .same ? value : value?.lowercased()
            self.isNegated = isNegated
        }

        fileprivate func holds(for found: String?) -> Bool {
            guard let value else { return (found?.isEmpty ?? true) != isNegated }
            if comparison == .same { return (found == value) != isNegated }
            guard let found = found?.lowercased() else { return isNegated }
            let holds =
                switch comparison {
                case .equal, .same:
                    found == value || (field.hasWords && SearchQuery.hasWords(of: value, found))
                case .contains:
                    found.utf8.indices.contains { found.utf8[$0...].starts(with: value.utf8) }
                case .above, .atLeast, .below, .atMost:
                    Int64(found).flatMap { found in
                        Int64(value).map { isInOrder(found, $0) }
                    } ?? false
                }
            return holds != isNegated
        }

        private func isInOrder(_ found: Int64, _ value: Int64) -> Bool {
            switch comparison {
            case .above: found > value
            case .atLeast: found >= value
            case .below: found < value
            case .atMost: found <= value
            case .equal, .same, .contains: found == value
            }
        }
    }

    public let conditions: [Condition]
    /// Whether all conditions have to hold, or one.
    public let needsAll: Bool

    /// As many as the public API allows.
    public static let conditionCountMax = 10

    public init(_ conditions: [Condition], needsAll: Bool) {
        self.conditions = conditions
        self.needsAll = needsAll
    }

    /// Only blanks and the signs between names end a word: an e-mail address is one word, so that
    /// one person's never finds another's.
    public static func words(of text: String) -> [Substring] {
        text.split { $0.isWhitespace || ",;()\"".contains($0) }
    }

    /// Whether a text has all words of the wanted one, in their order.
    private static func hasWords(of wanted: String, _ text: String) -> Bool {
        var missing = words(of: wanted)[...]
        guard !missing.isEmpty else { return false }
        for word in words(of: text) where word == missing.first { missing.removeFirst() }
        return missing.isEmpty
    }

    private func matches(
        hasText: (String) -> Bool = { _ in false }, _ value: (Field) -> String?
    ) -> Bool {
        func holds(_ condition: Condition) -> Bool {
            guard condition.field == .text, let text = condition.value else {
                return condition.holds(for: value(condition.field))
            }
            return hasText(text) != condition.isNegated
        }
        return needsAll ? conditions.allSatisfy(holds) : conditions.contains(where: holds)
    }

    /// The seconds in which a match was created, as far as the conditions say so.
    public var creationRange: (from: Int64?, through: Int64?) {
        var (from, through): (Int64?, Int64?)
        for condition in conditions
        where needsAll && condition.field == .created && !condition.isNegated {
            guard let value = condition.value.flatMap({ Int64($0) }) else { continue }
            if [.above, .atLeast, .equal].contains(condition.comparison) {
                from = max(from ?? value, value)
            }
            if [.below, .atMost, .equal].contains(condition.comparison) {
                through = min(through ?? value, value)
            }
        }
        return (from, through)
    }

    /// Whether nodes before version 7 cannot read it.
    public var usesFurtherFields: Bool {
        conditions.contains { [.receiptEmail, .description, .billingEmail].contains($0.field) }
    }

    /// The values of its `text` conditions.
    public var texts: [String] { conditions.compactMap { $0.field == .text ? $0.value : nil } }

    /// - Parameter hasText: decides one of `texts`, for which the payment alone is not enough.
    public func matches(_ payment: Payment, hasText: (String) -> Bool = { _ in false }) -> Bool {
        matches(hasText: hasText) { payment.searchValue($0) }
    }

    /// Whether a charge of the payment matches.
    public func matches(
        _ charge: Attempt, of payment: Payment, hasText: (String) -> Bool = { _ in false }
    ) -> Bool {
        matches(hasText: hasText) { payment.searchValue($0, of: charge) }
    }

    /// False for a deleted customer.
    public func matches(_ customer: Customer) -> Bool {
        customer.details != nil && matches { customer.searchValue($0) }
    }

    /// For a product or a price.
    public func matches(_ record: MerchantRecord) -> Bool {
        !record.isDeleted && matches { record.searchValue($0) }
    }
}

extension Payment {
    /// The text that conditions are compared with; nil without the field.
    public func searchValue(_ field: SearchQuery.Field) -> String? {
        switch field {
        case .amount: "\(terms.amount.minorUnits)"
        case .created: "\(created.seconds)"
        case .status: statusName.word
        default: terms.searchValue(field)
        }
    }

    public func searchValue(_ field: SearchQuery.Field, of charge: Attempt) -> String? {
        switch field {
        case .amount: "\(charge.hold?.authorized ?? charge.amount)"
        case .created: "\(charge.created.seconds)"
        case .status: charge.failure == nil ? "succeeded" : "failed"
        case .disputed: "\(charge.captured > 0 && !disputes.isEmpty)"
        // In full, in part, or not at all.
        case .refunded:
            charge.collectible > 0 && amountRefunded > 0
                ? "\(amountRefunded >= charge.collectible)" : nil
        case .cardBrand: charge.method.instrument.card?.brand.name
        case .lastFour: charge.method.instrument.card?.lastFour
        case .expiryMonth: charge.method.instrument.card.map { "\($0.expiry.month)" }
        case .expiryYear: charge.method.instrument.card.map { "\($0.expiry.year)" }
        case .fingerprint: charge.method.instrument.card?.fingerprint
        case .postalCode: charge.method.billing.postalCode
        case .billingEmail: charge.method.billing.email
        default: terms.searchValue(field)
        }
    }
}

extension Customer {
    public func searchValue(_ field: SearchQuery.Field) -> String? {
        switch field {
        case .created: "\(created.seconds)"
        case .email: details?.contact.email
        case .name: details?.contact.name
        case .phone: details?.contact.phone
        case .metadata(let key): details?.metadata.first { $0.key == key }?.value
        default: nil
        }
    }
}

extension PaymentTerms {
    fileprivate func searchValue(_ field: SearchQuery.Field) -> String? {
        switch field {
        case .currency: amount.currency.code
        case .customer: details.customer?.description
        case .receiptEmail: receiptEmail
        case .description: description
        case .metadata(let key): metadata.first { $0.key == key }?.value
        default: nil
        }
    }
}

extension Refusal.StatusName {
    /// The status as the API writes it.
    public var word: String {
        switch self {
        case .requiresPaymentMethod: "requires_payment_method"
        case .requiresConfirmation: "requires_confirmation"
        case .requiresAction: "requires_action"
        case .processing: "processing"
        case .requiresCapture: "requires_capture"
        case .succeeded: "succeeded"
        case .canceled: "canceled"
        }
    }
}

extension SearchQuery.Field {
    /// All but metadata. Their places are their tags.
    public static let plain: [Self] = [
        .amount, .created, .currency, .customer, .status, .email, .name, .phone, .disputed,
        .refunded, .cardBrand, .lastFour, .expiryMonth, .expiryYear, .fingerprint, .postalCode,
        .receiptEmail, .description, .billingEmail, .text,
        .active, .lookupKey, .product, .shippable, .type, .url, .number, .subscription,
    ]
}

extension SearchQuery.Field: BinaryCodable {
    /// A place in `plain`, or 255 and a key.
    public func encode(to writer: inout ByteWriter) {
        if case .metadata(let key) = self {
            writer.fields(UInt8.max, key)
        } else if let place = Self.plain.firstIndex(of: self) {
            writer.fields(UInt8(place))
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        let place = try reader.readByte()
        if place == .max {
            self = .metadata(try reader.field())
        } else if Self.plain.indices.contains(Int(place)) {
            self = Self.plain[Int(place)]
        } else {
            throw .invalid(what: "field of a search", offset: start)
        }
    }
}

extension SearchQuery: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(needsAll)
        writer.writeArray(conditions) { writer, condition in
            writer.fields(condition.field, condition.comparison.rawValue, condition.value)
            writer.fields(condition.isNegated)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        needsAll = try reader.field()
        conditions = try reader.readArray { (reader) throws(DecodingError) in
            Condition(
                try reader.field(), try reader.readEnum(), try reader.field(String?.self),
                isNegated: try reader.field())
        }
        guard (1...Self.conditionCountMax).contains(conditions.count) else {
            throw .invalid(what: "conditions of a search", offset: start)
        }
    }
}
