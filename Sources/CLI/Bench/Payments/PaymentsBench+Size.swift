import ConfigText
import Glibc
import Node
import Primitives

/// The cost of stored payments and of idle shards.
extension PaymentsBench {
    static let shardCountWanted: Int = 10_000

    /// The times that must not grow with the stored payments.
    private struct Times {
        let start: Figure
        let list: Figure
        let reconcile: Figure
    }

    func measureMemory() throws {
        let cluster: SunnyCluster = try startCluster(nodeCount: 3)
        let gateway: Gateway = Gateway(cluster: cluster, merchant: try cluster.makeMerchant())
        let use: ProcessUse = ProcessUse(Array(cluster.pids.prefix(3)))
        use.waitUntilQuiet()
        let idle: [(own: Double, children: Double)] = use.residentBytes
        report.add(
            "memory.idle", megabytes("memory of an idle node", idle.map(\.own)), goal: .most(100))
        if idle.contains(where: { $0.children > 0 }) {
            report.add(
                "memory.idle.vault", megabytes("  besides, its HSM's process", idle.map(\.children))
            )
        }
        let (tenth, half, all): (Int, Int, Int) = (
            options.stored / 10, options.stored / 2, options.stored
        )
        var loads: [LoadResult] = try store(from: 0, to: tenth, in: gateway)
        let few: Times = try times(gateway, stored: tenth)
        loads += try store(from: tenth, to: half, in: gateway)
        let before: [Double] = resident(cluster)
        loads += try store(from: half, to: all, in: gateway)
        let after: [Double] = resident(cluster)
        let many: Times = try times(gateway, stored: all)
        report.add("memory.stored", megabytes("memory of a node with \(all) payments", after))
        let growth: Double = zip(after, before).map { ($0 - $1) / Double(all - half) }.max() ?? 0
        report.add("memory.growth", Figure("  growth a payment, from \(half) on", "B", [growth]))
        let bytes: Double = Double(try cluster.stopAndMeasureState()) / Double(all)
        report.add(
            "memory.disk", Figure("stored for a payment, each replica", "B", [bytes]),
            goal: .most(600))
        let longest: Double = loads.map { $0.milliseconds(at: 100) }.max() ?? 0
        report.add(
            "memory.longest", Figure("longest request of these \(all)", "ms", [longest]),
            goal: .most(200))
        // Ten times the payments: a time that is proportional to them is far beyond twice.
        for (id, name, large, small) in [
            ("start", "start after kill -9", many.start, few.start),
            ("list", "a list of 10", many.list, few.list),
            ("reconcile", "reconcile for each", many.reconcile, few.reconcile),
        ] {
            report.add(
                "memory.\(id)",
                Figure("\(name), \(large.name)", large.unit, large.rounds, failed: large.failed),
                beside: small, goal: .most(2))
        }
    }

    /// Of the largest node.
    private func megabytes(_ name: String, _ bytes: [Double]) -> Figure {
        Figure(name, "MB", [(bytes.max() ?? 0) / 1e6])
    }

    private func resident(_ cluster: SunnyCluster) -> [Double] {
        ProcessUse(Array(cluster.pids.prefix(3))).residentBytes.map(\.own)
    }

    private func store(from start: Int, to end: Int, in gateway: Gateway) throws -> [LoadResult] {
        // In portions, between which there is progress to tell.
        let portion: Int = 20_000
        var results: [LoadResult] = []
        for done in stride(from: start, to: end, by: portion) {
            tell("storing payments: \(done) of \(options.stored)")
            let result: LoadResult = LoadGenerator.run(
                try subject(gateway).traffic, for: .requests(min(portion, end - done)))
            guard result.failureCount == 0 else {
                throw CommandFailure(
                    .unavailable, "\(result.failureCount) payments failed",
                    remedy: "run with --dir, which keeps the logs")
            }
            tell(
                "\(BenchText.format(result.perSecond))/s, the longest "
                    + "\(BenchReport.number(result.milliseconds(at: 100))) ms")
            results.append(result)
        }
        ProcessUse(gateway.cluster.pids).waitUntilQuiet()
        return results
    }

    private func times(_ gateway: Gateway, stored: Int) throws -> Times {
        let cluster: SunnyCluster = gateway.cluster
        let name: String = "\(stored) payments"
        var (starts, lists): ([Double], [LoadResult]) = ([], [])
        for round in rounds {
            let leader: Int = try cluster.leader(of: gateway.merchant)
            var traffic: LoadTraffic = try subject(gateway, .only(.list), at: [leader]).traffic
            traffic.connectionCount = 1
            lists.append(LoadGenerator.run(traffic, for: .requests(20)))
            // Without a role, so that no election is a part of the time.
            let busy: [Int] = [leader, try cluster.waitForLinks()]
            let follower: Int = cluster.nodes.first { !busy.contains($0) } ?? 0
            let start: Double = try cluster.crashAndStart(follower) / .seconds(1)
            tell("start with \(name), \(round): \(BenchReport.number(start)) s")
            starts.append(start)
            try cluster.waitUntilWhole()
        }
        tell("reconciling \(name)")
        let time: Duration = try ContinuousClock().measure(cluster.reconcile)
        return Times(
            start: Figure(name, "s", starts), list: .latency(name, at: 50, lists),
            reconcile: Figure(name, "µs", [time / .microseconds(1) / Double(stored)]))
    }

    func measureIdleShards() throws {
        let most: Int = min(Self.shardCountWanted, NodeConfiguration.shardCountMax)
        let count: Int = options.shards ?? most
        report.add(
            "shards.most", Figure("shards that a node takes", "", [Double(most)]),
            goal: .least(Double(Self.shardCountWanted)))
        let usual: [Double] = try idleShares(shardCount: 4)
        let many: [Double] = try idleShares(shardCount: count)
        report.add("shards.usual", Figure("idle node with 4 shards", "% of a core", usual))
        report.add(
            "shards.idle", Figure("idle node with \(count) shards", "% of a core", many),
            goal: .most(1))
        let added: [Double] = zip(many, usual).map { $0 - $1 }
        report.add("shards.added", Figure("  of that, beyond 4 shards", "% of a core", added))
    }

    /// Per cent of a core in each round, of the busiest of three nodes.
    private func idleShares(shardCount: Int) throws -> [Double] {
        let cluster: SunnyCluster = try startCluster(nodeCount: 3, shardCount: shardCount)
        try cluster.waitUntilWhole()
        let use: ProcessUse = ProcessUse(Array(cluster.pids.prefix(3)))
        // Each new shard commits its first day, and rests after two quiet passes of its chores.
        let settling: Int = shardCount / 60
        if settling > 0 { tell("waiting \(settling) s for the first chores") }
        sleep(UInt32(settling))
        use.waitUntilQuiet()
        return withExtendedLifetime(cluster) {
            rounds.map { round in
                let before: [Double] = use.seconds
                let time: Duration = ContinuousClock().measure {
                    usleep(UInt32(options.seconds * 1e6))
                }
                let busiest: Double = zip(use.seconds, before).map { $0 - $1 }.max() ?? 0
                let share: Double = 100 * busiest / (time / .seconds(1))
                tell("\(shardCount) shards, \(round): \(BenchReport.number(share)) % of a core")
                return share
            }
        }
    }
}
