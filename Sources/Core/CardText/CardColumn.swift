/// A column of a card file, by the name that `--column` and errors use.
public enum CardColumn: String, Sendable, CaseIterable {
    case customer, method
    /// The method's id where `method` is empty, as in Stripe's SEPA file.
    case source
    /// The id of the customer's default method, or yes.
    case isDefault = "default"
    /// The customer's.
    case name, email, description

    case number
    /// Month and year in one column.
    case expiry
    case month = "exp_month"
    case year = "exp_year"
    case networkID = "network_id"

    case iban
    case reference = "mandate_reference"
    case signed = "mandate_date"
    case creditor = "creditor_id"

    /// The name on the card or the account.
    case holder
    case line1, line2, city, state, country
    case postalCode = "postal_code"

    /// Its heading in Stripe's file of cards, in that file's order.
    static let ofCards: [(column: CardColumn, heading: String)] = [
        (.description, "description"), (.name, "name"), (.email, "email"), (.customer, "id"),
        (.city, "card.address_city"), (.country, "card.address_country"),
        (.line1, "card.address_line1"), (.line2, "card.address_line2"),
        (.state, "card.address_state"), (.postalCode, "card.address_zip"),
        (.month, "card.exp_month"), (.year, "card.exp_year"), (.method, "card.id"),
        (.holder, "card.name"), (.number, "card.number"), (.isDefault, "default_source"),
        (.networkID, "card.transaction_ids"),
    ]

    /// The same for SEPA, where Stripe's columns end with the currency. A debit needs the day of
    /// the signature and the former creditor, and outside the EEA the address.
    static let ofMandates: [(column: CardColumn?, heading: String)] = [
        (.customer, "customer_id"), (.email, "email"), (.description, "description"),
        (.source, "source_id"), (.method, "payment_method_id"), (.holder, "owner_name"),
        (.iban, "iban"), (.reference, "mandate_reference"), (nil, "currency"),
        (.signed, "mandate_date"), (.creditor, "creditor_id"), (.name, "name"),
        (.isDefault, "default_source"), (.line1, "line1"), (.line2, "line2"), (.city, "city"),
        (.state, "state"), (.postalCode, "postal_code"), (.country, "country"),
    ]

    /// The headings that mean it, as `name` gives them. The first that a file has counts.
    var headings: [[UInt8]] {
        let stripes =
            Self.ofMandates.filter { $0.column == self }.map(\.heading)
            + Self.ofCards.filter { $0.column == self }.map(\.heading)
        // In other files these words mean a kind of payment, or its origin.
        let own = self == .method || self == .source ? [] : [rawValue]
        return (stripes + own).map { Self.name($0.utf8) }
    }

    /// A heading without its blanks and signs, in small letters.
    static func name(_ heading: some Sequence<UInt8>) -> [UInt8] {
        heading.compactMap { byte in
            if (byte | 32) &- 97 < 26 { return byte | 32 }
            return byte &- 48 < 10 || byte >= 128 ? byte : nil
        }
    }
}

/// The form of the column `expiry`, for values that do not show it.
public enum ExpiryFormat: String, Sendable, CaseIterable {
    case mmyy, yymm
    /// A whole date. It is never assumed, as a spreadsheet makes a day of this year of `12/30`.
    case date
}
