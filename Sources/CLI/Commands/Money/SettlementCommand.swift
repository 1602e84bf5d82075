import Admin
import ArgumentParser
import BatchCommands
import CommandKit
import ConfigText

struct SettlementCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "settlement",
        abstract: "Show settlement files and bank statements, and resolve reconciliation breaks.",
        discussion: """
            EXAMPLE:
              sunny settlement list --dir /tmp/shop
              sunny settlement breaks --dir /tmp/shop
            """,
        subcommands: [
            SettlementListCommand.self, SettlementShowCommand.self, SettlementBreaksCommand.self,
            SettlementBookCommand.self, SettlementChargeCommand.self,
            SettlementWriteOffCommand.self, SettlementElsewhereCommand.self,
            SettlementAdoptCommand.self, SettlementRefundCommand.self,
            SettlementResolveCommand.self, SettlementCorrectCommand.self,
            SettlementResendCommand.self, SettlementFailCommand.self, SettlementSkipCommand.self,
            SettlementReturnCommand.self, BatchCommand.settlementInspect,
        ])
}

struct SettlementListCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "List the newest settlement files and bank statements.",
        discussion: """
            EXAMPLE:
              sunny settlement list --dir /tmp/shop
            """)

    @Option(help: "The number of files to list per acquirer and bank, up to 1000.")
    var limit: UInt16 = 10

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let page: SettlementPage = try node.page("settlement?files=\(limit)")
        let none =
            "No link or bank has a folder: see links[].folder and banks in the configuration."
        let tables =
            [SettlementText.text(page.files, page.breaks, of: page)]
            + [page.accounts.map(SettlementText.text), page.transfers.map(SettlementText.text)]
            .compactMap { $0 }
        let isEmpty = page.sources.isEmpty && page.linksWithBooks == nil
        output.tell(page, isEmpty ? none : tables.joined(separator: "\n\n"))
    }
}

struct SettlementShowCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Show a settlement file and its breaks.",
        discussion: """
            EXAMPLE:
              sunny settlement show acquirer-1:2 --dir /tmp/shop
            """)

    @Argument(help: "The file's id, from `sunny settlement list`.")
    var file: String

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    private struct Report: Encodable {
        /// Nil for one that is refused.
        let file: SettlementPage.File?
        let breaks: [SettlementPage.Break]
    }

    func run() throws {
        let last = file.split(separator: ":").last ?? ""
        // The label of a foreign file is longer than any number.
        let range = last.count > 10 ? "files=1000&through=0" : "files=1&through=\(Int32(last) ?? 0)"
        let page: SettlementPage = try node.page("settlement?\(range)&breaks=all")
        let files = page.files.filter { $0.id == file }
        let breaks = page.breaks.filter { $0.id == file || $0.id.hasPrefix(file + ":") }
        guard !files.isEmpty || !breaks.isEmpty else {
            throw CommandFailure(
                .usage, "no such file was read", remedy: "sunny settlement list shows the files")
        }
        output.tell(
            Report(file: files.first { $0.repeats == nil } ?? files.first, breaks: breaks),
            SettlementText.text(files, breaks, of: page))
    }
}

struct SettlementBreaksCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "breaks",
        abstract: "List the breaks: reconciliation exceptions with acquirers and banks.",
        discussion: """
            EXAMPLE:
              sunny settlement breaks --dir /tmp/shop

            Lists the oldest breaks first, up to 1,000 per shard. The column OWNER names the party \
            that has to act next.
            """)

    @Flag(help: "Include resolved breaks.")
    var all = false

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let page: SettlementPage = try node.page("settlement?breaks=\(all ? "all" : "open")")
        output.tell(
            page.breaks,
            page.breaks.isEmpty ? "No breaks." : SettlementText.text([], page.breaks, of: page))
    }
}

struct SettlementResolveCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "resolve", abstract: "Close a break with a note.",
        discussion: """
            EXAMPLE:
              sunny settlement resolve acquirer-1:2:7 --note "sent twice" --dir /tmp/shop

            Resolving a break moves no money. To move its money, use book, charge or write-off. \
            The audit log records the note.
            """)

    @Argument(help: "The break's id, from `sunny settlement breaks`.")
    var id: String

    @Option(help: "The reason why the break needs no further action.")
    var note: String

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        try node.decideBreak(.resolve, id, note: note, output)
    }
}

struct SettlementCorrectCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "correct", abstract: "Correct a payment that an older release stored wrongly.",
        discussion: """
            EXAMPLE:
              sunny settlement correct pi_1a0… --note "merchant informed" --dir /tmp/shop

            If the merchant bore too little of a dispute, the command debits the difference with a \
            balance transaction. If a payment has succeeded although its capture was refused, the \
            command cancels the payment. The audit log records the note.
            """)

    @Argument(help: "The payment's id, from `sunny settlement breaks`.")
    var payment: String

    @Option(help: "The reason for the correction.")
    var note: String

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        try node.decideBreak(.correct, payment, note: note, output)
    }
}

struct SettlementSkipCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "skip",
        abstract: "Skip settlement batches or files, and continue reading after them.",
        discussion: """
            EXAMPLE:
              sunny settlement skip adyen --through 411 --dir /tmp/shop

            Use this command if an account's earlier batches do not belong to this cluster, or if \
            a batch is permanently lost. The payments of skipped batches stay pending. The command \
            never moves back before a batch that was read. In a folder, you can skip only a \
            missing or refused file.
            """)

    @Argument(help: "The link, or LINK/acct_… for a merchant's own account.")
    var account: String

    @Option(help: "The last batch to skip: the id of its payout, or its number.")
    var through: String

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let input = SkipInput(account: account, through: through)
        let answer = try node.change(
            .skip, input, remedy: "sunny settlement list shows the accounts")
        output.tell(["account": account, "result": answer.line], answer.line)
    }
}

extension AdminOption {
    /// Sends an operator's decision about a break, and prints the answer.
    func decideBreak(
        _ decision: BreakInput.Action, _ id: String, note: String, _ output: OutputOption
    ) throws {
        try decideBreak(decision, id, BreakInput(id: id, note: note), output)
    }

    func decideBreak(
        _ decision: BreakInput.Action, _ id: String, _ input: BreakInput, _ output: OutputOption
    ) throws {
        let answer = try change(
            decision, input, remedy: "sunny settlement breaks lists the open breaks")
        output.tell(["id": id, "result": answer.line], answer.line)
    }
}

enum SettlementText {
    static func text(_ accounts: [SettlementPage.Account]) -> String {
        var table = TextTable(
            "ACCOUNT", "LAST BATCH", "CURRENCY", "PAYMENTS", "UNEXPLAINED", "FEES", "RESERVE",
            "CARRIED", "CONVERTED", "PAID OUT")
        for account in accounts {
            for sums in account.sums {
                table.add(
                    account.name, account.lastBatch ?? "-", sums.currency, "\(sums.payments)",
                    "\(sums.unexplained)", "\(sums.fees)", "\(sums.reserve)", "\(sums.carried)",
                    "\(sums.converted)", "\(sums.paidOut)")
            }
        }
        return table.text
    }

    static func text(_ transfers: [SettlementPage.Transfer]) -> String {
        var table = TextTable("TRANSFER", "DAY", "AMOUNT", "STATE")
        for one in transfers {
            table.add(
                one.id, one.day, "\(one.amount) \(one.currency)",
                one.isConfirmed ? "confirmed" : "awaited")
        }
        return table.text
    }

    static func text(
        _ files: [SettlementPage.File], _ breaks: [SettlementPage.Break], of page: SettlementPage
    ) -> String {
        let accounts = Set((page.accounts ?? []).map(\.name))
        let hasNames = files.contains { $0.name != nil }
        var read = TextTable(
            row: ["FILE", "DAY", "KIND", "LINES", "APPLIED", "BREAKS", "STATE"]
                + (hasNames ? ["IGNORED", "NAME"] : []))
        for file in files {
            let kind =
                accounts.contains(file.source) ? "batch" : file.closesDay ? "closing" : "notices"
            let state = file.repeats != nil ? "repeat" : file.isRead ? "read" : "reading"
            let name = (file.name ?? "-") + (file.repeats.map { ", the same as \($0)" } ?? "")
            let counts = [file.lines, file.applied, file.broken].map { "\($0)" }
            let foreign = hasNames ? [file.ignored.map { "\($0)" } ?? "-", name] : []
            read.add(row: [file.id, file.day, kind] + counts + [state] + foreign)
        }
        var broken = TextTable(
            "BREAK", "KIND", "AGE", "OWNER", "SUBJECT", "AMOUNT", "ENDS BY", "WHAT")
        for one in breaks {
            broken.add(
                one.id, one.kind, age(one.ageSeconds), one.resolution == nil ? one.owner : "-",
                one.subject, one.amount.map { "\($0) \(one.currency ?? "")" } ?? "-",
                one.resolution == nil ? one.actions?.joined(separator: ",") ?? "-" : "-",
                [one.detail, one.outlook, one.resolution.map { "resolved: \($0)" }]
                    .compactMap { $0 }.joined(separator: "; "))
        }
        if breaks.isEmpty { return read.text }
        return files.isEmpty ? broken.text : read.text + "\n\n" + broken.text
    }

    /// In its two largest units, as `7d 12h`.
    static func age(_ seconds: Int64) -> String {
        let parts = [
            (seconds / 86_400, "d"), (seconds / 3600 % 24, "h"), (seconds / 60 % 60, "min"),
            (seconds % 60, "s"),
        ]
        let shown = parts.drop { $0.0 == 0 }.prefix(2).filter { $0.0 > 0 }
        return shown.isEmpty ? "0s" : shown.map { "\($0)\($1)" }.joined(separator: " ")
    }
}
