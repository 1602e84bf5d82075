import Primitives

/// A date as files write it, with or without a time: `2026-12-24T18:00:00+01:00`, `24.12.2026`,
/// `20261224`, `12/24/26 6:00 PM`, `24-Dec-2026`.
enum WrittenDate {
    enum Fault: Error {
        case malformed
        /// `01/02/2026`, without a known order.
        case ambiguous
    }

    private static let months = [
        "jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec",
    ]

    /// The day in UTC; that of the text where it has no time.
    static func day(_ text: String, order: SettlementMapping.DateOrder?, minutesAhead: Int64)
        throws(Fault) -> CivilDay
    {
        guard text.utf8.count <= 48 else { throw .malformed }
        var rest = text.lowercased()[...]
        func word() -> Substring {
            rest = rest.drop { !$0.isLetter && !$0.isNumber }
            let isNumber = rest.first?.isNumber ?? false
            let found = rest.prefix { isNumber ? $0.isNumber : $0.isLetter }
            rest = rest.dropFirst(found.count)
            return found
        }
        let first = word()
        var parts: [Substring]
        var time: [Substring] = []
        if [6, 8, 14].contains(first.count), first.first?.isNumber == true {
            let isYearFirst = first.count > 6 && order ?? .ymd == .ymd
            let (date, head) = (first.prefix(8), isYearFirst ? 4 : 2)
            parts = [date.prefix(head), date.dropFirst(head).prefix(2), date.dropFirst(head + 2)]
            if first.count == 14 { time = [first.suffix(6).prefix(2), first.suffix(4).prefix(2)] }
        } else {
            parts = [first, word(), word()]
        }
        let day = try day(of: parts, order: order, hasDots: text.prefix(3).contains("."))
        if time.isEmpty, rest.contains(":") {
            rest = rest.drop { !$0.isNumber }
            time = [word(), word()]
        }
        guard !time.isEmpty else {
            guard !rest.contains(where: \.isNumber) else { throw .malformed }
            return day
        }
        guard var hour = Int64(time[0]), let minute = Int64(time[1]), hour <= 24, minute < 60
        else { throw .malformed }
        let words = rest.split { !$0.isLetter }
        if words.contains("am") || words.contains("pm") {
            hour = hour % 12 + (words.contains("pm") ? 12 : 0)
        }
        var ahead = words.contains { ["z", "utc", "gmt"].contains($0) } ? 0 : minutesAhead
        if let sign = rest.firstIndex(where: { $0 == "+" || $0 == "-" }) {
            guard let given = SettlementMapping.minutesAhead(rest[sign...]) else {
                throw .malformed
            }
            ahead = given
        }
        return CivilDay(day.start.advanced(byMilliseconds: (hour * 60 + minute - ahead) * 60_000))
    }

    private static func day(
        of parts: [Substring], order given: SettlementMapping.DateOrder?, hasDots: Bool
    ) throws(Fault) -> CivilDay {
        var (texts, order) = (parts.map(String.init), given)
        for place in 0...1 {
            guard let month = months.firstIndex(of: String(parts[place].prefix(3))) else {
                continue
            }
            (texts[place], order) = ("\(month + 1)", place == 0 ? .mdy : .dmy)
        }
        guard texts.allSatisfy({ UInt16($0) != nil }) else { throw .malformed }
        if texts[0].count == 4 { order = .ymd }
        if order == nil, hasDots, texts[2].count == 4 { order = .dmy }
        switch order {
        case nil: throw .ambiguous
        case .dmy: texts.reverse()
        case .mdy: texts = [texts[2], texts[0], texts[1]]
        case .ymd: break
        }
        if texts[0].count == 2 { texts[0] = "20" + texts[0] }
        guard let day = CivilDay(field: texts.joined(separator: "-")) else { throw .malformed }
        return day
    }

    /// The first day such as `2026-12-24`, `2026_12_24` or `20261224` in a file's name.
    static func day(inName name: String) -> CivilDay? {
        let runs = name.split { !$0.isNumber }
        for (place, run) in runs.enumerated() where run.hasPrefix("20") {
            let digits = run.count == 4 ? runs[place...].prefix(3).joined() : String(run)
            guard digits.count >= 8 else { continue }
            let text =
                "\(digits.prefix(4))-\(digits.prefix(6).suffix(2))-\(digits.prefix(8).suffix(2))"
            if let day = CivilDay(text) { return day }
        }
        return nil
    }
}

extension SettlementMapping {
    /// Reads `+01:00`, `-0800` or `+1`.
    public static func minutesAhead(_ text: Substring) -> Int64? {
        let digits = text.dropFirst().filter { $0 != ":" }
        guard text.first == "+" || text.first == "-", (1...4).contains(digits.count),
            let number = UInt16(digits).map(Int64.init)
        else { return nil }
        let (hours, minutes) = digits.count > 2 ? (number / 100, number % 100) : (number, 0)
        guard hours <= 14, minutes < 60 else { return nil }
        return (hours * 60 + minutes) * (text.first == "-" ? -1 : 1)
    }
}
