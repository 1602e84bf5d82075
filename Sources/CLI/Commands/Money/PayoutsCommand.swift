import Admin
import ArgumentParser
import CommandKit
import ConfigText

struct PayoutsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "payouts",
        abstract: "Show or change a merchant's payout schedule and bank account.",
        discussion: """
            EXAMPLE:
              sunny payouts --merchant acct_1a0… --dir /tmp/shop
              sunny payouts --merchant acct_1a0… --schedule manual --dir /tmp/shop
              sunny payouts --merchant acct_1a0… --mode live \\
                --account DE89370400440532013000 --holder Shop --dir /tmp/shop

            A new account gets its first payout after three days. Pending payouts to the old \
            account are canceled. No API key can change an account. The command lists amounts that \
            are held back from the next payouts, with the reason, in the currency's smallest unit.
            """)

    @Option(help: "The merchant: acct_… from `sunny merchants list`.")
    var merchant: String

    @OptionGroup var modeOption: ModeOption

    @Option(
        help: "The payout schedule: manual, daily, weekly (on Mondays) or monthly (on the 1st).")
    var schedule: String?

    @Option(help: "The bank account for payouts: an IBAN, or ROUTING/ACCOUNT.")
    var account: String?

    @Option(help: "The name of the account's holder.")
    var holder: String?

    @Option(help: "The account's currency. [default: every currency that has no account]")
    var currency: String?

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func validate() throws {
        guard (account == nil) == (holder == nil), account != nil || currency == nil else {
            throw ValidationError("give --account and --holder together; --currency needs both")
        }
    }

    func run() throws {
        let mode = modeOption.value.rawValue
        let query = PercentCoding.query([("merchant", merchant), ("mode", mode)])
        if schedule != nil || account != nil {
            let input = PayoutPlanInput(
                merchant: merchant, mode: mode, schedule: schedule, account: account,
                holder: holder, currency: currency)
            try node.change(.plan, input, remedy: "see sunny payouts --help")
        }
        let plan: PayoutPlanPage
        do {
            plan = try node.page("payout-plan?\(query)")
        } catch {
            // Not before: a merchant of the file has a plan some seconds before it is listed.
            _ = try node.merchant(merchant)
            throw error
        }
        var table = TextTable("CURRENCY", "ACCOUNT", "HOLDER", "USED FROM")
        for one in plan.accounts {
            // Test mode's first account is dated at the epoch.
            let day = one.usableFrom == "1970-01-01" ? "the start" : one.usableFrom
            table.add(one.currency ?? "any", "…\(one.endsIn)", one.holder, day)
        }
        var held = TextTable("AMOUNT", "CURRENCY", "IS HELD BACK")
        for one in plan.heldBack ?? [] {
            let next = one.releases?.first.map { "; \($0.amount) is released on \($0.day)" }
            held.add("\(one.amount)", one.currency, one.words + (next ?? ""))
        }
        let schedule =
            plan.hasBank == false
            ? "No payouts are made in \(mode) mode, because the cluster has no bank in that mode. "
                + "Add one under banks in every node's file; the schedule is \(plan.schedule)."
            : "Payouts in \(mode) mode are \(plan.schedule)."
        output.tell(
            plan,
            "\(schedule)\n\n"
                + (plan.accounts.isEmpty
                    ? "There is no account yet: set one with --account and --holder." : table.text)
                + (plan.heldBack?.isEmpty == false ? "\n\n" + held.text : ""))
        modeOption.warnIfDefaultHasNoLink(at: node)
    }
}
