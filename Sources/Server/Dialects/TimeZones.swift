import Foundation
package import Primitives

/// The zone database that the program has.
package enum TimeZones {
    /// The offsets of 2020 to 2100; nil for an unknown name.
    package static func named(_ name: String) -> ZoneOffsets? {
        if name == "UTC" { return .utc }
        // Abbreviations such as CST name several zones.
        guard name.contains("/"), !name.contains("."), let zone = TimeZone(identifier: name) else {
            return nil
        }
        var periods: [ZoneOffsets.Period] = []
        var next: Date? = .init(timeIntervalSince1970: 1_577_836_800)
        while let start = next, start.timeIntervalSince1970 < 4_102_444_800 {
            periods.append(
                ZoneOffsets.Period(
                    start: Int64(start.timeIntervalSince1970),
                    offset: Int64(zone.secondsFromGMT(for: start))))
            next = zone.nextDaylightSavingTimeTransition(after: start).flatMap {
                $0 > start ? $0 : nil
            }
        }
        return ZoneOffsets(periods)
    }
}
