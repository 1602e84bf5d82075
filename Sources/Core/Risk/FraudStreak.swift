import Primitives

/// A subject's payments that were reported as fraud, with less than a month between them.
struct FraudStreak: Hashable, Sendable {
    let count: Int64
    /// Those with an amount that was usual for their card: they point at the place, and the others
    /// at the card.
    let usualCount: Int64
    /// The times of the payments, not of their reports.
    let firstAt: Int64
    let lastAt: Int64
    /// The subject's count of payments at the last report.
    let reportedAtCount: Int64

    init(after earlier: FraudStreak?, paidAt: Int64, isUsual: Bool, paymentCount: Int64) {
        let kept = earlier.flatMap { paidAt - $0.lastAt < SlidingCount.month ? $0 : nil }
        count = min((kept?.count ?? 0) + 1, 1 << 20)
        usualCount = min((kept?.usualCount ?? 0) + (isUsual ? 1 : 0), 1 << 20)
        firstAt = min(kept?.firstAt ?? paidAt, paidAt)
        lastAt = max(kept?.lastAt ?? paidAt, paidAt)
        reportedAtCount = paymentCount
    }
}

extension FraudStreak: BinaryCodable {
    func encode(to writer: inout ByteWriter) {
        writer.fields(count, usualCount)
        writer.fields(firstAt, lastAt, reportedAtCount)
    }

    init(from reader: inout ByteReader) throws(DecodingError) {
        count = try reader.readBounded(1 << 20)
        usualCount = try reader.readBounded(1 << 20)
        firstAt = try reader.readBounded()
        lastAt = try reader.readBounded()
        reportedAtCount = try reader.readBounded()
    }
}
