public import Payments
import Primitives

/// A trace in data elements. Its `reference` is DE 37, and its time DE 7.
extension AcquirerTrace {
    private static let stanCount: UInt64 = 999_999

    /// DE 11, 1 to 999,999: the system trace audit number.
    public var stan: UInt32 { assigned?.stan ?? UInt32(sequence % Self.stanCount) + 1 }

    /// DE 41: the assigned one, or eight characters of the shard and how often its STANs wrapped
    /// around. With the STAN it is unique.
    public var terminal: String {
        assigned?.terminal ?? Base36.text(UInt64(shard), width: 3)
            + Base36.text(sequence / Self.stanCount, width: 5)
    }

    /// The sequence of a message; nil for a foreign terminal.
    public static func sequence(terminal: String, stan: UInt32) -> UInt64? {
        guard terminal.utf8.count == 8, stan > 0 else { return nil }
        return Base36.value(terminal.dropFirst(3)).map { $0 * stanCount + UInt64(stan) - 1 }
    }
}
