import ArgumentParser
import CommandKit
import Simulator
import Topology

struct SimulateNodesCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "nodes", abstract: "Measure a node's idle cost as the cluster grows.",
        discussion: """
            EXAMPLE:
              sunny simulate nodes
              sunny simulate nodes 24 48 --shards 100
              sunny simulate nodes 24 --faults --seed 7

            Creates a cluster of each size in three regions, with five replicas of each shard, and \
            counts the work of idle nodes. Prints the mean, and the figure of the busiest node. \
            Exit code 0 when every invariant (promise) held, 1 otherwise.
            """)

    @Argument(help: "The cluster sizes, in nodes.")
    var counts = [8, 16, 32, 64, 128, 256]

    @Option(help: "The number of shards; one for each node by default.")
    var shards: Int?

    @Flag(
        help: "Run faults instead: grow under load, lose a region, rotate the key, remove a node.")
    var faults = false

    @Option(help: "The seed of each run.")
    var seed: UInt64 = 1

    @OptionGroup var output: OutputOption

    /// Two in each region.
    private static let nodeCounts = 6...Topology.nodeCountMax
    /// Every simulated node has the shell of every shard, all in one process.
    private static let shardCounts = 1...1024

    private struct Report: Encodable {
        var costs: [IdleCost] = []
        var violations: [String] = []
    }

    func validate() throws {
        guard counts.allSatisfy(Self.nodeCounts.contains) else {
            throw ValidationError(
                "a cluster has \(Self.nodeCounts.lowerBound) to \(Self.nodeCounts.upperBound) nodes"
            )
        }
        guard Self.shardCounts.contains(shards ?? 1) else {
            throw ValidationError("--shards takes 1 to \(Self.shardCounts.upperBound)")
        }
    }

    func run() throws {
        var report = Report()
        for count in counts {
            Console.progress("\(count) nodes")
            do {
                if faults {
                    report.violations += try MeshScenario.run(
                        nodeCount: count, shardCount: shards ?? count, seed: seed
                    ).map { "\(count) nodes: \($0)" }
                } else {
                    report.costs.append(
                        try IdleCost.measure(
                            nodeCount: count, shardCount: shards ?? count, seed: seed))
                }
            } catch {
                report.violations.append("\(count) nodes: \(error)")
            }
        }
        let lines = (faults ? [] : [Self.table(report.costs)]) + report.violations
        output.tell(
            report, lines.isEmpty ? "every promise was kept" : lines.joined(separator: "\n"))
        if !report.violations.isEmpty { throw ExitCode(1) }
    }

    private static func table(_ costs: [IdleCost]) -> String {
        var table = TextTable("NODES", "SHARDS", "CONNECTIONS", "MESSAGES/S", "BYTES/S", "SYNCS/S")
        for cost in costs {
            let figures = [cost.connections, cost.messages, cost.bytes, cost.syncs].map {
                "\(Int($0.mean + 0.5)) (\(Int($0.worst + 0.5)))"
            }
            table.add(row: ["\(cost.nodes)", "\(cost.shards)"] + figures)
        }
        return table.text + "\n\nthe mean of the nodes (the busiest one)"
    }
}
