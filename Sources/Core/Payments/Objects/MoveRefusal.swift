public import Primitives

/// Reasons to reject a command about a move, or about an object that is moving.
public enum MoveRefusal: String, Error, CaseIterable, Sendable, BinaryCodable {
    case noSuchLink = "no_such_link"
    case severalLinks = "several_links"
    case sharedAccount = "shared_account"
    case noCredential = "no_credential"
    case otherLink = "other_link"
    case running, noMove = "no_move"
    case notCopied = "not_copied"
    case billedAtStripe = "billed_at_stripe"
    case promised

    public var text: String {
        switch self {
        case .noSuchLink: "This mode has no such link to Stripe. Ask the operator for one."
        case .severalLinks: "Several links lead to your own account at Stripe. Name one in `link`."
        case .sharedAccount: "The link pays the operator's account at Stripe, and not your own."
        case .noCredential: "The link has no key for your account at Stripe. Ask the operator."
        case .otherLink: "This account was copied through another link. Leave `link` out."
        case .running: "Another run is in progress. Wait for its end, or stop it."
        case .noMove: "No move has begun in this mode."
        case .notCopied: "The account has not been copied yet. Run `sunny move in` first."
        case .billedAtStripe:
            "Stripe still bills this customer, and this request cannot be passed on to it. "
                + "Make the change at Stripe, or cut the customer over first."
        case .promised:
            "Stripe has billed the present period of this subscription. "
                + "A change that begins a new period has to wait for its end."
        }
    }
}
