import Chaos
import Cluster
import Gateway
import Node

extension PlanOptions {
    /// Gives a node the values of `cluster.bounds`.
    func apply(to configuration: inout NodeConfiguration) {
        let places: KeyValuePairs<String, WritableKeyPath<NodeConfiguration, Int>> = [
            "entry": \.gateway.bounds.entryByteCount, "cache": \.gateway.bounds.cacheRowCount,
            "batch": \.gateway.bounds.batchRowCount, "page": \.gateway.bounds.pageRowCount,
            "split": \.gateway.splitRowCount, "unwritten": \.writing.changedCountMax,
            "snapshot": \.snapshotPieceByteCount,
        ]
        for (name, place) in places {
            if let value = number(name) { configuration[keyPath: place] = value }
        }
    }
}
