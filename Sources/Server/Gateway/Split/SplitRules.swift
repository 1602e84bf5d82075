import Cluster
import Links
import Payments
import Primitives
import Records
import StateStore
import Topology

/// The meaning of a split's facts, and the fence, on every replica.
enum SplitRules {
    typealias Table = GatewayMachine.Table

    /// The row in which a child gathers the pieces of a large one.
    private static func gathered(_ bytes: [UInt8] = []) -> OpaqueRow {
        OpaqueRow(kind: .pack, id: "split", created: 0, bytes: bytes)
    }

    /// The aggregates that `evolve` reads.
    static func keys(of event: SplitEvent, in group: GroupID) -> [AggregateKey] {
        switch event {
        case .received(_, .piece): [gathered().key(in: group)]
        case .purged(let rows, _): rows.map { $0.key(in: group) }.filter { $0.kind == .attempt }
        case .received(_, .rows), .cleared, .opened, .fenced: []
        }
    }

    static func evolve(
        _ event: SplitEvent, _ group: GroupID, _ table: inout Table, _ facts: inout ShardFacts
    ) {
        switch event {
        case .received(let mark, let batch):
            guard facts.tenure?.holding == nil else { return }
            if case .receiving(let last)? = facts.tenure, mark <= last { return }
            if take(batch, group, &table) { facts.tenure = .receiving(mark) }
        case .cleared(let mark, let rows):
            guard facts.tenure == .receiving(mark) else { return }
            for row in rows { table.remove(row.key(in: group)) }
        case .opened(let mark, let row):
            guard facts.tenure == .receiving(mark), case .shard(var inherited) = row.aggregate
            else { return }
            inherited.stamp = max(inherited.stamp, facts.stamp)
            facts = inherited
            table.remove(gathered().key(in: group))
        case .fenced(let holding, let books):
            facts.tenure = .serving(holding)
            for row in books { table.set(row.key(in: group), row.aggregate) }
        case .purged(let rows, let isLast):
            guard var holding = facts.tenure?.holding else { return }
            for key in rows.map({ $0.key(in: group) }) {
                // A STAN or a host's reference may have come to name a payment that stays.
                if key.kind == .attempt, let found = table[key], holding.has(key, found) {
                    continue
                }
                table.remove(key)
            }
            if isLast { holding.handover = nil }
            facts.tenure = .serving(holding)
        }
    }

    /// False for pieces that make no row.
    private static func take(_ batch: CopyBatch, _ group: GroupID, _ table: inout Table) -> Bool {
        switch batch {
        case .rows(let rows, let removed):
            for row in removed { table.remove(row.key(in: group)) }
            for row in rows { table.set(row.key(in: group), row.aggregate) }
        case .piece(var bytes, let isFirst, let isLast):
            let key = gathered().key(in: group)
            if !isFirst, case .opaque(let earlier)? = table[key] { bytes = earlier.bytes + bytes }
            if isLast {
                guard let row = try? MovedRow(encoded: bytes) else { return false }
                table.set(row.key(in: group), row.aggregate)
            } else {
                table.set(key, .opaque(gathered(bytes)))
            }
        }
        return true
    }

    /// The fence: whether a fact is about no slot, or about one that the shard serves.
    static func admits(_ event: ShardEvent, under tenure: Tenure) -> Bool {
        let slots = tenure.holding?.slots
        func serves(_ slot: Slot?) -> Bool { slot.map { slots?.contains($0) == true } ?? true }
        switch event {
        case .payment(let scope, _, _): return serves(scope.merchant.stem.slot)
        case .methodCreated(let method): return serves(method.merchant.stem.slot)
        case .keyClaimed(let key, _), .keyCompleted(let key, _, _):
            return serves(key.merchant.stem.slot)
        case .recordChanged(let record, _), .recordCarried(let record), .recordTold(let record, _):
            return serves(record.merchant.stem.slot)
        case .delivered(let progress): return progress.allSatisfy { serves($0.endpoint.stem.slot) }
        case .cardsResealed(let cards): return cards.allSatisfy { serves($0.method.stem.slot) }
        case .balanceAvailable(let balance): return serves(balance.owner.merchant.stem.slot)
        case .stored(let rows): return slots != nil && rows.allSatisfy { serves(RowFate($0).slot) }
        case .replayed(let entries):
            return entries.allSatisfy { $0.events.allSatisfy { admits($0, under: tenure) } }
        case .erased, .removed, .opaque, .auditPlaced, .mentions: return slots != nil
        case .clockCorrected, .eventsKept, .testClock, .backup, .idRangesSkipped, .countsInTotals,
            .allChangesTold, .dueOwnersNamed, .answersByVersion, .changesKept, .postings, .split:
            return true
        }
    }
}

extension Holding {
    /// False for a row that waits for its purge.
    func has(_ key: AggregateKey, _ aggregate: GatewayAggregate) -> Bool {
        RowFate(key, aggregate).slot.map { slots.contains($0) } ?? true
    }
}

extension ShardFacts {
    /// The entry that opens the child of a fenced parent. The child continues the sequence of
    /// traces, by which a payment tells its messages apart, the era and the test clock.
    package var openingEntry: ShardEntry? {
        opening.map { ShardEntry(stamp: stamp, events: [.split($0)]) }
    }

    package var opening: SplitEvent? {
        guard let handover = tenure?.holding?.handover else { return nil }
        var facts = self
        facts.tenure = .serving(Holding(slots: handover.slots, stans: handover.stans))
        return .opened(handover.mark, facts: MovedRow(.shard(handover.child), .shard(facts)))
    }
}
