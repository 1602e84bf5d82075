import Admin
import ArgumentParser
import CommandKit

struct SettlementResendCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "resend",
        abstract: "Resend a payout or offline payment that the bank or processor has not received.",
        discussion: """
            EXAMPLE:
              sunny settlement resend po_1a0…:order-1 --note "the bank has none" --dir /tmp/shop
              sunny settlement resend pi_1a0…:close-0 --note "Adyen has none" --dir /tmp/shop

            Ask the bank first: if it has the earlier order, it may pay both. For an offline \
            payment, check that the processor has no authorization or charge with the reference \
            that the break names. Repeating the command sends nothing. The audit log records the \
            note.
            """)

    @Argument(help: "The break's id, from `sunny settlement breaks`.")
    var id: String

    @Option(help: "The evidence that the bank or the processor has not received it.")
    var note: String

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        try node.decideBreak(.resend, id, note: note, output)
    }
}
