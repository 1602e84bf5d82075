import Admin
import ArgumentParser
import CommandKit
import ConfigText
import Glibc
import Payments
import Primitives
import Settings

struct PaymentsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "payments", abstract: "List payments, and explain what happened to one.",
        discussion: """
            EXAMPLE:
              sunny payments list --dir /tmp/shop
              sunny payments show pi_1a0… --dir /tmp/shop
              sunny payments explain pi_1a0… --dir /tmp/shop
            """,
        subcommands: [
            PaymentsListCommand.self, PaymentsShowCommand.self, PaymentsExplainCommand.self,
        ])
}

struct PaymentsListCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "List a merchant's payments, newest first.",
        discussion: """
            EXAMPLE:
              sunny payments list --limit 20 --dir /tmp/shop
            """)

    @Option(help: "The number of payments to list, 1 to 100.")
    var limit = 10

    @Option(help: "A payment's id (pi_…). The list continues with the payments older than it.")
    var after: String?

    @OptionGroup var merchant: MerchantOption
    @OptionGroup var output: OutputOption

    private struct Page: Decodable {
        let data: [ShownPayment]
    }

    private struct Report: Encodable {
        let id: String
        let amount: Int64
        let currency: String
        let status: String
        let created: String
    }

    func run() throws {
        let cursor = after.map { [("starting_after", $0)] } ?? []
        let answer = try merchant.call(
            "GET", "/v1/payment_intents", [("limit", "\(limit)")] + cursor)
        let payments = (JSON.decode(Page.self, answer)?.data ?? []).map { payment in
            Report(
                id: payment.id, amount: payment.amount, currency: payment.currency,
                status: payment.status,
                created: CivilText.text(Timestamp(milliseconds: payment.created * 1000)))
        }
        var table = TextTable("PAYMENT", "AMOUNT", "STATUS", "CREATED")
        for payment in payments {
            table.add(
                payment.id, "\(payment.amount) \(payment.currency)", payment.status,
                payment.created)
        }
        output.tell(payments, table.text)
    }
}

struct PaymentsShowCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Print a payment as the API's JSON object.",
        discussion: """
            EXAMPLE:
              sunny payments show pi_1a0… --dir /tmp/shop
            """)

    @Argument(help: "The payment: pi_…")
    var payment: String

    @OptionGroup var merchant: MerchantOption
    @OptionGroup var output: OutputOption

    func run() throws {
        guard PaymentID(payment) != nil else {
            throw CommandFailure(
                .usage, "\(payment) is not a payment",
                remedy: "sunny payments list shows the payments")
        }
        let answer = try merchant.call(
            "GET", "/v1/payment_intents/\(payment)", [("expand[]", "latest_charge")])
        Console.print(String(decoding: answer, as: UTF8.self))
    }
}

struct PaymentsExplainCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "explain", abstract: "Show the full history of a payment.",
        discussion: """
            EXAMPLE:
              sunny payments explain pi_1a0… --dir /tmp/shop
              sunny payments explain --amount 1099 --dir /tmp/shop
              sunny payments explain --metadata order=17 --admin 127.0.0.1:8081

            The history has the messages to the acquirer, the reasons for the routing, and the \
            cluster's timestamps. You can also give the id of a charge, of a refund, or of a \
            request that changed the payment in the last 30 days. --amount and --metadata search \
            all payments of the node, and show the 20 newest matches.
            """)

    @Argument(help: "A payment, charge, refund or request: pi_…, ch_…, re_…, req_…")
    var id: String?

    @Option(help: "The amount to search for, in the currency's smallest unit.")
    var amount: Int64?

    @Option(help: "The metadata to search for: KEY=VALUE.")
    var metadata: String?

    @OptionGroup var node: AdminOption
    @OptionGroup var output: OutputOption

    func validate() throws {
        guard [id, amount.map { "\($0)" }, metadata].count(where: { $0 != nil }) == 1 else {
            throw ValidationError("give exactly one of an id, --amount and --metadata")
        }
        guard metadata?.contains("=") != false else {
            throw ValidationError("--metadata takes KEY=VALUE")
        }
    }

    func run() throws {
        let query =
            id.map { "id=\(PercentCoding.encoded($0))" } ?? amount.map { "amount=\($0)" }
            ?? "metadata=\(PercentCoding.encoded(metadata ?? ""))"
        let found = try stories(query)
        guard !found.payments.isEmpty else {
            throw CommandFailure(
                .usage, "there is no such payment", remedy: "sunny payments list shows the payments"
            )
        }
        output.tell(
            found.payments, found.payments.map(Self.text).joined(separator: "\n\n"))
    }

    /// A search needs every shard, and one may be between two leaders.
    private func stories(_ query: String) throws(CommandFailure) -> PaymentStories {
        let end = CivilClock.now.advanced(byMilliseconds: 3000)
        while true {
            do throws(CommandFailure) { return try node.page("payment?\(query)") } catch {
                guard error.status == .unavailable, CivilClock.now < end else { throw error }
                usleep(200_000)
            }
        }
    }

    private static func text(_ payment: PaymentStory) -> String {
        var table = TextTable("AT (UTC)", "WHAT")
        for step in payment.steps {
            table.add(step.at, step.what)
            for line in step.details ?? [] { table.add("", "  " + line) }
        }
        let cut = payment.isCut ? "\nEarlier steps are no longer stored." : ""
        return """
            \(payment.id)  \(payment.amount) \(payment.currency)  \(payment.status)  \
            of \(payment.merchant), \(payment.isLive ? "live" : "test") mode

            \(table.text)\(cut)
            """ + (payment.traces ?? []).map { "\n\n" + text($0) }.joined()
    }

    private static func text(_ trace: TraceStory) -> String {
        func time(_ microseconds: Int64) -> String {
            "\(microseconds / 1000).\(microseconds / 100 % 10) ms"
        }
        var table = TextTable("FROM", "TOOK", "NODE", "SPAN")
        for span in trace.spans {
            let words =
                [span.name] + (span.isError ? ["FAILED"] : [])
                + span.facts.map { $0.replacing("sunny.", with: "") }
            table.add(
                time(span.startMicroseconds), time(span.microseconds), span.node,
                String(repeating: "  ", count: span.depth) + words.joined(separator: " "))
        }
        return "trace \(trace.traceId), \(CivilText.text(Timestamp(milliseconds: trace.begun)))\n"
            + table.text
    }
}

/// A payment as the API shows it, as far as commands need it.
struct ShownPayment: Decodable {
    let id: String
    let amount: Int64
    let currency: String
    let status: String
    let created: Int64
}
