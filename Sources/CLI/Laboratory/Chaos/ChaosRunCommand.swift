import Admin
public import ArgumentParser
public import Chaos
import CommandKit
import ConfigText
import Glibc

/// Where reports go.
struct ChaosReportOption: ParsableArguments {
    @Option(help: "Write an HTML report to this file.", completion: .file(extensions: ["html"]))
    var page: String?

    @Option(help: "Write a JUnit XML report to this file.", completion: .file(extensions: ["xml"]))
    var junit: String?

    @Option(
        help: "Write the verdicts as JSON to this file, for replay and for sunny console.",
        completion: .file(extensions: ["json"]))
    var json: String?

    @OptionGroup var output: OutputOption

    /// For a run that cannot simply be repeated.
    func checkFolders() throws(CommandFailure) {
        for path in [page, junit, json].compactMap({ $0 }) {
            let folder = path.lastIndex(of: "/").map { String(path[...$0]) } ?? "."
            guard access(folder, W_OK) != 0 else { continue }
            throw CommandFailure(
                .usage, "no report can be written here", at: path,
                remedy: "name a file in a writable folder")
        }
    }

    func report(_ verdicts: [ChaosVerdict]) throws {
        if let page {
            for verdict in verdicts {
                try Files.write(
                    verdict.page, to: path(page, of: verdict, among: verdicts))
            }
        }
        if let junit { try Files.write(ChaosVerdict.junit(verdicts), to: junit) }
        if let json { try Files.write(JSON.text(verdicts) + "\n", to: json) }
        if output.format == .json { Console.print(JSON.text(verdicts)) }
        if verdicts.contains(where: { !$0.isPassed }) {
            throw ExitCode(ExitStatus.failed.rawValue)
        }
    }

    /// With several scenarios each page has its scenario's name before the ending.
    private func path(_ page: String, of verdict: ChaosVerdict, among all: [ChaosVerdict]) -> String
    {
        guard all.count > 1 else { return page }
        let stem = page.hasSuffix(".html") ? String(page.dropLast(5)) : page
        let hasSeeds = all.contains { $0.scenario == verdict.scenario && $0.seed != verdict.seed }
        return "\(stem)-\(verdict.scenario)\(hasSeeds ? "-\(verdict.seed)" : "").html"
    }
}

struct ChaosRunCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "run", abstract: "Run scenarios, and report whether each one passed.",
        discussion: """
            EXAMPLE:
              sunny chaos run leader-killed --page report.html
              sunny chaos run --all --junit chaos.xml
              sunny chaos run Chaos/mine.yaml --seeds 1..10
              sudo sunny chaos run minority-partitioned --backend host
              sunny chaos run follower-killed --dir /tmp/shop --may-touch eu-1,us-1,ap-1

            Exit code 0 when every invariant (promise) held; 1 when one was violated, a fault had \
            no effect, or a measurement exceeded its limit.
            """)

    @Argument(help: "Names of scenarios, or their files.")
    var names: [String] = []

    @Flag(help: "Run all scenarios that the back-end supports.")
    var all = false

    @Option(help: "The random seed. It overrides the scenario's own seed.")
    var seed: UInt64?

    @Option(help: "Run each scenario with each of these seeds: 1..10.", transform: SeedRange.read)
    var seeds: ClosedRange<UInt64>?

    @Option(
        help: """
            simulated (whole nodes in virtual time; the default), proxy (real processes), or host \
            (real processes in network namespaces, as root).
            """)
    var backend: ChaosBackend?

    @Option(help: "The number of parallel scenarios. [default: 2 simulated ones, or 1]")
    var jobs: Int?

    @OptionGroup var running: ForeignClusterOption

    @Flag(help: "Print every step of the simulated world. With one scenario only.")
    var trace = false
    @Flag(help: "Print a line for each second also without a terminal. With one scenario only.")
    var progress = false
    @Option(
        help: "An older sunny executable for nodes 1, 3, 5 and 7. Real processes only.",
        completion: .file())
    var oldRelease: String?
    @Option(
        help: "Write the nodes' metrics to this file. With one simulated scenario only.",
        completion: .file())
    var metrics: String?

    @OptionGroup var scenarios: ScenarioOption
    @OptionGroup var reports: ChaosReportOption

    func validate() throws {
        guard all == names.isEmpty else {
            throw ValidationError("name a scenario, or --all")
        }
        guard !trace || names.count == 1 else {
            throw ValidationError("--trace goes with one scenario")
        }
        guard running.dir == nil || backend == nil && jobs == nil && !all else {
            throw ValidationError("--dir goes without --backend, --jobs and --all")
        }
        guard oldRelease == nil || backend ?? .simulated != .simulated else {
            throw ValidationError("--old-release goes with --backend proxy or host")
        }
        guard
            metrics == nil
                || names.count == 1 && backend ?? .simulated == .simulated && running.dir == nil
        else { throw ValidationError("--metrics goes with one simulated scenario") }
        guard (1...64).contains(jobs ?? 1) else { throw ValidationError("--jobs takes 1 to 64") }
        guard let seeds else { return }
        guard seed == nil, !trace, metrics == nil else {
            throw ValidationError("--seeds goes without --seed, --trace and --metrics")
        }
        // All verdicts are kept for the reports.
        guard seeds.upperBound - seeds.lowerBound < 10_000 else {
            throw ValidationError("--seeds takes up to 10000 seeds")
        }
    }

    func run() throws {
        let foreign = try running.dir.map { try ForeignCluster(dir: $0, mayTouch: running.names) }
        // All are read before the first begins.
        let wanted = try (all ? scenarios.names() : names).map { name throws(CommandFailure) in
            var scenario = try scenarios.read(name, for: foreign?.cluster)
            if let seed { scenario.seed = seed }
            return scenario
        }
        let player = ChaosPlayer(
            output: reports.output, backend: backend ?? (foreign == nil ? .simulated : .proxy),
            options: scenarios.arguments, foreign: foreign, isTraced: trace, oldRelease: oldRelease,
            metricsFile: metrics, showsProgress: progress, hasSeeds: seeds != nil)
        let runs = (all ? player.possible(of: wanted) : wanted).flatMap { scenario in
            (seeds ?? scenario.seed...scenario.seed).map { seed in
                var seeded = scenario
                seeded.seed = seed
                return seeded
            }
        }
        try reports.report(try player.play(runs, jobs: jobs))
    }
}

struct ChaosReplayCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "replay", abstract: "Run the scenarios of a JSON report again.",
        discussion: """
            EXAMPLE:
              sunny chaos run leader-killed --output json >report.json
              sunny chaos replay report.json
            """)

    @Argument(help: "The output of sunny chaos run --output json.", completion: .file())
    var report: String

    @OptionGroup var scenarios: ScenarioOption
    @OptionGroup var reports: ChaosReportOption

    private struct Played: Decodable {
        let scenario: String
        let path: String?
        let seed: UInt64
        let backend: String
    }

    func run() throws {
        guard let bytes = Files.read(report), let played = JSON.decode([Played].self, bytes) else {
            throw CommandFailure(
                .usage, "this is no report of a scenario", at: report,
                remedy: "make one: sunny chaos run NAME --output json")
        }
        let wanted = try played.map { one throws(CommandFailure) in
            var scenario = try scenarios.read(one.path ?? one.scenario)
            scenario.seed = one.seed
            return scenario
        }
        let backend = played.first.flatMap { ChaosBackend(rawValue: $0.backend) } ?? .simulated
        guard backend != .deployed else {
            throw CommandFailure(
                .usage, "this run was against a deployed cluster", at: report,
                remedy: "repeat it with the command that the report has as replay")
        }
        let player = ChaosPlayer(
            output: reports.output, backend: backend, options: scenarios.arguments)
        try reports.report(try player.play(wanted, jobs: nil))
    }
}

extension ChaosBackend: ExpressibleByArgument {
    /// A deployed cluster has a command of its own.
    static let local = allCases.filter { $0 != .deployed }

    public static var allValueStrings: [String] { local.map(\.rawValue) }

    public init?(argument: String) {
        guard let backend = Self.local.first(where: { $0.rawValue == argument }) else { return nil }
        self = backend
    }
}
