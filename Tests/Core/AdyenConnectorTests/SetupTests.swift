import AdyenConnector
import Connectors
import Payments
import Primitives
import Processors
import Testing
import WebWire

/// Setups on Adyen's page, and their challenges.
struct SetupTests {
    private static let challenged = "4000002500003155"

    @Test("a page outlasts a refusal, and is undecided until its card is listed")
    func page() throws {
        let setup = try Setup()
        let (sandbox, operation) = (setup.sandbox, setup.operation(.prepare))
        let url = try #require(try setup.send(.prepare).action?.url)
        #expect(sandbox.bodies[0]["amount"]["value"] == 0)
        sandbox.post(url, "result=pay&number=4000000000000002")
        #expect(try sandbox.notices() == [ProcessorNotice(operation.reference, .changed)])
        #expect(try setup.send(.lookUp) == .accepted())

        let form = "result=pay&number=4111111145551142&exp_month=7&exp_year=2041"
        #expect(sandbox.post(url, form) == operation.returnURL)
        let notice = try #require(try sandbox.notices().first)
        #expect(notice.reference.payment == operation.reference.payment)
        guard case .approved(let told, 0, _, _) = notice.fact else {
            Issue.record("no approval: \(notice)")
            return
        }
        #expect(told.card?.lastFour == "1142" && told.card?.stored == nil)
        #expect(try setup.send(.resume(result: "")) == .accepted())
        #expect(try sandbox.send(.find(customer: operation.newCustomerName)) == .gone)

        sandbox.pass(seconds: 2)
        let facts = try #require(try setup.send(.lookUp).facts)
        #expect(facts.id == told.id && facts.networkTransactionID == told.networkTransactionID)
        #expect(facts.card?.expiry == CardExpiry(month: 7, year: 2041))
        let saved = try #require(sandbox.savedCards.first)
        #expect(
            facts.card?.stored
                == StoredCardName(customer: operation.newCustomerName, method: saved.id))

        sandbox.pass(seconds: 40 * 86_400)
        #expect(sandbox.order(.settle) == 0)
        #expect(try sandbox.notices() == [])
        #expect(sandbox.story == [.decline, .verification])
    }

    @Test("an account without optional members still gives the stored card")
    func sparse() throws {
        let sandbox = Sandbox()
        sandbox.omitsOptionalMembers = true
        let card = try Setup.card("5555555555554444", at: sandbox)
        #expect(card.brand == .mastercard && card.fingerprint == "" && card.stored != nil)
    }

    @Test("a close expires the page, and cancels nothing", arguments: [false, true])
    func close(isCompleted: Bool) throws {
        let setup = try Setup()
        let url = try #require(try setup.send(.prepare).action?.url)
        if isCompleted { setup.sandbox.post(url, "result=apple_pay") }
        #expect(try setup.send(setup.close) == (isCompleted ? .notFound : .approved()))
        #expect(setup.sandbox.bodies.count == 2)
        setup.sandbox.post(url, "result=pay&number=4242424242424242")
        let reading = try setup.send(.lookUp)
        #expect(
            isCompleted
                ? reading.facts?.card?.wallet == .applePay : reading == .declined(.generic, "17"))
        #expect(setup.sandbox.savedCards.count == (isCompleted ? 1 : 0))
    }

    @Test(
        "a challenge is decided by the browser's result, and by its webhook",
        arguments: ["number", "test card", "token"], [true, false])
    func challenge(source: String, passes: Bool) throws {
        let sandbox = Sandbox()
        sandbox.account.takesCardNumbers = source == "number"
        let setup =
            source == "token"
            ? try Setup(stored: Setup.card(Self.challenged, at: sandbox), at: sandbox)
            : try Setup(Self.challenged, at: sandbox)
        let challenge = try setup.send(.verify)
        for kind in [.lookUp, setup.close] {
            #expect(AdyenConnector().message(for: setup.operation(kind)) == nil)
        }
        let result = try sandbox.answer(challenge, passes ? "pass" : "fail")
        let reading = try setup.send(result)
        let facts = try sandbox.notices().map(\.fact)
        guard passes else {
            #expect(reading == .declined(.authenticationRequired, "1A"))
            #expect(
                facts == [.declined(Decline(reason: .authenticationRequired, responseCode: "05"))])
            return
        }
        guard case .approved(let told, 0, _, _)? = facts.first else {
            Issue.record("no approval: \(facts)")
            return
        }
        #expect(reading.facts == told && told.networkTransactionID != nil)
        #expect(try Setup(Self.challenged, at: sandbox).send(result) == .unknown)
    }

    @Test("a challenge that is asked for is shown, or nothing is sent")
    func askedChallenge() throws {
        let number = "4242424242424242"
        #expect(try Setup(number).send(.verify).facts != nil)
        #expect(try Setup(number, asksForChallenge: true).send(.verify).action != nil)
        let absent = try Setup(number, presence: ConfirmationContext(), asksForChallenge: true)
        #expect(AdyenConnector().message(for: absent.operation(.verify)) == nil)
    }
}
