package import Primitives

/// An event of reputation, for the node's log.
public enum ReputationNotice: Hashable, Sendable {
    case banned(address: String, cause: String)
    case decoyTouched(id: String, kind: String, place: String, address: String)
    case surgeBegan(Surge)
}

/// Unusual traffic at one node, in requests a minute.
public struct Surge: Hashable, Sendable {
    public let merchant: String
    public let isLive: Bool
    public let route: String
    public let count: Int
    public let baseline: Int
}

package struct AddressReport: Hashable, Sendable {
    package let address: String
    package let score: Int
    package let causes: [String]
    package let bannedUntil: Timestamp?
    /// A private address, or a trusted proxy.
    package let isExempt: Bool
}

/// The uses of a decoy at one node since its start; with time and address of the last.
package struct DecoyTouch: Hashable, Sendable {
    package let id: String
    package let count: Int
    package let lastAt: Timestamp
    package let address: String
}

/// One node's view, for operators.
package struct ReputationReport: Sendable {
    /// Bans first, the newest at the top; then the highest scores.
    package let addresses: [AddressReport]
    package let scoredCount: Int
    package let bannedCount: Int
    package let listedCount: Int
    package let touches: [DecoyTouch]
    package let surges: [Surge]
    package let heaviest: [(address: String, count: Int)]
    package let limitedCount: Int

    /// The length of each list: a page.
    static let lineCountMax = 100
}
