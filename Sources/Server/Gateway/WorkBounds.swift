/// Lowers the sizes in which a node cuts its work. None of them changes an outcome, so a simulation
/// reaches the second page or the cold row with a handful of payments. No node file sets them.
public struct WorkBounds: Hashable, Sendable {
    /// Where work that can be split begins another entry. A single decision may be larger.
    public var entryByteCount = Int.max
    /// The stored rows that a replica keeps in memory.
    public var cacheRowCount = Int.max
    /// The rows that are changed together.
    public var batchRowCount = Int.max
    /// The rows that are read together.
    public var pageRowCount = Int.max

    public init() {}

    public func entry(_ usual: Int) -> Int { max(1, min(usual, entryByteCount)) }
    public func cache(_ usual: Int) -> Int { max(1, min(usual, cacheRowCount)) }
    public func batch(_ usual: Int) -> Int { max(1, min(usual, batchRowCount)) }
    public func page(_ usual: Int) -> Int { max(1, min(usual, pageRowCount)) }
}
