import ArgumentParser

struct SimulateAllCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "all",
        abstract: "Simulate any workloads with any links, faults and operations.",
        discussion: """
            EXAMPLE:
              sunny simulate all --seeds 1..200
              sunny simulate all --seed 42 --print

            Each seed draws its own mix, also at one merchant. A table says how often each pair of \
            features met. sunny chaos search plays the same seeds, and shrinks their failures. \
            Exit code 0 when every invariant (promise) held, 1 otherwise.
            """)

    @OptionGroup var mixed: MixedSeeds

    func run() throws { try mixed.play(showsPairs: mixed.seeds.seed == nil) }
}
