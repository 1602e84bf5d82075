import Connectors
import Payments
import Primitives
import Processors
import StripeConnector
import Testing
import WebWire

/// The verification of a setup intent, whose messages the test sends.
final class Setup {
    let sandbox: Sandbox
    private var verification: Verification
    private let intent: SetupIntent
    private let number: String

    /// - Parameter method: in place of the number's.
    init(
        _ number: String = "4242424242424242", method: PaymentMethodSnapshot? = nil,
        at sandbox: Sandbox = Sandbox(), presence: ConfirmationContext = Purchase.present,
        usesPage: Bool = false, challenges: Bool = false
    ) throws {
        self.sandbox = sandbox
        self.number = number
        var arrangement = Arrangement(
            prepares: usesPage, usesPage: usesPage, asksForChallenge: challenges)
        arrangement.naming = StripeConnector().abilities.naming
        verification = Verification(
            number: 0, trace: try Purchase(at: sandbox).payment.attempts[0].trace,
            method: try method ?? Purchase.method(number), presence: presence, at: sandbox.now,
            arrangement: arrangement)
        intent = SetupIntent(
            SetupCreated(
                id: SetupIntentID(stem: try #require(IdentifierStem("0001Setup12345678"))),
                merchant: Purchase.merchant, isLive: sandbox.account.isLive, at: sandbox.now,
                isForOffSession: true, description: nil, metadata: [], clientSecret: "secret",
                method: nil))
    }

    func operation(_ kind: LinkOperation.Kind) -> LinkOperation {
        var operation = LinkOperation(kind, verification, of: intent)
        operation.mayCarryNumber = sandbox.account.takesCardNumbers
        return operation
    }

    func send(_ kind: LinkOperation.Kind) throws -> Reading {
        let reading = try sandbox.send(operation(kind), number: number)
        if case .accepted(let facts?, _) = reading { verification.processor = facts }
        return reading
    }

    func close() throws -> Reading { try send(.reverse(verification.trace)) }
}

extension Sandbox {
    static func entry(_ number: String) -> String { "number=\(number)&exp_month=1&exp_year=40" }

    /// Enters a card on a page, and passes the challenge that may follow.
    func enter(_ number: String, at url: String) {
        let next = post(url, Self.entry(number))
        if let next, next.contains("/3ds/") { post(next, "result=pass") }
    }

    /// Saves a card on a setup's page, and returns its payment method.
    func save(_ number: String = "4242424242424242") throws -> PaymentMethodSnapshot {
        let setup = try Setup(at: self, usesPage: true)
        enter(number, at: try #require(try setup.send(.prepare).url))
        return try .keeping(try #require(try setup.send(.lookUp).card))
    }

    func send(_ kind: StoredCardOrder.Kind) throws -> StoredCardReading {
        let order = StoredCardOrder(kind, account: nil)
        let calls = try #require(StripeConnector().storedCards)
        return calls.read(send(try #require(calls.call(for: order))), to: order)
    }
}

extension PaymentMethodSnapshot {
    static func keeping(_ card: ProcessorCard) throws -> PaymentMethodSnapshot {
        PaymentMethodSnapshot(
            id: PaymentMethodID(stem: try #require(IdentifierStem("0001Method1234567"))),
            instrument: .card(card.facts(at: "stripe", payee: .gateway)), billing: BillingDetails())
    }

    var stored: StoredCardName {
        get throws { try #require(instrument.card?.custody.reference?.name) }
    }
}

extension Reading {
    var card: ProcessorCard? {
        if case .approved(_, _, let facts) = self { facts?.card } else { nil }
    }
}
