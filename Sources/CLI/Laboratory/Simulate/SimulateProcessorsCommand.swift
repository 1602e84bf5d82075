import ArgumentParser
import Chaos

struct SimulateProcessorsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "processors",
        abstract: "Simulate payments through Stripe and Adyen under faults.",
        discussion: """
            EXAMPLE:
              sunny simulate processors --seeds 1..100
              sunny simulate processors --seed 42 --trace

            Runs three nodes with links to a simulated Stripe, Adyen and ISO 8583 host, while \
            nodes die and processors are silent, late or wrong. Each payment has to be charged \
            once in their journals. Exit code 0 when every invariant (promise) held, 1 otherwise.
            """)

    @OptionGroup var player: SeedPlayer

    func run() throws {
        try player.run(SeededWorld(name: "processors") { ChaosScenario.processors(seed: $0) })
    }
}
