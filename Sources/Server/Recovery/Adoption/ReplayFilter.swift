import Clearing
package import Gateway
import Links
import Payments
import Primitives
import Records
import StateStore
package import Topology

/// Selects the facts of a later log that a restored shard replays: those of its merchants, without
/// the kinds that a restore undoes or loses.
package struct ReplayFilter: Sendable {
    private let slots: SlotRange
    /// Whether the log is an ancestor's, whose rows a split would have divided.
    private let isInherited: Bool

    package init(slots: SlotRange, isInherited: Bool) {
        (self.slots, self.isInherited) = (slots, isInherited)
    }

    /// Whether the fact shows that an ancestor has given the slots away.
    func isHandover(_ event: ShardEvent) -> Bool {
        switch event {
        case .split(.fenced(let holding, _)): !holding.slots.contains(slots.first)
        // The restored moment lies between the fence and the child's opening.
        case .split(.purged(let rows, _)):
            rows.contains { row in
                IdentifierStem(beginning: row.key(in: GroupID(0)).id).map(holds) == true
                    && row.key(in: GroupID(0)).kind.policy.split == .followsMerchant
            }
        default: false
        }
    }

    /// Keeps the order, by which the marks of an entry are found.
    package func facts(of entry: ShardEntry) -> [ShardEvent] { entry.events.flatMap(facts) }

    private func holds(_ stem: IdentifierStem) -> Bool { slots.contains(stem.slot) }

    private func facts(of event: ShardEvent) -> [ShardEvent] {
        func keep(if isOwn: Bool) -> [ShardEvent] { isOwn ? [event] : [] }
        switch event {
        case .payment(let scope, _, _): return keep(if: holds(scope.merchant.stem))
        case .methodCreated(let method): return keep(if: holds(method.merchant.stem))
        // A retry has to make such a change again.
        case .keyCompleted(_, .record(let record), _) where !record.isReplayed: return []
        case .keyClaimed(let key, _), .keyCompleted(let key, _, _):
            return keep(if: holds(key.merchant.stem))
        case .recordChanged(let record, let type?) where !record.isReplayed:
            return holds(record.merchant.stem) ? [.recordTold(record, type)] : []
        case .recordChanged(let record, _), .recordCarried(let record):
            return keep(if: holds(record.merchant.stem) && record.isReplayed)
        case .recordTold(let record, _): return keep(if: holds(record.merchant.stem))
        case .balanceAvailable(let balance): return keep(if: holds(balance.owner.merchant.stem))
        case .delivered(let progress):
            return [.delivered(progress.filter { holds($0.endpoint.stem) })]
        case .cardsResealed(let cards):
            return [.cardsResealed(cards.filter { holds($0.method.stem) })]
        case .stored(let rows): return [.stored(rows.compactMap(own))]
        case .opaque(let rows):
            return rows.filter { $0.kind.policy.restore == .carried }.compactMap { row in
                let kept = own(.opaque(row), RetentionRows.fate(of: row))
                return if case .opaque(let row)? = kept { .opaque([row]) } else { nil }
            }
        case .backup(.restoration), .backup(.replay): return []
        case .backup(let row):
            // The rows that stay in a split describe the original's own archive.
            guard case let fate = RowFate(row), fate != .stays else { return [] }
            return keep(if: own(.backup(row), fate) != nil)
        case .postings(let fact): return keep(if: fact.isReplayed)
        // Other shards' rows are absent here.
        case .erased, .removed: return [event]
        case .eventsKept, .testClock, .countsInTotals, .allChangesTold, .answersByVersion,
            .dueOwnersNamed, .idRangesSkipped:
            return [event]
        // An earlier copy's replay is read from the log that it came from.
        case .replayed, .split, .clockCorrected, .auditPlaced, .changesKept: return []
        // The rows of the index are not replayed, so the copy completes it by itself.
        case .mentions: return []
        }
    }

    private func own(_ row: MoneyRow) -> MoneyRow? {
        guard case .money(let kept)? = own(.money(row), RowFate(row)) else { return nil }
        guard case .break(var found) = kept, let booking = found.booking,
            !holds(booking.adjustment.stem)
        else { return kept }
        // The archive of the adjustment's shard may end earlier, and it enters a booking once.
        found.booking?.isDue = true
        return .break(found)
    }

    private func own(_ row: GatewayAggregate, _ fate: RowFate) -> GatewayAggregate? {
        switch fate {
        case .follows(let slot): slots.contains(slot) ? row : nil
        case .shared(let inherited): isInherited ? inherited : row
        case .stays, .followsOwner: isInherited ? nil : row
        }
    }
}

extension MerchantRecord {
    fileprivate var isReplayed: Bool { kind.policy.restore == .replayed || outlivesRestore }
}
