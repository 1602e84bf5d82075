public import Links
public import Payments
public import Primitives
package import StateStore

/// The merchant and link of a payment's events: they name all aggregates that `apply` needs,
/// without reading the payment.
public struct PaymentScope: Hashable, Sendable {
    public let payment: PaymentID
    public let merchant: MerchantID
    public let isLive: Bool
    public let currency: Currency
    /// That of the merchant's books; another one from version 12 of the cluster on.
    public let settlementCurrency: Currency
    /// The link whose books the events may change; nil without any attempt.
    public let link: String?
    /// The method whose mandate the events may begin or end. From version 12 on.
    public let debited: PaymentMethodID?

    public init(_ payment: Payment) {
        self.payment = payment.id
        merchant = payment.merchant
        isLive = payment.isLive
        currency = payment.terms.amount.currency
        settlementCurrency = payment.settlementCurrency
        link = payment.attempts.last?.trace.link
        let hasMandate = payment.attempts.last?.presence.regional?.mandate != nil
        debited = hasMandate ? payment.attempts.last?.method.id : nil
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
    /// Delivery positions of endpoints.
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
    case opaque([OpaqueRow])
    /// Merchants get the announcements that version 8 of the cluster has added.
    case allChangesTold
    /// The entry's keys keep a `PaymentAnswer` where they can. Needs version 13.
    case answersByVersion
    /// From version 13 on.
    indirect case split(SplitEvent)
    /// The entry adds to the `ChangeLog`: last in an entry. From version 15 on.
    case changesKept
    /// These rows have outlived their period. From version 16 on.
    case removed([RowName])
    /// The entry's due rows name their records' kinds and owners. From version 19 on.
    case dueOwnersNamed
    /// Entries of the original's later log with their own stamps, which are applied up to the first
    /// that does not fit. This and the next case need version 21.
    case replayed([ShardEntry])
    /// An event whose copy is not stored as a version: a further one about a change, or one about
    /// a change that a restore undoes, so that later events keep their ids.
    case recordTold(MerchantRecord, EventType)
}

/// A row within its shard.
public struct RowName: Hashable, Sendable, BinaryCodable {
    private let kind: UInt8
    private let id: String

    package init(_ key: AggregateKey) {
        kind = key.kind.rawValue
        id = key.id
    }

    package func key(in group: GroupID) -> AggregateKey {
        AggregateKey(group: group, kind: AggregateKind(rawValue: kind), id: id)
    }

    public func encode(to writer: inout ByteWriter) {
        writer.fields(kind, id)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        kind = try reader.readByte()
        id = try reader.field()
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
        return try reader.field()
    }

    /// The id of the first request whose command the entry begins or ends.
    var requestID: String? {
        for event in events {
            switch event {
            case .keyClaimed(let facts, _), .keyCompleted(let facts, _, _): return facts.requestID
            case .payment, .methodCreated, .answersByVersion, .clockCorrected, .eventsKept,
                .recordChanged, .changesKept, .removed,
                .delivered, .cardsResealed, .erased, .testClock, .stored, .balanceAvailable,
                .backup,
                .recordCarried, .idRangesSkipped, .countsInTotals, .auditPlaced, .opaque,
                .allChangesTold, .dueOwnersNamed, .split, .replayed, .recordTold:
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
        writer.fields(Self.formatVersion, stamp, events)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let version = try reader.readByte()
        guard version == Self.formatVersion else {
            throw .unsupportedVersion(found: UInt64(version), offset: 0)
        }
        stamp = try reader.field()
        events = try reader.field()
    }
}

extension PaymentScope: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        // Bit 1 says that the settlement currency follows, and bit 2 that a method does.
        let flags: UInt8 = (isLive ? 1 : 0) | (settlementCurrency == currency ? 0 : 2)
        writer.fields(payment, merchant, flags | (debited == nil ? 0 : 4), currency)
        if settlementCurrency != currency { writer.fields(settlementCurrency) }
        writer.fields(link)
        if let debited { writer.fields(debited) }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        payment = try reader.field()
        merchant = try reader.field()
        let flags = try reader.readByte()
        isLive = flags & 1 != 0
        currency = try reader.field()
        settlementCurrency = flags & 2 != 0 ? try reader.field() : currency
        guard (flags & ~4) >> 1 == (settlementCurrency == currency ? 0 : 1) else {
            throw .invalid(what: "scope of a payment", offset: reader.offset)
        }
        link = try reader.field()
        debited = flags & 4 != 0 ? try reader.field(PaymentMethodID.self) : nil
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

extension ShardEvent: BinaryCodable {
    private static let replayedTag: UInt8 = 60

    /// Refuses a further level, which would let bytes exhaust the stack.
    private static func readReplayed(_ reader: inout ByteReader) throws(DecodingError) -> ShardEntry
    {
        try reader.readVersion(ShardEntry.formatVersion)
        return ShardEntry(
            stamp: try reader.field(),
            events: try reader.readArray { (reader) throws(DecodingError) in
                var ahead = reader
                guard try ahead.readByte() != replayedTag else {
                    throw .invalid(what: "replayed entry", offset: reader.offset)
                }
                return try reader.field(ShardEvent.self)
            })
    }

    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .payment(let scope, let base, let events): writer.fields(0, scope, base, events)
        case .methodCreated(let method): writer.fields(1, method)
        case .keyClaimed(let facts, let awaited): writer.fields(2, facts, awaited)
        case .keyCompleted(let facts, let reference, let payment):
            writer.fields(3, facts, reference, payment)
        case .clockCorrected: writer.fields(4)
        case .eventsKept: writer.fields(5)
        case .recordChanged(let record, let type): writer.fields(6, record, type?.rawValue)
        case .delivered(let progress): writer.fields(7, progress)
        case .cardsResealed(let cards): writer.fields(8, cards)
        case .erased(let rows): writer.fields(9, rows)
        case .testClock(let lead): writer.fields(10, lead)
        case .stored(let rows): writer.fields(11, rows)
        case .balanceAvailable(let balance): writer.fields(12, balance)
        case .backup(let row): writer.fields(13, row)
        case .recordCarried(let record): writer.fields(14, record)
        case .idRangesSkipped(let eras, let traces): writer.fields(15, eras, traces)
        case .countsInTotals: writer.fields(40)
        case .changesKept: writer.fields(227 as UInt8)
        case .removed(let rows): writer.fields(240 as UInt8, rows)
        case .dueOwnersNamed: writer.fields(120)
        case .replayed(let entries): writer.fields(Self.replayedTag, entries)
        case .recordTold(let record, let type): writer.fields(61, record, type.rawValue)
        case .allChangesTold: writer.fields(56)
        case .answersByVersion: writer.fields(185 as UInt8)
        case .auditPlaced(let place): writer.fields(41, place)
        case .opaque(let rows): writer.fields(50, rows)
        case .split(let event): writer.fields(150 as UInt8, event)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0:
            self = .payment(
                try reader.field(), base: try reader.field(), events: try reader.field())
        case 1: self = .methodCreated(try reader.field())
        case 2: self = .keyClaimed(try reader.field(), awaited: try reader.field())
        case 3:
            self = .keyCompleted(
                try reader.field(), try reader.field(), payment: try reader.field())
        case 4: self = .clockCorrected
        case 5: self = .eventsKept
        case 6: self = .recordChanged(try reader.field(), told: try reader.readOptionalEnum())
        case 7: self = .delivered(try reader.field())
        case 8: self = .cardsResealed(try reader.field())
        case 9: self = .erased(try reader.field())
        case 10: self = .testClock(lead: try reader.field())
        case 11: self = .stored(try reader.field())
        case 12: self = .balanceAvailable(try reader.field())
        case 13: self = .backup(try reader.field())
        case 14: self = .recordCarried(try reader.field())
        case 15: self = .idRangesSkipped(eras: try reader.field(), traces: try reader.field())
        case 40: self = .countsInTotals
        case 227: self = .changesKept
        case 240: self = .removed(try reader.field())
        case 120: self = .dueOwnersNamed
        case Self.replayedTag: self = .replayed(try reader.readArray(Self.readReplayed))
        case 61: self = .recordTold(try reader.field(), try reader.readEnum())
        case 56: self = .allChangesTold
        case 185: self = .answersByVersion
        case 41: self = .auditPlaced(try reader.field())
        case 50: self = .opaque(try reader.field())
        case 150: self = .split(try reader.field())
        default: throw .invalid(what: "shard event", offset: start)
        }
    }
}
