package import ArgumentParser
package import Chaos
package import ConfigText

/// Finds scenarios by name or path.
package struct ScenarioOption: ParsableArguments {
    @Option(
        name: .customLong("scenarios"),
        help: "The folder of the scenarios. [default: Chaos, or those of the installed program]",
        completion: .directory)
    package var folder: String?

    package init() {}

    private var place: String {
        if let folder { return folder }
        if Files.exists("Chaos") { return "Chaos" }
        let program = Files.absolute(Program.own)
        let prefix = program.split(separator: "/").dropLast(2).joined(separator: "/")
        return "/\(prefix)/share/sunny/chaos"
    }

    /// The option again, for a command that replays a scenario of the folder.
    package var arguments: [String] { folder.map { ["--scenarios", $0] } ?? [] }

    private static let ending = ".yaml"

    package func names() throws(CommandFailure) -> [String] {
        let names = Files.names(in: place).filter { $0.hasSuffix(Self.ending) }
        guard !names.isEmpty else {
            throw CommandFailure(
                .usage, "there are no scenarios", at: place,
                remedy: "name their folder: --scenarios FOLDER")
        }
        return names.map { String($0.dropLast(Self.ending.count)) }
    }

    /// Reads a scenario by its name in the folder, or by its path.
    package func read(
        _ name: String, for running: ChaosCluster? = nil, faults: FaultFile? = nil
    ) throws(CommandFailure) -> ChaosScenario {
        let ending = [Self.ending, ".yml"].first { name.lowercased().hasSuffix($0) }
        let isPath = ending != nil
        let path = isPath ? name : "\(place)/\(name)\(Self.ending)"
        guard let bytes = Files.read(path) else {
            let nearest = isPath ? nil : Spelling.nearest(to: name, among: (try? names()) ?? [])
            throw CommandFailure(
                .usage, "there is no such scenario", at: path,
                remedy: nearest.map { "did you mean \($0)?" } ?? "sunny chaos list names them all")
        }
        let title = path.split(separator: "/").last.map {
            $0.dropLast((ending ?? Self.ending).count)
        }
        var scenario = try ScenarioFile.read(
            bytes, name: title.map(String.init) ?? name, file: path, for: running, faults: faults,
            resolve: ScenarioNodeFiles.resolve)
        if isPath { scenario.path = path }
        return scenario
    }
}
