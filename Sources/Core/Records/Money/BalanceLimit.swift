public import Payments
public import Primitives

/// The lowest balance that refunds may lead to, as minor units below zero.
public enum BalanceLimit: Hashable, Sendable {
    /// The same number in each currency.
    case everywhere(Int64)
    /// Zero in currencies that are not named.
    case named([Currency: Int64])

    /// The largest limit: what a thousand payments of the largest amount come to, and far
    /// from where sums with it would leave Int64.
    public static let maximum: Int64 = 1_000_000_000_000_000

    /// Not negative, and no more than `maximum`.
    public func minorUnits(in currency: Currency) -> Int64 {
        let limit =
            switch self {
            case .everywhere(let number): number
            case .named(let numbers): numbers[currency] ?? 0
            }
        return max(0, min(Self.maximum, limit))
    }
}

extension BalanceLimit: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .everywhere(let number): writer.fields(0, number)
        case .named(let numbers):
            writer.fields(1)
            writer.writeArray(numbers.sorted { $0.key < $1.key }) { writer, pair in
                writer.fields(pair.key, pair.value)
            }
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .everywhere(try reader.field())
        case 1:
            let pairs = try reader.readArray { (reader) throws(DecodingError) in
                (try reader.field(Currency.self), try reader.field(Int64.self))
            }
            var numbers: [Currency: Int64] = [:]
            for (currency, number) in pairs { numbers[currency] = number }
            self = .named(numbers)
        default: throw .invalid(what: "balance limit", offset: start)
        }
    }
}
