/// A column of a file of card ranges.
public enum RangeColumn: String, Sendable, CaseIterable {
    /// A prefix, or the first number of a range.
    case low
    case high, country, funding
    /// Yes or no, where the funding says only credit or debit.
    case prepaid
    case product

    /// The headings that mean it, as `name` gives them. The first that a file has counts.
    var headings: [[UInt8]] {
        let words: String =
            switch self {
            case .low:
                Self.bounds(["low", "start", "from", "min"])
                    + " low start from " + Self.prefixWords
            case .high: Self.bounds(["high", "end", "to", "max"]) + " high end to"
            case .country:
                """
                alpha2 isocode2 countryalpha2 isoa2 iso2 countrya2 alpha3 isocode3 countryalpha3 \
                isoa3 iso3 countrya3 issuercountrycode issuingcountrycode countrycode countryiso \
                countrynumeric isonumber issuercountry issuingcountry cardcountry country
                """
            case .funding:
                "funding fundingsource accountfundingsource fundingtype cardfunding cardtype type"
            case .prepaid: "prepaid isprepaid prepaidindicator"
            case .product:
                """
                product productdescription productname cardproduct producttype category \
                cardcategory level cardlevel productcode productid
                """
            }
        return words.utf8.split(separator: UInt8(ascii: " ")).map { Array($0) }
    }

    private static let prefixWords = "bin iin prefix binnum binnumber binprefix cardprefix"

    /// The headings of `low` that need no `high`.
    static let prefixHeadings = prefixWords.utf8.split(separator: UInt8(ascii: " ")).map {
        Array($0)
    }

    private static func bounds(_ ends: [String]) -> String {
        ["accountrange", "range", "binrange", "iin", "bin", "pan"].flatMap { subject in
            ends.flatMap { [$0 + subject, subject + $0] }
        }.joined(separator: " ")
    }

    /// A heading without its blanks and signs, in small letters.
    static func name(_ heading: some Sequence<UInt8>) -> [UInt8] {
        heading.compactMap { byte in
            if (byte | 32) &- 97 < 26 { return byte | 32 }
            return byte &- 48 < 10 || byte >= 128 ? byte : nil
        }
    }
}
