public import Primitives

/// The time from one instant until just before another. Nil is open.
public struct LawPeriod: Hashable, Sendable {
    public let from: Timestamp?
    public let until: Timestamp?

    public init(from: String?, until: String?) throws(LawError) {
        self.from = try from.map(Self.instant)
        self.until = try until.map(Self.instant)
        guard start < end else { throw LawError("until has to be after from") }
    }

    var start: Int64 { from?.milliseconds ?? .min }
    var end: Int64 { until?.milliseconds ?? .max }

    func contains(_ time: Timestamp) -> Bool { (start..<end).contains(time.milliseconds) }

    func overlaps(_ other: LawPeriod) -> Bool { start < other.end && other.start < end }

    /// Reads a day, which begins at midnight UTC, or a time of RFC 3339 without fractions.
    public static func instant(_ text: String) throws(LawError) -> Timestamp {
        let rest = Array(text.utf8.dropFirst(10))
        let shape = String(decoding: rest.map { $0 &- 48 < 10 ? 48 : $0 }, as: UTF8.self)
        func number(_ place: Int) -> Int64 {
            rest.dropFirst(place).prefix(2).reduce(0) { $0 * 10 + Int64($1 & 15) }
        }
        guard let day = CivilDay(String(decoding: text.utf8.prefix(10), as: UTF8.self)),
            ["", "T00:00:00Z", "T00:00:00+00:00", "T00:00:00-00:00"].contains(shape),
            number(1) < 24, number(4) < 60, number(7) < 60, number(10) <= 14, number(13) < 60
        else {
            throw LawError(
                "expected a day such as 2026-04-01, or a time with its zone such as "
                    + "2026-04-01T00:00:00+05:30")
        }
        let offset = (number(10) * 60 + number(13)) * (shape.hasSuffix("-00:00") ? -1 : 1)
        let minutes = number(1) * 60 + number(4) - offset
        return day.start.advanced(byMilliseconds: (minutes * 60 + number(7)) * 1000)
    }
}
