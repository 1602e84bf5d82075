import Payments
public import Primitives

// The parts of an answer. Each change of one, or of a form in `Payments` within them, is a new
// version of `MerchantAnswer`.

/// Objects of one answer: the largest page.
private let itemCountMax = 100

extension CommandReply: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .outcome(let outcome, let replayOf):
            writer.write(UInt8(0))
            writer.write(outcome)
            writer.writeOptional(replayOf)
        case .failure(let failure):
            writer.write(UInt8(1))
            writer.write(failure)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0:
            let outcome = try reader.read(Outcome.self)
            guard outcome.namesItsParts else { throw .invalid(what: "outcome", offset: start) }
            let replayOf = try reader.readBool() ? try reader.readRequestID() : nil
            self = .outcome(outcome, replayOf: replayOf)
        case 1: self = .failure(try reader.read())
        default: throw .invalid(what: "command reply", offset: start)
        }
    }
}

extension QueryReply: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .payment(let payment):
            writer.write(UInt8(0))
            writer.writeOptional(payment)
        case .paymentMethod(let method):
            writer.write(UInt8(1))
            writer.writeOptional(method)
        case .payments(let payments, let hasMore):
            writer.write(UInt8(2))
            writer.write(hasMore)
            writer.writeArray(payments)
        case .noSuchCursor(let id):
            writer.write(UInt8(3))
            writer.write(id)
        case .failure(let failure):
            writer.write(UInt8(4))
            writer.write(failure)
        case .key(let key):
            writer.write(UInt8(5))
            writer.writeOptional(key)
        case .object(let record):
            writer.write(UInt8(6))
            writer.writeOptional(record)
        case .objects(let records, let hasMore):
            writer.write(UInt8(7))
            writer.write(hasMore)
            writer.writeArray(records)
        case .noSuchObject:
            writer.write(UInt8(8))
        case .events(let events, let hasMore):
            writer.write(UInt8(9))
            writer.write(hasMore)
            writer.writeArray(events)
        case .parts(let parts, let hasMore):
            writer.write(UInt8(10))
            writer.write(hasMore)
            writer.writeArray(parts)
        case .transactions(let transactions, let hasMore): writer.fields(11, transactions, hasMore)
        case .report(let report): writer.fields(40, report)
        case .contents(let bytes):
            writer.write(UInt8(12))
            writer.write(bytes)
        case .checkout(let view): writer.fields(13, view)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .payment(try reader.readOptional())
        case 1: self = .paymentMethod(try reader.readOptional())
        case 2:
            let hasMore = try reader.readBool()
            self = .payments(try reader.readPage(), hasMore: hasMore)
        case 3: self = .noSuchCursor(try reader.read())
        case 4: self = .failure(try reader.read())
        case 5: self = .key(try reader.readOptional())
        case 6: self = .object(try reader.readOptional())
        case 7:
            let hasMore = try reader.readBool()
            self = .objects(try reader.readPage(), hasMore: hasMore)
        case 8: self = .noSuchObject
        case 40: self = .report(try reader.read())
        case 9:
            let hasMore = try reader.readBool()
            self = .events(try reader.readPage(), hasMore: hasMore)
        case 10:
            let hasMore = try reader.readBool()
            self = .parts(try reader.readPage(), hasMore: hasMore)
        case 11: self = .transactions(try reader.readPage(), hasMore: try reader.readBool())
        case 12: self = .contents(try reader.readBytes())
        case 13: self = .checkout(try reader.read())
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
        writer.write(tag)
        if case .adopted(let id) = self { writer.write(id) }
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
        case 11: self = .adopted(try reader.read())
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
        let count = try readVarint()
        guard count <= itemCountMax else {
            throw .invalid(what: "count of a page", offset: start)
        }
        var items: [Item] = []
        for _ in 0..<count { items.append(try read()) }
        return items
    }
}
