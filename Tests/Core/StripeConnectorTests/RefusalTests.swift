import Connectors
import Payments
import Processors
import StripeConnector
import Testing
import WebWire

@Suite struct RefusalTests {
    private let connector = StripeConnector()

    private func error(_ status: Int, _ code: String?, to call: String, param: String? = nil)
        -> LinkMessage
    {
        let error: JSONValue = [
            "type": "invalid_request_error", "code": JSONValue(code), "param": JSONValue(param),
        ]
        return WebAnswer(
            to: call, status: status, body: JSONValue.object([.init("error", error)]).bytes
        )
        .message
    }

    @Test("a preview without a further invoice is no refusal")
    func preview() {
        #expect(connector.refusal(in: error(404, "invoice_upcoming_none", to: "move_read")) == nil)
        #expect(connector.refusal(in: error(404, "resource_missing", to: "move_read")) != nil)
    }

    @Test("an account without mit_exemption names it, and pays once it is omitted")
    func exemption() throws {
        let sandbox = Sandbox()
        sandbox.account.takesMITExemption = false
        let presence = ConfirmationContext(isOffSession: true)
            .with(StoredCredential(initiator: .merchant, networkTransactionID: "N123"))
        let purchase = try Purchase(at: sandbox, presence: presence)
        try purchase.step()
        var operation = purchase.nextRequest
        let answer = try purchase.answer(to: operation).message
        #expect(connector.read(answer, to: operation) == .rejected)
        let refusal = try #require(connector.refusal(in: answer))
        #expect(refusal.code == "parameter_unknown" && refusal.cause == .account)
        #expect(refusal.parameter?.contains("[mit_exemption]") == true)
        operation.omittedParameters = connector.abilities.parametersOnRequest
        #expect(try purchase.send(operation).isApproval)
    }

    @Test("an account that may not send card numbers is told so, and a decline is no refusal")
    func cardNumbers() throws {
        let purchase = try Purchase("4000000000000002")
        try purchase.step()
        let operation = purchase.nextRequest
        purchase.sandbox.account.takesCardNumbers = false
        #expect(
            try connector.refusal(in: purchase.answer(to: operation).message)?.text
                == "invalid_request_error (payment_method_data[card][number])")
        purchase.sandbox.account.takesCardNumbers = true
        #expect(try connector.refusal(in: purchase.answer(to: operation).message) == nil)
    }

    @Test("a refusal has its cause, and an everyday error is none")
    func causes() {
        func cause(_ answer: LinkMessage) -> ProcessorRefusal.Cause? {
            connector.refusal(in: answer)?.cause
        }
        #expect(cause(error(400, "amount_too_small", to: "create_intent")) == .amountTooSmall)
        #expect(
            cause(error(400, nil, to: "create_intent", param: "currency")) == .currencyNotSupported)
        #expect(cause(error(429, "lock_timeout", to: "capture")) == .temporary)
        #expect(cause(error(400, "a_new_code", to: "list")) == .account)
        #expect(cause(WebAnswer(to: "probe", status: 403, body: []).message) == .account)
        #expect(cause(error(404, "resource_missing", to: "confirm")) == .account)
        #expect(cause(error(404, "resource_missing", to: "read_intent")) == nil)
        #expect(cause(error(400, "payment_intent_unexpected_state", to: "cancel")) == nil)
        #expect(cause(error(409, "idempotency_key_in_use", to: "refund")) == nil)
        #expect(cause(error(500, nil, to: "refund")) == nil)
    }

    @Test("a repeated refund fails only by a refusal that its key would have covered")
    func refunds() throws {
        let purchase = try Purchase().charge()
        try purchase.refund(300)
        let payment = purchase.payment
        func read(_ code: String, isRepeat: Bool) throws -> Reading {
            let effect = try #require(payment.nextEffect)
            let operation = try #require(LinkOperation(effect, of: payment, isRepeat: isRepeat))
            return connector.read(error(400, code, to: "refund"), to: operation)
        }
        #expect(
            try read("charge_already_refunded", isRepeat: true) == .declined(.invalidAmount, "13"))
        #expect(
            try read("account_invalid", isRepeat: false) == .declined(.transactionNotAllowed, "12"))
        #expect(try read("account_invalid", isRepeat: true) == .rejected)
        #expect(try read("resource_missing", isRepeat: false) == .rejected)
    }
}
