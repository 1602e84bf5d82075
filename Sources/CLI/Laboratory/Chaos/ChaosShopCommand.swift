import Admin
import ArgumentParser
import Chaos
import CommandKit
import ConfigText
import Environment
import Gateway
import Glibc

struct ChaosShopCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "shop",
        abstract:
            "Inject faults into a shop's integration, and check its orders against the ledger.",
        discussion: """
            EXAMPLE:
              sunny chaos shop webhooks --dir /tmp/shop \\
                --order './shop.py order' --check './shop.py orders' \\
                --webhook http://127.0.0.1:3000/hooks

            Runs the --order command once for each fault of the scenario. That command has to \
            place one order in your shop, using the API address in $SUNNY_API. After --pause, \
            --check prints all orders as JSON: [{"order": "17", "payment": "pi_…", "state": \
            "delivered"}, …]. Payments should have metadata[order].

            Scenarios: answers, webhooks, bank, bad-day (all of them), or the name of one fault, \
            which sunny chaos list --shop explains. Exit code 1 when the orders differ from the \
            ledger.
            """)

    @Argument(help: "A scenario, or a fault.")
    var scenario: String

    @Option(help: "The command that places one order in your shop.")
    var order: String

    @Option(help: "The command that prints your shop's orders.")
    var check: String

    @Option(
        help:
            "Your shop's webhook URL. The commands get its signing secret in $SUNNY_WEBHOOK_SECRET."
    )
    var webhook: String?

    @Option(help: "The time from the last order to the check, in which late events arrive.")
    var pause = DurationArgument.seconds(45)

    @Option(help: "The port of the address in $SUNNY_API. [default: a free one]")
    var port: UInt16?

    @OptionGroup var merchant: MerchantOption
    @OptionGroup var output: OutputOption

    private struct Report: Encodable {
        let orders: Int
        let payments: Int
        let findings: [Line]
    }

    private struct Line: Encodable {
        let kind: String
        let order: String?
        /// The fault that the order met; absent for an order of another time.
        let fault: String?
        let payments: [String]
    }

    func validate() throws {
        if Self.faults(of: scenario).isEmpty {
            let names =
                ["answers", "webhooks", "bank", "bad-day"] + OrderedFault.allCases.map(\.rawValue)
            let nearest = Spelling.nearest(to: scenario, among: names)
            throw ValidationError(
                "there is no scenario \(scenario)" + (nearest.map { ": did you mean \($0)?" } ?? "")
            )
        }
        try pause.check("--pause", from: .seconds(0), to: .minutes(10))
    }

    private static func faults(of scenario: String) -> [OrderedFault] {
        let prefixes = [
            "answers": ["answer", "request"], "webhooks": ["webhook"], "bank": ["bank", "refund"],
        ]
        if scenario == "bad-day" { return OrderedFault.allCases }
        guard let wanted = prefixes[scenario] else {
            return OrderedFault(rawValue: scenario).map { [$0] } ?? []
        }
        return OrderedFault.allCases.filter { fault in
            wanted.contains { fault.rawValue.hasPrefix($0) }
        }
    }

    func run() throws {
        let node = try merchant.plainAddress()
        let proxy = try ShopProxy(to: node, port: port)
        defer { proxy.server.close() }
        setenv("SUNNY_API", "http://\(proxy.server.address)", 1)
        let endpoint = try webhook.flatMap { try subscribe($0) }
        if let endpoint { setenv("SUNNY_WEBHOOK_SECRET", endpoint.secret, 1) }
        // Or the next run's shop would also get every event under this secret.
        defer {
            if let endpoint {
                _ = try? merchant.call("DELETE", "/v1/webhook_endpoints/\(endpoint.id)", [])
            }
        }
        let before = Set(try payments().map(\.id))
        var ordered: [(fault: OrderedFault, payments: Set<String>)] = []
        for fault in Self.faults(of: scenario) {
            output.tellProgress("\(fault.rawValue): an order that \(fault.summary)")
            proxy.order(fault.rawValue)
            let known = Set(try payments().map(\.id))
            let count = proxy.requestCount
            let result = ChildProcess.run("/bin/sh", ["-c", order])
            if proxy.requestCount == count {
                throw CommandFailure(
                    .usage, "the order made no request at $SUNNY_API", at: order,
                    remedy: "have the shop's SDK use it: stripe.api_base = os.environ['SUNNY_API']")
            }
            if result?.code != 0 {
                output.tellProgress("  the command ended with \(result?.code ?? -1)")
            }
            ordered.append((fault, Set(try payments().map(\.id)).subtracting(known)))
        }
        proxy.order(nil)
        output.tellProgress("waiting \(pause) for late events")
        sleep(UInt32(pause.seconds))
        let made = try payments().filter { !before.contains($0.id) }
        let orders = try orders(check)
        let findings = ShopAudit.findings(orders: orders, payments: made).map { finding in
            Line(
                kind: finding.kind.rawValue, order: finding.order,
                fault: ordered.first { !$0.payments.isDisjoint(with: finding.payments) }?.fault
                    .rawValue, payments: finding.payments)
        }
        tell(Report(orders: orders.count, payments: made.count, findings: findings))
        if !findings.isEmpty { throw ExitCode(ExitStatus.failed.rawValue) }
    }

    private func tell(_ report: Report) {
        var table = TextTable("WHAT", "ORDER", "FAULT", "PAYMENTS")
        for line in report.findings {
            table.add(
                line.kind, line.order ?? "–", line.fault ?? "–",
                line.payments.joined(separator: " "))
        }
        let counts =
            "\(Plural.text(report.orders, "order")), \(Plural.text(report.payments, "payment")): "
        output.tell(
            report,
            report.findings.isEmpty
                ? counts + "the shop's books are right"
                : table.text + "\n" + counts + Plural.text(report.findings.count, "difference"))
    }

    // MARK: The gateway's side

    private struct Created: Decodable {
        let id: String
        let secret: String
    }

    private func subscribe(_ url: String) throws(CommandFailure) -> Created? {
        let answer = try merchant.call(
            "POST", "/v1/webhook_endpoints", [("url", url), ("enabled_events[]", "*")])
        return JSON.decode(Created.self, answer)
    }

    private struct Page: Decodable {
        struct Payment: Decodable {
            struct Charge: Decodable {
                let refunded: Bool
            }

            let id: String
            let amount: Int64
            let status: String
            let metadata: [String: String]
            let latestCharge: Charge?
        }

        let data: [Payment]
        let hasMore: Bool
    }

    /// The newest payments; a bad day has fewer than a thousand.
    private func payments() throws(CommandFailure) -> [ShopPayment] {
        var payments: [ShopPayment] = []
        var last: String?
        while payments.count < 1000 {
            let answer = try merchant.call(
                "GET", "/v1/payment_intents",
                [("limit", "100"), ("expand[]", "data.latest_charge")]
                    + (last.map { [("starting_after", $0)] } ?? []))
            guard let page = JSON.decode(Page.self, answer) else { break }
            payments += page.data.map { payment in
                ShopPayment(
                    id: payment.id, order: payment.metadata["order"], amount: payment.amount,
                    isPaid: payment.status == "succeeded",
                    isRefunded: payment.latestCharge?.refunded ?? false)
            }
            last = page.data.last?.id
            guard page.hasMore else { break }
        }
        return payments
    }

    private func orders(_ command: String) throws(CommandFailure) -> [ShopOrder] {
        let result = ChildProcess.run("/bin/sh", ["-c", command])
        guard let result, result.code == 0,
            let orders = JSON.decode([ShopOrder].self, Array(result.output.utf8))
        else {
            throw CommandFailure(
                .usage, "the command does not print orders as JSON", at: command,
                remedy: #"print [{"order": "17", "payment": "pi_…", "state": "delivered"}]"#)
        }
        return orders
    }
}
