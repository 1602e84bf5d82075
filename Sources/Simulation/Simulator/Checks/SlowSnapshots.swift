import Chaos
import Cluster
import Node

/// Follows the snapshots that a plan's bounds cut into small pieces. Each piece takes a round trip,
/// so a distant member may catch up only after minutes.
struct SlowSnapshots {
    private let run: SimulationRun
    private var receivedByteCount: UInt64 = 0

    init(_ run: SimulationRun) { self.run = run }

    /// Whether more has arrived than at the last call.
    mutating func haveAdvanced() throws -> Bool {
        guard run.scenario.cluster.bounds.number("snapshot") != nil else { return false }
        let gateway = run.gateway
        let shards = try gateway.nodes.flatMap { try gateway.status(of: $0)?.shards ?? [] }
        let incoming = shards.flatMap(\.snapshots).filter { $0.phase == .receiving }
        let before = receivedByteCount
        receivedByteCount = incoming.reduce(0) { $0 + $1.byteCount }
        return receivedByteCount > before
    }
}
