import Cluster
import Environment
package import Links
package import Primitives
package import Topology

/// The merchants' shards by number, as this node reaches them. A split adds one. Loop only.
//
// Proof of `Sendable`: it is filled before the loop runs, and then used by actors of that loop.
package final class ShardDirectory: RandomAccessCollection, @unchecked Sendable {
    private let node: ClusterNode
    package let cards: any CardOpener
    package let work = WorkGuard()
    private var shards: [MerchantShard] = []
    /// A hint for routing: a shard's own rows decide which slots it serves.
    package private(set) var slots: SlotMap
    /// The splits in progress whose child may get a request before the map names it.
    private var handovers: [ShardSplit] = []
    /// The shards that have slots in the map, by rising number.
    package private(set) var routed: [MerchantShard] = []
    /// Counts changes of the topology, and of any shard's leader or standing here.
    private(set) var changeCount = 0
    /// The shard of each of the last changes, back to one of the topology at most.
    private var recent: [GroupID] = []
    /// Up to so many shards, and after more changes, all shards are visited.
    private static let recentCountMax = 128

    /// The first shards are watched also while they are idle: they stand for the cluster in its
    /// readiness and its archive. Any further shard costs work only when it changes.
    static let watchedCount = 16

    init(_ node: ClusterNode, cards: any CardOpener) {
        self.node = node
        self.cards = cards
        slots = SlotMap(founding: node.seat.founding.shards.count)
    }

    package var startIndex: Int { 0 }
    package var endIndex: Int { shards.count }
    package subscript(number: Int) -> MerchantShard { shards[number] }

    /// Nil before this node has heard of it.
    package func shard(_ group: GroupID) -> MerchantShard? {
        Int(group.rawValue) < count ? shards[Int(group.rawValue)] : nil
    }

    package func shard(of slot: Slot) -> MerchantShard {
        shards[Int(slots.group(of: slot).rawValue)]
    }

    /// The shard for a retry. During a split parent and child take turns, so that a meta group
    /// without a quorum holds up no request.
    func shard(of slot: Slot, after tried: MerchantShard) -> MerchantShard {
        let split = handovers.first { $0.parent == tried.group && $0.range.contains(slot) }
        return split.flatMap { shard($0.child) } ?? shard(of: slot)
    }

    func append(_ shard: MerchantShard) {
        precondition(Int(shard.group.rawValue) == count, "\(shard.group) follows \(count) shards")
        shards.append(shard)
        if count <= node.seat.founding.shards.count { routed.append(shard) }
    }

    /// - Precondition: all its shards were appended.
    func adopt(_ topology: Topology) {
        if topology.slots != slots {
            slots = topology.slots
            routed = shards.filter { slots.range(of: $0.group) != nil }
        }
        // Requests carry sealed cards, which stay in their jurisdiction.
        handovers = topology.splits.filter { !topology.changesJurisdiction($0) }
        (changeCount, recent) = (changeCount + 1, [])
    }

    func noteChange(of group: GroupID) {
        changeCount += 1
        if recent.count == 2 * Self.recentCountMax { recent.removeFirst(Self.recentCountMax) }
        recent.append(group)
    }

    /// The routed shards that have changed since a count, by number; nil where any may have.
    func changed(since earlier: Int) -> [MerchantShard]? {
        if earlier == changeCount { return [] }
        guard count > Self.recentCountMax, changeCount - earlier <= recent.count else { return nil }
        return Set(recent.suffix(changeCount - earlier)).sorted()
            .filter { slots.range(of: $0) != nil }.compactMap { shard($0) }
    }
}

extension SlotMap {
    /// A shard and all that descend from it, ascending: its payments may be in any of them.
    package func family(of group: GroupID) -> [GroupID] {
        guard range(of: group) != nil,
            let first = origin(of: group)?.range
                ?? Holding(founding: group, of: foundingCount)?.slots
        else { return [] }
        var (family, next) = ([GroupID](), Optional(first.first))
        while let slot = next, first.contains(slot) {
            let member = self.group(of: slot)
            family.append(member)
            next = range(of: member).flatMap { Slot($0.numbers.upperBound) }
        }
        return family.sorted()
    }
}
