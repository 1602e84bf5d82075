import ArgumentParser
import CommandKit
import Simulator
import Topology

struct SimulateReputationCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "reputation",
        abstract: "Simulate cluster-wide IP bans and rate limits under faults.",
        discussion: """
            EXAMPLE:
              sunny simulate reputation
              sunny simulate reputation 3 48 --seed 7

            Creates a cluster of each size in three regions, 40 to 120 ms apart. Connections break \
            and a node restarts. Exit code 0 when all nodes refuse a scanner within 2 s and a \
            limit holds within 5 %, 1 otherwise.
            """)

    @Argument(help: "The cluster sizes, in nodes.")
    var counts = [3, 9, 24]

    @Option(help: "The seed of each run.")
    var seed: UInt64 = 1

    @OptionGroup var output: OutputOption

    private struct Report: Encodable {
        var figures: [ReputationScenario.Figures] = []
        var violations: [String] = []
    }

    func validate() throws {
        guard counts.allSatisfy({ $0 >= 3 && $0 <= Topology.nodeCountMax }) else {
            throw ValidationError("a cluster has 3 to \(Topology.nodeCountMax) nodes")
        }
    }

    func run() throws {
        var report = Report()
        var table = TextTable("NODES", "BAN AT ALL NODES", "ERROR OF A LIMIT")
        for count in counts {
            Console.progress("\(count) nodes")
            do {
                let found = try ReputationScenario.run(nodeCount: count, seed: seed)
                report.figures.append(found)
                table.add(row: [
                    "\(count)", "\(found.spreadMilliseconds) ms", "\(found.limitErrorPercent) %",
                ])
            } catch {
                report.violations.append("\(count) nodes: \(error)")
            }
        }
        output.tell(report, ([table.text] + report.violations).joined(separator: "\n"))
        if !report.violations.isEmpty { throw ExitCode(1) }
    }
}
