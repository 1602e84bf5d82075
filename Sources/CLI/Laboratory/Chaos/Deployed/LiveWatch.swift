import Admin
import Chaos
import CommandKit
import ConfigText
import Environment

/// Watches the payments of a deployed cluster's real customers during a run.
///
/// The nodes count a failure only when its request ends, which takes 25 seconds without a quorum,
/// and a dead node counts nothing. So a shard without a leader is harm too, and so is a cluster
/// that the harness cannot see.
final class LiveWatch {
    struct Limits {
        let failureCount: Int
        let outage: Duration
    }

    private let cluster: DeployedCluster
    private let limits: Limits
    private let front: RealFront
    private var readings: [Int: Vitals] = [:]
    private var failureCount = 0.0
    /// By shard, the last time at which a node served it.
    private var servedAt: [UInt32: Duration] = [:]
    /// By node, since when its metrics are missing although it is ready and without a fault.
    private var unreadSince: [Int: Duration] = [:]
    private var isTargeted: (Int) -> Bool = { _ in false }
    /// Called once.
    private var onHarm: ((String) -> Void)?

    private static let interval = Duration.milliseconds(500)
    /// Beyond the outage limit, as a busy node may miss some readings.
    private static let unreadGrace = Duration.seconds(20)

    init(_ cluster: DeployedCluster, _ limits: Limits, _ front: RealFront) {
        (self.cluster, self.limits, self.front) = (cluster, limits, front)
    }

    /// Whether it has every node's counters, from which failures count.
    var isWatching: Bool { readings.count == cluster.nodes.count }

    func start(isTargeted: @escaping (Int) -> Bool, onHarm: @escaping (String) -> Void) {
        (self.isTargeted, self.onHarm) = (isTargeted, onHarm)
        for node in cluster.nodes.indices { read(node) }
    }

    func stop() { onHarm = nil }

    func take(_ page: ClusterPage?) {
        for shard in page?.shards ?? [] where shard.slots != nil {
            if shard.isServing || servedAt[shard.shard] == nil {
                servedAt[shard.shard] = front.elapsed
            }
        }
        if let shard = servedAt.filter({ front.elapsed - $0.value > limits.outage }).keys.min() {
            report("no node has served shard \(shard) for \(ChaosText.time(limits.outage))")
        }
    }

    private func read(_ node: Int) {
        let own = cluster.nodes[node].admin
        // A node may serve on while the tunnel to it is broken.
        let peer = front.readyNodes.first { $0 != node }.map { cluster.nodes[$0].admin }
        let query = PercentCoding.query([("node", cluster.nodes[node].name), ("page", "metrics")])
        front.inbox.work { () -> [UInt8]? in
            let direct = try? LocalHTTP.get("/metrics", from: own, seconds: 1)
            if let direct, direct.status == 200 { return direct.body }
            let answer = peer.flatMap {
                try? LocalHTTP.get("/admin/peer?" + query, from: $0, seconds: 1)
            }
            return answer?.status == 200 ? answer?.body : nil
        } then: { [self] text in
            if let text { count(text, of: node) }
            noteReading(of: node, isMissing: text == nil)
            if onHarm != nil { front.schedule(after: Self.interval) { self.read(node) } }
        }
    }

    private func noteReading(of node: Int, isMissing: Bool) {
        guard isMissing, front.readyNodes.contains(node), !isTargeted(node) else {
            return unreadSince[node] = nil
        }
        let (since, limit) = (unreadSince[node] ?? front.elapsed, limits.outage + Self.unreadGrace)
        unreadSince[node] = since
        guard front.elapsed - since > limit else { return }
        onHarm?(
            "live payments are not watched: \(cluster.nodes[node].name) has given no metrics for "
                + ChaosText.time(limit))
        stop()
    }

    private func count(_ text: [UInt8], of node: Int) {
        let (paid, shed) = ("sunny_payments_total", "sunny_requests_shed_total")
        let start = "process_start_time_seconds"
        let now = Vitals(text, only: [paid, shed, start])
        guard let before = readings.updateValue(now, forKey: node) else { return }
        let growth = now.sum(start) == before.sum(start) ? now.since(before) : now
        failureCount +=
            growth.sum(paid, #"mode="live",outcome="failed""#) + growth.sum(shed, #"mode="live""#)
        if failureCount > Double(limits.failureCount) {
            report("\(Plural.text(Int(min(failureCount, 1e9)), "live request")) failed")
        }
    }

    private func report(_ harm: String) {
        onHarm?("live payments suffer: \(harm)")
        stop()
    }
}
