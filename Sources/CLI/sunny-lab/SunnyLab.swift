import ArgumentParser
import Bench
import Commands
import Daemon
import Laboratory
import OperatorConsole

/// `sunny` with the laboratory. It has the other commands too, as the completions and the manual
/// are made from one tree, and a vault in an HSM starts its own program again.
@main
struct SunnyLab: RootCommand {
    static let configuration = configure(
        node: NodeCommand.self, config: ConfigCommand.self, doctor: DoctorCommand.self,
        console: OperatorConsoleCommand.self,
        laboratory: [SimulateCommand.self, ChaosCommand.self, BenchCommand.self])

    static func main() { runCommand() }
}
