import Connectors
import Payments
import Primitives
import Processors
import Testing

/// A setup intent's verification at the processor, whose messages the test sends.
final class Setup {
    let sandbox: Sandbox
    private let intent: SetupIntent
    private var verification: Verification
    private let number: String

    /// - Parameter number: nil for Adyen's page, or for the stored card.
    init(
        _ number: String? = nil, stored: ProcessorCard? = nil, at sandbox: Sandbox = Sandbox(),
        presence: ConfirmationContext = Purchase.present, asksForChallenge: Bool = false
    ) throws {
        self.sandbox = sandbox
        self.number = number ?? ""
        let method = try Purchase.method(number, stored: stored)
        let usesPage = number == nil && stored == nil
        var arrangement = Arrangement(
            prepares: usesPage, usesPage: usesPage, asksForChallenge: asksForChallenge)
        arrangement.naming = .payment(nil)
        intent = SetupIntent(
            SetupCreated(
                id: SetupIntentID(stem: try #require(IdentifierStem("0001Setup12345678"))),
                merchant: Purchase.merchant, isLive: sandbox.account.isLive, at: sandbox.now,
                isForOffSession: true, description: nil, metadata: [], clientSecret: "secret",
                method: method))
        let trace = AcquirerTrace(
            link: "adyen", shard: 3, sequence: 900 + UInt64(sandbox.bodies.count),
            transmittedAt: sandbox.now)
        verification = Verification(
            number: 0, trace: trace, method: method, presence: presence, at: sandbox.now,
            arrangement: arrangement)
    }

    func operation(_ kind: LinkOperation.Kind) -> LinkOperation {
        var operation = LinkOperation(kind, verification, of: intent)
        operation.mayCarryNumber = sandbox.account.takesCardNumbers
        return operation
    }

    var close: LinkOperation.Kind { .reverse(verification.trace) }

    @discardableResult
    func send(_ kind: LinkOperation.Kind) throws -> Reading {
        let reading = try sandbox.send(operation(kind), number: number)
        if case .accepted(let facts?, _) = reading { verification.processor = facts }
        return reading
    }

    /// Saves a card on Adyen's page, and passes its challenge.
    static func card(_ number: String, at sandbox: Sandbox) throws -> ProcessorCard {
        let setup = try Setup(at: sandbox)
        let page = try #require(try setup.send(.prepare).action?.url)
        if let next = sandbox.post(page, "result=pay&number=\(number)"), next.contains("threeDS") {
            sandbox.post(next, "result=pass")
        }
        try sandbox.notices()
        return try #require(try setup.send(.lookUp).facts?.card)
    }
}

extension Sandbox {
    /// Answers a challenge, and returns the result that the browser brings back.
    func answer(_ challenge: Reading, _ result: String) throws -> LinkOperation.Kind {
        let url = try #require(challenge.action?.url)
        let back = try #require(post(url, "result=\(result)"))
        return .resume(result: String(back.drop { $0 != "?" }.dropFirst()))
    }
}
