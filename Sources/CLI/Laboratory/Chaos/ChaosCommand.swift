package import ArgumentParser
import Chaos
import CommandKit
import ConfigText
import Gateway

package struct ChaosCommand: ParsableCommand {
    package static let configuration = CommandConfiguration(
        commandName: "chaos", abstract: LabCommand.chaos.abstract,
        discussion: """
            EXAMPLE:
              sunny chaos list
              sunny chaos explain leader-killed
              sunny chaos run leader-killed
              sunny chaos run --all --junit chaos.xml
              sunny chaos search --for 10m

            A scenario lists faults, their times, and the invariants (promises) that must hold. \
            docs/operate/chaos.md explains how to write one.
            """,
        subcommands: [
            ChaosListCommand.self, ChaosExplainCommand.self, ChaosRunCommand.self,
            ChaosReplayCommand.self, ChaosPreviewCommand.self, ChaosAbortCommand.self,
            ChaosShopCommand.self, ChaosRandomCommand.self, ChaosGuardCommand.self,
            ChaosSearchCommand.self, ChaosShrinkCommand.self, ChaosTrialCommand.self,
            ChaosDeployedCommand.self, ChaosUndoCommand.self,
        ])

    package init() {}
}

struct ChaosListCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "List the scenarios, or the faults that they can inject.")

    @Flag(help: "List the faults instead.")
    var faults = false

    @Flag(help: "List the workloads, and the options of workloads, clusters and links.")
    var workloads = false

    @Flag(help: "List the faults that a shop can inject into a test-mode request.")
    var shop = false

    @Flag(help: "List Sunny's equivalents of the faults of Jepsen, Toxiproxy, Chaos Mesh and VOPR.")
    var map = false

    @OptionGroup var scenarios: ScenarioOption
    @OptionGroup var output: OutputOption

    private struct Line: Encodable {
        let name: String
        let about: String
    }

    func run() throws {
        guard !map else { return tellMap() }
        guard !workloads else { return tellWorkloads() }
        let lines =
            shop
            ? OrderedFault.allCases.map {
                Line(name: $0.rawValue, about: "A request " + $0.summary)
            }
            : faults
                ? ChaosFault.allCases.map { Line(name: $0.rawValue, about: $0.summary) }
                : try scenarios.names().map { name throws(CommandFailure) in
                    Line(name: name, about: try scenarios.read(name).about)
                }
        var table = TextTable(faults || shop ? "FAULT" : "SCENARIO", "WHAT IT DOES")
        for line in lines { table.add(line.name, line.about) }
        output.tell(lines, table.text)
    }

    private func tellWorkloads() {
        func lines(_ owner: String, _ options: [PlanOption]) -> [Line] {
            options.map {
                Line(name: "\(owner).\($0.name)", about: "\($0.about) (\($0.expectation))")
            }
        }
        var all = WorkloadKind.allCases.flatMap {
            [Line(name: $0.rawValue, about: $0.spec.about)] + lines($0.rawValue, $0.spec.options)
        }
        all += lines("cluster", PlanOption.ofCluster) + lines("cluster.bounds", PlanOption.ofBounds)
        all += lines("link", PlanOption.ofLink) + lines("iso8583", PlanOption.ofHost)
        var table = TextTable("NAME", "MEANING")
        for line in all { table.add(line.name, line.about) }
        output.tell(all, table.text)
    }

    private func tellMap() {
        var table = TextTable("TOOL", "ITS FAULT", "HERE", "NOTE")
        for line in FaultMap.all {
            table.add(
                line.tool, line.fault, line.ours.isEmpty ? "–" : line.ours.joined(separator: ", "),
                line.note ?? "")
        }
        output.tell(FaultMap.all, table.text)
    }
}

struct ChaosExplainCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "explain", abstract: "Validate a scenario, and describe it in plain words.")

    @Argument(help: "A scenario's name, or its file.")
    var scenario: String

    @OptionGroup var scenarios: ScenarioOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let explanation = try scenarios.read(scenario).explanation
        output.tell(["explanation": explanation], explanation)
    }
}
