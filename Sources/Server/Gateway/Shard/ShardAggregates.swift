public import Clearing
public import Cluster
public import Payments
public import Primitives
public import Records
public import StateStore

/// The objects that a merchant shard stores, one row each.
public enum GatewayAggregate: Hashable, Sendable {
    // Large ones are behind a pointer, as tables and queues move aggregates.
    case payment(RecordedPayment)
    indirect case method(PaymentMethod)
    indirect case idempotency(IdempotencyRecord, merchant: MerchantID)
    /// Sums of a merchant's accounts, or of the shard's accounts with one link.
    case books(LedgerBalances, owner: String)
    case shard(ShardFacts)
    /// The attempt of a reference: a line of the index by link and reference.
    case attempt(PaymentIndexEntry)
    /// The time at which an object's timer fires. Nil means the same as no row.
    case due(DueObject, at: Timestamp?)
    /// Any merchant record.
    case record(MerchantRecord)
    /// A part of the events of a merchant in one mode.
    case feed(FeedPage)
    /// The object of an event, where that is no payment, and what it was before.
    indirect case eventCopy(EventCopy)
    /// An endpoint's delivery position.
    indirect case delivery(DeliveryProgress)
    /// A line of the lists of refunds, and of customers' payments.
    case place(PaymentIndexEntry)
    indirect case money(MoneyRow)
    indirect case backup(BackupRow)
    indirect case changes(ChangePage)
    case totals(HourTotals)
    case turnover(Turnover)
    indirect case auditPlace(AuditPlace)
    case postings(PostingHead)
    case opaque(OpaqueRow)

    /// The record of the row. Methods are records too, in rows of an older form.
    package var record: MerchantRecord? {
        switch self {
        case .record(let record): record
        case .method(let method): .method(method)
        default: nil
        }
    }
}

/// The object of an event as it was then.
public struct EventCopy: Hashable, Sendable {
    public let record: MerchantRecord
    /// Of events that show what has changed.
    public let before: MerchantRecord?
    public let at: Timestamp
}

/// The place of an attempt, a refund, or a payment of a customer.
public struct PaymentIndexEntry: Hashable, Sendable {
    public let payment: PaymentID
    public let number: Int
    /// The start of the attempt.
    public let created: Timestamp
    /// Whose list it is in; empty where it was made before there were lists.
    public let owner: String

    public init(payment: PaymentID, number: Int, created: Timestamp, owner: String = "") {
        self.payment = payment
        self.number = number
        self.created = created
        self.owner = owner
    }
}

/// The shard's own facts.
public struct ShardFacts: Hashable, Sendable {
    /// The first sequence that no trace has used.
    public var nextTraceSequence: UInt64 = 0
    /// The newest stamp in the log.
    public var stamp = Timestamp(milliseconds: 0)
    /// The test clock's lead in milliseconds; nil before version 5 of the cluster.
    public var testLead: Int64?
    /// `EventID.era`.
    public var era: UInt8 = 0
    /// Whether the shard has rows of assigned terminals.
    public var hasTerminals = false
    public var mentions = MentionState.absent
    /// Nil until the shard takes part in a split.
    public var tenure: Tenure?

    public init() {}
}

extension AggregateKey {
    package static func payment(_ id: PaymentID, in group: GroupID) -> AggregateKey {
        AggregateKey(group: group, kind: .payment, name: AggregateName(id.stem))
    }

    static func method(_ id: PaymentMethodID, in group: GroupID) -> AggregateKey {
        AggregateKey(group: group, kind: .method, name: AggregateName(id.stem))
    }

    package static func idempotency(_ claim: IdempotencyClaim, in group: GroupID) -> AggregateKey {
        AggregateKey(
            group: group, kind: claim.isMinted ? .mintedIdempotency : .idempotency,
            name: AggregateName(hexadecimal: claim.keyDigest))
    }

    /// The reference comes first, as it counts up: new lines go to the end of the table.
    package static func attempt(link: String, reference: String, in group: GroupID) -> AggregateKey
    {
        AggregateKey(group: group, kind: .attempt, name: "\(reference):\(link)")
    }

    static func due(_ object: DueObject, in group: GroupID) -> AggregateKey {
        AggregateKey(group: group, kind: object.rowKind, name: object.rowName)
    }

    /// The `created` of a line for an object that is not due: it comes before all others, where
    /// lines are removed.
    static let notDue: Int64 = 0

    static func merchantBooks(_ scope: PaymentScope, in group: GroupID) -> AggregateKey {
        books(MerchantMode(scope), scope.settlementCurrency, in: group)
    }

    package static func record(_ id: RecordID, in group: GroupID) -> AggregateKey {
        AggregateKey(group: group, kind: AggregateKind(id.kind), name: AggregateName(id.stem))
    }

    /// For a kind of which each owner has one.
    package static func record(
        _ kind: RecordKind, of owner: MerchantMode, in group: GroupID
    ) -> AggregateKey {
        precondition(kind != .balance, "a balance has no row")
        return AggregateKey(group: group, kind: AggregateKind(kind), id: owner.text)
    }

    package static func record(_ record: MerchantRecord, in group: GroupID) -> AggregateKey {
        record.id.map { .record($0, in: group) }
            ?? .record(record.kind, of: record.owner, in: group)
    }

    static func feed(_ owner: MerchantMode, in group: GroupID) -> AggregateKey {
        AggregateKey(group: group, kind: .feed, name: "\(owner)")
    }

    package static func feedPage(
        _ owner: MerchantMode, _ index: UInt64, in group: GroupID
    ) -> AggregateKey {
        AggregateKey(group: group, kind: .feedPage, id: "\(owner.text):\(index)")
    }

    package static func eventCopy(
        _ owner: MerchantMode, _ number: UInt64, in group: GroupID
    ) -> AggregateKey {
        AggregateKey(group: group, kind: .eventCopy, id: "\(owner.text):\(number)")
    }

    package static func place(_ kind: AggregateKind, _ id: PartID, in group: GroupID)
        -> AggregateKey
    {
        AggregateKey(group: group, kind: kind, id: id.text(prefix: ""))
    }

    package static func customerPayment(_ id: PaymentID, in group: GroupID) -> AggregateKey {
        AggregateKey(group: group, kind: .customerPayment, name: AggregateName(id.stem))
    }

    package static func delivery(_ id: EndpointID, in group: GroupID) -> AggregateKey {
        AggregateKey(group: group, kind: .delivery, name: AggregateName(id.stem))
    }

    /// A merchant's books, or the shard's with a link or a bank.
    package static func books(
        _ owner: MerchantMode, _ currency: Currency, with link: String? = nil, in group: GroupID
    ) -> AggregateKey {
        let mode = owner.isLive ? "live" : "test"
        let name: AggregateName =
            if let link { "link:\(link):\(currency.code):\(mode)" } else {
                "acct_\(owner.merchant.stem):\(currency.code):\(mode)"
            }
        return AggregateKey(group: group, kind: .books, name: name)
    }

    private static let shardName = AggregateName("shard")

    package static func shard(_ group: GroupID) -> AggregateKey {
        AggregateKey(group: group, kind: .shard, name: shardName)
    }
}

extension GatewayAggregate: ShardAggregate {
    public func isFinished(as row: AggregateRow) -> Bool {
        switch self {
        case .payment(let recorded):
            if case .succeeded = recorded.payment.status { !row.isOpen } else { false }
        case .idempotency: !row.isOpen
        case .method, .attempt, .eventCopy: true
        default:
            row.key.kind == .transaction || row.key.kind == .feedPage
                || row.key.kind == .postingPage || row.key.kind == .mention
        }
    }

    public func row(key: AggregateKey) -> AggregateRow {
        var writer = ByteWriter(capacity: 608)
        var owner = ""
        var created: Int64 = 0
        var version: UInt64 = 0
        var isOpen = false
        switch self {
        case .payment(let recorded):
            let payment = recorded.payment
            writer.fields(recorded)
            owner = objectOwner(payment.merchant, isLive: payment.isLive)
            created = payment.created.milliseconds
            version = payment.version
            isOpen = payment.needsLeader || !payment.refundsAtProcessor.isEmpty
        case .method(let method):
            writer.fields(method)
            owner = objectOwner(method.merchant, isLive: method.isLive, of: method.customer)
            created = method.created.milliseconds
            version = method.version - 1
        case .idempotency(let record, let merchant):
            if case .answered(let answer) = record.state {
                AnswerRow.encode(record, answer, to: &writer)
            } else {
                writer.fields(merchant, record)
            }
            owner = merchant.description
            created = record.created.milliseconds
            if case .inFlight = record.state { isOpen = true }
        case .books(let balances, let name):
            writer.fields(name, balances)
        case .shard(let facts):
            writer.fields(facts.nextTraceSequence, facts.stamp)
            // Before version 26 of the cluster this byte is a Bool.
            let flags = (facts.hasTerminals ? 1 : 0) | facts.mentions.rawValue << 1
            if let tenure = facts.tenure {
                writer.fields(facts.testLead ?? 0, facts.era, flags, tenure)
            } else {
                if let lead = facts.testLead ?? (flags > 1 ? 0 : nil) { writer.fields(lead) }
                if facts.era > 0 || flags > 0 { writer.fields(facts.era) }
                if flags > 0 { writer.fields(flags) }
            }
        case .attempt(let place), .place(let place):
            writer.fields(place.payment, UInt64(place.number), place.created)
            if !place.owner.isEmpty { writer.fields(place.owner) }
            owner = place.owner
            created = place.created.milliseconds
        case .due(let object, let time):
            object.encode(at: time, to: &writer)
            owner = object.hasTestClock ? DueObject.testList : ""
            created = time?.milliseconds ?? AggregateKey.notDue
        case .record(let record):
            writer.fields(record)
            let header = record.header
            let list =
                StoredCardEntry(record: record)?.reference.name.column
                ?? CardStanding(record: record)?.column
            owner =
                header.isDeleted
                ? "" : list ?? RecordList.all(record.kind).column(for: header.owner)
            (created, version) = (header.created.milliseconds, header.version)
            isOpen = header.isOpen
        case .feed(let page):
            writer.fields(page)
            created = page.lastAt.milliseconds
        case .eventCopy(let copy):
            writer.fields(copy.record, copy.before, copy.at)
            created = copy.at.milliseconds
        case .delivery(let progress):
            writer.fields(progress)
        case .money(let row):
            writer.fields(row)
            (owner, created, isOpen) = row.columns
        case .totals(let totals):
            writer.fields(totals)
            (owner, created) = (totals.owner.listText, totals.hour)
        case .turnover(let turnover):
            writer.fields(turnover)
        case .auditPlace(let place):
            writer.fields(place)
            (owner, created) = ("\(place.merchant)", Int64(clamping: place.request))
        case .opaque(let row):
            writer.fields(row)
            (owner, created) = (row.owner, row.created)
        case .postings(let head):
            writer.fields(head)
        case .changes(let page):
            writer.fields(page)
            (owner, created) = ("", page.lastAt.milliseconds)
        case .backup(.charge(let charge)):
            writer.fields(BackupRow.charge(charge))
            (owner, created) = (charge.list, charge.rank)
        case .backup(let row):
            writer.fields(row)
            // Also a closed one: the index lists them without the many rows of adopted requests.
            if case .doubt = row { isOpen = true }
        }
        return AggregateRow(
            key: key, owner: owner, created: created, version: version, isOpen: isOpen,
            payload: writer.bytes)
    }

    public init(row: AggregateRow) throws(Primitives.DecodingError) {
        var reader = ByteReader(row.payload)
        switch RowKind(rawValue: row.key.kind.rawValue) {
        case .payment:
            self = .payment(try reader.field())
        case .idempotency, .mintedIdempotency:
            if row.payload.first == AnswerRow.tag {
                self = try AnswerRow.decode(row, from: &reader)
                break
            }
            let merchant: MerchantID = try reader.field()
            self = .idempotency(try reader.field(), merchant: merchant)
        case .books:
            let owner: String = try reader.field()
            self = .books(try reader.field(), owner: owner)
        case .shard:
            var facts = ShardFacts()
            facts.nextTraceSequence = try reader.field()
            facts.stamp = try reader.field()
            if reader.remainingCount > 0 { facts.testLead = try reader.field(Int64.self) }
            if reader.remainingCount > 0 { facts.era = try reader.readByte() % EventID.eraCount }
            if reader.remainingCount > 0 {
                let flags = try reader.readByte()
                guard let mentions = MentionState(rawValue: flags >> 1) else {
                    throw .invalid(what: "flags of a shard", offset: reader.offset)
                }
                (facts.hasTerminals, facts.mentions) = (flags & 1 == 1, mentions)
            }
            if reader.remainingCount > 0 { facts.tenure = try reader.field(Tenure.self) }
            self = .shard(facts)
        case .attempt:
            self = .attempt(try PaymentIndexEntry(from: &reader))
        case .refundPlace, .customerPayment, .disputePlace, .warningPlace, .reviewPlace:
            self = .place(try PaymentIndexEntry(from: &reader))
        case .due, .setupDue, .fileDue, .sessionDue:
            self = try DueObject.decode(row, from: &reader)
        case .feed, .feedPage:
            self = .feed(try reader.field())
        case .eventCopy:
            self = .eventCopy(
                EventCopy(
                    record: try reader.field(), before: try reader.field(),
                    at: try reader.field()))
        case .delivery:
            self = .delivery(try reader.field())
        case .transaction, .share, .purse, .cursor, .progress, .clearingBreak, .piece, .submission:
            self = .money(try reader.field())
        case .backup: self = .backup(try reader.field())
        case .postings: self = .postings(try reader.field())
        case .changes, .changePage: self = .changes(try reader.field())
        case .totals: self = .totals(try reader.field())
        case .turnover: self = .turnover(try reader.field())
        case .auditPlace: self = .auditPlace(try reader.field())
        case .profile, .knownProfile, .cardHistory, .models, .pack, .postingPage, .retention,
            .mention:
            self = .opaque(try reader.field())
        case nil where OpaqueRow.holds(row.key.kind): self = .opaque(try reader.field())
        case nil:
            switch RecordKind(rawValue: row.key.kind.rawValue) {
            case .method: self = .method(try reader.field())
            case .balance, nil: throw .invalid(what: "aggregate kind", offset: 0)
            case .some: self = .record(try reader.field())
            }
        }
        try reader.finish()
    }
}

extension PaymentIndexEntry {
    fileprivate init(from reader: inout ByteReader) throws(Primitives.DecodingError) {
        self.init(
            payment: try reader.field(), number: try reader.readInteger(Int.self),
            created: try reader.field(),
            owner: reader.remainingCount > 0 ? try reader.field(String.self) : "")
    }
}

/// The owner column of a merchant's objects in one mode, or of those of one customer.
package func objectOwner(
    _ merchant: MerchantID, isLive: Bool, of customer: CustomerID? = nil
) -> String {
    let owner = merchant.stem.text(prefix: "acct_", suffix: isLive ? ":live" : ":test")
    return customer.map { "\(owner):\($0)" } ?? owner
}

/// The owner column of all accounts of a shard.
package let accountOwner = "accounts"

extension RecordList {
    /// The owner column of its rows.
    func column(for owner: MerchantMode) -> String {
        switch self {
        case .all(.account): accountOwner
        case .all: owner.listText
        case .methods(let customer): objectOwner(owner.merchant, isLive: owner.isLive, of: customer)
        }
    }
}

extension AggregateName {
    /// `MerchantMode.text`.
    mutating func appendInterpolation(_ owner: MerchantMode) {
        appendInterpolation(owner.merchant.stem)
        appendLiteral(owner.isLive ? ":live" : ":test")
    }
}
