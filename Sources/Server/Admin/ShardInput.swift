import Cluster
package import Node
import Payments
import Primitives
import Records
import Topology

/// A split, as pages and answers show it.
package struct SplitEntry: Codable, Hashable, Sendable {
    package let parent: UInt32
    package let child: UInt32
    /// The child's first and last slot, such as `4096-8191`.
    package let slots: String

    init(_ split: ShardSplit) {
        (parent, child, slots) = (split.parent.rawValue, split.child.rawValue, "\(split.range)")
    }
}

/// Splits a shard, or gives shards such as `3,4` a placement rule. A part of the rule that is left
/// out stays; `none` ends it.
package struct ShardInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable { case split, place }
    package static let route = ChangeRoute("cluster", rule: .business, audit: AuditPolicy(.staff))

    let shard: String
    let at: Int?
    let jurisdiction: String?
    let home: String?
    let survive: String?

    package init(
        shard: String, at: Int? = nil, jurisdiction: String? = nil, home: String? = nil,
        survive: String? = nil
    ) {
        (self.shard, self.at, self.jurisdiction, self.home) = (shard, at, jurisdiction, home)
        self.survive = survive
    }

    /// An election, and a round trip to another region.
    private static let readTimeout = Duration.seconds(5)

    /// A split is answered with its `SplitEntry` once it has begun.
    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        let texts = shard.split(separator: ",")
        let groups = texts.compactMap { UInt32($0) }.map { GroupID($0) }
        guard groups.count == texts.count, action == .split ? groups.count == 1 : !groups.isEmpty
        else { throw .invalid("shard must be the number of a shard") }
        guard [nil, "zone", "region", "none"].contains(survive) else {
            throw .invalid("survive must be zone, region or none")
        }
        guard let topology = await call.node.latestTopology(within: Self.readTimeout) else {
            throw .silentTopology
        }
        if let unknown = groups.first(where: { topology.shardNumber($0) == nil }) {
            throw AdminError(404, "there is no shard \(unknown.rawValue)")
        }
        return switch action {
        case .split: try await split(groups[0], topology, call.node)
        case .place: try await place(groups, topology, call.node)
        }
    }

    package func plan(_ action: Action, on node: Node) async -> PlanPage? {
        guard action == .split else { return nil }
        return await ClusterPlanner(node).plan(splitOf: GroupID(UInt32(shard) ?? .max))
    }

    private func rule(of group: GroupID, _ topology: Topology) -> PlacementRule {
        var old = topology.rule(of: group) ?? .anywhere
        if let other = jurisdiction, other != old.jurisdiction {
            old = PlacementRule(jurisdiction: other)
        }
        return PlacementRule(
            jurisdiction: old.jurisdiction, home: home == "none" ? nil : home ?? old.home,
            survival: survive == nil
                ? old.survival : SurvivalGoal.allCases.first { "\($0)" == survive })
    }

    private func split(_ parent: GroupID, _ topology: Topology, _ node: Node)
        async throws(AdminError) -> ChangeAnswer
    {
        let given = at.flatMap { Slot($0) }
        guard given != nil || at == nil else {
            throw .invalid("at must be a slot, 1 to \(Slot.count - 1)")
        }
        guard let range = topology.slots.range(of: parent) else {
            throw AdminError(409, "shard \(parent.rawValue) has no slots")
        }
        var slot = given ?? range.middle ?? range.first
        let (old, new) = (topology.rule(of: parent), rule(of: parent, topology))
        if new.jurisdiction != old?.jurisdiction {
            // The parent checks this too, but a split that it cancels has used up a number.
            guard let accounts = await MerchantAccounts(node).accounts() else {
                throw AdminError(503, "a shard does not list its merchants now: try again")
            }
            let inRange = accounts.map(\.id).filter { range.contains($0.stem.slot) }
            if let last = inRange.max(by: { $0.stem.slot < $1.stem.slot }), last.stem.slot >= slot {
                guard given == nil, let next = Slot(Int(last.stem.slot.rawValue) + 1),
                    range.contains(next)
                else {
                    throw AdminError(
                        409,
                        "\(last) has slot \(last.stem.slot.rawValue), and a merchant never "
                            + "changes its jurisdiction; split above it, or another shard")
                }
                slot = next
            }
        }
        let command = TopologyCommand.split(parent, at: slot, rule: new == old ? nil : new)
        guard let split = try await command.commit(on: node).split(of: parent, at: slot) else {
            return ChangeAnswer("done")
        }
        return ChangeAnswer(JSON.text(SplitEntry(split)))
    }

    private func place(_ groups: [GroupID], _ topology: Topology, _ node: Node)
        async throws(AdminError) -> ChangeAnswer
    {
        let commands = Dictionary(grouping: groups) { rule(of: $0, topology) }
            .sorted { $0.value[0] < $1.value[0] }.map { TopologyCommand.place($0.value, $0.key) }
        // Nothing changes unless all can.
        for case .failure(let refusal) in commands.map({ topology.decide($0) }) {
            throw AdminError(refusal)
        }
        for command in commands { try await command.commit(on: node) }
        let warning = "replicas move once the flag rebalancing is on"
        return ChangeAnswer("done", warning: topology.isOn(.rebalancing) ? nil : warning)
    }
}
