import Primitives
package import Topology

/// Descriptions of the topology's answers.
package enum TopologyText {
    /// The limitation of a drain; nil where the node will lead nothing.
    package static func warning(drained name: String, _ topology: Topology) -> String? {
        guard let node = topology.node(called: name) else { return nil }
        let gaps = topology.drainGaps(of: node.id)
        if gaps.isTotal {
            return "no node of the cluster is left that takes the lead: leaders keep "
                + "their shards"
        }
        var parts: [String] = []
        if !gaps.kept.isEmpty {
            parts.append(
                "no other node that has \(list(gaps.kept, topology)) takes the lead: their "
                    + "leaders keep them")
        }
        if !gaps.awayFromHome.isEmpty {
            parts.append(
                "no node of \(node.region) is left that takes the lead: another region leads "
                    + list(gaps.awayFromHome, topology))
        }
        return parts.isEmpty ? nil : parts.joined(separator: "; ")
    }

    /// Such as `shards 0, 2 and the links of eu`.
    static func list(_ groups: [GroupID], _ topology: Topology) -> String {
        let shards = groups.compactMap { topology.shardNumber($0) }.map(String.init)
        let regions = groups.compactMap { topology.linkShard($0)?.region }
        var parts: [String] = []
        if !shards.isEmpty {
            parts.append(
                "shard\(shards.count == 1 ? "" : "s") \(shards.joined(separator: ", "))")
        }
        if !regions.isEmpty { parts.append("the links of \(regions.joined(separator: ", "))") }
        return parts.joined(separator: " and ")
    }

    private static func explain(_ obstacle: SplitObstacle) -> (what: String, remedy: String) {
        switch obstacle {
        case .indivisible: ("the shard has too few slots or STANs for two", "split another one")
        case .slotIsOutside:
            ("the slot does not divide the shard", "name one of its slots other than the first")
        case .busy:
            (
                "the shard is splitting already, or \(Topology.splitCountMax) others are",
                "wait until a split ends"
            )
        case .tooManyShards:
            ("it has \(Topology.shardCountMax) shards, which is the limit", "add nodes instead")
        case .tooFewNodes:
            ("too few nodes are up, with room for a new shard", "start or add nodes")
        case .endedOtherwise: ("the split has ended", "sunny cluster shards shows how")
        }
    }

    package static func explain(_ refusal: TopologyRefusal) -> (what: String, remedy: String) {
        switch refusal {
        case .notFounded:
            ("it has not begun yet", "start a majority of the nodes that it begins with")
        case .shardCount(let count):
            ("it has \(count) shards, not counting splits", "set node.shards to \(count)")
        case .full:
            (
                "it has no room for more nodes: \(Topology.nodeCountMax), or "
                    + "\(Topology.earlierNodeCountMax) below version "
                    + "\(ClusterFeature.largeClusters.version)",
                "remove one: sunny cluster remove NAME"
            )
        case .unsoundProfile:
            ("its name, region, zone or address cannot be used", "correct it")
        case .otherJurisdiction(let name):
            (
                "its region, or the node that had its name, is in the jurisdiction \(name)",
                "correct cluster.regions, or give the node another region and name"
            )
        case .tooManyRegions:
            (
                "it has had \(LinkShard.countMax) regions, which is the limit",
                "put the node into an existing region"
            )
        case .tooManyRevoked:
            (
                "it has revoked \(Revocations.countMax) such names, which is the limit",
                "give the operators a new authority: operators.authorities"
            )
        case .nameIsInUse(let address):
            (
                "a node of this name runs at \(address)",
                "stop that one, or wait until it is down; if this is that node, started a second "
                    + "time, check that its data folder exists (a volume that is not mounted?)"
            )
        case .versionIsUnsupported(let version):
            (
                "it works in version \(version), and this program supports "
                    + "\(SupportedVersions.current)",
                "install the release that the other nodes run"
            )
        case .heldBack(let name):
            (
                "\(name) does not support the next version, or was not heard lately",
                "start it, with the new release, or remove it: sunny cluster remove \(name)"
            )
        case .goalWouldBeLost(let goal):
            (
                "shards that have to survive a \(goal) could no longer do so",
                "add a node to their jurisdiction first, or allow it: --allow-fewer-replicas"
            )
        case .needsVersion(let version):
            (
                "this needs version \(version) on all nodes",
                "sunny cluster version shows which node holds it back"
            )
        case .noSuchShard:
            ("the cluster has no such shard", "sunny cluster shards lists them")
        case .cannotSplit(let obstacle): explain(obstacle)
        case .release(let obstacle): ReleaseInput.explain(obstacle)
        case .cannotPlace(.noNodes):
            ("no node is in that jurisdiction", "add some: sunny cluster join --jurisdiction")
        case .cannotPlace(.homeIsElsewhere):
            ("no node of the shard's jurisdiction is in that region", "name one of its regions")
        case .cannotPlace(.cannotSurvive(let goal, let found)):
            (
                "the nodes are in \(found) \(goal)\(found == 1 ? "" : "s"), and the shard could "
                    + "not lose one",
                "three \(goal)s of its jurisdiction need nodes, and a shard three replicas"
            )
        case .jurisdictionIsFixed:
            (
                "a shard never changes its jurisdiction",
                "make a new one there: sunny cluster split --jurisdiction"
            )
        case .noSuchNode:
            ("the cluster has no such node", "sunny cluster members lists them")
        case .isLeaving:
            ("the node is leaving", "let it finish; it can join again with an empty folder")
        case .tooFewLeft(let needed):
            (
                "its shards need \(needed) nodes",
                "add another node first, or allow fewer replicas: --allow-fewer-replicas"
            )
        }
    }
}
