/// The next two weeks of a daily amount, by exponential smoothing with a damped trend and a weekly
/// season (Holt and Winters).
///
///     | training: chooses the gains | held out: 28 days | forecast: 14 days |
///
/// Each held-out day is forecast from 1 to 14 days before it, and so is "the same day last week".
/// These errors decide whether there is a forecast, and give its intervals.
public struct Forecast: Hashable, Sendable {
    public struct Day: Hashable, Sendable {
        public let low: Int64
        public let expected: Int64
        public let high: Int64
    }

    public enum Refusal: Error, Hashable, Sendable, CustomStringConvertible {
        case tooShort, noBetter

        public var description: String {
            switch self {
            case .tooShort: "A forecast needs \(dayCountMin) whole days of history."
            case .noBetter:
                "No forecast is shown: on the last \(heldOutCount) days it did not beat the same "
                    + "day of the week before."
            }
        }
    }

    public let days: [Day]
    /// The mean absolute errors on the held-out days.
    public let error: Int64
    public let lastWeekError: Int64

    /// Four of each weekday to learn from, and four to be judged on.
    public static let dayCountMin = 56
    public static let heldOutCount = 28
    /// Older days are left out: they say little about a shop of today.
    public static let dayCountMax = 364
    public static let horizon = 14
    /// The share of days that an interval is meant to hold.
    public static let coveragePercent = 80

    /// - Parameter daily: whole days without gaps, the oldest first. Leading zeros are skipped.
    public init(daily: [Int64]) throws(Refusal) {
        let values = daily.suffix(Self.dayCountMax).drop { $0 == 0 }.map { Double($0) }
        guard values.count >= Self.dayCountMin else { throw .tooShort }
        let floor = values.contains { $0 < 0 } ? -Double.infinity : 0
        var model = Smoother.best(for: Array(values.dropLast(Self.heldOutCount)))
        var misses: [(day: Int, ahead: Int, own: Double, lastWeek: Double)] = []
        for origin in model.count..<values.count {
            for day in origin..<min(origin + Self.horizon, values.count) {
                let ahead = day - origin
                let own = abs(values[day] - max(floor, model.value(ahead: ahead)))
                misses.append((day, ahead, own, abs(values[day] - values[origin - 7 + ahead % 7])))
            }
            model.observe(values[origin])
        }
        error = Self.whole(misses.reduce(0) { $0 + $1.own } / Double(misses.count))
        lastWeekError = Self.whole(misses.reduce(0) { $0 + $1.lastWeek } / Double(misses.count))
        guard error < lastWeekError else { throw .noBetter }

        var width = 0.0
        days = (0..<Self.horizon).map { ahead in
            let scores = misses.filter { $0.ahead / 7 == ahead / 7 }
                .map { $0.own / model.spread(on: $0.day) }.sorted()
            // The conformal rank for 28 days, and one day more, as the spreads have seen them.
            let share = Self.coveragePercent * (Self.heldOutCount + 2) / Self.heldOutCount
            width = max(width, scores[scores.count * share / 100])
            let middle = max(floor, model.value(ahead: ahead))
            let reach = width * model.spread(on: values.count + ahead)
            return Day(
                low: Self.whole(max(floor, middle - reach)), expected: Self.whole(middle),
                high: Self.whole(middle + reach))
        }
    }

    private static func whole(_ value: Double) -> Int64 {
        Int64(exactly: value.rounded()) ?? (value < 0 ? .min : .max)
    }
}

private struct Smoother {
    private let gains: (level: Double, trend: Double, season: Double)
    private var level: Double
    private var trend = 0.0
    private var season: [Double]
    /// By weekday, the sum of the absolute errors one day ahead.
    private var errors = [Double](repeating: 0, count: 7)
    /// The days that it has seen.
    private(set) var count = 7

    private static let damping = 0.98

    static func best(for values: [Double]) -> Smoother {
        var best = Smoother(values, gains: (0, 0, 0))
        for level in [0.03, 0.1, 0.25, 0.5] {
            for trend in [0, level / 20] {
                for season in [0.05, 0.25] {
                    let other = Smoother(values, gains: (level, trend, season))
                    if other.totalError < best.totalError { best = other }
                }
            }
        }
        return best
    }

    private init(_ values: [Double], gains: (level: Double, trend: Double, season: Double)) {
        let mean = values.prefix(7).reduce(0, +) / 7
        (self.gains, level, season) = (gains, mean, values.prefix(7).map { $0 - mean })
        for value in values.dropFirst(7) { observe(value) }
    }

    private var totalError: Double { errors.reduce(0, +) }

    /// A weekday's relative error. A few weeks say little, so the mean of all days has a share.
    func spread(on day: Int) -> Double { 1 + errors[day % 7] + totalError / 14 }

    /// - Parameter ahead: 0 for the next day.
    func value(ahead: Int) -> Double {
        let steps = (0...ahead).reduce(0.0) { sum, _ in (sum + 1) * Self.damping }
        return level + steps * trend + season[(count + ahead) % 7]
    }

    mutating func observe(_ observed: Double) {
        let error = observed - value(ahead: 0)
        errors[count % 7] += abs(error)
        level += Self.damping * trend + gains.level * error
        trend = Self.damping * trend + gains.trend * error
        // A plain mean in the first weeks, so that the first one's noise fades.
        let gain = max(gains.season, 1 / Double(count / 7 + 1))
        season[count % 7] += gain * (1 - gains.level) * error
        count += 1
    }
}
