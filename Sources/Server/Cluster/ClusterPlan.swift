public import Environment
public import Primitives
public import Topology

/// The cluster as configured on a node: its founding, and the nodes to ask for its current state.
public struct ClusterPlan: Hashable, Sendable {
    /// A node in the configuration.
    public struct Node: Hashable, Sendable {
        /// The id of a founding node; nil for a node that joins later.
        public let id: MemberID?
        public let profile: NodeProfile
        public let address: SocketAddress

        public init(
            id: MemberID?, name: String, region: String, zone: String = "",
            jurisdiction: String = "", address: SocketAddress, url: String = ""
        ) {
            self.id = id
            profile = NodeProfile(
                name: name, region: region, zone: zone, jurisdiction: jurisdiction,
                address: "\(address)", url: url)
            self.address = address
        }
    }

    /// 0 for a node that is configured without a cluster.
    public let cluster: ClusterID
    /// This node's name, which is among those of `nodes`.
    public let ownName: String
    public let nodes: [Node]
    /// The replicas of a shard, if there are enough nodes.
    public let replicaCount: Int
    /// Whether the cluster's version rises automatically once all nodes support the next one.
    public let raisesVersion: Bool
    public var growth = GrowthPolicy()
    /// This node's machine. It is announced after the start, so it is no part of the founding.
    public var machine = ""
    /// The placement rules of the shards; empty where all are in one jurisdiction.
    private let givenSets: [ShardSet]

    /// Survives the loss of any two nodes, or of one of three regions; commits wait for the third
    /// fastest of five.
    public static let replicaCountDefault = 5

    /// - Precondition: names and ids are unique, `ownName` is among the names, and there are at
    ///   most as many nodes as a cluster can have.
    public init(
        cluster: ClusterID, ownName: String, nodes: [Node],
        replicaCount: Int = Self.replicaCountDefault, raisesVersion: Bool = true,
        shardSets: [ShardSet] = []
    ) {
        precondition(nodes.count <= Topology.nodeCountMax, "\(nodes.count) nodes")
        precondition(Set(nodes.map(\.profile.name)).count == nodes.count, "two of one name")
        let ids = nodes.compactMap(\.id)
        precondition(Set(ids).count == ids.count, "two nodes have one id")
        precondition(nodes.contains { $0.profile.name == ownName }, "no node \(ownName)")
        self.cluster = cluster
        self.ownName = ownName
        self.nodes = nodes
        self.replicaCount = replicaCount
        self.raisesVersion = raisesVersion
        givenSets = shardSets
    }

    /// A node without a cluster.
    public static func alone(
        name: String, region: String, jurisdiction: String = ""
    ) -> ClusterPlan {
        let node = Node(
            id: MemberID(1), name: name, region: region, jurisdiction: jurisdiction,
            address: SocketAddress(host: "127.0.0.1", port: 0))
        return ClusterPlan(cluster: ClusterID(0), ownName: name, nodes: [node])
    }

    public var isUnnamed: Bool { cluster == ClusterID(0) }

    /// This node.
    public var own: Node { nodes.first { $0.profile.name == ownName }! }

    /// The other nodes.
    public var others: [Node] { nodes.filter { $0.profile.name != ownName } }

    /// The addresses of the other nodes, by name.
    public var otherAddresses: [String: SocketAddress] {
        Dictionary(uniqueKeysWithValues: others.map { ($0.profile.name, $0.address) })
    }

    /// The placement of `shardCount` shards.
    public func shardSets(shardCount: Int) -> [ShardSet] {
        guard givenSets.isEmpty else { return givenSets }
        let rule = PlacementRule(jurisdiction: own.profile.jurisdiction)
        return [ShardSet(shardCount: shardCount, rule: rule)]
    }

    /// Whether the configuration has placement rules.
    public var hasPlacements: Bool { !givenSets.isEmpty }

    /// The jurisdiction of a merchants' shard.
    public func jurisdiction(ofShard number: Int, of shardCount: Int) -> String {
        var rest = number
        for set in shardSets(shardCount: shardCount) {
            if rest < set.shardCount { return set.rule.jurisdiction ?? "" }
            rest -= set.shardCount
        }
        return own.profile.jurisdiction
    }

    private var founders: [NodeRecord] {
        nodes.compactMap { node in node.id.map { NodeRecord(id: $0, profile: node.profile) } }
    }

    /// The reason why this founder cannot begin a cluster. Its file is valid all the same: in a
    /// running cluster, nodes that have joined may keep a rule.
    public var foundingProblem: String? {
        let place = givenSets.firstIndex {
            $0.rule.problem(among: founders, wanted: replicaCount) != nil
        }
        guard let place, own.id != nil else { return nil }
        return "the nodes with an id cannot keep rule \(place + 1) of cluster.placements: "
            + "give more nodes an id, or change the rule"
    }

    /// The cluster's founding, if this node is part of it and there is no `foundingProblem`.
    ///
    /// - Parameter isOlder: a cluster from before the topology: each of its groups has all nodes.
    public func founding(shardCount: Int, isOlder: Bool = false) -> Founding? {
        guard own.id != nil, foundingProblem == nil else { return nil }
        if isOlder, !hasPlacements, founders.count <= Topology.replicaCountMax {
            return Founding(
                everywhere: founders, shardCount: shardCount, replicaCount: replicaCount)
        }
        return Founding(
            nodes: founders, shardSets: shardSets(shardCount: shardCount),
            replicaCount: replicaCount)
    }

    /// The seat of a founding node; nil for a node that joins.
    public func foundingSeat(shardCount: Int, token: UInt64, isOlder: Bool = false) -> Seat? {
        guard let id = own.id,
            let founding = founding(shardCount: shardCount, isOlder: isOlder)
        else { return nil }
        return Seat(
            cluster: cluster, member: id, name: ownName, token: token, founding: founding,
            nodes: founding.nodes)
    }
}
