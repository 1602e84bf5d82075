import Primitives

/// The digits of a date or time, such as `MMDDhhmmss`.
public struct TimePattern: Hashable, Sendable {
    /// The moment and its zone, by their name in the file.
    public enum Clock: String, Hashable, Sendable, CaseIterable {
        case utc = "time"
        case local = "local_time"
        case originalUTC = "original.time"
        case originalLocal = "original.local_time"
        /// The card's last month.
        case expiry

        public var isLocal: Bool { self == .local || self == .originalLocal }
        public var isOfOriginal: Bool { self == .originalUTC || self == .originalLocal }
    }

    /// Longer names stand before those that they begin with.
    public enum Part: String, Hashable, Sendable, CaseIterable {
        case year = "YYYY", yearOfCentury = "YY", yearOfDecade = "Y"
        case month = "MM", dayOfYear = "DDD", day = "DD"
        case hour = "hh", minute = "mm", second = "ss"

        public var digitCount: Int {
            switch self {
            case .year: 4
            case .dayOfYear: 3
            case .yearOfCentury, .month, .day, .hour, .minute, .second: 2
            case .yearOfDecade: 1
            }
        }
    }

    public let parts: [Part]

    /// Nil unless the text is made of parts.
    public init?(_ text: some StringProtocol) {
        var (rest, parts) = (Substring(text), [Part]())
        while let part = Part.allCases.first(where: { rest.hasPrefix($0.rawValue) }) {
            parts.append(part)
            rest = rest.dropFirst(part.digitCount)
        }
        guard rest.isEmpty, !parts.isEmpty else { return nil }
        self.parts = parts
    }

    public var digitCount: Int { parts.reduce(0) { $0 + $1.digitCount } }

    func append(_ time: Timestamp, to bytes: inout [UInt8]) {
        let civil = CivilTime(time)
        for part in parts {
            let number =
                switch part {
                case .year, .yearOfCentury, .yearOfDecade: civil.year
                case .month: civil.month
                case .dayOfYear: Self.dayOfYear(civil)
                case .day: civil.day
                case .hour: civil.hour
                case .minute: civil.minute
                case .second: civil.second
                }
            bytes.append(digitsOf: UInt64(number.magnitude), count: part.digitCount)
        }
    }

    private static func dayOfYear(_ time: CivilTime) -> Int {
        let isLeap = time.year % 4 == 0 && (time.year % 100 != 0 || time.year % 400 == 0)
        // Meeus, "Astronomical Algorithms", chapter 7.
        return 275 * time.month / 9 - (isLeap ? 1 : 2) * ((time.month + 9) / 12) + time.day - 30
    }
}

extension [UInt8] {
    /// Appends the last `count` decimal digits of a number, or without a count all that it has.
    public mutating func append(digitsOf number: UInt64, count: Int? = nil) {
        let start = self.count
        var rest = number
        repeat {
            append(0x30 | UInt8(truncatingIfNeeded: rest % 10))
            rest /= 10
        } while count.map({ self.count - start < $0 }) ?? (rest > 0)
        var (low, high) = (start, self.count - 1)
        while low < high {
            swapAt(low, high)
            (low, high) = (low + 1, high - 1)
        }
    }
}
