import ArgumentParser
import Chaos

struct SimulateRestoreCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "restore",
        abstract: "Simulate a restore from a backup that lacks the latest changes.",
        discussion: """
            EXAMPLE:
              sunny simulate restore --seeds 1..200
              sunny simulate restore --seed 42 --trace

            A copy is restored and opened without any journal, while shops and a device repeat \
            their requests. In the records of acquirers and banks, each order has to move money \
            once, or a break has to report the duplicate. Exit code 0 when every invariant \
            (promise) held, 1 otherwise.
            """)

    @OptionGroup var player: SeedPlayer

    func run() throws {
        try player.run(SeededWorld(name: "restore") { ChaosScenario.restore(seed: $0) })
    }
}
