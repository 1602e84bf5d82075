import Admin
import ArgumentParser
import Chaos
import CommandKit

/// A preset of the simulator, under the name of its command.
struct SeededWorld {
    let name: String
    let plan: (_ seed: UInt64) -> ChaosScenario

    /// The command and its flags, of which the name consists.
    var arguments: [String] { name.split(separator: " ").map(String.init) }
}

/// Plays a range of seeds, and tells what was seen in them.
struct SeedPlayer: ParsableArguments {
    @OptionGroup var seeds: SeedRange

    @Flag(help: "Print every step. Needs --seed.")
    var trace = false

    @Flag(name: .customLong("print"), help: "Print the scenario of a seed, and do not run it.")
    var prints = false

    @OptionGroup var output: OutputOption

    private struct Report: Codable {
        var seeds = 0
        var counts: [String: Int] = [:]
        /// By seed.
        var violations: [String: [String]] = [:]
    }

    func validate() throws {
        if trace, seeds.seed == nil { throw ValidationError("--trace goes with --seed S") }
        if prints, seeds.seed == nil { throw ValidationError("--print goes with --seed S") }
    }

    /// The seeds of one process. The tasks of a killed node cannot be freed, and take megabytes.
    private static let seedCountMax: UInt64 = 50

    private func playInChildren(_ world: SeededWorld, _ range: ClosedRange<UInt64>) -> Report {
        var report = Report()
        for first in stride(
            from: range.lowerBound, through: range.upperBound, by: Int(Self.seedCountMax))
        {
            let part = "\(first)..\(first + min(Self.seedCountMax - 1, range.upperBound - first))"
            Console.progress("seeds \(part)")
            let text =
                ChildProcess.run(
                    Program.own,
                    ["simulate"] + world.arguments + ["--seeds", part, "--output", "json"])?
                .output ?? ""
            let found =
                JSON.decode(Report.self, Array(text.utf8))
                ?? Report(violations: [part: ["the process ended"]])
            report.seeds += found.seeds
            report.counts.merge(found.counts, uniquingKeysWith: +)
            for (seed, problems) in found.violations.sorted(by: { $0.key < $1.key }) {
                note(problems, of: seed, &report)
            }
        }
        return report
    }

    private func note(_ problems: [String], of seed: String, _ report: inout Report) {
        report.violations[seed] = problems
        output.tellProgress((["seed \(seed) FAILED"] + problems).joined(separator: "\n  "))
    }

    private func play(_ world: SeededWorld, _ range: ClosedRange<UInt64>) -> Report {
        var report = Report()
        let show: @Sendable (String) -> Void = { Console.print($0) }
        for seed in range {
            report.seeds += 1
            if seed.isMultiple(of: 20) { Console.progress("seed \(seed)") }
            let outcome = PlanOutcome.play(world.plan(seed), onTraceLine: trace ? show : nil)
            report.counts.merge(outcome.counts, uniquingKeysWith: +)
            if !outcome.violations.isEmpty { note(outcome.violations, of: "\(seed)", &report) }
        }
        return report
    }

    func run(_ world: SeededWorld) throws {
        let range = try seeds.range()
        if prints { return Console.print(ScenarioWriter.text(world.plan(range.lowerBound))) }
        let report =
            range.upperBound - range.lowerBound < Self.seedCountMax
            ? play(world, range) : playInChildren(world, range)
        var table = TextTable("SEEN", "COUNT")
        for (name, count) in report.counts.sorted(by: <) { table.add(name, "\(count)") }
        let verdict =
            report.violations.isEmpty
            ? "every promise was kept" : "\(report.violations.count) FAILED"
        output.tell(report, "\(table.text)\n\n\(report.seeds) seeds: \(verdict)")
        if !report.violations.isEmpty { throw ExitCode(1) }
    }
}
