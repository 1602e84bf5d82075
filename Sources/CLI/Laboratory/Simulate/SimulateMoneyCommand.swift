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

    @Flag(
        name: .customLong("iso20022"),
        help: "The bank speaks ISO 20022, and pays a repeated order again.")
    var speaksISO20022 = false

    @Flag(help: "A sanctions list comes to name the shop, whose payouts then have to wait.")
    var sanctions = false

    @OptionGroup var player: SeedPlayer

    func run() throws {
        let name =
            "money" + (mapped ? " --mapped" : "") + (speaksISO20022 ? " --iso20022" : "")
            + (sanctions ? " --sanctions" : "")
        try player.run(
            SeededWorld(name: name) { [mapped, speaksISO20022, sanctions] in
                try MoneyScenario.run(
                    seed: $0, isMapped: mapped, speaksISO20022: speaksISO20022, isListed: sanctions,
                    onTraceLine: $1)
            })
    }
}
