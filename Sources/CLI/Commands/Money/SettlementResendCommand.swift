import ArgumentParser
import CommandKit

struct SettlementResendCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "resend", abstract: "Order a payout again that the bank has not received.",
        discussion: """
            EXAMPLE:
              sunny settlement resend po_1a0…:order-1 --note "the bank has none" --dir /tmp/shop

            Ask the bank first: if it has the earlier order, it may pay both. Each break is \
            answered by one order, so a repeated command sends nothing. sunny audit shows the note.
            """)

    @Argument(help: "The order's break, as `sunny settlement breaks` names it.")
    var id: String

    @Option(help: "How you know that the bank has no such order.")
    var note: String

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        try node.decideBreak("resend", id, note: note, output)
    }
}
