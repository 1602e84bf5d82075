import Cluster
package import Gateway
import Primitives
package import Risk

extension Node {
    /// The models of each shard after a change, or nil for a shard that does not answer. Nil while
    /// the cluster's version has no models, or cannot store this one.
    package func models(after change: ModelChange? = nil) async -> [ShardModels?]? {
        var needed = ClusterFeature.riskModels
        if case .install(let model, _)? = change { needed = model.need }
        return cluster.version.supports(needed) ? await router.askAll(change) : nil
    }

    /// Like `paymentLines`, for the decisions that models learn from.
    package func decisionLines(
        _ line: @escaping @Sendable (PastDecision) -> [UInt8]
    ) async -> PaymentLines? {
        guard await catchUp() else { return nil }
        // A learner would make a model that an older version cannot store.
        let hasUnits = cluster.version.supports(.modelUnits)
        return PaymentLines(
            router.decisionPortions { decision in
                var shown = decision
                if !hasUnits { shown.unit = .cents }
                return line(shown)
            })
    }
}
