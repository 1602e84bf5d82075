public import Payments
import Primitives

/// One thing that a processor is asked to do, with all that a connector needs to say it.
public struct LinkOperation: Sendable {
    public enum Kind: Hashable, Sendable {
        // Requests: each is sent once, and the link's owner adds the card.

        /// Holds the amount, or with automatic capture charges it.
        case authorize
        /// Raises the hold by the amount.
        case increment
        /// Asks whether the card is valid, without money.
        case verify

        // Effects: each is repeated until the processor has acknowledged or refused it.

        case capture
        case refund
        /// Releases all that this request may hold. The processor may never have seen it.
        case reverse(AcquirerTrace)
        /// Releases a hold of the amount, except for the captured part.
        case release(captured: Int64)
    }

    public let kind: Kind
    /// The identity of this message, and of its repetitions.
    public let trace: AcquirerTrace
    /// The identity of the request that the operation belongs to; its own for the first one.
    public let authorization: AcquirerTrace
    /// In the processor's units, as is the amount of `release`.
    public let amount: Int64
    /// Nil for a verification.
    public let currency: Currency?
    /// That of the authorization; manual for a verification.
    public let capture: CaptureMethod
    public let merchant: MerchantID
    public let method: PaymentMethodSnapshot
    public let presence: ConfirmationContext
    /// The text on the cardholder's statement.
    public let statementText: String?
    /// Whether the message may have been sent before.
    public let isRepeat: Bool

    /// Nil when the processor's units cannot express the amount, which decisions rule out.
    public init?(_ request: AcquirerRequest, of payment: Payment) {
        let attempt = payment.attempts[request.attempt]
        if let increment = attempt.increment(request) {
            self.init(.increment, increment.trace, increment.amount, attempt, payment)
        } else {
            self.init(.authorize, attempt.trace, attempt.amount, attempt, payment)
        }
    }

    /// Nil when the processor's units cannot express the amount, which decisions rule out.
    public init?(_ effect: Effect, of payment: Payment, isRepeat: Bool) {
        let attempt: Attempt
        let kind: Kind
        let amount: Int64
        switch effect.kind {
        case .reversal(let request):
            attempt = payment.attempts[request.attempt]
            let increment = attempt.increment(request)
            kind = .reverse(increment?.trace ?? attempt.trace)
            amount = increment?.amount ?? attempt.amount
        case .partialReversal(let number, let captured):
            attempt = payment.attempts[number]
            guard let units = try? attempt.scale.units(of: captured) else { return nil }
            kind = .release(captured: units)
            amount = attempt.hold?.authorized ?? attempt.amount
        case .capture(let number, _, let captured):
            (attempt, kind, amount) = (payment.attempts[number], .capture, captured)
        case .refund(let number):
            attempt = payment.chargedAttempt
            (kind, amount) = (.refund, payment.refunds[number].amount)
        }
        self.init(kind, effect.trace, amount, attempt, payment, isRepeat: isRepeat)
    }

    public init(_ verification: Verification, of merchant: MerchantID) {
        kind = .verify
        trace = verification.trace
        authorization = verification.trace
        amount = 0
        currency = nil
        capture = .manual
        self.merchant = merchant
        method = verification.method
        presence = verification.presence
        statementText = nil
        isRepeat = false
    }

    private init?(
        _ kind: Kind, _ trace: AcquirerTrace, _ amount: Int64, _ attempt: Attempt,
        _ payment: Payment, isRepeat: Bool = false
    ) {
        guard let units = try? attempt.scale.units(of: amount) else { return nil }
        self.kind = kind
        self.trace = trace
        authorization = attempt.trace
        self.amount = units
        currency = payment.terms.amount.currency
        capture = attempt.capture
        merchant = payment.merchant
        method = attempt.method
        presence = attempt.presence
        statementText = payment.terms.details.statementText
        self.isRepeat = isRepeat
    }
}

extension Attempt {
    /// Nil for an authorization.
    fileprivate func increment(_ request: AcquirerRequest) -> Increment? {
        switch request {
        case .authorization: nil
        case .increment(_, let number): hold?.increments[number]
        }
    }
}

extension Payment {
    fileprivate var chargedAttempt: Attempt {
        switch status {
        case .succeeded(let number), .requiresCapture(let number): return attempts[number]
        case .requiresPaymentMethod, .requiresConfirmation, .requiresAction, .processing,
            .canceled:
            preconditionFailure("\(id) has no charge")
        }
    }
}
