package import MerchantAPI
package import Payments
import Records
import Requests

extension APIError {
    static let signedOut = APIError(
        status: 401, kind: .invalidRequest, code: "signed_out",
        message: "Your session has ended. Please sign in.")

    /// The same for every part that is wrong, so that it tells a guesser nothing.
    static let wrongSignIn = APIError(
        status: 401, kind: .invalidRequest, code: "sign_in_failed",
        message: "Sign-in failed. Check your entries. A code works once, so wait for a new one.")

    static let tooManySignIns = APIError(
        status: 429, kind: .invalidRequest, code: "rate_limit",
        message: "There were too many attempts. Try again later, or use a passkey.")

    static let noSuchInvitation = APIError(
        status: 404, kind: .invalidRequest, code: "resource_missing",
        message:
            "This invitation was used, replaced or is older than a week, or its author has lost "
            + "the right to invite. Ask for a new one.")

    static let consoleRouteMissing = APIError(
        status: 404, kind: .invalidRequest, message: "The console has no such address.")

    static let consoleUnavailable = APIError(
        status: 503, kind: .apiError,
        message: "The gateway does not answer at the moment. Reload the page in a few seconds.")

    static func forbidden(_ message: String, code: String? = nil) -> APIError {
        APIError(status: 403, kind: .invalidRequest, code: code, message: message)
    }

    init(console failure: GatewayFailure) {
        self = failure == .overloaded ? .overloaded : .consoleUnavailable
    }

    package init(_ refusal: TeamRefusal) {
        func missing(_ message: String) -> APIError {
            APIError(status: 404, kind: .invalidRequest, code: "resource_missing", message: message)
        }
        self =
            switch refusal {
            case .noSuchMember: missing("The team has no such member.")
            case .noSuchPasskey: missing("You have no such passkey.")
            case .emailIsTaken:
                .invalid(
                    "This person is already a member. To invite them again, remove them first.",
                    param: "email")
            case .teamIsFull:
                .invalid("A team has up to \(TeamMember.countMax) members. Remove one first.")
            case .notAllowed:
                .forbidden("Only an owner makes, changes or removes an owner.", code: "role")
            case .beyondInviter:
                .invalid(
                    "The author of this invitation knows its link, and may not give that role. "
                        + "Invite the address again.", param: "role")
            case .providerWithoutOwner:
                .forbidden(
                    "Single sign-on is suspended: the person who set it up is no owner any more. "
                        + "Ask an owner to check and save it under Team.", code: "role")
            case .lastOwner: .invalid("A team needs an owner. Appoint another one first.")
            case .wrongProof: .wrongSignIn
            case .noRole:
                .forbidden(
                    "The provider has put you in no group that has a role in this team. Ask an "
                        + "owner.", code: "role")
            case .managedByProvider:
                .invalid(
                    "With single sign-on, role and credentials are set at the provider. With the "
                        + "setting role_source=team, any role but owner can be given here.")
            case .locked: .tooManySignIns
            case .tooManyPasskeys:
                .invalid("You can have up to \(TeamAccess.passkeyCountMax) passkeys.")
            case .lastCredential:
                .invalid("You need this passkey to sign in. Add another one, or a password, first.")
            }
    }

    init(_ refusal: AccountRefusal) {
        self =
            switch refusal {
            case .tooManyKeys:
                .invalid("An account has up to \(Account.keyCountMax) keys. Revoke one first.")
            case .keyHasEnded: .invalid("This key is already revoked or has expired.")
            case .exists, .missing, .noSuchKey, .keyIsTaken, .closed, .hasBalance,
                .hasOpenPayments, .hasOpenPayouts, .hasOpenDisputes, .hasSanctionsHit,
                .tooManyExemptFields:
                .consoleUnavailable
            }
    }
}
