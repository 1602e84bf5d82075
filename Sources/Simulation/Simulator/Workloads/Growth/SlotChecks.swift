import Cluster
import Gateway
import Payments
import Primitives
import Records
import StateStore
import Topology

/// Checks the stored rows of all shards: each slot has one shard, which alone has its rows, and
/// each shard's books balance.
struct SlotChecks {
    private let foundingCount: Int
    private let merchants: [(text: [UInt8], slot: Slot)]
    private let map: SlotMap?
    private var ranges: [SlotRange] = []
    private(set) var payments: Set<PaymentID> = []
    /// The stamp of each payment's first entry, by its events. The payment's own date is earlier,
    /// by seconds where it has waited for a link.
    private(set) var committed: [PaymentID: Timestamp] = [:]
    private var found: [String] = []

    /// - Parameter map: the shards have to agree with it; nil for a restored copy.
    init(_ gateway: GatewayWorld, map: SlotMap?) {
        foundingCount = gateway.shardCount
        merchants = gateway.merchants.map { (Array($0.id.stem.text.utf8), $0.id.stem.slot) }
        self.map = map
    }

    mutating func read(_ group: GroupID, in store: StateStore, keysOf node: SimulatedNode) throws {
        let rows = try node.clearRows(of: group, in: store).map {
            ($0, try GatewayAggregate(row: $0))
        }
        var facts = ShardFacts()
        for case (_, .shard(let stored)) in rows { facts = stored }
        let holding = facts.holding(of: group, foundingCount: foundingCount)
        if let slots = holding?.slots { ranges.append(slots) }
        if let map, map.range(of: group) != holding?.slots {
            found.append(
                "P4 \(group) serves \(holding?.slots.description ?? "nothing"), unlike the map")
        }
        // A copy that is restored behind a fence purges once it runs, as a new leader does.
        let unpurged = map == nil ? holding?.handover?.slots : nil
        if holding?.handover?.slots != unpurged {
            found.append("P3 \(group) has not ended its split")
        }
        var (totals, strays) = ([Int64](repeating: 0, count: 2), [String]())
        for (row, aggregate) in rows {
            let slot = slot(of: row, aggregate)
            if let slot, unpurged?.contains(slot) == true { continue }
            // The same as no row: each store removes it in its own time.
            if case .due(_, nil) = aggregate { continue }
            if case .books(let sums, _) = aggregate {
                totals = [totals[0] + sums.total, totals[1] + sums.pendingTotal]
            }
            if case .payment(let recorded) = aggregate { payments.insert(recorded.payment.id) }
            if case .feed(let page) = aggregate {
                for line in try page.lines() {
                    guard case .payment(let id, _, _) = line.subject else { continue }
                    committed[id] = min(committed[id] ?? line.at, line.at)
                }
            }
            if let slot, holding?.slots.contains(slot) != true {
                strays.append("\(row.key.kind.rawValue)/\(row.key.id) of slot \(slot.rawValue)")
            }
        }
        if totals != [0, 0] { found.append("P6 the books of \(group) are off by \(totals)") }
        if !strays.isEmpty {
            found.append("P5 \(group) keeps \(strays.count) rows of others: \(strays.prefix(3))")
        }
    }

    /// By a merchant's id in its columns, which is independent of the split's own rule.
    private func slot(of row: AggregateRow, _ aggregate: GatewayAggregate) -> Slot? {
        // The operators' log and its index are in slot 0.
        if case .auditPlace = aggregate { return nil }
        let words = Array("\(row.owner):\(row.key.id)".utf8).split {
            $0 == UInt8(ascii: ":") || $0 == UInt8(ascii: "_")
        }
        return merchants.first { words.contains($0.text[...]) }?.slot
            ?? RowFate(row.key, aggregate).slot
    }

    func violations(expecting wanted: [Payment]) -> [String] {
        let sorted = ranges.map(\.numbers).sorted { $0.lowerBound < $1.lowerBound }
        let isTiled = [0] + sorted.map(\.upperBound) == sorted.map(\.lowerBound) + [Slot.count]
        return found + (isTiled ? [] : ["P4 the shards serve the slots \(ranges)"])
            + wanted.filter { !payments.contains($0.id) }.map { "P1 no shard stores \($0.id)" }
    }
}
