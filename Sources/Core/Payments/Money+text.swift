extension Money {
    /// The amount for people, as in `$1,234.50`, `¥500` and `12.00 sek`.
    package var formatted: String { formatted(furtherPlaces: "") }

    /// The same with the currency's code behind it, as in `$0.50 usd`.
    package var formattedWithCode: String {
        symbol == nil ? formatted : "\(formatted) \(currency.code)"
    }

    /// - Parameter furtherPlaces: the digits of a fraction of the minor unit.
    package func formatted(furtherPlaces: String) -> String {
        let magnitude = Array("\(minorUnits.magnitude)".utf8)
        let exponent = currency.apiExponent
        let padded =
            Array(repeating: UInt8(ascii: "0"), count: max(0, exponent + 1 - magnitude.count))
            + magnitude
        let whole = padded.dropLast(exponent)
        var digits: [UInt8] = []
        for (place, digit) in whole.enumerated() {
            if place > 0, (whole.count - place) % 3 == 0 { digits.append(UInt8(ascii: ",")) }
            digits.append(digit)
        }
        let places = Array(padded.suffix(exponent)) + Array(furtherPlaces.utf8)
        if !places.isEmpty { digits += [UInt8(ascii: ".")] + places }
        let (sign, number) = (minorUnits < 0 ? "-" : "", String(decoding: digits, as: UTF8.self))
        return symbol.map { sign + $0 + number } ?? "\(sign)\(number) \(currency.code)"
    }

    private var symbol: String? {
        switch currency.code {
        case "usd": "$"
        case "eur": "€"
        case "gbp": "£"
        case "jpy": "¥"
        case "inr": "₹"
        default: nil
        }
    }
}
