import ArgumentParser
import Chaos

struct SimulateMoneyCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "money", abstract: "Simulate settlement, disputes and payouts under faults.",
        discussion: """
            EXAMPLE:
              sunny simulate money --seeds 1..100
              sunny simulate money --seed 42 --trace

            Runs a shop on three nodes for a month of the test clock, while processes die and \
            files are lost, truncated and duplicated. Balance and payouts have to agree with the \
            journals of acquirer and bank. Exit code 0 when every invariant (promise) held, 1 \
            otherwise.
            """)

    @Flag(help: "The acquirer pays net, and writes its own CSV, which is read by a mapping.")
    var mapped = false

    @Flag(
        name: .customLong("iso20022"),
        help: "The bank speaks ISO 20022, and pays a repeated order again.")
    var speaksISO20022 = false

    @Flag(help: "Add the shop to a sanctions list, and check that its payouts are held.")
    var sanctions = false

    @OptionGroup var player: SeedPlayer

    func run() throws {
        let name =
            "money" + (mapped ? " --mapped" : "") + (speaksISO20022 ? " --iso20022" : "")
            + (sanctions ? " --sanctions" : "")
        try player.run(
            SeededWorld(name: name) { [mapped, speaksISO20022, sanctions] in
                ChaosScenario.money(
                    seed: $0, isMapped: mapped, speaksISO20022: speaksISO20022, isListed: sanctions)
            })
    }
}
