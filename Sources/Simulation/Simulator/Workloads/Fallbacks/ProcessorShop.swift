import Payments
import Primitives

/// A shop whose customers pay, pass or leave challenges, and get refunds, by chance.
final class ProcessorShop {
    let client: ShopClient
    private unowned let gateway: GatewayWorld
    private let balancer: WorldBalancer
    private var orderCount = 0
    private var challengeCount = 0
    /// The payments that it was told have succeeded.
    private(set) var sold: [(id: String, at: Duration)] = []

    private static let cards =
        Array(repeating: "visa", count: 6) + [
            "mastercard", "chargeDeclined", "threeDSecure2Required", "threeDSecure2Required",
        ]

    init(_ client: ShopClient, _ gateway: GatewayWorld, _ balancer: WorldBalancer) {
        (self.client, self.gateway, self.balancer) = (client, gateway, balancer)
    }

    var isAtRest: Bool { client.openCount + challengeCount == 0 }

    /// Nil for the payment of another shop.
    func order(of payment: Payment) -> String? {
        payment.terms.metadata.first { $0.value.hasPrefix(client.name + "-") }?.value
    }

    private func chance(_ count: Int, in total: Int) -> Bool {
        Int.random(in: 0..<total, using: &client.random) < count
    }

    /// Begins one thing, whatever is still in flight.
    func act() {
        let amount = Int64.random(in: 400...20_000, using: &client.random)
        if chance(1, in: 4), let id = client.pick(sold)?.id {
            let part = chance(1, in: 2) ? "" : "&amount=\(amount / 4)"
            return client.send("POST", "/v1/refunds", "payment_intent=\(id)" + part)
        }
        orderCount += 1
        let body =
            "amount=\(amount)&currency=usd&confirm=true"
            + "&metadata[order]=\(client.name)-\(orderCount)"
            + "&capture_method=\(chance(1, in: 3) ? "manual" : "automatic")" + card
        client.send("POST", "/v1/payment_intents", body) { [self] in proceed($0, mayRetry: true) }
    }

    private var card: String {
        "&return_url=https://shop.example&payment_method=pm_card_\(client.pick(Self.cards)!)"
    }

    private func proceed(_ answer: JSONText, mayRetry: Bool = false) {
        let payment = answer["error"]?["payment_intent"] ?? answer
        guard let id = payment["id"]?.text else { return }
        let path = "/v1/payment_intents/\(id)"
        switch payment["status"]?.text {
        case "succeeded": sold.append((id, gateway.elapsed))
        case "requires_capture" where chance(1, in: 4), "requires_action" where chance(1, in: 5):
            client.send("POST", path + "/cancel", "")
            challenge(payment)
        case "requires_capture":
            let amount = payment["amount"]?.integer ?? 0
            client.send("POST", path + "/capture", "amount_to_capture=\(amount - amount % 3)") {
                [self] in
                if $0["error"] == nil { proceed($0) }
            }
        case "requires_action": challenge(payment)
        case "requires_payment_method" where mayRetry:
            client.send("POST", path + "/confirm", String(card.dropFirst())) { [self] in proceed($0)
            }
        default: break
        }
    }

    /// The gateway's own challenge, at an ISO 8583 host, is left to expire.
    private func challenge(_ payment: JSONText) {
        guard let url = payment["next_action"]?["redirect_to_url"]?["url"]?.text,
            !url.hasPrefix(WorldBalancer.origin), chance(5, in: 6)
        else { return }
        let (passes, comesBack) = (chance(3, in: 4), chance(3, in: 4))
        challengeCount += 1
        gateway.schedule(after: .milliseconds(Int64.random(in: 0...3000, using: &client.random))) {
            [self] in
            challengeCount -= 1
            balancer.visit(url, form: passes ? "result=pass" : "result=fail", comesBack: comesBack)
        }
    }
}
