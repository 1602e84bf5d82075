import Admin
import ArgumentParser
import CommandKit

struct MerchantsCloseCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "close", abstract: "End a merchant's access and its new payments.",
        discussion: """
            EXAMPLE:
              sunny merchants close --merchant acct_1a0… --dir /tmp/shop

            Revokes its keys, locks out its team and its OAuth clients, closes its payment pages \
            and disables its webhook endpoints. Settlement, chargebacks and scheduled payouts go \
            on. Its data stays until a retention period removes it.
            """)

    @Option(help: "The merchant: acct_… from `sunny merchants list`.")
    var merchant: String

    @Flag(help: "Close it despite a live balance, or open payments, payouts or disputes.")
    var force = false

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let closed = try node.changeMerchant(.close, ClosingInput(merchant: merchant, force: force))
        output.tell(closed, "\(closed.id) is closed since \(closed.closed ?? "")")
    }
}

struct MerchantsReopenCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "reopen", abstract: "Open a closed merchant again.",
        discussion: """
            EXAMPLE:
              sunny merchants reopen --merchant acct_1a0… --dir /tmp/shop

            Its team, OAuth clients and payment pages work again. Its keys stay revoked, and its \
            webhook endpoints disabled.
            """)

    @Option(help: "The merchant: acct_… from `sunny merchants list`.")
    var merchant: String

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let open = try node.changeMerchant(.reopen, ClosingInput(merchant: merchant))
        output.tell(open, "\(open.id) is open; sunny keys create makes a new key")
    }
}
