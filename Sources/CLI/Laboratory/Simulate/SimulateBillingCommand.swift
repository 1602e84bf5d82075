import ArgumentParser
import Chaos

struct SimulateBillingCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "billing",
        abstract: "Simulate a year of subscriptions, under faults and through a restore.",
        discussion: """
            EXAMPLE:
              sunny simulate billing --seeds 1..20
              sunny simulate billing --seed 42 --trace

            A shop sells, changes and cancels subscriptions, while leaders die, nodes are cut \
            off, the processor goes dark and the shard splits. Once the cluster is down for three \
            days, and once a restore loses its last renewals. Each period has to be billed once \
            and in order, and charged at most once. Invoice numbers may have no gap. Exit code 0 \
            when every invariant (promise) held, 1 otherwise.
            """)

    @OptionGroup var player: SeedPlayer

    @Option(help: "The steps of a run, from 4 to 300. Each is ten days, and has a fault.")
    var steps = 36

    @Flag(help: "Play two months of stopped cards and a returned debit instead.")
    var refusals = false

    func validate() throws {
        guard (4...300).contains(steps) else { throw ValidationError("--steps is 4 to 300.") }
    }

    func run() throws {
        try player.run(
            SeededWorld(name: refusals ? "billing --refusals" : "billing --steps \(steps)") {
                [steps, refusals] seed in
                refusals ? .refusals(seed: seed) : .billing(seed: seed, stepCount: steps)
            })
    }
}
