import Foundation
import Links
import MerchantAPI
import Simulator
import Testing

/// Payments through whole nodes, to a processor that does not speak ISO 8583.
@Suite struct JSONConnectorTests {
    private struct Object: Decodable {
        let id: String?
        let status: String?
        let lastPaymentError: [String: Text]?
    }

    /// A JSON value, if it is a string.
    private struct Text: Decodable {
        let value: String?
        init(from decoder: any Decoder) { value = try? String(from: decoder) }
    }

    private struct Outcome {
        /// The payment in the end.
        let payment: Object
        let requests: [JSONConnector.Request]
        var actions: [String] { requests.map { "\($0.action) \($0.amount)" } }
    }

    /// Confirms a payment of 10.99, posts the `next` requests, and lets the effects end.
    private func pay(
        nodeCount: Int = 1, isHold: Bool = false, script: [JSONProcessor.Step] = [],
        next: @escaping @Sendable (_ id: String) -> [(path: String, form: String)] = { _ in [] }
    ) throws -> Outcome {
        try World.simulate(seed: 1) { world in
            let processor = JSONProcessor(in: world, script: script)
            let gateway = try ConnectorWorld(world, nodeCount: nodeCount, connector: "json") {
                $0.register("json", JSONConnector(), over: JSONTransport.init)
            }
            func ask(_ path: String, _ form: String? = nil) throws -> Object {
                let decoder = JSONDecoder()
                decoder.keyDecodingStrategy = .convertFromSnakeCase
                let response = try gateway.request("/v1/" + path, form: form)
                return try decoder.decode(Object.self, from: Data(response.body))
            }
            let form = "amount=1099&currency=usd" + (isHold ? "&capture_method=manual" : "")
            let id = try ask("payment_intents", form).id ?? "none"
            _ = try ask("payment_intents/\(id)/confirm", "payment_method=pm_card_visa")
            for (path, form) in next(id) { _ = try ask(path, form) }
            try world.run(for: .seconds(15))
            return Outcome(payment: try ask("payment_intents/\(id)"), requests: processor.requests)
        }
    }

    @Test("an approved payment succeeds, and only its request has the card", arguments: [1, 3])
    func approved(nodeCount: Int) throws {
        let outcome = try pay(nodeCount: nodeCount) { [("refunds", "payment_intent=\($0)")] }
        #expect(outcome.payment.status == "succeeded")
        #expect(outcome.actions == ["charge 1099", "refund 1099"])
        #expect(outcome.requests.map(\.number) == ["4242424242424242", nil])
    }

    @Test("a decline reaches the merchant with its reason")
    func declined() throws {
        let outcome = try pay(script: [.decline(code: "51")])
        #expect(outcome.payment.status == "requires_payment_method")
        #expect(outcome.payment.lastPaymentError?["decline_code"]?.value == "insufficient_funds")
        #expect(outcome.actions == ["charge 1099"])
    }

    @Test("a capture is repeated under its key until it is answered, and the rest is released")
    func captured() throws {
        let outcome = try pay(isHold: true, script: [.approve, .fail]) {
            [("payment_intents/\($0)/capture", "amount_to_capture=1000")]
        }
        #expect(outcome.payment.status == "succeeded")
        try #require(
            outcome.actions == ["hold 1099", "capture 1000", "capture 1000", "release 99"])
        #expect(outcome.requests[1].key == outcome.requests[2].key)
    }

    @Test("the reversal of a canceled hold is repeated even when the processor declines it")
    func canceled() throws {
        let outcome = try pay(isHold: true, script: [.approve, .decline(code: "05")]) {
            [("payment_intents/\($0)/cancel", "")]
        }
        #expect(outcome.payment.status == "canceled")
        #expect(outcome.actions == ["hold 1099", "void 1099", "void 1099"])
    }

    @Test(
        "a request without a clear answer is reversed, and never repeated",
        arguments: [JSONProcessor.Step.staySilent, .fail])
    func unanswered(step: JSONProcessor.Step) throws {
        let outcome = try pay(script: [step])
        #expect(outcome.payment.status == "requires_payment_method")
        try #require(outcome.actions == ["charge 1099", "void 1099"])
        #expect(outcome.requests[1].original == outcome.requests[0].key)
    }
}
