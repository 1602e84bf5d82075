import Connectors
import Foundation
import Payments
import Primitives
import Processors
import StripeConnector
import Testing
import WebWire

@Suite struct SavedCardTests {
    private let connector = StripeConnector()
    private let sandbox = Sandbox()
    private let absent = ConfirmationContext(isOffSession: true)
        .with(StoredCredential(initiator: .merchant, networkTransactionID: "N123"))

    @Test("a key that may not read or remove cards still takes payments")
    func restrictedKey() {
        func health(_ call: String, _ status: Int) -> LinkHealth {
            StripeConnector().health(of: WebAnswer(to: call, status: status, body: []))
        }
        #expect(health("read_card", 403) == .fine && health("detach", 403) == .fine)
        #expect(health("detach", 401) == .keyRefused && health("confirm", 403) == .keyRefused)
    }

    @Test(
        "a page's approval has the card, and its names only if it is saved",
        arguments: [true, false], [CardWallet.applePay, .googlePay, nil])
    func page(saves: Bool, wallet: CardWallet?) throws {
        let purchase = try Purchase(at: sandbox, usesPage: true, saves: saves)
        let form = Sandbox.entry("5200828282828210") + "&result=\(wallet?.name ?? "pay")"
        sandbox.post(try #require(try purchase.step().url), form)
        let card = try #require(try purchase.lookUp().card)
        #expect(card.brand == .mastercard && card.lastFour == "8210" && card.funding == .debit)
        #expect(card.expiry == CardExpiry(month: 1, year: 2040) && card.wallet == wallet)
        #expect(card.country == Country(code: "us") && card.fingerprint.count == 16)
        let names = sandbox.stripe.savedCards.map {
            StoredCardName(customer: $0.customer, method: $0.id)
        }
        #expect(names == (saves ? [card.stored] : []) && (card.stored != nil) == saves)
        #expect(sandbox.calls.last?.target.contains("payment_method") == saves)
    }

    @Test("a method that Stripe has not attached is no reference")
    func unattached() throws {
        let purchase = try Purchase(at: sandbox, usesPage: true, saves: true)
        sandbox.post(try #require(try purchase.step().url), "number=&result=apple_pay")
        let payment = purchase.payment
        let operation = try #require(
            LinkOperation(.lookUp, about: payment.attempts[0], of: payment))
        let session = try #require(JSONValue(parsing: purchase.answer(to: operation).body))
        let changes: [(String, JSONValue)] = [
            ("customer", .null), ("type", "link"), ("id", "pm_1/detach"),
        ]
        for (name, value) in changes {
            let body = session.with(["payment_intent", "payment_method", name], value).bytes
            let answer = WebAnswer(to: "read_session", status: 200, body: body)
            let card = try #require(connector.read(answer.message, to: operation).card)
            #expect(card.stored == nil && card.lastFour == "4242" && card.wallet == .applePay)
        }
    }

    @Test("the close of a page that was paid meanwhile removes its card, after the hold")
    func latePayer() throws {
        let purchase = try Purchase(at: sandbox, usesPage: true, saves: true)
        sandbox.enter("4242424242424242", at: try #require(try purchase.step().url))
        try purchase.run(.cancel(reason: nil))
        let close = try purchase.nextEffect
        #expect(try purchase.effect(nil, nil, nil, .rateLimited) == .rejected)
        #expect(sandbox.story == [.hold, .cancel])
        #expect(sandbox.stripe.savedCards.map(\.isRemoved) == [false])
        #expect(try purchase.send(close) == .approved())
        #expect(try purchase.send(close) == .approved())
        #expect(sandbox.stripe.savedCards.map(\.isRemoved) == [true])
    }

    @Test("the close of a page leaves an earlier card that its payer has chosen")
    func earlierCard() throws {
        let purchase = try Purchase(at: sandbox, usesPage: true, saves: true)
        _ = try purchase.step()
        try purchase.run(.cancel(reason: nil))
        let card: JSONValue = [
            "object": "payment_method", "id": "pm_1", "allow_redisplay": "always",
        ]
        let answer = WebAnswer(to: "read_card", status: 200, body: card.bytes)
        #expect(connector.read(answer.message, to: try purchase.nextEffect) == .approved())
    }

    @Test("a page names an imported customer, or else makes a marked one, and is never managed")
    func pageCustomers() throws {
        func calls(_ customer: LinkOperation.PageCustomer) throws -> [WebCall] {
            var operation = try Setup(at: sandbox, usesPage: true).operation(.prepare)
            operation.pageCustomer = customer
            let count = sandbox.calls.count
            #expect(try sandbox.send(operation, number: "").url != nil)
            #expect(sandbox.calls.last?.form["managed_payments[enabled]"] == "false")
            return Array(sandbox.calls[count...])
        }
        let marked = try calls(.marked)
        #expect(marked.first?.form["metadata[sunny_merchant]"] == "\(Purchase.merchant)")
        let own = try #require(marked.last?.form["customer"])
        #expect(try calls(.imported(own)).map { $0.form["customer"] } == [own])
        let names = try calls(.imported("cus_deleted")).map(\.name)
        #expect(names == ["create_session", "create_customer", "create_session"])
        let refusal: JSONValue = ["error": ["type": "invalid_request_error"]]
        let operation = try Setup(at: sandbox, usesPage: true).operation(.prepare)
        let readings = [403, 429].map {
            let answer = WebAnswer(to: "create_customer", status: $0, body: refusal.bytes)
            return connector.read(answer.message, to: operation)
        }
        let page = if case .follow(let next) = readings[0] { WebCall(next) } else { WebCall?.none }
        #expect(page?.form["customer_creation"] == "always" && readings[1] == .rejected)
    }

    @Test("the cancel of an approved payment leaves its card")
    func canceledHold() throws {
        let purchase = try Purchase(at: sandbox, usesPage: true, saves: true)
        sandbox.enter("4242424242424242", at: try #require(try purchase.step().url))
        let payment = purchase.payment
        let operation = try #require(
            LinkOperation(.lookUp, about: payment.attempts[0], of: payment))
        let input = try #require(try purchase.lookUp().input(forLookUpOf: 0, operation))
        try purchase.run(input.first)
        try purchase.run(input.command)
        try purchase.run(.cancel(reason: nil))
        #expect(try purchase.effect() == .approved())
        #expect(sandbox.stripe.savedCards.map(\.isRemoved) == [false])
    }

    @Test(
        "a saved card pays by its names alone, on and off session", arguments: [true, false],
        [true, false])
    func pays(isLive: Bool, isOffSession: Bool) throws {
        sandbox.account.isLive = isLive
        let (_, method) = (try sandbox.save("5555555555554444"), try sandbox.save())
        let purchase = try Purchase(
            method: method, at: sandbox, presence: isOffSession ? absent : Purchase.present)
        try purchase.charge()
        let (create, confirm) = (sandbox.calls[4], sandbox.calls[5])
        let name = try method.stored
        #expect(create.form["customer"] == name.customer)
        #expect(confirm.form["payment_method"] == name.method && confirm.body.count == 1)
        #expect((confirm.form["off_session"] == "true") == isOffSession)
        #expect(!confirm.form.keys.contains { $0.contains("mit_exemption") })
        #expect(
            sandbox.stripe.savedCards.map { $0.payments.last == purchase.intent } == [false, true])
    }

    @Test("a renewal is off session as a recurring payment") func renewal() throws {
        let credential = StoredCredential(
            initiator: .merchant, networkTransactionID: nil, isRecurring: true)
        try Purchase(method: sandbox.save(), at: sandbox, presence: absent.with(credential))
            .charge()
        #expect(sandbox.calls.compactMap { $0.form["off_session"] } == ["recurring"])
    }

    @Test("the test cards behave off session as Stripe documents")
    func offSession() throws {
        func hold(_ number: String) throws -> Reading {
            try Purchase(method: sandbox.save(number), at: sandbox, presence: absent).hold()
        }
        #expect(try hold("4000002500003155").isApproval)
        #expect(try hold("4000002760003184") == .declined(.authenticationRequired, "1A"))
        #expect(try hold("4000000000000341") == .declined(.generic, "05"))
    }

    @Test("a payer who is present passes the challenge of a saved card")
    func challenge() throws {
        let purchase = try Purchase(method: sandbox.save("4000002760003184"), at: sandbox)
        sandbox.post(try #require(try purchase.hold().url), "result=pass")
        let reading = try purchase.lookUp()
        #expect(reading.isApproval && reading.card == nil)
    }

    @Test("a key tells its account, also where it may not read it")
    func account() {
        func told(_ status: Int, _ body: String) -> String? {
            connector.account(
                of: LinkCredential(apiKey: Secret("rk_test_a"), noticeSecrets: []),
                in: WebAnswer(to: "read_account", status: status, body: Array(body.utf8)))
        }
        let denial = #"{"error":{"message":"The key 'rk_test_*' may not on account 'acct_1'."}}"#
        #expect(told(200, #"{"object":"account","id":"acct_1"}"#) == "acct_1")
        #expect(told(403, denial) == "acct_1" && told(401, denial) == nil)
        #expect(told(403, #"{"error":{"message":"The key 'rk_test_*' may not."}}"#) == nil)
    }

    enum Loss: CaseIterable { case detached, customerDeleted, otherCustomer, otherAccount }

    @Test("a card that Stripe lacks is declined", arguments: Loss.allCases)
    func gone(loss: Loss) throws {
        let (own, other) = (try sandbox.save().stored, try sandbox.save().stored)
        var name = own
        switch loss {
        case .detached: sandbox.act(.removeCard, on: own.method)
        case .customerDeleted:
            _ = sandbox.send(WebCall("other", "DELETE", "/customers/\(own.customer)"))
        case .otherCustomer:
            name = try #require(StoredCardName(customer: other.customer, method: own.method))
        case .otherAccount: sandbox.account.name = "another"
        }
        let expiry = try #require(CardExpiry(month: 1, year: 2040))
        let card = ProcessorCard(brand: .visa, lastFour: "4242", expiry: expiry, stored: name)
        let method = try PaymentMethodSnapshot.keeping(try #require(card))
        let purchase = try Purchase(method: method, at: sandbox, presence: absent)
        var reading = try purchase.step()
        if case .prepared = reading { reading = try purchase.step() }
        #expect(reading == .declined(.cardRemoved))
        #expect(try Setup(method: method, at: sandbox).send(.verify) == .declined(.cardRemoved))
        #expect(try sandbox.send(.read(name)) == .gone)
        #expect(!sandbox.story.contains(.hold))
    }

    @Test("a removal may be repeated, and only a clear answer ends it")
    func removal() throws {
        let name = try sandbox.save().stored
        sandbox.faults = [.keyRevoked, .rateLimited, .storedError]
        for _ in 0..<3 { #expect(try sandbox.send(.remove(name)) == .unknown) }
        #expect(try sandbox.send(.remove(name)) == .gone)
        let repeated = sandbox.send(try #require(sandbox.calls.last))
        #expect(repeated.status == 400 && connector.refusal(in: repeated.message) == nil)
        sandbox.faults = [.keyRevoked]
        #expect(try sandbox.send(.read(name)) == .unknown)
    }

    @Test("a change at Stripe names the card, whose facts are then read")
    func updater() throws {
        let method = try sandbox.save()
        let name = try method.stored
        func changed() -> [StoredCardName] {
            sandbox.events.flatMap {
                connector.storedCards?.changedCards(in: sandbox.delivery(of: $0)) ?? []
            }
        }
        _ = try sandbox.told()
        #expect(changed() == [])
        sandbox.act(.replaceCard, on: name.method)
        guard case .found(let card) = try sandbox.send(.read(name)) else {
            Issue.record("no card")
            return
        }
        #expect(card.lastFour == "4243" && card.expiry.year == 2041 && card.stored == name)
        #expect(card.fingerprint != method.instrument.card?.fingerprint)
        #expect(sandbox.act(.removeCard, on: name.method))
        #expect(!sandbox.act(.updateCard, on: name.method))
        #expect(changed() == [name, name])
        #expect(try sandbox.told() == [])
    }

    private static let outsideData = ProcessInfo.processInfo.environment["SUNNY_OUTSIDE_DATA"]

    @Test(
        "a payment method that the real Stripe has sent is read", .enabled(if: outsideData != nil))
    func recorded() throws {
        let path = "\(Self.outsideData ?? "")/recorded-answers/stripe-payment-intents.json"
        let bytes = try #require(FileManager.default.contents(atPath: path))
        let all = try #require(JSONValue(parsing: Array(bytes)))
        let method = all["successful_payment_method_attach_response"]
        let name = try #require(
            StoredCardName(customer: method["customer"].text ?? "", method: method["id"].text ?? "")
        )
        let card = ProcessorCard(
            brand: .visa, lastFour: "4242", expiry: try #require(CardExpiry(month: 10, year: 2021)),
            funding: .credit, country: Country(code: "us"), fingerprint: "hfaVNMiXc0dYSiC5",
            stored: name)
        let reading = connector.storedCards?.read(
            WebAnswer(to: "read_card", status: 200, body: method.bytes),
            to: StoredCardOrder(.read(name), account: nil))
        #expect(try reading == .found(#require(card)))
    }
}
