import Payments

/// Three kinds of requests that each need two lanes, at once: payments that save their card,
/// cancellations of their refunds, and payouts.
public enum LaneScenario {
    /// Returns the number of payments that succeed before one gets no answer.
    public static func run(seed: UInt64, paymentCount: Int) throws -> Int {
        var parameters = WorldParameters()
        parameters.escapes = .failRun
        return try World.simulate(seed: seed, parameters: parameters) { world in
            let gateway = try GatewayWorld(world, nodeCount: 1, grows: false)
            let shop = ShopClient(gateway)
            func post(_ path: String, _ form: String) throws -> JSONText? {
                var answer: JSONText?
                shop.send("POST", path, form) { answer = $0 }
                _ = try world.run(limit: world.elapsed + .seconds(20)) { shop.openCount == 0 }
                return answer
            }
            gateway.start()
            try SimulatedOperator(gateway: gateway).wait("the start") {
                try gateway.becomesReady(within: .seconds(30))
            }
            let customer = try post("/v1/customers", "name=Ada")?["id"]?.text ?? ""
            let sale =
                "amount=1000&currency=usd&payment_method=pm_card_visa"
                + "&customer=\(customer)&setup_future_usage=off_session"
            for count in 0..<paymentCount {
                guard let id = PaymentID(try post("/v1/payment_intents", sale)?["id"]?.text ?? "")
                else { return count }
                for number in 0..<20 {
                    gateway.ask(0, cancellation(PartID(payment: id, number: number), gateway)) {
                        _, _ in
                    }
                    shop.send("POST", "/v1/payouts", "amount=100&currency=usd")
                }
                let answer = try post("/v1/payment_intents/\(id)/confirm", "")
                guard answer?["status"]?.text == "succeeded", shop.openCount == 0 else {
                    return count
                }
            }
            return paymentCount
        }
    }

    /// The refund does not exist, but the refusal is stored in both lanes.
    private static func cancellation(_ refund: PartID, _ gateway: GatewayWorld) -> ClientMessage {
        let id = refund.text(prefix: "re_")
        let headers = [
            (name: "authorization", value: "Bearer \(gateway.secretKey)"),
            (name: "idempotency-key", value: id),
        ]
        return ClientMessage(
            method: "POST", path: "/v1/refunds/\(id)/cancel", query: "", headers: headers, body: "")
    }
}
