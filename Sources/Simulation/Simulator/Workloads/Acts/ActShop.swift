import Payments
import Primitives

/// A shop that pays, holds, captures, cancels and refunds by chance, and leaves some holds open.
final class ActShop {
    let client: ShopClient
    let currency: String
    /// The method beside cards, if there is one.
    private let regional: Instrument.Kind?
    private var holds: [(id: String, amount: Int64)] = []
    private(set) var amounts: Set<Int64> = []
    private(set) var sales: [(id: String, amount: Int64)] = []
    /// The payments whose capture was answered with success, and the holds that were known to be
    /// dead when it was sent.
    private(set) var captures: [(payment: String, deadHolds: Set<String>)] = []

    /// Above the amounts of other workloads, so that a processor's line shows whose it is.
    static let amountMin: Int64 = 120_000

    init(_ client: ShopClient, currency: String, regional: Instrument.Kind?) {
        (self.client, self.currency, self.regional) = (client, currency, regional)
    }

    /// Begins one thing, whatever is still in flight.
    ///
    /// - Parameter deadHolds: the processors' ids of those whose end the gateway has acknowledged.
    func act(deadHolds: Set<String>) {
        let number = Int.random(in: 0..<10, using: &client.random)
        if number < 3, !holds.isEmpty {
            endHold(deadHolds)
        } else if number >= 7, let sale = client.pick(sales) {
            let part = client.random.chance(1, in: 3) ? "" : "&amount=\(sale.amount / 4)"
            client.send("POST", "/v1/refunds", "payment_intent=\(sale.id)" + part)
        } else {
            pay()
        }
    }

    func pay() {
        // A quarter of it is whole shillings.
        let amount = Self.amountMin + Int64.random(in: 0...90, using: &client.random) * 400
        pay(
            amount, isRegional: client.random.chance(1, in: 3),
            isHold: client.random.chance(1, in: 2))
    }

    func pay(_ amount: Int64, isRegional: Bool, isHold: Bool) {
        amounts.insert(amount)
        let (kind, capture) = (isRegional ? regional : nil, isHold ? "manual" : "automatic")
        let method =
            kind.map { "payment_method_types[]=\($0.name)&" + MethodShop.method($0) }
            ?? "payment_method=pm_card_visa&capture_method=\(capture)"
        let body = "amount=\(amount)&currency=\(currency)&confirm=true&" + method
        client.send("POST", "/v1/payment_intents", body) { [self] payment in
            guard let id = payment["id"]?.text else { return }
            if payment["status"]?.text == "requires_capture" { holds.append((id, amount)) }
            // Also a hold, which the processor may capture.
            sales.append((id, amount))
        }
    }

    private func endHold(_ deadHolds: Set<String>) {
        let (id, amount) = holds.removeFirst()
        let path = "/v1/payment_intents/\(id)"
        if client.random.chance(1, in: 5) { return client.send("POST", path + "/cancel", "") }
        let part = client.random.chance(1, in: 3) ? "amount_to_capture=\(amount / 2)" : ""
        client.send("POST", path + "/capture", part) { [self] in
            if $0["status"]?.text == "succeeded" { captures.append((id, deadHolds)) }
        }
    }
}
