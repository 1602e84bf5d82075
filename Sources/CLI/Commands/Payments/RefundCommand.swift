import Admin
import ArgumentParser
import CommandKit
import ConfigText

struct RefundCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "refund", abstract: "Refund a payment, in full or in part.",
        discussion: """
            EXAMPLE:
              sunny refund pi_1a0… --dir /tmp/shop
              sunny refund ch_1a0… --amount 500 --reason duplicate --api https://pay.example.com

            The command is safe to repeat: within 24 hours, the same id and amount print the first \
            refund again. For a second refund of the same amount, give a new --idempotency-key.

            Exit code 1 when the refund has failed.
            """)

    private enum Reason: String, ExpressibleByArgument, CaseIterable {
        case duplicate, fraudulent
        case requestedByCustomer = "requested_by_customer"
    }

    @Argument(help: "The payment or its charge: pi_… or ch_…")
    var payment: String

    @Option(help: "The amount, in the currency's smallest unit. [default: all that is left]")
    var amount: Int64?

    @Option(help: "The reason for the refund.")
    private var reason: Reason?

    @Option(
        help: "The idempotency key of this refund. [default: derived from the id and the amount]")
    var idempotencyKey: String?

    @OptionGroup var merchant: MerchantOption
    @OptionGroup var output: OutputOption

    private struct Refund: Decodable {
        let id: String
        let paymentIntent: String?
        let amount: Int64
        let currency: String
        let status: String
    }

    private struct Report: Encodable {
        let refund: String
        let payment: String
        let status: String
        let amount: Int64
        let currency: String
        /// Whether an earlier request has made the refund.
        let replayed: Bool
    }

    func validate() throws {
        guard payment.wholeMatch(of: /(pi|ch)_[0-9A-Za-z]{1,100}/) != nil else {
            throw ValidationError("name a payment (pi_…) or a charge (ch_…): sunny payments list")
        }
        guard amount ?? 1 > 0 else { throw ValidationError("--amount must be at least 1") }
        guard let key = idempotencyKey?.utf8 else { return }
        guard (1...255).contains(key.count), key.allSatisfy({ (0x21...0x7E).contains($0) }) else {
            throw ValidationError("--idempotency-key takes 1 to 255 ASCII characters, no spaces")
        }
    }

    func run() throws {
        let answer = try send()
        guard let made = JSON.decode(Refund.self, answer.body) else {
            throw CommandFailure(
                .unavailable, "the response is not from Sunny's API",
                remedy: "give --api the address of a node's API")
        }
        output.tell(
            Report(
                refund: made.id, payment: made.paymentIntent ?? payment, status: made.status,
                amount: made.amount, currency: made.currency, replayed: answer.isReplayed),
            "\(made.id)  \(made.amount) \(made.currency)  \(made.status)",
            warning: answer.isReplayed
                ? "an earlier request made this refund, and no second one was made; "
                    + "for another, give a new --idempotency-key" : nil)
        if made.status == "failed" { throw ExitCode(ExitStatus.failed.rawValue) }
    }

    private func send() throws(CommandFailure) -> APIClient.Answer {
        var form = [(payment.hasPrefix("pi_") ? "payment_intent" : "charge", payment)]
        if let amount { form.append(("amount", "\(amount)")) }
        if let reason { form.append(("reason", reason.rawValue)) }
        // Without the reason: a run that only corrects it must not refund again.
        let key = idempotencyKey ?? "refund-\(amount.map { "\($0)" } ?? "rest")-of-\(payment)"
        let client = try merchant.client()
        let answer: APIClient.Answer
        do throws(CommandFailure) {
            answer = try client.send("POST", "/v1/refunds", form, idempotencyKey: key)
        } catch {
            throw advised(error, "the same command is safe to repeat; \(error.remedy)")
        }
        guard let refusal = answer.refusal else { return answer }
        guard answer.isReplayed || refusal.what.hasPrefix("Keys for idempotent requests") else {
            throw refusal
        }
        throw advised(
            refusal,
            "an earlier request had this idempotency key. Check sunny payments show; to try "
                + "another refund, give a new --idempotency-key")
    }

    private func advised(_ failure: CommandFailure, _ remedy: String) -> CommandFailure {
        CommandFailure(failure.status, failure.what, at: failure.place, remedy: remedy)
    }
}
