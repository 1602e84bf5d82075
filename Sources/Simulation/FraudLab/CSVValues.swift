import Primitives

/// The reading of values that a file may leave open.
public struct CSVDialect: Hashable, Sendable {
    public enum DateOrder: String, CaseIterable, Sendable {
        case dayFirst = "day-first"
        case monthFirst = "month-first"
    }

    public enum DecimalMark: String, CaseIterable, Sendable { case point, comma }

    public var dateOrder: DateOrder?
    public var decimalMark: DecimalMark?
    /// Of the currency's minor unit: 0 to 3.
    public var decimalPlaces = 2

    public init(dateOrder: DateOrder? = nil, decimalMark: DecimalMark? = nil) {
        self.dateOrder = dateOrder
        self.decimalMark = decimalMark
    }
}

enum ValueFault: Error { case unreadable, ambiguous }

extension UInt8 {
    var isDigit: Bool { self &- 48 < 10 }
    /// A point or a comma.
    var isMark: Bool { self == 44 || self == 46 }
    var isLetter: Bool { (self | 32) &- 97 < 26 }
}

extension CSVDialect {
    /// Minor units, of `1234.5`, `1.234,50 €`, `$1,234.50`, `(3.00)` or `1.2E+3`. An amount that
    /// shows its decimal mark settles those that follow.
    mutating func amount(_ field: ArraySlice<UInt8>) throws(ValueFault) -> Int64 {
        let (point, comma) = (UInt8(ascii: "."), UInt8(ascii: ","))
        guard let text = AmountText(field) else { throw .unreadable }
        var number = text.number
        if let place = number.lastIndex(where: { $0 == point || $0 == comma }) {
            let mark = number[place]
            let isRepeated = number[..<place].contains(mark)
            let groups =
                number.count - place == 4 && (1...3).contains(place) && number[0] != 48
                && number.count(where: { $0.isDigit }) == number.count - 1
            if !groups || isRepeated {
                decimalMark = (mark == point) != isRepeated ? .point : .comma
            }
            guard let decimalMark else { throw .ambiguous }
            let (decimal, grouping) = decimalMark == .point ? (point, comma) : (comma, point)
            let whole = number.prefix { $0 != decimal }
            let parts = whole.split(separator: grouping, omittingEmptySubsequences: false)
            // Groups have three digits; in India all but the last have two.
            guard parts.count < 2 || parts.last?.count == 3,
                parts.dropFirst().allSatisfy({ (2...3).contains($0.count) }),
                !number[whole.endIndex...].contains(grouping)
            else { throw .unreadable }
            number = number.filter { $0 != grouping }.map { $0 == decimal ? point : $0 }
        }
        guard let value = Double(String(decoding: number, as: UTF8.self)), value < 1e15 else {
            throw .unreadable
        }
        let factor = (0..<decimalPlaces).reduce(1.0) { power, _ in power * 10 }
        return Int64((value * factor).rounded()) * (text.isNegative ? -1 : 1)
    }

    /// True for `#DIV/0!`, `#NAME?`, `#N/A`, `Err:502` and `#####`, also in other languages.
    static func isSpreadsheetError(_ field: ArraySlice<UInt8>) -> Bool {
        guard field.first == UInt8(ascii: "#") else { return field.starts(with: "Err:".utf8) }
        return "!?#".utf8.contains { $0 == field.last }
            || ["#N/A", "#NV", "#N/D", "#N/B"].contains(String(decoding: field, as: UTF8.self))
    }

    /// Of ISO 8601 with or without a zone, `24.12.2026 18:00`, `12/24/26 6:00 PM`, `24 Dec 2026`,
    /// seconds or milliseconds since 1970, and the serial days of spreadsheets.
    func time(_ field: ArraySlice<UInt8>) throws(ValueFault) -> Timestamp {
        guard field.count <= 64 else { throw .unreadable }
        var parts = TimeParts(field)
        if parts.numbers.count <= 2, parts.month == nil { return try Self.counted(field) }
        let (year, month, day) = try parts.takeDate(order: dateOrder)
        var (clock, offset) = (parts.numbers[...], Int64(0))
        if let zone = clock.dropFirst(2).firstIndex(where: { $0.before == 43 || $0.before == 45 }) {
            let (hours, rest) = (clock[zone], clock[(zone + 1)...].first?.value ?? 0)
            let minutes =
                hours.digits > 2
                ? hours.value / 100 * 60 + hours.value % 100 : hours.value * 60 + rest
            guard minutes <= 18 * 60 else { throw .unreadable }
            (clock, offset) = (clock[..<zone], hours.before == 43 ? minutes : -minutes)
        }
        let values = clock.map { $0.value } + [0, 0, 0]
        var hour = values[0]
        if let isAfternoon = parts.isAfternoon, hour <= 12 {
            hour = hour % 12 + (isAfternoon ? 12 : 0)
        }
        guard clock.count <= 4, hour < 24, values[1] < 60, values[2] <= 60,
            let days = Self.days(year, month, day)
        else { throw .unreadable }
        let seconds = days * 86_400 + hour * 3600 + (values[1] - offset) * 60 + values[2]
        return Timestamp(milliseconds: seconds * 1000)
    }

    private static func counted(_ field: ArraySlice<UInt8>) throws(ValueFault) -> Timestamp {
        let text = String(decoding: field.map { $0 == 44 ? 46 : $0 }, as: UTF8.self)
        switch Double(text) ?? 0 {
        case let serial where (25_569..<80_000).contains(serial):
            return Timestamp(milliseconds: Int64(((serial - 25_569) * 86_400).rounded()) * 1000)
        case let date where (19_700_101..<22_000_000).contains(date):
            let whole = Int64(date)
            guard let days = days(whole / 10_000, whole / 100 % 100, whole % 100) else { break }
            return Timestamp(milliseconds: days * CivilDay.milliseconds)
        case let seconds where (1e8..<1e10).contains(seconds):
            return Timestamp(milliseconds: Int64(seconds) * 1000)
        case let milliseconds where (1e11..<1e13).contains(milliseconds):
            return Timestamp(milliseconds: Int64(milliseconds))
        default: break
        }
        throw .unreadable
    }

    /// Days since 1970; nil for a day that no calendar has.
    private static func days(_ year: Int64, _ month: Int64, _ day: Int64) -> Int64? {
        guard (1970...9999).contains(year), (1...12).contains(month), (1...31).contains(day) else {
            return nil
        }
        let shifted = year - (month <= 2 ? 1 : 0)
        let days =
            shifted * 365 + shifted / 4 - shifted / 100 + shifted / 400
            + (153 * ((month + 9) % 12) + 2) / 5 + day - 719_469
        return CivilTime(Timestamp(milliseconds: days * CivilDay.milliseconds)).day == day
            ? days : nil
    }

    /// Nil for other words.
    static func flag(_ field: ArraySlice<UInt8>) -> Bool? {
        if field.count == 1, let digit = field.first, digit | 1 == 49 { return digit == 49 }
        let word = String(decoding: field.prefix(16), as: UTF8.self).lowercased()
        if ["true", "yes", "y", "t", "wahr"].contains(word) { return true }
        if ["false", "no", "n", "f", "falsch"].contains(word) { return false }
        let number = Double(String(word.map { $0 == "," ? "." : $0 }))
        return number == 1 ? true : number == 0 ? false : nil
    }
}

/// The numbers and words of a time.
private struct TimeParts {
    var numbers: [(value: Int64, digits: Int, before: UInt8)] = []
    var month: Int64?
    var isAfternoon: Bool?

    private static let months: [String] = [
        "jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec",
    ]

    init(_ field: ArraySlice<UInt8>) {
        numbers.reserveCapacity(8)
        var (rest, before) = (field, UInt8(0))
        while let first = rest.first {
            let run = rest.prefix { first.isDigit ? $0.isDigit : first.isLetter && $0.isLetter }
            if first.isDigit {
                numbers.append(
                    (run.prefix(12).reduce(0) { $0 * 10 + Int64($1 - 48) }, run.count, before))
            } else if run.count > 1 {
                let word = String(decoding: run.prefix(3), as: UTF8.self).lowercased()
                if word == "am" || word == "pm" { isAfternoon = word == "pm" }
                if let place = Self.months.firstIndex(of: word) { month = Int64(place + 1) }
            }
            (rest, before) = (rest.dropFirst(max(run.count, 1)), first)
        }
    }

    /// Removes the date's numbers.
    mutating func takeDate(
        order: CSVDialect.DateOrder?
    ) throws(ValueFault) -> (year: Int64, month: Int64, day: Int64) {
        let count = month == nil ? 3 : 2
        guard numbers.count >= count else { throw .unreadable }
        defer { numbers.removeFirst(count) }
        let (first, second, last) = (numbers[0], numbers[1], numbers[count - 1])
        if first.digits == 4 { return (first.value, month ?? second.value, last.value) }
        let year = last.digits == 2 ? last.value + (last.value < 70 ? 2000 : 1900) : last.value
        if let month { return (year, month, first.value) }
        // With points the day comes first everywhere.
        switch order ?? (second.before == 46 ? .dayFirst : nil) {
        case .dayFirst?: return (year, second.value, first.value)
        case .monthFirst?: return (year, first.value, second.value)
        case nil: throw .ambiguous
        }
    }
}
