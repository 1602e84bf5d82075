import ArgumentParser
import Chaos

struct SimulateMoveCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "move",
        abstract: "Simulate a move of subscriptions from Stripe, under faults.",
        discussion: """
            EXAMPLE:
              sunny simulate move --seeds 1..20
              sunny simulate move --seed 42 --trace

            A shop copies its Stripe account, cuts its subscriptions over, and may go back. \
            Meanwhile leaders die, calls to Stripe fail, subscriptions change on both sides, the \
            shard splits and a backup is restored. After three months, both sides together must \
            have billed each period once, and at Stripe's amount. Exit code 0 when every invariant \
            (promise) held, 1 otherwise.
            """)

    @OptionGroup var player: SeedPlayer

    func run() throws {
        try player.run(
            SeededWorld(name: "move") { seed in ChaosScenario.move(seed: seed) })
    }
}
