import Primitives

/// A subject's payments that were reported as fraud, with less than a month between them.
struct FraudStreak: Hashable, Sendable {
    let count: Int64
    /// Those with an amount that was usual for their card: they point at the place, and the others
    /// at the card.
    let usualCount: Int64
    /// The same by the cards' histories at all merchants, which only scores may see.
    let usualAnywhereCount: Int64
    /// The times of the payments, not of their reports.
    let firstAt: Int64
    let lastAt: Int64
    /// The subject's count of payments at the last report.
    let reportedAtCount: Int64

    init(
        after earlier: FraudStreak?, paidAt: Int64, isUsual: Bool, isUsualAnywhere: Bool,
        paymentCount: Int64
    ) {
        let kept = earlier.flatMap { paidAt - $0.lastAt < SlidingCount.month ? $0 : nil }
        count = min((kept?.count ?? 0) + 1, 1 << 20)
        usualCount = min((kept?.usualCount ?? 0) + (isUsual ? 1 : 0), 1 << 20)
        usualAnywhereCount = min((kept?.usualAnywhereCount ?? 0) + (isUsualAnywhere ? 1 : 0), count)
        firstAt = min(kept?.firstAt ?? paidAt, paidAt)
        lastAt = max(kept?.lastAt ?? paidAt, paidAt)
        reportedAtCount = paymentCount
    }
}

extension FraudStreak: BinaryCodable {
    func encode(to writer: inout ByteWriter) {
        // A negative count announces the third. They differ only from version 15 of the cluster on.
        writer.fields(usualAnywhereCount == usualCount ? count : -count, usualCount)
        if usualAnywhereCount != usualCount { writer.fields(usualAnywhereCount) }
        writer.fields(firstAt, lastAt, reportedAtCount)
    }

    init(from reader: inout ByteReader) throws(DecodingError) {
        let signed = try reader.readBounded(1 << 20)
        count = abs(signed)
        usualCount = try reader.readBounded(1 << 20)
        usualAnywhereCount = signed < 0 ? try reader.readBounded(1 << 20) : usualCount
        firstAt = try reader.readBounded()
        lastAt = try reader.readBounded()
        reportedAtCount = try reader.readBounded()
    }
}
