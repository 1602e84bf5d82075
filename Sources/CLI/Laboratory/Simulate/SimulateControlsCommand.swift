import ArgumentParser
import Chaos

struct SimulateControlsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "controls", abstract: "Simulate holds, reserves and debts under faults.",
        discussion: """
            EXAMPLE:
              sunny simulate controls --seeds 1..100
              sunny simulate controls --seed 42 --trace

            An operator's holds race payouts while nodes fail, the shard splits and the cluster is \
            restored. No order may begin after its hold, and no reserved or owed money may leave. \
            Exit code 0 when every invariant (promise) held, 1 otherwise.
            """)

    @OptionGroup var player: SeedPlayer

    func run() throws {
        try player.run(SeededWorld(name: "controls") { ChaosScenario.controls(seed: $0) })
    }
}
