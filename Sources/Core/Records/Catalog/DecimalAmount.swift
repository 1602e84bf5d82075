import Payments
public import Primitives

/// The price of one unit, in minor units with up to twelve decimal places: `0.05` of `usd` is a
/// twentieth of a cent. From zero to the largest amount of a payment.
public struct DecimalAmount: Hashable, Sendable, CustomStringConvertible {
    private let whole: Int64
    /// In parts of `scale`.
    private let fraction: Int64

    /// As the public API allows.
    public static let placeCountMax = 12
    private static let scale: Int64 = 1_000_000_000_000

    /// Nil beyond the range.
    public init?(minorUnits: Int64) { self.init(minorUnits, 0) }

    /// Reads digits with at most one point between them; nil for any other text.
    public init?(_ text: String) {
        let parts = Array(text.utf8).split(
            separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
        let places = parts.count == 2 ? parts[1] : [UInt8(ascii: "0")]
        guard parts.count <= 2, places.count <= Self.placeCountMax,
            let whole = Self.number(parts[0]), var fraction = Self.number(places)
        else { return nil }
        for _ in places.count..<Self.placeCountMax { fraction *= 10 }
        self.init(whole, fraction)
    }

    private init?(_ whole: Int64, _ fraction: Int64) {
        guard whole >= 0, (0..<Self.scale).contains(fraction),
            whole <= Money.chargeMaximum - (fraction > 0 ? 1 : 0)
        else { return nil }
        (self.whole, self.fraction) = (whole, fraction)
    }

    /// Nil unless it is digits, of a number below `scale`.
    private static func number(_ digits: ArraySlice<UInt8>) -> Int64? {
        var number: Int64 = 0
        for digit in digits {
            guard let value = Base62.value(of: digit), value < 10 else { return nil }
            number = number * 10 + Int64(value)
            guard number < scale else { return nil }
        }
        return digits.isEmpty ? nil : number
    }

    /// Nil for an amount with a fraction.
    public var minorUnits: Int64? { fraction == 0 ? whole : nil }

    /// Whole minor units, and the rest in `partCount`ths of one, for arithmetic without rounding.
    public var parts: (whole: Int64, fraction: Int64) { (whole, fraction) }
    public static var partCount: Int64 { scale }

    /// Without zeros at the end of its fraction.
    public var description: String {
        guard fraction > 0 else { return "\(whole)" }
        var places = Array("\(Self.scale + fraction)".utf8.dropFirst())
        while places.last == UInt8(ascii: "0") { places.removeLast() }
        return "\(whole).\(String(decoding: places, as: UTF8.self))"
    }
}

extension DecimalAmount: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(whole, fraction) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        guard let amount = DecimalAmount(try reader.field(), try reader.field()) else {
            throw .invalid(what: "decimal amount", offset: start)
        }
        self = amount
    }
}
