import Admin
import ArgumentParser
import CommandKit

/// The options of all commands that book the money of a break.
struct BookingOptions: ParsableArguments {
    @Argument(help: "The break's id, from `sunny settlement breaks`.")
    var id: String

    @Option(help: "The reason or evidence for the decision. The audit log records it.")
    var note: String

    @Option(
        parsing: .unconditional,
        help: """
            The amount in minor units, for a break that states none. Positive for money received, \
            negative for money paid.
            """)
    var amount: Int64?

    @Option(help: "The currency of --amount.")
    var currency: String?

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func send(
        _ action: BreakInput.Action, payment: String? = nil, merchant: String? = nil,
        again: Bool = false
    ) throws {
        let input = BreakInput(
            id: id, note: note, payment: payment, merchant: merchant, amount: amount,
            currency: currency, again: again)
        try node.decideBreak(action, id, input, output)
    }
}

struct SettlementBookCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "book", abstract: "Match an unmatched settlement line to a payment.",
        discussion: """
            EXAMPLE:
              sunny settlement book adyen:3:7 --payment pi_1a0… --note "theirs" --dir /tmp/shop

            Sunny books the line as if it had named the payment.
            """)

    @Option(help: "The payment to which the line belongs: pi_…")
    var payment: String

    @OptionGroup var options: BookingOptions

    func run() throws { try options.send(.book, payment: payment) }
}

struct SettlementChargeCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "charge", abstract: "Debit or credit the amount of a break to a merchant.",
        discussion: """
            EXAMPLE:
              sunny settlement charge adyen:3:7 --note "refunded by phone" --dir /tmp/shop

            The merchant sees a balance transaction of the type adjustment.
            """)

    @Option(help: "The merchant. [default: that of the break's payment or payout]")
    var merchant: String?

    @Flag(help: "Pay a late win although the merchant has got money back for its payment.")
    var again = false

    @OptionGroup var options: BookingOptions

    func run() throws { try options.send(.charge, merchant: merchant, again: again) }
}

struct SettlementWriteOffCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "write-off",
        abstract: "Write off the amount of a break as the gateway's loss or gain.",
        discussion: """
            EXAMPLE:
              sunny settlement write-off adyen:3:7 --note "too small to ask" --dir /tmp/shop

            The amount of an overdue charge still becomes available to its merchant.
            """)

    @OptionGroup var options: BookingOptions

    func run() throws { try options.send(.writeOff) }
}

struct SettlementElsewhereCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "elsewhere",
        abstract: "Settle an overdue charge or refund that another acquirer has paid.",
        discussion: """
            EXAMPLE:
              sunny settlement elsewhere txn_1a0… --note "in Amex's statement" --dir /tmp/shop

            The amount becomes available to the merchant, out of the gateway's bank account.
            """)

    @OptionGroup var options: BookingOptions

    func run() throws { try options.send(.elsewhere) }
}

struct SettlementAdoptCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "adopt",
        abstract: "Recreate a payment that was lost in a restore, from its settlement line.",
        discussion: """
            EXAMPLE:
              sunny settlement adopt host:3:7 --merchant acct_1a0… --note "by MID" --dir /tmp/shop

            The line becomes a payment, or a refund of one, with the usual fee.
            """)

    @Option(help: "The merchant whose payment it was.")
    var merchant: String

    @OptionGroup var options: BookingOptions

    func run() throws { try options.send(.adopt, merchant: merchant) }
}

struct SettlementRefundCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "refund", abstract: "Refund a duplicate charge that a restore has caused.",
        discussion: """
            EXAMPLE:
              sunny settlement refund pi_1a0…:double --note "one order" --dir /tmp/shop

            Ask the merchant first: two equal charges may be two purchases. The lost charge is
            refunded, or the later one where a refund needs the card.
            """)

    @OptionGroup var options: BookingOptions

    func run() throws { try options.send(.refund) }
}
