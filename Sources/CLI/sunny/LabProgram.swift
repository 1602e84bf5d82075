import CommandKit
import ConfigText
import Glibc

/// The `sunny-lab` beside this program.
enum LabProgram {
    /// Replaces this process with it. Returns only if it is missing or of another build.
    static func execute(for command: String) -> CommandFailure {
        let own = "\(VersionReport())\n"
        // `sunny` compares the builds, as the laboratories of older releases do not.
        if let told = ChildProcess.run(Program.lab, ["--version"])?.output, told != own {
            return CommandFailure(
                .unavailable,
                "sunny-lab is of another build than sunny: \(difference(of: told, from: own))",
                at: Program.lab,
                remedy: "install both from one release; in a clone, make build or make demo-chaos "
                    + "builds both")
        }
        execv(Program.lab, CommandLine.unsafeArgv)
        let reason = String(cString: strerror(errno))
        return CommandFailure(
            .unavailable, "sunny \(command) needs the program sunny-lab: \(reason)",
            at: Program.lab, remedy: "put it beside sunny; make build builds both")
    }

    private static func difference(of told: String, from own: String) -> String {
        func lines(_ report: String) -> [String] {
            report.split(separator: "\n").map { $0.split(separator: " ").joined(separator: " ") }
        }
        guard told.hasPrefix("sunny "),
            let (other, expected) = zip(lines(told), lines(own)).first(where: { $0 != $1 })
        else { return "it does not report its version" }
        return "it reports \"\(other)\", not \"\(expected)\""
    }
}
