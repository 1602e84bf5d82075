import ArgumentParser
import Chaos

struct SimulateReleasesCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "releases",
        abstract: "Simulate blue-green releases and canaries under faults.",
        discussion: """
            EXAMPLE:
              sunny simulate releases --seeds 1..100

            Three nodes hand a cluster to three others, or take it back, while nodes crash. A \
            canary that declines, is slow or is silent has to roll back automatically, and a good \
            one has to stay. Exit code 0 when every invariant (promise) held, 1 otherwise.
            """)

    @OptionGroup var player: SeedPlayer

    func run() throws {
        try player.run(SeededWorld(name: "releases") { .releases(seed: $0) })
    }
}
