/// One node's report about itself.
public struct NodeSight: Sendable {
    /// The term in which it serves the shop's shard; nil unless it does.
    public let servingTerm: UInt64?
    public let leadsTopology: Bool
    /// The regions whose links to acquirers it owns.
    public let linkRegions: [String]

    public init(servingTerm: UInt64?, leadsTopology: Bool, linkRegions: [String]) {
        self.servingTerm = servingTerm
        self.leadsTopology = leadsTopology
        self.linkRegions = linkRegions
    }
}

/// The cluster at a moment, as far as targets and conditions depend on it. Nodes count from 0.
public struct ClusterView: Sendable {
    public var places: [ChaosCluster.Place]
    public var leader: Int?
    public var topologyLeader: Int?
    public var linkOwner: Int?
    /// Whether the breaker of any link is open or half open.
    public var isBreakerOpen = false
    private var term: UInt64 = 0

    public init(
        places: [ChaosCluster.Place], leader: Int? = nil, topologyLeader: Int? = nil,
        linkOwner: Int? = nil
    ) {
        self.places = places
        self.leader = leader
        self.topologyLeader = topologyLeader
        self.linkOwner = linkOwner
    }

    /// - Parameter sight: nil for a node that does not answer.
    public mutating func take(_ sight: NodeSight?, of node: Int) {
        // A deposed leader may not know it yet.
        if let serving = sight?.servingTerm, serving >= term {
            (leader, term) = (node, serving)
        } else if leader == node {
            leader = nil
        }
        guard let sight else { return }
        if sight.leadsTopology { topologyLeader = node }
        if let leader, sight.linkRegions.contains(places[leader].region) { linkOwner = node }
    }
}
