public import Primitives

/// The reason why an order is rejected, with the place of its line.
public struct OrderRefusal: Error, Hashable, Sendable {
    public enum Reason: String, Sendable, CaseIterable, BinaryCodable {
        case noSuchLine, noSuchPrice, noSuchProduct
        case priceArchived, productArchived, otherCurrency
        /// The price has a fraction of the currency's smallest coin.
        case fraction
        /// The total is above zero, and cannot be charged.
        case total
        case tooLarge
        /// The order of a single payment has a recurring price. From version 23 on.
        case recurring
    }

    public let reason: Reason
    public let place: Int
    /// The total, or a price that is no multiple of its currency's step.
    public var amount: Money?

    public init(_ reason: Reason, at place: Int = 0, _ amount: Money? = nil) {
        self.reason = reason
        self.place = place
        self.amount = amount
    }
}

extension OrderRefusal: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(reason, place, amount) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        reason = try reader.field()
        place = try reader.field()
        amount = try reader.field()
    }
}
