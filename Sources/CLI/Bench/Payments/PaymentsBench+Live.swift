import CommandKit
import ConfigText

/// The path that users get, beside the plain payment.
extension PaymentsBench {
    func measureLivePath() throws {
        let plain: Subject = try subject(try gateway())
        // Packs and models act on all merchants, so the plain payment needs a cluster without them.
        let cluster: SunnyCluster = try startCluster(nodeCount: 3, isLive: true)
        tell("installing a rule pack and a risk model, and creating customers")
        let path: LivePath = try LivePath(cluster, connectionCount: connectionCount)
        try warm(path.subject)
        var (plainTurns, turns): ([Turn], [Turn]) = ([], [])
        for round in rounds {
            plainTurns.append(turn(plain, round))
            turns.append(turn(path.subject, round))
        }
        let (plainResults, results) = (plainTurns.map(\.result), turns.map(\.result))
        if let failed = (plainResults + results).first(where: { $0.failureCount > 0 }) {
            throw CommandFailure(
                .unavailable, "a payment failed: \(failed.firstFailure ?? "no answer")",
                remedy: "run with --dir, which keeps the logs")
        }
        try path.verify(newest: results.map(\.doneCount).reduce(0, +))
        report.add(
            "live", .rate("live payments, \(connectionCount) connections", results),
            beside: .rate("plain", plainResults))
        report.add(
            "live.p99", .latency("  their p99", results), beside: .latency("plain", plainResults))
        report.add(
            "live.processor", processorTime("processor for a live payment", turns),
            beside: processorTime("plain", plainTurns), goal: .most(1.2))
        try addShares("live.processor", of: path.gateway, turns)
    }
}
