public import Primitives

// The life of a payment.
//
//                       create
//                         │
//         ┌───────────────┴───────────────┐
//         ▼ no method                     ▼ with a method
//   requiresPaymentMethod ──────▶ requiresConfirmation
//         ▲    │ confirm with method      │ confirm
//         │    └────────────┬─────────────┘
//         │                 ├───────────────▶ requiresAction ─┐ the cardholder did
//         │                 ▼       issuer asks ▲  │ failed    │
//         │ declined,   processing ─────────────┘  │           │
//         │ not sent,       │ ▲────────────────────│───────────┘
//         │ reversed        │                      │
//         ├─────────────────┼──────────────────────┘
//         │                 ├─ approved, automatic ──────▶ succeeded ◀── last capture, release
//         │                 └─ approved, manual ─▶ requiresCapture ───────────┘
//         │                                              │ cancel, expiry of an untouched hold
//         └───────────── cancel ───────────▶ canceled ◀──┘
//
//  from                   input                      events                   to
//  ---------------------  -------------------------  -----------------------  ---------------------
//  (none)                 create                     created                  requiresPaymentMethod
//  (none)                 create with a method       created                  requiresConfirmation
//  any                    update                     updated                  unchanged
//  requiresPaymentMethod  update with a method       updated                  requiresConfirmation
//  requiresPaymentMethod  confirm with a method      attemptStarted           processing
//  requiresConfirmation   confirm                    attemptStarted           processing
//  requiresPaymentMethod  confirm, authenticating    actionRequired           requiresAction
//  requiresConfirmation   confirm, authenticating    actionRequired           requiresAction
//  requiresAction         authenticated              attemptStarted           processing
//  requiresAction         authenticated, manual      challengePassed          requiresConfirmation
//  requiresConfirmation   expiry of that proof       authenticationFailed     requiresPaymentMethod
//  requiresAction         not authenticated, expire  authenticationFailed     requiresPaymentMethod
//  processing             approved (sale)            approved                 succeeded
//  processing             approved (hold)            approved                 requiresCapture
//  processing             declined                   declined                 requiresPaymentMethod
//  processing             issuer asks cardholder     declined actionRequired  requiresAction
//  processing             not sent                   notSent                  requiresPaymentMethod
//  processing             no usable answer           lost                     processing
//  processing             reversal acknowledged      effectAcknowledged       requiresPaymentMethod
//  processing             reversal refused           effectRefused            requiresPaymentMethod
//  requiresCapture        increment                  incrementStarted         requiresCapture
//  requiresCapture        increment approved         approved                 requiresCapture
//  requiresCapture        increment declined         declined                 requiresCapture
//  requiresCapture        increment not sent         notSent                  requiresCapture
//  requiresCapture        increment without answer   lost                     requiresCapture
//  requiresCapture        capture, more to follow    captured                 requiresCapture
//  requiresCapture        last capture               captured                 succeeded
//  requiresCapture        cancel, expire: the rest   released                 succeeded
//  requiresCapture        cancel, expire: untouched  canceled                 canceled
//  requiresPaymentMethod  cancel                     canceled                 canceled
//  requiresConfirmation   cancel                     canceled                 canceled
//  requiresAction         cancel                     canceled                 canceled
//  succeeded              refund                     refundCreated            succeeded
//  requiresCapture        refund of a capture        refundCreated            requiresCapture
//  succeeded              every capture refused      captureFailed            canceled
//  any                    refund canceled            refundCanceled           unchanged
//  any                    refund paid, returned      refundConcluded          unchanged
//  any                    refund's metadata changed  refundUpdated            unchanged
//  any                    other effect acknowledged  effectAcknowledged       unchanged
//  any                    other effect refused       effectRefused            unchanged
//  any                    dispute of what was taken  disputeOpened            unchanged
//  any                    inquiry becomes a dispute  disputeEscalated         unchanged
//  any                    evidence                   disputeAnswered          unchanged
//  any                    dispute decided            disputeClosed            unchanged
//  any                    money for a loss returns   disputeCovered           unchanged
//  any                    settlement                 settled                  unchanged
//  any                    dispute's metadata         disputeUpdated           unchanged
//  any                    late approval              lateApproval             unchanged
//
// A fallback starts an attempt in the entry that ends the last (`Payment+fallback.swift`).
// `captureFailed` and `disputeCovered` follow other events (`Payment+consequences.swift`).
// A processor over HTTPS adds `processor` events, and closes at `expire` and `cancel` what it has
// accepted (`Payment+processor.swift`).
// It may also capture, refund or end a hold on its own (`UnorderedAct.swift`).
// Its capture also ends a payment that is canceled, or has failed (`RivalCapture.swift`).
// A regional method adds credits and surpluses (`Payment+payer.swift`).
// A payment without a link may be deferred (`Payment+deferral.swift`).
// `quoted` precedes the events that need another exchange rate (`Converter.swift`).
// An acquirer's files add `cleared` events (`Payment+clearing.swift`).
//
// Every other pair is a `Refusal`, or has no event, and nothing changes. `StateTableTests` holds
// the rows against what the explorer sees. While an attempt is pending or reversing the payment is
// `processing`, and no second attempt can begin: money never moves elsewhere while an outcome is
// unknown.

/// The reason for a cancellation: the caller's, or expiry.
public enum CancellationReason: UInt8, Sendable, CaseIterable {
    case abandoned = 0
    case duplicate, fraudulent, requestedByCustomer
    /// The hold or the session expired, or the acquirer refused the capture.
    case automatic

    public var name: String {
        switch self {
        case .abandoned: "abandoned"
        case .duplicate: "duplicate"
        case .fraudulent: "fraudulent"
        case .requestedByCustomer: "requested_by_customer"
        case .automatic: "automatic"
        }
    }
}

/// A step that the cardholder has to take before the issuer approves (3-D Secure). An object, so
/// that statuses and events stay small.
public final class Challenge: Hashable, Sendable {
    /// The payment's version at the start of the challenge: unique within the payment.
    public let number: UInt64
    public let method: PaymentMethodSnapshot
    public let presence: ConfirmationContext
    /// The attempt at which the issuer required it, unless the caller did.
    public let attempt: Int?
    public let created: Timestamp

    public init(
        number: UInt64, method: PaymentMethodSnapshot, presence: ConfirmationContext, attempt: Int?,
        created: Timestamp
    ) {
        self.number = number
        self.method = method
        self.presence = presence
        self.attempt = attempt
        self.created = created
    }

    /// The cardholder's time, in milliseconds: an hour.
    public static let lifetimeMilliseconds: Int64 = 3_600_000

    public var expires: Timestamp { created.advanced(byMilliseconds: Self.lifetimeMilliseconds) }

    public static func == (left: Challenge, right: Challenge) -> Bool {
        left.number == right.number && left.method == right.method
            && left.presence == right.presence && left.attempt == right.attempt
            && left.created == right.created
    }

    public func hash(into hasher: inout Hasher) {
        hasher.combine(number)
        hasher.combine(created)
    }
}

/// The reason why a payment needs another card.
public enum PaymentFailure: Hashable, Sendable {
    case attempt(Int)
    /// The cardholder failed the challenge, or let it expire.
    case authentication(PaymentMethodSnapshot)
    case deferral(Deferral.End)
}

/// The status of a payment, with the facts that only this status has.
public enum PaymentStatus: Hashable, Sendable {
    /// Needs a card. After a failure, with its reason.
    case requiresPaymentMethod(lastFailure: PaymentFailure?)
    /// Has a card, and needs a confirmation. A challenge that was passed has its proof, and is
    /// dated from then.
    case requiresConfirmation(passed: Challenge?)
    /// The cardholder has to authenticate.
    case requiresAction(Challenge)
    /// The attempt's outcome is unknown so far, or the attempt is accepted.
    case processing(attempt: Int)
    /// Confirmed, and waits for a link. Merchants see `processing`.
    case deferred
    /// The attempt holds money that can be captured.
    case requiresCapture(attempt: Int)
    /// The attempt's money was captured. Final, unless the acquirer refuses every capture.
    case succeeded(attempt: Int)
    /// No money has come. Final, unless a processor tells that it has captured the hold.
    case canceled(at: Timestamp, reason: CancellationReason?)
}

extension PaymentStatus {
    public var name: Refusal.StatusName {
        switch self {
        case .requiresPaymentMethod: .requiresPaymentMethod
        case .requiresConfirmation: .requiresConfirmation
        case .requiresAction: .requiresAction
        case .processing, .deferred: .processing
        case .requiresCapture: .requiresCapture
        case .succeeded: .succeeded
        case .canceled: .canceled
        }
    }
}

/// One payment with its whole history: the aggregate that a shard stores as one row.
///
/// Its stored parts are in `PaymentStorage.swift`.
public struct Payment: Hashable, Sendable {
    var storage: PaymentStorage

    public var id: PaymentID { facts.id }
    public var merchant: MerchantID { facts.merchant }
    public var isLive: Bool { facts.isLive }
    public var created: Timestamp { facts.at }
    public var terms: PaymentTerms { facts.terms }
    /// The random part of the client secret.
    public var clientSecret: String { facts.clientSecret }

    /// The effects that a payment may have. Merchants can cause fewer than 260 (62 attempts with a
    /// reversal, 62 refunds, 50 captures, 10 increments with a reversal, the reversals of a
    /// cancellation); the rest is for late approvals, which a faulty host could send without end.
    /// More of them appear as breaks of the reconciliation.
    public static let effectCountMax = 320

    /// The ledger entries that a payment can have: a capture has one that is pending, one that
    /// resolves it, and the settlement; a refund two more when it is returned; a dispute its
    /// withdrawal, its result, the settlement, and a late win. A share of a dispute rises until it
    /// is whole, or until the money is used up that a capture, a refund, a won dispute or a
    /// correction brought. A lowered share may rise once more.
    static let ledgerCountMax =
        4 * Capture.countMax + 12 * PartID.countMax + 1 + 2 * loweringCountMax

    /// The times that lost refunds can lower a dispute's share: once for each refund.
    static let loweringCountMax = PartID.countMax

    /// The next message of the outbox; later ones wait for its answer.
    public var nextEffect: Effect? {
        effects.first { $0.isOpen }
    }

    /// True while a message to the acquirer is open, or waits for a link.
    public var hasUnfinishedWork: Bool {
        nextEffect != nil || attempts.contains { $0.isUnresolved || $0.seeksCard }
            || attempts.contains { $0.hold?.increments.contains { $0.isUnresolved } ?? false }
            || surpluses.contains { $0.isDue } || isDeferred
    }

    /// The time at which `expire` will have an effect, unless something else happens first.
    public var expires: Timestamp? {
        switch status {
        case .requiresAction(let challenge), .requiresConfirmation(let challenge?):
            challenge.expires
        case .requiresCapture(let attempt): attempts[attempt].hold?.expires
        case .processing: accepted?.acceptance.deadline
        case .deferred: deferral?.expires
        case .requiresPaymentMethod, .requiresConfirmation, .succeeded, .canceled: nil
        }
    }

    /// The hold that can be captured.
    public var openHold: Hold? {
        switch status {
        case .requiresCapture(let attempt): attempts[attempt].hold
        case .requiresPaymentMethod, .requiresConfirmation, .requiresAction, .processing,
            .deferred, .succeeded, .canceled:
            nil
        }
    }

    /// Whether it is a sale whose hold waits for its invoice's decision after a restore.
    public var hasDelayedCapture: Bool {
        if case .requiresCapture(let attempt) = status { delaysCapture(of: attempt) } else { false }
    }

    func delaysCapture(of attempt: Int) -> Bool {
        attempts.look(attempt) { $0.presence.delaysCapture }
    }

    /// The part of the hold that the merchant may still capture, in minor units.
    public var amountCapturable: Int64 {
        openHold.map { max(0, $0.authorized - $0.captured) } ?? 0
    }

    /// The captured amount in minor units, without captures that the acquirer has refused.
    public var amountReceived: Int64 {
        attempts.sum { $0.collectible }
    }

    /// The same with the refused ones.
    public var amountCaptured: Int64 {
        attempts.sum { $0.captured }
    }

    /// The refunded amount, in minor units, including refunds in flight, but not failed ones.
    public var amountRefunded: Int64 {
        refunds.sum { $0.amountThatCounts }
    }

    /// The amount that open and lost disputes have withdrawn from the merchant, in minor units.
    public var amountDisputed: Int64 {
        disputes.reduce(0) { $1.status.holdsMoney ? $0 + $1.covered : $0 }
    }

    /// The amount that can still be refunded, in minor units: received, and neither refunded nor
    /// disputed, whichever side bears the dispute.
    public var amountRefundable: Int64 {
        max(0, amountReceived - amountRefunded - amountDisputed - loss)
    }

    /// Only one attempt can ever have captured money.
    var attemptWithMoney: Int? {
        switch status {
        case .requiresCapture(let attempt), .succeeded(let attempt): attempt
        case .requiresPaymentMethod, .requiresConfirmation, .requiresAction, .processing,
            .deferred, .canceled:
            nil
        }
    }

    /// The latest attempt with an answer: its charge is the payment's latest one.
    public var latestChargedAttempt: Attempt? {
        attempts.last { $0.isCharge }
    }
}

extension Payment {
    /// Creates a payment.
    public init(_ facts: PaymentCreated) {
        self.init(
            PaymentParts(
                facts: facts, version: 1,
                status: facts.method == nil
                    ? .requiresPaymentMethod(lastFailure: nil) : .requiresConfirmation(passed: nil),
                method: facts.method))
    }
}
