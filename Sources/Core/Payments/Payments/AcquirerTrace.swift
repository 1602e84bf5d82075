public import Primitives

/// The identity of one message to an acquirer: unique for ever within a link.
public struct AcquirerTrace: Hashable, Sendable {
    /// The link's name in the configuration.
    public let link: String
    /// The sending shard, 0 to 46,655: three characters of base 36.
    public let shard: UInt32
    /// The shard's message counter over all links.
    public let sequence: UInt64
    /// The time in DE 7.
    public let transmittedAt: Timestamp

    public init(link: String, shard: UInt32, sequence: UInt64, transmittedAt: Timestamp) {
        self.link = link
        self.shard = shard
        self.sequence = sequence
        self.transmittedAt = transmittedAt
    }

    private static let stanCount: UInt64 = 999_999

    /// DE 11, 1 to 999,999: the system trace audit number.
    public var stan: UInt32 { UInt32(sequence % Self.stanCount) + 1 }

    /// DE 41, eight characters: the shard, and how often its STANs wrapped around. With the STAN it
    /// is unique.
    public var terminal: String {
        Base36.text(UInt64(shard), width: 3) + Base36.text(sequence / Self.stanCount, width: 5)
    }

    /// DE 37, twelve characters: the retrieval reference number.
    public var reference: String {
        Base36.text(UInt64(shard), width: 3) + Base36.text(sequence, width: 9)
    }

    /// The sequence of a message; nil for a foreign terminal.
    public static func sequence(terminal: String, stan: UInt32) -> UInt64? {
        guard terminal.utf8.count == 8, stan > 0 else { return nil }
        return Base36.value(terminal.dropFirst(3)).map { $0 * stanCount + UInt64(stan) - 1 }
    }

    /// The shard in a reference; nil for a foreign text.
    public static func shard(ofReference reference: String) -> UInt32? {
        guard reference.utf8.count == 12 else { return nil }
        return Base36.value(reference.prefix(3)).flatMap { UInt32(exactly: $0) }
    }
}
