import Cluster
import Payments
public import Primitives
import Records
package import StateStore
package import Topology

// A shard's log of the changes that the lake needs, from its first export on. A line names two
// versions of an object; their rows are made from the object's own history when they are asked for.

/// A place in the order of a first export: payments by id, then the other kinds.
package struct ExportPlace: Hashable, Comparable, Sendable {
    package enum Kind: UInt8, Sendable {
        case payment, payout, end
        /// From version 20 of the cluster on.
        case adjustment
        /// From version 23 on.
        case subscription, invoice

        fileprivate var rank: UInt8 { self == .end ? .max : rawValue }
    }

    package let kind: Kind
    /// Nil before all objects of the kind.
    package var stem: IdentifierStem?

    package init(kind: Kind, stem: IdentifierStem? = nil) { (self.kind, self.stem) = (kind, stem) }

    package var rowKind: AggregateKind {
        switch kind {
        case .payment: .payment
        case .payout, .end: .payout
        case .adjustment: AggregateKind(.adjustment)
        case .subscription, .invoice: AggregateKind(kind == .invoice ? .invoice : .subscription)
        }
    }

    package func key(in group: GroupID) -> AggregateKey {
        AggregateKey(group: group, kind: rowKind, name: stem.map { AggregateName($0) } ?? "")
    }

    package func lies(in slots: SlotRange) -> Bool { stem.map { slots.contains($0.slot) } ?? false }

    package static func < (left: ExportPlace, right: ExportPlace) -> Bool {
        guard left.kind == right.kind else { return left.kind.rank < right.kind.rank }
        guard let end = right.stem else { return false }
        return left.stem.map { $0 < end } ?? true
    }
}

/// One change of an object. An erasure keeps the version.
package struct ChangeLine: Hashable, Sendable {
    /// Its place in the page.
    package var offset: UInt8 = 0
    package let object: ExportPlace
    /// 0 for an object that had no rows.
    package var before: UInt64
    package let after: UInt64

    /// The first rows of an object in its present state; nil for one without any.
    package init?(_ aggregate: GatewayAggregate?) {
        before = 0
        switch aggregate {
        case .payment(let recorded)?:
            let payment = recorded.payment
            guard !payment.ledger.isEmpty || payment.attempts.contains(where: { $0.isCharge })
            else { return nil }
            (object, after) = (ExportPlace(kind: .payment, stem: payment.id.stem), payment.version)
        case .record(.money(.payout(let payout)))?:
            (object, after) = (
                ExportPlace(kind: .payout, stem: payout.id.stem), PayoutStage(payout).version
            )
        case .record(.money(.adjustment(let adjustment)))? where aggregate?.transactions != []:
            (object, after) = (ExportPlace(kind: .adjustment, stem: adjustment.stem), 1)
        case .record(let record)?:
            guard let stage = BillingStage(record) else { return nil }
            let kind: ExportPlace.Kind = record.kind == .invoice ? .invoice : .subscription
            (object, after) = (ExportPlace(kind: kind, stem: record.stem), stage.version)
        default: return nil
        }
    }

    package init(_ object: ExportPlace, before: UInt64, after: UInt64) {
        (self.object, self.before, self.after) = (object, before, after)
    }
}

/// Consecutive lines of the log: the last page grows, and full ones expire.
public struct ChangePage: Hashable, Sendable {
    /// About 3 KB.
    package static let lineCountMax: UInt64 = 128

    /// The stamp at which the log began, which tells it from that of another cluster.
    package let since: Timestamp
    /// The number behind its last line, counted over the whole log.
    package private(set) var next: UInt64
    private(set) var lastAt: Timestamp
    private var bytes: [UInt8] = []

    init(since: Timestamp, next: UInt64 = 0) {
        (self.since, self.next, lastAt) = (since, next, since)
    }

    mutating func append(_ line: ChangeLine, at stamp: Timestamp) {
        var placed = line
        placed.offset = UInt8(next % Self.lineCountMax)
        bytes.append(encoding: placed)
        (next, lastAt) = (next &+ 1, stamp)
    }

    package var lines: [ChangeLine] {
        var (reader, lines) = (ByteReader(bytes), [ChangeLine]())
        while let line = try? reader.field(ChangeLine.self) { lines.append(line) }
        return lines
    }

    /// The copy for a split's child: the same numbers, and only its own merchants' lines.
    package func keeping(_ slots: SlotRange) -> ChangePage {
        var copy = self
        copy.bytes = lines.filter { $0.object.lies(in: slots) }.flatMap { $0.encoded }
        return copy
    }
}

/// Writes the log on every replica, for entries that end with `changesKept`.
package struct ChangeLog {
    private let group: GroupID
    private let stamp: Timestamp

    init?(_ entry: ShardEntry, in group: GroupID) {
        guard case .changesKept? = entry.events.last else { return nil }
        (self.group, stamp) = (group, entry.stamp)
    }

    package static func head(in group: GroupID) -> AggregateKey {
        AggregateKey(group: group, kind: .changes, id: "head")
    }

    package static func page(with number: UInt64, in group: GroupID) -> AggregateKey {
        AggregateKey(group: group, kind: .changePage, id: "\(number / ChangePage.lineCountMax)")
    }

    /// Whether a fact may change rows of the lake. Those that every sale has are left out.
    static func concerns(_ event: ShardEvent) -> Bool {
        switch event {
        case .payment(let scope, _, let events):
            events.contains {
                switch $0 {
                case .created, .attemptStarted: false
                // At a processor's rate it posts the difference.
                case .settled: scope.settlementCurrency != scope.currency
                default: true
                }
            }
        case .recordChanged(.money(.payout), _), .recordCarried(.money(.payout)), .erased,
            .recordChanged(.money(.adjustment), _), .changesKept:
            true
        case .recordChanged(let record, _), .recordCarried(let record): BillingStage(record) != nil
        default: false
        }
    }

    /// Has `evolve` apply a fact, and adds its lines.
    func record(
        _ event: ShardEvent, in table: inout GatewayMachine.Table,
        evolve: (inout GatewayMachine.Table) -> Void
    ) {
        guard Self.concerns(event) else { return evolve(&table) }
        switch event {
        case .payment(let scope, let base, let events):
            let key = AggregateKey.payment(scope.payment, in: group)
            let old = ChangeLine(table[key])
            evolve(&table)
            guard let object = (old ?? ChangeLine(table[key]))?.object else { return }
            append(
                ChangeLine(object, before: old?.after ?? 0, after: base + UInt64(events.count)),
                &table)
        case .recordChanged(let record, _), .recordCarried(let record):
            let key = AggregateKey.record(record, in: group)
            let before = ChangeLine(table[key])?.after ?? 0
            evolve(&table)
            guard let new = ChangeLine(table[key]), new.after != before else { return }
            append(ChangeLine(new.object, before: before, after: new.after), &table)
        case .erased(let rows):
            evolve(&table)
            for key in rows.map({ $0.key(in: group) }) where key.kind == .payment {
                guard let new = ChangeLine(table[key]) else { continue }
                append(ChangeLine(new.object, before: new.after, after: new.after), &table)
            }
        default:
            let key = Self.head(in: group)
            if case nil = table[key] { table.set(key, .changes(ChangePage(since: stamp))) }
        }
    }

    private func append(_ line: ChangeLine, _ table: inout GatewayMachine.Table) {
        let key = Self.head(in: group)
        var page =
            if case .changes(let page) = table.take(key) { page } else { ChangePage(since: stamp) }
        page.append(line, at: stamp)
        if page.next.isMultiple(of: ChangePage.lineCountMax) {
            table.set(Self.page(with: page.next &- 1, in: group), .changes(page))
            page = ChangePage(since: page.since, next: page.next)
        }
        table.set(key, .changes(page))
    }

    static func exists(in group: GroupID, _ table: GatewayMachine.Table) -> Bool {
        table.knows(head(in: group)) && table[head(in: group)] != nil
    }
}

extension ExportPlace: BinaryCodable {
    package func encode(to writer: inout ByteWriter) { writer.fields(kind.rawValue, stem) }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        kind = try reader.readEnum()
        stem = try reader.field()
    }
}

extension ChangeLine: BinaryCodable {
    package func encode(to writer: inout ByteWriter) {
        writer.fields(offset, object, before, after)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        offset = try reader.field()
        object = try reader.field()
        before = try reader.field()
        after = try reader.field()
    }
}

extension ChangePage: BinaryCodable {
    public func encode(to writer: inout ByteWriter) { writer.fields(since, next, lastAt, bytes) }

    public init(from reader: inout ByteReader) throws(DecodingError) {
        since = try reader.field()
        next = try reader.field()
        lastAt = try reader.field()
        bytes = try reader.field()
    }
}
