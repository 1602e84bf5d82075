/// Reads and writes the two forms of time that servers on the web use.
public enum WebTime {
    package static let months = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec"
        .split(separator: " ")
    /// 1970 began on a Thursday.
    private static let weekdays = "Thu Fri Sat Sun Mon Tue Wed".split(separator: " ")

    /// `2026-12-24T18:00:00Z`.
    public static func rfc3339(_ time: Timestamp) -> String { "\(CivilDay(time))T\(clock(time))Z" }

    /// Reads any offset, and drops parts of a second.
    public static func time(rfc3339 text: String) -> Timestamp? {
        let shape = text.utf8.prefix(19).map { $0 &- 48 < 10 ? 48 : $0 | 32 }
        guard ["t", " "].contains(where: { shape.elementsEqual("0000-00-00\($0)00:00:00".utf8) }),
            let time = (try? WrittenTime(text))?.exactInstant
        else { return nil }
        return Timestamp(milliseconds: time.seconds * 1000)
    }

    /// The value of a `Date` header: `Thu, 24 Dec 2026 18:00:00 GMT`.
    public static func header(_ time: Timestamp) -> String {
        let civil = CivilTime(time)
        let weekday = weekdays[Int(CivilDay(time).number.magnitude % 7)]
        return "\(weekday), \(padded(civil.day)) \(months[civil.month - 1]) \(civil.year) "
            + "\(clock(time)) GMT"
    }

    public static func time(header text: String) -> Timestamp? {
        text.hasSuffix(" GMT") ? (try? WrittenTime(text))?.exactInstant : nil
    }

    private static func clock(_ time: Timestamp) -> String {
        let civil = CivilTime(time)
        return "\(padded(civil.hour)):\(padded(civil.minute)):\(padded(civil.second))"
    }

    private static func padded(_ number: Int) -> String { (number < 10 ? "0" : "") + "\(number)" }
}
