import CommandKit
import Environment
import Foundation
import Glibc

/// Payments over HTTP against a demo of its own: one node, one acquirer, this machine's disk.
struct GatewayBench {
    struct Row {
        let name: String
        let perSecond: Double
        let p50Microseconds: Int64
        let p99Microseconds: Int64
        let failures: Int
    }

    /// Work that the node did for each payment.
    struct Work {
        let fsyncs: Double
        let statements: Double
        let journalBytes: Double
    }

    let directory: String
    let paymentCount: Int

    private struct Demo: Decodable {
        struct Node: Decodable {
            let http: String
            let admin: String
        }
        let api_key: String
        let nodes: [Node]
    }

    private func startDemo(
        in directory: String, _ options: [String] = [], _ cleanup: BenchCleanup
    ) throws -> (demo: Demo, http: SocketAddress, admin: SocketAddress) {
        cleanup.add { try? runSunny(["demo", "stop", "--dir", directory]) }
        try runSunny(
            [
                "demo", "--dir", directory, "--detach", "--nodes", "1", "--acquirers", "1",
            ] + options)
        let data = try Data(contentsOf: URL(fileURLWithPath: directory + "/demo.json"))
        let demo = try JSONDecoder().decode(Demo.self, from: data)
        guard let node = demo.nodes.first, let http = Self.address(node.http),
            let admin = Self.address(node.admin)
        else { throw BenchError.noDemo }
        return (demo, http, admin)
    }

    /// Payments a second with each vault: the medians of five loads, taken in turn.
    func compareVaults(_ cleanup: BenchCleanup) throws -> (hardware: Double, software: Double) {
        let demos = [
            try startDemo(in: directory + "-hsm", [], cleanup),
            try startDemo(in: directory + "-software", ["--software-vault"], cleanup),
        ]
        var rates: [[Double]] = [[], []]
        for turn in 0..<10 {
            let (demo, http, _) = demos[turn % 2]
            let result = load(
                http, demo.api_key, count: paymentCount, connections: 64, rate: nil)
            guard result.failureCount == 0 else { throw BenchError.failedPayments }
            rates[turn % 2].append(result.perSecond)
        }
        return (rates[0].sorted()[2], rates[1].sorted()[2])
    }

    func run(_ cleanup: BenchCleanup) throws -> (rows: [Row], work: Work) {
        let (demo, http, admin) = try startDemo(in: directory, [], cleanup)

        _ = load(http, demo.api_key, count: 200, connections: 8, rate: nil)
        let before = BenchMetrics.read(at: admin)
        var rows: [Row] = []
        for connections in [16, 64] {
            let peak = load(
                http, demo.api_key, count: paymentCount, connections: connections,
                rate: nil)
            rows.append(Self.row("\(connections) connections, as fast as they answer", peak))
            let rate = max(1, peak.perSecond / 2)
            let half = load(
                http, demo.api_key, count: paymentCount, connections: connections,
                rate: rate)
            rows.append(
                Self.row("\(connections) connections, open loop at \(Int(rate)) a second", half))
        }
        let after = BenchMetrics.read(at: admin)
        let payments = Double(paymentCount * 4)
        func each(_ name: String) -> Double {
            ((after[name] ?? 0) - (before[name] ?? 0)) / payments
        }
        let work = Work(
            fsyncs: each("sunny_journal_syncs_total"),
            statements: each("sunny_state_statements_total"),
            journalBytes: each("sunny_journal_bytes_total"))
        return (rows, work)
    }

    private func load(
        _ address: SocketAddress, _ key: String, count: Int, connections: Int, rate: Double?
    ) -> LoadResult {
        LoadGenerator.run(
            LoadTraffic(
                addresses: [address], connectionCount: connections, perSecond: rate,
                makeClient: BenchShop(key: key).clients(.only(.pay))), for: .requests(count))
    }

    private static func row(_ name: String, _ result: LoadResult) -> Row {
        Row(
            name: name, perSecond: result.perSecond, p50Microseconds: result.percentile(50),
            p99Microseconds: result.percentile(99), failures: result.failureCount)
    }

    private static func address(_ url: String) -> SocketAddress? {
        SocketAddress(url.replacingOccurrences(of: "http://", with: ""))
    }

    private func runSunny(_ arguments: [String]) throws {
        // Foundation's Process waits on a run loop, which a thread of the pool does not have.
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        posix_spawn_file_actions_addopen(&actions, STDOUT_FILENO, "/dev/null", O_WRONLY, 0)
        var words: [UnsafeMutablePointer<CChar>?] = (["sunny"] + arguments).map { strdup($0) }
        words.append(nil)
        defer { for word in words { free(word) } }
        var child: pid_t = 0
        var status: Int32 = 0
        guard posix_spawn(&child, Program.sunny, &actions, nil, words, environ) == 0,
            waitpid(child, &status, 0) == child, status == 0
        else { throw BenchError.noDemo }
    }
}

enum BenchError: Error, CustomStringConvertible {
    case noDemo, failedPayments

    var description: String {
        switch self {
        case .noDemo:
            "the demo that the benchmark runs against did not start; try 'sunny demo' by itself"
        case .failedPayments: "payments of the benchmark failed; --dir keeps the demo's logs"
        }
    }
}
