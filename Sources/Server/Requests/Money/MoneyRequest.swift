public import Payments
public import Primitives
public import Records

/// A command about a payout or a file. From version 5 of the cluster on, as the queries.
public enum MoneyCommand: Hashable, Sendable {
    case createPayout(Money, description: String?, Metadata)
    case cancelPayout(PayoutID)
    case updatePayout(PayoutID, MetadataUpdate)
    /// Of an operator. The shard sets the day from which the account is used.
    case plan(PayoutPlan.Schedule?, BankAccount?)
    case beginFile(name: String, EvidenceFile.Format, byteCount: Int)
    /// Whole pieces from the one with this number on, in order.
    case fillFile(FileID, piece: Int, [UInt8])
    case finishFile(FileID)
    /// This and later cases need version 10.
    case beginLogo(name: String, EvidenceFile.Format, byteCount: Int)
    case setLogo(FieldUpdate<FileID>)
    /// From version 15 on.
    case runReport(ReportTerms)

    /// The pieces of one command or answer: 96 KiB fit in an ask.
    public static let pieceCountMax = 24
}

public enum MoneyQuery: Hashable, Sendable {
    case balance, plan
    case payout(PayoutID)
    case file(FileID)
    case contents(FileID, piece: Int)
    case transaction(BalanceTransactionID)
    case transactions(TransactionPage)
    /// The file of the logo in use. From version 10 on.
    case logo
    /// The time by the mode's clock. From version 15 on.
    case time
    /// The plan, or nothing while payouts are held. From version 16 on.
    case planUnlessHeld
}

/// A page of a merchant's balance transactions, or of a scheduled payout's, newest first.
public struct TransactionPage: Hashable, Sendable {
    public let payout: PayoutID?
    public let limit: Int
    public let cursor: BalanceTransactionID?
    /// Whether the page comes before its cursor.
    public let isBefore: Bool
    /// Seconds since the Unix epoch, both inclusive; nil for an open end.
    public let createdFrom: Int64?
    public let createdThrough: Int64?
    /// The filters; nil lets all pass. They need version 8 of the cluster.
    public var type: String?
    public var currency: Currency?

    public init(
        payout: PayoutID?, limit: Int, cursor: BalanceTransactionID?, isBefore: Bool,
        createdFrom: Int64?, createdThrough: Int64?
    ) {
        self.payout = payout
        self.limit = limit
        self.cursor = cursor
        self.isBefore = isBefore
        self.createdFrom = createdFrom
        self.createdThrough = createdThrough
    }
}

extension MoneyCommand: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .createPayout(let amount, let description, let metadata):
            writer.fields(0, amount, description, metadata)
        case .cancelPayout(let id): writer.fields(1, id)
        case .updatePayout(let id, let update): writer.fields(2, id, update)
        case .plan(let schedule, let account): writer.fields(3, schedule, account)
        case .beginFile(let name, let format, let byteCount):
            writer.fields(4, name, format, byteCount)
        case .fillFile(let id, let piece, let bytes): writer.fields(5, id, piece, bytes)
        case .finishFile(let id): writer.fields(6, id)
        case .beginLogo(let name, let format, let byteCount):
            writer.fields(92, name, format, byteCount)
        case .setLogo(let update): writer.fields(93, update)
        case .runReport(let terms): writer.fields(221 as UInt8, terms)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0:
            self = .createPayout(
                try reader.field(), description: try reader.field(), try reader.field())
        case 1: self = .cancelPayout(try reader.field())
        case 2: self = .updatePayout(try reader.field(), try reader.field())
        case 3: self = .plan(try reader.field(), try reader.field())
        case 4:
            self = .beginFile(
                name: try reader.field(), try reader.field(), byteCount: try reader.field())
        case 5:
            self = .fillFile(try reader.field(), piece: try reader.field(), try reader.field())
        case 6: self = .finishFile(try reader.field())
        case 92:
            self = .beginLogo(
                name: try reader.field(), try reader.field(), byteCount: try reader.field())
        case 93: self = .setLogo(try reader.field())
        case 221: self = .runReport(try reader.field())
        default: throw .invalid(what: "command about money", offset: start)
        }
    }
}

extension MoneyQuery: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .balance: writer.fields(0)
        case .plan: writer.fields(1)
        case .payout(let id): writer.fields(2, id)
        case .file(let id): writer.fields(3, id)
        case .contents(let id, let piece): writer.fields(4, id, piece)
        case .transaction(let id): writer.fields(5, id)
        case .transactions(let page) where page.type == nil && page.currency == nil:
            writer.fields(6, page)
        case .transactions(let page): writer.fields(7, page, page.type, page.currency)
        case .logo: writer.fields(92)
        case .planUnlessHeld: writer.fields(223 as UInt8)
        case .time: writer.fields(221 as UInt8)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .balance
        case 1: self = .plan
        case 2: self = .payout(try reader.field())
        case 3: self = .file(try reader.field())
        case 4: self = .contents(try reader.field(), piece: try reader.field())
        case 5: self = .transaction(try reader.field())
        case 6: self = .transactions(try reader.field())
        case 7:
            var page: TransactionPage = try reader.field()
            page.type = try reader.field()
            page.currency = try reader.field()
            guard page.type != nil || page.currency != nil else {
                throw .invalid(what: "filter of transactions", offset: start)
            }
            self = .transactions(page)
        case 92: self = .logo
        case 221: self = .time
        case 223: self = .planUnlessHeld
        default: throw .invalid(what: "query about money", offset: start)
        }
    }
}

extension TransactionPage: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(payout, limit, cursor, isBefore)
        writer.fields(createdFrom, createdThrough)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        payout = try reader.field()
        let start = reader.offset
        limit = try reader.field()
        guard (1...100).contains(limit) else {
            throw .invalid(what: "limit of a page", offset: start)
        }
        cursor = try reader.field()
        isBefore = try reader.field()
        createdFrom = try reader.field()
        createdThrough = try reader.field()
    }
}
