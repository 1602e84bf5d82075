public import Payments
public import Primitives

/// A merchant's sales of one currency that have settled under a rolling reserve or a delay, by the
/// day of the charge. Refunds and disputes count against the day of their charge.
public struct KeptSales: Hashable, Sendable {
    struct Day: Hashable, Sendable {
        let day: CivilDay
        /// The settlement of its first charge. Earlier ones are not in the sum, nor their refunds.
        let since: Timestamp
        var sum: Int64
    }

    /// Before fees; the oldest first.
    private(set) var reserved: [Day] = []
    /// After fees; the oldest first.
    private(set) var delayed: [Day] = []

    /// Far above a day's sales, and low enough to add thousands of days.
    static let sumMax: Int64 = 1 << 50

    public init() {}

    public var isEmpty: Bool { reserved.isEmpty && delayed.isEmpty }

    /// Counts the transactions of one payment that have just become available, and drops the days
    /// that the terms keep no longer.
    public mutating func add(_ new: [BalanceTransaction], under terms: ReserveTerms) {
        guard let source = new.first?.source, let now = new.compactMap(\.availableSince).max()
        else { return }
        let all = source.transactions
        var counted = new.filter(\.isCharge).map { (one: $0, charge: $0) }
        if let first = all.first(where: \.isCharge) {
            // A dispute or a refund that has overtaken its charge counts with it.
            let others = new.contains { $0.id == first.id } ? all : new
            for one in others where !one.isCharge && one.availableSince != nil {
                counted.append((one, first))
            }
        }
        for (one, charge) in counted {
            Self.add(one.entry.merchantGross, of: charge, isCharge: one.isCharge, to: &reserved)
            Self.add(one.entry.merchantNet, of: charge, isCharge: one.isCharge, to: &delayed)
        }
        drop(releasedBy: terms, on: CivilDay(now))
    }

    /// Call it before terms change too, or longer ones would keep days again that were paid out.
    public mutating func drop(releasedBy terms: ReserveTerms, on today: CivilDay) {
        reserved = Self.days(reserved, keptFor: terms.rolling?.dayCount ?? 0, on: today)
        delayed = Self.days(delayed, keptFor: terms.delayDayCount, on: today)
    }

    static func days(_ days: [Day], keptFor count: Int64, on today: CivilDay) -> [Day] {
        days.filter { count > 0 && today < $0.day.advanced(by: count) }
    }

    private static func add(
        _ amount: Int64, of charge: BalanceTransaction, isCharge: Bool, to days: inout [Day]
    ) {
        guard let settled = charge.availableSince else { return }
        let day = CivilDay(charge.entry.at)
        let place = days.lastIndex { $0.day < day }.map { $0 + 1 } ?? 0
        if place == days.count || days[place].day != day {
            guard isCharge else { return }
            days.insert(Day(day: day, since: settled, sum: 0), at: place)
        }
        guard isCharge || days[place].since <= settled else { return }
        days[place].sum = max(-sumMax, min(sumMax, days[place].sum + amount))
    }
}

extension BalanceTransaction {
    fileprivate var isCharge: Bool { if case .charge = entry.cause { true } else { false } }
}

extension KeptSales.Day: BinaryCodable {
    func encode(to writer: inout ByteWriter) { writer.fields(day, since, sum) }

    init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        day = try reader.field()
        since = try reader.field()
        sum = try reader.field()
        guard sum.magnitude <= KeptSales.sumMax else {
            throw .invalid(what: "sales of a day", offset: start)
        }
    }
}

extension KeptSales: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(reserved, delayed) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        reserved = try reader.field()
        delayed = try reader.field()
    }
}
