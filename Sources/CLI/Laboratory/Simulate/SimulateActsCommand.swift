import ArgumentParser
import Chaos

struct SimulateActsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "acts",
        abstract: "Simulate processors that refund, capture and dispute on their own.",
        discussion: """
            EXAMPLE:
              sunny simulate acts --seeds 1..200
              sunny simulate acts --seed 42 --trace

            Runs two shops on three nodes. A simulated Stripe and Adyen act without a request from \
            Sunny, while notifications are lost and the leader dies. The merchants' payouts and \
            balances have to equal what the processors paid, less fees, unless an open break \
            reports the difference. Exit code 0 when every invariant (promise) held, 1 otherwise.
            """)

    @OptionGroup var player: SeedPlayer

    func run() throws {
        try player.run(SeededWorld(name: "acts") { ChaosScenario.acts(seed: $0) })
    }
}
