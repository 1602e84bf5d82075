public import Payments

// The consequences of a reading are the same for every connector:
//
//   reading    authorize, increment   verify     capture, refund   reverse, release
//   ---------  ---------------------  ---------  ----------------  ----------------
//   approved   approved               verified   acknowledged      acknowledged
//   deferred   reversed               failed     acknowledged      acknowledged
//   declined   declined               declined   refused           repeated
//   unknown    reversed               failed     repeated          repeated

/// The meaning of a processor's answer.
public enum Reading: Hashable, Sendable {
    /// Done as asked. A reversal is also done when the processor has nothing to reverse.
    case approved(code: String = "", check: VerificationCodeCheck = .unchecked)
    /// An effect is accepted, but a refund stays pending until a settlement file has it.
    case deferred
    /// Certainly not done.
    case declined(Decline)
    /// It may have been done, wholly or in part.
    case unknown

    /// The input of a payment whose request was answered.
    public func command(
        for request: AcquirerRequest, _ operation: LinkOperation, sentVerificationCode: Bool
    ) -> PaymentCommand {
        switch self {
        case .approved(let code, let check):
            if sentVerificationCode { return .answered(request, .approved(code: code, check)) }
            let wasLost =
                operation.kind == .authorize && operation.method.instrument.hasVerificationCode
            return .answered(request, .approved(code: code, wasLost ? .unavailable : .absent))
        case .declined(let decline): return .answered(request, .declined(decline))
        case .deferred, .unknown: return .unanswered(request, .mismatchedAnswer)
        }
    }

    /// The input of a payment whose effect was answered; nil when the message has to be repeated.
    public func command(for effect: Effect) -> PaymentCommand? {
        switch self {
        case .approved, .deferred:
            return .effectAcknowledged(number: effect.number, isDeferred: self == .deferred)
        case .declined(let decline):
            switch effect.kind {
            case .reversal, .partialReversal: return nil
            case .capture, .refund:
                return .effectRefused(number: effect.number, responseCode: decline.responseCode)
            }
        case .unknown: return nil
        }
    }

    /// The input of a setup intent whose verification was answered; nil when it has failed.
    public func command(for verification: Verification) -> SetupCommand? {
        switch self {
        case .approved:
            .verified(
                number: verification.number, networkTransactionID: verification.trace.reference)
        case .declined(let decline): .declined(number: verification.number, decline)
        case .deferred, .unknown: nil
        }
    }
}

/// The declines that a merchant can order in test mode, on any link, with the card schemes' codes.
extension Decline {
    public static let orderedRefusal = Decline(reason: .generic, responseCode: "05")
    public static let orderedMalfunction = Decline(reason: .processingError, responseCode: "96")
}
