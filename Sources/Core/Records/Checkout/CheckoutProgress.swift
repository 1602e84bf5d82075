public import Payments
public import Primitives

/// The state of a session's intent, as far as the session and its page depend on it.
public enum CheckoutProgress: Hashable, Sendable {
    case untried
    case declined(Decline.Reason)
    case notAuthenticated
    /// The cardholder has to answer the challenge of this number, at the page of this secret.
    case challenged(UInt64, clientSecret: String)
    /// The customer has to act at a processor, by the page of this secret. From version 9 on.
    case atProcessor(attempt: UInt64, clientSecret: String)
    case processing
    /// A bank has taken a debit, or a card is deferred: the result may take days. From version 12
    /// on.
    case debiting
    /// Without digits after a processor's page.
    case succeeded(CardBrand, lastFour: String, isCaptured: Bool)
    case canceled

    public init(_ payment: Payment?) {
        guard let payment else {
            self = .untried
            return
        }
        switch payment.status {
        case .requiresPaymentMethod(nil), .requiresConfirmation: self = .untried
        case .requiresPaymentMethod(.authentication?): self = .notAuthenticated
        case .requiresPaymentMethod(.deferral?): self = .declined(.processingError)
        case .requiresPaymentMethod(.attempt(let number)?):
            self = .declined(payment.attempts[number].failure?.reason ?? .processingError)
        case .requiresAction(let challenge):
            self = .challenged(challenge.number, clientSecret: payment.clientSecret)
        case .processing(let number) where payment.statusName == .requiresAction:
            self = .atProcessor(attempt: UInt64(number), clientSecret: payment.clientSecret)
        case .processing where payment.isDebiting || payment.isAtRisk: self = .debiting
        case .deferred: self = .debiting
        case .requiresCapture where payment.hasDelayedCapture: self = .debiting
        case .processing: self = .processing
        case .requiresCapture(let number), .succeeded(let number):
            self = Self.paid(
                with: payment.attempts[number].method, isCaptured: payment.amountReceived > 0)
        case .canceled: self = .canceled
        }
    }

    public init(_ intent: SetupIntent) {
        switch intent.status {
        case .requiresPaymentMethod(nil), .requiresConfirmation: self = .untried
        case .requiresPaymentMethod(.authentication?): self = .notAuthenticated
        case .requiresPaymentMethod(.declined(let decline)?): self = .declined(decline.reason)
        case .requiresAction(let challenge):
            self = .challenged(challenge.number, clientSecret: intent.facts.clientSecret)
        case .accepted(let verification, let acceptance) where acceptance.action != nil:
            self = .atProcessor(
                attempt: UInt64(verification.number), clientSecret: intent.facts.clientSecret)
        case .processing, .accepted: self = .processing
        case .succeeded(let method, _, _):
            self = Self.paid(with: method, isCaptured: false)
        case .canceled: self = .canceled
        }
    }

    /// Whether it completes an open session.
    public var isFinished: Bool {
        switch self {
        case .debiting, .succeeded: true
        case .untried, .declined, .notAuthenticated, .challenged, .atProcessor, .processing,
            .canceled:
            false
        }
    }

    /// Whether the payer may begin with another card, or at another price.
    public var isIdle: Bool {
        switch self {
        case .untried, .declined, .notAuthenticated: true
        case .challenged, .atProcessor, .processing, .debiting, .succeeded, .canceled: false
        }
    }

    private static func paid(with method: PaymentMethodSnapshot, isCaptured: Bool) -> Self {
        let instrument = method.instrument
        return .succeeded(instrument.brand, lastFour: instrument.lastFour, isCaptured: isCaptured)
    }
}

extension CheckoutProgress: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .untried: writer.fields(0)
        case .declined(let reason): writer.fields(1, Decline(reason: reason))
        case .notAuthenticated: writer.fields(2)
        case .challenged(let number, let secret): writer.fields(3, number, secret)
        case .processing: writer.fields(4)
        case .succeeded(let brand, let lastFour, let isCaptured):
            writer.fields(5, Int(brand.rawValue), lastFour, isCaptured)
        case .canceled: writer.fields(6)
        case .atProcessor(let attempt, let secret): writer.fields(7, attempt, secret)
        case .debiting: writer.fields(8)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .untried
        case 1: self = .declined(try reader.field(Decline.self).reason)
        case 2: self = .notAuthenticated
        case 3: self = .challenged(try reader.field(), clientSecret: try reader.field())
        case 4: self = .processing
        case 5:
            self = .succeeded(
                try reader.readEnum(), lastFour: try reader.field(), isCaptured: try reader.field())
        case 6: self = .canceled
        case 7: self = .atProcessor(attempt: try reader.field(), clientSecret: try reader.field())
        case 8: self = .debiting
        default: throw .invalid(what: "progress of a checkout", offset: start)
        }
    }
}
