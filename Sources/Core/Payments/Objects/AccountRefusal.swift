/// Reasons to reject an operator's command.
public enum AccountRefusal: UInt8, Error, Hashable, Sendable {
    case exists = 0
    case missing
    case noSuchKey
    case keyHasEnded
    case tooManyKeys
    /// Another key has this digest.
    case keyIsTaken
    /// This and later cases need version 16.
    case closed
    case hasBalance, hasOpenPayments, hasOpenPayouts, hasOpenDisputes, hasSanctionsHit
    /// Needs `ClusterFeature.textExemptions`.
    case tooManyExemptFields
}
