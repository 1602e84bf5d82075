import Cluster
package import Node
import Primitives
import Topology

/// `/admin/release`: the two sets of a release, and its canary.
package struct ReleasePage: Codable, Sendable {
    package enum Stage: String, Codable, Sendable {
        case idle, blue, canary, green
    }

    package struct Member: Codable, Sendable {
        package let name: String
        package let region: String
        /// `blue` or `green`; left out without a release.
        package let set: String?
        package let standing: String
        package let isUp: Bool
        /// The cluster versions that it supports.
        package let versions: String?
        /// The merchants' shards that it has a replica of, and that it leads.
        package let replicas: Int
        package let leads: Int
    }

    package struct Figures: Codable, Sendable {
        /// `canary` or `rest`, with ` before` for the time in which blue served them.
        package let name: String
        package let requests: Int
        package let errors: Int
        package let payments: Int
        package let declines: Int
        /// Rounded up to a power of two.
        package let p90Milliseconds: Int?
    }

    package struct Trial: Codable, Sendable {
        package let shards: [UInt32]
        package let merchants: Int
        package let allMerchants: Int
        /// `live` or `test`: the requests that are judged.
        package let mode: String
        /// The payments that it needs before approvals and latency are judged.
        package let missingPayments: Int
        package let figures: [Figures]
    }

    package struct Verdict: Codable, Sendable {
        /// `errors`, `declines`, `latency`, `silent` or `not_leading`.
        package let reason: String
        package let text: String
    }

    /// The asked node.
    package let node: String
    package let stage: Stage
    package let version: UInt16
    package let members: [Member]
    /// All groups, and those that are not with their set or canary yet.
    package let groups: Int
    package let pending: Int
    /// Why the set that should get the groups next cannot take them.
    package private(set) var obstacle: String?
    package private(set) var canary: Trial?
    /// Why the last canary went back by itself.
    package private(set) var verdict: Verdict?
    /// The set that the last release has kept, `blue` or `green`; left out during one.
    package private(set) var kept: String?

    /// An election, and a round trip to another region.
    static let readTimeout = Duration.seconds(5)

    /// Nil when the topology has no leader.
    package init?(_ asked: Node) async {
        guard let topology = await asked.latestTopology(within: Self.readTimeout) else {
            return nil
        }
        let (status, reports) = (
            await asked.clusterStatus(ofShards: []), await CanaryReports(asked).all()
        )
        let (release, up) = (topology.release, Set(status.connected + [status.members.own]))
        node = status.members[status.members.own]?.name ?? ""
        stage =
            switch release?.stage {
            case nil: .idle
            case .blue?: .blue
            case .canary?: .canary
            case .green?: .green
            }
        version = topology.version.rawValue
        let members = topology.nodes.map {
            Member(
                name: $0.name, region: $0.region, set: release?.set(of: $0.id).rawValue,
                standing: "\($0.standing)", isUp: up.contains($0.id),
                versions: status.versions[$0.id]?.description,
                replicas: topology.replicaCount(on: $0.id), leads: reports[$0.id]?.ledCount ?? 0)
        }
        self.members = members
        groups = topology.shardGroups.count + 1
        let ledCount = members.filter { $0.set == NodeSet.green.rawValue }.map(\.leads).reduce(0, +)
        pending = max(
            topology.pendingReleaseCount, (release?.canary?.leaders.count ?? 0) - ledCount)
        kept = topology.keptSet?.rawValue
        guard let release else { return }
        let other: NodeSet = release.serving == .blue ? .green : .blue
        obstacle = topology.shortage(of: topology.isReleaseSettled ? other : release.serving, up)
            .map { ReleaseInput.explain($0).what }
        canary = release.canary.map { Self.trial($0, reports) }
        verdict = release.verdict.map { Verdict(reason: $0.name, text: "\($0)") }
    }

    /// Of a cluster below version 17, whose nodes of this program are green.
    package init(older page: ClusterPage, isHeld: Bool) {
        let members = page.members.map { member in
            Member(
                name: member.name, region: member.region,
                set: member.versions.map {
                    ($0 == "\(SupportedVersions.current)" ? NodeSet.green : .blue).rawValue
                }, standing: member.standing, isUp: member.link != .down,
                versions: member.versions, replicas: member.replicas,
                leads: page.shards.count { $0.leader == member.name })
        }
        let isGreen = members.allSatisfy { $0.set == "green" || $0.standing == "leaving" }
        (node, version, self.members) = (page.node, page.version ?? 1, members)
        stage = !isHeld ? .idle : isGreen ? .green : .blue
        groups = page.shards.count + page.linkShards.count
        pending = page.shards.count { !$0.isSettled } + page.linkShards.count { !$0.isSettled }
    }

    private static func trial(_ canary: Canary, _ reports: [MemberID: CanaryReport]) -> Trial {
        var all = ModeFigures()
        for report in reports.values where report.canary == canary.id { all.add(report.figures) }
        let sum = all.judged
        let tallies = [
            ("canary", sum.canary), ("canary before", sum.canaryBefore), ("rest", sum.rest),
            ("rest before", sum.restBefore),
        ]
        return Trial(
            shards: canary.terms.shards.map(\.rawValue), merchants: canary.terms.merchantCount,
            allMerchants: canary.terms.allMerchantCount, mode: all.isLive ? "live" : "test",
            missingPayments: max(0, CanaryJudge.sampleCountMin - sum.canary.paymentCount),
            figures: tallies.map { name, tally in
                Figures(
                    name: name, requests: tally.requestCount, errors: tally.errorCount,
                    payments: tally.paymentCount, declines: tally.declineCount,
                    p90Milliseconds: tally.p90Milliseconds)
            })
    }
}
