public import Primitives

/// A reason against using a kind of method. From version 12 of the cluster on.
public struct MethodRefusal: Error, Hashable, Sendable {
    public enum Reason: UInt8, Sendable, CaseIterable {
        /// It is not among the intent's `payment_method_types`.
        case notListed = 0
        case currency, amount
        /// The wallets of the phone's country hold another currency.
        case walletCurrency
        case manualCapture, notReusable, payerAbsent, returnURLMissing, expiryPassed
        case mandateMissing, mandateInactive
        /// The days in which it can be refunded are over.
        case refundTooLate
        /// It was copied from a processor without its IBAN. From version 24 of the cluster on.
        case accountNumberMissing
    }

    public let kind: Instrument.Kind
    public let reason: Reason
    /// The payment's, for the reasons that are about it.
    public let amount: Money?

    public init(_ kind: Instrument.Kind, _ reason: Reason, amount: Money? = nil) {
        self.kind = kind
        self.reason = reason
        self.amount = amount
    }

    /// Nil when a payment with these terms can list the kind.
    public init?(of kind: Instrument.Kind, under terms: PaymentTerms) {
        guard let rules = kind.rules else { return nil }
        let amounts = rules.amounts(in: terms.amount.currency)
        if amounts?.contains(terms.amount.minorUnits) != true {
            self.init(kind, amounts == nil ? .currency : .amount, amount: terms.amount)
        } else if terms.capture == .manual {
            self.init(kind, .manualCapture)
        } else if terms.details.futureUsage != nil, !rules.isReusable {
            self.init(kind, .notReusable)
        } else {
            return nil
        }
    }

    /// Nil when the instrument can pay a payment with these terms.
    public init?(of instrument: Instrument, under terms: PaymentTerms) {
        let kind = instrument.kind
        if let refusal = Self(of: kind, under: terms) ?? Self(of: kind, in: terms.details.methods) {
            self = refusal
        } else if case .mobileMoney(let phone)? = instrument.regional,
            MobileMarket.of(terms.amount.currency)?.country != phone.country.code
        {
            self.init(kind, .walletCurrency, amount: terms.amount)
        } else {
            return nil
        }
    }

    /// Nil when an intent with these methods lists the kind.
    public init?(of kind: Instrument.Kind, in methods: MethodTerms?) {
        let listed = kind == .processorPage ? .card : kind
        guard !(methods?.kinds.contains(listed) ?? (listed == .card)) else { return nil }
        self.init(listed, .notListed)
    }
}

extension MethodRefusal: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(kind, reason.rawValue, amount) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        self.init(try reader.field(), try reader.readEnum(), amount: try reader.field())
    }
}
