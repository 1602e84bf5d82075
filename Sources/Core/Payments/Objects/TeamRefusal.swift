public import Primitives

/// Reasons to reject a command about a team.
public enum TeamRefusal: String, Error, Hashable, Sendable, BinaryField {
    case noSuchMember, emailIsTaken, teamIsFull
    /// The command's author is not active any more, or may not do this.
    case notAllowed
    case lastOwner
    /// Also for one that was used.
    case wrongProof
    case locked
    case noSuchPasskey, tooManyPasskeys, lastCredential
    /// These two arise only with single sign-on.
    case noRole, managedByProvider
    /// The author of an open invitation may not give its new role. From version 18 on.
    case beyondInviter
    /// The member who saved single sign-on is no owner any more. From version 18 on.
    case providerWithoutOwner
}
