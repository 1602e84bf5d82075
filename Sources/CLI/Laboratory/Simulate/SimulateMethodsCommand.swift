import ArgumentParser
import Chaos

struct SimulateMethodsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "methods",
        abstract: "Simulate Pix, debits, wallets and mobile money under faults.",
        discussion: """
            EXAMPLE:
              sunny simulate methods --seeds 1..100
              sunny simulate methods --seed 42 --trace

            Payers pay in time, late, twice, a wrong amount or never, while leaders die and \
            notifications are lost. Every payment in the journals of processors and banks has to \
            be credited to the merchant, or returned exactly once. Exit code 0 when every \
            invariant (promise) held, 1 otherwise.
            """)

    @OptionGroup var player: SeedPlayer

    func run() throws {
        try player.run(SeededWorld(name: "methods") { ChaosScenario.methods(seed: $0) })
    }
}
