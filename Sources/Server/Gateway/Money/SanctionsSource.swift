public import Primitives
public import Records

/// The result of looking for names on the cluster's sanctions list.
public enum NameScreening: Sendable {
    case noList
    /// The node lacks the current list, or cannot know whether there is one.
    case unavailable
    /// For each name its matches: nil without a hit, empty where it cannot be compared.
    case done(list: PackID, [[SanctionsHit.Match]?])
}

/// A node's copy of the sanctions list. Loop only.
public protocol SanctionsSource: Sendable {
    /// False where the cluster certainly has none.
    var mayHaveList: Bool { get }
    /// The list in memory.
    var listID: PackID? { get }
    func screen(_ names: [String]) async -> NameScreening
}
