import ArgumentParser
import Chaos

struct SimulateSavedCardsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "saved-cards",
        abstract: "Simulate cards that stay at Stripe and Adyen, under faults.",
        discussion: """
            EXAMPLE:
              sunny simulate saved-cards --seeds 1..100
              sunny simulate saved-cards --seed 42 --trace

            In a live cluster without card numbers, shops save, bring in, charge and remove cards. \
            Payers return twice, late or never, leaders die, and every third seed restores a \
            backup. No card may be charged twice or for another customer, and the processors have \
            to keep exactly the cards that are in use. Exit code 0 when every invariant (promise) \
            held, 1 otherwise.
            """)

    @OptionGroup var player: SeedPlayer

    func run() throws {
        try player.run(SeededWorld(name: "saved-cards") { ChaosScenario.savedCards(seed: $0) })
    }
}
