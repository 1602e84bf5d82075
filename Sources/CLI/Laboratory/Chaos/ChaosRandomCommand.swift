import ArgumentParser
import Chaos
import CommandKit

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

    @OptionGroup var mixed: MixedSeeds

    func run() throws { try mixed.play(showsPairs: false) }
}

/// Plays seeds of the mixed world.
struct MixedSeeds: ParsableArguments {
    @OptionGroup var seeds: SeedRange

    @Flag(name: .customLong("print"), help: "Print the scenario of a seed, and do not run it.")
    var prints = false

    @Flag(help: "Print every step. Needs --seed.")
    var trace = false

    @Option(help: "The number of parallel processes.")
    var jobs = 2

    @OptionGroup var output: OutputOption

    func validate() throws {
        guard !prints && !trace || seeds.seed != nil else {
            throw ValidationError("\(prints ? "--print" : "--trace") goes with --seed")
        }
        guard (1...64).contains(jobs) else { throw ValidationError("--jobs takes 1 to 64") }
    }

    func play(showsPairs: Bool) throws {
        var report = SeedReport()
        if let seed = seeds.seed {
            let plan = ChaosScenario.mixed(seed: seed)
            guard !prints else { return Console.print(ScenarioWriter.text(plan)) }
            let show: @Sendable (String) -> Void = { Console.print($0) }
            let outcome = PlanOutcome.play(plan, onTraceLine: trace ? show : nil)
            output.tellFailure(outcome, of: seed)
            report.add(outcome, of: seed)
        } else {
            report = try SeedSearch(seeds.range(), output).run(jobs: jobs)
        }
        try report.conclude(output, showsPairs: showsPairs)
    }
}
