import AdminPages
import ArgumentParser
import CommandKit
import ConfigText

struct PaymentLinksCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "payment-links", abstract: "Make addresses at which customers pay.",
        discussion: """
            EXAMPLE:
              sunny payment-links create --name "Yoga class" --amount 1500 --dir /tmp/shop
              sunny payment-links list --dir /tmp/shop
            """,
        subcommands: [
            PaymentLinksCreateCommand.self, PaymentLinksListCommand.self,
            PaymentLinksDeactivateCommand.self,
        ])
}

/// A link as the API shows it, with its lines.
private struct ShownLink: Decodable {
    struct Lines: Decodable {
        struct Line: Decodable {
            let description: String
            let amountTotal: Int64
        }

        let data: [Line]
        let hasMore: Bool
    }

    let id: String
    let active: Bool
    let currency: String
    let url: String
    let lineItems: Lines

    static func read<Answer: Decodable>(
        _ type: Answer.Type, _ bytes: [UInt8]
    ) throws(CommandFailure) -> Answer {
        guard let answer = JSON.decode(type, bytes) else {
            throw CommandFailure(
                .unavailable, "this is not the API of a node", remedy: "name its API port")
        }
        return answer
    }
}

private struct PaymentLinkReport: Encodable {
    let id: String
    let active: Bool
    let name: String
    /// Left out for a link with more lines than the API shows at once.
    let amount: Int64?
    let currency: String
    let url: String

    init(_ link: ShownLink) {
        let lines = link.lineItems
        (id, active, currency, url) = (link.id, link.active, link.currency, link.url)
        name = lines.data.map(\.description).joined(separator: ", ")
        amount = lines.hasMore ? nil : lines.data.reduce(0) { $0 &+ $1.amountTotal }
    }

    var text: String {
        let shown = name.unicodeScalars.map { $0.properties.generalCategory == .control ? " " : $0 }
        let price = amount.map { "\($0) \(currency)" } ?? currency
        return "\(id)  \(active ? "active" : "inactive")  \(price)  "
            + "\(String(String.UnicodeScalarView(shown)))\n  \(url)"
    }
}

struct PaymentLinksCreateCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "create", abstract: "Make a link that any number of customers can pay.",
        discussion: """
            EXAMPLE:
              sunny payment-links create --name "Yoga class" --amount 1500 --currency eur \
            --dir /tmp/shop

            The link has the address at which this command reaches the node. Its path works at \
            every node, under any name that customers reach.
            """)

    @Option(help: "What customers pay for.")
    var name: String

    @Option(help: "The price of one, in the currency's smallest unit.")
    var amount: Int64

    @Option(help: "Three letters of ISO 4217.")
    var currency = "usd"

    @Option(help: "How many each customer buys.")
    var quantity: Int64 = 1

    @Option(help: "A line below the name.")
    var description: String?

    @Option(help: "The page that customers go to after paying. [default: a receipt]")
    var redirect: String?

    @OptionGroup var merchant: MerchantOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let price = "line_items[0][price_data]"
        var form = [
            ("line_items[0][quantity]", "\(quantity)"), ("\(price)[currency]", currency),
            ("\(price)[unit_amount]", "\(amount)"), ("\(price)[product_data][name]", name),
            ("expand[]", "line_items"),
        ]
        if let description { form.append(("\(price)[product_data][description]", description)) }
        if let redirect {
            form.append(("after_completion[type]", "redirect"))
            form.append(("after_completion[redirect][url]", redirect))
        }
        let answer = try merchant.call("POST", "/v1/payment_links", form)
        let report = PaymentLinkReport(try ShownLink.read(ShownLink.self, answer))
        output.tell(report, report.text)
    }
}

struct PaymentLinksListCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "List a merchant's links, newest first.",
        discussion: """
            EXAMPLE:
              sunny payment-links list --dir /tmp/shop
            """)

    @OptionGroup var merchant: MerchantOption
    @OptionGroup var output: OutputOption

    private struct Page: Decodable {
        let data: [ShownLink]
        let hasMore: Bool
    }

    private struct Report: Encodable {
        let links: [PaymentLinkReport]
    }

    func run() throws {
        var links: [PaymentLinkReport] = []
        while true {
            let cursor = links.last.map { [("starting_after", $0.id)] } ?? []
            let answer = try merchant.call(
                "GET", "/v1/payment_links",
                [("limit", "100"), ("expand[]", "data.line_items")] + cursor)
            let page = try ShownLink.read(Page.self, answer)
            links += page.data.map(PaymentLinkReport.init)
            guard page.hasMore, !page.data.isEmpty else { break }
        }
        output.tell(
            Report(links: links),
            links.isEmpty
                ? "No links yet: sunny payment-links create makes one."
                : links.map(\.text).joined(separator: "\n"))
    }
}

struct PaymentLinksDeactivateCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "deactivate", abstract: "Stop taking payments at a link.",
        discussion: """
            EXAMPLE:
              sunny payment-links deactivate plink_1a0… --dir /tmp/shop
            """)

    @Argument(help: "The link: plink_…")
    var link: String

    @Option(help: "What its page says from now on.")
    var message: String?

    @OptionGroup var merchant: MerchantOption
    @OptionGroup var output: OutputOption

    func run() throws {
        let answer = try merchant.call(
            "POST", "/v1/payment_links/\(PercentCoding.encoded(link))",
            [("active", "false"), ("expand[]", "line_items")]
                + (message.map { [("inactive_message", $0)] } ?? []))
        let report = PaymentLinkReport(try ShownLink.read(ShownLink.self, answer))
        output.tell(report, report.text)
    }
}
