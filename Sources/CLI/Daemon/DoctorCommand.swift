package import ArgumentParser
import CommandKit
import ConfigText
import Evidence

package struct DoctorCommand: ParsableCommand {
    package static let configuration = CommandConfiguration(
        commandName: "doctor", abstract: "Check whether a cluster is ready for live money.",
        discussion: """
            EXAMPLE:
              sunny doctor --admin 127.0.0.1:8081
              sunny doctor --config /etc/sunny/node.yaml

            Checks the nodes, links, credentials, notifications, bank, payout accounts, backups, \
            copy of the keys, certificates and clocks, and prints a fix for each fault. With \
            --config it also checks that file, so run it on the node's machine, as the node's \
            user. This works even if the node does not start.

            It moves no money. It tries each live link's key at the processor, which needs your \
            operator's certificate and is recorded in the audit log.

            Exit code 1 when a check has failed or could not be made. Warnings do not count.
            """)

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    package init() {}

    package func run() throws {
        let file = node.config.map(Self.check)
        let isReadable = node.config.map { (try? ConfigurationFile.read($0)) != nil } ?? true
        let diagnosis = Diagnosis(file, isReadable ? try read() : nil)
        output.tell(diagnosis, diagnosis.text)
        if !diagnosis.ready { throw ExitCode(ExitStatus.failed.rawValue) }
    }

    private static func check(_ path: String) -> Diagnosis.FileCheck {
        do throws(CommandFailure) {
            let file = try ConfigurationFile.read(path)
            let found = try ConfigCheckCommand.examine(file, isOwnMachine: true)
            return .right(path: path, warnings: found.warnings)
        } catch {
            return .wrong(error)
        }
    }

    /// A node that does not answer is a finding; a wrong command line stays an error.
    private func read() throws -> Result<Reading, CommandFailure> {
        do {
            return .success(try Reading(node))
        } catch let failure as CommandFailure where failure.status == .unavailable {
            return .failure(failure)
        }
    }
}
