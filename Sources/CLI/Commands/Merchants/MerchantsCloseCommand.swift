import Admin
import ArgumentParser
import CommandKit

struct MerchantsCloseCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "close",
        abstract: "Close a merchant's account: revoke its access and stop new payments.",
        discussion: """
            EXAMPLE:
              sunny merchants close --merchant acct_1a0… --dir /tmp/shop

            Revokes the merchant's keys, locks out its team and its OAuth clients, closes its \
            payment pages and disables its webhook endpoints. Settlement, chargebacks and \
            scheduled payouts continue. The merchant's data stays until a retention period removes \
            it.

            With --force, payouts are held until an operator lifts the hold: see `sunny controls`.
            """)

    @Option(help: "The merchant: acct_… from `sunny merchants list`.")
    var merchant: String

    @Flag(help: "Close the account despite a live balance, or open payments, payouts or disputes.")
    var force = false

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let closed = try node.changeMerchant(.close, ClosingInput(merchant: merchant, force: force))
        let isHeld = closed.controls?.contains("hold") == true
        let hold = """

            Its payouts are held. To see the orders that had begun, and to release the rest:
              sunny controls show --merchant \(closed.id)
              sunny controls lift hold --merchant \(closed.id) --reason TEXT
            """
        output.tell(
            closed,
            "\(closed.id) has been closed since \(closed.closed ?? "")\(isHeld ? hold : "")",
            warning: force && !isHeld
                ? "its payouts are not held: it was closed before, or the cluster's version is too "
                    + "old for holds. See sunny controls set --help" : nil)
    }
}

struct MerchantsReopenCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "reopen", abstract: "Reopen a closed merchant's account.",
        discussion: """
            EXAMPLE:
              sunny merchants reopen --merchant acct_1a0… --dir /tmp/shop

            The merchant's team, OAuth clients and payment pages work again. Its keys stay \
            revoked, and its webhook endpoints stay disabled. Its subscriptions resume within a \
            day. Their periods that began during the closure get draft invoices, which are charged \
            only if the merchant decides so.
            """)

    @Option(help: "The merchant: acct_… from `sunny merchants list`.")
    var merchant: String

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let open = try node.changeMerchant(.reopen, ClosingInput(merchant: merchant))
        let hold =
            open.controls?.contains("hold") == true
            ? "\nIts payouts stay held: see sunny controls show --merchant \(open.id)" : ""
        output.tell(open, "\(open.id) is open; create a new key with sunny keys create\(hold)")
    }
}
