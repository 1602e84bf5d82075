import Admin
import ArgumentParser
import CommandKit
import ConfigText

struct DebtsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "debts",
        abstract: "List merchants' negative balances, and book their ends.",
        discussion: """
            EXAMPLE:
              sunny debts list --dir /tmp/shop

            A debt holds back the merchant's payouts in its other currencies. See \
            docs/reference/money/debts.md.
            """,
        subcommands: [List.self, Repaid.self, WriteOff.self], defaultSubcommand: List.self)

    struct List: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list", abstract: "List the debts, the oldest first.",
            discussion: """
                EXAMPLE:
                  sunny debts list --mode live --dir /tmp/shop

                Amounts are in the currency's smallest unit. A + marks a debt that may be older.
                """)

        @OptionGroup var modeOption: ModeOption
        @OptionGroup var node: AdminOption
        @OptionGroup var output: OutputOption

        func run() throws {
            let mode = modeOption.value.rawValue
            let page: DebtsPage = try node.page("debts?mode=\(mode)")
            if let refusal = page.refusal {
                throw CommandFailure(.tryAgain, refusal, remedy: "see sunny cluster version")
            }
            var table = TextTable("DAYS", "SINCE", "AMOUNT", "CURRENCY", "MERCHANT", "NAME")
            for one in page.debts {
                table.add(
                    "\(one.days)\(one.mayBeOlder ? "+" : "")", one.since, "\(one.amount)",
                    one.currency, one.merchant, one.name + (one.isClosed ? " (closed)" : ""))
            }
            output.tell(
                page, page.debts.isEmpty ? "No merchant has a debt in \(mode) mode." : table.text)
            modeOption.warnIfDefaultHasNoLink(at: node)
        }
    }

    struct Repaid: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "repaid", abstract: "Book a merchant's transfer against its debt.",
            discussion: """
                EXAMPLE:
                  sunny debts repaid --merchant acct_1a0… --amount 250000 --currency usd \\
                    --note "transfer of 4 March" --dir /tmp/shop

                Run it once the money is in the gateway's bank account. It cannot be undone.
                """)

        @OptionGroup var booking: Booking

        func run() throws { try booking.send(.repaid) }
    }

    struct WriteOff: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "write-off", abstract: "Book a debt as the gateway's loss.",
            discussion: """
                EXAMPLE:
                  sunny debts write-off --merchant acct_1a0… --amount 750000 --currency usd \\
                    --note "insolvent" --dir /tmp/shop

                It cannot be undone. Money that the amount has held back in other currencies is \
                paid out, unless you hold the merchant's payouts first.
                """)

        @OptionGroup var booking: Booking

        func run() throws { try booking.send(.writeOff) }
    }

    struct Booking: ParsableArguments {
        @Option(help: "The merchant: acct_… from `sunny debts list`.")
        var merchant: String

        @Option(help: "The amount in minor units, up to the debt.")
        var amount: Int64

        @Option(help: "The debt's currency.")
        var currency: String

        @Option(help: "The reason or evidence, for the audit log. A repeated note books nothing.")
        var note: String

        @OptionGroup var modeOption: ModeOption
        @OptionGroup var node: AdminOption
        @OptionGroup var output: OutputOption

        func send(_ action: DebtInput.Action) throws {
            let input = DebtInput(
                merchant: merchant, mode: modeOption.value.rawValue, currency: currency,
                amount: amount, note: note)
            let answer = try node.change(action, input, remedy: "see sunny debts list")
            output.tell(["merchant": merchant, "result": answer.line], answer.line)
        }
    }
}
