import Cluster
package import Node
import Primitives
import Topology

/// `/admin/plan?change=cluster/drain&node=eu-1`: what a change would do now. Nothing is changed.
package struct PlanPage: Codable, Hashable, Sendable {
    /// A change of a group's leader.
    package struct Move: Codable, Hashable, Sendable {
        /// Such as `shard 3`, `links of eu`, `topology`.
        let group: String
        let from: String
        let to: String
        let reason: LeaderForecast.Reason
    }

    /// The number of merchants' shards that a node leads.
    package struct Load: Codable, Hashable, Sendable {
        let node: String
        let before: Int
        let after: Int
    }

    /// The link that takes a region's new payments; absent where none does.
    package struct Route: Codable, Hashable, Sendable {
        let region: String
        let mode: String
        let before: String?
        let after: String?
    }

    /// The reason why the change would be refused, or would change nothing.
    package var refusal: String?
    package var warnings: [String] = []
    /// In their order.
    package var moves: [Move] = []
    package var loads: [Load] = []
    package var routes: [Route] = []
    package var split: SplitEntry?

    init(refusal: String? = nil) {
        self.refusal = refusal
    }

    /// - Parameter parameters: those of the change, and its path below `/admin` as `change`.
    package init(_ node: Node, _ parameters: [String: String]) async {
        let change = AdminRoutes.changes.first { $0.path == parameters["change"] }
        do throws(AdminError) {
            let others = "this change has no plan"
            self = try await change?.plan(parameters, node) ?? PlanPage(refusal: others)
        } catch {
            self = PlanPage(refusal: error.text)
        }
    }
}

/// Decides a change on a copy of the topology, and follows the leaders from there.
struct ClusterPlanner {
    private let status: ClusterStatus
    private let running: Set<MemberID>
    private var leaders: [GroupID: MemberID] = [:]

    private var topology: Topology { status.topology }

    init(_ node: Node) async {
        status = await node.clusterStatus()
        running = Set(status.connected + [status.members.own])
        for group in status.groups { leaders[group.group] = group.leader }
        // A node hears of leaders only where it has a replica.
        for peer in status.members.peers where running.contains(peer.id) {
            guard status.groups.contains(where: { !$0.isReplica && leaders[$0.group] == nil })
            else { break }
            guard let bytes = await node.pages.page("cluster", of: peer.name),
                let page = JSON.decode(ClusterPage.self, bytes)
            else { continue }
            let seen =
                page.shards.map { ($0.shard, $0.leader) }
                + page.linkShards.map { ($0.group, $0.leader) }
            for case (let group, let leader?) in seen where leaders[GroupID(group)] == nil {
                leaders[GroupID(group)] = topology.node(called: leader)?.id
            }
        }
    }

    func plan(_ command: TopologyCommand, of name: String) -> PlanPage {
        var next = topology
        switch topology.decide(command) {
        case .failure(let refusal):
            return PlanPage(refusal: AdminError(refusal).text)
        case .success(.done):
            let standing = topology.node(called: name)?.standing ?? .active
            return PlanPage(refusal: "\(name) is \(standing) already")
        case .success(.change(let event)):
            _ = next.apply(TopologyChange(base: topology.epoch, event: event))
        }
        guard leaders[ClusterNode.metaGroup] != nil else {
            return PlanPage(refusal: "the topology has no leader: start a majority of the nodes")
        }
        var plan = settle(forecast(next))
        if case .drain = command, let id = topology.node(called: name)?.id {
            plan.warnings = [TopologyText.warning(drained: name, next), stopWarning(id)]
                .compactMap { $0 }
        }
        return plan
    }

    func plan(_ transfer: TransferInput) -> PlanPage {
        let (shard, name) = (transfer.shard, transfer.to)
        func refuse(_ outcome: TransferOutcome) -> PlanPage {
            PlanPage(refusal: transfer.refusal(after: outcome)?.text)
        }
        guard topology.shards.indices.contains(shard) else { return refuse(.noSuchShard) }
        guard let target = topology.node(called: name)?.id else { return refuse(.noSuchNode) }
        let group = GroupID(UInt32(shard))
        guard let leader = leaders[group] else { return refuse(.refused(.notLeading)) }
        if let reason = status.unfit[target] { return refuse(.refused(.unfit(reason))) }
        guard leader != target, topology.shards[shard].replicas.contains(target) else {
            return refuse(.refused(.noVoter))
        }
        guard running.contains(target) else { return refuse(.refused(.unreachable)) }
        var forecast = forecast(topology)
        forecast.move(group, from: leader, to: target, .transfer)
        var plan = settle(forecast)
        if let back = plan.moves.dropFirst().first(where: { $0.group == label(group) }) {
            plan.warnings = [
                "\(name) will not keep shard \(shard): within seconds it goes to \(back.to)"
            ]
        }
        return plan
    }

    /// In the middle, under the parent's rule.
    func plan(splitOf parent: GroupID) -> PlanPage {
        let command = TopologyCommand.split(parent, at: nil, rule: nil)
        var next = topology
        switch topology.decide(command, present: running) {
        case .failure(let refusal):
            return PlanPage(refusal: AdminError(refusal).text)
        case .success(.done): return PlanPage(refusal: "\(label(parent)) is splitting already")
        case .success(.change(let event)):
            _ = next.apply(TopologyChange(base: topology.epoch, event: event))
        }
        var plan = PlanPage()
        plan.split = next.splits.last.map(SplitEntry.init)
        plan.warnings = ["a split cannot be undone, and halves the shard's share of each terminal"]
        return plan
    }

    private func forecast(_ topology: Topology) -> LeaderForecast {
        LeaderForecast(topology, leaders: leaders, running: running, unfit: Set(status.unfit.keys))
    }

    private func settle(_ begun: LeaderForecast) -> PlanPage {
        let before = forecast(topology)
        var after = begun
        after.settle()
        var plan = PlanPage()
        plan.moves = after.moves.map {
            PlanPage.Move(
                group: label($0.group), from: name($0.from), to: name($0.to), reason: $0.reason)
        }
        plan.loads = topology.nodes.map {
            PlanPage.Load(
                node: $0.name, before: before.load(of: $0.id), after: after.load(of: $0.id))
        }
        return plan
    }

    /// A node is drained in order to stop it: the groups that could not do without it.
    private func stopWarning(_ id: MemberID) -> String? {
        let needing = topology.shardGroups.filter { group in
            let voters = topology.placement(of: group)?.replicas ?? []
            let left = voters.count { $0 != id && running.contains($0) }
            return voters.contains(id) && left <= voters.count / 2
        }
        guard running.contains(id), !needing.isEmpty else { return nil }
        return "do not stop \(name(id)): \(TopologyText.list(needing, topology)) would have no "
            + "majority"
    }

    private func name(_ id: MemberID) -> String { topology[id]?.name ?? "\(id)" }

    private func label(_ group: GroupID) -> String {
        if let number = topology.shardNumber(group) { return "shard \(number)" }
        return topology.linkShard(group).map { "links of \($0.region)" } ?? "topology"
    }
}
