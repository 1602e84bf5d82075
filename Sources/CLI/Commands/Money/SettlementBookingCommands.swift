import Admin
import ArgumentParser
import CommandKit

/// The options of all commands that book the money of a break.
struct BookingOptions: ParsableArguments {
    @Argument(help: "The break, as `sunny settlement breaks` names it.")
    var id: String

    @Option(help: "How you know. sunny audit shows it.")
    var note: String

    @Option(
        parsing: .unconditional,
        help: "For a break that states none: the minor units that came; negative if they left.")
    var amount: Int64?

    @Option(help: "The currency of --amount.")
    var currency: String?

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func send(_ action: BreakInput.Action, payment: String? = nil, merchant: String? = nil) throws {
        let input = BreakInput(
            id: id, note: note, payment: payment, merchant: merchant, amount: amount,
            currency: currency)
        try node.decideBreak(action, id, input, output)
    }
}

struct SettlementBookCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "book", abstract: "Book a line that fits nothing to a payment.",
        discussion: """
            EXAMPLE:
              sunny settlement book adyen:3:7 --payment pi_1a0… --note "theirs" --dir /tmp/shop

            The line counts as if it had named the payment.
            """)

    @Option(help: "The payment that the line is about.")
    var payment: String

    @OptionGroup var options: BookingOptions

    func run() throws { try options.send(.book, payment: payment) }
}

struct SettlementChargeCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "charge", abstract: "Let a merchant bear, or gain, the money of a break.",
        discussion: """
            EXAMPLE:
              sunny settlement charge adyen:3:7 --note "refunded by phone" --dir /tmp/shop

            The merchant sees a balance transaction of the type adjustment.
            """)

    @Option(help: "The merchant. [default: that of the break's payment or payout]")
    var merchant: String?

    @OptionGroup var options: BookingOptions

    func run() throws { try options.send(.charge, merchant: merchant) }
}

struct SettlementWriteOffCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "write-off", abstract: "Let the gateway bear, or keep, the money of a break.",
        discussion: """
            EXAMPLE:
              sunny settlement write-off adyen:3:7 --note "too small to ask" --dir /tmp/shop

            An overdue charge becomes available to its merchant all the same.
            """)

    @OptionGroup var options: BookingOptions

    func run() throws { try options.send(.writeOff) }
}

struct SettlementElsewhereCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "elsewhere",
        abstract: "Settle an overdue item that another acquirer has paid.",
        discussion: """
            EXAMPLE:
              sunny settlement elsewhere txn_1a0… --note "in Amex's statement" --dir /tmp/shop

            It becomes available to the merchant, out of the gateway's bank account.
            """)

    @OptionGroup var options: BookingOptions

    func run() throws { try options.send(.elsewhere) }
}

struct SettlementAdoptCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "adopt", abstract: "Give a payment that a restore has lost to its merchant.",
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
        commandName: "refund", abstract: "Refund a charge that a restore has let happen twice.",
        discussion: """
            EXAMPLE:
              sunny settlement refund pi_1a0…:double --note "one order" --dir /tmp/shop

            Ask the merchant first: two equal charges may be two purchases. The lost charge is
            refunded, or the later one where a refund needs the card.
            """)

    @OptionGroup var options: BookingOptions

    func run() throws { try options.send(.refund) }
}
