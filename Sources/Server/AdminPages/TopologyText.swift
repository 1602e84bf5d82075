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

    package static func explain(_ refusal: TopologyRefusal) -> (what: String, remedy: String) {
        switch refusal {
        case .notFounded:
            ("it has not begun yet", "start a majority of the nodes that it begins with")
        case .shardCount(let count):
            ("it has \(count) shards", "set node.shards to \(count)")
        case .full:
            (
                "it has \(Topology.nodeCountMax) nodes, and no room for more",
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
                "it has had \(LinkShard.countMax) regions, and can have no more",
                "put the node into a region that there is"
            )
        case .tooManyRevoked:
            (
                "it has revoked \(Revocations.countMax) operators, and can remember no more",
                "give the operators a new authority: operators.authorities"
            )
        case .nameIsInUse(let address):
            (
                "a node of this name runs at \(address)",
                "stop that one, or wait until it is down; if this is that node, started a second "
                    + "time, look whether its data folder is there (a volume that is not mounted?)"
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
                "shards that have to survive a \(goal) could not any more",
                "add a node to their jurisdiction first, or allow it: --allow-fewer-replicas"
            )
        case .noSuchNode:
            ("it has no such node", "sunny cluster members lists them")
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
