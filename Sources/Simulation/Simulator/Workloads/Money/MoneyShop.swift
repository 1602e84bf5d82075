import Node
import Payments
import Primitives

/// A merchant's program that sells, refunds, answers disputes and asks for payouts, by chance.
final class MoneyShop {
    let client: ShopClient
    private(set) var payments: [String] = []
    /// The payouts by hand that it was told of.
    private var payouts: [String] = []
    private var isRestored = false
    private var roundCount = 0

    var cards = [
        "visa", "visa", "visa", "bypassPending", "bypassPending", "createDispute",
        "createDisputeInquiry", "createMultipleDisputes", "createIssuerFraudRecord",
        "pendingRefund", "refundFail",
    ]
    private static let evidence = [
        "winning_evidence", "losing_evidence", "escalate_inquiry_evidence", "receipt",
    ]

    init(_ client: ShopClient) {
        self.client = client
    }

    /// Begins one thing, whatever is still in flight.
    func act() {
        let amount = Int64.random(in: 100...20_000, using: &client.random)
        let currency = client.random.chance(1, in: 4) ? "eur" : "usd"
        switch Int.random(in: 0..<10, using: &client.random) {
        case 0...4: pay(amount, currency)
        case 5, 6:
            guard let id = client.pick(payments) else { return }
            client.send(
                "POST", "/v1/refunds",
                "payment_intent=\(id)"
                    + (client.random.chance(1, in: 2) ? "" : "&amount=\(amount / 4)"))
        case 7, 8: answerDispute()
        default:
            client.send(
                "POST", "/v1/payouts",
                "amount=\(amount / 4)&currency=\(currency)&description=\(client.name)"
            ) {
                [self] payout in
                guard let id = payout["id"]?.text else { return }
                payouts.append(id)
                if client.random.chance(1, in: 3) {
                    client.send("POST", "/v1/payouts/\(id)/cancel", "")
                }
            }
        }
    }

    func pay(_ amount: Int64 = 20_000, _ currency: String = "usd") {
        let method = client.random.chance(1, in: 4) ? "manual" : "automatic"
        let body =
            "amount=\(amount)&currency=\(currency)&confirm=true&capture_method=\(method)"
            + "&payment_method=pm_card_\(client.pick(cards)!)"
        client.send("POST", "/v1/payment_intents", body) { [self] payment in
            guard let id = payment["id"]?.text else { return }
            payments.append(id)
            if method == "manual" {
                client.send(
                    "POST", "/v1/payment_intents/\(id)/capture",
                    "amount_to_capture=\(amount - amount % 7)")
            } else if client.random.chance(1, in: 5) {
                // It meets the dispute of its card.
                client.send("POST", "/v1/refunds", "payment_intent=\(id)&amount=\(amount / 2)")
            }
        }
    }

    /// Its objects may be gone from now on.
    func willRestore() {
        isRestored = true
        client.refusals += [404, 409]
    }

    /// For each round of the books' closing. Returns the payouts that are still under way.
    func endPayouts(of merchant: MerchantID, in books: Books, _ desk: SimulatedOperator) throws
        -> [String]
    {
        let owner = MerchantMode(merchant: merchant, isLive: false)
        roundCount += 1
        // A returned payout would be made again every day.
        if roundCount == 2 {
            _ = try desk.operate {
                _ = try await MoneyOperations($0).change(
                    PayoutPlan(owner: owner), schedule: .manual, account: nil)
                return []
            }
        }
        return books.payouts.filter {
            $0.terms.owner == owner && [.pending, .inTransit].contains($0.status)
        }
        .map { "\($0.id) is \($0.state)" }
    }

    /// Checks the merchant's lists against its balance and its answers, once the books are closed.
    func violations() throws -> [String] {
        let listed = try client.list("/v1/payouts")
        var found: [String] = []
        for payout in listed {
            guard case .bool(true)? = payout["automatic"], let id = payout["id"]?.text,
                case let sum = try client.list("/v1/balance_transactions", "payout=\(id)").sum(
                    "net"),
                sum != payout["amount"]?.integer
            else { continue }
            found.append("P6 \(id) pays \([payout].sum("amount")), and its transactions \(sum)")
        }
        let manual = listed.filter { $0["description"]?.text == client.name }.compactMap {
            $0["id"]?.text
        }
        if manual.sorted() != payouts.sorted(), !isRestored {
            found.append("P2 payouts by hand are \(manual), and \(payouts) were answered")
        }
        let balance = try client.get("/v1/balance")
        let funds = ["available", "pending"].flatMap { balance[$0]?.elements ?? [] }
        let transactions = try client.list("/v1/balance_transactions")
        for currency in ["eur", "usd"] {
            let sums = [(funds, "amount"), (transactions, "net")].map { items, name in
                items.filter { $0["currency"]?.text == currency }.sum(name)
            }
            if sums[0] != sums[1] { found.append("P6 \(currency): balance and list are \(sums)") }
        }
        return found
    }

    private func answerDispute() {
        client.send("GET", "/v1/disputes", "limit=3") { [self] list in
            let own = list["data"]?.elements.filter {
                payments.contains($0["payment_intent"]?.text ?? "")
            }
            guard let id = client.pick(own ?? [])?["id"]?.text else { return }
            if client.random.chance(1, in: 5) {
                return client.send("POST", "/v1/disputes/\(id)/close", "")
            }
            client.send(
                "POST", "/v1/disputes/\(id)",
                "evidence[uncategorized_text]=\(client.pick(Self.evidence)!)"
            )
        }
    }
}
