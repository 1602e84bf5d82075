import ArgumentParser
import Chaos
import CommandKit
import Dialects
import Foundation
import ISO8583
import Linearizability
import Node
import Simulator

struct SimulateGatewayCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "gateway", abstract: "Simulate nodes, an acquirer and clients under faults.",
        discussion: """
            EXAMPLE:
              sunny simulate gateway --nodes 3 --seeds 1..200
              sunny simulate gateway --dialect any --seeds 1..200
              sunny simulate gateway --nodes 3 --seed 42 --history history.ndjson
              sunny simulate gateway --seed 42 --faults seed-42.faults --trace

            The clients' history has to be linearizable for every payment. The command saves the \
            history of the first seed that fails. It then removes faults, clients and payments for \
            as long as the same check fails. The result is a minimal script for --faults.
            """)

    @OptionGroup
    var seeds: SeedRange

    @Flag(help: "Print every step. Needs --seed.")
    var trace = false

    @Flag(name: .customLong("print"), help: "Print the scenario of a seed, and do not run it.")
    var prints = false

    @Flag(help: "Run each seed twice and compare the traces.")
    var twice = false

    @Flag(
        help: "Count the faults in each phase of the cluster, to show gaps in coverage.")
    var phases = false

    @Option(help: "The number of nodes: 1, 3, 5, 7 or 9.")
    var nodes = 1

    @Option(help: "The number of edge nodes between clients and cluster. Edges get faults too.")
    var edges = 0

    @Option(help: "The number of merchants' shards.")
    var shards = 2

    @Option(help: "The number of payments by each of the four clients.")
    var payments = 20

    @Option(
        help: ArgumentHelp(
            "The acquirer's dialect: a shipped one, a file, or `any`, for each seed to draw a "
                + "shipped one.", valueName: "name|file"), completion: .file())
    var dialect: String?

    @Option(
        help: "Use the faults and sizes of this script. Needs --seed.", completion: .file())
    var faults: String?

    @Option(
        help: "Write the clients' history to this file, one request a line. Needs --seed.",
        completion: .file())
    var history: String?

    @Option(help: "The folder for the history and the script of a failing seed.")
    var into: String?

    @Flag(inversion: .prefixedNo, help: "Reduce the first failing seed to a minimal script.")
    var shrink = true

    @Option(name: .shortAndLong, help: "The output format. JSON has one line for each seed.")
    var output = OutputOption.Format.text

    func validate() throws {
        for (option, isGiven) in [
            ("--trace", trace), ("--faults", faults != nil), ("--history", history != nil),
            ("--print", prints),
        ] where isGiven && seeds.seed == nil {
            throw ValidationError("\(option) goes with --seed S")
        }
        guard [1, 3, 5, 7, 9].contains(nodes) else {
            throw ValidationError("--nodes takes 1, 3, 5, 7 or 9")
        }
        guard (1...NodeConfiguration.shardCountMax).contains(shards) else {
            throw ValidationError("--shards takes 1 to \(NodeConfiguration.shardCountMax)")
        }
        guard (0...8).contains(edges) else { throw ValidationError("--edges takes 0 to 8") }
        guard (1...1000).contains(payments) else {
            throw ValidationError("--payments takes 1 to 1000")
        }
    }

    func run() throws {
        let options = try readOptions()
        if prints, let seed = seeds.seed {
            return print(ScenarioWriter.text(GatewayPreset(seed: seed, options).plan))
        }
        var failures: [(seed: UInt64, problem: String)] = []
        var stepCount: UInt64 = 0
        var paymentCount = 0
        var virtual = Duration.zero
        var met = PhaseTable()
        let range = try seeds.range()
        let begun = ContinuousClock.now
        for seed in range {
            do {
                let verdict = try GatewayScenario.run(seed: seed, options: options)
                stepCount += verdict.stepCount
                paymentCount += verdict.paymentCount
                virtual += verdict.virtualDuration
                let problems = verdict.violations + (try repeated(verdict, options))
                report(verdict, problems)
                met.add(verdict)
                if let history { try write(verdict.history.ndjson, to: history) }
                guard let problem = problems.first else { continue }
                if failures.isEmpty { try keepHistory(of: verdict) }
                failures.append((seed, problem))
            } catch let failure as WorldFailure {
                print("seed \(seed) FAILED to run: \(failure)")
                failures.append((seed, "\(failure)"))
            }
        }
        if output == .text {
            if phases { print(met.text) }
            // With the traces and histories that were written, and each seed once.
            let speed = virtual / (ContinuousClock.now - begun)
            print(
                "\(Int(virtual / .seconds(1))) s of virtual time, \(Int(speed)) times as fast as a "
                    + "clock")
            print(
                "\(range.count) seeds, \(paymentCount) payments, \(stepCount) steps: "
                    + (failures.isEmpty
                        ? "every promise was kept" : "\(failures.count) FAILED"))
        }
        guard let first = failures.first else { return }
        if shrink { try shrink(first.seed, first.problem, options) }
        throw ExitCode(1)
    }

    private func readOptions() throws -> GatewayScenario.Options {
        var options = GatewayScenario.Options()
        options.paymentCount = payments
        options.nodeCount = nodes
        options.shardCount = shards
        let names = dialect == "any" ? Dialect.shippedNames : dialect.map { [$0] } ?? []
        for name in names { _ = try Dialect.load(name) }
        options.dialects = names
        if let faults {
            let text = try Files.text(of: faults)
            do {
                options = options.playing(try GatewayScript(text))
            } catch {
                throw ValidationError("\(faults): \(error)")
            }
        }
        guard edges == 0 || options.nodeCount > 1 else {
            throw ValidationError("--edges needs several nodes: add --nodes 3")
        }
        options.edgeCount = edges
        options.countsPhases = phases
        if trace { options.onTraceLine = { print($0) } }
        return options
    }

    private func repeated(
        _ verdict: GatewayScenario.Verdict, _ options: GatewayScenario.Options
    ) throws -> [String] {
        guard twice else { return [] }
        let second = try GatewayScenario.run(seed: verdict.seed, options: options)
        guard second.traceHash != verdict.traceHash else { return [] }
        return ["P8 a second run of the seed went another way"]
    }

    // MARK: A seed that fails

    private func keptFile(_ seed: UInt64, _ ending: String) throws -> String {
        let folder =
            into.map { URL(filePath: $0) }
            ?? FileManager.default.temporaryDirectory.appending(path: "sunny-simulate")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        return folder.appending(path: "seed-\(seed).\(ending)").path
    }

    private func write(_ bytes: [UInt8], to path: String) throws {
        try Data(bytes).write(to: URL(filePath: path))
    }

    private func keepHistory(of verdict: GatewayScenario.Verdict) throws {
        let path = try keptFile(verdict.seed, "ndjson")
        try write(verdict.history.ndjson, to: path)
        if output == .text { print("  what its clients saw: \(path)") }
    }

    private func shrink(
        _ seed: UInt64, _ problem: String, _ options: GatewayScenario.Options
    ) throws {
        var quiet = options
        quiet.onTraceLine = nil
        let preset = GatewayPreset(seed: seed, quiet)
        let (script, result) = (preset.script, try preset.shrink(problem))
        let path = try keptFile(seed, "faults")
        let lines = "# seed \(seed): \(result.violation.split(separator: "\n").first ?? "")\n"
        try write(Array((lines + result.script.text).utf8), to: path)
        guard output == .text else { return }
        print(
            "seed \(seed), \(script.faults.count) faults cut down to "
                + "\(result.script.faults.count) in \(result.runCount) runs, breaks:")
        print("  \(result.violation)")
        print("with these sizes and faults (\(path)):")
        for line in result.script.text.split(separator: "\n") { print("  \(line)") }
        print(
            "look at it with: sunny simulate gateway --seed \(seed) --faults \(path) --trace"
                + (dialect.map { " --dialect \($0)" } ?? "")
                + (edges > 0 ? " --edges \(edges)" : ""))
    }

    private static func json(_ counts: [String: [ClusterPhase: Int]]) -> String {
        let faults = counts.sorted { $0.key < $1.key }.map { fault, phases in
            let cells = ClusterPhase.allCases.map { "\"\($0.rawValue)\":\(phases[$0] ?? 0)" }
            return "\"\(fault)\":{\(cells.joined(separator: ","))}"
        }
        return "{\(faults.joined(separator: ","))}"
    }

    private func report(_ verdict: GatewayScenario.Verdict, _ problems: [String]) {
        switch output {
        case .json:
            let faults = verdict.faultCounts.sorted { $0.key < $1.key }
                .map { "\"\($0.key)\":\($0.value)" }.joined(separator: ",")
            print(
                "{\"seed\":\(verdict.seed),\"trace\":\"\(String(verdict.traceHash, radix: 16))\","
                    + "\"steps\":\(verdict.stepCount),\"payments\":\(verdict.paymentCount),"
                    + "\"requests\":\(verdict.requestCount),\"starts\":\(verdict.nodeStartCount),"
                    + "\"violations\":\(problems.count),\"faults\":{\(faults)}"
                    + (phases ? ",\"phases\":\(Self.json(verdict.phaseCounts))" : "") + "}")
        case .text where !problems.isEmpty:
            print("seed \(verdict.seed) FAILED" + (dialect == nil ? "" : " in \(verdict.dialect)"))
            for problem in problems { print("  \(problem)") }
        case .text where seeds.seed != nil:
            print(
                "seed \(verdict.seed): trace \(String(verdict.traceHash, radix: 16)), "
                    + "\(verdict.stepCount) steps, \(verdict.virtualDuration) of virtual time, "
                    + "\(verdict.paymentCount) payments, \(verdict.requestCount) requests, "
                    + "\(verdict.nodeStartCount) starts of the node")
        case .text:
            break
        }
    }
}

/// How many faults of each kind met each phase, over all seeds.
private struct PhaseTable {
    private var counts: [String: [ClusterPhase: Int]] = [:]

    mutating func add(_ verdict: GatewayScenario.Verdict) {
        for fault in verdict.faultCounts.keys {
            counts[fault, default: [:]].merge(
                verdict.phaseCounts[fault] ?? [:], uniquingKeysWith: +)
        }
    }

    var text: String {
        var table = TextTable(
            row: ["FAULT"] + ClusterPhase.allCases.map { $0.rawValue.uppercased() })
        for (fault, phases) in counts.sorted(by: { $0.key < $1.key }) {
            table.add(row: [fault] + ClusterPhase.allCases.map { "\(phases[$0] ?? 0)" })
        }
        return table.text
    }
}
