import ArgumentParser
import Chaos
import Gateway
import Settings

struct ChaosCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "chaos", abstract: "Break a cluster on purpose, and judge what becomes of it.",
        discussion: """
            EXAMPLE:
              sunny chaos list
              sunny chaos explain leader-killed
              sunny chaos run leader-killed
              sunny chaos run --all --junit chaos.xml

            A scenario says what breaks, when, and what has to hold. Chaos/README.md teaches how \
            to write one.
            """,
        subcommands: [
            ChaosListCommand.self, ChaosExplainCommand.self, ChaosRunCommand.self,
            ChaosReplayCommand.self, ChaosPreviewCommand.self, ChaosAbortCommand.self,
            ChaosShopCommand.self, ChaosRandomCommand.self, ChaosGuardCommand.self,
        ])
}

/// Finds scenarios by name or path.
struct ScenarioOption: ParsableArguments {
    @Option(
        name: .customLong("scenarios"),
        help: "The folder of the scenarios. [default: Chaos, or those of the installed program]",
        completion: .directory)
    var folder: String?

    private var place: String {
        if let folder { return folder }
        if Files.exists("Chaos") { return "Chaos" }
        let program = Files.absolute("/proc/self/exe")
        let prefix = program.split(separator: "/").dropLast(2).joined(separator: "/")
        return "/\(prefix)/share/sunny/chaos"
    }

    /// The option again, for a command that replays a scenario of the folder.
    var arguments: [String] { folder.map { ["--scenarios", $0] } ?? [] }

    private static let ending = ".yaml"

    func names() throws(CommandFailure) -> [String] {
        let names = Files.names(in: place).filter { $0.hasSuffix(Self.ending) }
        guard !names.isEmpty else {
            throw CommandFailure(
                .usage, "there are no scenarios", at: place,
                remedy: "name their folder: --scenarios FOLDER")
        }
        return names.map { String($0.dropLast(Self.ending.count)) }
    }

    /// Reads a scenario by its name in the folder, or by its path.
    func read(_ name: String, for running: ChaosCluster? = nil) throws(CommandFailure)
        -> ChaosScenario
    {
        let isPath = name.hasSuffix(Self.ending)
        let path = isPath ? name : "\(place)/\(name)\(Self.ending)"
        guard let bytes = Files.read(path) else {
            let nearest = isPath ? nil : Spelling.nearest(to: name, among: (try? names()) ?? [])
            throw CommandFailure(
                .usage, "there is no such scenario", at: path,
                remedy: nearest.map { "did you mean \($0)?" } ?? "sunny chaos list names them all")
        }
        let title = path.split(separator: "/").last.map { $0.dropLast(Self.ending.count) }
        var scenario = try ScenarioFile.read(
            bytes, name: title.map(String.init) ?? name, file: path, for: running)
        if isPath { scenario.path = path }
        return scenario
    }
}

struct ChaosListCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "List the scenarios, or the faults that they can name.")

    @Flag(help: "List the faults instead.")
    var faults = false

    @Flag(help: "List the faults that a shop can order for a request of test mode.")
    var shop = false

    @Flag(help: "List what the faults of Jepsen, Toxiproxy, Chaos Mesh and VOPR are here.")
    var map = false

    @OptionGroup var scenarios: ScenarioOption
    @OptionGroup var output: OutputOption

    private struct Line: Encodable {
        let name: String
        let about: String
    }

    func run() throws {
        guard !map else { return tellMap() }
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
        commandName: "explain", abstract: "Check a scenario, and say it in words.")

    @Argument(help: "A scenario's name, or its file.")
    var scenario: String

    @OptionGroup var scenarios: ScenarioOption

    func run() throws {
        Console.print(try scenarios.read(scenario).explanation)
    }
}
