import Archive
package import Cluster
package import Gateway
import Lifecycle
import Primitives
import StateStore
package import Topology

/// A shard in a store that no node has open. It splits by the same facts as a running one. Every
/// call blocks.
package struct RebuiltShard {
    package let replay: Replay<GatewayMachine>
    private let foundingCount: Int
    private var group: GroupID { replay.group }

    /// Later than the marks of any leader's copy.
    private static let firstMark = CopyMark(term: .max, number: 0)

    package init(_ replay: Replay<GatewayMachine>, foundingCount: Int) {
        self.replay = replay
        self.foundingCount = foundingCount
    }

    private func facts() throws -> ShardFacts {
        if case .shard(let facts)? = try replay.fetch(.shard(group)) { facts } else { ShardFacts() }
    }

    /// Nil for a child that is not open.
    package func holding() throws -> Holding? {
        try facts().holding(of: group, foundingCount: foundingCount)
    }

    private func apply(_ event: SplitEvent) throws {
        try replay.apply(ShardEntry(stamp: facts().stamp, events: [.split(event)]).encoded)
    }

    /// Removes the rows of an unfinished copy.
    package func clear() throws {
        try apply(.received(Self.firstMark, .rows([], removed: [])))
        try replay.forEachPage(of: RowCopier.kinds.filter { $0 != .shard }) { keys, _ in
            try apply(.cleared(Self.firstMark, keys.map { RowName($0) }))
        }
    }

    /// Opens the child of this shard's last fence, if the child has all its rows.
    package func open(_ child: RebuiltShard) throws {
        guard try holding()?.handover?.child == child.group, let entry = try facts().openingEntry
        else { return }
        try child.replay.apply(entry.encoded)
    }

    /// Opens a child whose parent is in another jurisdiction, and so has given it no merchant.
    package func openAlone(in slots: SlotMap) throws {
        var holdings: [GroupID: Holding] = [:]
        for split in slots.finished where split.child <= group {
            let before =
                holdings[split.parent] ?? Holding(founding: split.parent, of: foundingCount)
            let after = before?.giving(split.range, to: split.child, at: Self.firstMark)
            holdings[split.parent] = after
            holdings[split.child] = after?.handover.map {
                Holding(slots: $0.slots, stans: $0.stans)
            }
        }
        try clear()
        var facts = try facts()
        facts.tenure = holdings[group].map { .serving($0) }
        try apply(.opened(Self.firstMark, facts: MovedRow(.shard(group), .shard(facts))))
    }

    /// Makes a split that this state is too old to have.
    ///
    /// - Parameter child: nil where it has its rows from elsewhere, or no replica here.
    /// - Returns: whether the range had merchants.
    package func make(_ split: ShardSplit, filling child: RebuiltShard?) throws -> Bool {
        try purge()
        try child?.clear()
        var (copier, mark) = (RowCopier(to: split.child, slots: split.range), Self.firstMark)
        func give(_ batch: CopyBatch) throws {
            mark.number += 1
            try child?.apply(.received(mark, batch))
        }
        try replay.forEachPage(of: RowCopier.kinds) { try copier.batches(of: $0, $1).forEach(give) }
        try give(copier.lastBatch)
        guard let holding = try holding(), let fence = copier.fence(of: holding, at: mark) else {
            throw ArchiveError("shard \(group.rawValue) does not have the slots \(split.range)")
        }
        try apply(fence)
        try child.map(open)
        try purge()
        return copier.hasMerchants
    }

    private func purge() throws {
        guard let handover = try holding()?.handover else { return }
        var copier = RowCopier(to: handover.child, slots: handover.slots)
        try replay.forEachPage(of: RowCopier.kinds) { keys, found in
            copier.noteOwners(in: keys)
            let moved = keys.filter { key in
                found[key].map { copier.moves(RowFate(key, $0)) } == true
            }
            try apply(.purged(moved.map { RowName($0) }, isLast: false))
        }
        try apply(.purged([], isLast: true))
    }
}
