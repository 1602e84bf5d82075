import Admin
package import ArgumentParser
import BatchCommands
import CommandKit
import ConfigText
import Glibc
import Ingress
import Vault

/// The command `sunny`, as each of the two programs has it.
///
/// Commands are synchronous, so that the main thread keeps its own work; servers put their tasks on
/// other threads and leave the main thread to the signals.
package protocol RootCommand: ParsableCommand {}

extension RootCommand {
    /// The commands of other libraries are passed in, so that all of them compile side by side.
    package static func configure(
        node: any ParsableCommand.Type, config: any ParsableCommand.Type,
        doctor: any ParsableCommand.Type, console: any ParsableCommand.Type,
        laboratory: [any ParsableCommand.Type]
    ) -> CommandConfiguration {
        let groups: [(name: String, commands: [any ParsableCommand.Type])] = [
            (
                "Try-out",
                [
                    DemoCommand.self, PayCommand.self, TriggerCommand.self, ClockCommand.self,
                    AcquirerCommand.self, BankCommand.self,
                ]
            ),
            (
                "Merchant",
                [
                    GetRequestCommand.self, PostRequestCommand.self, DeleteRequestCommand.self,
                    MerchantsCommand.self, KeysCommand.self, MerchantTeamCommand.self,
                    OAuthCommand.self, PaymentsCommand.self, RefundCommand.self,
                    EventsCommand.self, MethodsCommand.self, ProductsCommand.self,
                    PricesCommand.self, PaymentLinksCommand.self, ReportsCommand.self,
                    RulesCommand.self, OfflineCommand.self, DevicesCommand.self, BatchCommand.cards,
                    MovesCommand.self,
                ]
            ),
            (
                "Money",
                [
                    LinksCommand.self, BatchCommand.routing, BatchCommand.ranges,
                    SettlementCommand.self, PayoutsCommand.self, MerchantControlsCommand.self,
                    DebtsCommand.self,
                    BatchCommand.reconcile,
                    BatchCommand.books, BatchCommand.rates, BatchCommand.lake, BatchCommand.totals,
                ]
            ),
            (
                "Cluster",
                [
                    SetupCommand.self, ClusterCommand.self, node, config, doctor, console,
                    TopCommand.self, WorkCommand.self,
                    LogsCommand.self, BackupCommand.self, RestoreCommand.self,
                    BatchCommand.journal, ReleaseCommand.self,
                    EdgeCommand.self, FeaturesCommand.self, BatchCommand.packs,
                    BatchCommand.debug, VersionCommand.self,
                ]
            ),
            (
                "Security and compliance",
                [
                    VaultCommand.self, FirewallCommand.self, BatchCommand.risk, AuditCommand.self,
                    ComplianceCommand.self,
                ]
            ),
            ("Laboratory", laboratory),
        ]
        return CommandConfiguration(
            commandName: "sunny",
            abstract: "Run and manage Sunny, a payment gateway.",
            discussion: """
                EXAMPLE:
                  sunny demo

                MANUAL:
                  /usr/share/doc/sunny/docs/README.md
                  After make install, it is under /usr/local/share. Messages name its pages
                  as docs/…. Each node serves the API reference at /docs.

                EXIT CODES:
                  0   success
                  1   the command found a problem: breaks, a damaged journal, a failed node
                  64  the command line is wrong
                  69  a required node, service or file is missing or does not respond
                  70  the node has halted: its last log line gives the reason
                  75  temporary failure: the same command may work later
                  78  the configuration or the data is wrong

                ERRORS:
                  Standard error gets the problem, its place and a remedy. With --output json:
                  {"error": {"exit_code": 64, "what": "…", "place": "…", "remedy": "…"}}
                  The fields place and remedy are optional.
                """,
            version: "\(VersionReport())",
            groupedSubcommands: groups.map { CommandGroup(name: $0.name, subcommands: $0.commands) }
        )
    }

    /// Runs the command that the arguments name. A failure ends the process.
    package static func runCommand() {
        ThisProcess.tuneAllocation()
        IngressServer.shareCores()
        do {
            var command = try parseCommand()
            try requireAlgorithms()
            if var watched = command as? any WatchableCommand, watched.watching.watch {
                try watched.watch()
            }
            try command.run()
        } catch let failure as CommandFailure {
            failure.end()
        } catch {
            if exitCode(for: error).isSuccess, let help = commandsFirst(fullMessage(for: error)) {
                return Console.print(help)
            }
            complain(inJSON: error)
            exit(withError: error)
        }
    }

    /// The help of `sunny` itself, which the parser would end with the commands. Nil for any other.
    private static func commandsFirst(_ help: String) -> String? {
        let paragraphs = help.split(separator: "\n\n")
        guard let usage = paragraphs.firstIndex(of: "USAGE: sunny <subcommand>"),
            let commands = paragraphs.firstIndex(where: { $0.contains("SUBCOMMANDS:") })
        else { return nil }
        let parts = [
            paragraphs.prefix(1), paragraphs[usage...usage], paragraphs[commands...],
            paragraphs[..<commands].dropFirst(usage + 1), paragraphs[..<usage].dropFirst(),
        ]
        return parts.flatMap { $0 }.joined(separator: "\n\n")
    }

    private static func requireAlgorithms() throws(CommandFailure) {
        let missing = missingAlgorithms().joined(separator: ", ")
        guard !missing.isEmpty else { return }
        throw CommandFailure(
            .badConfiguration, "OpenSSL is configured without \(missing)",
            remedy: "activate the provider fips, or default without fips=yes, in openssl.cnf or "
                + "in the file that OPENSSL_CONF names")
    }

    private static func parseCommand() throws -> any ParsableCommand {
        let typed = Array(CommandLine.arguments.dropFirst())
        let call = CommandCall(Array(typed.drop { $0 == "help" }), root: self)
        if let mistake = call.mistypedCommand { mistake.end() }
        let words: [String]
        do throws(CommandLineMistake) {
            words = try ReleasedSpellings.rewrite(CommandCall(typed, root: self))
        } catch {
            error.end()
        }
        let present = CommandCall(words, root: self)
        do { return try present.parsed ?? parseAsRoot(words) } catch {
            if exitCode(for: error) == .validationFailure, let mistake = present.mistypedOption {
                mistake.end()
            }
            throw error
        }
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
                    remedy: nil)))
        Glibc.exit(code.rawValue)
    }
}
