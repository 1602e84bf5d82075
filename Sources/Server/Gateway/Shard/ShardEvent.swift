public import Links
public import Payments
public import Primitives
public import Records
package import StateStore

/// One fact in an entry of a merchant shard's log. Large cases are boxed, as each loop copies it.
public enum ShardEvent: Hashable, Sendable {
    /// Events of one payment, decided on its version `base`; 0 for one that does not exist yet.
    indirect case payment(PaymentScope, base: UInt64, events: [PaymentEvent])
    indirect case methodCreated(PaymentMethod)
    /// A command with a key has started, and has no outcome yet.
    indirect case keyClaimed(KeyFacts, awaited: AwaitedOutcome)
    /// A command with a key is done; its outcome shows `payment`.
    indirect case keyCompleted(KeyFacts, OutcomeReference, payment: PaymentID?)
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
    /// This and later cases need version 7, and the turnover version 26.
    case countsInTotals(withTurnover: Bool)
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
    /// This and the next case need version 26.
    indirect case postings(PostingEvent)
    case mentions(MentionState)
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
        case .countsInTotals(let withTurnover): writer.fields(withTurnover ? 43 : 40)
        case .postings(let event): writer.fields(230 as UInt8, event)
        case .mentions(let state): writer.fields(241 as UInt8, state.rawValue)
        case .changesKept: writer.fields(227 as UInt8)
        case .removed(let rows): writer.fields(240 as UInt8, rows)
        case .dueOwnersNamed: writer.fields(120)
        case .replayed(let entries):
            writer.fields(Self.replayedTag)
            writer.writeArray(entries) { $0.fields(ShardEntry.formatVersion, $1.stamp, $1.events) }
        case .recordTold(let record, let type): writer.fields(61, record, type.rawValue)
        case .allChangesTold: writer.fields(56)
        case .answersByVersion: writer.fields(185 as UInt8)
        case .auditPlaced(let place): writer.fields(41, place)
        case .opaque(let rows): writer.fields(50, rows)
        case .split(let event): writer.fields(150 as UInt8, event)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        try self.init(from: &reader) { _ in }
    }

    /// - Parameter found: gets the bytes of a payment's events, without their count.
    init(from reader: inout ByteReader, found: (ArraySlice<UInt8>) -> Void) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0:
            let (scope, base): (PaymentScope, UInt64) = (try reader.field(), try reader.field())
            var again = reader
            self = .payment(scope, base: base, events: try reader.field())
            _ = try again.field(UInt64.self)
            found(try again.readRaw(reader.offset - again.offset))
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
        case 40: self = .countsInTotals(withTurnover: false)
        case 43: self = .countsInTotals(withTurnover: true)
        case 230: self = .postings(try reader.field())
        case 241: self = .mentions(try reader.readEnum())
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
