public import Cluster
public import Firewall
public import Gateway
public import Keyring
public import Links
public import MerchantAPI
import Payments
public import Primitives
import Topology

/// The configuration of a node: values only, whatever their source.
public struct NodeConfiguration: Sendable {
    /// The cluster, and this node in it.
    public var plan: ClusterPlan
    /// The folder of journal and state.
    public var dataDirectory: String
    /// How many shards the cluster begins with; splits add more.
    public var shardCount: Int
    public var links: [LinkOptions]
    package var connectors = ConnectorRegistry.builtIn
    /// Services that come before the program's own, as a simulation brings them.
    package var furtherServices: @Sendable (ShardGateway) -> [any ShardService] = { _ in [] }
    public var merchants: [MerchantDirectory.Entry]
    public var publishableKeys: [MerchantDirectory.PublishableKey] = []
    public var gateway: GatewayOptions
    public var api: MerchantAPILimits
    /// How often state is written back and synced.
    public var writing = StateWriter.Options()
    /// In force until an operator sets the cluster's.
    public var firewallMode = FirewallMode.report
    /// The balancers in front of the API, which are never banned.
    public var trustedProxies: [IPRange] = []
    public var keyPolicy = KeyPolicy()
    public var backup = BackupOptions()
    /// The versions of the cluster that this node supports.
    public var versions = SupportedVersions.current
    /// How long nodes may be away before the log entries that they lack are compacted.
    public var keepsLogFor = ClusterNode.keepsLogForDefault
    /// The bytes of a snapshot in one message.
    public var snapshotPieceByteCount = SnapshotStorage.pieceByteCountDefault
    /// The journal's segment size in bytes.
    public var segmentByteCount: Int
    /// The memory for stored aggregates of all shards.
    public var cacheMegabytes = 64

    public init(
        plan: ClusterPlan, dataDirectory: String,
        shardCount: Int, links: [LinkOptions], merchants: [MerchantDirectory.Entry],
        gateway: GatewayOptions = GatewayOptions(), api: MerchantAPILimits = MerchantAPILimits(),
        segmentByteCount: Int = 64 << 20
    ) {
        self.plan = plan
        self.dataDirectory = dataDirectory
        self.shardCount = shardCount
        self.links = links
        self.merchants = merchants
        self.gateway = gateway
        self.api = api
        self.segmentByteCount = segmentByteCount
    }

    /// The node's name, unique in the cluster.
    public var name: String { plan.ownName }
    public var region: String { plan.own.profile.region }
    /// The jurisdiction of the node: cards of merchants of others do not come here.
    public var jurisdiction: String { plan.own.profile.jurisdiction }

    /// `api`, with the facts that follow from the links.
    var apiWithLinks: MerchantAPILimits {
        var limits = api
        limits.mayNeedProcessorPage =
            !takesCardNumbers
            || links.contains { $0.methods.contains(.card) && !$0.takesCardNumbers }
        return limits
    }

    /// False where the node refuses every card number, and customers enter their cards only on
    /// processors' pages.
    public var takesCardNumbers: Bool { api.takesCardNumbers }

    /// Whether some merchants' cards stay elsewhere.
    var hasOtherJurisdictions: Bool {
        plan.shardSets(shardCount: shardCount).contains {
            $0.rule.jurisdiction.map { $0 != jurisdiction } ?? false
        }
    }

    /// How many shards a node may have: each has a terminal prefix of three characters, and an
    /// actor, a table and a Raft instance.
    public static let shardCountMax = Topology.shardCountMax
}
