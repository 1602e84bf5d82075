import Admin
import ArgumentParser
import Chaos
import CommandKit
import ConfigText
import Primitives
import Simulator

struct ChaosRandomCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "random", abstract: "Run randomly generated scenarios.",
        discussion: """
            EXAMPLE:
              sunny chaos random --seeds 1..1000
              sunny chaos random --seed 42 --print >Chaos/mine.yaml

            Each seed generates a topology, a load and faults, which run in virtual time. Then all \
            faults end, and the cluster has to recover. Exit code 1 when an invariant (promise) \
            was violated.
            """)

    @OptionGroup var seeds: SeedRange

    @Flag(name: .customLong("print"), help: "Print the scenario of a seed, and do not run it.")
    var prints = false

    @Option(help: "The number of parallel processes.")
    var jobs = 2

    @OptionGroup var output: OutputOption

    private struct Report: Codable {
        struct Failure: Codable {
            let seed: UInt64
            let violations: [String]
        }

        var seeds = 0
        var payments = 0
        var virtualSeconds: Int64 = 0
        /// How often each fault is proved to have taken effect.
        var faults: [String: Int] = [:]
        var failures: [Failure] = []

        static func + (first: Report, second: Report) -> Report {
            Report(
                seeds: first.seeds + second.seeds, payments: first.payments + second.payments,
                virtualSeconds: first.virtualSeconds + second.virtualSeconds,
                faults: first.faults.merging(second.faults, uniquingKeysWith: +),
                failures: first.failures + second.failures)
        }
    }

    func validate() throws {
        guard !prints || seeds.seed != nil else {
            throw ValidationError("--print goes with --seed")
        }
        guard (1...64).contains(jobs) else { throw ValidationError("--jobs takes 1 to 64") }
        guard try seeds.range().upperBound <= RandomScenario.seedMax else {
            throw ValidationError("seeds go up to \(RandomScenario.seedMax)")
        }
    }

    func run() throws {
        let range = try seeds.range()
        guard !prints else { return Console.print(RandomScenario.text(seed: range.lowerBound)) }
        var report = Report()
        if let seed = seeds.seed {
            report = try play(seed)
            tellFailures(of: report)
        } else {
            for first in stride(from: range.lowerBound, through: range.upperBound, by: 200) {
                report = try (first...min(first + 199, range.upperBound))
                    .mapSideBySide(jobs: jobs) { playApart($0) }.reduce(report, +)
                Console.progress("\(report.seeds) of \(range.count) seeds")
            }
        }
        output.tell(
            report,
            "\(report.seeds) seeds, \(report.payments) payments, "
                + "\(report.faults.values.reduce(0, +)) faults of \(report.faults.count) kinds, "
                + "\(report.virtualSeconds) s of virtual time: "
                + (report.failures.isEmpty
                    ? "every promise was kept" : "\(report.failures.count) FAILED"))
        if !report.failures.isEmpty { throw ExitCode(ExitStatus.failed.rawValue) }
    }

    /// Plays a seed in a process of its own: a broken invariant ends its process, and the tasks of
    /// killed nodes can never be freed.
    private func playApart(_ seed: UInt64) -> Report {
        let result = ChildProcess.run(
            Program.own,
            [
                "chaos", "random", "--seed", "\(seed)", "--output", "json",
            ])
        let crash = Report.Failure(
            seed: seed, violations: ["its process ended with \(result?.code ?? -1)"])
        let report =
            result.flatMap { JSON.decode(Report.self, Array($0.output.utf8)) }
            ?? Report(seeds: 1, failures: [crash])
        tellFailures(of: report)
        return report
    }

    private func play(_ seed: UInt64) throws -> Report {
        let name = "seed-\(seed)"
        let seen = try SimulatedChaos.run(
            ScenarioFile.read(Array(RandomScenario.text(seed: seed).utf8), name: name, file: name))
        let proved = seen.steps.values.filter { $0.evidence != nil }
        return Report(
            seeds: 1, payments: seen.paymentCount,
            virtualSeconds: seen.duration.wholeMilliseconds / 1000,
            faults: Dictionary(
                proved.map { ($0.disturbance.fault.rawValue, 1) }, uniquingKeysWith: +),
            failures: seen.violations.isEmpty
                ? [] : [Report.Failure(seed: seed, violations: seen.violations)])
    }

    private func tellFailures(of report: Report) {
        for failure in report.failures {
            let lines =
                ["FAILED  seed \(failure.seed)"] + failure.violations.prefix(3)
                + ["its scenario: sunny chaos random --seed \(failure.seed) --print"]
            output.tellProgress(lines.joined(separator: "\n  "))
        }
    }
}
