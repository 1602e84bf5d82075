import Admin
import ArgumentParser
import Chaos
import CommandKit
import ConfigText
import Glibc
import Simulator

extension PlanOutcome {
    /// Set once, before the first child. The backtrace of a trap would take longer than its run.
    private static let withoutBacktraces = setenv("SWIFT_BACKTRACE", "enable=no", 1)

    static func play(
        _ plan: ChaosScenario, onTraceLine: (@Sendable (String) -> Void)? = nil
    ) -> PlanOutcome {
        do {
            return PlanOutcome(plan, try SimulatedChaos.run(plan, onTraceLine: onTraceLine))
        } catch {
            return PlanOutcome(failure: "\(error)")
        }
    }

    /// Plays a plan in a process of its own: a trap ends its process, and the tasks of killed
    /// nodes can never be freed.
    static func playApart(_ plan: ChaosScenario) throws(CommandFailure) -> PlanOutcome {
        _ = withoutBacktraces
        let words = ["chaos", "trial", ScenarioWriter.text(plan)]
        guard let (code, output) = ChildProcess.run(Program.own, words) else {
            throw CommandFailure(
                .unavailable, "no process can be started for \(plan.name)", at: Program.own,
                remedy: "check the limits of memory and processes, or lower --jobs")
        }
        let lines = output.split(separator: "\n")
        if code == 0, let outcome = JSON.decode(Self.self, Array((lines.last ?? "").utf8)) {
            return outcome
        }
        guard code != ExitStatus.badConfiguration.rawValue else {
            throw CommandFailure(
                .failed, "the written plan is refused: \(lines.first ?? "")", at: plan.name,
                remedy: "report it as a bug of sunny chaos, with the seed or the file")
        }
        guard code != Signals.status(of: SIGXCPU) else {
            let seconds = ChaosTrialCommand.secondsMax
            return PlanOutcome(failure: "the run had no end after \(seconds) s of CPU time")
        }
        let head = "its process ended with \(code)"
        return PlanOutcome(
            failure: (lines.suffix(3).map(String.init) + [head]).joined(separator: "; "))
    }
}

/// The child of `PlanOutcome.playApart`.
struct ChaosTrialCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "trial", abstract: "Run one plan of a search.", shouldDisplay: false)

    /// Drawn plans take seconds, so one that takes this long is in an endless loop.
    static let secondsMax: UInt = 180

    @Argument(help: "The text of a scenario.")
    var text: String

    func run() throws {
        // The parent reads only standard output, and needs the message of a trap.
        dup2(STDOUT_FILENO, STDERR_FILENO)
        var time = rlimit(rlim_cur: Self.secondsMax, rlim_max: Self.secondsMax + 1)
        var core = rlimit(rlim_cur: 0, rlim_max: 0)
        setrlimit(Int32(RLIMIT_CPU.rawValue), &time)
        setrlimit(Int32(RLIMIT_CORE.rawValue), &core)
        let plan = try ScenarioFile.read(
            Array(text.utf8), name: "trial", file: "trial", resolve: ScenarioNodeFiles.resolve)
        Console.print(String(decoding: JSON.line(PlanOutcome.play(plan)), as: UTF8.self))
    }
}
