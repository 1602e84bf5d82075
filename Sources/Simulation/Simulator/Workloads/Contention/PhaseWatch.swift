import Cluster
import Gateway
import Node
import Payments
import Primitives
import Topology

/// What a cluster can be in the middle of when something breaks.
public enum ClusterPhase: String, CaseIterable, Sendable {
    /// The shard has no leader.
    case election
    /// A leader has begun to serve within the last second.
    case handOver = "hand-over"
    /// A replica lacks entries.
    case replication
    /// A replica lacks entries that the log no longer has.
    case snapshot
    /// A node joins, leaves, or is replaced.
    case membership
    /// The shard's replicas move to other nodes, by a change of its configuration.
    case shardMove = "shard-move"
    /// A node is down, or has not started yet.
    case restart
    /// An authorization has no answer yet.
    case authorization
    /// The acquirer has to be told that money is given back.
    case reversal
    /// A capture or refund is not acknowledged yet.
    case settlement
    /// The merchant's server has refused an event, or not answered.
    case webhook
}

/// Looks at the cluster some times a second, so that it can be said which faults met which phases.
//
// Proof of `Sendable`: a world and all its loops run on one thread.
final class PhaseWatch: @unchecked Sendable {
    private let gateway: GatewayWorld
    /// What the shard's leader saw last, by its place.
    private var sights: [Int: Set<ClusterPhase>] = [:]
    private var leader: (place: Int, since: Duration)?
    /// By the fault's name.
    private(set) var counts: [String: [ClusterPhase: Int]] = [:]
    private var isStopped = false

    init(_ gateway: GatewayWorld) {
        self.gateway = gateway
    }

    func start() {
        guard !isStopped else { return }
        for (place, node) in gateway.nodes.enumerated() {
            guard let running = node.running, let loop = node.process.incarnation?.loop,
                !node.process.isPaused
            else {
                sights[place] = nil
                continue
            }
            loop.start(running) { [self] running in
                let status = await running.clusterStatus()
                let books = await running.servedBooks(of: [gateway.askedGroup])
                take(status, books.flatMap(\.payments), of: place)
            }
        }
        gateway.world.schedule(after: .milliseconds(100)) { [self] in start() }
    }

    func stop() { isStopped = true }

    private func take(_ status: ClusterStatus, _ payments: [Payment], of place: Int) {
        let shard = status.shards.first { $0.group == gateway.askedGroup }
        guard let shard, shard.isServing else {
            sights[place] = nil
            return
        }
        if leader?.place != place { leader = (place, gateway.world.elapsed) }
        var phases: Set<ClusterPhase> = []
        let placement = status.topology.shards.dropFirst(Int(shard.group.rawValue)).first
        if placement?.isSettled == false { phases.insert(.shardMove) }
        for lag in shard.lags.values where lag > 0 {
            phases.insert(shard.lastIndex - lag + 1 < shard.firstIndex ? .snapshot : .replication)
        }
        for payment in payments {
            if case .processing = payment.status { phases.insert(.authorization) }
            switch payment.nextEffect?.kind {
            case .reversal, .partialReversal: phases.insert(.reversal)
            case .capture, .refund: phases.insert(.settlement)
            case nil: break
            }
        }
        sights[place] = phases
    }

    /// Something is about to break.
    func note(_ fault: String) {
        var phases = sights.values.reduce(into: Set()) { $0.formUnion($1) }
        if sights.isEmpty { phases.insert(.election) }
        if let leader, gateway.world.elapsed - leader.since < .seconds(1) {
            phases.insert(.handOver)
        }
        if gateway.nodes.contains(where: { $0.running == nil }) { phases.insert(.restart) }
        if gateway.nodes.contains(where: { !$0.hasJoined }) { phases.insert(.membership) }
        if gateway.hooks.hasRefused { phases.insert(.webhook) }
        for phase in phases { counts[fault, default: [:]][phase, default: 0] += 1 }
    }
}
