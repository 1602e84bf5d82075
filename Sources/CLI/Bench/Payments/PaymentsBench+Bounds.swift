import CommandKit
import ConfigText
import Glibc

/// The rates at which one thread of a shard's leader, or of the links' owner, would fill a core.
extension PaymentsBench {
    func measureBounds() throws {
        let gateway: Gateway = try gateway()
        let cluster: SunnyCluster = gateway.cluster
        var subject: Subject = try subject(gateway)
        // Each node takes as many, so that two nodes differ only by their roles.
        subject.traffic.connectionCount = max(1, connectionCount / 3) * 3
        var results: [LoadResult] = []
        // The busiest thread's seconds for a payment, in each round.
        var (leader, owner, follower): ([Double], [Double], [Double]) = ([], [], [])
        for round in rounds {
            let roles: (leader: Int, owner: Int) = try cluster.separateRoles(of: gateway.merchant)
            let pids: [pid_t] = cluster.pids
            let before: [[String: Double]] = pids.map(ProcessUse.threadSeconds)
            let result: LoadResult = turn(subject, round).result
            let busiest: [Double] = zip(pids.map(ProcessUse.threadSeconds), before).map {
                now, before in
                (now.map { $0.value - (before[$0.key] ?? 0) }.max() ?? 0) / Double(result.doneCount)
            }
            guard roles == (try cluster.leader(of: gateway.merchant), try cluster.waitForLinks())
            else {
                report.notes.append("In the part bounds, \(round) is left out: a role has moved.")
                continue
            }
            results.append(result)
            leader.append(busiest[roles.leader])
            owner.append(busiest[roles.owner])
            follower.append(
                busiest[cluster.nodes.first { $0 != roles.leader && $0 != roles.owner } ?? 0])
        }
        func add(_ id: String, _ name: String, _ seconds: [Double]) {
            let rates: [Double] = seconds.filter { $0 > 0 }.map { 1 / $0 }
            report.add("bounds.\(id)", Figure(name, "/s", rates, failed: Figure.failures(results)))
        }
        add("merchant", "bound of one merchant: its shard's leader", leader)
        add("owner", "bound of the links' owner, which also follows the shard", owner)
        add("links", "  of its links alone", zip(owner, follower).map { $0 - $1 })
        add("follower", "bound of a follower", follower)
    }
}
