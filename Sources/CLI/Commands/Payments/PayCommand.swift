import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Glibc

struct PayCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "pay",
        abstract: "Make a payment with a test card, a saved card, or on a page.",
        discussion: """
            EXAMPLE:
              sunny pay --amount 1099 --dir /tmp/shop
              sunny pay --amount 1099 --card 4000000000000002 --dir /tmp/shop
              sunny pay --amount 1099 --hold --dir /tmp/shop
              sunny pay --amount 1099 --page --save --dir /tmp/shop
              sunny pay --amount 500 --card pm_1a0… --off-session --dir /tmp/shop

            If a saved card needs a challenge, the command prints its address, and waits. \
            Exit code 1 when the card is declined.
            """)

    @Option(help: "The amount, in the currency's smallest unit.")
    var amount: Int64

    @Option(help: "The currency, as an ISO 4217 code.")
    var currency = "usd"

    @Option(
        help: """
            A test card's number, a token, or a saved card's id (pm_…). [default: pm_card_visa]
            """)
    var card: String?

    @Flag(help: "Print the address of the processor's page, and wait until a card has paid there.")
    var page = false

    @Flag(help: "Save the card for a new customer, and print its id.")
    var save = false

    @Flag(help: "Charge the saved card of --card while its customer is absent.")
    var offSession = false

    @Flag(help: "Only authorize the payment. Capture it later through the API.")
    var hold = false

    @OptionGroup var merchant: MerchantOption
    @OptionGroup var output: OutputOption

    private struct Report: Encodable {
        let payment: String
        let status: String
        let amount: Int64
        let currency: String
        /// These two are left out without `--save`.
        let savedCard: String?
        let customer: String?
    }

    /// The members of a payment, a customer or a payment method that this command reads.
    private struct Object: Decodable {
        struct Action: Decodable { let redirectToUrl: Redirect? }
        struct Redirect: Decodable { let url: String }
        struct Failure: Decodable { let message: String? }

        let id: String
        let customer: String?
        let paymentMethod: String?
        let nextAction: Action?
        let lastPaymentError: Failure?
    }

    /// Enough to fetch a card and to pass its bank's challenge.
    private static let waitSecondsMax = 1800

    func validate() throws {
        guard !page || card == nil else { throw ValidationError("give either --page or --card") }
        guard !offSession || (namesSavedCard || card?.hasPrefix("pm_") == true) && !save else {
            throw ValidationError("--off-session needs a card that is saved already: --card pm_…")
        }
    }

    func run() throws {
        var parameters = try method()
        if save, !parameters.contains(where: { $0.0 == "customer" }) {
            let customer: Object = try read(merchant.call("POST", "/v1/customers"))
            parameters.append(("customer", customer.id))
        }
        if save { parameters.append(("setup_future_usage", "off_session")) }
        var answer = try call(
            "POST", "/v1/payment_intents",
            [
                ("amount", "\(amount)"), ("currency", currency), ("confirm", "true"),
                ("capture_method", hold ? "manual" : "automatic"),
            ] + parameters)
        let first: Object = try read(answer)
        if page || namesSavedCard && first.nextAction?.redirectToUrl != nil {
            answer = try awaitPayer(of: answer)
        }
        let (payment, details): (ShownPayment, Object) = (try read(answer), try read(answer))
        let isPaid = ["succeeded", "requires_capture"].contains(payment.status)
        let saved = save && isPaid ? details.paymentMethod : nil
        output.tell(
            Report(
                payment: payment.id, status: payment.status, amount: payment.amount,
                currency: payment.currency, savedCard: saved,
                customer: save ? details.customer : nil),
            "\(payment.id)  \(payment.amount) \(payment.currency)  \(payment.status)"
                + (saved.map { "\n\($0)  saved for \(details.customer ?? "")" } ?? ""))
    }

    private var namesSavedCard: Bool {
        card.map { $0.hasPrefix("card_") || $0.hasPrefix("pm_") && !$0.hasPrefix("pm_card_") }
            ?? false
    }

    /// Sends a request about the card, and words a refusal for this command's options.
    private func call(_ method: String, _ path: String, _ parameters: [(String, String)] = [])
        throws(CommandFailure) -> [UInt8]
    {
        do { return try merchant.call(method, path, parameters) } catch {
            if error.remedy.contains("card_numbers_not_accepted") {
                throw CommandFailure(
                    error.status, "this gateway never takes card numbers", at: error.place,
                    remedy: "\(error.remedy); give --page instead of --card, and enter the card on "
                        + "the processor's page")
            }
            guard namesSavedCard, error.remedy.contains("resource_missing") else { throw error }
            throw CommandFailure(
                error.status, error.what, at: error.place,
                remedy: "\(error.remedy). If the id is Stripe's own, bring the card in first: "
                    + "see docs/reference/api/stored-cards.md")
        }
    }

    /// The payer needs a page to return to, and every node serves this one.
    private func returnURL() throws(CommandFailure) -> (String, String) {
        ("return_url", try merchant.origin() + "/docs")
    }

    /// The parameters that name the card.
    private func method() throws(CommandFailure) -> [(String, String)] {
        guard !page else {
            return [("payment_method_data[type]", "processor_page"), try returnURL()]
        }
        let card = card ?? "pm_card_visa"
        if card.hasPrefix("pm_card_"), try merchant.client().isLive {
            throw CommandFailure(
                .usage, "\(card) is a test card, and the key is a live key",
                remedy: "give a test key (sk_test_…). For a live payment, add --page, or open the "
                    + "page of a payment link: sunny payment-links create")
        }
        if offSession || namesSavedCard {
            let path =
                "/v1/payment_methods/" + card.filter { $0.isLetter || $0.isNumber || $0 == "_" }
            let saved: Object = try read(call("GET", path))
            let presence = try offSession ? ("off_session", "true") : returnURL()
            return [("payment_method", saved.id), presence]
                + (saved.customer.map { [("customer", $0)] } ?? [])
        }
        let digits = card.filter { $0 != " " && $0 != "-" }
        guard !digits.isEmpty, digits.allSatisfy({ $0.isASCII && $0.isNumber }) else {
            return [("payment_method", card)]
        }
        return [
            ("payment_method_data[type]", "card"), ("payment_method_data[card][number]", digits),
            ("payment_method_data[card][exp_month]", "12"),
            ("payment_method_data[card][exp_year]", "2034"),
            ("payment_method_data[card][cvc]", digits.hasPrefix("3") ? "1234" : "123"),
        ]
    }

    /// Returns the payment once the processor has approved it.
    private func awaitPayer(of first: [UInt8]) throws(CommandFailure) -> [UInt8] {
        var (answer, shown) = (first, "")
        let id = (try read(first) as Object).id
        for _ in 0..<Self.waitSecondsMax {
            let (payment, details): (ShownPayment, Object) = (try read(answer), try read(answer))
            if ["succeeded", "requires_capture"].contains(payment.status) { return answer }
            guard ["requires_action", "processing"].contains(payment.status) else {
                throw CommandFailure(
                    .failed, details.lastPaymentError?.message ?? "the payment was canceled",
                    at: id, remedy: "run the command again, for a new payment")
            }
            if let url = details.nextAction?.redirectToUrl?.url, url != shown {
                Console.complain("Open this address, and pay there: \(url)")
                shown = url
            }
            sleep(1)
            answer = try merchant.call("GET", "/v1/payment_intents/\(id)")
        }
        throw CommandFailure(
            .tryAgain, "the payment is still unpaid after \(Self.waitSecondsMax / 60) minutes",
            at: id, remedy: "its page may still take a card; sunny payments list shows its status")
    }

    private func read<Value: Decodable>(_ answer: [UInt8]) throws(CommandFailure) -> Value {
        guard let value = JSON.decode(Value.self, answer) else {
            throw CommandFailure(
                .unavailable, "the response is not from Sunny's API",
                remedy: "give --api the address of a node's API")
        }
        return value
    }
}
