import Connectors
import Foundation
import Payments
import Primitives
import Processors
import StripeConnector
import Testing
import WebWire

@Suite struct BadInputTests {
    private let connector = StripeConnector()

    /// A confirmation, and Stripe's approval of it.
    private func approval() throws -> (LinkOperation, JSONValue) {
        let purchase = try Purchase()
        try purchase.step()
        let operation = purchase.nextRequest
        return (operation, try #require(JSONValue(parsing: purchase.answer(to: operation).body)))
    }

    private func read(
        _ body: [UInt8], _ status: Int = 200, of call: String = "confirm",
        to operation: LinkOperation
    ) -> Reading {
        connector.read(WebAnswer(to: call, status: status, body: body).message, to: operation)
    }

    @Test("an approval of anything else is unknown")
    func mismatches() throws {
        let (operation, intent) = try approval()
        #expect(read(intent.bytes, to: operation).isApproval)
        let changes: [(ArraySlice<String>, JSONValue)] = [
            (["amount"], 2001), (["amount"], "2000"), (["amount"], .number("2e3")),
            (["amount_capturable"], 1000), (["currency"], "eur"), (["id"], "pi_other"),
            (["object"], "charge"), (["status"], "succeeded"), (["status"], "new"),
            (["status"], .null), (["metadata"], [:]),
            (
                ["metadata", "sunny_reference"],
                "\(String(operation.reference.description.dropLast()))z"
            ),
        ]
        for (path, value) in changes {
            #expect(read(intent.with(path, value).bytes, to: operation) == .unknown, "\(path)")
        }
        let script = intent.with(["status"], "requires_action")
            .with(["next_action", "redirect_to_url", "url"], "javascript:alert(1)")
        #expect(read(script.bytes, to: operation) == .unknown)
    }

    @Test("a page of HTML, a cut answer and an approval with an error's status are unknown")
    func unreadable() throws {
        let (operation, intent) = try approval()
        let bytes = intent.bytes
        for count in stride(from: 0, to: bytes.count, by: 7) {
            #expect(read(Array(bytes.prefix(count)), to: operation) == .unknown)
        }
        for status in [200, 302, 400, 401, 402, 403, 404, 429, 500, 502] {
            #expect(read(Array("<html>Bad Gateway</html>".utf8), status, to: operation) == .unknown)
            #expect(status == 200 || read(bytes, status, to: operation) == .unknown)
        }
        #expect(connector.read(LinkMessage([1, 2, 3]), to: operation) == .unknown)
    }

    @Test("only listed refusals are rejections")
    func errors() throws {
        let (operation, intent) = try approval()
        func reading(
            _ status: Int, _ type: JSONValue, _ code: JSONValue, with intent: JSONValue = .null
        ) -> Reading {
            let error: JSONValue = [
                "error": ["type": type, "code": code, "payment_intent": intent]
            ]
            return read(error.bytes, status, to: operation)
        }
        #expect(reading(400, "invalid_request_error", "parameter_unknown") == .rejected)
        #expect(
            reading(400, "invalid_request_error", "payment_intent_unexpected_state") == .unknown)
        #expect(reading(400, "invalid_request_error", "a_new_code") == .unknown)
        #expect(reading(400, "idempotency_error", .null) == .unknown)
        #expect(reading(409, "invalid_request_error", "idempotency_key_in_use") == .unknown)
        #expect(reading(500, "card_error", "card_declined") == .unknown)
        #expect(reading(402, "card_error", "card_declined", with: intent) == .unknown)
    }

    @Test("no text of a body reaches a decline, an approval or a summary")
    func texts() throws {
        let (operation, intent) = try approval()
        func decline(_ members: JSONValue) -> WebAnswer {
            let error: JSONValue = ["error": members.with(["type"], "card_error")]
            return WebAnswer(to: "confirm", status: 402, body: error.bytes)
        }
        let text: JSONValue = "<b>4242424242424242"
        let hostile = decline(["code": text, "decline_code": text, "network_decline_code": text])
        #expect(connector.read(hostile.message, to: operation) == .declined(.generic, "05"))
        #expect(
            connector.summary(of: hostile.message) == .init(isApproval: false, responseCode: "05"))
        let coded = decline(["decline_code": "do_not_honor", "network_decline_code": "46"])
        #expect(connector.read(coded.message, to: operation) == .declined(.doNotHonor, "46"))
        let revoked = decline(["decline_code": "call_issuer", "network_decline_code": "R1"])
        #expect(connector.read(revoked.message, to: operation) == .declined(.doNotHonor, "R1"))
        let unused = decline(["decline_code": "invalid_account", "network_decline_code": "78"])
        #expect(connector.read(unused.message, to: operation) == .declined(.doNotHonor, "78"))
        let mild = decline(["decline_code": "not_permitted", "network_decline_code": "62"])
        let reading = connector.read(mild.message, to: operation)
        #expect(reading == .declined(.transactionNotAllowed, "62"))
        let foreign = decline(["decline_code": "currency_not_supported"])
        #expect(connector.read(foreign.message, to: operation) == reading)
        let advices: [(JSONValue, JSONValue, Decline.Advice?)] = [
            ("do_not_try_again", .null, .processorStop), ("do_not_try_again", "03", .stop),
            ("confirm_card_data", "03", .processorNewData), ("try_again_later", "25", .afterDay),
            (.null, "21", .stopRecurring), (text, text, nil),
        ]
        for (word, code, advice) in advices {
            let advised = decline([
                "decline_code": "call_issuer", "advice_code": word, "network_advice_code": code,
            ])
            let expected = Decline(reason: .doNotHonor, responseCode: "01", advice: advice)
            #expect(connector.read(advised.message, to: operation) == .declined(expected))
        }
        let card: JSONValue = ["authorization_code": text, "network_transaction_id": text]
        let answer = intent.with(["latest_charge", "payment_method_details", "card"], card)
        #expect(read(answer.bytes, to: operation) == .approved(operation.processor))
    }

    @Test("a refund that got a 500 and is not listed is not made anew while its key lives")
    func storedErrorWithoutRefund() throws {
        let purchase = try Purchase().charge()
        try purchase.refund(300)
        let operation = try purchase.nextEffect
        let error: JSONValue = ["error": ["type": "api_error"]]
        guard case .follow(let message) = read(error.bytes, 500, of: "refund", to: operation) else {
            Issue.record("no look-up")
            return
        }
        let list = purchase.sandbox.send(try #require(WebCall(message)))
        #expect(connector.read(list.message, to: operation) == .unknown)
    }

    @Test("a key fits only a link of its mode")
    func keys() {
        func fits(_ key: String, secret: String = "whsec_1", isLive: Bool = false) -> Bool {
            let credential = LinkCredential(apiKey: Secret(key), noticeSecrets: [Secret(secret)])
            return connector.objection(to: credential, isLive: isLive) == nil
        }
        #expect(fits("sk_test_1") && fits("rk_live_1", isLive: true))
        #expect(!fits("sk_live_1") && !fits("sk_test_1", isLive: true) && !fits("pk_test_1"))
        #expect(!fits("sk_test_1\r\nHost: other") && !fits("sk_test_1", secret: "sk_test_1"))
    }

    @Test("events give notices only with our reference")
    func notices() throws {
        let purchase = try Purchase().charge()
        let (sandbox, attempt) = (purchase.sandbox, purchase.nextRequest.attemptReference)
        try purchase.refund(300)
        let refund = try purchase.nextEffect.reference
        guard case .approved(_, _, let made?) = try purchase.effect() else {
            Issue.record("no refund")
            return
        }
        sandbox.order(.returnRefunds(count: 1))
        let other =
            "/payment_intents?amount=99&currency=usd&confirm=true&payment_method=pm_card_visa"
        #expect(
            sandbox.send(WebCall("other", "POST", other + "&capture_method=manual")).status == 200)
        let told = try sandbox.told()
        #expect(told.map(\.reference) == [attempt, attempt, refund, refund])
        #expect(
            told.suffix(2) == [
                ProcessorNotice(refund, .done, id: made.id),
                ProcessorNotice(refund, .returned(code: "54"), id: made.id),
            ])
    }

    @Test("an event that is forged, replayed, or of another mode or account is refused")
    func badEvents() throws {
        let sandbox = try Purchase().charge().sandbox
        let event = try #require(JSONValue(parsing: sandbox.events[0]))
        func fault(_ request: WebRequest) -> NoticeFault? {
            do { _ = try sandbox.notices(in: request) } catch { return error }
            return nil
        }
        let genuine = sandbox.delivery(of: event.bytes)
        let header = try #require(genuine.header("stripe-signature"))
        func signed(_ header: String) -> WebRequest {
            WebRequest("POST", "/", headers: [("Stripe-Signature", header)], body: genuine.body)
        }
        #expect(fault(signed("v1=00,\(header),v0=1")) == nil)
        let forgeries = [
            "", "t=,v1=", String(header.dropLast()), header.replacing("v1=", with: "v0="),
            header.replacing("t=18", with: "t=19"), "t=\(Int64.min),v1=" + header.suffix(64),
        ]
        for forgery in forgeries { #expect(fault(signed(forgery)) == .forged) }
        #expect(
            fault(WebRequest("POST", "/", headers: genuine.headers, body: genuine.body + [32]))
                == .forged)
        #expect(fault(sandbox.delivery(of: event.with(["livemode"], true).bytes)) == .foreign)
        #expect(fault(sandbox.delivery(of: event.with(["account"], "acct_2").bytes)) == .foreign)
        #expect(fault(sandbox.delivery(of: Array("<html>".utf8))) == .unreadable)
        sandbox.now = sandbox.now.advanced(byMilliseconds: 301_000)
        #expect(fault(genuine) == .stale)

        sandbox.account.noticeSecret = "whsec_old"
        let old = sandbox.delivery(of: event.bytes)
        #expect(fault(old) == .forged)
        let rolling = LinkCredential(
            apiKey: Secret("sk_test_1"), noticeSecrets: [Secret("whsec_1"), Secret("whsec_old")])
        #expect(
            try connector.notices(in: old, credential: rolling, isLive: false, now: sandbox.now)
                .count == 1)
    }

    private static let outside = ProcessInfo.processInfo.environment["SUNNY_OUTSIDE_DATA"]

    private func outsideFile(_ name: String) throws -> JSONValue {
        let url = URL(filePath: try #require(Self.outside)).appending(path: name)
        return try #require(JSONValue(parsing: Array(try Data(contentsOf: url))))
    }

    @Test(
        "Stripe's real answers about other payments approve nothing",
        .enabled(if: outside != nil, "SUNNY_OUTSIDE_DATA is not set"))
    func realAnswers() throws {
        let recorded = try outsideFile("recorded-answers/stripe-payment-intents.json")
        let answers =
            recorded.members + (try outsideFile("stripe/fixtures3.json")["resources"].members)
        #expect(answers.count > 150)
        let purchase = try Purchase(amount: 2020, currency: "gbp")
        var asked = [
            ("create_intent", purchase.nextRequest), ("create_session", purchase.nextRequest),
        ]
        try purchase.step()
        let confirm = purchase.nextRequest
        asked.append(("confirm", confirm))
        try purchase.step()
        try purchase.run(.capture(amount: nil))
        asked += [("capture", try purchase.nextEffect), ("read_intent", try purchase.nextEffect)]
        try purchase.effect()
        try purchase.refund(100)
        asked += [("refund", try purchase.nextEffect), ("list_refunds", try purchase.nextEffect)]
        let closed = try Purchase()
        try closed.hold(.storedError)
        asked.append(("cancel", try closed.nextEffect))
        for answer in answers {
            let bytes = answer.value.bytes
            for (call, operation) in asked {
                switch read(
                    bytes, answer.value["error"] == .null ? 200 : 402, of: call, to: operation)
                {
                case .approved, .prepared, .accepted, .deferred, .received:
                    Issue.record("\(answer.name) to \(call)")
                case .declined, .unknown, .rejected, .notFound, .follow, .keyUsed: break
                }
            }
        }

        // With our id and reference, the same answers have their meaning.
        func own(_ name: String, _ status: Int = 200, at path: ArraySlice<String> = []) -> Reading {
            let answer = recorded[name].with(path + ["id"], JSONValue(confirm.processor?.id))
                .with(path + ["metadata", "sunny_reference"], "\(confirm.reference)")
            return read(answer.bytes, status, to: confirm)
        }
        #expect(own("successful_create_intent_response").isApproval)
        #expect(own("successful_confirm_3ds2_intent_response").url?.hasPrefix("https://") == true)
        #expect(
            own("failed_capture_response", 402, at: ["error", "payment_intent"])
                == .declined(.generic, "05"))
        #expect(own("failed_verify_response", 402) == .declined(.incorrectCVC, "N7"))
        #expect(own("failed_payment_method_response", 400) == .rejected)
        #expect(own("failed_service_response", 500) == .unknown)
    }
}
