import MerchantAPI
import Primitives

/// A merchant's program that sells, refunds, answers disputes and asks for payouts, by chance.
final class MoneyShop {
    private unowned let gateway: GatewayWorld
    private var random: SeededRandom
    private var keyCount = 0
    private var payments: [String] = []
    /// The payouts by hand that it was told of.
    private(set) var payouts: [String] = []
    private(set) var openCount = 0

    private static let cards = [
        "visa", "visa", "visa", "bypassPending", "bypassPending", "createDispute",
        "createDisputeInquiry", "createMultipleDisputes", "createIssuerFraudRecord",
        "pendingRefund", "refundFail",
    ]
    private static let evidence = [
        "winning_evidence", "losing_evidence", "escalate_inquiry_evidence", "receipt",
    ]

    init(_ gateway: GatewayWorld) {
        self.gateway = gateway
        random = SeededRandom(seed: derivedSeed(gateway.world.seed, "shop"))
    }

    private func pick<Value>(_ values: [Value]) -> Value? { values.randomElement(using: &random) }

    /// Begins one thing, whatever is still in flight.
    func act() {
        let amount = Int64.random(in: 100...20_000, using: &random)
        let currency = random.chance(1, in: 4) ? "eur" : "usd"
        switch Int.random(in: 0..<10, using: &random) {
        case 0...4: pay(amount, currency)
        case 5, 6:
            guard let id = pick(payments) else { return }
            send(
                "POST", "/v1/refunds",
                "payment_intent=\(id)" + (random.chance(1, in: 2) ? "" : "&amount=\(amount / 4)"))
        case 7, 8: answerDispute()
        default:
            send("POST", "/v1/payouts", "amount=\(amount / 4)&currency=\(currency)") {
                [self] payout in
                guard let id = payout["id"]?.text else { return }
                payouts.append(id)
                if random.chance(1, in: 3) { send("POST", "/v1/payouts/\(id)/cancel", "") }
            }
        }
    }

    private func pay(_ amount: Int64, _ currency: String) {
        let method = random.chance(1, in: 4) ? "manual" : "automatic"
        let body =
            "amount=\(amount)&currency=\(currency)&confirm=true&capture_method=\(method)"
            + "&payment_method=pm_card_\(pick(Self.cards)!)"
        send("POST", "/v1/payment_intents", body) { [self] payment in
            guard let id = payment["id"]?.text else { return }
            payments.append(id)
            if method == "manual" {
                send(
                    "POST", "/v1/payment_intents/\(id)/capture",
                    "amount_to_capture=\(amount - amount % 7)")
            } else if random.chance(1, in: 5) {
                // It meets the dispute of its card.
                send("POST", "/v1/refunds", "payment_intent=\(id)&amount=\(amount / 2)")
            }
        }
    }

    private func answerDispute() {
        send("GET", "/v1/disputes", "limit=3") { [self] list in
            guard let id = pick(list["data"]?.elements ?? [])?["id"]?.text else { return }
            if random.chance(1, in: 5) { return send("POST", "/v1/disputes/\(id)/close", "") }
            send(
                "POST", "/v1/disputes/\(id)", "evidence[uncategorized_text]=\(pick(Self.evidence)!)"
            )
        }
    }

    /// Runs the world until the answer is there.
    func get(_ path: String, _ query: String = "") throws -> JSONText {
        var answer: JSONText?
        send("GET", path, query) { answer = $0 }
        _ = try gateway.world.run(limit: gateway.elapsed + .seconds(60)) { answer != nil }
        if answer?["object"] == nil { gateway.fail("P7 \(path) has no answer") }
        return answer ?? .null
    }

    /// All pages of a list.
    func list(_ path: String, _ query: String = "") throws -> [JSONText] {
        var items: [JSONText] = []
        while true {
            let cursor = items.last?["id"]?.text.map { "&starting_after=\($0)" } ?? ""
            let page = try get(path, "limit=25&\(query)\(cursor)")
            items += page["data"]?.elements ?? []
            guard case .bool(true)? = page["has_more"] else { return items }
        }
    }

    private func send(
        _ method: String, _ path: String, _ parameters: String,
        _ answered: @escaping (JSONText) -> Void = { _ in }
    ) {
        keyCount += 1
        openCount += 1
        let headers = [
            (name: "authorization", value: "Bearer \(gateway.secretKey)"),
            (name: "idempotency-key", value: "key-\(keyCount)"),
        ]
        let isQuery = method == "GET"
        send(
            ClientMessage(
                method: method, path: path, query: isQuery ? parameters : "", headers: headers,
                body: isQuery ? "" : parameters), answered)
    }

    /// To any node, until the answer is definite.
    private func send(_ message: ClientMessage, _ answered: @escaping (JSONText) -> Void) {
        gateway.ask(gateway.pickNode(&random), message) { [self] response, _ in
            guard let response, ![409, 429, 503].contains(response.status) else {
                return gateway.schedule(after: .milliseconds(700)) { self.send(message, answered) }
            }
            if ![200, 400, 402].contains(response.status) {
                gateway.fail("P1 \(message.path) was answered \(response.status)")
            }
            answered(JSONText(response.body) ?? .null)
            openCount -= 1
        }
    }
}
