import ArgumentParser
import Chaos

struct SimulateCardFilesCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "card-files", abstract: "Simulate imports and exports of card files.",
        discussion: """
            EXAMPLE:
              sunny simulate card-files --seeds 1..100
              sunny simulate card-files --seed 42 --trace

            Files come in and go out while nodes are killed, the key is rotated, the shard splits \
            and the cluster is restored. A damaged file may store nothing, a second import may \
            change nothing, and an approval may serve one export. Exit code 0 when every \
            invariant (promise) held, 1 otherwise.
            """)

    @OptionGroup var player: SeedPlayer

    func run() throws {
        try player.run(SeededWorld(name: "card-files") { ChaosScenario.cardFiles(seed: $0) })
    }
}
