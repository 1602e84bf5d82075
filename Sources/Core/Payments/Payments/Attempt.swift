public import Primitives

/// A request that an acquirer approves, declines, or leaves unanswered.
public enum AcquirerRequest: Hashable, Sendable {
    /// A hold or a sale of the whole amount.
    case authorization(attempt: Int)
    /// An increment of the hold.
    case increment(attempt: Int, number: Int)

    public var attempt: Int {
        switch self {
        case .authorization(let attempt), .increment(let attempt, _): attempt
        }
    }
}

/// Reasons to reverse a request instead of counting its outcome.
public enum UnknownReason: Hashable, Sendable {
    /// No answer within the link's timeout.
    case timedOut
    /// The link broke, or the sending process ended, after the message may have been sent.
    case connectionLost
    /// An answer that does not fit the request (amount, currency, partial approval).
    case mismatchedAnswer
    /// An approval with this check, which a rule blocks. From version 8 of the cluster on.
    case blocked(VerificationCodeCheck)
    /// An accepted attempt reached its deadline, or was canceled. From version 9 on.
    case abandoned
}

/// An issuer's approval.
public struct Approval: Hashable, Sendable {
    /// The issuer's authorization code; possibly blank. Of a regional attempt, its credit's id.
    public let code: String
    public let at: Timestamp
    /// The issuer's check of the card verification code.
    public let verificationCodeCheck: VerificationCodeCheck

    public init(code: String, at: Timestamp, verificationCodeCheck: VerificationCodeCheck) {
        self.code = code
        self.at = at
        self.verificationCodeCheck = verificationCodeCheck
    }
}

/// The result for the card verification code.
public enum VerificationCodeCheck: UInt8, Sendable, CaseIterable {
    /// None was given.
    case absent = 0
    case pass, fail
    /// It was given, and lost before it could be sent (a restart).
    case unavailable
    /// It was sent, and the issuer did not check it.
    case unchecked

    /// The word in `payment_method_details.card.checks.cvc_check`; nil when there was none.
    public var name: String? {
        switch self {
        case .absent: nil
        case .pass: "pass"
        case .fail: "fail"
        case .unavailable: "unavailable"
        case .unchecked: "unchecked"
        }
    }
}

/// The initiator of a payment with a stored card, and the network's id of the first one (the
/// schemes' stored-credential rules).
public struct StoredCredential: Hashable, Sendable {
    public enum Initiator: UInt8, Sendable {
        case cardholder = 0
        case merchant
    }

    public let initiator: Initiator
    /// The network's id of the transaction with which the card was stored, up to 15 characters.
    public let networkTransactionID: String?
    /// Whether the payment is one of a series at fixed intervals. The cardholder initiates only its
    /// first. From version 23 of the cluster on.
    public let isRecurring: Bool

    public init(initiator: Initiator, networkTransactionID: String?, isRecurring: Bool = false) {
        self.initiator = initiator
        self.isRecurring = isRecurring
        self.networkTransactionID = networkTransactionID
    }
}

/// How a browser gets to the page of a challenge, and back to the shop.
public struct Redirect: Hashable, Sendable {
    /// Scheme and authority under which the caller reached a node: the page is there.
    public var origin: String { inlineOrigin.text }
    let inlineOrigin: InlineText
    /// The shop's page.
    public let returnURL: String?

    public init(origin: String, returnURL: String?) {
        inlineOrigin = InlineText(origin)
        self.returnURL = returnURL
    }
}

/// The circumstances of a payment's confirmation.
public struct ConfirmationContext: Hashable, Sendable {
    /// The cardholder is absent, and cannot authenticate.
    public private(set) var isOffSession: Bool
    /// The caller cannot handle a required action, and wants a decline instead.
    public private(set) var declinesOnAction: Bool
    /// The merchant took the card by mail or telephone. From version 16 of the cluster on.
    public var isMailOrder = false
    /// The payer of an invoice wants this card to pay the renewals. From version 26 on.
    public var keepsCard = false
    /// The sale is only authorized, as it may repeat one that a restore has lost. Its invoice has
    /// it captured. From version 26 on.
    public var delaysCapture = false
    public var authentication: CardholderAuthentication?
    public private(set) var credential: StoredCredential?
    /// From version 3 of the cluster on.
    public internal(set) var redirect: Redirect?
    /// From version 7 on.
    public var screening: Screening?
    /// From version 9 on.
    public var challengeRequest: ChallengeRequest?
    /// From version 12 on.
    public var regional: RegionalConfirmation?
    /// Set by the leader. From version 16 on.
    public var law: AppliedLaw?
    /// From version 17 on.
    public var offline: OfflineFacts?

    public init(
        isOffSession: Bool = false, declinesOnAction: Bool = false,
        authentication: CardholderAuthentication? = nil, credential: StoredCredential? = nil,
        redirect: Redirect? = nil, screening: Screening? = nil
    ) {
        self.screening = screening
        self.redirect = redirect
        self.isOffSession = isOffSession
        self.declinesOnAction = declinesOnAction
        self.authentication = authentication
        self.credential = credential
    }

    /// True when the cardholder can still be asked.
    package var canAuthenticate: Bool {
        !isOffSession && !declinesOnAction && authentication == nil
    }

    /// True when screening or a rule pack keeps it from every acquirer.
    var isBlocked: Bool { screening?.decision?.action == .block || law?.unmet != nil }

    func with(_ authentication: CardholderAuthentication) -> ConfirmationContext {
        var copy = self
        copy.authentication = authentication
        return copy
    }

    public func with(_ credential: StoredCredential?) -> ConfirmationContext {
        var copy = self
        copy.credential = credential
        return copy
    }

    /// The same at a link that cannot ask the cardholder: an issuer that requires it declines.
    public var withoutChallenge: ConfirmationContext {
        var copy = self
        (copy.declinesOnAction, copy.redirect) = (true, nil)
        return copy
    }

    /// Undoes `withoutChallenge`.
    package func withChallenge(_ redirect: Redirect) -> ConfirmationContext {
        var copy = self
        (copy.declinesOnAction, copy.redirect) = (false, redirect)
        return copy
    }

    /// The same once the absent cardholder has come to answer a challenge.
    var withCardholder: ConfirmationContext {
        var copy = self
        copy.isOffSession = false
        copy.credential = credential.map {
            StoredCredential(
                initiator: .cardholder, networkTransactionID: $0.networkTransactionID,
                isRecurring: $0.isRecurring)
        }
        return copy
    }

    /// The form that is committed: without an imported cryptogram.
    var stored: ConfirmationContext { authentication.map { with($0.stored) } ?? self }

    /// A committed presence with the proof that its confirmation brought; nil when an imported
    /// cryptogram is lost, and the request cannot be sent.
    public func restoring(_ proof: CardholderAuthentication?) -> ConfirmationContext? {
        guard authentication?.imported != nil else { return self }
        return proof.flatMap { $0.stored == authentication ? with($0) : nil }
    }
}

/// A capture of a hold.
public struct Capture: Hashable, Sendable {
    public enum State: Hashable, Sendable {
        /// Committed here, and not acknowledged by the acquirer yet.
        case pending
        case posted(at: Timestamp)
        /// The acquirer rejected the advice: a break for people to look at.
        case refused(responseCode: String)
    }

    public let number: Int
    public let amount: Int64
    public let fee: Int64
    public let at: Timestamp
    public var state: State

    public init(number: Int, amount: Int64, fee: Int64, at: Timestamp, state: State) {
        self.number = number
        self.amount = amount
        self.fee = fee
        self.at = at
        self.state = state
    }

    /// The part that can be refunded: nothing of a rejected capture.
    var collectible: Int64 {
        switch state {
        case .pending, .posted: amount
        case .refused: 0
        }
    }

    /// The response code of the acquirer's refusal; nil for any other capture.
    public var refusalCode: String? {
        if case .refused(let code) = state { code } else { nil }
    }

    /// The public API's limit for one payment.
    public static let countMax = 50
}

/// An attempt to increment a hold.
public struct Increment: Hashable, Sendable {
    public enum State: Hashable, Sendable {
        case pending
        case approved(Approval)
        case declined(Decline)
        case notSent
        case reversing(UnknownReason)
        case reversed(UnknownReason)
    }

    public let number: Int
    public let trace: AcquirerTrace
    /// The increment's amount: the message asks for the difference.
    public let amount: Int64
    public let created: Timestamp
    public var state: State

    public init(
        number: Int, trace: AcquirerTrace, amount: Int64, created: Timestamp, state: State
    ) {
        self.number = number
        self.trace = trace
        self.amount = amount
        self.created = created
        self.state = state
    }

    /// The public API's limit for one payment, declined increments included.
    public static let countMax = 10

    public var isUnresolved: Bool {
        switch state {
        case .pending, .reversing: true
        case .approved, .declined, .notSent, .reversed: false
        }
    }
}

/// An issuer's hold, and its captures.
public struct Hold: Hashable, Sendable {
    public let approval: Approval
    /// The whole hold with approved increments, in minor units.
    public package(set) var authorized: Int64
    public let options: HoldOptions
    /// The time at which the issuer releases the rest.
    public internal(set) var expires: Timestamp
    public package(set) var captures: [Capture]
    public package(set) var increments: [Increment]

    public init(
        approval: Approval, authorized: Int64, options: HoldOptions, expires: Timestamp,
        captures: [Capture] = [], increments: [Increment] = []
    ) {
        self.approval = approval
        self.authorized = authorized
        self.options = options
        self.expires = expires
        self.captures = captures
        self.increments = increments
    }

    /// How long issuers keep a hold, in seconds: seven days.
    public static let lifetimeSeconds: UInt32 = 7 * 86_400

    // Both inlined: to call them on a hold inside an attempt, the compiler would copy the attempt.

    /// The captured amount, also of captures that are not acknowledged, or were rejected.
    @inline(__always)
    public var captured: Int64 { captures.sum { $0.isOvertaken ? 0 : $0.amount } }

    /// The captured amount without rejected captures.
    @inline(__always)
    public var collectible: Int64 {
        captures.sum { $0.collectible }
    }

    /// The limit for all captures together: the hold and the granted share above it.
    public var captureLimit: Int64 {
        // A hold has at most twelve digits, the percentage three.
        authorized + authorized * options.overcapturePercent / 100
    }

    public var capturable: Int64 { max(0, captureLimit - captured) }

    public var hasPendingIncrement: Bool {
        increments.contains { $0.state == .pending }
    }
}

/// One attempt to charge a card: one message to an acquirer.
public struct Attempt: Hashable, Sendable {
    /// The attempt's outcome so far.
    public enum State: Hashable, Sendable {
        /// Committed, and perhaps sent. Unknown after a change of leader.
        case pending
        /// The processor has it, and the customer or a bank decides. A new leader waits on.
        case accepted(Acceptance)
        /// The issuer holds money for a capture.
        case authorized(Hold)
        /// Captured; the rest of the hold was released.
        case captured(Hold)
        /// The issuer declined.
        case declined(Decline)
        /// Certainly never written to a socket.
        case notSent
        /// It is unknown whether the issuer holds the amount; a reversal is in flight.
        case reversing(UnknownReason)
        /// Any hold of the issuer was reversed before it counted.
        case reversed(UnknownReason)
        /// Authorized, and then released completely: by the merchant, or by expiry.
        case voided(Hold)
    }

    /// The start of the attempt.
    public internal(set) var start: AttemptStarted
    public let amount: Int64
    /// The issuer's hold, if it approved in time.
    public private(set) var hold: Hold?
    private var stage: Stage
    /// That of its message: manual for a card with an arrangement, whatever the terms say.
    public let capture: CaptureMethod
    /// Nil until a processor over HTTPS, or a host with references of its own, has named it.
    public internal(set) var processor: ProcessorFacts?
    /// Whether that processor has asked the cardholder to authenticate, or the payer to act.
    public internal(set) var wasChallenged = false
    /// Whether that processor is being asked for the card that its page has saved.
    public internal(set) var seeksCard = false
    /// At most one, in an array to keep the many attempts without one small.
    private var refusals: [ProcessorRefusal] = []

    /// The reason why that processor has refused its request. From version 20 of the cluster on.
    public internal(set) var refusal: ProcessorRefusal? {
        get { refusals.first }
        set { refusals = newValue.map { [$0] } ?? [] }
    }

    /// The state without its hold, which is stored beside it to be changed in place. States that
    /// have a hold always have one here; others never do.
    private enum Stage: Hashable, Sendable {
        case pending, authorized, captured
        indirect case accepted(Acceptance)
        case declined(Decline)
        case notSent
        case reversing(UnknownReason)
        case reversed(UnknownReason)
        case voided
    }

    public var number: Int { start.number }
    public var trace: AcquirerTrace { start.trace }
    /// The link of the acquirer that was asked.
    var link: String { start.trace.link }
    public var method: PaymentMethodSnapshot { start.method }
    public var presence: ConfirmationContext { start.presence }
    public var created: Timestamp { start.at }
    /// The units in which its acquirer counts.
    public var scale: AcquirerScale { start.scale }
    public var arrangement: Arrangement? { start.arrangement }
    /// The reference and the scheme's id that an ISO 8583 host has given it.
    public var hostFacts: ProcessorFacts? { arrangement == nil ? processor : nil }
    /// DE 37 of the messages that follow it, and its name in the acquirer's files.
    public var acquirerReference: String { hostFacts?.id ?? trace.reference }

    public init(_ start: AttemptStarted, amount: Int64, capture: CaptureMethod, state: State) {
        self.start = start
        self.amount = amount
        self.capture = capture
        stage = .pending
        self.state = state
    }

    public package(set) var state: State {
        get {
            switch stage {
            case .pending: .pending
            case .accepted(let acceptance): .accepted(acceptance)
            case .authorized: .authorized(hold!)
            case .captured: .captured(hold!)
            case .declined(let decline): .declined(decline)
            case .notSent: .notSent
            case .reversing(let reason): .reversing(reason)
            case .reversed(let reason): .reversed(reason)
            case .voided: .voided(hold!)
            }
        }
        set {
            switch newValue {
            case .pending: (stage, hold) = (.pending, nil)
            case .accepted(let acceptance): (stage, hold) = (.accepted(acceptance), nil)
            case .authorized(let held): (stage, hold) = (.authorized, held)
            case .captured(let held): (stage, hold) = (.captured, held)
            case .declined(let decline): (stage, hold) = (.declined(decline), nil)
            case .notSent: (stage, hold) = (.notSent, nil)
            case .reversing(let reason): (stage, hold) = (.reversing(reason), nil)
            case .reversed(let reason): (stage, hold) = (.reversed(reason), nil)
            case .voided(let held): (stage, hold) = (.voided, held)
            }
        }
    }

    /// Changes the hold, in any state.
    mutating func changeHold<Result>(
        _ change: (inout Hold) throws(Misfit) -> Result
    ) throws(Misfit) -> Result {
        guard hold != nil else { throw .unexpectedState }
        return try change(&hold!)
    }

    /// Ends the captures of the hold.
    mutating func endHold() {
        if isAuthorized { stage = .captured }
    }

    var isPending: Bool {
        if case .pending = stage { true } else { false }
    }

    var acceptance: Acceptance? {
        if case .accepted(let acceptance) = stage { acceptance } else { nil }
    }

    /// True while an approval or a decline counts.
    public var isUndecided: Bool { isPending || acceptance != nil }

    /// True while only its preparation may have been sent, which asks for no money.
    public var isPreparing: Bool { arrangement?.prepares == true && processor == nil && isPending }

    /// True while there is a hold that can be captured.
    var isAuthorized: Bool {
        if case .authorized = stage { true } else { false }
    }

    /// True while money may be held or moved without being accounted for.
    public var isUnresolved: Bool {
        switch stage {
        case .pending, .accepted, .reversing: true
        case .authorized, .captured, .declined, .notSent, .reversed, .voided: false
        }
    }

    /// The captured amount in minor units: nothing of a hold that was released completely.
    public var captured: Int64 { hold?.captured ?? 0 }

    /// The amount that can be refunded, in minor units: captured, and not rejected by the acquirer.
    public var collectible: Int64 { hold?.collectible ?? 0 }

    /// True when the attempt appears as a charge: the issuer approved or declined, or the outcome
    /// was reversed. An issuer that wants to ask the cardholder first has not declined. A debit or
    /// a prompt is a charge while it waits; a code or a redirect that expires never becomes one.
    public var isCharge: Bool {
        switch stage {
        case .declined(let decline) where isRegional:
            decline.reason != .attemptExpired || !wasChallenged
        case .accepted, .reversing(.abandoned): isRegional && !wasChallenged
        case .declined(let decline):
            decline.reason != .authenticationRequired || !presence.canAuthenticate
        case .reversed(.abandoned): !wasChallenged
        case .authorized, .captured, .voided, .reversed, .notSent: true
        case .pending, .reversing: false
        }
    }

    /// The reason of a failure, in the API's words; nil for a success, or while it is open.
    public var failure: Decline? {
        switch stage {
        case .declined(let decline): decline
        case .reversed(.blocked(let check)):
            Decline(reason: check == .fail ? .incorrectCVC : .fraudulent)
        case .notSent where isBlocked: Decline(reason: unmetRule?.declineReason ?? .fraudulent)
        case .reversed(.abandoned) where isRegional: Decline(reason: .attemptExpired)
        case .notSent, .reversed: Decline(reason: refusal?.declineReason ?? .processingError)
        case .captured where collectible == 0:
            Decline(reason: .processingError, responseCode: hold?.captures.last?.refusalCode ?? "")
        case .pending, .accepted, .authorized, .captured, .reversing, .voided: nil
        }
    }
}
