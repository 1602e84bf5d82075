import Cluster
import Environment
import Gateway
package import Payments
import Primitives
package import Records
import Topology

/// The feature flags, as this node has them. Loop only.
package struct NodeFlags: Sendable {
    private let stored: BookCopy<FlagBook>
    private let cluster: ClusterNode
    private let ownRegion: String

    /// - Parameter replicas: of all merchants' shards.
    init(_ cluster: ClusterNode, _ replicas: [Replica<GatewayMachine>], region: String) {
        self.cluster = cluster
        ownRegion = region
        stored = BookCopy(
            FlagBook(), group: GroupID(.max - 162), needs: .featureFlags, cluster, replicas)
    }

    func start() async {
        await cluster.answer(for: stored.group, by: stored)
        await stored.start()
    }

    func stop() async { await stored.stop() }

    /// The newest rules that this node or a neighbour has.
    package func newest() async -> FlagBook { await stored.newest() }

    /// Returns once the reachable nodes have the rules.
    package func spread(_ book: FlagBook) async { await stored.spread(book) }

    func isOn(_ flag: FeatureFlag, for merchant: MerchantID) -> Bool {
        let book = stored.onLoop { $0.book }
        return book.rules.isEmpty || book.isOn(flag, for: merchant, in: region(of: merchant))
    }

    /// The home of the merchant's shard; this node's region where that has none.
    package func region(of merchant: MerchantID) -> String {
        let topology = cluster.topology
        guard topology.isFounded else { return ownRegion }
        return topology.rule(of: topology.slots.group(of: merchant.stem.slot))?.home ?? ownRegion
    }
}
