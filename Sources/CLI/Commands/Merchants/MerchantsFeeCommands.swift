import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Payments
import Records
import Requests

struct MerchantsPriceCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "price",
        abstract: "Set a merchant's fee for a payment method, or for cards of one origin.",
        discussion: """
            EXAMPLE:
              sunny merchants price --merchant acct_1a0… --method sepa_debit \\
                --fixed-minor-units 35 --dir /tmp/shop

            A capture pays the price of its card's origin, or else of its method, or else the \
            merchant's usual fee. A merchant from the nodes' configuration files no longer \
            follows the settings in those files afterwards.
            """)

    @Option(help: "The merchant: acct_… from `sunny merchants list`.")
    var merchant: String

    @Option(help: "The type of payment method, such as card, sepa_debit or pix.")
    var method: String

    @Option(help: "The cards' origin: domestic, regional or international. [default: any]")
    var origin: String?

    @Option(help: "The percentage fee, in basis points: 250 is 2.5%. [default: 0]")
    var basisPoints: Int?

    @Option(help: "The fixed fee, in the minor units of the usual fixed fee. [default: 0]")
    var fixedMinorUnits: Int?

    @Flag(help: "Remove this price.")
    var remove = false

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        var input = PriceInput(merchant: merchant, method: method, remove: remove)
        (input.basisPoints, input.fixedMinorUnits) = (basisPoints, fixedMinorUnits)
        input.origin = origin
        let changed = try node.changeMerchant(.price, input)
        output.tell(changed, MerchantText.text(changed))
    }
}

struct MerchantsStatementCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "statement", abstract: "Show the fees that a merchant has paid in a month.",
        discussion: """
            EXAMPLE:
              sunny merchants statement --merchant acct_1a0… --month 2026-11 --dir /tmp/shop

            It also works for a closed merchant. An open one gets the same lines from the report \
            fees.summary.1.
            """)

    @Option(help: "The merchant: acct_… from `sunny merchants list`.")
    var merchant: String

    @Option(help: "The month in UTC, such as 2026-11.")
    var month: String

    @Option(help: "A file to which the lines are also written, as CSV.", completion: .file())
    var into: String?

    @OptionGroup var mode: ModeOption
    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func run() throws {
        var (page, statement) = (try portion(after: nil), FeeStatement())
        for line in page.lines { statement.add(line) }
        while let after = page.next {
            let further = try portion(after: after)
            for line in further.lines { statement.add(line) }
            page.next = further.next
        }
        page.lines = statement.lines
        if let into {
            var csv = CSVWriter()
            for name in ReportType.fees.defaultColumns { csv.text(name) }
            csv.endRow()
            statement.write(ReportType.fees.defaultColumns, to: &csv)
            try Files.write(csv.bytes, to: into)
        }
        output.tell(page, text(of: page))
    }

    private func portion(after: String?) throws(CommandFailure) -> FeeStatementPage {
        let page: FeeStatementPage = try node.page(
            FeeStatementPage.name(of: merchant, mode: "\(mode.value)", month: month, after: after))
        guard let refusal = page.refusal else { return page }
        throw CommandFailure(.usage, refusal, remedy: "see docs/reference/money/prices.md")
    }

    private func text(of page: FeeStatementPage) -> String {
        let head =
            "Fees of \(page.name) (\(page.merchant)) in \(page.month), \(mode.value) mode"
            + (page.hasEnded ? "" : ", so far")
        guard !page.lines.isEmpty else { return head + ": none." }
        var table = TextTable("CURRENCY", "FOR", "METHOD", "CARDS OF", "COUNT", "GROSS", "FEE")
        for currency in Currency.all.sorted() {
            let lines = page.lines.filter { $0.currency == currency.code }
            guard !lines.isEmpty else { continue }
            func text(_ amount: Int64) -> String {
                Money(minorUnits: amount, currency: currency).formatted
            }
            for line in lines {
                table.add(
                    line.currency, line.feeType.rawValue, line.paymentMethodType ?? "-",
                    line.cardCountry ?? "-", "\(line.count)", text(line.gross), text(line.fee))
            }
            table.add(currency.code, "total", "", "", "", "", text(lines.reduce(0) { $0 + $1.fee }))
        }
        return head + "\n\n" + table.text
    }
}
