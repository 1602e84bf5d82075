import Primitives

/// The header `Retry-After` (RFC 9110, 10.2.3).
enum RetryAfter {
    private static let months: [Substring] = [
        "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec",
    ]

    /// The seconds to wait; nil unless the text is a number, or a date such as
    /// `Sun, 06 Nov 1994 08:49:37 GMT`.
    ///
    /// - Parameter now: in seconds since 1970.
    static func seconds(_ text: String, now: Int64) -> Int64? {
        if let seconds = UInt32(text) { return Int64(seconds) }
        let words = text.split { $0 == " " || $0 == ":" }
        guard words.count == 8, let month = months.firstIndex(of: words[2]),
            let day = CivilDay("\(words[3])-\(String(101 + month).dropFirst())-\(words[1])"),
            let hour = UInt8(words[4]), let minute = UInt8(words[5]), let second = UInt8(words[6])
        else { return nil }
        let minutes = Int64(hour) * 60 + Int64(minute)
        return max(0, day.start.seconds + minutes * 60 + Int64(second) - now)
    }
}
