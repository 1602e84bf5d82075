package import Primitives

/// A day or a month at UTC, in one mode.
package struct TotalsPeriod: Codable, Equatable, Sendable, CustomStringConvertible {
    package enum Length: String, Codable, CaseIterable, Sendable {
        case day, month
    }

    /// `2026-11-30` or `2026-11`.
    package let name: String
    package let isLive: Bool

    package init(_ name: String, isLive: Bool) {
        self.name = name
        self.isLive = isLive
    }

    /// Nil unless the name is that of a period of this length.
    package func days(as length: Length) -> Range<CivilDay>? {
        guard let first = CivilDay(length == .day ? name : name + "-01") else { return nil }
        var end = first.advanced(by: 1)
        while length == .month, CivilTime(end.start).day != 1 { end = end.advanced(by: 1) }
        return first..<end
    }

    /// Two periods overlap where the description of one begins with that of the other.
    package var description: String { "\(isLive ? "live" : "test")-\(name)" }
}
