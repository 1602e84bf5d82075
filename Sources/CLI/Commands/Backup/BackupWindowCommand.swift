import Admin
import ArgumentParser
import CommandKit

struct BackupWindowCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "window", abstract: "Show a restored cluster's window of doubt.",
        discussion: """
            EXAMPLE:
              sunny backup window --admin 127.0.0.1:8081

            In the window the original may have moved money that the archive lacks. Payouts wait \
            until the records of each link and bank have passed it, and so do refunds and \
            captures of older payments.
            """)

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let doubts = try (node.page("restore") as RestorePage).doubts ?? []
        var table = TextTable("SOURCE", "FROM", "UNTIL", "STATE")
        for one in doubts {
            table.add(
                one.source, one.from, one.until,
                one.awaits.map { "awaits \($0)" } ?? "closed by \(one.closedBy ?? "-")")
        }
        output.tell(doubts, doubts.isEmpty ? "There is no window of doubt." : table.text)
    }
}

struct BackupCloseWindowCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "close-window",
        abstract: "Close the window of doubt at a source whose records do not come.",
        discussion: """
            EXAMPLE:
              sunny backup close-window acquirer --note "checked in the portal" --dir /tmp/shop

            Ask the counterpart first. The refunds, captures and payouts that wait are then sent, \
            and are paid twice if the original has made them too.
            """)

    @Argument(help: "The link, account or bank, as sunny backup window lists it.")
    var source: String
    @Option(help: "Your reason, for the audit log.")
    var note: String
    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let answer = try node.change(
            .close, DoubtInput(source: source, note: note),
            remedy: "sunny backup window lists the sources")
        output.tell(["source": source, "result": answer.line], answer.line)
    }
}
