import ArgumentParser
import CommandKit

struct VersionCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "version",
        abstract: "Print the release, the build and the data format versions.",
        discussion: """
            EXAMPLE:
              sunny version
              sunny version --output json
            """)

    @OptionGroup var output: OutputOption

    func run() throws {
        let report = VersionReport()
        output.tell(report, "\(report)")
    }
}
