import Cluster
import Gateway
package import Payments
import Primitives
package import Records

/// Changes the rules of feature flags.
package actor FlagStore: NodePart {
    package let node: Node

    package init(_ node: Node) { self.node = node }

    package func region(of merchant: MerchantID) -> String { node.flags.region(of: merchant) }

    /// Returns the rules once the reachable nodes have them; nil when the change was not confirmed.
    package func change(_ change: FlagChange) async -> FlagBook? {
        guard cluster.version.supports(.featureFlags) else { return nil }
        let reply = await node.perform(.edit(.changeFlag(change)), of: .operators)
        guard case .outcome(.record(.flags(let book)), _) = reply else { return nil }
        await node.flags.spread(book)
        return book
    }
}
