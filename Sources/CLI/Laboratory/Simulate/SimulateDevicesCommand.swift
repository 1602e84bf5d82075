import ArgumentParser
import Chaos

struct SimulateDevicesCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "devices", abstract: "Simulate offline sales and their uploads under faults.",
        discussion: """
            EXAMPLE:
              sunny simulate devices --seeds 1..100
              sunny simulate devices --seed 42 --trace

            Devices lose their network and upload batches at two nodes at once, while nodes die \
            and their merchant moves to a new shard. Each sale has to have one payment, which \
            agrees with the acquirer's journal. Exit code 0 when every invariant (promise) held, 1 \
            otherwise.
            """)

    @OptionGroup var player: SeedPlayer

    func run() throws {
        try player.run(SeededWorld(name: "devices") { ChaosScenario.devices(seed: $0) })
    }
}
