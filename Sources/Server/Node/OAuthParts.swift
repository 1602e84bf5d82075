import Cluster
import Environment
import MerchantAPI
import Payments
import Primitives
import Topology

extension OAuthParts {
    /// Nil on a node that cannot sign, as in the simulator.
    init?(_ environment: NodeEnvironment, _ cluster: ClusterNode, _ guide: NodeGuide) {
        guard let signatures = environment.signatures else { return nil }
        let random = environment.random
        self.init(signatures: signatures, cluster: "\(cluster.seat.cluster)") {
            let topology = cluster.topology
            let slots =
                topology.isFounded
                ? topology.slots : SlotMap(founding: cluster.seat.founding.shards.count)
            var seen: Set<String> = []
            return slots.groups.compactMap { slots.range(of: $0)?.first }
                .filter { seen.insert(guide.jurisdiction(of: $0)).inserted }
                .map { MerchantID(stem: IdentifierStem(slot: $0, random: random)) }
        }
    }
}
