import Cluster
package import Node
import Payments
import Primitives
import Records
import Topology

/// A step of a blue-green release. Only `canary` reads the share and the limits, and only `switch`
/// reads `force`.
package struct ReleaseInput: AdminInput {
    package enum Action: String, CaseIterable, Sendable {
        case begin, canary, `switch`, rollback, finish, abort
    }
    package static let route = ChangeRoute("release", rule: .open, audit: AuditPolicy(.staff))
    /// Beyond it the rest is too small to compare with, and the canary is no small risk.
    package static let percentMax = 50

    let percent: Int?
    let shard: String?
    let maxErrors: Int?
    let maxDeclines: Int?
    let maxSlowdown: Int?
    let force: Bool

    package init(
        percent: Int? = nil, shard: String? = nil, maxErrors: Int? = nil, maxDeclines: Int? = nil,
        maxSlowdown: Int? = nil, force: Bool = false
    ) {
        (self.percent, self.shard, self.maxErrors) = (percent, shard, maxErrors)
        (self.maxDeclines, self.maxSlowdown, self.force) = (maxDeclines, maxSlowdown, force)
    }

    package func perform(_ action: Action, _ call: AdminCall) async throws(AdminError)
        -> ChangeAnswer
    {
        let step: ReleaseStep
        switch action {
        case .canary: return try await startCanary(call.node)
        case .begin: step = .begin
        case .switch: step = .promote(isForced: force)
        case .rollback: step = .rollBack
        case .finish: step = .finish
        case .abort: step = .abort
        }
        try await TopologyCommand.release(step).commit(on: call.node)
        return ChangeAnswer("done")
    }

    package func plan(_ action: Action, on node: Node) async -> PlanPage? {
        guard action == .rollback else { return nil }
        return switch await node.clusterStatus(ofShards: []).topology.decide(.release(.rollBack)) {
        case .failure(let refusal): PlanPage(refusal: TopologyText.explain(refusal).what)
        case .success(.done): PlanPage(refusal: "blue serves already")
        case .success(.change): PlanPage()
        }
    }

    private func startCanary(_ node: Node) async throws(AdminError) -> ChangeAnswer {
        guard let limits else {
            throw .invalid("max_errors, max_declines and max_slowdown must be 1 to 100")
        }
        let texts = (shard ?? "").split(separator: ",")
        var shards = texts.compactMap { UInt32($0) }.map { GroupID($0) }
        let (percent, percentMax) = (percent ?? 0, Self.percentMax)
        guard shards.count == texts.count, shards.isEmpty == (1...percentMax).contains(percent)
        else { throw .invalid("name a percent, 1 to \(percentMax), or the numbers of shards") }
        guard let accounts = await MerchantAccounts(node).accounts(),
            let topology = await node.latestTopology(within: ReleasePage.readTimeout)
        else { throw AdminError(503, "a shard does not list its merchants now: try again") }
        let merchants: [GroupID: Int] = accounts.reduce(into: [:]) {
            $0[topology.slots.group(of: $1.id.stem.slot), default: 0] += 1
        }
        if shards.isEmpty {
            let status = await node.clusterStatus(ofShards: [])
            shards = CanaryPlacement(
                topology, present: Set(status.connected + [status.members.own])
            )
            .shards(percent: percent, of: merchants)
        }
        // Where no shard can be chosen, the topology names the obstacle of one.
        let terms = CanaryTerms(
            shards: shards.isEmpty ? [merchants.keys.max() ?? GroupID(0)] : shards,
            merchants: merchants, limits: limits)
        let share = "\(terms.merchantCount) of \(terms.allMerchantCount) merchants"
        if texts.isEmpty, shards.count == 1,
            100 * terms.merchantCount > percentMax * terms.allMerchantCount
        {
            let number = shards[0].rawValue
            throw AdminError(
                409, "the smallest canary has \(share); split it, or name it: --shard \(number)")
        }
        try await TopologyCommand.release(.canary(terms)).commit(on: node)
        return ChangeAnswer("\(share): \(TopologyText.list(terms.shards, topology))")
    }

    private var limits: CanaryLimits? {
        func read(_ given: Int?, into value: inout UInt8) -> Bool {
            value = given.map { UInt8(clamping: $0) } ?? value
            return (1...100).contains(value)
        }
        var limits = CanaryLimits()
        guard read(maxErrors, into: &limits.errorPoints),
            read(maxDeclines, into: &limits.declinePoints),
            read(maxSlowdown, into: &limits.slowdown)
        else { return nil }
        return limits
    }

    static func explain(_ obstacle: ReleaseObstacle) -> (what: String, remedy: String) {
        switch obstacle {
        case .noRelease: ("no release is under way", "begin one: sunny release begin")
        case .underWay: ("a release holds the version", "end it: sunny release finish, or abort")
        case .upgrading:
            ("a rolling upgrade is under way", "end it: sunny cluster upgrade --confirm")
        case .serves(.blue): ("blue has the shards", "run sunny release switch first")
        case .serves(.green): ("green has the shards", "run sunny release rollback first")
        case .moving: ("shards are moving, or a canary has some", "wait for that, or roll it back")
        case .canaryFailed:
            ("the last canary went back", "run another one, or switch with --force")
        case .noCanaryPlace(let shard):
            (
                "no green node can lead shard \(shard)",
                "it needs three replicas that are up, and a green node in the zone of one of "
                    + "them, in its home region"
            )
        case .tooFewNodes(let set, let jurisdiction, let needed):
            (
                "\(set) needs \(needed) running node\(needed == 1 ? "" : "s")"
                    + (jurisdiction.map { " in the jurisdiction \($0)" } ?? ""),
                "start, undrain or add nodes"
            )
        case .cannotKeep(let set, let rule, .homeIsElsewhere):
            ("\(set) has no running node in the region \(rule.home ?? "")", "add one there")
        case .cannotKeep(let set, _, let problem):
            (
                "in \(set), \(TopologyText.explain(.cannotPlace(problem)).what)",
                TopologyText.explain(.cannotPlace(problem)).remedy
            )
        }
    }
}
