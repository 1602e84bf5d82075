import MerchantAPI
import Payments
import Primitives
import Records
import Requests
import Testing

/// A customer's way to a processor and back, as the API shows it.
struct ProcessorPageTests {
    private static let origin = "https://pay.example"
    private static let tail =
        "test/acct_0a0AAAAAAAAAAAAAA/pi_0a0BBBBBBBBBBBBBB_secret_Q2xpZW50U2VjcmV0RGF0YQ"
    private static let approval = PaymentCommand.answered(
        .authorization(attempt: 0), .approved(code: "1", .absent))

    private static func waiting(
        url: String = "https://bank.example/3ds", form: String? = nil,
        method: PaymentMethodSnapshot? = nil, then later: [PaymentCommand] = []
    ) throws -> Payment {
        let redirect = Redirect(origin: origin, returnURL: "https://shop.example/thanks")
        let facts = try #require(ProcessorFacts(id: "PSP1", networkTransactionID: "N1"))
        let commands: [PaymentCommand] = [
            .confirm(method: method, ConfirmationContext(redirect: redirect), authenticates: false),
            .processor(.identified(attempt: 0, facts)),
            .processor(.accepted(attempt: 0, CustomerAction(url: url, form: form), seconds: 60)),
        ]
        var (payment, traces) = (Samples.created(), TraceAllocator(shard: 5, next: 100))
        var context = DecisionContext(
            now: Samples.created, link: "a", fees: FeeSchedule(basisPoints: 0, fixedMinorUnits: 0))
        context.arrangement = Arrangement()
        for command in commands + later {
            for event in try payment.decide(command, in: context, traces: &traces).get() {
                try payment.evolve(event)
            }
        }
        return payment
    }

    private func world(with payment: Payment) -> TestWorld {
        let world = TestWorld()
        world.gateway.reply(QueryReply.payment(payment))
        return world
    }

    private func shown(_ payment: Payment) async -> APIResponse {
        await world(with: payment).get(
            "/v1/payment_intents/\(payment.id)", "expand[]=latest_charge")
    }

    @Test("a redirect leads to the processor, and a form to the node's page") func action()
        async throws
    {
        let plain = await shown(try Self.waiting())
        #expect(plain.topMember("status") == "requires_action")
        #expect(plain.member("url") == "https://bank.example/3ds")
        #expect(plain.member("return_url") == "https://shop.example/thanks")
        let posted = await shown(try Self.waiting(form: "MD=1"))
        #expect(posted.member("url") == "\(Self.origin)/processor_action/\(Self.tail)")
    }

    @Test("the charge shows the challenge, and the scheme's id") func charge() async throws {
        let paid = await shown(try Self.waiting(then: [Self.approval]))
        #expect(paid.topMember("status") == "succeeded" && paid.member("next_action") == "null")
        #expect(paid.member("authentication_flow") == "challenge")
        #expect(paid.member("result") == "authenticated")
        #expect(paid.member("network_transaction_id") == "N1")
        #expect(paid.member("capture_before") == nil)
    }

    @Test("a charge of a processor's page has no card") func page() async throws {
        let method = PaymentMethodSnapshot(
            id: Samples.methodID, instrument: .processorPage, billing: BillingDetails())
        let paid = await shown(try Self.waiting(method: method, then: [Self.approval]))
        #expect(paid.member("reference") == "PSP1")
        #expect(paid.member("last4") == nil && paid.member("three_d_secure") == nil)
    }

    @Test("a processor's text stays text in the page that posts it") func escaping() async throws {
        let payment = try Self.waiting(
            url: "https://bank.example/?a=\"><b>", form: "M%22D=%22%3E%3Cscript%3E&b=1+2")
        let page = await world(with: payment).get("/processor_action/\(Self.tail)")
        #expect(page.status == 200)
        #expect(page.text.contains(#"action="https://bank.example/?a=&quot;&gt;&lt;b&gt;""#))
        #expect(page.text.contains(#"name="M&quot;D" value="&quot;&gt;&lt;script&gt;""#))
        #expect(page.text.contains(#"name="b" value="1 2""#))
        #expect(page.header("Content-Security-Policy")?.contains("script-src 'self';") == true)
        #expect(page.header("Referrer-Policy") == "no-referrer")
    }

    @Test(
        "a return passes on its bounded result, and leads to the shop",
        arguments: [
            ("GET", "redirectResult=a%2Bb", "", "redirectResult=a%2Bb"),
            ("POST", "", "MD=1&PaRes=2", "MD=1&PaRes=2"), ("POST", "a=1", "b=2", "a=1&b=2"),
            ("POST", "", "a=é", ""), ("POST", "", "a=" + String(repeating: "x", count: 28671), ""),
        ])
    func comingBack(method: String, query: String, body: String, result: String) async throws {
        let world = world(with: try Self.waiting())
        world.gateway.reply(
            .outcome(.payment(try Self.waiting(then: [Self.approval])), replayOf: nil))
        let answer = await world.send(
            method, "/processor_return/\(Self.tail)", body: body, query: query, key: nil)
        #expect(answer.status == 303)
        #expect(answer.header("Location")?.hasPrefix("https://shop.example/thanks?") == true)
        #expect(answer.header("Location")?.hasSuffix("&redirect_status=succeeded") == true)
        guard case .returnFromProcessor(_, let sent)? = world.gateway.requests.first?.command else {
            Issue.record("the shard was not asked")
            return
        }
        #expect(sent == result)
    }

    @Test("another secret finds nothing", arguments: ["action", "return"])
    func secret(step: String) async throws {
        let world = world(with: try Self.waiting())
        let answer = await world.get("/processor_\(step)/\(Self.tail.dropLast())x")
        #expect(answer.status == 404 && world.gateway.requests.isEmpty)
    }

    @Test("a return without the shard's answer can be loaded again") func busy() async throws {
        let answer = await world(with: try Self.waiting()).get("/processor_return/\(Self.tail)")
        #expect(answer.status == 503 && answer.header("Retry-After") == "2")
    }
}
