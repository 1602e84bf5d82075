import Cluster
public import Payments
public import Primitives
import Records
import StateStore

// The due rows: an index of payments and records by the time at which their timers fire. They are
// replicated and stored with their objects, so a new leader finds those that are overdue.
//
//   row kind    object                  bytes
//   due         a payment               stem, time
//   setupDue    a setup intent          stem, time; with `dueRows` also kind and owner
//   fileDue     a file or a report run  the same
//   sessionDue  any other record        the same; a row without a kind is a session's
//
// A record's row has the same key in both forms, so the upgrade moves no row.

/// A payment or a record that has a timer.
public struct DueObject: Hashable, Sendable {
    public let stem: IdentifierStem
    /// Nil for a payment.
    public let kind: RecordKind?
    public let hasTestClock: Bool
    /// Nil for a payment, and in rows from before `dueRows`.
    public let owner: MerchantMode?

    /// The owner column of objects that go by the test clock; others have none.
    static let testList = "test"
    static let rowKinds: [AggregateKind] = [.due, .setupDue, .fileDue, .sessionDue]

    public static func payment(_ id: PaymentID, hasTestClock: Bool = false) -> DueObject {
        DueObject(stem: id.stem, kind: nil, hasTestClock: hasTestClock, owner: nil)
    }

    /// A setup intent never goes by the test clock.
    public static func record(
        _ id: RecordID, of owner: MerchantMode, namesOwner: Bool = true
    ) -> DueObject {
        DueObject(
            stem: id.stem, kind: id.kind, hasTestClock: !owner.isLive && id.kind != .setupIntent,
            owner: namesOwner ? owner : nil)
    }

    /// The records that the row may be for: the older form does not tell files from report runs.
    var records: [RecordID] {
        guard let kind else { return [] }
        return (kind == .file && owner == nil ? [.reportRun, kind] : [kind]).map {
            RecordID($0, stem)
        }
    }

    /// A row without an owner is in its merchant's slot, which few merchants share.
    var party: WorkParty {
        owner.map(WorkParty.init) ?? WorkParty("\(stem.slot.rawValue)", isLive: !hasTestClock)
    }

    var rowKind: AggregateKind {
        switch kind {
        case nil: .due
        case .setupIntent: .setupDue
        case .file, .reportRun: .fileDue
        default: .sessionDue
        }
    }

    /// Records of two kinds may have the same stem.
    var rowName: AggregateName {
        guard let kind, rowKind == .sessionDue, kind != .session else { return AggregateName(stem) }
        return "\(stem):\(String(kind.rawValue))"
    }

    func encode(at time: Timestamp?, to writer: inout ByteWriter) {
        writer.fields(stem, time)
        if let kind, let owner { writer.fields(kind.rawValue, owner) }
    }

    static func decode(
        _ row: AggregateRow, from reader: inout ByteReader
    ) throws(DecodingError) -> GatewayAggregate {
        let (stem, time): (IdentifierStem, Timestamp?) = (try reader.field(), try reader.field())
        var owner: MerchantMode?
        var kind: RecordKind? =
            switch row.key.kind {
            case .setupDue: .setupIntent
            case .fileDue: .file
            case .sessionDue: .session
            default: nil
            }
        if kind != nil, reader.remainingCount > 0 {
            kind = RecordKind(rawValue: try reader.readByte())
            guard kind != nil else { throw .invalid(what: "kind of a due row", offset: 0) }
            owner = try reader.field(MerchantMode.self)
        }
        let object = DueObject(
            stem: stem, kind: kind, hasTestClock: row.owner == testList, owner: owner)
        return .due(object, at: time)
    }
}

extension GatewayMachine {
    /// Writes a record's due row, in the entry that changes the record.
    static func schedule(
        _ record: MerchantRecord, after before: MerchantRecord?, _ context: EntryContext,
        _ table: inout Table
    ) {
        let header = record.header
        // Released builds write these rows with every version, and replicas compare their writes.
        let isAlwaysWritten = [.session, .file, .reportRun].contains(record.kind)
        guard isAlwaysWritten || header.due != before?.header.due else { return }
        guard let id = record.id else { preconditionFailure("a \(record.kind) has no stem") }
        let object = DueObject.record(
            id, of: header.owner,
            namesOwner: context.namesDueOwners || !isAlwaysWritten && id.kind != .setupIntent)
        table.set(.due(object, in: context.group), .due(object, at: header.due))
    }
}

extension ShardEvent {
    /// Whether its entry needs `dueOwnersNamed`.
    var maySetTimer: Bool {
        switch self {
        case .recordChanged(let record, _), .recordCarried(let record): record.header.due != nil
        case .erased: true
        default: false
        }
    }
}
