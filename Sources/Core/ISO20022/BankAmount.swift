public import Payments

/// An amount as ISO 20022 has it: up to 18 digits, five of them behind the point.
public struct BankAmount: Hashable, Sendable, CustomStringConvertible {
    /// In 100,000ths of the major unit; negative for a debit.
    var value: Int128
    /// Three letters in lower case; they may be of no currency that Sunny knows.
    public let currency: String

    private static let placeCount = 5

    public init(_ money: Money) {
        value = Int128(money.minorUnits) * Self.unit(places: money.currency.apiExponent)
        currency = money.currency.code
    }

    /// Nil for anything but digits around a point.
    public init?(_ text: String, currency: String) {
        let digits = text.utf8.dropFirst(text.hasPrefix("+") ? 1 : 0)
        var (value, places, hasDigit): (Int128, Int?, Bool) = (0, nil, false)
        for byte in digits {
            if byte == UInt8(ascii: "."), places == nil {
                places = 0
                continue
            }
            guard byte.isDigit, value < 1_000_000_000_000_000_000_000_000 else { return nil }
            hasDigit = true
            if places == Self.placeCount {
                guard byte == UInt8(ascii: "0") else { return nil }
            } else {
                (value, places) = (value * 10 + Int128(byte & 15), places.map { $0 + 1 })
            }
        }
        self.value = value * Self.unit(places: places ?? 0)
        self.currency = currency.lowercased()
        guard hasDigit, self.value < 100_000_000_000_000_000_000_000, currency.utf8.count == 3,
            self.currency.utf8.allSatisfy({ ($0 ^ 0x20).isCapital })
        else { return nil }
    }

    /// In the API's units; nil for an unknown currency, or a fraction of those units.
    public var money: Money? {
        guard let known = Currency(code: currency) else { return nil }
        let (units, rest) = value.quotientAndRemainder(
            dividingBy: Self.unit(places: known.apiExponent))
        guard rest == 0, units.magnitude < 1 << 60 else { return nil }
        return Money(minorUnits: Int64(units), currency: known)
    }

    /// The digits without a sign, with at least the decimal places of ISO 4217.
    public var digits: String {
        let (whole, rest) = value.magnitude.quotientAndRemainder(dividingBy: 100_000)
        var fraction = "\(rest + 100_000)".dropFirst()
        let placeCount = Currency(code: currency)?.exponent ?? 2
        while fraction.count > placeCount, fraction.last == "0" { fraction.removeLast() }
        return fraction.isEmpty ? "\(whole)" : "\(whole).\(fraction)"
    }

    public var description: String { "\(value < 0 ? "-" : "")\(digits) \(currency.uppercased())" }

    func with(value: Int128) -> BankAmount {
        var other = self
        other.value = value
        return other
    }

    func signed(isCredit: Bool) -> BankAmount { with(value: isCredit ? abs(value) : -abs(value)) }

    private static func unit(places: Int) -> Int128 {
        (places..<placeCount).reduce(1) { unit, _ in unit * 10 }
    }
}
