public import Payments
public import Primitives
public import Records

/// The outcome of a command.
public enum CommandReply: Sendable {
    /// An outcome; `replayOf` is the first request's id when this is a retry's replay.
    case outcome(Outcome, replayOf: String?)
    case failure(GatewayFailure)
}

/// The result of a query.
public enum QueryReply: Sendable {
    /// Nil when this merchant, in this mode, has no such payment.
    case payment(Payment?)
    indirect case paymentMethod(PaymentMethod?)
    case payments([Payment], hasMore: Bool)
    /// The cursor names no payment of this merchant.
    case noSuchCursor(PaymentID)
    /// Nil for a key that is unknown, or has ended.
    case key(AuthenticatedKey?)
    /// Any merchant record.
    case object(MerchantRecord?)
    case objects([MerchantRecord], hasMore: Bool)
    case parts([PaymentPart], hasMore: Bool)
    /// The cursor is no object of this kind.
    case noSuchObject
    case events([MerchantEvent], hasMore: Bool)
    case transactions([BalanceTransaction], hasMore: Bool)
    case report(ConsoleReport)
    /// A part of a file.
    case contents([UInt8])
    indirect case checkout(CheckoutView)
    case offer(needsProcessorPage: Bool)
    case methods(MethodOffer)
    indirect case offline(OfflineStanding)
    /// The reason why a preview is impossible.
    indirect case refused(BillingRefusal)
    indirect case move(MoveReply)
    case failure(GatewayFailure)
}

/// Reasons why there is no outcome; nothing is stored under the key.
public enum GatewayFailure: Error, Hashable, Sendable {
    /// No leader, no quorum, or no certain commit before the deadline: retry with the same key.
    case unavailable
    /// The same key of the caller is in flight.
    case keyInUse
    /// The same key was used with other parameters.
    case keyMismatch
    /// Another command on the same payment did not end in time.
    case lockTimeout
    /// Too much work is queued; nothing was done.
    case overloaded
    /// The account does not accept the caller's key any more.
    case keyEnded
    /// Too many events do not match the filter.
    case searchTooWide
    /// The card was declined too often; it was not tried.
    case cardBlocked
    /// No answer is stored, and the request asked for nothing else.
    case nothingStored
    /// The card cannot be opened now; nothing was done. An older release cannot read this
    /// answer, and retries.
    case vaultUnavailable
    /// The cluster was restored, and is not open yet.
    case closed
    /// The request may repeat one whose key a restore has lost.
    case adopted(PaymentID)
}

extension CommandReply: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .outcome(let outcome, let replayOf): writer.fields(0, outcome, replayOf)
        case .failure(let failure): writer.fields(1, failure)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0:
            let outcome: Outcome = try reader.field()
            guard outcome.namesItsParts else { throw .invalid(what: "outcome", offset: start) }
            let replayOf = try reader.field(Bool.self) ? try reader.readRequestID() : nil
            self = .outcome(outcome, replayOf: replayOf)
        case 1: self = .failure(try reader.field())
        default: throw .invalid(what: "command reply", offset: start)
        }
    }
}

extension QueryReply: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .payment(let payment): writer.fields(0, payment)
        case .paymentMethod(let method): writer.fields(1, method)
        case .payments(let payments, let hasMore): writer.fields(2, hasMore, payments)
        case .noSuchCursor(let id): writer.fields(3, id)
        case .failure(let failure): writer.fields(4, failure)
        case .key(let key): writer.fields(5, key)
        case .object(let record): writer.fields(6, record)
        case .objects(let records, let hasMore): writer.fields(7, hasMore, records)
        case .noSuchObject: writer.fields(8)
        case .events(let events, let hasMore): writer.fields(9, hasMore, events)
        case .parts(let parts, let hasMore): writer.fields(10, hasMore, parts)
        case .transactions(let transactions, let hasMore): writer.fields(11, transactions, hasMore)
        case .report(let report): writer.fields(40, report)
        case .contents(let bytes): writer.fields(12, bytes)
        case .checkout(let view): writer.fields(13, view)
        case .offer(let needsProcessorPage): writer.fields(70, needsProcessorPage)
        case .methods(let offer): writer.fields(115, offer)
        case .offline(let standing): writer.fields(135 as UInt8, standing)
        case .refused(let refusal): writer.fields(169 as UInt8, refusal)
        case .move(let reply): writer.fields(190 as UInt8, reply)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .payment(try reader.field())
        case 1: self = .paymentMethod(try reader.field())
        case 2:
            let hasMore: Bool = try reader.field()
            self = .payments(try reader.readPage(), hasMore: hasMore)
        case 3: self = .noSuchCursor(try reader.field())
        case 4: self = .failure(try reader.field())
        case 5: self = .key(try reader.field())
        case 6: self = .object(try reader.field())
        case 7:
            let hasMore: Bool = try reader.field()
            self = .objects(try reader.readPage(), hasMore: hasMore)
        case 8: self = .noSuchObject
        case 40: self = .report(try reader.field())
        case 9:
            let hasMore: Bool = try reader.field()
            self = .events(try reader.readPage(), hasMore: hasMore)
        case 10:
            let hasMore: Bool = try reader.field()
            self = .parts(try reader.readPage(), hasMore: hasMore)
        case 11: self = .transactions(try reader.readPage(), hasMore: try reader.field())
        case 12: self = .contents(try reader.field())
        case 13: self = .checkout(try reader.field())
        case 169: self = .refused(try reader.field())
        case 190: self = .move(try reader.field())
        case 70: self = .offer(needsProcessorPage: try reader.field())
        case 115: self = .methods(try reader.field())
        case 135: self = .offline(try reader.field())
        default: throw .invalid(what: "query reply", offset: start)
        }
    }
}

extension GatewayFailure: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        let tag: UInt8 =
            switch self {
            case .unavailable: 0
            case .keyInUse: 1
            case .keyMismatch: 2
            case .lockTimeout: 3
            case .overloaded: 4
            case .keyEnded: 5
            case .searchTooWide: 6
            case .cardBlocked: 7
            case .nothingStored: 8
            case .vaultUnavailable: 9
            case .closed: 10
            case .adopted: 11
            }
        writer.fields(tag)
        if case .adopted(let id) = self { writer.fields(id) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .unavailable
        case 1: self = .keyInUse
        case 2: self = .keyMismatch
        case 3: self = .lockTimeout
        case 4: self = .overloaded
        case 5: self = .keyEnded
        case 6: self = .searchTooWide
        case 7: self = .cardBlocked
        case 8: self = .nothingStored
        case 9: self = .vaultUnavailable
        case 10: self = .closed
        case 11: self = .adopted(try reader.field())
        default: throw .invalid(what: "failure", offset: start)
        }
    }
}

extension Outcome {
    /// Whether the payment has the numbered parts: rendering the outcome relies on it.
    fileprivate var namesItsParts: Bool {
        switch self {
        case .payment, .paymentMethod, .refused, .record:
            return true
        case .declined(let payment, let attempt):
            return payment.attempts.indices.contains(attempt)
        case .incrementDeclined(let payment, let attempt, let number):
            guard payment.attempts.indices.contains(attempt) else { return false }
            return payment.attempts[attempt].hold?.increments.indices.contains(number) == true
        case .refund(let payment, let number):
            return payment.refunds.indices.contains(number)
        }
    }
}

extension ByteReader {
    fileprivate mutating func readPage<Item: BinaryCodable>() throws(DecodingError) -> [Item] {
        let start = offset
        let count: UInt64 = try field()
        guard count <= pageLimits.upperBound else {
            throw .invalid(what: "count of a page", offset: start)
        }
        var items: [Item] = []
        for _ in 0..<count { items.append(try field()) }
        return items
    }
}
