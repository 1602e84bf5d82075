import Environment

/// etcd as a cluster of three on this machine, if it is installed: values of the same size, peers
/// with mutual TLS as ours.
///
/// Requests go through the JSON gateway of its own process, one at a time on each connection: a
/// hop, a translation and HTTP that our members' load, in the leader's process, does not have.
struct EtcdBench {
    let directory: String
    let cleanup: BenchCleanup
    let tell: (String) -> Void

    private static let connectionCount = 256
    private static let requestCount = 20_000

    func run() throws {
        guard let program = EtcdCluster.program else {
            return tell("etcd: not on PATH (Debian's etcd-server has it); left out")
        }
        tell(
            "etcd: three processes, mutual TLS between them, values of "
                + "\(BenchEntry.byteCount) bytes, through its JSON gateway,")
        tell("  a hop, HTTP and JSON that our load does not have")
        let cluster = try EtcdCluster(program, in: directory, cleanup)
        defer { cluster.stop() }
        let leader = try cluster.waitForLeader().address
        _ = load(leader, count: 2000, perSecond: nil)
        let before = cluster.syncCount
        let peak = load(leader, count: Self.requestCount, perSecond: nil)
        tell(row("\(Self.connectionCount) connections, as fast as they answer", peak))
        let after = cluster.syncCount
        let rate = max(1, peak.perSecond / 2)
        let half = load(leader, count: Self.requestCount / 2, perSecond: rate)
        tell(row("open loop at \(Int(rate)) a second", half))
        let each = (after - before) / Double(Self.requestCount)
        tell(
            BenchText.row(
                "  all members, for each entry at saturation",
                "\(BenchText.format(each, 4)) fsyncs of the log"))
    }

    private func row(_ name: String, _ result: LoadResult) -> String {
        BenchText.row(
            name,
            "\(BenchText.format(result.perSecond)) entries/s, p50 \(result.percentile(50)) µs, "
                + "p99 \(result.percentile(99)) µs, \(result.failureCount) failed")
    }

    private func load(_ address: SocketAddress, count: Int, perSecond: Double?) -> LoadResult {
        LoadGenerator.run(
            LoadTraffic(
                addresses: [address], connectionCount: Self.connectionCount, perSecond: perSecond,
                makeClient: EtcdCluster.gatewayClient), for: .requests(count))
    }
}
