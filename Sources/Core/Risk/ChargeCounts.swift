import Primitives

/// One subject's past charges at one merchant, for rules.
package struct ChargeCounts: Sendable {
    package enum Outcome: Int, CaseIterable, Sendable {
        case authorized, declined, blocked
    }

    package enum Window: Int, CaseIterable, Sendable {
        case hour, day, week, ever
    }

    let profile: Profile
    let outcomes: OutcomeCounts?
    package let hasSeenCard: Bool

    package var secondsSinceFirstSeen: Int64? { profile.paymentCount > 0 ? profile.age : nil }

    package func total(_ window: Window) -> Int64 { profile.payments(window) }
    package func count(_ outcome: Outcome, _ window: Window) -> Int64? {
        outcomes?[outcome, window]
    }

    /// Nil for a week, which profiles do not keep.
    package func cards(_ window: Window) -> Int64? {
        switch window {
        case .hour: profile.newCardsLastHour
        case .day: profile.newCardsLastDay
        case .week: nil
        case .ever: profile.partnerCount
        }
    }
}

/// Charges by their outcome, on a clock like that of a `Profile`.
struct OutcomeCounts: Sendable {
    private static let windows = [SlidingCount.hour, SlidingCount.day, SlidingCount.week]

    /// In seconds.
    private var stamp: Int64
    private var age: Int64 = 0
    /// For each outcome its windows.
    private var recent = [SlidingCount](repeating: SlidingCount(), count: 9)
    private var totals: [Int64] = [0, 0, 0]

    /// Estimates the time before a rule asked. A profile does not count its blocked attempts.
    init(after profile: Profile) {
        stamp = profile.changedAt.seconds
        totals = [profile.approvedCount, profile.declinesLastDay, 0]
        for window in ChargeCounts.Window.allCases where window != .ever {
            let declined = window == .hour ? profile.declinesLastHour : profile.declinesLastDay
            let approved = min(profile.payments(window) - declined, profile.approvedCount)
            recent[window.rawValue] = SlidingCount(approved)
            recent[3 + window.rawValue] = SlidingCount(declined)
        }
    }

    var changedAt: Timestamp { Timestamp(milliseconds: stamp * 1000) }

    subscript(outcome: ChargeCounts.Outcome, window: ChargeCounts.Window) -> Int64 {
        guard window != .ever else { return totals[outcome.rawValue] }
        return recent[3 * outcome.rawValue + window.rawValue]
            .count(at: age, window: Self.windows[window.rawValue])
    }

    mutating func advance(to now: Timestamp) {
        let seconds = min(max(now.seconds, 0), 1 << 40)
        let new = min(age + min(max(seconds - stamp, 0), SlidingCount.month), 1 << 40)
        for place in recent.indices {
            recent[place].advance(from: age, to: new, window: Self.windows[place % 3])
        }
        (stamp, age) = (seconds, new)
    }

    mutating func add(_ outcome: ChargeCounts.Outcome) {
        totals[outcome.rawValue] += 1
        for window in 0..<3 { recent[3 * outcome.rawValue + window].increment() }
    }
}

extension OutcomeCounts: BinaryCodable {
    func encode(to writer: inout ByteWriter) {
        writer.fields(stamp, age)
        for count in recent { writer.fields(count) }
        for count in totals { writer.fields(count) }
    }

    init(from reader: inout ByteReader) throws(DecodingError) {
        stamp = try reader.readBounded()
        age = try reader.readBounded()
        for place in recent.indices { recent[place] = try reader.field() }
        for place in totals.indices { totals[place] = try reader.readBounded() }
    }
}

extension Profile {
    fileprivate func payments(_ window: ChargeCounts.Window) -> Int64 {
        switch window {
        case .hour: paymentsLastHour
        case .day: paymentsLastDay
        case .week: paymentsLastWeek
        case .ever: paymentCount
        }
    }
}
