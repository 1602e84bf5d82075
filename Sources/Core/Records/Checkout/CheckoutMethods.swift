public import Payments
public import Primitives

/// Chooses the methods of a session or a link.
public struct CheckoutMethods {
    private let terms: CheckoutTerms

    public init(of terms: CheckoutTerms) { self.terms = terms }

    /// Whether they follow the merchant's switches. A session's are fixed at its creation.
    public var areAutomatic: Bool { terms.methods?.kinds.isEmpty == true }

    /// The reason why a method that the merchant has named cannot serve the order.
    public var refusal: MethodRefusal? { terms.methods?.kinds.compactMap(refusal(of:)).first }

    /// The kinds that can serve the order.
    ///
    /// - Parameter available: the merchant's, for automatic methods.
    public func usable(orElse available: [Instrument.Kind] = []) -> [Instrument.Kind] {
        guard areAutomatic else {
            return (terms.methods?.kinds ?? [.card]).filter { refusal(of: $0) == nil }
        }
        // Without a currency or an amount nothing tells which others would be of use.
        let known = terms.currency == nil || terms.isFree ? [] : available
        let allowed = terms.methods?.options.allowed ?? []
        let fitting = known.filter {
            refusal(of: $0) == nil && (allowed.isEmpty || allowed.contains($0))
        }
        guard fitting.isEmpty else { return fitting }
        // Where the merchant's filter leaves nothing, its kinds count as named.
        return allowed.isEmpty || allowed.contains(.card) ? [.card] : allowed
    }

    /// The terms of a new session.
    public func fixed(among available: [Instrument.Kind]) -> CheckoutTerms {
        guard areAutomatic, var options = terms.methods?.options else { return terms }
        options.allowed = []
        var next = terms
        next.methods = MethodTerms(kinds: usable(orElse: available), options: options).unlessPlain
        return next
    }

    /// A payment's terms with these methods.
    public func listed(in payment: PaymentTerms) -> PaymentTerms {
        var copy = payment
        copy.details.methods = terms.methods
        return copy
    }

    private func refusal(of kind: Instrument.Kind) -> MethodRefusal? {
        guard let rules = kind.rules, !terms.isFree else { return nil }
        if let payment = terms.payment { return MethodRefusal(of: kind, under: payment) }
        guard rules.isReusable else { return MethodRefusal(kind, .notReusable) }
        guard let currency = terms.currency, !rules.currencies.contains(currency) else {
            return nil
        }
        return MethodRefusal(kind, .currency, amount: Money(minorUnits: 0, currency: currency))
    }
}

/// An intent's last try of a regional method, as its payer sees it.
public struct PayerAttempt: Hashable, Sendable {
    public let kind: Instrument.Kind
    /// Of the account or phone; empty without one, and once erased.
    public let lastFour: String
    public private(set) var mandateReference: String?
    /// Nil unless it waits for the payer or the bank.
    public private(set) var acceptance: Acceptance?
    public private(set) var secondsLeft: Int64 = 0

    /// Nil for a card.
    public init?(_ instrument: Instrument, mandate: Mandate? = nil) {
        guard instrument.regional != nil else { return nil }
        kind = instrument.kind
        lastFour = instrument.fingerprint.isEmpty ? "" : instrument.lastFour
        mandateReference = mandate?.reference
    }

    /// - Parameter expires: the end of its session, which closes a code but waits for a prompt.
    public init?(of payment: Payment, at now: Timestamp, expires: Timestamp? = nil) {
        // A card's challenge comes before its attempt.
        if case .requiresPaymentMethod(.authentication?) = payment.status { return nil }
        if case .requiresPaymentMethod(.deferral?) = payment.status { return nil }
        guard !payment.isDeferred, let attempt = payment.attempts.last else { return nil }
        self.init(attempt.method.instrument, mandate: attempt.presence.regional?.mandate)
        acceptance = payment.accepted?.acceptance
        guard var end = acceptance?.deadline else { return }
        if let expires, acceptance?.action != nil { end = min(end, expires) }
        secondsLeft = max(0, min(end.seconds - now.seconds, Int64(attempt.lifetimeSeconds ?? 0)))
    }

    public var isDebit: Bool { kind.rules?.mechanism == .debit }
}

extension PayerAttempt: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(kind, lastFour, mandateReference)
        writer.fields(acceptance, secondsLeft)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        kind = try reader.field()
        lastFour = try reader.field()
        mandateReference = try reader.field()
        acceptance = try reader.field()
        secondsLeft = try reader.field()
    }
}
