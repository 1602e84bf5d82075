import ArgumentParser
import Chaos

struct SimulateRecordsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "records", abstract: "Simulate concurrent changes to one merchant's objects.",
        discussion: """
            EXAMPLE:
              sunny simulate records --seeds 1..100
              sunny simulate records --seed 42 --trace

            Changes to customers, cards, checkout sessions, products, value lists and flags race \
            each other, while leaders fail, customers are erased and the shard splits. No update \
            may be lost, and the events have to show one valid order. Exit code 0 when every \
            invariant (promise) held, 1 otherwise.
            """)

    @OptionGroup var player: SeedPlayer

    func run() throws {
        try player.run(SeededWorld(name: "records") { ChaosScenario.records(seed: $0) })
    }
}
