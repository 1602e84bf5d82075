package import Cluster
package import Payments
package import Primitives
import Records
import StateStore

// The rows of retention, which the leader writes whole. From version 16 of the cluster on.
//
//   id              contents          in a split            in a restore
//   --------------  ----------------  --------------------  ---------------------
//   policy          RetentionPolicy   both shards have it   the newest is carried
//   sweep           SweepRecord       both shards have it
//   MERCHANT:holds  LegalHolds        follows the merchant  the newest is carried
//   MERCHANT:MODE   CarriedSums       follows the merchant
package enum RetentionRows {
    package static let policyID = "policy"
    fileprivate static let sweepID = "sweep"
    /// The end of their ids, and the owner column of those that are not empty.
    fileprivate static let holds = ":holds"

    package static func row(_ record: SweepRecord) -> OpaqueRow { row(sweepID, record) }
    package static func row(_ sums: CarriedSums, of owner: MerchantMode) -> OpaqueRow {
        row(owner.text, sums)
    }

    package static func row(_ all: LegalHolds, of merchant: MerchantID) -> OpaqueRow {
        var made = row(merchant.stem.text + holds, all)
        if !all.isEmpty { made.owner = holds }
        return made
    }

    package static func row(_ id: String, _ value: some BinaryCodable) -> OpaqueRow {
        OpaqueRow(kind: .retention, id: id, created: 0, bytes: value.encoded)
    }

    /// A hold that is taken for none would let its data go.
    fileprivate static func value<Value: BinaryCodable>(of row: OpaqueRow) -> Value {
        do { return try Value(encoded: row.bytes) } catch {
            preconditionFailure("the retention row \(row.id) cannot be read: \(error)")
        }
    }

    package static func fate(of row: OpaqueRow) -> RowFate {
        if let stem = IdentifierStem(beginning: row.id) { return .follows(stem.slot) }
        guard row.id == sweepID else { return .shared(.opaque(row)) }
        var record: SweepRecord = value(of: row)
        (record.movements, record.counts) = (record.movements.inherited, SweepCounts())
        return .shared(.opaque(Self.row(record)))
    }

    /// Such a row is alone in its fact. A restored shard makes its sums and passes again.
    package static func outlivesRestore(_ row: OpaqueRow) -> Bool {
        row.kind.policy.restore == .carried
            && (row.kind != .retention || row.id == policyID || row.id.hasSuffix(holds))
    }

    /// The rows that `remove` reads: a STAN or a host's reference may name a later payment by now.
    static func aliases(among rows: [RowName], in group: GroupID) -> [AggregateKey] {
        rows.map { $0.key(in: group) }.filter { $0.kind == .attempt && $0.id.hasPrefix("~") }
    }

    static func remove(_ rows: [RowName], _ group: GroupID, _ table: inout GatewayMachine.Table) {
        let keys = rows.map { $0.key(in: group) }
        var removed = Set(keys)
        for key in aliases(among: rows, in: group) {
            guard case .attempt(let place)? = table[key],
                !removed.contains(.payment(place.payment, in: group))
            else { continue }
            removed.remove(key)
        }
        for key in keys where removed.contains(key) { table.remove(key) }
    }
}

extension Replica where Machine == GatewayMachine {
    package func retained<Value: BinaryCodable>(_ id: String) async -> Value? {
        await opaqueRow(.retention, id).map { RetentionRows.value(of: $0) }
    }

    package func sweepRecord() async -> SweepRecord {
        await retained(RetentionRows.sweepID) ?? SweepRecord()
    }

    package func carried(of owner: MerchantMode) async -> CarriedSums {
        await retained(owner.text) ?? CarriedSums()
    }

    package func holds(of merchant: MerchantID) async -> LegalHolds {
        await retained(merchant.stem.text + RetentionRows.holds) ?? LegalHolds()
    }

    package func allHolds() async -> [LegalHold] {
        var (holds, cursor) = ([LegalHold](), ListCursor?.none)
        while true {
            let page = await list(
                AggregateQuery(
                    group: group, kind: .retention, owner: RetentionRows.holds, cursor: cursor,
                    limit: 100))
            guard case .opaque(let last)? = page.last else { return holds }
            for case .opaque(let row) in page {
                holds += (RetentionRows.value(of: row) as LegalHolds).all
            }
            cursor = .after(ListPosition(created: 0, id: last.id))
        }
    }

    /// Whether a legal hold covers one of the objects. That of a payment also covers its cards and
    /// its customer.
    package func isHeld(_ stems: [IdentifierStem], of merchant: MerchantID) async -> Bool {
        let holds = await holds(of: merchant)
        if holds.covers(stems) { return true }
        var used: Set<IdentifierStem> = []
        for id in holds.all.compactMap({ PaymentID($0.subject.id) }) {
            guard let person = await payment(id)?.person else { continue }
            used.formUnion(person.objects)
            if let customer = person.customer { used.insert(customer.stem) }
        }
        return stems.contains(where: used.contains)
    }
}
