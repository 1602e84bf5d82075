public import Cluster
import Environment
import Gateway
public import Primitives
import Recovery
public import Topology

/// The cluster as one node sees it at this moment.
public struct ClusterStatus: Sendable {
    /// The nodes, this one among them.
    public let members: ClusterMembers
    /// Peers whose link is up; in a large cluster also those that run and need none.
    public let connected: [MemberID]
    /// In the order of their numbers.
    public let shards: [ShardStatus]
    /// The link shards that this node knows of, the oldest first, with their regions.
    public let linkShards: [(region: String, status: ShardStatus)]
    /// The group that holds the topology.
    public let meta: ShardStatus
    /// The newest topology that this node has heard of.
    public let topology: Topology
    /// Messages of peers that were unreadable or invalid.
    public let refusedMessageCount: Int
    /// This node's clock, compared with its peers'.
    public let clock: ClockState
    /// The versions that the nodes support; without nodes that have not reported recently.
    public let versions: [MemberID: SupportedVersions]
    /// The first node that keeps the cluster below this program's version.
    public let heldBackBy: String?
    /// The settings in which the files of nodes differ from this one's.
    public let differences: [(setting: SharedSetting, nodes: [MemberID])]
    /// Nodes that should lead nothing, by their own word.
    public let unfit: [MemberID: LeaderUnfitness]

    /// All of them.
    public var groups: [ShardStatus] { shards + linkShards.map(\.status) + [meta] }
}

/// The outcome of a request to transfer a shard.
public enum TransferOutcome: Hashable, Sendable {
    /// The target leads it now.
    case done
    case refused(TransferRefusal)
    /// The target was asked, and has not taken over so far.
    case open
    case noSuchShard
    case noSuchNode
}

extension TopologyKeeper {
    /// Adds the shards that were made before the call, if the meta group has a leader.
    func learnOfSplits(in cluster: ClusterNode) async {
        if cluster.version.supports(.splits) { _ = await host.readBarrier() }
    }
}

extension Node {
    package var shardCount: Int { hosts.count }
    package var routedShards: [Int] { hosts.routed }

    /// - Parameter numbers: limits the merchants' shards, which may be thousands.
    public func clusterStatus(ofShards numbers: [Int]? = nil) async -> ClusterStatus {
        var shards: [ShardStatus] = []
        for host in numbers?.map({ hosts[$0] }) ?? Array(hosts) { shards.append(await host.status) }
        var linkStatus: [(region: String, status: ShardStatus)] = []
        for shard in await linkShards.shards {
            linkStatus.append((shard.region, await shard.host.status))
        }
        let meta = await keeper.host.status
        let connected = await cluster.runningPeers
        let refusedMessageCount = await cluster.refusedMessageCount
        // All of one moment, so that a departed member is in none of them.
        let members = cluster.members
        let ids = members.all.map(\.id)
        let newest = SupportedVersions.current.newest
        return ClusterStatus(
            members: members, connected: connected, shards: shards,
            linkShards: linkStatus, meta: meta, topology: cluster.topology,
            refusedMessageCount: refusedMessageCount, clock: cluster.clockState,
            versions: ids.reduce(into: [:]) { $0[$1] = cluster.versions(of: $1) },
            heldBackBy: cluster.version < newest ? cluster.obstacle(to: newest) : nil,
            differences: cluster.settingDifferences,
            unfit: ids.reduce(into: [:]) { $0[$1] = cluster.unfitness(of: $1) })
    }

    /// Changes the topology; the leader of the meta group decides.
    public func change(_ command: TopologyCommand) async -> TopologyReply {
        await keeper.perform(command, deadline: loop.now + Self.requestTimeout)
    }

    /// The topology with every change that was made before the call; nil without an answer of its
    /// leader.
    package func latestTopology(within time: Duration) async -> Topology? {
        switch await keeper.perform(.read, deadline: loop.now + time) {
        case .done(let topology): topology
        case .refused(.notFounded): Topology()
        case .refused, .unavailable: nil
        }
    }

    /// Lets removed nodes, this one among them, answer their requests and archive their last
    /// entries before they depart.
    ///
    /// - Parameter drain: begins to end this node's requests, and is true until all have ended.
    package func drainWhenRemoved(by drain: @escaping @Sendable () -> Bool) async {
        await pages.use(drain: { [router] in
            let isArchiving = router.onLoop { $0.hurryFormerReplicas() }
            return drain() || isArchiving
        })
        await keeper.awaitDrains { [pages] in await pages.page(PeerPages.drainPage, of: $0) != nil }
    }

    /// Returns once this node's former replicas have archived their entries, or after this time.
    package func awaitFormerReplicas(for time: Duration) async {
        let end = loop.now + time
        while loop.now < end, await router.hurryFormerReplicas() {
            await loop.sleep(for: .milliseconds(100))
        }
    }

    /// The names of revoked operators, as far as this node has heard.
    package var revokedOperators: [String] { cluster.topology.revoked.operators }

    /// The same from the topology's leader; nil when none answers.
    package func latestRevokedOperators() async -> [String]? {
        await latestTopology(within: Self.requestTimeout)?.revoked.operators
    }

    /// Hands the leadership of a shard to the node called `name`, from any leader, and waits for
    /// that, though not for long.
    public func transfer(shard: Int, to name: String) async -> TransferOutcome {
        await transfers.transfer(shard: shard, to: name)
    }
}
