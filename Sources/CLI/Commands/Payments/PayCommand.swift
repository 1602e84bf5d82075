import Admin
import ArgumentParser
import CommandKit
import ConfigText

struct PayCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "pay", abstract: "Make a payment with a test card.",
        discussion: """
            EXAMPLE:
              sunny pay --amount 1099 --dir /tmp/shop
              sunny pay --amount 1099 --card 4000000000000002 --dir /tmp/shop
              sunny pay --amount 1099 --hold --dir /tmp/shop

            Exit code 1 when the card is declined.
            """)

    @Option(help: "The amount, in the currency's smallest unit.")
    var amount: Int64

    @Option(help: "The currency, as an ISO 4217 code.")
    var currency = "usd"

    @Option(help: "A test card: its number, or a token such as pm_card_visa.")
    var card = "pm_card_visa"

    @Flag(help: "Only authorize the payment. Capture it later through the API.")
    var hold = false

    @OptionGroup var merchant: MerchantOption
    @OptionGroup var output: OutputOption

    private struct Report: Encodable {
        let payment: String
        let status: String
        let amount: Int64
        let currency: String
    }

    func run() throws {
        if card.hasPrefix("pm_card_"), try merchant.client().isLive {
            throw CommandFailure(
                .usage, "\(card) is a test card, and the key is a live key",
                remedy: "give a test key (sk_test_…). For a live payment, open the page of a "
                    + "payment link: sunny payment-links create")
        }
        let digits = card.filter { $0 != " " && $0 != "-" }
        let isNumber = !digits.isEmpty && digits.allSatisfy { $0.isASCII && $0.isNumber }
        let method: [(String, String)] =
            isNumber
            ? [
                ("payment_method_data[type]", "card"),
                ("payment_method_data[card][number]", digits),
                ("payment_method_data[card][exp_month]", "12"),
                ("payment_method_data[card][exp_year]", "2034"),
                ("payment_method_data[card][cvc]", digits.hasPrefix("3") ? "1234" : "123"),
            ] : [("payment_method", card)]
        let answer = try merchant.call(
            "POST", "/v1/payment_intents",
            [
                ("amount", "\(amount)"), ("currency", currency), ("confirm", "true"),
                ("capture_method", hold ? "manual" : "automatic"),
            ] + method)
        guard let payment = JSON.decode(ShownPayment.self, answer) else {
            throw CommandFailure(
                .unavailable, "the response is not from Sunny's API",
                remedy: "give --api the address of a node's API")
        }
        output.tell(
            Report(
                payment: payment.id, status: payment.status, amount: payment.amount,
                currency: payment.currency),
            "\(payment.id)  \(payment.amount) \(payment.currency)  \(payment.status)")
    }
}
