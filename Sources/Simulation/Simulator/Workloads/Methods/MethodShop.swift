import Chaos
import Links
import Payments
import Primitives
import ProcessorHost

/// A shop that asks for money by regional methods, and cancels, retries and refunds by chance.
final class MethodShop {
    struct Order {
        /// No two have the same, so that a processor's line tells its order.
        let amount: Int64
        let kind: Instrument.Kind
        var id: String?
        var answeredAt: Duration?
        /// Whether a restore may have lost its key.
        var isLost = false
    }

    let client: ShopClient
    let merchant: MerchantID
    private unowned let run: SimulationRun
    private let plan: WorkloadPlan
    private let processors: [WorldProcessor]
    private(set) var orders: [Order] = []

    init(_ plan: WorkloadPlan, _ run: SimulationRun, _ processors: [WorldProcessor]) {
        (self.plan, self.run, self.processors) = (plan, run, processors)
        (client, merchant) = (run.client(for: plan), run.merchant(of: plan).id)
    }

    func noteRestore() {
        client.refusals = [400, 402, 404, 409]
        for (place, order) in orders.enumerated()
        where order.answeredAt.map(run.operations.mayHaveLost(answeredAt:)) ?? true {
            orders[place].isLost = true
        }
    }

    func order() {
        let wanted = plan.options["method"]
        let byLink = processors.map { processor in
            processor.link.methods.filter { $0.rules != nil && (wanted ?? $0.name) == $0.name }
        }
        // The last two digits tell the merchant.
        let amounts = (300..<900).map { Int64($0 * 100 + (75 + 2 * plan.merchant) % 100) }
        guard let amount = client.pick(amounts.filter { self.kind(of: $0) == nil }),
            let kind = client.pick(client.pick(byLink.filter { !$0.isEmpty }) ?? []),
            let currencies = kind.rules?.currencies.map(\.code)
        else { return }
        let place = orders.count
        orders.append(Order(amount: amount, kind: kind))
        let terms =
            "amount=\(amount)&currency=\(currencies.contains("eur") ? "eur" : currencies[0])"
            + "&confirm=true&payment_method_types[]=\(kind.name)&"
        client.send("POST", "/v1/payment_intents", terms + Self.method(kind)) { [self] answer in
            orders[place].id = (answer["error"]?["payment_intent"] ?? answer)["id"]?.text
            orders[place].answeredAt = run.world.elapsed
        }
    }

    func kind(of amount: Int64) -> Instrument.Kind? { orders.first { $0.amount == amount }?.kind }

    /// Refunds an order that is paid, or confirms one again that has failed.
    func revisit() {
        guard let order = client.pick(orders), let id = order.id else { return }
        client.send("GET", "/v1/payment_intents/\(id)", "") { [self] payment in
            switch payment["status"]?.text {
            case "succeeded":
                let part = client.random.chance(1, in: 4) ? "" : "&amount=\(order.amount / 5)"
                if plan.isAimed, order.kind == .mobileMoney { loseAnswerOfRefund() }
                client.send("POST", "/v1/refunds", "payment_intent=\(id)" + part)
            case "requires_payment_method" where client.random.chance(1, in: 2):
                client.send("POST", "/v1/payment_intents/\(id)/confirm", Self.method(order.kind))
            default: break
            }
        }
    }

    /// Paystack's refunds have no idempotency key, and chance seldom meets their one call.
    private func loseAnswerOfRefund() {
        for processor in processors where processor.kind == .paystack {
            guard client.random.chance(1, in: 2) else { continue }
            processor.tell("notices late all 4500 count 1")
            processor.tell("disconnect after advice count 1")
        }
    }

    func cancel(_ amount: Int64, then next: @escaping () -> Void) {
        guard let id = orders.first(where: { $0.amount == amount })?.id else { return next() }
        client.send("POST", "/v1/payment_intents/\(id)/cancel", "") { _ in next() }
    }

    /// The parameters that confirm a payment with it.
    static func method(_ kind: Instrument.Kind, iban: String = "NL91ABNA0417164300") -> String {
        let data = "&payment_method_data"
        let own =
            switch kind {
            case .sepaDebit:
                "\(data)[sepa_debit][iban]=\(iban)"
                    + "&mandate_data[customer_acceptance][type]=offline"
            case .mobileMoney:
                "\(data)[mobile_money][phone]=0712345678\(data)[mobile_money][provider]=mpesa"
            case .wechatPay: "&payment_method_options[wechat_pay][client]=web"
            case .card, .processorPage, .pix, .ideal, .alipay, .upi: ""
            }
        return "return_url=https://shop.example\(data)[type]=\(kind.name)\(own)"
            + "\(data)[billing_details][name]=Ada\(data)[billing_details][email]=ada@example.com"
    }
}
