import Cluster
import Keyring
import MerchantAPI
import Node
import NodeTLS
import Primitives
import Renewal
import Telemetry

/// A node's metrics outside its registry, in Prometheus' text format 0.0.4.
package enum NodeMetricsText {
    package static func text(_ served: ServedNode) async -> String {
        let found = MetricRegistry()
        if let life = served.channels?.life {
            found.report(
                "sunny_certificate_end_seconds",
                "When this node's certificate expires, in Unix time.",
                life.end.seconds)
            found.report(
                "sunny_certificate_info", "The serial number of this node's certificate.",
                by: "serial", ["\(life.serial)": 1])
        }
        if let connections = served.connections {
            let (status, sent) = (await served.node.clusterStatus(), await connections.sent)
            let byPeer = status.members.peers.reduce(into: [:]) {
                $0[$1.name] = sent[$1.id] ?? PeerConnections.Sent()
            }
            found.report(
                "sunny_peer_frames_sent_total", "Frames sent to a peer.", by: "peer",
                byPeer.mapValues { Int($0.frames) })
            found.report(
                "sunny_peer_bytes_sent_total", "Bytes sent to a peer.", by: "peer",
                byPeer.mapValues { Int($0.bytes) })
            found.report(
                "sunny_peer_messages_refused_total", "Invalid messages from peers.",
                status.refusedMessageCount)
            found.report(
                "sunny_peer_link_troubles_total", "Failed and ended peer connections.",
                by: "reason", await connections.failureCounts)
        }
        return await NodeMetrics(served.node).presentMetrics() + found.exposition()
            + seconds(
                "sunny_loop_lag_seconds", "The recent delay of the node's event loop.",
                nanoseconds: served.loopLagNanoseconds())
    }

    /// A metric with a fraction.
    package static func seconds(_ name: String, _ help: String, nanoseconds: Int64) -> String {
        let kind = name.hasSuffix("_total") ? "counter" : "gauge"
        let fraction = String(nanoseconds % 1_000_000_000 + 1_000_000_000).dropFirst()
        return
            "# HELP \(name) \(help)\n# TYPE \(name) \(kind)\n"
            + "\(name) \(nanoseconds / 1_000_000_000).\(fraction)\n"
    }
}
