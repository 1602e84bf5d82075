public import Primitives
public import StateStore

/// The outcome of a proposal.
public enum ProposalOutcome: Hashable, Sendable {
    /// Committed and applied at this index.
    case applied(LogIndex)
    /// Committed, and rejected on every replica alike: a base version was outdated.
    case stale(AggregateKey)
    /// Rejected: nothing of it is in the log.
    case refused(ProposalRefusal)
    /// The leadership ended while it was in flight: another leader may commit it, or not.
    case lost
}

/// Reasons to reject a proposal.
public enum ProposalRefusal: Hashable, Sendable {
    case notServing
    case staleTerm
    case overloaded
    /// The disk is full.
    case noRoom
    /// No leader would take it.
    case tooLarge
}
