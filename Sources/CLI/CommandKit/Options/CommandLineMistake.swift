import Admin
import ConfigText
import Glibc

/// A mistake in the command line that Sunny finds itself, told in the form of the parser's errors.
package struct CommandLineMistake: Error {
    let what: String
    let nearest: String?

    init(_ what: String, nearest: String? = nil) {
        (self.what, self.nearest) = (what, nearest)
    }

    /// Prints it in the format that the command line asks for, and exits.
    package func end() -> Never {
        let report = ErrorReport(
            exitCode: ExitStatus.usage.rawValue, what: what, place: nil,
            remedy: nearest.map { "did you mean \($0)?" })
        Console.complain(
            OutputOption.isJSONAsked
                ? JSON.text(report)
                : "Error: \(what)" + (nearest.map { ". Did you mean '\($0)'?" } ?? ""))
        exit(ExitStatus.usage.rawValue)
    }
}
