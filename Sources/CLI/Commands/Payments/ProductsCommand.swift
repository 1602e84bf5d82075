import Admin
import ArgumentParser
import CommandKit
import ConfigText

struct ProductsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "products", abstract: "Create, list and archive a merchant's products.",
        discussion: """
            EXAMPLE:
              sunny products create --name "Yoga class" --amount 1500 --dir /tmp/shop
              sunny products list --dir /tmp/shop
            """,
        subcommands: [Create.self, List.self, Archive.self])

    struct Create: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "create", abstract: "Create a product and its default price.",
            discussion: """
                EXAMPLE:
                  sunny products create --name Mug --amount 1200 --currency eur --dir /tmp/shop
                """)

        @Option(help: "The name that customers see.")
        var name: String

        @Option(help: "The default price, in the currency's smallest unit. [default: no price]")
        var amount: Int64?

        @Option(help: "The currency, as an ISO 4217 code.")
        var currency = "usd"

        @Option(help: "A description that customers see below the name.")
        var description: String?

        @Option(help: "An id of your choice. [default: prod_…]")
        var id: String?

        @OptionGroup var merchant: MerchantOption
        @OptionGroup var output: OutputOption

        func run() throws {
            let product: ProductReport = try merchant.post(
                "/v1/products",
                [
                    "name": name, "description": description, "id": id,
                    "default_price_data[unit_amount]": amount?.description,
                    "default_price_data[currency]": amount == nil ? nil : currency,
                    "expand[]": "default_price",
                ])
            output.tell(product, product.text)
        }
    }

    struct List: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list", abstract: "List a merchant's products, newest first.",
            discussion: """
                EXAMPLE:
                  sunny products list --dir /tmp/shop
                """)

        @Flag(help: "List the archived products instead.")
        var archived = false

        @OptionGroup var merchant: MerchantOption
        @OptionGroup var output: OutputOption

        func run() throws {
            let products: [ProductReport] = try merchant.list(
                "/v1/products", ["active": "\(!archived)", "expand[]": "data.default_price"])
            output.tell(
                ["products": products],
                products.isEmpty ? "No products." : products.map(\.text).joined(separator: "\n"))
        }
    }

    struct Archive: ParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "archive", abstract: "Archive a product, so that it is no longer sold.",
            discussion: """
                EXAMPLE:
                  sunny products archive prod_1a0… --dir /tmp/shop
                """)

        @Argument(help: "The product's id.")
        var product: String

        @Flag(help: "Make the archived product active again.")
        var undo = false

        @OptionGroup var merchant: MerchantOption
        @OptionGroup var output: OutputOption

        func run() throws {
            let changed: ProductReport = try merchant.post(
                "/v1/products/\(PercentCoding.encoded(product))",
                ["active": "\(undo)", "expand[]": "default_price"])
            output.tell(changed, changed.text)
        }
    }
}

private struct ProductReport: Codable, Identifiable {
    let id: String
    let active: Bool
    let name: String
    let defaultPrice: PriceReport?

    var text: String {
        "\(id)  \(active ? "active" : "archived")  \(name.withoutControls)"
            + (defaultPrice.map { "\n  \($0.text)" } ?? "")
    }
}
