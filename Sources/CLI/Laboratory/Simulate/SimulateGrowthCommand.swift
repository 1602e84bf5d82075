import ArgumentParser
import Chaos

struct SimulateGrowthCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "growth",
        abstract: "Simulate shard splits and node replacements under faults.",
        discussion: """
            EXAMPLE:
              sunny simulate growth --seeds 1..100
              sunny simulate growth --case backup --seed 42 --trace

            The shards of six merchants split under payments, while leaders die at each step. \
            Nothing may be lost or doubled, and the cluster has to restore all replicas by itself. \
            Exit code 0 when every invariant (promise) held, 1 otherwise.
            """)

    private static let names = GrowthCase.allCases.map(\.rawValue)
    private static let list = names.joined(separator: ", ")

    @Option(
        name: .customLong("case"),
        help: "The case of every seed: \(Self.list). [default: each in turn]",
        completion: .list(Self.names))
    var name: String?

    @OptionGroup var player: SeedPlayer

    func validate() throws {
        if let name, !Self.names.contains(name) {
            throw ValidationError("--case is one of \(Self.list)")
        }
    }

    func run() throws {
        let wanted = name.flatMap(GrowthCase.init)
        try player.run(
            SeededWorld(name: "growth" + (name.map { " --case \($0)" } ?? "")) {
                .growth(seed: $0, wanted)
            })
    }
}
