import Admin
import CommandKit
import ConfigText
import Glibc
import Primitives
import Topology

/// A release of a cluster below version 17, which cannot store one. It uses the hold of a rolling
/// upgrade, and removes the set that gives its shards up; that set can join again.
struct OlderRelease {
    private let node: AdminOption
    private let cluster: ClusterPage
    let page: ReleasePage

    /// Nil for a cluster that has releases, or could have them by raising its version.
    init?(_ node: AdminOption, _ cluster: ClusterPage) {
        (self.node, self.cluster) = (node, cluster)
        page = ReleasePage(older: cluster, isHeld: cluster.isUpgrading)
        guard !ClusterVersion(rawValue: page.version).supports(.releases),
            cluster.isUpgrading || !page.names(in: .blue).isEmpty
        else { return nil }
    }

    func take(_ step: ReleaseDriver.Step) throws {
        guard step == .begin || cluster.isUpgrading else {
            throw CommandFailure(
                .tryAgain, "no release is under way", remedy: "begin one: sunny release begin")
        }
        switch step {
        case .begin: try hold(true)
        case .canary:
            throw CommandFailure(
                .usage, "a canary needs version \(ClusterFeature.releases.version) on all nodes",
                remedy: "continue with sunny release switch")
        case .switch: try remove(.blue, for: .green)
        case .rollback: try remove(.green, for: .blue)
        case .finish:
            try node.change(.version, VersionInput(), remedy: "sunny release switch comes first")
            try hold(false)
        case .abort:
            try remove(.green, for: .blue)
            try hold(false)
        }
    }

    private func hold(_ isHeld: Bool) throws {
        try node.setUpgradeHold(isHeld, since: cluster)
        try awaitPage { $0.isUpgrading == isHeld }
    }

    private func remove(_ set: NodeSet, for other: NodeSet) throws {
        try page.refuseAskedNode(in: set)
        if let down = page.members.first(where: { $0.set == nil && $0.standing != "leaving" }) {
            throw CommandFailure(
                .tryAgain,
                "\(down.name) does not answer, so it is unknown whether it is blue or green",
                remedy: "start it, or remove it: sunny cluster remove \(down.name)")
        }
        let (going, staying) = (page.names(in: set), page.names(in: other))
        try check(
            cluster.members.filter {
                staying.contains($0.name) && $0.link != .down && $0.standing == "active"
            }, of: other, replace: cluster.members.filter { going.contains($0.name) })
        // Both sets together may have given the shards more replicas than either has nodes.
        for name in going where !page.leaving.contains(name) {
            try node.change(
                .remove, MemberInput(node: name, allowFewerReplicas: true),
                remedy: ReleaseDriver.remedy)
        }
        try awaitPage {
            $0.members.allSatisfy { !going.contains($0.name) || $0.standing == "leaving" }
        }
    }

    /// Older nodes do not show their placement rules, so the sets have to match zone by zone.
    private func check(
        _ able: [ClusterPage.Member], of set: NodeSet, replace going: [ClusterPage.Member]
    ) throws {
        func zone(_ member: ClusterPage.Member) -> String {
            member.region + (member.zone.isEmpty ? "" : "/" + member.zone)
        }
        // A rolling upgrade has the same hold and two programs, but no nodes to spare.
        let least = min(3, cluster.shards.map(\.replicas.count).max() ?? 1)
        guard going.isEmpty || able.count >= least else {
            throw CommandFailure(
                .tryAgain, "\(set) needs \(least) running nodes",
                remedy: "start them; a rolling upgrade ends by sunny cluster upgrade")
        }
        for place in going.map(zone) {
            let needed = going.count { zone($0) == place }
            guard able.count(where: { zone($0) == place }) < needed else { continue }
            throw CommandFailure(
                .tryAgain, "\(set) needs as many running nodes in \(place) as leave: \(needed)",
                remedy: "start them; a removed node joins again with an empty data folder")
        }
    }

    /// The asked node's page follows its answer by a round trip; this allows ten seconds.
    private func awaitPage(_ isCurrent: (ClusterPage) -> Bool) throws {
        for _ in 0..<100 {
            if isCurrent(try node.page()) { return }
            usleep(100_000)
        }
    }
}
