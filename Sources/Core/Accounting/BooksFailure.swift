public import Payments
public import Primitives

/// The reason why there are no books of a period. There are never partial ones.
public enum BooksFailure: Error, Hashable, Sendable, CustomStringConvertible {
    case oldVersion
    case silent(GroupID)
    case splitting
    case unreadable
    /// The period ends before the posting log begins.
    case notItemized(before: CivilDay)
    /// Retention has left only the sums of whole months.
    case removed(before: CivilDay)
    case tooLarge(Currency)

    public var description: String {
        switch self {
        case .oldVersion: "the books need version 26 of the cluster"
        case .silent(let group):
            "shard \(group.rawValue) does not answer, so the books would be incomplete"
        case .splitting: "shards keep splitting while their books are read"
        case .unreadable: "a shard's postings cannot be read"
        case .notItemized(let day): "the books begin on \(day), with an opening balance"
        case .removed(let day): "retention has removed the postings before \(day)"
        case .tooLarge(let currency): "the period's sums in \(currency.code) are too large"
        }
    }

    public var remedy: String {
        switch self {
        case .oldVersion: "upgrade all nodes, and see sunny cluster version"
        case .silent: "see sunny cluster status; a restored cluster has to be opened first"
        case .splitting: "try again when the splits have ended"
        case .unreadable: "use the same release of sunny as the nodes"
        case .notItemized: "name a period that includes that day, or a later one"
        case .removed: "name a later period; earlier whole months have all reports but the journal"
        case .tooLarge: "name a shorter period"
        }
    }
}
