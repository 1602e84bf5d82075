import ArgumentParser
import CommandKit

struct VersionCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "version", abstract: "Print the version, the build and the formats.",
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
