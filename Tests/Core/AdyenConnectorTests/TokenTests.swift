import AdyenConnector
import Connectors
import Payments
import Primitives
import Processors
import Testing
import WebWire

/// Cards that Adyen keeps.
struct TokenTests {
    private let sandbox = Sandbox()
    private static let visa = "4242424242424242"
    private static let absent = ConfirmationContext(
        isOffSession: true,
        credential: StoredCredential(initiator: .merchant, networkTransactionID: "123456789012345"))

    private func charge(_ card: ProcessorCard, _ presence: ConfirmationContext = absent) throws
        -> Purchase
    {
        try Purchase(nil, at: sandbox, presence: presence, stored: card)
    }

    private func changedCards(in body: [UInt8]) -> [StoredCardName] {
        AdyenConnector().storedCards?.changedCards(in: sandbox.delivery(of: body)) ?? []
    }

    @Test(
        "a page tells its card and wallet, and stores the card only on request",
        arguments: [nil, CardWallet.applePay, .googlePay], [false, true])
    func page(wallet: CardWallet?, saves: Bool) throws {
        let purchase = try Purchase(nil, at: sandbox, saves: saves)
        let shopper = purchase.request.newCustomerName
        let url = try #require(try purchase.hold().action?.url)
        sandbox.post(url, "result=\(wallet?.name ?? "pay")&number=5555555555554444")
        guard case .approved(let facts, 2000, _, _)? = try sandbox.notices().first?.fact else {
            Issue.record("no approval")
            return
        }
        let card = try #require(facts.card)
        #expect(card.brand == .mastercard && card.lastFour == "4444" && card.wallet == wallet)
        #expect(card.stored == nil && card.fingerprint == "")
        guard case .found(let found) = try sandbox.send(.find(customer: shopper)) else {
            #expect(!saves && sandbox.savedCards == [])
            return
        }
        #expect(saves && found.stored?.method == sandbox.savedCards.first?.id)
        #expect(found.brand == card.brand && found.wallet == wallet && found.expiry == card.expiry)
    }

    @Test("without additional data about the card, the webhook's reason describes it")
    func reason() throws {
        let url = try #require(try Purchase(nil, at: sandbox).hold().action?.url)
        sandbox.post(url, "result=pay&number=\(Self.visa)&exp_month=11&exp_year=33")
        let body = try #require(JSONValue(parsing: sandbox.mail[0]))
        var item = body["notificationItems"].elements[0]
        for name in ["cardSummary", "expiryDate"] {
            item = item.with(["NotificationRequestItem", "additionalData", name], .null)
        }
        let notices = try Sandbox.notices(in: body.with(["notificationItems"], [item]).bytes)
        guard case .approved(let facts, _, _, _)? = notices.first?.fact else {
            Issue.record("no approval")
            return
        }
        #expect(facts.card?.lastFour == "4242")
        #expect(facts.card?.expiry == CardExpiry(month: 11, year: 2033))
    }

    @Test("a token pays without a number, on and off session", arguments: [false, true])
    func payments(isLive: Bool) throws {
        (sandbox.account.isLive, sandbox.account.takesCardNumbers) = (isLive, false)
        let card = try Setup.card(Self.visa, at: sandbox)
        let name = try #require(card.stored)
        let ways = [(Self.absent, "UnscheduledCardOnFile"), (Purchase.present, "CardOnFile")]
        for (presence, model) in ways {
            #expect(try charge(card, presence).hold().facts != nil)
            let body = try #require(sandbox.bodies.last)
            #expect(
                body["paymentMethod"]
                    == ["type": "scheme", "storedPaymentMethodId": .string(name.method)])
            #expect(body["shopperReference"].text == name.customer)
            #expect(body["shopperInteraction"] == "ContAuth")
            #expect(body["recurringProcessingModel"].text == model)
        }
        #expect(sandbox.savedCards.map(\.payments) == [sandbox.lines.map(\.payment)])
    }

    @Test("a subscription's first payment is the shopper's, and later ones continue it")
    func series() throws {
        let card = try Setup.card(Self.visa, at: sandbox)
        for (presence, interaction) in [(Purchase.present, "Ecommerce"), (Self.absent, "ContAuth")]
        {
            let credential = StoredCredential(
                initiator: presence.isOffSession ? .merchant : .cardholder,
                networkTransactionID: nil, isRecurring: true)
            #expect(try charge(card, presence.with(credential)).hold().facts != nil)
            let body = try #require(sandbox.bodies.last)
            #expect(body["shopperInteraction"].text == interaction)
            #expect(body["recurringProcessingModel"] == "Subscription")
        }
    }

    @Test("an issuer that wants a challenge declines off session, and challenges on session")
    func challenges() throws {
        #expect(try charge(Setup.card("4000002500003155", at: sandbox)).hold().facts != nil)
        #expect(
            try charge(Setup.card("4000000000000341", at: sandbox)).hold()
                == .declined(.generic, "05"))
        let card = try Setup.card("4000002760003184", at: sandbox)
        #expect(try charge(card).hold() == .declined(.authenticationRequired, "1A"))
        let present = try charge(card, Purchase.present)
        let result = try sandbox.answer(try present.hold(), "pass")
        #expect(try present.send(present.question(result)).facts != nil)
    }

    @Test("a token that is removed, or of another shopper, mode or account, never pays")
    func strangers() throws {
        let (card, other) = (
            try Setup.card(Self.visa, at: sandbox), try Setup.card(Self.visa, at: sandbox)
        )
        let (name, otherName) = (try #require(card.stored), try #require(other.stored))
        func expectGone(_ name: StoredCardName) throws {
            let purchase = try charge(card.with(stored: name))
            #expect(try purchase.send(purchase.request) == .declined(.cardRemoved))
            let answer = try purchase.answer(to: purchase.request)
            #expect(purchase.connector.refusal(in: answer.message) == nil)
            #expect(try sandbox.send(.read(name)) == .gone)
            #expect(try sandbox.send(.remove(name)) == .gone)
        }
        for shopper in [otherName.customer, "x&shopperReference=\(name.customer)", "{account} é"] {
            try expectGone(try #require(StoredCardName(customer: shopper, method: name.method)))
        }
        sandbox.account.isLive = true
        try expectGone(name)
        sandbox.account.isLive = false
        #expect(try sandbox.send(.read(name)) == .found(card))

        var elsewhere = try charge(card).request
        (elsewhere.account, elsewhere.mayCarryNumber) = (Purchase.merchant, false)
        #expect(AdyenConnector().message(for: elsewhere) == nil)

        #expect(try sandbox.send(.remove(name), fault: .rateLimited) == .unknown)
        #expect(try sandbox.send(.remove(name)) == .gone)
        #expect(sandbox.savedCards.map(\.isRemoved) == [true, false])
        try expectGone(name)
        #expect(sandbox.story == [.verification, .verification])
    }

    @Test("an answer that is no list of the shopper's does not say that a card is gone")
    func unclearLists() throws {
        let name = try #require(StoredCardName(customer: "shopper", method: "T1"))
        func read(_ status: Int, _ text: String) -> StoredCardReading? {
            AdyenConnector().storedCards?.read(
                WebAnswer(to: "list_tokens", status: status, body: Array(text.utf8)),
                to: StoredCardOrder(.read(name), account: nil))
        }
        let unclear = [
            "<html>", "{}", #"{"shopperReference":"other"}"#,
            #"{"merchantAccount":"Shop","storedPaymentMethods":7}"#,
            #"{"storedPaymentMethods":[{"id":"T1","type":"scheme","expiryYear":"-1"}]}"#,
        ]
        for text in unclear { #expect(read(200, text) == .unknown, "\(text)") }
        #expect(read(403, #"{"errorCode":"010"}"#) == .unknown)
        #expect(read(200, #"{"storedPaymentMethods":[{"id":"T1","type":"ideal"}]}"#) == .gone)
        // A key without the role for tokens still takes payments.
        #expect(
            AdyenConnector().health(of: WebAnswer(to: "list_tokens", status: 403, body: []))
                == .fine)
    }

    @Test("a token that is gone does not count against the link", arguments: ["800", "803", "905"])
    func health(code: String) {
        let error: JSONValue = ["errorCode": .string(code)]
        let answer = WebAnswer(to: "payments", status: 500, body: error.bytes)
        #expect(AdyenConnector().health(of: answer) == (code == "905" ? .failing : .fine))
    }

    @Test("an account that demands a verification code refuses the call, and names the field")
    func verificationCode() throws {
        let purchase = try charge(Setup.card(Self.visa, at: sandbox), Purchase.present)
        let error: JSONValue = [
            "errorCode": "14_029", "errorType": "validation",
            "message": "Required field 'cvc' is not provided.",
        ]
        let answer = WebAnswer(to: "payments", status: 422, body: error.bytes).message
        #expect(purchase.connector.read(answer, to: purchase.request) == .rejected)
        #expect(purchase.connector.refusal(in: answer)?.parameter == "cvc")
    }

    @Test("the updater and the Customer Area change a token, and a webhook names it")
    func changes() throws {
        let name = try #require(try Setup.card(Self.visa, at: sandbox).stored)
        #expect(sandbox.act(.replaceCard, on: name.method))
        guard case .found(let card) = try sandbox.send(.read(name)) else {
            Issue.record("not found")
            return
        }
        #expect(card.lastFour == "4243" && card.expiry.year == 2031 && card.stored == name)
        #expect(sandbox.act(.removeCard, on: name.method))
        #expect(!sandbox.act(.updateCard, on: name.method))
        #expect(try sandbox.send(.read(name)) == .gone)
        #expect(sandbox.mail.flatMap(changedCards) == [name, name])
        #expect(try sandbox.notices() == [])
    }

    @Test("an authorization names its token only if the real-time updater has changed it")
    func realTimeUpdater() throws {
        let card = try Setup.card(Self.visa, at: sandbox)
        try charge(card).hold()
        #expect(sandbox.mail.flatMap(changedCards) == [])
        let body = try #require(JSONValue(parsing: sandbox.mail[0]))
        let item = body["notificationItems"].elements[0].with(
            ["NotificationRequestItem", "additionalData", "realtimeAccountUpdaterStatus"],
            "CardChanged")
        #expect(changedCards(in: body.with(["notificationItems"], [item]).bytes) == [card.stored])
    }

    @Test("the token webhook is verified on its whole body, by a key of its own")
    func signatures() throws {
        let both = "\(Sandbox.secret),\(String(repeating: "77", count: 32))"
        sandbox.account.noticeSecret = both
        let name = try #require(try Setup.card(Self.visa, at: sandbox).stored)
        #expect(sandbox.act(.updateCard, on: name.method))
        func credential(_ secret: String) -> LinkCredential {
            LinkCredential(apiKey: Secret("AQE1"), noticeSecrets: [Secret(secret)], account: "Shop")
        }
        func fault(_ request: WebRequest, _ secret: String, isLive: Bool = false) -> NoticeFault? {
            do {
                _ = try AdyenConnector().notices(
                    in: request, credential: credential(secret), isLive: isLive, now: sandbox.now)
                return nil
            } catch { return error }
        }
        let genuine = sandbox.delivery(of: sandbox.mail[0])
        var (changed, unsigned) = (genuine, genuine)
        changed.body.append(0x20)
        unsigned.headers = []
        #expect(fault(genuine, both) == nil)
        #expect(fault(genuine, Sandbox.secret) == .forged)
        #expect(fault(changed, both) == .forged && fault(unsigned, both) == .forged)
        #expect(fault(genuine, both, isLive: true) == .foreign)
        #expect(AdyenConnector().objection(to: credential(both), isLive: false) == nil)
        for wrong in ["\(Sandbox.secret),", "\(both),\(Sandbox.secret)", ","] {
            #expect(AdyenConnector().objection(to: credential(wrong), isLive: false) != nil)
        }
    }
}
