import Admin
import ArgumentParser
import CommandKit
import ConfigText

struct PricesCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "prices",
        abstract: "Create, list and archive the prices of a merchant's products.",
        discussion: """
            EXAMPLE:
              sunny prices create --product prod_1a0… --amount 1500 --dir /tmp/shop
              sunny prices list --dir /tmp/shop
            """,
        subcommands: [Create.self, List.self, Archive.self])

    struct Create: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "create", abstract: "Add a price to a product.",
            discussion: """
                EXAMPLE:
                  sunny prices create --product prod_1a0… --amount 1500 --dir /tmp/shop
                """)

        @Option(help: "The product's id.")
        var product: String

        @Option(help: "The unit price, in the currency's smallest unit.")
        var amount: Int64

        @Option(help: "The currency, as an ISO 4217 code.")
        var currency = "usd"

        @Option(help: "A name that customers do not see.")
        var nickname: String?

        @Option(help: "A key by which a shop finds the price.")
        var lookupKey: String?

        @Flag(help: "Move the lookup key to this price from the price that has it now.")
        var transferLookupKey = false

        @OptionGroup var merchant: MerchantOption
        @OptionGroup var output: OutputOption

        func run() throws {
            let price: PriceReport = try merchant.post(
                "/v1/prices",
                [
                    "product": product, "unit_amount": "\(amount)", "currency": currency,
                    "nickname": nickname, "lookup_key": lookupKey,
                    "transfer_lookup_key": "\(transferLookupKey)",
                ])
            output.tell(price, price.text)
        }
    }

    struct List: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list", abstract: "List a merchant's prices, newest first.",
            discussion: """
                EXAMPLE:
                  sunny prices list --dir /tmp/shop
                """)

        @Option(help: "A product's id. Lists only that product's prices.")
        var product: String?

        @Flag(help: "List the archived prices instead.")
        var archived = false

        @OptionGroup var merchant: MerchantOption
        @OptionGroup var output: OutputOption

        func run() throws {
            let prices: [PriceReport] = try merchant.list(
                "/v1/prices", ["active": "\(!archived)", "product": product])
            let lines = prices.map { "\($0.text)  of \($0.product)" }
            output.tell(
                ["prices": prices], lines.isEmpty ? "No prices." : lines.joined(separator: "\n"))
        }
    }

    struct Archive: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "archive",
            abstract: "Archive a price, so that new purchases cannot use it.",
            discussion: """
                EXAMPLE:
                  sunny prices archive price_1a0… --dir /tmp/shop
                """)

        @Argument(help: "The price: price_…")
        var price: String

        @Flag(help: "Make the archived price active again.")
        var undo = false

        @OptionGroup var merchant: MerchantOption
        @OptionGroup var output: OutputOption

        func run() throws {
            let changed: PriceReport = try merchant.post(
                "/v1/prices/\(PercentCoding.encoded(price))", ["active": "\(undo)"])
            output.tell(changed, changed.text)
        }
    }
}

struct PriceReport: Codable, Identifiable {
    let id: String
    let active: Bool
    let product: String
    let currency: String
    let unitAmount: Int64?
    let unitAmountDecimal: String
    let lookupKey: String?
    let nickname: String?

    var text: String {
        let parts = [
            id, active ? "active" : "archived", "\(unitAmountDecimal) \(currency)", nickname,
            lookupKey,
        ]
        return parts.compactMap { $0?.withoutControls }.joined(separator: "  ")
    }
}
