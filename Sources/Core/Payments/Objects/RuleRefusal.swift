public import Primitives

/// Reasons to reject a change of rules or of their lists.
public enum RuleRefusal: String, Error, Hashable, Sendable, CaseIterable, BinaryCodable {
    case noSuchRule, rulesExhausted
    /// This and later cases need version 15 of the cluster.
    case noSuchAlias, otherItemType
    case noSuchList, aliasTaken, listInUse, listsExhausted
    case noSuchItem, noSuchParent, unfitValue, valueListed
}
