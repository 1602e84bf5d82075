public import Primitives

/// The identity of one message to an acquirer: unique for ever within a link.
public struct AcquirerTrace: Hashable, Sendable {
    /// The link's name in the configuration.
    public let link: String
    /// The sending shard, 0 to 46,655: three characters of base 36.
    public let shard: UInt32
    /// The shard's message counter over all links.
    public let sequence: UInt64
    /// The time that the message states, also when it is repeated.
    public let transmittedAt: Timestamp

    public init(link: String, shard: UInt32, sequence: UInt64, transmittedAt: Timestamp) {
        self.link = link
        self.shard = shard
        self.sequence = sequence
        self.transmittedAt = transmittedAt
    }

    /// Twelve letters and digits by which the acquirer and its files name the message.
    public var reference: String {
        Base36.text(UInt64(shard), width: 3) + Base36.text(sequence, width: 9)
    }

    /// The shard in a reference; nil for a foreign text.
    public static func shard(ofReference reference: String) -> UInt32? {
        guard reference.utf8.count == 12 else { return nil }
        return Base36.value(reference.prefix(3)).flatMap { UInt32(exactly: $0) }
    }
}
