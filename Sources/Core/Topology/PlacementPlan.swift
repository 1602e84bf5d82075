public import Primitives

// Decides which groups move. A move costs a copy of a shard, so it needs a reason:
//
//   reason                                    starts
//   ----------------------------------------  ---------------------------------------------------
//   a node is leaving, or a target is lost    at once
//   a node is dead (Healing.swift)            while few copies run; the weakest group first
//   a release (Releases/Release.swift)        while few others are moving; a move turns at once
//   too few replicas, or a better spread      while few others are moving

/// The intended number of replicas of the groups of one rule.
struct ReplicaCount {
    /// Among the nodes that stay.
    let staying: Int
    /// Among those of them that are not dead.
    let living: Int

    init(_ rule: PlacementRule, in topology: Topology, wanted: Int) {
        func count(_ nodes: [NodeRecord]) -> Int {
            rule.replicaCount(among: nodes.filter { $0.standing != .leaving }, wanted: wanted)
        }
        staying = count(topology.nodes)
        living = topology.dead.isEmpty ? staying : count(topology.livingNodes)
    }

    /// Dead nodes neither add replicas to a group nor take any away.
    func of(present: Int) -> Int { max(min(living, staying), min(present, staying)) }
}

extension Topology {
    /// The next change of the placement, or the nodes that may depart; nil when there is none.
    ///
    /// - Parameters:
    /// - reachable: nodes that are probably up. A hint: no others get new replicas.
    /// - present: nodes that certainly run, and have their data folder; nil for all reachable ones.
    ///   A link shard begins on these only: a founder that was admitted, and lost its power before
    ///   it had written that down, would leave the group without a log for ever.
    /// - lost: nodes that have been down for longer than a restart: replicas that were moving to
    ///   one go elsewhere. A replica that has arrived stays, as its node may return with it.
    /// - overdue: nodes that have been down for `GrowthPolicy.replaceAfter`.
    /// - drained: nodes that have answered their last request: only they depart. Nil for all.
    public func nextStep(
        reachable: Set<MemberID>, present: Set<MemberID>? = nil, lost: Set<MemberID> = [],
        overdue: Set<MemberID> = [], drained: Set<MemberID>? = nil
    ) -> TopologyEvent? {
        guard isFounded else { return nil }
        if let gone = nodes.first(where: { drained?.contains($0.id) != false && isDeparting($0.id) }
        ) {
            return .departed(gone.id)
        }
        let present = present ?? reachable
        if let dead = nextDead(present: present, overdue: overdue) { return .judged(dead: dead) }
        if let new = withoutStandby.newLinkShards(present) { return .extended(new) }
        var plan = PlacementPlan(self, reachable: reachable.subtracting(dead), lost: lost)
        return plan.event()
    }

    /// Whether a node is being removed, and no group needs it any more.
    public func isDeparting(_ id: MemberID) -> Bool {
        self[id]?.standing == .leaving && !holdsReplicas(id)
    }

    /// Link shards for regions that have none, once a majority of each is there to begin it.
    private func newLinkShards(_ present: Set<MemberID>) -> [LinkShard]? {
        let regions = regionsWithoutLinkShard
        guard !regions.isEmpty else { return nil }
        var places = Placement(nodes: nodes, shards: linkShards.map(\.place), beside: shards)
        var new: [LinkShard] = []
        for region in regions where linkShards.count + new.count < LinkShard.countMax {
            let rule = PlacementRule(jurisdiction: region.jurisdiction, home: region.name)
            let able = nodes.filter { $0.standing == .active }
            let count = rule.replicaCount(among: able, wanted: replicaCount)
            let founders = places.add(count: count, rule, admits: { present.contains($0) })
            let lost = founders.count { !present.contains($0) }
            guard !founders.isEmpty, lost <= PlacementRule.lostCountMax(of: founders.count)
            else { continue }
            new.append(
                LinkShard(
                    region: region.name, jurisdiction: region.jurisdiction, founders: founders))
        }
        return new.isEmpty ? nil : new
    }
}

/// The moves of one step.
private struct PlacementPlan {
    /// With the standby nodes of a release as leaving.
    private let topology: Topology
    private let standby: Set<MemberID>
    private let canary: CanaryPlacement?
    private let reachable: Set<MemberID>
    private let lost: Set<MemberID>
    private let leaving: Set<MemberID>
    /// The dead nodes whose replicas may be rebuilt now.
    private let replaceable: Set<MemberID>
    /// Of merchants' shards, and of link shards.
    private var places: [Placement]
    private var moves: [GroupID: [MemberID]] = [:]
    /// The groups that are moving.
    private var openCount = 0
    /// Those of them that have a majority up, and so make progress; and the same by node.
    private var copyCount = 0
    private var copyCounts: [MemberID: Int] = [:]

    /// The groups that are copied at a time to or from one node, and in a small cluster. Each copy
    /// is read from a leader's disk.
    private static let copyCountMax = 4
    /// A large cluster makes one copy at a time for so many nodes.
    private static let nodesPerCopy = 4

    init(_ whole: Topology, reachable: Set<MemberID>, lost: Set<MemberID>) {
        let topology = whole.withoutStandby
        standby = Set(whole.nodes.filter { $0.standing != .leaving }.map(\.id))
            .filter(whole.isStandby)
        canary = whole.release?.canary.map { _ in CanaryPlacement(whole, present: reachable) }
        self.topology = topology
        self.reachable = reachable
        replaceable = topology.mayHeal(up: reachable) ? Set(topology.dead) : []
        self.lost = lost.union(replaceable)
        leaving = Set(topology.nodes.filter { $0.standing == .leaving }.map(\.id))
        let (shards, links) = (topology.shards, topology.linkShards.map(\.place))
        places = [
            Placement(nodes: topology.nodes, shards: shards, beside: links),
            Placement(nodes: topology.nodes, shards: links, beside: shards),
        ]
        for shard in shards + links where !shard.isSettled { noteOpen(shard.replicas) }
    }

    private var openCountMax: Int { max(Self.copyCountMax, reachable.count / Self.nodesPerCopy) }

    private mutating func noteOpen(_ replicas: [MemberID]) {
        openCount += 1
        guard margin(of: replicas) > 0 else { return }
        copyCount += 1
        for member in replicas { copyCounts[member, default: 0] += 1 }
    }

    private func hasRoom(for replicas: [MemberID]) -> Bool {
        replicas.allSatisfy { copyCounts[$0] ?? 0 < Self.copyCountMax }
    }

    /// The replicas that are up, less those that are down: positive with a majority.
    private func margin(of replicas: [MemberID]) -> Int {
        2 * replicas.count(where: reachable.contains) - replicas.count
    }

    private func kind(of group: GroupID) -> Int { topology.shardNumber(group) == nil ? 1 : 0 }

    private mutating func move(_ group: GroupID, _ shard: ShardPlacement, to next: [MemberID]) {
        places[kind(of: group)].move(shard.replicas, to: next)
        moves[group] = next
        if shard.isSettled { noteOpen(next) }
    }

    mutating func event() -> TopologyEvent? {
        rebuild()
        var counts: [PlacementRule: ReplicaCount] = [:]
        for group in topology.shardGroups where moves[group] == nil {
            guard let shard = topology.placement(of: group), let rule = topology.rule(of: group)
            else { continue }
            let count =
                counts[rule] ?? ReplicaCount(rule, in: topology, wanted: topology.replicaCount)
            counts[rule] = count
            // A split begins anew under another leader.
            let isFree = openCount < openCountMax && !topology.isSplitting(group)
            if let next = canaryReplicas(of: group, shard) {
                guard next != shard.replicas, shard.isSettled, isFree else { continue }
                if hasRoom(for: next) { move(group, shard, to: next) }
            } else if let next = needed(shard, rule, count, places[kind(of: group)]) {
                let mayWait = shard.isSettled && shard.replicas.allSatisfy(standby.contains)
                if !mayWait || isFree && hasRoom(for: next) { move(group, shard, to: next) }
            } else if isFree, let next = improved(shard, rule, count, places[kind(of: group)]),
                hasRoom(for: next)
            {
                move(group, shard, to: next)
            }
        }
        let voters = nextVoters()
        guard !moves.isEmpty || voters != nil else { return nil }
        let sorted = moves.sorted { $0.key < $1.key }
        return .placed(sorted.map { ShardMove(group: $0.key, replicas: $0.value) }, meta: voters)
    }

    /// Nil for a shard outside the canary, and while one of its nodes is to be replaced.
    private func canaryReplicas(of group: GroupID, _ shard: ShardPlacement) -> [MemberID]? {
        guard let leader = topology.release?.canary?.leaders[group], reachable.contains(leader),
            !shard.replicas.contains(where: {
                replaceable.contains($0) || leaving.contains($0) && !standby.contains($0)
            })
        else { return nil }
        return canary?.replicas(of: group, ledBy: leader)
    }

    private func nextVoters() -> [MemberID]? {
        // The meta group goes to green last, so that blue can still decide to turn back.
        if topology.release?.serving == .green, topology.pendingReleaseCount > 1,
            topology.meta.replicas.allSatisfy(standby.contains)
        {
            return nil
        }
        let (meta, places) = (topology.meta, Placement(nodes: topology.nodes, shards: []))
        let count = ReplicaCount(.anywhere, in: topology, wanted: Topology.metaReplicaCount)
        // Without nodes for five voters, three do for a cluster whose shards have no more.
        if needsRebuild(meta), count.living < meta.replicas.count,
            count.living >= max(3, topology.replicaCount)
        {
            return resized(meta, to: count.living, .anywhere, places)
        }
        return needed(meta, .anywhere, count, places)
            ?? (needsRebuild(meta)
                ? replace(replaceable, in: meta.replicas, .anywhere, places) : nil)
            ?? improved(meta, .anywhere, count, places)
    }

    /// Without a majority a group cannot change its members, and waits for its nodes.
    private func needsRebuild(_ shard: ShardPlacement) -> Bool {
        shard.isSettled && shard.replicas.contains(where: replaceable.contains)
            && !shard.replicas.contains(where: leaving.contains) && margin(of: shard.replicas) > 0
    }

    private mutating func rebuild() {
        guard !replaceable.isEmpty else { return }
        // Link shards first among equals: they are small, and a whole region pays through each.
        let weakened = topology.shardGroups.compactMap { group in
            topology.placement(of: group).flatMap {
                needsRebuild($0) ? (margin(of: $0.replicas), -kind(of: group), group) : nil
            }
        }
        for (_, _, group) in weakened.sorted(by: <) where copyCount < openCountMax {
            guard let shard = topology.placement(of: group), let rule = topology.rule(of: group),
                let next = replace(replaceable, in: shard.replicas, rule, places[kind(of: group)]),
                hasRoom(for: next)
            else { continue }
            move(group, shard, to: next)
        }
    }

    /// The move that cannot wait.
    private func needed(
        _ shard: ShardPlacement, _ rule: PlacementRule, _ counts: ReplicaCount, _ places: Placement
    ) -> [MemberID]? {
        let count = counts.of(present: shard.replicas.count)
        guard shard.replicas.contains(where: leaving.contains) || shard.replicas.count > count
        else {
            return shard.isSettled ? nil : replace(lost, in: shard.replicas, rule, places)
        }
        // A leaving node waits for no dead one to take its place, unless one replica would be left.
        return resized(shard, to: count, rule, places)
            ?? (counts.living > 1
                ? resized(shard, to: min(count, counts.living), rule, places) : nil)
    }

    /// The move that can wait.
    private func improved(
        _ shard: ShardPlacement, _ rule: PlacementRule, _ counts: ReplicaCount, _ places: Placement
    ) -> [MemberID]? {
        let count = counts.of(present: shard.replicas.count)
        guard shard.isSettled, shard.replicas.count <= count,
            !shard.replicas.contains(where: leaving.contains), margin(of: shard.replicas) > 0
        else { return nil }
        if shard.replicas.count < count { return resized(shard, to: count, rule, places) }
        guard topology.isOn(.rebalancing) else { return nil }
        return places.improve(shard.replicas, rule, admits: reachable.contains)
    }

    private func resized(
        _ shard: ShardPlacement, to count: Int, _ rule: PlacementRule, _ places: Placement
    ) -> [MemberID]? {
        let chosen = places.choose(
            from: shard.replicas, count: count, rule, admits: reachable.contains)
        return chosen.count == count && chosen != shard.replicas ? chosen : nil
    }

    /// Other replicas in place of those on `gone` nodes, as far as there are nodes for them.
    private func replace(
        _ gone: Set<MemberID>, in replicas: [MemberID], _ rule: PlacementRule, _ places: Placement
    ) -> [MemberID]? {
        let left = replicas.filter { !gone.contains($0) }
        guard left.count < replicas.count else { return nil }
        let chosen = places.choose(from: left, count: replicas.count, rule) {
            reachable.contains($0) && !gone.contains($0)
        }
        guard chosen.count > left.count else { return nil }
        return (chosen + replicas.filter(gone.contains).prefix(replicas.count - chosen.count))
            .sorted()
    }
}
