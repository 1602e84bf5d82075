public import Clearing
public import Payments
public import Primitives
import Records
package import StateStore

/// A row of settlement, payouts or evidence. From version 5 of the cluster on.
public enum MoneyRow: Hashable, Sendable {
    /// A line of a merchant's balance transactions.
    case transaction(TransactionLine)
    /// The same in the list of a payout.
    case share(TransactionLine)
    case purse(Purse)
    case cursor(ClearingCursor)
    /// A file that was read.
    case progress(FileProgress)
    case `break`(ClearingBreak)
    /// Empty once its file is removed, which means the same as no row.
    case piece(FileID, Int, [UInt8])
    case submission(Submission)
    /// From version 9 on.
    case account(BookAccount)
    /// From version 11 on.
    case terminal(TerminalUse)
    case order(PayoutDelivery)
    case inbox(InboxRow)
    case bookings(PayoutBookings)
}

public struct TransactionLine: Hashable, Sendable {
    package let id: BalanceTransactionID
    /// The owner column of its list.
    package let list: String
    package let created: Timestamp
    /// The link whose file is to settle it; nil once it is available.
    package let awaitedLink: String?
    /// The real time of the line's entry.
    package let stamp: Timestamp
}

/// A merchant's available money in one currency, beside its sum in the books.
///
/// Each transaction joins the period in which it becomes available. A scheduled payout takes the
/// balance, or carries a part into the next period. It ends the period, and so is the sum of the
/// period's transactions. A negative balance stays in the period until later sales cover it.
public struct Purse: Hashable, Sendable {
    package let owner: MerchantMode
    package let currency: Currency
    package var period = 0
    /// The day of the last scheduled payout.
    package var paidOn: CivilDay?
    /// Empty without a rolling reserve or a delay, and so before version 26.
    var sales = KeptSales()
    /// Whether money is available or reserved.
    var hasFunds = false
    /// Whether `balance.available` is due.
    var isUntold = false

    package static let untoldList = "untold"

    /// The owner column of the period's transactions.
    package var list: String { Self.list(of: owner, currency, period: period) }

    package static func list(of owner: MerchantMode, _ currency: Currency, period: Int) -> String {
        "\(owner.text):\(currency.code):\(period)"
    }
}

/// Evidence on its way to an acquirer.
public struct Submission: Hashable, Sendable {
    package let payment: PaymentID
    package let dispute: Int
    /// Counts the dispute's submissions from 1.
    package let number: Int
    package var isSent = false
}

extension AggregateKey {
    package static func purse(_ owner: MerchantMode, _ currency: Currency, in group: GroupID)
        -> AggregateKey
    {
        AggregateKey(group: group, kind: .purse, name: "\(owner):\(currency.code)")
    }

    package static func bookings(of payout: PayoutID, in group: GroupID) -> AggregateKey {
        AggregateKey(group: group, kind: .cursor, id: "bookings:\(payout)")
    }

    package static func piece(_ number: Int, of file: FileID, in group: GroupID) -> AggregateKey {
        AggregateKey(group: group, kind: .piece, id: "\(file.stem.text):\(number)")
    }
}

extension MoneyRow {
    package func key(in group: GroupID) -> AggregateKey {
        func key(_ kind: AggregateKind, _ id: String) -> AggregateKey {
            AggregateKey(group: group, kind: kind, id: id)
        }
        return switch self {
        case .transaction(let line):
            AggregateKey(
                group: group, kind: .transaction, name: "txn_\(line.id.stem)\(line.id.suffix)")
        case .share(let line): key(.share, line.id.description)
        case .purse(let purse): .purse(purse.owner, purse.currency, in: group)
        case .cursor(let cursor): key(.cursor, cursor.source)
        case .account(let account): key(.cursor, "books:\(account.cursor.source)")
        case .terminal(let use): key(.cursor, "terminal:\(use.link):\(use.terminal)")
        case .progress(let done):
            key(.progress, "\(done.file.header.source):\(done.file.header.number)")
        case .break(let found): key(.clearingBreak, found.id)
        case .piece(let file, let number, _): .piece(number, of: file, in: group)
        case .submission(let one): key(.submission, "\(one.payment):\(one.dispute):\(one.number)")
        case .inbox(let row): key(.progress, row.id)
        case .bookings(let bookings): .bookings(of: bookings.payout, in: group)
        case .order(let delivery): key(.submission, "\(delivery.payout)")
        }
    }

    /// The columns of queries.
    var columns: (owner: String, created: Int64, isOpen: Bool) {
        switch self {
        case .transaction(let line), .share(let line):
            (line.list, line.created.milliseconds, line.awaitedLink != nil)
        case .purse(let purse): (purse.isUntold ? Purse.untoldList : "", 0, purse.hasFunds)
        case .inbox(let row): row.columns
        case .cursor, .terminal, .order, .bookings: ("", 0, false)
        case .account: (Self.accountList, 0, false)
        case .progress(let done): (done.file.header.source, Int64(done.file.header.number), false)
        case .break(let found):
            (
                Self.breakList(isOpen: found.resolution == nil), found.since.milliseconds,
                found.booking?.isDue == true
            )
        case .piece(_, _, let bytes): ("", bytes.isEmpty ? AggregateKey.notDue : .max, false)
        case .submission(let one): ("", 0, !one.isSent)
        }
    }

    package static let accountList = "processors"

    static func breakList(isOpen: Bool) -> String { isOpen ? "open" : "resolved" }
}

extension MoneyRow: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .transaction(let line): writer.fields(0, line)
        case .share(let line): writer.fields(1, line)
        case .purse(let purse): writer.fields(2, purse)
        case .cursor(let cursor): writer.fields(3, cursor)
        case .progress(let progress): writer.fields(4, progress)
        case .break(let found): writer.fields(5, found)
        case .piece(let file, let number, let bytes): writer.fields(6, file, number, bytes)
        case .submission(let submission): writer.fields(7, submission)
        case .account(let account): writer.fields(8, account)
        case .inbox(let row): writer.fields(9, row)
        case .order(let delivery): writer.fields(12, delivery)
        case .bookings(let bookings): writer.fields(13, bookings)
        case .terminal(let use): writer.fields(30, use)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.offset
        switch try reader.readByte() {
        case 0: self = .transaction(try reader.field())
        case 1: self = .share(try reader.field())
        case 2: self = .purse(try reader.field())
        case 3: self = .cursor(try reader.field())
        case 4: self = .progress(try reader.field())
        case 5: self = .break(try reader.field())
        case 6: self = .piece(try reader.field(), try reader.field(), try reader.field())
        case 7: self = .submission(try reader.field())
        case 8: self = .account(try reader.field())
        case 9: self = .inbox(try reader.field())
        case 12: self = .order(try reader.field())
        case 13: self = .bookings(try reader.field())
        case 30: self = .terminal(try reader.field())
        default: throw .invalid(what: "row about money", offset: start)
        }
    }
}

extension TransactionLine: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(id, list, created, awaitedLink)
        writer.fields(stamp)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        id = try reader.field()
        list = try reader.field()
        created = try reader.field()
        awaitedLink = try reader.field()
        stamp = try reader.field()
    }
}

extension Purse: BinaryCodable {
    /// Stands before the flags, with `sales`.
    private static let salesTag: UInt8 = 0x80

    public func encode(to writer: inout ByteWriter) {
        writer.fields(owner, currency, period, paidOn)
        if !sales.isEmpty { writer.fields(Self.salesTag, sales) }
        writer.fields(hasFunds, isUntold)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        owner = try reader.field()
        currency = try reader.field()
        period = try reader.field()
        paidOn = try reader.field()
        if try reader.readTag(Self.salesTag) { sales = try reader.field() }
        hasFunds = try reader.field()
        isUntold = try reader.field()
    }
}

extension Submission: BinaryCodable {
    public func encode(to writer: inout ByteWriter) {
        writer.fields(payment, dispute, number, isSent)
    }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        payment = try reader.field()
        dispute = try reader.field()
        number = try reader.field()
        isSent = try reader.field()
    }
}

extension Payout {
    package func fact(after before: Payout?) -> ShardEvent {
        let type: EventType? = if let before { announcement(after: before) } else { .payoutCreated }
        return .recordChanged(.money(.payout(self)), told: type)
    }
}

extension Refusal {
    package static func money(_ refusal: MoneyRefusal) -> Refusal { .object(.money(refusal)) }
}
