import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Records

struct MerchantControlsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "controls",
        abstract: "Hold a merchant's payouts, pause its payments, or keep a reserve.",
        discussion: """
            EXAMPLE:
              sunny controls set hold --merchant acct_1a0… --reason "many disputes" \\
                --dir /tmp/shop

            Controls apply to both modes. See docs/reference/money/controls.md.
            """,
        subcommands: [
            ControlsShowCommand.self, ControlsSetCommand.self, ControlsLiftCommand.self,
        ])
}

/// The merchant of a command about controls, or the defaults.
struct ControlScope: ParsableArguments {
    @Option(help: "The merchant: acct_… from `sunny merchants list`.")
    var merchant: String?

    @Flag(help: "Use the defaults for new merchants. Existing merchants keep their controls.")
    var defaults = false

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func validate() throws {
        guard (merchant == nil) == defaults else {
            throw ValidationError("give either --merchant or --defaults")
        }
    }

    func show() throws {
        let page: ControlsPage
        do {
            let query = defaults ? "" : "?" + PercentCoding.query([("merchant", merchant)])
            page = try node.page("controls" + query)
        } catch {
            if let merchant { _ = try node.merchant(merchant) }
            throw error
        }
        var table = TextTable("CONTROL", "EFFECT", "SINCE", "REASON")
        for one in page.controls { table.add(one.control, one.words, one.since, one.reason) }
        let notes = page.notes.isEmpty ? "" : "\n\n" + page.notes.joined(separator: "\n")
        output.tell(page, page.controls.isEmpty ? "No controls." : table.text + notes)
    }
}

struct ControlsShowCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "show",
        abstract: "Show controls with their reasons, and the money that a hold cannot stop.",
        discussion: """
            EXAMPLE:
              sunny controls show --merchant acct_1a0… --dir /tmp/shop
              sunny controls show --defaults --dir /tmp/shop
            """)

    @OptionGroup var scope: ControlScope

    func run() throws { try scope.show() }
}

struct ControlsSetCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "set",
        abstract: "Set a control, or replace its terms.",
        discussion: """
            EXAMPLE:
              sunny controls set hold --merchant acct_1a0… --limit-refunds \\
                --reason "many disputes" --dir /tmp/shop
              sunny controls set rolling-reserve --defaults --basis-points 1000 \\
                --period 90d --reason "new merchant" --dir /tmp/shop

            No order to the bank begins after a hold is confirmed. The command names the orders \
            that had begun before.
            """)

    @Argument(
        help: "The control: hold, pause, delay, rolling-reserve, fixed-reserve, daily-volume.")
    var control: String

    @Option(help: "The reason, for operators and the audit log. The merchant does not see it.")
    var reason: String

    @Flag(help: "With hold: refuse refunds beyond the merchant's balance.")
    var limitRefunds = false

    @Option(help: "With delay or rolling-reserve: how long money is kept, such as 30d.")
    var period: DurationArgument?

    @Option(help: "With rolling-reserve: the share of sales, in hundredths of a per cent.")
    var basisPoints: Int64?

    @Option(
        help: """
            With daily-volume or fixed-reserve: a currency and its minor units, such as \
            usd:50000. A fixed reserve takes several, with commas.
            """)
    var amount: [String] = []

    @OptionGroup var scope: ControlScope

    func validate() throws {
        try period?.check(
            "--period", from: .days(1), to: .days(UInt16(ReserveTerms.dayCountMax)), step: .days(1))
    }

    func run() throws {
        var input = ControlInput(merchant: scope.merchant, control: control, reason: reason)
        (input.limitRefunds, input.basisPoints) = (limitRefunds, basisPoints)
        input.amount = amount.isEmpty ? nil : amount.joined(separator: ",")
        input.days = period.map { $0.seconds / 86_400 }
        try scope.node.change(
            scope.defaults ? .setDefault : .set, input, remedy: "see sunny controls set --help")
        try scope.show()
    }
}

struct ControlsLiftCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "lift",
        abstract: "End a control, and release the money that it has kept.",
        discussion: """
            EXAMPLE:
              sunny controls lift hold --merchant acct_1a0… --reason "reviewed" \\
                --dir /tmp/shop
            """)

    @Argument(help: "The control, as `sunny controls show` names it.")
    var control: String

    @Option(help: "The reason, for the audit log.")
    var reason: String

    @OptionGroup var scope: ControlScope

    func run() throws {
        let answer = try scope.node.change(
            scope.defaults ? .liftDefault : .lift,
            ControlInput(merchant: scope.merchant, control: control, reason: reason),
            remedy: "see sunny controls lift --help")
        scope.output.tellProgress(answer.line + "\n")
        try scope.show()
    }
}
