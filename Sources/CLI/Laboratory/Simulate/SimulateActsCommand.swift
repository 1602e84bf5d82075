import ArgumentParser
import Simulator

struct SimulateActsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "acts", abstract: "Processors that refund, capture and dispute on their own.",
        discussion: """
            EXAMPLE:
              sunny simulate acts --seeds 1..200
              sunny simulate acts --seed 42 --trace

            Two shops on three nodes, whose simulated Stripe and Adyen act without orders, while \
            notifications are lost and the leader dies. The merchants' payouts and balances have \
            to equal what the processors paid, less fees, but for open breaks that name the \
            difference. Exit code 0 when every promise was kept, 1 when one was not.
            """)

    @OptionGroup var player: SeedPlayer

    func run() throws {
        try player.run(SeededWorld(name: "acts", run: ActScenario.run))
    }
}
