public import Primitives

// An amount has up to three forms: in the API's units, which payments store; in those of ISO 4217,
// which most acquirers use; and in an acquirer's own. An attempt records its units, so that later
// messages use the same.

/// The decimal places in which one acquirer counts where they are not those of ISO 4217: some
/// count Icelandic krónur in hundredths, or Hungarian forints whole.
public struct AcquirerCurrencies: Hashable, Sendable {
    public let exponents: [Currency: Int]

    /// Nil for exponents outside 0 to 4, a mistake in the file.
    public init?(exponents: [Currency: Int]) {
        guard exponents.values.allSatisfy((0...4).contains) else { return nil }
        self.exponents = exponents
    }

    private init() {
        exponents = [:]
    }

    /// Counts as ISO 4217 does.
    public static let standard = AcquirerCurrencies()

    public func scale(of currency: Currency) -> AcquirerScale {
        AcquirerScale(places: (exponents[currency] ?? currency.exponent) - currency.apiExponent)!
    }
}

/// The decimal places of an acquirer's unit beyond those of the API.
public struct AcquirerScale: Hashable, Sendable {
    let places: Int8

    /// The same units. All attempts of release 65bbff1 have these, whatever their currency.
    public static let same = AcquirerScale(places: 0)!

    /// Nil outside -4 to 4, the largest difference of two exponents.
    public init?(places: Int) {
        guard (-4...4).contains(places) else { return nil }
        self.places = Int8(places)
    }

    /// The acquirer's decimal places of a currency.
    public func exponent(of currency: Currency) -> Int { currency.apiExponent + Int(places) }

    /// Reasons why an amount cannot be expressed in an acquirer's units.
    public enum Fault: Error, Hashable, Sendable {
        /// A fraction of the acquirer's unit would be lost.
        case inexact
        /// An amount has at most twelve digits.
        case tooLarge
    }

    /// The API's amounts have to be multiples of this.
    public var step: Int64 { Int64.powerOfTen(max(0, -Int(places))) }

    private var factor: Int64 { Int64.powerOfTen(max(0, Int(places))) }

    /// The largest amount that can be expressed, in the API's units.
    public var amountMaximum: Int64 { Money.chargeMaximum / factor }

    /// An amount, not negative, in the acquirer's units.
    public func units(of amount: Int64) throws(Fault) -> Int64 {
        guard amount / step <= amountMaximum else { throw .tooLarge }
        guard amount % step == 0 else { throw .inexact }
        return amount / step * factor
    }

    /// An acquirer's amount in the API's units; nil if it cannot be expressed.
    public func amount(ofUnits units: Int64) -> Int64? {
        guard units % factor == 0 else { return nil }
        let (amount, overflow) = (units / factor).multipliedReportingOverflow(by: step)
        return overflow ? nil : amount
    }
}

extension AcquirerScale: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(Int64(places))
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        guard let places = Int(exactly: try reader.field(Int64.self)),
            let scale = AcquirerScale(places: places)
        else { throw .invalid(what: "acquirer's scale", offset: start) }
        self = scale
    }
}

extension ByteReader {
    /// Reads a scale, which is only written when it is not the default.
    mutating func readOtherScale() throws(DecodingError) -> AcquirerScale {
        let start = offset
        let scale: AcquirerScale = try field()
        guard scale != .same else { throw .invalid(what: "acquirer's scale", offset: start) }
        return scale
    }
}
