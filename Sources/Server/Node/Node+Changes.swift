import Cluster
package import Gateway
import Primitives

extension Node {
    /// The jurisdiction whose changes this node gives; nil while the cluster's version has no lake.
    package var lakeJurisdiction: String? {
        cluster.version.supports(.lake) ? rotation.jurisdiction : nil
    }

    package func changes(_ ask: ChangeAsk) async -> ChangeReply {
        await router.changes(ask, within: rotation.jurisdiction)
    }

    package func lakeLag() async -> Duration { await router.lakeLag() }
}
