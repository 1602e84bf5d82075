package import Payments
package import Records
package import StateStore

// The state store knows a kind by its number. All numbers are in `RecordKind.swift`.

extension AggregateKind {
    package init(_ kind: RecordKind) { self.init(rawValue: kind.rawValue) }
    private init(row kind: RowKind) { self.init(rawValue: kind.rawValue) }

    /// All kinds with rows: first the records, in the order of the table.
    package static let all: [AggregateKind] =
        (RecordKind.allCases.filter { $0 != .balance }.map(\.rawValue)
        + RowKind.allCases.map(\.rawValue) + RowKind.reservedForModels).map { Self(rawValue: $0) }

    /// The kinds whose rows have balance transactions.
    package static let transactionSources: [AggregateKind] = [.payment, .payout, Self(.adjustment)]

    /// The only other numbers that a shard decodes are those reserved for models.
    package var policy: KindPolicy {
        RowKind(rawValue: rawValue)?.policy ?? RecordKind(rawValue: rawValue)?.policy
            ?? RowKind.models.policy
    }

    package static let payment = Self(row: .payment)
    package static let idempotency = Self(row: .idempotency)
    package static let books = Self(row: .books)
    package static let shard = Self(row: .shard)
    static let mintedIdempotency = Self(row: .mintedIdempotency)
    package static let attempt = Self(row: .attempt)
    static let due = Self(row: .due)
    package static let feed = Self(row: .feed)
    static let feedPage = Self(row: .feedPage)
    static let eventCopy = Self(row: .eventCopy)
    static let delivery = Self(row: .delivery)
    package static let refundPlace = Self(row: .refundPlace)
    package static let customerPayment = Self(row: .customerPayment)
    static let setupDue = Self(row: .setupDue)
    package static let transaction = Self(row: .transaction)
    package static let share = Self(row: .share)
    package static let purse = Self(row: .purse)
    package static let cursor = Self(row: .cursor)
    package static let progress = Self(row: .progress)
    package static let clearingBreak = Self(row: .clearingBreak)
    static let piece = Self(row: .piece)
    package static let submission = Self(row: .submission)
    static let fileDue = Self(row: .fileDue)
    package static let disputePlace = Self(row: .disputePlace)
    package static let warningPlace = Self(row: .warningPlace)
    package static let backup = Self(row: .backup)
    static let changes = Self(row: .changes)
    static let postings = Self(row: .postings)
    static let postingPage = Self(row: .postingPage)
    static let changePage = Self(row: .changePage)
    static let sessionDue = Self(row: .sessionDue)
    package static let totals = Self(row: .totals)
    package static let turnover = Self(row: .turnover)
    package static let auditPlace = Self(row: .auditPlace)
    package static let profile = Self(row: .profile)
    package static let knownProfile = Self(row: .knownProfile)
    static let cardHistory = Self(row: .cardHistory)
    package static let reviewPlace = Self(row: .reviewPlace)
    package static let models = Self(row: .models)
    package static let pack = Self(row: .pack)
    static let retention = Self(row: .retention)
    package static let mention = Self(row: .mention)

    // The records whose rows a feature searches by itself.
    package static let customer = Self(RecordKind.customer)
    package static let method = Self(RecordKind.method)
    package static let session = Self(RecordKind.session)
    package static let setupIntent = Self(RecordKind.setupIntent)
    package static let file = Self(RecordKind.file)
    package static let account = Self(RecordKind.account)
    package static let endpoint = Self(RecordKind.endpoint)
    package static let payout = Self(RecordKind.payout)
    static let plan = Self(RecordKind.plan)
    package static let paymentLink = Self(RecordKind.paymentLink)
    static let teamMember = Self(RecordKind.teamMember)
}
