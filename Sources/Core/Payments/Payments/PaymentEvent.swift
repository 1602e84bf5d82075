public import Primitives

/// A fact about one payment, as the log stores it. `Payment.evolve` builds the state from these.
public enum PaymentEvent: Hashable, Sendable {
    case created(PaymentCreated)
    /// The payment was confirmed: a message may be sent to the acquirer once this is committed.
    case attemptStarted(AttemptStarted)
    /// The cardholder has to act first.
    case actionRequired(Challenge)
    case authenticationFailed(at: Timestamp)
    /// An increment of the hold by `amount` has started.
    case incrementStarted(attempt: Int, amount: Int64, trace: AcquirerTrace, at: Timestamp)
    /// The issuer approved `amount`; the fee applies when the message captured it as well.
    case approved(
        AcquirerRequest, Approval, amount: Int64, options: HoldOptions, fee: Int64)
    case declined(AcquirerRequest, Decline, at: Timestamp)
    case notSent(AcquirerRequest, at: Timestamp)
    /// The outcome is unknown, and is being reversed.
    case lost(AcquirerRequest, UnknownReason, reversal: AcquirerTrace)
    /// The issuer approved after the attempt was given up: another reversal.
    case lateApproval(AcquirerRequest, reversal: AcquirerTrace)
    /// The merchant captures a part of the hold; `release` is set for the last capture, if a part
    /// is left.
    indirect case captured(CaptureMade)
    /// The part that was not captured is released; the payment keeps its captures.
    case released(at: Timestamp, release: AcquirerTrace)
    /// Nothing was captured; the reversals are those of the hold and of its increments.
    case canceled(reason: CancellationReason?, at: Timestamp, reversals: [AcquirerTrace])
    indirect case refundCreated(Refund)
    case refundCanceled(number: Int, at: Timestamp)
    case refundConcluded(number: Int, RefundConclusion, at: Timestamp)
    /// The acquirer has accepted an effect.
    case effectAcknowledged(number: Int, at: Timestamp, isDeferred: Bool)
    case effectRefused(number: Int, responseCode: String, at: Timestamp)
    indirect case disputeOpened(Dispute, fee: Int64)
    case disputeEscalated(number: Int, covered: Int64, fee: Int64, at: Timestamp)
    case disputeAnswered(number: Int, evidence: Metadata, isSubmitted: Bool)
    case disputeClosed(number: Int, DisputeResolution, at: Timestamp)
    case settled(SettlementItem, at: Timestamp)
    /// The merchant changed the terms, or the card to charge.
    indirect case updated(PaymentTerms, method: PaymentMethodSnapshot?)
    case refundUpdated(number: Int, Metadata)
    /// This and later cases need version 5.
    case disputeUpdated(number: Int, Metadata)
    indirect case cleared(ClearingEvent)
    /// The merchant's share of a dispute rises to `total`, and the gateway's loss falls. This and
    /// later cases need version 8 of the cluster.
    case disputeCovered(number: Int, total: Int64, isCorrection: Bool, at: Timestamp)
    /// The acquirer has refused every capture, and no more can follow.
    case captureFailed(at: Timestamp)
    /// The cardholder has passed the challenge, and the merchant has to confirm again.
    case challengePassed(Challenge)
    /// Needs version 9 of the cluster.
    indirect case processor(ProcessorEvent)
    /// The rate of the following movements; nil for an attempt that is not converted, unlike the
    /// one before. Needs version 12.
    indirect case quoted(Quote?)
    /// Needs version 17.
    case deferral(DeferralEvent)

    /// The traces that the event uses up.
    public func forEachTrace(_ body: (AcquirerTrace) -> Void) {
        switch self {
        case .attemptStarted(let start): body(start.trace)
        case .incrementStarted(_, _, let trace, _): body(trace)
        case .lost(_, _, let reversal), .lateApproval(_, let reversal): body(reversal)
        case .captured(let capture):
            body(capture.advice)
            if let release = capture.release { body(release) }
        case .released(_, let release): body(release)
        case .canceled(_, _, let reversals): reversals.forEach(body)
        case .refundCreated(let refund): body(refund.trace)
        case .cleared(.retraced(_, let trace)): body(trace)
        case .processor(.surplus(let event)):
            if case .ordered(let trace) = event.step { body(trace) }
        case .created, .actionRequired, .authenticationFailed, .approved, .declined, .notSent,
            .refundCanceled, .refundConcluded, .effectAcknowledged, .effectRefused,
            .disputeOpened, .disputeEscalated, .disputeAnswered, .disputeClosed, .settled,
            .updated, .refundUpdated, .disputeUpdated, .cleared, .disputeCovered, .captureFailed,
            .challengePassed, .processor, .quoted, .deferral:
            break
        }
    }
}

/// The start of an attempt. An object, as the event and every state of the payment share it.
public final class AttemptStarted: Hashable, Sendable {
    public let number: Int
    public let trace: AcquirerTrace
    public let method: PaymentMethodSnapshot
    public let presence: ConfirmationContext
    public let at: Timestamp
    /// The units of the attempt's messages, and of all later ones.
    public let scale: AcquirerScale
    /// Nil where there was nothing to decide.
    public let route: Route?
    /// Nil at an ISO 8583 host.
    public let arrangement: Arrangement?

    public init(
        number: Int, trace: AcquirerTrace, method: PaymentMethodSnapshot,
        presence: ConfirmationContext = ConfirmationContext(), at: Timestamp,
        scale: AcquirerScale = .same,
        route: Route? = nil, arrangement: Arrangement? = nil
    ) {
        self.arrangement = arrangement
        self.number = number
        self.trace = trace
        self.method = method
        self.presence = presence
        self.at = at
        self.scale = scale
        self.route = route
    }

    public static func == (left: AttemptStarted, right: AttemptStarted) -> Bool {
        left === right
            || (left.number == right.number && left.trace == right.trace
                && left.method == right.method && left.presence == right.presence
                && left.at == right.at && left.scale == right.scale && left.route == right.route
                && left.arrangement == right.arrangement)
    }

    public func hash(into hasher: inout Hasher) {
        hasher.combine(number)
        hasher.combine(trace)
        hasher.combine(at)
    }
}

/// A capture of a part of a hold.
public struct CaptureMade: Hashable, Sendable {
    public let attempt: Int
    public let amount: Int64
    public let fee: Int64
    public let isFinal: Bool
    public let at: Timestamp
    public let advice: AcquirerTrace
    public let release: AcquirerTrace?

    public init(
        attempt: Int, amount: Int64, fee: Int64, isFinal: Bool, at: Timestamp,
        advice: AcquirerTrace, release: AcquirerTrace?
    ) {
        self.attempt = attempt
        self.amount = amount
        self.fee = fee
        self.isFinal = isFinal
        self.at = at
        self.advice = advice
        self.release = release
    }
}

/// Reasons why an event does not fit the state: it was decided on another one, or forged. The state
/// is unchanged.
public enum Misfit: Error, Hashable, Sendable {
    /// The payment exists already.
    case alreadyCreated
    /// The status, or the state of the part, is not one that the event follows.
    case unexpectedState
    /// There is no such part, or it is not the next one.
    case unexpectedNumber
    /// An amount that the state does not allow.
    case unexpectedAmount
}
