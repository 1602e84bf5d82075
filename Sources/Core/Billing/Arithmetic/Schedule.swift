package import Primitives
package import Records

/// The boundaries of a subscription's periods. Each is computed from the anchor, in UTC, so that a
/// short month shifts no later one: 31 January gives 28 February, 31 March and 30 April.
package struct Schedule {
    private let anchor: Timestamp
    private let recurrence: Recurrence

    package init(anchor: Timestamp, _ recurrence: Recurrence) {
        (self.anchor, self.recurrence) = (anchor, recurrence)
    }

    /// The whole period that contains a time, which may be before the anchor.
    package func cycle(containing time: Timestamp) -> Period {
        // The calendar strays by a few days from the mean, so the estimate is off by one at most.
        var number = (time.seconds - anchor.seconds) / (meanSeconds * count)
        while boundary(number) > time { number -= 1 }
        while boundary(number + 1) <= time { number += 1 }
        return Period(start: boundary(number), end: boundary(number + 1))
    }

    /// The whole period that contains the last second before a time.
    func cycle(upTo end: Timestamp) -> Period { cycle(containing: end.adding(seconds: -1)) }

    private var count: Int64 { Int64(max(1, recurrence.count)) }

    private var meanSeconds: Int64 {
        switch recurrence.interval {
        case .day: 86_400
        case .week: 604_800
        case .month: 2_629_746
        case .year: 31_556_952
        }
    }

    private func boundary(_ number: Int64) -> Timestamp {
        switch recurrence.interval {
        case .day, .week: anchor.adding(seconds: number * count * meanSeconds)
        case .month: anchor.adding(months: number * count)
        case .year: anchor.adding(months: number * count * 12)
        }
    }
}

extension Timestamp {
    var wholeSeconds: Timestamp { Timestamp(milliseconds: seconds * 1000) }

    func adding(seconds: Int64) -> Timestamp { advanced(byMilliseconds: seconds * 1000) }
    func adding(hours: Int64) -> Timestamp { adding(seconds: hours * 3600) }
    func adding(days: Int) -> Timestamp { adding(hours: Int64(days) * 24) }

    /// The same day and time in another month, or that month's last day.
    func adding(months: Int64) -> Timestamp {
        let time = CivilTime(self)
        let month = Int64(time.year) * 12 + Int64(time.month - 1)
        let first = Self.firstDay(of: month + months)
        let day = min(Int64(time.day), Self.firstDay(of: month + months + 1) - first)
        return adding(days: Int(first + day - Self.firstDay(of: month) - Int64(time.day)))
    }

    /// Counts days and months from the year 0. Years begin in March, so that leap days come last.
    private static func firstDay(of month: Int64) -> Int64 {
        let (year, place) = (month - 2).quotientAndRemainder(dividingBy: 12)
        return year * 365 + year / 4 - year / 100 + year / 400 + (153 * place + 2) / 5
    }
}

extension Period {
    var seconds: Int64 { max(0, end.seconds - start.seconds) }

    /// An empty period if there is none.
    func overlap(_ other: Period) -> Period {
        let start = max(start, other.start)
        return Period(start: start, end: max(start, min(end, other.end)))
    }
}
