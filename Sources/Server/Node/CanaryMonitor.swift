import Cluster
import Environment
package import Primitives
import Records
package import Topology

/// Runs the judge of a canary on the leader of the meta group, which is a blue node.
actor CanaryMonitor: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    private weak var node: Node?
    /// Rounds run only during a canary, so that other times pay nothing for them.
    private var isRunning = false

    init(_ node: Node) {
        self.node = node
        loop = node.loop
    }

    func adopt(_ topology: Topology) {
        guard topology.release?.canary != nil, !isRunning, let node else { return }
        isRunning = true
        loop.spawn { await self.run(on: node) }
    }

    private func run(on node: Node) async {
        defer { isRunning = false }
        let cluster = node.cluster
        var judge: CanaryJudge?
        while await !node.isStopping, let canary = cluster.confirmedTopology.release?.canary {
            if node.keeper.host.servingTerm == nil {
                judge = nil
            } else {
                if judge?.canary.id != canary.id { judge = CanaryJudge(canary, at: loop.now) }
                let reports = await CanaryReports(node).all()
                let verdict = judge?.look(at: reports, in: cluster.confirmedTopology, now: loop.now)
                if let verdict { await reject(canary, verdict, on: node) }
            }
            await loop.sleep(for: CanaryJudge.interval)
        }
    }

    /// The audit log comes last, as the canary may lead its shard.
    private func reject(_ canary: Canary, _ verdict: CanaryVerdict, on node: Node) async {
        let reply = await node.change(.release(.reject(canary: canary.id, verdict)))
        guard case .done(let topology) = reply, topology.release?.verdict == verdict else { return }
        node.onNotice(.canaryRolledBack(reason: "\(verdict)"))
        let request = OperatorRequest(
            name: "", text: "JUDGE /admin/release/rollback?verdict=\(verdict.name)",
            certificate: [], signature: [])
        let policy = AuditPolicy(.staff)
        guard
            let line = await AuditLog(node).log(
                policy.request(request, known: ["verdict"]), mayWait: true)
        else { return }
        _ = await AuditLog(node).log(
            policy.result(of: line.number, isDone: true, text: "\(verdict)\n"), mayWait: true)
    }
}

/// Collects the nodes' reports on a canary.
package actor CanaryReports: NodePart {
    package let node: Node

    package init(_ node: Node) { self.node = node }

    /// A round trip to another region, and a reserve.
    private static let canaryReportTimeout = Duration.seconds(2)

    /// The reports of all nodes that answer, this one among them.
    package func all() async -> [MemberID: CanaryReport] {
        var reports = [cluster.seat.member: await cluster.canaryReport]
        let peers = cluster.members.peers.map(\.id)
        guard !peers.isEmpty else { return reports }
        let answers = await PeerRound(cluster).ask(
            peers, of: ClusterNode.canaryGroup, [], deadline: loop.now + Self.canaryReportTimeout)
        for (peer, bytes) in answers { reports[peer] = try? CanaryReport(encoded: bytes) }
        return reports
    }
}
