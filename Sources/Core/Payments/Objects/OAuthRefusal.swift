/// Reasons to reject an `OAuthChange`.
public enum OAuthRefusal: UInt8, Error, Hashable, Sendable {
    case missing = 0
    case exists
    case tooMany
}
