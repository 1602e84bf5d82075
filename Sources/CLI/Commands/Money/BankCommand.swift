import ArgumentParser
import BackOffice
import Bank
import Clearing
import CommandKit
import ConfigText
import Glibc
import Journal
import Logging
import Transport

struct BankCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "bank", abstract: "Run a simulated bank.",
        discussion: """
            EXAMPLE:
              sunny bank --journal bank.sqlite --folder bank.files

            Takes payout orders and acquirers' transfers from its folder, and answers with \
            numbered files. A payout arrives on the next day, unless its account is one of \
            these, behind any routing number:

              000111111116  returned: no_account
              000111111113  returned: account_closed
              000999999991  unanswered for three days
              000999999992  two days late
              000999999993  paid, and returned two days later
              000999999994  answered twice
            """)

    @Option(help: "The journal, a SQLite file; created if missing.", completion: .file())
    var journal: String

    @Option(help: "The folder that it shares with the gateway.", completion: .directory)
    var folder: String

    @Option(help: "Its name in the nodes' files.")
    var id = "bank"

    @OptionGroup var supervision: SupervisionOptions

    func validate() throws {
        guard id.isToken else { throw ValidationError("--id takes letters, digits, - and _") }
    }

    func run() throws {
        let signals = Signals(SIGTERM, SIGINT)
        try hardenProcess()
        let logger = supervision.logger(id)
        guard let lock = try FileLock(journal + ".lock") else {
            throw CommandFailure(
                .tryAgain, "another process works with this journal", at: journal,
                remedy: "end it first, or name another file")
        }
        try Files.makeFolder(folder)
        do {
            let loop = try UVLoop(name: "bank")
            try loop.start()
            let parts = BackOffice.Parts(
                folder: ClearingFolder(folder), exchange: PosixExchange(),
                worker: try WorkerThread(name: "journal", loop: loop), halt: ProcessHalt())
            let host = try BankHost(
                name: id, parts, journal: FileJournal(path: journal), loop: loop)
            Task { await host.run() }
        } catch {
            throw CommandFailure(
                .badConfiguration, "\(error)", at: journal,
                remedy: "name a bank's journal, or a file that does not exist yet")
        }
        supervision.followSupervisor(logger)
        supervision.tell([:])
        logger.info("ready")
        logger.info("ended", metadata: ["signal": "\(signals.next())"])
        withExtendedLifetime(lock) {}
        endProcess(ExitStatus.success.rawValue)
    }
}
