public import Payments
public import Primitives
public import Records

// The facts that a log entry stores about its request and its idempotency key.

/// The parts of an outcome, which is built once the entry's events are applied.
public enum OutcomeReference: Hashable, Sendable {
    case payment
    case declined(attempt: Int)
    case incrementDeclined(attempt: Int, number: Int)
    case refund(number: Int)
    case paymentMethod(PaymentMethodID)
    indirect case refused(Refusal)
    /// Any other object. From version 3 on.
    case record(MerchantRecord)
}

/// The facts that are stored for an idempotency key, whatever its outcome.
public struct KeyFacts: Hashable, Sendable {
    public let merchant: MerchantID
    public let claim: IdempotencyClaim
    /// The first request's id.
    public let requestID: String

    public init(merchant: MerchantID, claim: IdempotencyClaim, requestID: String) {
        self.merchant = merchant
        self.claim = claim
        self.requestID = requestID
    }
}

extension KeyFacts: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(merchant, claim, requestID)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        merchant = try reader.field()
        claim = try reader.field()
        requestID = try reader.field()
    }
}

extension OutcomeReference: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .payment: writer.fields(0)
        case .declined(let attempt): writer.fields(1, UInt64(attempt))
        case .refund(let number): writer.fields(2, UInt64(number))
        case .paymentMethod(let id): writer.fields(3, id)
        case .refused(let refusal): writer.fields(4, refusal)
        case .incrementDeclined(let attempt, let number):
            writer.fields(5, UInt64(attempt), UInt64(number))
        case .record(let record): writer.fields(6, record)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .payment
        case 1: self = .declined(attempt: try reader.readInteger(Int.self))
        case 2: self = .refund(number: try reader.readInteger(Int.self))
        case 3: self = .paymentMethod(try reader.field())
        case 4: self = .refused(try reader.field())
        case 5:
            self = .incrementDeclined(
                attempt: try reader.readInteger(Int.self),
                number: try reader.readInteger(Int.self))
        case 6: self = .record(try reader.field())
        default: throw .invalid(what: "outcome reference", offset: start)
        }
    }
}
