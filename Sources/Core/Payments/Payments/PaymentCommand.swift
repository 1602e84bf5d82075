public import Primitives

/// An input of one payment: from a merchant, an acquirer, or the clock.
public enum PaymentCommand: Hashable, Sendable {
    /// Charge this card, or the one that the payment has. `authenticates` has the cardholder
    /// authenticate first, whatever the issuer requires.
    indirect case confirm(method: PaymentMethodSnapshot?, ConfirmationContext, authenticates: Bool)
    /// The result of a challenge; nil when the cardholder failed it.
    case authenticated(challenge: UInt64, CardholderAuthentication?)
    /// Increment the hold to `total`.
    case increment(total: Int64)
    /// Capture the hold, or `amount` of it; the rest is released unless more captures follow.
    case capture(amount: Int64?, isFinal: Bool)
    case cancel(reason: CancellationReason?)
    /// Release what has expired: a hold, a challenge.
    case expire
    /// Refund `amount`, or everything that is left.
    case refund(amount: Int64?, reason: RefundReason?, metadata: Metadata)
    case cancelRefund(number: Int)
    /// The bank's result of a refund that the acquirer has accepted.
    case concludeRefund(number: Int, RefundConclusion)
    /// The answer to a request.
    case answered(AcquirerRequest, AcquirerAnswer)
    case notSent(AcquirerRequest)
    case unanswered(AcquirerRequest, UnknownReason)
    case approvedLate(AcquirerRequest)
    /// The answer to an effect's message. A deferred one was accepted, and its result follows
    /// later.
    case effectAcknowledged(number: Int, isDeferred: Bool)
    case effectRefused(number: Int, responseCode: String)
    indirect case openDispute(DisputeCase)
    case escalateDispute(number: Int)
    case answerDispute(number: Int, evidence: Metadata, isSubmitted: Bool)
    case closeDispute(number: Int, DisputeResolution)
    /// The acquirer's settlement file has the item with this amount.
    case settle(SettlementItem, Money)
    /// Other terms, and the card to charge if one is given.
    indirect case update(PaymentUpdate, method: PaymentMethodSnapshot?)
    case updateRefund(number: Int, MetadataUpdate)
    case respondToDispute(number: Int, DisputeAnswer)
    indirect case processor(ProcessorInput)
    indirect case deferral(DeferralInput)

    public static func confirm(method: PaymentMethodSnapshot?) -> PaymentCommand {
        .confirm(method: method, ConfirmationContext(), authenticates: false)
    }

    public static func capture(amount: Int64?) -> PaymentCommand {
        .capture(amount: amount, isFinal: true)
    }

    public static func effectAcknowledged(number: Int) -> PaymentCommand {
        .effectAcknowledged(number: number, isDeferred: false)
    }
}

/// An acquirer's answer that matches its request.
public enum AcquirerAnswer: Hashable, Sendable {
    /// `amount` is the approved part after a partial approval; nil for all of it.
    case approved(code: String, VerificationCodeCheck, amount: Int64?)
    case declined(Decline)

    public static func approved(code: String, _ check: VerificationCodeCheck) -> AcquirerAnswer {
        .approved(code: code, check, amount: nil)
    }
}

/// Reasons to reject a command: caused by its input, never by a fault of this gateway.
public enum Refusal: Error, Hashable, Sendable {
    /// The payment's status does not allow the operation.
    case unexpectedStatus(operation: Operation, status: StatusName)
    /// A confirm without a card.
    case methodMissing
    /// Too many attempts on one payment.
    case attemptsExhausted
    /// More than the rest of the hold.
    case captureTooLarge(requested: Int64, capturable: Int64)
    /// More than can still be refunded.
    case refundTooLarge(requested: Int64, remaining: Int64)
    /// Everything was refunded.
    case alreadyRefunded
    case refundsExhausted
    /// An amount of zero or less.
    case amountNotPositive
    /// A fraction of the acquirer's coarser unit.
    case amountInexact(requested: Int64, step: Int64)
    /// No such object for this merchant.
    case noSuchPayment(PaymentID)
    case noSuchPaymentMethod(PaymentMethodID)
    case noSuchPart(PartID)
    /// No link can take a new attempt now; none was started.
    case noLinkAvailable
    /// Below the smallest or above the largest amount of the currency.
    case amountTooSmall(requested: Int64, minimum: Int64)
    case amountTooLarge(requested: Int64, maximum: Int64)
    /// More entries, or longer keys or values, than metadata may have.
    case metadataTooLarge
    /// The acquirer's currency is not the payment's.
    case currencyMismatch(expected: Currency, found: Currency)
    case capturesExhausted
    /// The hold does not allow several captures; the first one has to be final.
    case multicaptureNotGranted
    case incrementNotGranted
    /// Not above the present hold.
    case incrementTooSmall(requested: Int64, authorized: Int64)
    case incrementsExhausted
    /// Another increment is in flight.
    case incrementPending
    /// Captures exceeded the hold: the issuer would hold the excess a second time.
    case incrementAfterOvercapture(captured: Int64, authorized: Int64)
    /// The challenge is over, or of an earlier confirmation.
    case noSuchChallenge
    case noSuchRefund(number: Int)
    /// The refund's message may be on its way.
    case refundNotCancelable(number: Int)
    case noSuchDispute(number: Int)
    /// The dispute's status does not allow the operation.
    case unexpectedDisputeStatus(number: Int, Dispute.Status)
    case disputesExhausted
    case evidenceTooLarge
    /// Disputed money is not refunded as well.
    case chargeDisputed
    /// A dispute or refund without a capture, or a settlement of an item that is not posted.
    case nothingCaptured
    case alreadySettled
    case settlementMismatch(expected: Int64, found: Int64)
    /// A payout beyond the available balance, or a refund that would exceed the merchant's limit.
    case insufficientBalance(requested: Int64, available: Int64)
    case unexpectedPayoutStatus(Payout.Status)
    /// About another object than a payment.
    case object(ObjectRefusal)

    public enum Operation: UInt8, Sendable {
        case confirm = 0
        case capture, cancel, refund, increment, update
    }

    /// A status without its facts.
    public enum StatusName: UInt8, Sendable, CaseIterable {
        case requiresPaymentMethod = 0
        case requiresConfirmation, processing, requiresCapture, succeeded, canceled, requiresAction
    }
}

/// The input of a decision besides the payment.
public struct DecisionContext: Sendable {
    /// The leader's stamp.
    public let now: Timestamp
    /// The link for a new attempt; nil when no link can take one.
    public let link: String?
    /// The reasons for that link.
    public internal(set) var route: Route?
    public private(set) var fees: FeeSchedule
    /// The options that this link grants to holds.
    public let offer: HoldOptions
    /// The largest refund that the merchant's balance allows, in minor units of the payment's
    /// currency, not negative; nil for no limit. It has to include all proposals in flight.
    public private(set) var refundMaximum: Int64?
    /// The units in which that link's acquirer counts.
    public let currencies: AcquirerCurrencies
    /// Limits the events that a decision may have.
    public let clusterVersion: ClusterVersion
    /// The way of an attempt at that link; nil at an ISO 8583 host.
    public var arrangement: Arrangement?
    /// Whether that link's processor authenticates cardholders itself.
    public var linkChallenges = false
    /// Whether a new attempt may repeat one that a restore has lost.
    public var mayRepeatLost = false
    /// Whether a refund is one that a restore has lost. Its money has left, so disputes give way.
    public private(set) var isRefundLost = false
    /// The merchant's identity at that link; nil unless its acquirer assigns them.
    public var identity: AcquirerIdentity?
    /// Without one, a converted payment keeps its latest rate.
    public var converter: Converter?
    /// Nil where `fees` is for every method.
    public var prices: PriceList?

    public init(
        now: Timestamp, link: String?, fees: FeeSchedule, offer: HoldOptions = .none,
        refundMaximum: Int64? = nil, currencies: AcquirerCurrencies = .standard,
        route: Route? = nil,
        clusterVersion: ClusterVersion = SupportedVersions.current.newest
    ) {
        self.clusterVersion = clusterVersion
        self.route = route
        self.currencies = currencies
        self.now = now
        self.link = link
        self.fees = fees
        self.offer = offer
        self.refundMaximum = refundMaximum
    }

    /// The fees for the method of a payment's last attempt, or of the one that a decision starts.
    func fees(of payment: Payment, after decision: Result<[PaymentEvent], Refusal>? = nil)
        -> FeeSchedule
    {
        guard let prices else { return fees }
        var method = payment.attempts.last?.method
        if case .success(let events)? = decision, case .attemptStarted(let start)? = events.first {
            method = start.method
        }
        return method.map { prices.fees(for: $0.instrument, else: fees) } ?? fees
    }

    /// With the fixed fees in a payment's own currency, at the rate that its next entry will have.
    /// Without any rate their numbers count in that currency.
    func priced(for payment: Payment) -> DecisionContext {
        let (own, fees) = (payment.terms.amount.currency, self.fees(of: payment))
        let quote = converter?.quote(for: payment, fees) ?? payment.conversion?.latest
        let fixed: FixedFees? =
            if let quote {
                quote.fixedFees(in: own)
            } else if fees.currency != own {
                converter?.fixedFees(fees, in: own)
            } else {
                nil
            }
        var context = self
        context.fees = fixed.map { fees.with($0, in: own) } ?? fees
        return context
    }

    /// For a refund that a restore has lost. Before version 26, disputes keep their money.
    public var forLostRefund: DecisionContext {
        var context = self
        context.isRefundLost = clusterVersion.supports(.adoptionFacts)
        return context
    }

    /// For money that never passes the gateway: no fee can be kept from it, and no balance limits
    /// its refunds.
    var withoutBalance: DecisionContext {
        var context = self
        (context.fees, context.refundMaximum) = (
            FeeSchedule(basisPoints: 0, fixedMinorUnits: 0), nil
        )
        return context
    }
}
