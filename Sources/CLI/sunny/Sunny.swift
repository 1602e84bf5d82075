import ArgumentParser
import CommandKit
import Commands
import ConfigText
import Daemon
import OperatorConsole

/// The program of production. For a command of the laboratory the process becomes `sunny-lab`, so
/// that signals, streams and the exit code need no relay.
@main
struct Sunny: RootCommand {
    static let configuration = configure(
        node: NodeCommand.self, config: ConfigCommand.self, doctor: DoctorCommand.self,
        console: OperatorConsoleCommand.self,
        laboratory: [Simulate.self, Chaos.self, Bench.self])

    static func main() {
        let words = CommandLine.arguments.dropFirst()
        let name = words.first { $0 != "help" && !$0.hasPrefix("-") }
        if let command = name.flatMap(LabCommand.init) {
            LabProgram.execute(for: command.rawValue).end()
        }
        // The completions and the manual have the laboratory's commands where it is installed.
        let describing = ["--generate-completion-script", "--experimental-dump-help"]
        if let word = words.first, describing.contains(where: { word.hasPrefix($0) }) {
            _ = LabProgram.execute(for: word)
        }
        runCommand()
    }
}

// These are never run: they give the help its lines, and a mistyped command its nearest name.

private struct Simulate: ParsableCommand {
    static let configuration = LabCommand.simulate.listed
}

private struct Chaos: ParsableCommand {
    static let configuration = LabCommand.chaos.listed
}

private struct Bench: ParsableCommand {
    static let configuration = LabCommand.bench.listed
}

extension LabCommand {
    fileprivate var listed: CommandConfiguration {
        CommandConfiguration(commandName: rawValue, abstract: abstract)
    }
}
