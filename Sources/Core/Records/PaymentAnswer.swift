public import Payments
public import Primitives

/// An outcome that names its payment at a version, and has no copy of it. The payment's row keeps
/// earlier states for 30 days, and a key lasts one. From version 13 of the cluster on.
public struct PaymentAnswer: Hashable, Sendable {
    private enum Form: Hashable, Sendable {
        case payment
        case declined(attempt: Int)
        case incrementDeclined(attempt: Int, number: Int)
        case refund(number: Int)
    }

    public let payment: PaymentID
    private let version: UInt64
    private let form: Form

    /// Nil for an outcome that needs its copy.
    public init?(_ outcome: Outcome) {
        let shown: Payment
        switch outcome {
        case .payment(let payment): (shown, form) = (payment, .payment)
        case .declined(let payment, let attempt):
            (shown, form) = (payment, .declined(attempt: attempt))
        case .incrementDeclined(let payment, let attempt, let number):
            (shown, form) = (payment, .incrementDeclined(attempt: attempt, number: number))
        case .refund(let payment, let number): (shown, form) = (payment, .refund(number: number))
        case .paymentMethod, .record, .refused: return nil
        }
        guard Self.keepsItsPerson(shown) else { return nil }
        (payment, version) = (shown.id, shown.version)
    }

    /// An erasure finds a payment by its present customer and its cards. While a merchant can still
    /// replace these without a trace, it has to find the answer by a copy.
    private static func keepsItsPerson(_ payment: Payment) -> Bool {
        switch payment.status {
        case .requiresCapture, .succeeded, .canceled:
            return true
        case .requiresPaymentMethod(.authentication?):
            return false
        case .requiresPaymentMethod, .requiresConfirmation, .requiresAction, .processing,
            .deferred:
            let kept = [nil, payment.facts.method?.id, payment.attempts.last?.method.id]
            return payment.terms.details.customer == nil && kept.contains(payment.method?.id)
        }
    }

    /// The outcome as it was. Only stamps that ran a month ahead and were corrected can have folded
    /// the version away; the present state answers then.
    public func outcome(of recorded: RecordedPayment) -> Outcome {
        let shown = recorded.state(at: version) ?? recorded.payment
        return switch form {
        case .payment: .payment(shown)
        case .declined(let attempt): .declined(shown, attempt: attempt)
        case .incrementDeclined(let attempt, let number):
            .incrementDeclined(shown, attempt: attempt, number: number)
        case .refund(let number): .refund(shown, number: number)
        }
    }
}

extension PaymentAnswer: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(payment, version)
        switch form {
        case .payment: writer.fields(0)
        case .declined(let attempt): writer.fields(1, attempt)
        case .refund(let number): writer.fields(2, number)
        case .incrementDeclined(let attempt, let number): writer.fields(3, attempt, number)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        payment = try reader.field()
        version = try reader.field()
        let start = reader.offset
        switch try reader.readByte() {
        case 0: form = .payment
        case 1: form = .declined(attempt: try reader.readIndex())
        case 2: form = .refund(number: try reader.readIndex())
        case 3:
            form = .incrementDeclined(
                attempt: try reader.readIndex(), number: try reader.readIndex())
        default: throw .invalid(what: "answer", offset: start)
        }
    }
}
