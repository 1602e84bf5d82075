import AdminPages
import ArgumentParser
import CommandKit
import Simulator

struct SimulateMoneyCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "money", abstract: "Settlement, disputes and payouts under faults.",
        discussion: """
            EXAMPLE:
              sunny simulate money --seeds 1..100
              sunny simulate money --seed 42 --trace

            A month of a shop on three nodes, by the test clock, while processes die and files are \
            lost, cut and doubled. Balance and payouts have to agree with the journals of acquirer \
            and bank. Exit code 0 when every promise was kept, 1 when one was not.
            """)

    @OptionGroup var seeds: SeedRange

    @Flag(help: "Print every step. With one seed only.")
    var trace = false

    @OptionGroup var output: OutputOption

    private struct Report: Codable {
        var seeds = 0
        var counts: [String: Int] = [:]
        /// By seed.
        var violations: [String: [String]] = [:]
    }

    func validate() throws {
        if trace, seeds.seed == nil { throw ValidationError("--trace goes with --seed S") }
    }

    /// The seeds of one process. The tasks of a killed node cannot be freed, and take megabytes.
    private static let seedCountMax: UInt64 = 50

    private func playInChildren(_ range: ClosedRange<UInt64>) -> Report {
        var report = Report()
        for first in stride(
            from: range.lowerBound, through: range.upperBound, by: Int(Self.seedCountMax))
        {
            let part = "\(first)..\(first + min(Self.seedCountMax - 1, range.upperBound - first))"
            Console.progress("seeds \(part)")
            let text =
                ChildProcess.run(
                    Program.own, ["simulate", "money", "--seeds", part, "--output", "json"])?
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

    private func play(_ range: ClosedRange<UInt64>) -> Report {
        var report = Report()
        let show: @Sendable (String) -> Void = { Console.print($0) }
        for seed in range {
            report.seeds += 1
            if seed.isMultiple(of: 20) { Console.progress("seed \(seed)") }
            var problems: [String]
            do {
                let verdict = try MoneyScenario.run(seed: seed, onTraceLine: trace ? show : nil)
                report.counts.merge(verdict.counts, uniquingKeysWith: +)
                problems = verdict.violations
            } catch {
                problems = ["\(error)"]
            }
            if !problems.isEmpty { note(problems, of: "\(seed)", &report) }
        }
        return report
    }

    func run() throws {
        let range = try seeds.range()
        let report =
            range.upperBound - range.lowerBound < Self.seedCountMax
            ? play(range) : playInChildren(range)
        var table = TextTable("SEEN", "COUNT")
        for (name, count) in report.counts.sorted(by: <) { table.add(name, "\(count)") }
        let verdict =
            report.violations.isEmpty
            ? "every promise was kept" : "\(report.violations.count) FAILED"
        output.tell(report, "\(table.text)\n\n\(report.seeds) seeds: \(verdict)")
        if !report.violations.isEmpty { throw ExitCode(1) }
    }
}
