/// More payments than a shard can take: from one merchant, and from one beside others.
extension PaymentsBench {
    private static let neighbourCount: Int = 3

    func measureOverload() throws {
        let cluster: SunnyCluster = try startCluster(nodeCount: 3, shardCount: 1)
        let merchants: [Subject] = try (0...Self.neighbourCount).map { _ in
            try subject(Gateway(cluster: cluster, merchant: try cluster.makeMerchant()))
        }
        let first: Double = try warm(merchants[0])
        // A new shard is faster than it can stay, until its cache is full.
        _ = LoadGenerator.run(merchants[0].traffic, for: .seconds(7.5 * options.seconds))
        var flood: LoadTraffic = merchants[0].traffic
        flood.mayBeShed = true
        // More than wait before shedding begins, and fewer than three nodes take from one address.
        flood.connectionCount = min(2400, max(900, Int(1.5 * first)))
        measureTwice(flood, merchants[0].traffic, cluster)
        measureShares(flood, beside: merchants.dropFirst().map(\.traffic), cluster)
        try cluster.reconcile()
    }

    private func measureTwice(_ flood: LoadTraffic, _ closed: LoadTraffic, _ cluster: SunnyCluster)
    {
        var (peaks, results): ([LoadResult], [LoadResult]) = ([], [])
        for round in rounds {
            let peak: LoadResult = overload(cluster, [closed], "the peak, \(round)")[0]
            peaks.append(peak)
            results += overload(cluster, [flood.at(2 * peak.perSecond)], "twice that, \(round)")
        }
        let peak: Figure = .rate("the peak", peaks)
        report.add("overload.peak", .rate("payments of one merchant on one shard", peaks))
        let inTime: Figure = Figure(
            "served within a second, at twice the peak", "/s",
            results.map { Double($0.timelyCount) / $0.seconds }, failed: Figure.failures(results))
        report.add("overload.goodput", inTime, beside: peak, goal: .least(0.8))
        report.add("overload.p99", .latency("  p99 of those served", results))
        report.add(
            "overload.shed",
            Figure("  shed", "/s", results.map { Double($0.shedCount) / $0.seconds }))
    }

    private func measureShares(
        _ flood: LoadTraffic, beside neighbours: [LoadTraffic], _ cluster: SunnyCluster
    ) {
        var (flooded, calm, offered): ([LoadResult], [LoadResult], [Double]) = ([], [], [])
        for round in rounds {
            let peak: LoadResult = overload(cluster, [neighbours[0]], "the peak, \(round)")[0]
            let share: Double = peak.perSecond / Double(neighbours.count + 1)
            let others: [LoadTraffic] = neighbours.map { $0.at(0.75 * share) }
            offered.append(0.75 * share)
            let results: [LoadResult] = overload(
                cluster, [flood.at(5 * share)] + others, "one floods, \(round)")
            flooded += results.dropFirst()
            calm += overload(
                cluster, [flood.at(results[0].perSecond)] + others, "the admitted load, \(round)"
            ).dropFirst()
        }
        report.add(
            "overload.others", .rate("a merchant beside one with five times its share", flooded),
            beside: Figure("offered", "/s", offered), goal: .least(0.95))
        report.add(
            "overload.others.p99", .latency("  its p99", flooded),
            beside: .latency("the same admitted load", calm), goal: .most(1.2))
    }

    /// Longer than other loads, as its first second only fills the queue.
    private func overload(_ cluster: SunnyCluster, _ traffic: [LoadTraffic], _ label: String)
        -> [LoadResult]
    {
        let results: [LoadResult] = LoadGenerator.run(traffic, for: .seconds(2.5 * options.seconds))
        ProcessUse(cluster.pids).waitUntilQuiet()
        let parts: [String] = results.map {
            "\(BenchText.format($0.perSecond))/s, "
                + "p99 \(BenchReport.number($0.milliseconds(at: 99))) ms"
        }
        tell("\(label): \(parts.joined(separator: "; ")); \(results[0].shedCount) shed")
        for failure in results.compactMap(\.firstFailure) { tell("the first failure: \(failure)") }
        return results
    }
}
