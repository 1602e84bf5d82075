import Connectors
import Payments
import Primitives
import Processors
import StripeConnector
import Testing
import WebWire

@Suite struct SetupTests {
    private let challenged = "4000002500003155"

    @Test(
        "a setup's page saves the card after a decline and a challenge", arguments: [true, false])
    func page(isLive: Bool) throws {
        let sandbox = Sandbox()
        (sandbox.account.isLive, sandbox.account.takesCardNumbers) = (isLive, false)
        let setup = try Setup(at: sandbox, usesPage: true)
        let url = try #require(try setup.send(.prepare).url)
        sandbox.enter("4000000000009987", at: url)
        #expect(try setup.send(.lookUp) == .accepted())
        let challenge = try #require(sandbox.post(url, Sandbox.entry(challenged)))
        #expect(try setup.send(.lookUp) == .accepted() && sandbox.stripe.savedCards.isEmpty)
        #expect(sandbox.post(challenge, "result=pass") == setup.operation(.prepare).returnURL)
        let card = try #require(try setup.send(.resume(result: "")).card)
        let saved = try #require(sandbox.stripe.savedCards.first)
        #expect(card.stored == StoredCardName(customer: saved.customer, method: saved.id))
        #expect(card.lastFour == "3155" && card.country == Country(code: "fr"))
        #expect(sandbox.story == [.decline, .verification])
    }

    @Test("a page that is left expires")
    func abandoned() throws {
        let setup = try Setup(usesPage: true)
        _ = try setup.send(.prepare)
        setup.sandbox.pass(days: 2)
        #expect(try setup.send(.lookUp) == .declined(Decline(reason: .generic)))
    }

    @Test("a closed page keeps no card, whether it was completed or not", arguments: [true, false])
    func closedPage(isCompleted: Bool) throws {
        let setup = try Setup(usesPage: true)
        let url = try #require(try setup.send(.prepare).url)
        if isCompleted { setup.sandbox.enter(challenged, at: url) }
        #expect(try setup.close() == .approved())
        #expect(try setup.close() == .approved())
        setup.sandbox.enter(challenged, at: url)
        #expect(setup.sandbox.stripe.savedCards.map(\.isRemoved) == (isCompleted ? [true] : []))
    }

    enum Source: CaseIterable { case number, token, reference }

    @Test(
        "a challenge is passed on, and its result looked up", arguments: Source.allCases,
        [true, false])
    func challenge(source: Source, passes: Bool) throws {
        let sandbox = Sandbox()
        sandbox.account.takesCardNumbers = source == .number
        let method = source == .reference ? try sandbox.save(challenged) : nil
        let setup = try Setup(challenged, method: method, at: sandbox)
        let url = try #require(try setup.send(.verify).url)
        #expect(try setup.send(.lookUp).url == url)
        let back = sandbox.post(url, passes ? "result=pass" : "result=fail")
        #expect(back?.hasPrefix("http://sunny.test/processor_return/") == true)
        let reading = try setup.send(.lookUp)
        #expect(passes ? reading.isApproval : reading == .declined(.authenticationRequired, "1A"))
        #expect(reading.card == nil)
        #expect(try setup.close() == .approved())
        #expect(sandbox.stripe.savedCards.map(\.isRemoved) == (method == nil ? [] : [false]))
    }

    @Test("a challenge can be demanded, closed, or impossible")
    func otherChallenges() throws {
        #expect(try Setup().send(.verify).isApproval)
        let asked = try Setup(challenges: true)
        let url = try #require(try asked.send(.verify).url)
        #expect(try asked.close() == .approved())
        #expect(try asked.close() == .approved())
        asked.sandbox.post(url, "result=pass")
        #expect(try asked.send(.lookUp) == .declined(Decline(reason: .generic)))
        let absent = try Setup(challenged, presence: ConfirmationContext(declinesOnAction: true))
        #expect(try absent.send(.verify) == .declined(.authenticationRequired, "1A"))
    }

    @Test("a setup's events only cause look-ups, and no book has it")
    func noMoney() async throws {
        let (connector, setup) = (StripeConnector(), try Setup(usesPage: true))
        let sandbox = setup.sandbox
        let url = try #require(try setup.send(.prepare).url)
        sandbox.enter("4000000000009987", at: url)
        sandbox.enter(challenged, at: url)
        let notices = try sandbox.told()
        let change = ProcessorNotice(setup.operation(.prepare).reference, .changed)
        #expect(notices == [change, change, change])
        #expect(notices.allSatisfy { $0.ifLost == nil && $0.reference.payment != nil })
        for event in sandbox.events {
            let novel = try #require(JSONValue(parsing: event)).with(["type"], "a.new.type")
            #expect(try sandbox.told(novel.bytes) == [])
        }
        sandbox.pass(days: 2)
        let start = Timestamp(milliseconds: 0)
        let listing = try await connector.listing(of: BookPeriod(start: start)) { sandbox.send($0) }
        #expect(listing?.lines.isEmpty == true)
        #expect(try await connector.batch(after: nil, since: start) { sandbox.send($0) } == nil)
    }

    @Test("the look-up of another setup is unknown")
    func foreign() throws {
        let (own, other) = (try Setup(challenges: true), try Setup())
        _ = try own.send(.verify)
        let connector = StripeConnector()
        let message = try #require(connector.message(for: other.operation(.verify)))
        let body = other.sandbox.send(try #require(WebCall(message)), number: "4242424242424242")
            .body
        let setup = try #require(JSONValue(parsing: body)).with(["id"], "seti_other")
        #expect(setup["status"] == "succeeded")
        let answer = WebAnswer(to: "read_intent", status: 200, body: setup.bytes)
        #expect(connector.read(answer.message, to: own.operation(.lookUp)) == .unknown)
    }
}
