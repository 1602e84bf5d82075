import Admin
import ArgumentParser
import CommandKit

struct SettlementFailCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "fail",
        abstract: "Mark a refund, capture or payout that will never be made as failed.",
        discussion: """
            EXAMPLE:
              sunny settlement fail pi_1a0…:unconfirmed-0 --note "they have none" --dir /tmp/shop
              sunny settlement fail po_1a0…:bank --note "the bank pays neither" --dir /tmp/shop

            Ask the processor or the bank first: the merchant gets the amount of a refund or \
            payout back, and may send it again. A payout that was never ordered is canceled. The \
            audit log records the note.
            """)

    @Argument(help: "The break's id, from `sunny settlement breaks`.")
    var id: String

    @Option(help: "The evidence that the refund, capture or payout will not be made.")
    var note: String

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        try node.decideBreak(.fail, id, note: note, output)
    }
}
