import Payments

/// Writes amounts as people of one locale do, by the patterns of the Unicode CLDR.
struct AmountFormat: Sendable {
    enum Layout: Sendable {
        /// `$1.00`, with a blank behind a sign that ends in a letter.
        case before
        /// `€ 1,00`
        case beforeApart
        /// `1,00 €`
        case after
        /// The same within text that runs from right to left.
        case rightToLeft
    }

    /// In lower case.
    let tag: String
    let layout: Layout
    let group: String
    let point: String
    /// Numbers with fewer digits before the point have no groups.
    var groupsFrom = 4
    /// The digits of each group but the last, which has three.
    var groupSize = 3
    var zero: Unicode.Scalar = "0"

    private init(_ tag: String, _ layout: Layout, _ group: String, _ point: String) {
        self.tag = tag
        self.layout = layout
        self.group = group
        self.point = point
    }

    private static let (blank, narrow) = ("\u{A0}", "\u{202F}")

    static let english = AmountFormat("en", .before, ",", ".")

    /// By language, and by region where that differs.
    static let all: [String: AmountFormat] = {
        let indian = ["en-in", "hi"].map { tag in
            var format = AmountFormat(tag, .before, ",", ".")
            format.groupSize = 2
            return format
        }
        let longer = [
            AmountFormat("es", .after, ".", ","), AmountFormat("it", .after, ".", ","),
            AmountFormat("pl", .after, blank, ","), AmountFormat("pt-pt", .after, blank, ","),
        ].map { format in
            var format = format
            format.groupsFrom = 5
            return format
        }
        let eastern = ["ar-eg", "ar-sa"].map { tag in
            var format = AmountFormat(tag, .rightToLeft, "\u{66C}", "\u{66B}")
            format.zero = "\u{660}"
            return format
        }
        let likeEnglish = ["en-gb", "en-au", "en-ca", "es-419", "es-mx", "ja", "zh"].map {
            AmountFormat($0, .before, ",", ".")
        }
        let others = [
            english, AmountFormat("de", .after, ".", ","),
            AmountFormat("de-at", .beforeApart, ".", ","),
            AmountFormat("de-ch", .beforeApart, "'", "."),
            AmountFormat("fr", .after, narrow, ","), AmountFormat("fr-ca", .after, blank, ","),
            AmountFormat("fr-ch", .after, narrow, "."), AmountFormat("pt", .beforeApart, ".", ","),
            AmountFormat("nl", .beforeApart, ".", ","), AmountFormat("ar", .rightToLeft, ",", "."),
            AmountFormat("he", .rightToLeft, ",", "."),
            AmountFormat("sw", .beforeApart, ",", "."), AmountFormat("id", .before, ".", ","),
            AmountFormat("sw-ke", .beforeApart, ",", "."), AmountFormat("tr", .before, ".", ","),
        ]
        let formats: [AmountFormat] = [indian, longer, eastern, likeEnglish, others].flatMap { $0 }
        return Dictionary(uniqueKeysWithValues: formats.map { ($0.tag, $0) })
    }()

    /// With all digits that can be charged: a page never rounds.
    func text(_ money: Money) -> String {
        let currency = money.currency
        let exponent = min(currency.exponent, currency.apiExponent)
        // The API counts some currencies in hundredths that they do not have.
        let units = String(
            String(money.minorUnits.magnitude).dropLast(currency.apiExponent - exponent))
        let padded = String(repeating: "0", count: max(0, exponent + 1 - units.count)) + units
        let fraction = exponent == 0 ? "" : point + digits(padded.suffix(exponent))
        let number = grouped(padded.dropLast(exponent)) + fraction
        let symbol = CurrencySymbols.symbol(of: currency, in: tag)
        switch layout {
        case .before: return symbol + (symbol.last?.isLetter == true ? Self.blank : "") + number
        case .beforeApart: return symbol + Self.blank + number
        case .after: return number + Self.blank + symbol
        case .rightToLeft:
            // The marks keep the sign to the left of the number, and the parts of `US$` in order.
            let end = symbol.first?.isASCII == true ? "\u{200E}" : "\u{200F}"
            return "\u{200F}\(number)\(Self.blank)\u{200F}\(symbol)\(end)"
        }
    }

    func text(_ share: Percentage) -> String {
        var places = String(10_000 + share.millionths % 10_000).dropFirst()
        while places.last == "0" { places.removeLast() }
        let number =
            count(share.millionths / 10_000) + (places.isEmpty ? "" : point + digits(places))
        return number + (layout == .after ? Self.blank : "") + "%"
    }

    func count(_ number: Int64) -> String { grouped(String(number.magnitude)[...]) }

    private func grouped(_ whole: Substring) -> String {
        guard whole.count >= groupsFrom else { return digits(whole) }
        var groups = [whole.suffix(3)]
        var rest = whole.dropLast(3)
        while !rest.isEmpty {
            groups.insert(rest.suffix(groupSize), at: 0)
            rest = rest.dropLast(groupSize)
        }
        return groups.map(digits).joined(separator: group)
    }

    private func digits(_ ascii: Substring) -> String {
        String(
            String.UnicodeScalarView(
                ascii.utf8.compactMap { Unicode.Scalar(zero.value + UInt32($0 - 0x30)) }))
    }
}
