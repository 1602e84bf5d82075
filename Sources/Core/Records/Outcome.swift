public import Payments
public import Primitives

/// The outcome of a command, as facts: the API renders it, and the idempotency record stores it, so
/// that a retry with the same key gets the same bytes.
public enum Outcome: Hashable, Sendable {
    case payment(Payment)
    /// The issuer declined, or the attempt failed: the caller gets 402 and the payment.
    case declined(Payment, attempt: Int)
    /// The hold was not incremented; nothing else changed.
    case incrementDeclined(Payment, attempt: Int, number: Int)
    case refund(Payment, number: Int)
    indirect case paymentMethod(PaymentMethod)
    /// Another object, as it is now.
    case record(MerchantRecord)
    /// Nothing changed. With the payment, if there is one.
    indirect case refused(Refusal, Payment?)
}

/// The outcome that a command in flight waits for, so that a new leader can complete its record.
public enum AwaitedOutcome: Hashable, Sendable {
    /// The attempt's end.
    case attempt(PaymentID, number: Int)
    /// The acknowledgement of a capture.
    case capture(PaymentID)
    /// The acknowledgement of a refund.
    case refund(PaymentID, number: Int)
    /// The end of an increment.
    case increment(PaymentID, attempt: Int, number: Int)

    /// The payment that the command acts on.
    public var payment: PaymentID {
        switch self {
        case .attempt(let payment, _), .capture(let payment), .refund(let payment, _),
            .increment(let payment, _, _):
            payment
        }
    }
}

/// The record of an idempotency key.
public struct IdempotencyRecord: Hashable, Sendable {
    public enum State: Hashable, Sendable {
        /// The command has started; its outcome will be recorded.
        case inFlight(AwaitedOutcome)
        case completed(Outcome)
        /// Completed, without a copy of the payment.
        case answered(PaymentAnswer)
    }

    /// 16 bytes: a keyed digest of merchant, mode and key, under which the record is found. A
    /// shorter random id where the key was minted for a request without one.
    public let keyDigest: [UInt8]
    /// A keyed digest over the canonical request. Empty where the key was minted.
    public let fingerprint: [UInt8]
    /// The `Request-Id` of the request that came first.
    public let requestID: String
    public let created: Timestamp
    public var state: State

    /// How long a completed record answers retries.
    public static let lifetimeMilliseconds = RetryWindow.milliseconds
    /// The same for a minted key: retries for the caller end within the 25 s of a request, and the
    /// rest allows for clocks.
    public static let mintedLifetimeMilliseconds: Int64 = 60 * 1000

    public init(
        keyDigest: [UInt8], fingerprint: [UInt8], requestID: String, created: Timestamp,
        state: State
    ) {
        self.keyDigest = keyDigest
        self.fingerprint = fingerprint
        self.requestID = requestID
        self.created = created
        self.state = state
    }

    /// The bytes of a fingerprint beside an answer. They only tell two requests of one merchant
    /// under one key apart.
    private static let shortFingerprintCount = 12

    /// The same record with a `PaymentAnswer`, where its outcome has one.
    public var withoutCopy: IdempotencyRecord {
        guard case .completed(let outcome) = state, let answer = PaymentAnswer(outcome) else {
            return self
        }
        return IdempotencyRecord(
            keyDigest: keyDigest,
            fingerprint: Array(fingerprint.prefix(Self.shortFingerprintCount)),
            requestID: requestID, created: created, state: .answered(answer))
    }

    /// Whether a request with this fingerprint repeats the first one.
    public func matches(_ other: [UInt8]) -> Bool {
        guard case .answered = state else { return fingerprint == other }
        return fingerprint[...] == other.prefix(Self.shortFingerprintCount)
    }

    /// True when the key may be used again. A command in flight never expires under a caller's key;
    /// under a minted one it does, as nothing retries it then.
    public func isExpired(at now: Timestamp) -> Bool {
        let age = now.milliseconds - created.milliseconds
        if fingerprint.isEmpty { return age > Self.mintedLifetimeMilliseconds }
        switch state {
        case .inFlight: return false
        case .completed, .answered: return age > Self.lifetimeMilliseconds
        }
    }
}

extension Outcome: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .payment(let payment): writer.fields(0, payment)
        case .declined(let payment, let attempt): writer.fields(1, payment, UInt64(attempt))
        case .incrementDeclined(let payment, let attempt, let number):
            writer.fields(5, payment, UInt64(attempt), UInt64(number))
        case .refund(let payment, let number): writer.fields(2, payment, UInt64(number))
        case .paymentMethod(let method): writer.fields(3, method)
        case .refused(let refusal, let payment): writer.fields(4, refusal, payment)
        case .record(let record): writer.fields(6, record)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .payment(try reader.field())
        case 1:
            self = .declined(try reader.field(), attempt: try reader.readIndex())
        case 2: self = .refund(try reader.field(), number: try reader.readIndex())
        case 3: self = .paymentMethod(try reader.field())
        case 4: self = .refused(try reader.field(), try reader.field())
        case 5:
            self = .incrementDeclined(
                try reader.field(), attempt: try reader.readIndex(),
                number: try reader.readIndex())
        case 6: self = .record(try reader.field())
        default: throw .invalid(what: "outcome", offset: start)
        }
    }
}

extension AwaitedOutcome: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .attempt(let payment, let number): writer.fields(0, payment, UInt64(number))
        case .capture(let payment): writer.fields(1, payment)
        case .refund(let payment, let number): writer.fields(2, payment, UInt64(number))
        case .increment(let payment, let attempt, let number):
            writer.fields(3, payment, UInt64(attempt), UInt64(number))
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .attempt(try reader.field(), number: try reader.readIndex())
        case 1: self = .capture(try reader.field())
        case 2: self = .refund(try reader.field(), number: try reader.readIndex())
        case 3:
            self = .increment(
                try reader.field(), attempt: try reader.readIndex(),
                number: try reader.readIndex())
        default: throw .invalid(what: "awaited outcome", offset: start)
        }
    }
}

extension IdempotencyRecord: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(keyDigest, fingerprint, requestID, created)
        switch state {
        case .inFlight(let awaited): writer.fields(0, awaited)
        case .completed(let outcome): writer.fields(1, outcome)
        case .answered(let answer): writer.fields(2, answer)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        keyDigest = try reader.field()
        fingerprint = try reader.field()
        requestID = try reader.field()
        created = try reader.field()
        let start = reader.offset
        switch try reader.readByte() {
        case 0: state = .inFlight(try reader.field())
        case 1: state = .completed(try reader.field())
        case 2: state = .answered(try reader.field())
        default: throw .invalid(what: "idempotency state", offset: start)
        }
    }
}

extension Outcome {
    public var erased: Outcome {
        switch self {
        case .payment(let payment): .payment(payment.erased)
        case .declined(let payment, let attempt): .declined(payment.erased, attempt: attempt)
        case .incrementDeclined(let payment, let attempt, let number):
            .incrementDeclined(payment.erased, attempt: attempt, number: number)
        case .refund(let payment, let number): .refund(payment.erased, number: number)
        case .paymentMethod(let method): .paymentMethod(method.erased)
        case .record(let record): .record(record.erased)
        case .refused(let refusal, let payment): .refused(refusal, payment?.erased)
        }
    }
}
