public import Payments
public import Primitives
import StateStore

/// The merchant and link of a payment's events: they name all aggregates that `apply` needs,
/// without reading the payment.
public struct PaymentScope: Hashable, Sendable {
    public let payment: PaymentID
    public let merchant: MerchantID
    public let isLive: Bool
    public let currency: Currency
    /// The link whose books the events may change; nil without any attempt.
    public let link: String?

    public init(_ payment: Payment) {
        self.payment = payment.id
        merchant = payment.merchant
        isLive = payment.isLive
        currency = payment.terms.amount.currency
        link = payment.attempts.last?.trace.link
    }
}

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

/// One fact in an entry of a merchant shard's log.
public enum ShardEvent: Hashable, Sendable {
    /// Events of one payment, decided on its version `base`; 0 for one that does not exist yet.
    case payment(PaymentScope, base: UInt64, events: [PaymentEvent])
    indirect case methodCreated(PaymentMethod)
    /// A command with a key has started, and has no outcome yet.
    case keyClaimed(KeyFacts, awaited: AwaitedOutcome)
    /// A command with a key is done; its outcome shows `payment`.
    case keyCompleted(KeyFacts, OutcomeReference, payment: PaymentID?)
    /// The entry's stamp is correct, even if earlier ones are later. From version 2 on.
    case clockCorrected
    /// The entry's payments keep their earlier states, and merchants are told of its events: first
    /// in an entry. This and later cases need version 3.
    case eventsKept
    /// The next version of a merchant's object, and how merchants are told of it.
    case recordChanged(MerchantRecord, told: EventType?)
    /// How far webhook endpoints have their events.
    case delivered([DeliveryProgress])
    /// Cards under a newer key. This and later cases need version 4; neither changes a version.
    case cardsResealed([SealedCard])
    /// These rows lose their personal data.
    case erased([RowName])
    /// The test clock's lead in milliseconds: second in every entry from version 5 on, which
    /// brought what follows, and the lists of balance transactions.
    case testClock(lead: Int64)
    case stored([MoneyRow])
    /// `balance.available`.
    indirect case balanceAvailable(Balance)
    /// This and later cases need version 6.
    indirect case backup(BackupRow)
    /// An object as the original had it after the restored moment, unless it is newer here.
    case recordCarried(MerchantRecord)
    /// Ids of events and traces leave out those that the original may have used.
    case idRangesSkipped(eras: Int, traces: UInt64)
    /// The entry's payments count in their merchants' totals: third in an entry.
    /// This and later cases need version 7.
    case countsInTotals
    indirect case auditPlaced(AuditPlace)
    case radar([RadarRow])
    /// Merchants get the announcements that version 8 of the cluster has added.
    case allChangesTold
}

/// A row within its shard.
public struct RowName: Hashable, Sendable, BinaryCodable {
    private let kind: UInt8
    private let id: String

    init(_ key: AggregateKey) {
        kind = key.kind.rawValue
        id = key.id
    }

    func key(in group: GroupID) -> AggregateKey {
        AggregateKey(group: group, kind: AggregateKind(rawValue: kind), id: id)
    }

    public func encode(to writer: inout ByteWriter) {
        writer.write(kind)
        writer.write(id)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        kind = try reader.readByte()
        id = try reader.readString()
    }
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

/// One entry of a merchant shard's log: all facts of one decision, applied together or not at all.
public struct ShardEntry: Hashable, Sendable {
    /// The leader's stamp; within a shard it only decreases where it is corrected.
    public let stamp: Timestamp
    public let events: [ShardEvent]

    /// The version of the binary form.
    public static let formatVersion: UInt8 = 1

    public init(stamp: Timestamp, events: [ShardEvent]) {
        self.stamp = stamp
        self.events = events
    }

    /// The stamp of an encoded entry, without reading its events.
    package static func stamp(of payload: [UInt8]) throws(DecodingError) -> Timestamp {
        var reader = ByteReader(payload)
        try reader.readVersion(formatVersion)
        return try reader.read()
    }

    /// The id of the first request whose command the entry begins or ends.
    var requestID: String? {
        for event in events {
            switch event {
            case .keyClaimed(let facts, _), .keyCompleted(let facts, _, _): return facts.requestID
            case .payment, .methodCreated, .clockCorrected, .eventsKept, .recordChanged,
                .delivered, .cardsResealed, .erased, .testClock, .stored, .balanceAvailable,
                .backup,
                .recordCarried, .idRangesSkipped, .countsInTotals, .auditPlaced, .radar,
                .allChangesTold:
                continue
            }
        }
        return nil
    }
}

extension ShardEntry: BinaryCodable {
    public var encoded: [UInt8] {
        // The first entry of a payment has some 700 bytes.
        var writer = ByteWriter(capacity: 960)
        encode(to: &writer)
        return writer.takeBytes()
    }

    public func encode(to writer: inout ByteWriter) {
        writer.write(Self.formatVersion)
        writer.write(stamp)
        writer.writeArray(events)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let version = try reader.readByte()
        guard version == Self.formatVersion else {
            throw .unsupportedVersion(found: UInt64(version), offset: 0)
        }
        stamp = try reader.read()
        events = try reader.readArray()
    }
}

extension PaymentScope: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.write(payment)
        writer.write(merchant)
        writer.write(isLive)
        writer.write(currency)
        writer.writeOptional(link)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        payment = try reader.read()
        merchant = try reader.read()
        isLive = try reader.readBool()
        currency = try reader.read()
        link = try reader.readOptionalString()
    }
}

extension KeyFacts: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.write(merchant)
        writer.write(claim)
        writer.write(requestID)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        merchant = try reader.read()
        claim = try reader.read()
        requestID = try reader.readString()
    }
}

extension OutcomeReference: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .payment:
            writer.write(UInt8(0))
        case .declined(let attempt):
            writer.write(UInt8(1))
            writer.writeVarint(UInt64(attempt))
        case .refund(let number):
            writer.write(UInt8(2))
            writer.writeVarint(UInt64(number))
        case .paymentMethod(let id):
            writer.write(UInt8(3))
            writer.write(id)
        case .refused(let refusal):
            writer.write(UInt8(4))
            writer.write(refusal)
        case .incrementDeclined(let attempt, let number):
            writer.write(UInt8(5))
            writer.writeVarint(UInt64(attempt))
            writer.writeVarint(UInt64(number))
        case .record(let record):
            writer.write(UInt8(6))
            writer.write(record)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .payment
        case 1: self = .declined(attempt: try reader.readInteger(Int.self))
        case 2: self = .refund(number: try reader.readInteger(Int.self))
        case 3: self = .paymentMethod(try reader.read())
        case 4: self = .refused(try reader.read())
        case 5:
            self = .incrementDeclined(
                attempt: try reader.readInteger(Int.self),
                number: try reader.readInteger(Int.self))
        case 6: self = .record(try reader.read())
        default: throw .invalid(what: "outcome reference", offset: start)
        }
    }
}

extension ShardEvent: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .payment(let scope, let base, let events):
            writer.write(UInt8(0))
            writer.write(scope)
            writer.writeVarint(base)
            writer.writeArray(events)
        case .methodCreated(let method):
            writer.write(UInt8(1))
            writer.write(method)
        case .keyClaimed(let facts, let awaited):
            writer.write(UInt8(2))
            writer.write(facts)
            writer.write(awaited)
        case .keyCompleted(let facts, let reference, let payment):
            writer.write(UInt8(3))
            writer.write(facts)
            writer.write(reference)
            writer.writeOptional(payment)
        case .clockCorrected:
            writer.write(UInt8(4))
        case .eventsKept:
            writer.write(UInt8(5))
        case .recordChanged(let record, let type):
            writer.write(UInt8(6))
            writer.write(record)
            writer.writeOptional(type) { $0.write($1.rawValue) }
        case .delivered(let progress):
            writer.write(UInt8(7))
            writer.writeArray(progress)
        case .cardsResealed(let cards):
            writer.write(UInt8(8))
            writer.writeArray(cards)
        case .erased(let rows):
            writer.write(UInt8(9))
            writer.writeArray(rows)
        case .testClock(let lead): writer.fields(10, lead)
        case .stored(let rows): writer.fields(11, rows)
        case .balanceAvailable(let balance): writer.fields(12, balance)
        case .backup(let row): writer.fields(13, row)
        case .recordCarried(let record): writer.fields(14, record)
        case .idRangesSkipped(let eras, let traces): writer.fields(15, eras, traces)
        case .countsInTotals: writer.fields(40)
        case .allChangesTold: writer.fields(56)
        case .auditPlaced(let place): writer.fields(41, place)
        case .radar(let rows): writer.fields(50, rows)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0:
            self = .payment(
                try reader.read(), base: try reader.readVarint(), events: try reader.readArray())
        case 1: self = .methodCreated(try reader.read())
        case 2: self = .keyClaimed(try reader.read(), awaited: try reader.read())
        case 3:
            self = .keyCompleted(
                try reader.read(), try reader.read(), payment: try reader.readOptional())
        case 4: self = .clockCorrected
        case 5: self = .eventsKept
        case 6: self = .recordChanged(try reader.read(), told: try reader.readOptionalEnum())
        case 7: self = .delivered(try reader.readArray())
        case 8: self = .cardsResealed(try reader.readArray())
        case 9: self = .erased(try reader.readArray())
        case 10: self = .testClock(lead: try reader.field())
        case 11: self = .stored(try reader.field())
        case 12: self = .balanceAvailable(try reader.field())
        case 13: self = .backup(try reader.field())
        case 14: self = .recordCarried(try reader.field())
        case 15: self = .idRangesSkipped(eras: try reader.field(), traces: try reader.field())
        case 40: self = .countsInTotals
        case 56: self = .allChangesTold
        case 41: self = .auditPlaced(try reader.field())
        case 50: self = .radar(try reader.field())
        default: throw .invalid(what: "shard event", offset: start)
        }
    }
}
