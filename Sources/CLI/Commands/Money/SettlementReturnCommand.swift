import Admin
import ArgumentParser
import CommandKit

struct SettlementReturnCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "return", abstract: "Return a payer's surplus whose refund was refused.",
        discussion: """
            EXAMPLE:
              sunny settlement return pi_1a0…:surplus-0 --note "account funded" --dir /tmp/shop

            Sunny automatically refunds a surplus: money that arrives late, twice or in the wrong \
            amount. If the processor has refused that refund, this command sends a new one. The \
            audit log records the note.
            """)

    @Argument(help: "The break's id, from `sunny settlement breaks`.")
    var id: String

    @Flag(
        help: """
            Send no refund. Record that you have repaid the payer from the gateway's bank account.
            """)
    var byHand = false

    @Option(
        help: "The reason to retry the refund, or with --by-hand the bank transfer's reference.")
    var note: String

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        try node.decideBreak(byHand ? .repaid : .return, id, note: note, output)
    }
}
