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

    /// A request; `{1}` in it stands for the id in the answer to the first.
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

    private static let recipes: [(event: String, steps: [Step])] = [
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
            let first = objects.first ?? ""
            do throws(CommandFailure) {
                let answer = try merchant.call(
                    step.method, step.path.replacing("{1}", with: first),
                    step.parameters.map { ($0, $1.replacing("{1}", with: first)) })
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
