public import Payments
public import Primitives
public import Records
public import Risk

/// A question of the console to a shard. From version 7 of the cluster on.
public enum ConsoleQuery: Hashable, Sendable {
    case member(TeamMemberID)
    case memberWithEmail(String)
    case memberWithInvitation(digest: String)
    /// The hours from this one on, counted from 1970.
    case totals(fromHour: Int64)
    case delivery(EndpointID)
    /// Of `MerchantID.operators`: the changes of a merchant before a line, the newest first.
    case changes(of: MerchantID, before: UInt64?, limit: Int)
    /// The events of a payment within these seconds since 1970.
    case events(of: PaymentID, from: Int64, through: Int64)
    /// The payout of each of up to 100 transactions. From version 10 on.
    case payouts(of: [BalanceTransactionID])
    /// From version 15 on.
    case rings
    /// From version 18 on.
    case heldFunds
    /// Those of up to `recordCountMax` records that the merchant has, in either mode, deleted ones
    /// too. From version 18 on.
    case records([RecordID])

    /// One page of a list.
    public static let recordCountMax = 100
}

/// The answer to a `ConsoleQuery` other than one for a member.
public enum ConsoleReport: Hashable, Sendable {
    case totals([HourTotals])
    /// With the number of the feed's next event, and the id of each event that waits.
    case delivery(DeliveryProgress, feedEnd: UInt64, waiting: [String?])
    case changes([AuditedChange], hasMore: Bool)
    /// The answer to `MoneyQuery.time`.
    case time(Timestamp, removedThrough: Timestamp? = nil)
    case payouts([PayoutMention?])
    case rings([RingGraph])
    case heldFunds([HeldFunds])
}

/// A request in the audit log, and its result if that is there.
public struct AuditedChange: Hashable, Sendable {
    public let request: AuditLine
    public let result: AuditLine?

    package init(request: AuditLine, result: AuditLine?) {
        self.request = request
        self.result = result
    }
}

extension ConsoleQuery: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .member(let id): writer.fields(0, id)
        case .memberWithEmail(let email): writer.fields(1, email)
        case .memberWithInvitation(let digest): writer.fields(2, digest)
        case .totals(let hour): writer.fields(3, hour)
        case .delivery(let id): writer.fields(4, id)
        case .changes(let merchant, let line, let limit): writer.fields(5, merchant, line, limit)
        case .events(let id, let from, let through): writer.fields(6, id, from, through)
        case .payouts(let ids): writer.fields(92, ids)
        case .rings: writer.fields(200 as UInt8)
        case .heldFunds: writer.fields(70 as UInt8)
        case .records(let ids):
            writer.fields(90)
            writer.writeArray(ids) { $0.fields($1.kind.rawValue, $1.stem) }
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .member(try reader.field())
        case 1: self = .memberWithEmail(try reader.field())
        case 2: self = .memberWithInvitation(digest: try reader.field())
        case 3: self = .totals(fromHour: try reader.field())
        case 4: self = .delivery(try reader.field())
        case 5:
            self = .changes(
                of: try reader.field(), before: try reader.field(), limit: try reader.field())
        case 6:
            self = .events(
                of: try reader.field(), from: try reader.field(), through: try reader.field())
        case 92: self = .payouts(of: try reader.field())
        case 200: self = .rings
        case 70: self = .heldFunds
        case 90:
            self = .records(
                try reader.readArray { (reader) throws(DecodingError) in
                    RecordID(try reader.readEnum(), try reader.field())
                })
        default: throw .invalid(what: "query of the console", offset: start)
        }
    }
}

extension ConsoleReport: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .totals(let hours): writer.fields(0, hours)
        case .delivery(let progress, let end, let ids): writer.fields(1, progress, end, ids)
        case .changes(let changes, let hasMore): writer.fields(2, changes, hasMore)
        case .time(let now, nil): writer.fields(221 as UInt8, now)
        case .time(let now, let removed?): writer.fields(240 as UInt8, now, removed)
        case .payouts(let payouts): writer.fields(92, payouts)
        case .rings(let graphs): writer.fields(200 as UInt8, graphs)
        case .heldFunds(let held): writer.fields(70 as UInt8, held)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .totals(try reader.field())
        case 1:
            self = .delivery(
                try reader.field(), feedEnd: try reader.field(), waiting: try reader.field())
        case 2: self = .changes(try reader.field(), hasMore: try reader.field())
        case 221: self = .time(try reader.field())
        case 240: self = try .time(reader.field(), removedThrough: reader.field(Timestamp.self))
        case 92: self = .payouts(try reader.field())
        case 200: self = .rings(try reader.field())
        case 70: self = .heldFunds(try reader.field())
        default: throw .invalid(what: "report for the console", offset: start)
        }
    }
}

extension AuditedChange: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(request, result) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        request = try reader.field()
        result = try reader.field()
    }
}
