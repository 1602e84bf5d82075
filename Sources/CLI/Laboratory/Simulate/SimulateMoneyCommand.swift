import ArgumentParser
import Simulator

struct SimulateMoneyCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "money", abstract: "Settlement, disputes and payouts under faults.",
        discussion: """
            EXAMPLE:
              sunny simulate money --seeds 1..100
              sunny simulate money --seed 42 --trace

            A month of a shop on three nodes, by the test clock, while processes die and files are \
            lost, cut and doubled. Balance and payouts have to agree with the journals of acquirer \
            and bank. Exit code 0 when every promise was kept, 1 when one was not.
            """)

    @Flag(help: "The acquirer pays net, and writes its own CSV, which is read by a mapping.")
    var mapped = false

    @OptionGroup var player: SeedPlayer

    func run() throws {
        try player.run(
            SeededWorld(name: mapped ? "money --mapped" : "money") { [mapped] in
                try MoneyScenario.run(seed: $0, isMapped: mapped, onTraceLine: $1)
            })
    }
}
