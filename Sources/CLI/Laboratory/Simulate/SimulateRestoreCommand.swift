import ArgumentParser
import Simulator

struct SimulateRestoreCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "restore", abstract: "A cluster that dies ahead of its archive, and its copy.",
        discussion: """
            EXAMPLE:
              sunny simulate restore --seeds 1..200
              sunny simulate restore --seed 42 --trace

            A copy is restored and opened without any journal, while shops and a device repeat \
            their requests. By the counterparts' own books each order has to move money once, or \
            a break has to name its double. Exit code 0 when every promise was kept, 1 when one \
            was not.
            """)

    @OptionGroup var player: SeedPlayer

    func run() throws {
        try player.run(SeededWorld(name: "restore", run: RestoreScenario.run))
    }
}
