package import Payments
package import Primitives

/// A merchant's negative balance in one currency. It is computed from the books, and never stored.
package struct Debt: Hashable, Sendable {
    package let owner: MerchantMode
    /// Positive.
    package let amount: Money
    /// The day of the transaction that took the balance below zero, by the clock of its mode.
    package var since: CivilDay
    package let today: CivilDay
    /// Whether that transaction was not found, so that `since` is the latest possible day.
    package var mayBeOlder = true

    /// The order of a shard's pages.
    package var name: String { "\(owner.merchant):\(amount.currency.code)" }
}

extension Debt: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(owner, amount, since, today)
        writer.fields(mayBeOlder)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        owner = try reader.field()
        amount = try reader.field()
        since = try reader.field()
        today = try reader.field()
        mayBeOlder = try reader.field()
    }
}
