import Admin
import ArgumentParser
import CommandKit
import ConfigText

struct TriggerCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "trigger",
        abstract: "Trigger a webhook event by making API requests in test mode.",
        discussion: """
            EXAMPLE:
              sunny trigger payment_intent.succeeded --dir /tmp/shop

            EVENTS:
            \(recipes.map { "  \($0.event)" }.joined(separator: "\n"))
            """)

    @Argument(help: "The event, from the list above.")
    var event: String

    @OptionGroup var merchant: MerchantOption
    @OptionGroup var output: OutputOption

    /// A request; `{2}` in it stands for the second object that the requests have made.
    private struct Step {
        var method = "POST"
        let path: String
        var parameters: [(String, String)] = []
        /// A decline is what the event is about.
        var mayFail = false
    }

    private struct Report: Encodable {
        let event: String
        /// The objects that were made.
        let objects: [String]
    }

    private struct Made: Decodable {
        let id: String
    }

    private static func payment(_ more: (String, String)...) -> Step {
        Step(
            path: "/v1/payment_intents",
            parameters: [("amount", "2000"), ("currency", "usd")] + more)
    }

    private static let paid = payment(("payment_method", "pm_card_visa"), ("confirm", "true"))
    private static let held = payment(
        ("payment_method", "pm_card_visa"), ("confirm", "true"), ("capture_method", "manual"))
    private static let customer = Step(
        path: "/v1/customers", parameters: [("name", "Jenny Rosen")])

    private typealias Recipe = (event: String, steps: [Step])

    private static let recipes = paymentRecipes + billingRecipes

    private static let paymentRecipes: [Recipe] = [
        ("payment_intent.created", [payment()]),
        ("payment_intent.succeeded", [paid]),
        (
            "payment_intent.payment_failed",
            [
                payment(),
                Step(
                    path: "/v1/payment_intents/{1}/confirm",
                    parameters: [("payment_method", "pm_card_visa_chargeDeclined")], mayFail: true),
            ]
        ),
        ("payment_intent.amount_capturable_updated", [held]),
        ("payment_intent.canceled", [payment(), Step(path: "/v1/payment_intents/{1}/cancel")]),
        ("charge.succeeded", [paid]),
        ("charge.captured", [held, Step(path: "/v1/payment_intents/{1}/capture")]),
        (
            "charge.refunded",
            [paid, Step(path: "/v1/refunds", parameters: [("payment_intent", "{1}")])]
        ),
        (
            "refund.created",
            [paid, Step(path: "/v1/refunds", parameters: [("payment_intent", "{1}")])]
        ),
        ("customer.created", [customer]),
        (
            "customer.updated",
            [customer, Step(path: "/v1/customers/{1}", parameters: [("name", "Jenny R.")])]
        ),
        ("customer.deleted", [customer, Step(method: "DELETE", path: "/v1/customers/{1}")]),
        (
            "payment_method.attached",
            [
                customer,
                Step(
                    path: "/v1/payment_methods/pm_card_visa/attach",
                    parameters: [("customer", "{1}")]),
            ]
        ),
    ]

    /// A customer whose default card is a test card.
    private static func payer(_ card: String = "pm_card_visa") -> Step {
        Step(
            path: "/v1/customers",
            parameters: [
                ("name", "Jenny Rosen"), ("payment_method", card),
                ("invoice_settings[default_payment_method]", card),
            ])
    }

    private static let monthlyPrice = Step(
        path: "/v1/prices",
        parameters: [
            ("unit_amount", "2000"), ("currency", "usd"), ("recurring[interval]", "month"),
            ("product_data[name]", "Membership"),
        ])
    private static let item = Step(
        path: "/v1/invoiceitems",
        parameters: [("customer", "{1}"), ("amount", "2000"), ("currency", "usd")])
    private static let coupon = Step(path: "/v1/coupons", parameters: [("percent_off", "10")])

    /// The third object is the subscription.
    private static func subscribed(_ more: (String, String)...) -> [Step] {
        let terms = [("customer", "{1}"), ("items[0][price]", "{2}")] + more
        return [payer(), monthlyPrice, Step(path: "/v1/subscriptions", parameters: terms)]
    }

    /// The third object is the invoice.
    private static func invoiced(_ actions: String..., card: String? = nil) -> [Step] {
        let terms = [("customer", "{1}"), ("pending_invoice_items_behavior", "include")]
        return [
            card.map { payer($0) } ?? payer(), item, Step(path: "/v1/invoices", parameters: terms),
        ]
            + actions.map { Step(path: "/v1/invoices/{3}/\($0)", mayFail: card != nil) }
    }

    private static func change(_ path: String) -> Step {
        Step(path: path, parameters: [("metadata[order]", "7")])
    }

    private static let billingRecipes: [Recipe] = [
        ("customer.subscription.created", subscribed()),
        ("customer.subscription.updated", subscribed() + [change("/v1/subscriptions/{3}")]),
        (
            "customer.subscription.deleted",
            subscribed() + [Step(method: "DELETE", path: "/v1/subscriptions/{3}")]
        ),
        ("customer.subscription.trial_will_end", subscribed(("trial_period_days", "1"))),
        ("invoice.created", invoiced()),
        ("invoice.updated", invoiced() + [change("/v1/invoices/{3}")]),
        ("invoice.deleted", invoiced() + [Step(method: "DELETE", path: "/v1/invoices/{3}")]),
        ("invoice.finalized", invoiced("finalize")),
        ("invoice.paid", invoiced("pay")),
        ("invoice.payment_succeeded", invoiced("pay")),
        ("invoice.payment_failed", invoiced("pay", card: "pm_card_chargeCustomerFail")),
        (
            "invoice.payment_action_required",
            invoiced("pay", card: "pm_card_authenticationRequired")
        ),
        ("invoice.voided", invoiced("finalize", "void")),
        ("invoice.marked_uncollectible", invoiced("finalize", "mark_uncollectible")),
        ("invoice_payment.paid", invoiced("pay")),
        ("invoiceitem.created", [customer, item]),
        (
            "invoiceitem.deleted",
            [customer, item, Step(method: "DELETE", path: "/v1/invoiceitems/{2}")]
        ),
        ("plan.created", [monthlyPrice]),
        ("coupon.created", [coupon]),
        (
            "promotion_code.created",
            [
                coupon,
                Step(
                    path: "/v1/promotion_codes",
                    parameters: [("promotion[type]", "coupon"), ("promotion[coupon]", "{1}")]),
            ]
        ),
    ]

    func run() throws {
        guard let recipe = Self.recipes.first(where: { $0.event == event }) else {
            let names = Self.recipes.map(\.event)
            throw CommandFailure(
                .usage, "\(event) cannot be triggered",
                remedy: Spelling.nearest(to: event, among: names).map { "did you mean \($0)?" }
                    ?? "sunny trigger --help lists the events")
        }
        guard try !merchant.client().isLive else {
            throw CommandFailure(
                .usage, "trigger works only in test mode, and the key is a live key",
                remedy: "give a test key (sk_test_…), or send a live event again: "
                    + "sunny events resend")
        }
        var objects: [String] = []
        for step in recipe.steps {
            func filled(_ text: String) -> String {
                zip(1..., objects).reduce(text) { $0.replacing("{\($1.0)}", with: $1.1) }
            }
            do throws(CommandFailure) {
                let answer = try merchant.call(
                    step.method, filled(step.path),
                    step.parameters.map { ($0, filled($1)) })
                if let made = JSON.decode(Made.self, answer), !objects.contains(made.id) {
                    objects.append(made.id)
                }
            } catch {
                guard step.mayFail, error.status == .failed else { throw error }
            }
        }
        output.tell(
            Report(event: event, objects: objects),
            "\(event) was triggered: \(objects.joined(separator: ", "))")
    }
}
