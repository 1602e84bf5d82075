import ISO8583Connector
public import Payments
import Primitives

/// A payment for reconciliation: a line of `/admin/payments`. It has no card data and no secret.
/// Amounts are in the units of its acquirer.
public struct PaymentRecord: Codable, Hashable, Sendable {
    /// One try to move money.
    public struct Attempt: Codable, Hashable, Sendable {
        public enum State: String, Codable, Hashable, Sendable {
            case pending, authorized, captured, declined, reversing, reversed, voided
            case notSent = "not_sent"
        }

        public var number: Int
        public var trace: Trace
        /// The requested amount.
        public var amount: Int64
        public var state: State
        /// The captured amount, without captures that the acquirer has refused.
        public var capturedAmount: Int64
        /// Later increments.
        public var increments: [Increment]
        /// The decimal places of its amounts, and of its refunds; nil for those of ISO 4217.
        public var exponent: Int?
        /// At a processor, `gateway` or `merchant`; nil at an ISO 8583 host.
        public var paidTo: String?
        /// Nil unless the payment has another one by now.
        public var currency: String?

        package init(
            number: Int, trace: Trace, amount: Int64, state: State, capturedAmount: Int64,
            increments: [Increment] = []
        ) {
            self.number = number
            self.trace = trace
            self.amount = amount
            self.state = state
            self.capturedAmount = capturedAmount
            self.increments = increments
        }
    }

    /// One try to raise a hold.
    public struct Increment: Codable, Hashable, Sendable {
        public var trace: Trace
        /// The requested rise of the hold.
        public var amount: Int64
        /// Never captured or voided: the attempt has these states.
        public var state: Attempt.State

        package init(trace: Trace, amount: Int64, state: Attempt.State) {
            self.trace = trace
            self.amount = amount
            self.state = state
        }
    }

    /// The identity of a message on its link.
    public struct Trace: Codable, Hashable, Sendable {
        public var link: String
        /// DE 41.
        public var terminal: String
        /// DE 11.
        public var stan: UInt32
        /// DE 37, which messages after an authorization share with it.
        public var reference: String
        /// The host's own DE 37, where it has told one.
        public var hostReference: String?
        /// DE 42, where the acquirer has assigned it.
        public var merchantNumber: String?
        /// With an assigned terminal, whose STANs return: the time, in milliseconds since 1970.
        public var sentAt: Int64?

        package init(
            link: String, terminal: String, stan: UInt32, reference: String
        ) {
            self.link = link
            self.terminal = terminal
            self.stan = stan
            self.reference = reference
        }
    }

    public struct Refund: Codable, Hashable, Sendable {
        public enum State: String, Codable, Hashable, Sendable {
            case pending, succeeded, failed, canceled
            /// The acquirer paid it back, and the bank sent the money back to us.
            case returned
        }

        public var number: Int
        /// The attempt whose money goes back.
        public var attempt: Int
        public var trace: Trace
        public var amount: Int64
        public var state: State

        package init(number: Int, attempt: Int, trace: Trace, amount: Int64, state: State) {
            self.number = number
            self.attempt = attempt
            self.trace = trace
            self.amount = amount
            self.state = state
        }
    }

    /// A message of the outbox.
    public struct Effect: Codable, Hashable, Sendable {
        public enum Kind: String, Codable, Hashable, Sendable {
            case reversal, capture, refund
            case partialReversal = "partial_reversal"
        }

        public enum State: String, Codable, Hashable, Sendable {
            case open, acknowledged, refused, withdrawn
        }

        public var kind: Kind
        /// The attempt that it is about.
        public var attempt: Int
        public var state: State

        package init(kind: Kind, attempt: Int, state: State) {
            self.kind = kind
            self.attempt = attempt
            self.state = state
        }
    }

    public var id: String
    public var merchant: String
    public var isLive: Bool
    /// How many events made it: the same version is the same payment.
    public var version: UInt64
    /// Three letters of ISO 4217 in lower case.
    public var currency: String
    public var attempts: [Attempt]
    public var refunds: [Refund]
    public var effects: [Effect]
    /// The sum that the acquirer has paid for it, less what it took; nil before any.
    public var settledAmount: Int64?
    /// The sums of its captures and of its refunds that files have settled; nil before any.
    public var settledCaptures: Int64?
    public var settledRefunds: Int64?
    /// The numbers of its disputes' cases; nil without any.
    public var cases: [String]?
    /// The part of its disputes that the gateway bears, in the API's units; nil without any.
    public var loss: Int64?
    /// Nil without any.
    public var surpluses: [SurplusRecord]?
    /// By currency, in the API's units: taken from the merchant for conversion, or, where negative,
    /// given for that. Nil for a payment that is not converted.
    public var converted: [String: Int64]?
    /// In milliseconds since 1970; nil from an older release.
    public var created: Int64?

    package init(
        id: String, merchant: String, isLive: Bool, version: UInt64, currency: String,
        attempts: [Attempt], refunds: [Refund], effects: [Effect]
    ) {
        self.id = id
        self.merchant = merchant
        self.isLive = isLive
        self.version = version
        self.currency = currency
        self.attempts = attempts
        self.refunds = refunds
        self.effects = effects
    }
}

extension PaymentRecord {
    public init(_ payment: Payment) {
        id = "\(payment.id)"
        merchant = "\(payment.merchant)"
        isLive = payment.isLive
        version = payment.version
        created = payment.created.milliseconds
        currency = payment.terms.amount.currency.code
        attempts = payment.attempts.map { Attempt($0, in: payment.terms.amount.currency) }
        // Only captured money is refunded, and only one attempt has any.
        let charged = payment.attempts.last { $0.captured > 0 }
        refunds = payment.refunds.map { Refund($0, of: charged) }
        effects = payment.effects.map { Effect($0, charged: charged?.number ?? 0) }
        let settled = payment.ledger.reduce(0) { $0 + $1.settledAmount }
        if settled != 0, let charged {
            settledAmount = settled.signum() * charged.units(of: abs(settled))
        }
        for entry in payment.ledger {
            guard let charged, case .settlement(let item) = entry.cause else { continue }
            let units = charged.units(of: abs(entry.settledAmount))
            switch item {
            case .capture: settledCaptures = (settledCaptures ?? 0) + units
            case .refund: settledRefunds = (settledRefunds ?? 0) + units
            case .dispute, .returnedRefund: break
            }
        }
        if !payment.surpluses.isEmpty { surpluses = payment.surpluses.map(SurplusRecord.init) }
        if !payment.disputes.isEmpty { cases = payment.disputes.map(\.caseNumber) }
        if payment.loss > 0, !payment.isPaidToMerchant { loss = payment.loss }
        if !payment.isPaidToMerchant, let entries = ConvertedEntry.all(of: payment) {
            var sums: [String: Int64] = [:]
            for entry in entries where entry.settled.isPosted {
                sums[currency, default: 0] -= entry.presented.sum(of: .conversion)
                sums[payment.settlementCurrency.code, default: 0] -= entry.settled.sum(
                    of: .conversion)
            }
            converted = sums
        }
    }
}

extension Attempt {
    /// An amount in the units of its acquirer.
    fileprivate func units(of amount: Int64) -> Int64 {
        (try? scale.units(of: amount)) ?? amount
    }
}

extension PaymentRecord.Attempt {
    fileprivate init(_ attempt: Payments.Attempt, in present: Currency) {
        let currency = attempt.currency ?? present
        if currency != present { self.currency = currency.code }
        number = attempt.number
        paidTo = attempt.arrangement?.payee.name
        let places = attempt.scale.exponent(of: currency)
        exponent = places == currency.exponent ? nil : places
        trace = PaymentRecord.Trace(attempt.trace, reference: attempt.trace.reference)
        if attempt.acquirerReference != trace.reference {
            trace.hostReference = attempt.acquirerReference
        }
        amount = attempt.units(of: attempt.amount)
        capturedAmount = attempt.units(of: attempt.collectible)
        increments = (attempt.hold?.increments ?? []).map {
            PaymentRecord.Increment($0, of: attempt)
        }
        state =
            switch attempt.state {
            case .pending, .accepted: .pending
            case .authorized: .authorized
            case .captured: .captured
            case .declined: .declined
            case .notSent: .notSent
            case .reversing: .reversing
            case .reversed: .reversed
            case .voided: .voided
            }
    }
}

extension PaymentRecord.Increment {
    fileprivate init(_ increment: Payments.Increment, of attempt: Payments.Attempt) {
        trace = PaymentRecord.Trace(increment.trace, reference: attempt.trace.reference)
        amount = attempt.units(of: increment.amount)
        state =
            switch increment.state {
            case .pending: .pending
            case .approved: .authorized
            case .declined: .declined
            case .notSent: .notSent
            case .reversing: .reversing
            case .reversed: .reversed
            }
    }
}

extension PaymentRecord.Refund {
    fileprivate init(_ refund: Payments.Refund, of charged: Payments.Attempt?) {
        number = refund.number
        attempt = charged?.number ?? 0
        trace = PaymentRecord.Trace(
            refund.trace, reference: charged?.trace.reference ?? refund.trace.reference)
        amount = charged?.units(of: refund.amount) ?? refund.amount
        state =
            switch refund.state {
            case .requested, .pending: .pending
            case .succeeded: .succeeded
            case .failed(.returned, _): .returned
            case .failed(.refused, _): .failed
            case .canceled: .canceled
            }
    }
}

extension PaymentRecord.Effect {
    fileprivate init(_ effect: Payments.Effect, charged: Int) {
        switch effect.kind {
        case .reversal(let request): (kind, self.attempt) = (.reversal, request.attempt)
        case .partialReversal(let attempt, _): (kind, self.attempt) = (.partialReversal, attempt)
        case .capture(let attempt, _, _): (kind, self.attempt) = (.capture, attempt)
        case .refund: (kind, attempt) = (.refund, charged)
        }
        state =
            switch effect.state {
            case .open, .accepted: .open
            case .acknowledged: .acknowledged
            case .refused: .refused
            case .withdrawn: .withdrawn
            }
    }
}

extension PaymentRecord.Trace {
    fileprivate init(_ trace: AcquirerTrace, reference: String) {
        self.init(
            link: trace.link, terminal: trace.terminal, stan: trace.stan, reference: reference)
        guard let assigned = trace.assigned else { return }
        merchantNumber = assigned.merchantNumber
        sentAt = max(trace.transmittedAt, assigned.notBefore ?? trace.transmittedAt).milliseconds
    }
}
