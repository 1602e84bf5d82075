import ArgumentParser
import BackOffice
import Bank
import Clearing
import CommandKit
import ConfigText
import Glibc
import Journal
import Logging
import Payments
import Transport

struct BankCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "bank", abstract: "Run a simulated bank.",
        discussion: """
            EXAMPLE:
              sunny bank --journal bank.sqlite --folder bank.files
              sunny bank --journal bank.sqlite --folder bank.files --format iso20022

            The bank reads payout orders and acquirers' transfers from its folder. It responds \
            with numbered files, or in ISO 20022 with pain.002, camt.054 and camt.053. In ISO \
            20022, it pays a duplicate order a second time. A payout arrives on the next day, \
            except to these test accounts, with any routing number:

              000111111116  returned: no_account
              000111111113  returned: account_closed
              000999999991  unanswered for three days
              000999999992  two days late
              000999999993  paid, and returned two days later
              000999999994  answered twice
            """)

    @Option(help: "The journal, a SQLite file; created if missing.", completion: .file())
    var journal: String

    @Option(help: "The folder that the bank shares with the gateway.", completion: .directory)
    var folder: String

    @Option(help: "The bank's name in the nodes' configuration files.")
    var id = "bank"

    enum Format: String, CaseIterable, ExpressibleByArgument {
        case sunny, iso20022
    }

    enum Versions: String, CaseIterable, ExpressibleByArgument {
        case new, old
    }

    @Option(help: "The format of the bank's files.")
    var format = Format.sunny

    @Option(
        help: """
            In ISO 20022: new for pain.002.001.10 and camt .08 (the default), old for .03 and .02.
            """)
    var versions: Versions?

    @Flag(help: "In ISO 20022: book the payouts of a day as one entry.")
    var batch = false

    @Option(help: "In ISO 20022: the gateway's account. (default: \(MessageStyle.defaultAccount))")
    var iban: String?

    @OptionGroup var supervision: SupervisionOptions

    func validate() throws {
        guard id.isToken else { throw ValidationError("--id takes letters, digits, - and _") }
        guard format == .iso20022 || versions == nil && !batch && iban == nil else {
            throw ValidationError("--versions, --batch and --iban need --format iso20022")
        }
        guard iban.map(BankAccount.isNumber) ?? true else {
            throw ValidationError("--iban takes an IBAN in capitals, with valid check digits")
        }
    }

    private var style: MessageStyle {
        MessageStyle(
            account: iban ?? MessageStyle.defaultAccount, isOld: versions == .old, batches: batch)
    }

    func run() throws {
        let signals = Signals(SIGTERM, SIGINT)
        try hardenProcess()
        let logger = supervision.logger(id)
        guard let lock = try FileLock(journal + ".lock") else {
            throw CommandFailure(
                .tryAgain, "another process is using this journal", at: journal,
                remedy: "stop that process, or give --journal another file")
        }
        try Files.makeFolder(folder)
        do {
            let loop = try UVLoop(name: "bank")
            try loop.start()
            let parts = BackOffice.Parts(
                folder: ClearingFolder(folder), exchange: PosixExchange(),
                worker: try WorkerThread(name: "journal", loop: loop), halt: ProcessHalt())
            let host = try BankHost(
                name: id, parts, journal: FileJournal(path: journal), loop: loop,
                iso20022: format == .sunny ? nil : style)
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
