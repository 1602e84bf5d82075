/// A day at UTC. Business days are these: acquirers and banks cut over at midnight.
public struct CivilDay: Hashable, Comparable, Sendable {
    /// Days since 1970-01-01.
    public let number: Int64

    public static let milliseconds: Int64 = 86_400_000

    public static var epoch: CivilDay { CivilDay(number: 0) }

    private init(number: Int64) { self.number = number }

    public init(_ time: Timestamp) {
        number = time.milliseconds.quotientRoundedDown(by: Self.milliseconds)
    }

    /// Reads `2026-12-24`, as programs send it. People's days go through `init(written:)`.
    public init?(_ text: String) {
        let parts = text.utf8.split(separator: UInt8(ascii: "-"))
        guard text.utf8.count == 10, parts.count == 3 else { return nil }
        let numbers = parts.map { $0.reduce(0) { $0 * 10 + Int64($1 & 15) } }
        self.init(year: numbers[0], month: numbers[1], day: numbers[2])
        guard description == text else { return nil }
    }

    /// Nil for a day that no calendar has, and outside the years 1970 to 9999.
    init?(year: Int64, month: Int64, day: Int64) {
        guard (1970...9999).contains(year), (1...12).contains(month), (1...31).contains(day) else {
            return nil
        }
        // Hinnant, "chrono-Compatible Low-Level Date Algorithms": years begin in March.
        let shifted = year - (month <= 2 ? 1 : 0)
        let leapDays = shifted / 4 - shifted / 100 + shifted / 400
        let dayOfYear = (153 * ((month + 9) % 12) + 2) / 5 + day - 1
        number = shifted * 365 + leapDays + dayOfYear - 719_468
        guard CivilTime(start).day == day else { return nil }
    }

    public var start: Timestamp { Timestamp(milliseconds: number &* Self.milliseconds) }

    /// 1970 began on a Thursday.
    public var isMonday: Bool { number % 7 == 4 }

    public func advanced(by days: Int64) -> CivilDay { CivilDay(number: number + days) }

    public var firstOfMonth: CivilDay { advanced(by: Int64(1 - CivilTime(start).day)) }
    public var firstOfNextMonth: CivilDay { firstOfMonth.advanced(by: 31).firstOfMonth }

    public static func < (left: CivilDay, right: CivilDay) -> Bool { left.number < right.number }
}

extension CivilDay: CustomStringConvertible {
    public var description: String {
        let time = CivilTime(start)
        func padded(_ number: Int) -> String { number < 10 ? "0\(number)" : "\(number)" }
        return "\(time.year)-\(padded(time.month))-\(padded(time.day))"
    }
}

extension CivilDay: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(number) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        number = try reader.field()
        guard number.magnitude < 1 << 32 else { throw .invalid(what: "day", offset: start) }
    }
}
