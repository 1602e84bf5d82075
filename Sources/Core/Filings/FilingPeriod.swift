package import Primitives

/// The days of a report, in UTC.
package struct FilingPeriod: Hashable, Sendable {
    /// In months.
    package enum Length: Int, Sendable {
        case quarter = 3
        case half = 6
        case year = 12
    }

    package let name: String
    package let days: Range<CivilDay>

    /// Reads `2026-Q3`, `2026-H1` or `2026`.
    package init?(_ text: String, _ length: Length) {
        guard let year = Int(text.prefix(4)) else { return nil }
        let names = (1...12 / length.rawValue).map {
            length == .year ? "\(year)" : "\(year)-\(length == .half ? "H" : "Q")\($0)"
        }
        func start(ofPart place: Int) -> CivilDay? {
            let month = place * length.rawValue
            return CivilDay("\(year + month / 12)-\(String(101 + month % 12).dropFirst())-01")
        }
        guard let place = names.firstIndex(of: text.uppercased()),
            let first = start(ofPart: place), let end = start(ofPart: place + 1)
        else { return nil }
        (name, days) = (names[place], first..<end)
    }

    package init(dayCount: Int64, before end: CivilDay) {
        days = end.advanced(by: -dayCount)..<end
        name = "\(days.lowerBound) to \(end.advanced(by: -1))"
    }

    var year: Int { CivilTime(days.lowerBound.start).year }
    var quarter: Int { (CivilTime(days.lowerBound.start).month + 2) / 3 }
}
