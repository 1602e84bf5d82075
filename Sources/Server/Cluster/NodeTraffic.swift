import Environment
import Journal

/// A node's open connections, and its work since its start.
package struct NodeTraffic: Sendable {
    package let connections: Int
    package let frames: Int
    package let bytes: Int
    package let syncs: Int
    /// Written to the journal, without its padding.
    package let recordBytes: Int
}

extension ClusterNode {
    /// Loop only.
    package nonisolated var traffic: NodeTraffic {
        onLoop { node in
            let sent = node.connections?.onLoop { Array($0.sent.values) } ?? []
            return NodeTraffic(
                connections: node.connected.count, frames: sent.reduce(0) { $0 + $1.frames },
                bytes: sent.reduce(0) { $0 + $1.bytes }, syncs: node.journal.counters.syncs,
                recordBytes: node.journal.counters.recordBytes)
        }
    }
}
