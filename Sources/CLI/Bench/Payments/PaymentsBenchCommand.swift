import ArgumentParser
import CommandKit
import ConfigText
import Glibc

/// `sunny bench payments`: clusters beside etcd, PostgreSQL, a bare echo and the disk.
struct PaymentsBenchCommand: ParsableCommand {
    /// In the order in which they run.
    enum Part: String, CaseIterable, ExpressibleByArgument {
        case peak, ramp, mix, reads, live, bounds, follower, acquirer
        case badInput = "bad-input"
        case overload, memory, shards, https
        case inFlight = "in-flight"
    }

    /// Values with commas between them.
    struct List<Value: ExpressibleByArgument & Hashable & Sendable>: ExpressibleByArgument, Sendable
    {
        let values: [Value]

        init(_ values: [Value]) { self.values = values }

        init?(argument: String) {
            let words: [Substring] = argument.split(
                separator: ",", omittingEmptySubsequences: false)
            values = words.compactMap { Value(argument: String($0)) }
            guard Set(values).count == words.count else { return nil }
        }

        var defaultValueDescription: String {
            values.map(\.defaultValueDescription).joined(separator: ",")
        }
    }

    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "payments",
        abstract: "Benchmark clusters against etcd, PostgreSQL, a bare HTTP echo and the disk.",
        discussion: """
            EXAMPLE:
              sunny bench payments
              sunny bench payments --only peak --nodes 3 --output json
              sunny bench payments --only mix --mix pay=1,retrieve=9 --rates 500,1000,2000

            Starts all processes itself, on the loopback, and takes about ten minutes. Skips etcd \
            or PostgreSQL if it is not installed. A missed goal is not an error: the exit code is \
            1 only when a part could not be measured.

            PARTS:
              peak       payments in a closed loop, and their CPU time
              ramp       latency of payments at rising rates, in an open loop
              mix        the same for the requests of --mix
              reads      retrieves at the leader and at a follower
              live       live payments with a customer, rules, a risk model and a webhook
              bounds     the rates that one merchant and one owner of links can reach
              follower   throughput while a follower is stalled
              acquirer   latency while the preferred acquirer is dead
              bad-input  latency beside a slow reader, idle connections, a hot merchant
              overload   one merchant's peak rate, twice that load, and fair shares
              memory     memory, disk, stalls, start and lists as payments accumulate
              shards     CPU time of idle shards
              https      latency that a node adds to a processor's calls of 300 ms
              in-flight  2,000 payments at once at a processor that takes 3 s
            """)

    @Option(help: "The parts to run, with commas between them. [default: all]")
    var only: List<Part>?

    @Option(help: "The sizes of the clusters in peak, ramp and mix; other parts use three nodes.")
    var nodes: List<Int> = List([1, 3, 5])

    @Option(help: "The numbers of connections in peak; other parts use the largest.")
    var connections: List<Int> = List([16, 64])

    @Option(help: "The number of rounds. Each figure is their median.")
    var rounds: Int = 5

    @Option(help: "The duration of each load test.")
    var period = DurationArgument.seconds(2)

    var seconds: Double { Double(period.milliseconds) / 1000 }

    @Option(help: "Requests a second in ramp, mix and https. [default: 10 to 110 % of a peak; 200]")
    var rates: List<Int>?

    @Option(help: "Weights of pay, create, confirm, capture, refund, retrieve and list.")
    var mix: PaymentMix = .usual

    @Option(help: "The number of payments that the memory part stores.")
    var stored: Int = 20_000

    @Option(help: "The number of shards in the shards part. [default: 10000, or a node's maximum]")
    var shards: Int?

    @Option(help: "pgbench's scale, each unit of which takes 60 MB of disk; 0 for no PostgreSQL.")
    var postgresScale: Int = 64

    @Flag(help: "Connect to nodes, etcd and the echo with TLS.")
    var tls: Bool = false

    @Flag(help: "Keep the nodes' keys in a file, and not in SoftHSM2.")
    var softwareVault: Bool = false

    @Option(help: "Another build of sunny, to run as nodes and acquirers.", completion: .file())
    var binary: String?

    @Option(help: "The file for the plot of ramp and mix.", completion: .file())
    var plot: String = "sunny-bench.svg"

    @OptionGroup var place: BenchFolderOption
    @OptionGroup var output: OutputOption

    var parts: [Part] { Part.allCases.filter { only?.values.contains($0) ?? true } }

    func validate() throws {
        guard nodes.values.allSatisfy(DemoSettings.nodeCounts.contains) else {
            throw ValidationError("--nodes takes 1, 3 and 5")
        }
        guard (0.1...600).contains(seconds) else {
            throw ValidationError("--period takes 100ms to 10min")
        }
        let bounds: [(name: String, values: [Int], range: ClosedRange<Int>)] = [
            ("connections", connections.values, 1...1000), ("rounds", [rounds], 1...100),
            ("rates", rates?.values ?? [], 1...1_000_000), ("stored", [stored], 100...100_000_000),
            ("shards", [shards ?? 1], 1...PaymentsBench.shardCountWanted),
            ("postgres-scale", [postgresScale], 0...1000),
        ]
        for (name, values, range) in bounds where !values.allSatisfy(range.contains) {
            throw ValidationError("--\(name) takes \(range.lowerBound) to \(range.upperBound)")
        }
    }

    func run() throws {
        try SunnyCluster.check(binary: binary)
        // Before the measurements, which a wrong path would waste.
        let isPlotNew: Bool = !Files.exists(plot)
        let plotFile: Int32? = parts.contains(.ramp) || parts.contains(.mix) ? try openPlot() : nil
        try BenchCleanup.around { cleanup in
            if plotFile != nil, isPlotNew {
                cleanup.add { if Files.read(plot)?.isEmpty == true { unlink(plot) } }
            }
            var report: BenchReport = try PaymentsBench(self, cleanup).run()
            if let plotFile {
                _ = ftruncate(plotFile, 0)
                let isWritten: Bool = Console.write(
                    Array(LatencyPlot(report.curves).svg.utf8), to: plotFile)
                report.notes.append(
                    isWritten
                        ? "Latency against rate is plotted in \(plot)."
                        : "The plot could not be written to \(plot).")
                if !isWritten { report.failedParts.append("plot") }
            }
            output.tell(report, report.text)
            guard report.failedParts.isEmpty else { throw ExitCode.failure }
        }
    }

    private func openPlot() throws(CommandFailure) -> Int32 {
        let descriptor: Int32 = open(plot, O_WRONLY | O_CREAT | O_CLOEXEC, 0o644)
        guard descriptor >= 0 else {
            throw CommandFailure(
                .unavailable, "the plot cannot be written: \(String(cString: strerror(errno)))",
                at: plot, remedy: "name another file: --plot FILE")
        }
        return descriptor
    }
}
