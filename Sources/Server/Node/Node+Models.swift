import Cluster
package import Gateway
import Primitives
package import Risk

extension Node {
    /// The models of each shard after a change, or nil for a shard that does not answer. Nil while
    /// the cluster's version has no models.
    package func models(after change: ModelChange? = nil) async -> [ShardModels?]? {
        cluster.version >= .seventh ? await router.askAll(change) : nil
    }

    /// Like `paymentLines`, for the decisions that models learn from.
    package func decisionLines(
        _ line: @escaping @Sendable (PastDecision) -> [UInt8]
    ) async -> PaymentLines? {
        guard await catchUp() else { return nil }
        return PaymentLines(router.decisionPortions(line))
    }
}
