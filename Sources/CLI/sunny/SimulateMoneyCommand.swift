import ArgumentParser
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

    private struct Report: Encodable {
        var seeds = 0
        var counts: [String: Int] = [:]
        /// By seed.
        var violations: [String: [String]] = [:]
    }

    func validate() throws {
        if trace, seeds.seed == nil { throw ValidationError("--trace goes with --seed S") }
    }

    func run() throws {
        var report = Report()
        let show: @Sendable (String) -> Void = { Console.print($0) }
        for seed in try seeds.range() {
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
            guard !problems.isEmpty else { continue }
            report.violations["\(seed)"] = problems
            output.tellProgress((["seed \(seed) FAILED"] + problems).joined(separator: "\n  "))
        }
        var table = TextTable("SEEN", "COUNT")
        for (name, count) in report.counts.sorted(by: <) { table.add(name, "\(count)") }
        let verdict =
            report.violations.isEmpty
            ? "every promise was kept" : "\(report.violations.count) FAILED"
        output.tell(report, "\(table.text)\n\n\(report.seeds) seeds: \(verdict)")
        if !report.violations.isEmpty { throw ExitCode(1) }
    }
}
