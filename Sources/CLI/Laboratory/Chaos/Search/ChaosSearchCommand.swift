import ArgumentParser
import Chaos
import CommandKit
import ConfigText
import Foundation

struct ChaosSearchCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "search", abstract: "Search for failures, and write each as a small scenario.",
        discussion: """
            EXAMPLE:
              sunny chaos search --for 10m
              sunny chaos search --seeds 1..3000 --into found

            Each seed draws a cluster, links, workloads, operations and faults, which run in \
            virtual time. The first plan with each symptom is shrunk, and written as seed-N.yaml. \
            A table says how often each pair of features met. Exit code 1 when an invariant \
            (promise) was violated.
            """)

    @Option(
        name: .customLong("for"),
        help: "Begin no seed after this time. [default: 10m, or no limit with --seeds]",
        transform: readTime)
    var time: Duration?

    @Option(help: "The seeds: 1..3000. [default: from a random one on]", transform: SeedRange.read)
    var seeds: ClosedRange<UInt64>?

    @Option(
        name: .customLong("into"), help: "The folder for the scenarios of failures.",
        completion: .directory)
    var to = "."

    @Flag(help: "End the search at its first failure.")
    var first = false

    @Option(help: "The time for shrinking each failure. [default: 5m]", transform: readTime)
    var shrinkFor: Duration?

    @Option(help: "The number of parallel processes. [default: one for each core]")
    var jobs: Int?

    @OptionGroup var output: OutputOption

    func validate() throws {
        guard (1...1024).contains(jobs ?? 1) else {
            throw ValidationError("--jobs takes 1 to 1024")
        }
        guard time != .zero else {
            throw ValidationError("--for takes a time above 0, such as 10m")
        }
    }

    func run() throws {
        if !Files.exists(to) { try Files.makeFolder(to) }
        guard access(to + "/.", W_OK) == 0 else {
            throw CommandFailure(
                .usage, "no scenario can be written here", at: to,
                remedy: "name a writable folder: --into FOLDER")
        }
        let range = seeds ?? UInt64.random(in: 1...999_999_999)...UInt64.max
        let search = SeedSearch(
            range, for: time ?? (seeds == nil ? .seconds(600) : nil),
            shrinking: .init(folder: to, time: shrinkFor ?? shrinkingTime, endsSearch: first),
            output)
        search.stopAtInterrupt()
        output.tellProgress("searching from seed \(range.lowerBound) on")
        try search.run(jobs: jobs ?? ProcessInfo.processInfo.activeProcessorCount)
            .conclude(output, showsPairs: true)
    }
}

struct ChaosShrinkCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "shrink", abstract: "Reduce a failing scenario to what its failure needs.",
        discussion: """
            EXAMPLE:
              sunny simulate billing --seed 42 --print >mine.yaml
              sunny chaos shrink mine.yaml --into small.yaml

            Removes steps, workloads, links and settings for as long as the same invariant \
            (promise) is violated in virtual time.
            """)

    @Argument(help: "A scenario's name, or its file.")
    var scenario: String

    @Option(
        name: .customLong("into"), help: "The file to write.",
        completion: .file(extensions: ["yaml"]))
    var to: String

    @Option(help: "The random seed. It overrides the scenario's own seed.")
    var seed: UInt64?

    @Option(name: .customLong("for"), help: "The time limit. [default: 5m]", transform: readTime)
    var time: Duration?

    @OptionGroup var scenarios: ScenarioOption
    @OptionGroup var output: OutputOption

    func validate() throws {
        guard to.hasSuffix(".yaml") else { throw ValidationError("--into takes a file NAME.yaml") }
    }

    func run() throws {
        var plan = try scenarios.read(scenario)
        (plan.seed, plan.hypothesis, plan.cases) = (seed ?? plan.seed, [], [])
        if let files = plan.cluster.files {
            // The new scenario may be in another folder. Symbolic links stay, as a node file's own
            // paths count from its folder.
            func absolute(_ path: String) -> String {
                path.hasPrefix("/") ? path : "\(Files.absolute("."))/\(path.trimmingPrefix("./"))"
            }
            plan.cluster.files = ChaosFiles(
                nodes: files.nodes.map(absolute), routing: files.routing.map(absolute))
        }
        if let reason = plan.obstacle(on: .simulated)?.reason {
            throw CommandFailure(.usage, reason, at: scenario, remedy: "remove that part")
        }
        let outcome = try PlanOutcome.playApart(plan)
        guard let violation = outcome.violations.first else {
            throw CommandFailure(
                .failed, "seed \(plan.seed) violates no invariant", at: scenario,
                remedy: "find one that does: sunny chaos run \(scenario) --seeds 1..20")
        }
        output.tellProgress(violation)
        let shrunk = try ShrunkFile(plan, outcome, to: to, within: time ?? shrinkingTime)
        output.tell(shrunk, shrunk.line)
    }
}

private let shrinkingTime = Duration.seconds(300)

private func readTime(_ text: String) throws -> Duration {
    guard let time = PlanTime.read(text) else {
        throw ValidationError("write a time, such as 90s, 10m or 8h")
    }
    return time
}
