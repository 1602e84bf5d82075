public import Payments

// The consequences of a reading are the same for every connector:
//
//   reading    prepare    authorize,  lookUp,   verify    capture       refund        reverse,
//                         increment   resume                                          release
//   ---------  ---------  ----------  --------  --------  ------------  ------------  ------------
//   approved   not sent   approved    approved  verified  acknowledged  acknowledged  acknowledged
//   declined   declined   declined    declined  declined  refused       refused       repeated
//   prepared   prepared   reversed    -         failed    repeated      repeated      repeated
//   accepted   accepted   accepted    -         failed    accepted      pending       accepted
//   deferred   not sent   reversed    -         failed    acknowledged  pending       acknowledged
//   rejected   not sent   not sent    -         failed    repeated      repeated      repeated
//   notFound   not sent   reversed    -         failed    repeated      repeated      unproven
//   unknown    not sent   reversed    -         failed    repeated      repeated      repeated
//
// `keyUsed` makes an authorization wait: see `Payment+usedKey.swift`. Elsewhere it is `unknown`.
// A verification with an arrangement can be accepted, and is then looked up like an attempt.
// Regional attempts differ: see `PayerReadings.swift`.

/// The meaning of a processor's answer.
public enum Reading: Hashable, Sendable {
    /// Done as asked. A reversal is done when the request can never hold money again. Over HTTPS
    /// the approval of a hold or a verification has the processor's facts, and so has that of a
    /// host that tells its own reference or the scheme's id.
    case approved(
        code: String = "", check: VerificationCodeCheck = .unchecked, ProcessorFacts? = nil)
    /// An effect is accepted, but a refund stays pending until a settlement file has it.
    case deferred
    /// Certainly not done.
    case declined(Decline)
    /// It may have been done, wholly or in part.
    case unknown
    /// The processor's object exists, and holds nothing.
    case prepared(ProcessorFacts)
    /// Taken, and decided later: by the customer's action, or by a notice.
    case accepted(ProcessorFacts? = nil, CustomerAction? = nil)
    /// A listed refusal before processing: a bad key, a rate limit, an invalid parameter.
    case rejected
    /// A close has found nothing to close, or cannot close it. That is no proof.
    case notFound
    /// Another call has to decide. Its answer is read for the same operation. Only for effects,
    /// `lookUp` and `resume`; elsewhere it counts as `unknown`.
    case follow(LinkMessage)
    /// All the money that has come for a regional attempt, the oldest first.
    case received([PayerCredit])
    /// An earlier call had this derived key, so this one has done nothing. It says nothing of the
    /// earlier one, whose answer a processor may replay.
    case keyUsed

    /// Ten years: no deadline ends the wait after a used key, as that would be a guess.
    private static let firstUseSeconds = 3650 * 86_400

    /// The calls that may follow one message: a look-up, the act, and its check.
    public static let followCountMax = 4

    /// The response code of a close without a proof.
    public static let unproven = "unproven"

    /// The input of a payment whose request was answered. Only a preparation has no command.
    public func input(
        for request: AcquirerRequest, _ operation: LinkOperation, sentVerificationCode: Bool,
        acceptedFor lifetime: Duration
    ) -> PaymentInput {
        let attempt = request.attempt
        if operation.kind == .authorize, let received = credits(of: attempt, operation) {
            // An attempt that these credits leave open is closed.
            return PaymentInput(first: received, then: .unanswered(request, .mismatchedAnswer))
        }
        switch self {
        case .approved(let code, let check, let facts) where operation.kind != .prepare:
            // Without the processor's id, nothing could capture the hold.
            guard operation.arrangement == nil || facts != nil else { break }
            let wasLost =
                operation.kind == .authorize && operation.method.instrument.hasVerificationCode
            let result = sentVerificationCode ? check : wasLost ? .unavailable : .absent
            return PaymentInput(
                .answered(request, .approved(code: code, result)), facts, of: attempt)
        case .declined(let decline): return PaymentInput(.answered(request, .declined(decline)))
        case .prepared(let facts) where operation.kind == .prepare:
            return PaymentInput(nil, facts, of: attempt)
        case .accepted(let facts, let action) where operation.arrangement != nil:
            let seconds = operation.lifetimeSeconds ?? Int(lifetime.components.seconds)
            return PaymentInput(
                .processor(
                    .accepted(
                        attempt: attempt, action, seconds: seconds, testPage: operation.testPage)),
                facts,
                of: attempt)
        case .rejected: return PaymentInput(.notSent(request))
        case .keyUsed where operation.hasDerivedKey:
            return PaymentInput(
                first: .processor(.refused(sequence: operation.trace.sequence, .keyUsed)),
                then: .processor(.accepted(attempt: attempt, nil, seconds: Self.firstUseSeconds)))
        case .approved, .prepared, .accepted, .deferred, .unknown, .notFound, .follow, .received,
            .keyUsed:
            break
        }
        return PaymentInput(.unanswered(request, .mismatchedAnswer))
    }

    /// The input of a payment whose accepted attempt was looked up; nil while it is undecided.
    public func input(forLookUpOf attempt: Int, _ operation: LinkOperation) -> PaymentInput? {
        if let received = credits(of: attempt, operation) { return PaymentInput(received) }
        let request = AcquirerRequest.authorization(attempt: attempt)
        switch self {
        case .approved(let code, let check, let facts?):
            return PaymentInput(
                .answered(request, .approved(code: code, check)), facts, of: attempt)
        case .declined(let decline): return PaymentInput(.answered(request, .declined(decline)))
        case .approved, .deferred, .unknown, .prepared, .accepted, .rejected, .notFound, .follow,
            .received, .keyUsed:
            return nil
        }
    }

    /// The input of a payment whose effect was answered; nil when the message has to be repeated.
    public func command(for effect: Effect) -> PaymentCommand? {
        let number = effect.number
        switch (self, effect.kind) {
        case (.approved, _): return .effectAcknowledged(number: number, isDeferred: false)
        case (.deferred, _), (.accepted, .refund):
            return .effectAcknowledged(number: number, isDeferred: true)
        case (.accepted, _): return .processor(.effectAccepted(number: number))
        case (.declined(let decline), .capture), (.declined(let decline), .refund):
            return .effectRefused(number: number, responseCode: decline.responseCode)
        case (.notFound, .reversal):
            return .effectRefused(number: number, responseCode: Self.unproven)
        case (.declined, _), (.notFound, _), (.unknown, _), (.prepared, _), (.rejected, _),
            (.follow, _), (.received, _), (.keyUsed, _):
            return nil
        }
    }

    /// The input of a setup intent whose verification was answered; nil when it has failed.
    public func command(for verification: Verification, acceptedFor lifetime: Duration = .zero)
        -> SetupCommand?
    {
        switch self {
        case .accepted(let facts, let action) where verification.arrangement != nil:
            .accepted(
                number: verification.number, facts, action,
                seconds: Int(lifetime.components.seconds))
        case .approved where verification.usesPage: nil
        case .approved(_, _, let facts):
            // At an ISO 8583 host the reference serves as the network's id.
            .verified(
                number: verification.number,
                networkTransactionID: facts == nil
                    ? verification.trace.reference : facts?.networkTransactionID)
        case .declined(let decline): .declined(number: verification.number, decline)
        case .deferred, .unknown, .prepared, .accepted, .rejected, .notFound, .follow, .received,
            .keyUsed:
            nil
        }
    }
}

/// A command of a payment, and one that is committed before it, in the same entry.
public struct PaymentInput: Hashable, Sendable {
    public let first: PaymentCommand?
    public var command: PaymentCommand?

    public init(_ command: PaymentCommand?) { (first, self.command) = (nil, command) }

    public init(_ command: PaymentCommand?, _ facts: ProcessorFacts?, of attempt: Int = 0) {
        first = facts.map { .processor(.identified(attempt: attempt, $0)) }
        self.command = command
    }

    /// The same with the reason of a refusal before the outcome of its request.
    public func explained(
        by refusal: @autoclosure () -> ProcessorRefusal?, of operation: LinkOperation
    ) -> PaymentInput {
        guard first == nil, let command, let refusal = refusal() else { return self }
        let reason = ProcessorInput.refused(sequence: operation.trace.sequence, refusal)
        return PaymentInput(first: .processor(reason), then: command)
    }

    public init(first: PaymentCommand, then command: PaymentCommand) {
        self.first = first
        self.command = command
    }
}

/// The declines that a merchant can order in test mode, on any link, with the card schemes' codes.
extension Decline {
    public static let orderedRefusal = Decline(reason: .generic, responseCode: "05")
    public static let orderedMalfunction = Decline(reason: .processingError, responseCode: "96")
}
