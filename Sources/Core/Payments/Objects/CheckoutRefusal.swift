public import Primitives

/// Reasons to reject a command about a session or a link.
public enum CheckoutRefusal: String, Error, Hashable, Sendable, CaseIterable, BinaryCodable {
    case noSuchSession, noSuchLink
    case notOpen, linkInactive
    /// The issuer's answer is not known yet.
    case attemptUnderWay
    /// The same form has brought a card before.
    case formRepeated
    case cardsExhausted
    /// A merchant's command about the intent of a session, which only its page may give.
    case intentOfSession
    /// The form has shown other lines or questions. From version 10 on.
    case formOutdated
}
