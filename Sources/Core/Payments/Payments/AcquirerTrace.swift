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
    /// Nil unless the acquirer assigns identities. From version 11 of the cluster on.
    public let assigned: AssignedTerminal?

    public init(
        link: String, shard: UInt32, sequence: UInt64, transmittedAt: Timestamp,
        assigned: AssignedTerminal? = nil
    ) {
        self.assigned = assigned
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

/// The merchant, terminal and STAN of one message, where the acquirer assigns the first two. An
/// object, so that traces without one stay small.
public final class AssignedTerminal: Hashable, Sendable {
    public let merchantNumber: String
    public let category: String
    public let terminal: String
    public let stan: UInt32
    /// Set when the terminal had no free STAN: the message waits until then.
    public let notBefore: Timestamp?

    /// DE 11 has six digits.
    public static let stanMax = 999_999

    public init(
        merchantNumber: String, category: String, terminal: String, stan: UInt32,
        notBefore: Timestamp? = nil
    ) {
        self.merchantNumber = merchantNumber
        self.category = category
        self.terminal = terminal
        self.stan = stan
        self.notBefore = notBefore
    }

    public static func == (left: AssignedTerminal, right: AssignedTerminal) -> Bool {
        left.stan == right.stan && left.terminal == right.terminal
            && left.merchantNumber == right.merchantNumber && left.category == right.category
            && left.notBefore == right.notBefore
    }

    public func hash(into hasher: inout Hasher) {
        hasher.combine(terminal)
        hasher.combine(stan)
    }
}
