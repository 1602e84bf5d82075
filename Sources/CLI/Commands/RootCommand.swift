import Admin
package import ArgumentParser
import BatchCommands
import CommandKit
import ConfigText
import Glibc
import Ingress

/// The command `sunny`, as each of the two programs has it.
///
/// Commands are synchronous, so that the main thread keeps its own work; servers put their tasks on
/// other threads and leave the main thread to the signals.
package protocol RootCommand: ParsableCommand {}

extension RootCommand {
    /// The commands of other libraries are passed in, so that all of them compile side by side.
    package static func configure(
        node: any ParsableCommand.Type, config: any ParsableCommand.Type,
        console: any ParsableCommand.Type,
        laboratory: [any ParsableCommand.Type]
    ) -> CommandConfiguration {
        let ofOperators: [any ParsableCommand.Type] = [
            DemoCommand.self, node, AcquirerCommand.self, BankCommand.self, ClusterCommand.self,
            PayCommand.self, RefundCommand.self, PaymentsCommand.self, EventsCommand.self,
            TriggerCommand.self, OfflineCommand.self, DevicesCommand.self,
            ProductsCommand.self, PricesCommand.self, MethodsCommand.self, ReportsCommand.self,
            PaymentLinksCommand.self, MerchantsCommand.self, KeysCommand.self, AuditCommand.self,
            LinksCommand.self, SettlementCommand.self, PayoutsCommand.self, ClockCommand.self,
            VaultCommand.self, BackupCommand.self, LogsCommand.self, TopCommand.self, console,
            MerchantTeamCommand.self, config, BatchCommand.reconcile,
            BatchCommand.journal, BatchCommand.routing, RulesCommand.self, BatchCommand.risk,
            BatchCommand.lake, ReleaseCommand.self, EdgeCommand.self,
            BatchCommand.ranges, BatchCommand.rates, BatchCommand.packs, OAuthCommand.self,
            FirewallCommand.self, FeaturesCommand.self, BatchCommand.totals, ComplianceCommand.self,
        ]
        return CommandConfiguration(
            commandName: "sunny",
            abstract: "A payment gateway.",
            discussion: """
                EXAMPLE:
                  sunny demo

                EXIT CODES:
                  0   done
                  1   done, and the result is bad: breaks, a damaged journal, a node that failed
                  64  the command line is wrong
                  69  something that is needed is not there, or does not answer
                  75  not now: the same command may work later
                  78  the configuration or the data is wrong

                ERRORS:
                  on standard error: what, where, and what helps. With --output json as an object:
                  {"error": {"exit_code": 64, "what": "…", "place": "…", "remedy": "…"}}
                  place and remedy are left out where there are none.
                """,
            version: "\(VersionReport())",
            subcommands: ofOperators + laboratory + [VersionCommand.self])
    }

    /// Runs the command that the arguments name. A failure ends the process.
    package static func runCommand() {
        ThisProcess.tuneAllocation()
        IngressServer.shareCores()
        do {
            var command = try parseAsRoot()
            if var watched = command as? any WatchableCommand, watched.watching.watch {
                try watched.watch()
            }
            try command.run()
        } catch let failure as CommandFailure {
            failure.end()
        } catch {
            complain(inJSON: error)
            let code = exitCode(for: error)
            if !code.isSuccess, !(error is ExitCode), let (word, nearest) = mistypedCommand() {
                Console.complain("Error: there is no command '\(word)'. Did you mean '\(nearest)'?")
                Glibc.exit(code.rawValue)
            }
            exit(withError: error)
        }
    }

    /// The first word of the command line that is no command where one belongs, and the command
    /// that was probably meant.
    private static func mistypedCommand() -> (word: String, nearest: String)? {
        var command: any ParsableCommand.Type = Self.self
        for word in CommandLine.arguments.dropFirst() {
            let subcommands = command.configuration.subcommands
            guard !subcommands.isEmpty, !word.hasPrefix("-") else { return nil }
            let names = subcommands.compactMap { $0.configuration.commandName }
            guard let place = names.firstIndex(of: word) else {
                return Spelling.nearest(to: word, among: names).map { (word, $0) }
            }
            command = subcommands[place]
        }
        return nil
    }

    /// Prints a mistake in the command line as JSON, where that is requested; then the process
    /// ends.
    private static func complain(inJSON error: any Error) {
        let code = exitCode(for: error)
        // An `ExitCode` was explained by earlier output.
        guard OutputOption.isJSONAsked, !code.isSuccess, !(error is ExitCode) else { return }
        Console.complain(
            JSON.text(
                ErrorReport(
                    exitCode: code.rawValue, what: message(for: error), place: nil,
                    remedy: mistypedCommand().map { "did you mean \($0.nearest)?" })))
        Glibc.exit(code.rawValue)
    }
}
