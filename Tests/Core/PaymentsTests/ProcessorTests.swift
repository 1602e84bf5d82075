import Connectors
import Payments
import Primitives
import Testing

/// Attempts at processors over HTTPS.
@Suite struct ProcessorTests {
    private static let request = AcquirerRequest.authorization(attempt: 0)
    private static let facts = ProcessorFacts(id: "pi_1", networkTransactionID: "N1")!
    private static let action = CustomerAction(url: "https://issuer.example/a", form: "MD=1")!

    /// A payment, and the types of the events that its merchant was told of.
    private struct Told {
        var walk: Walk
        var types: [EventType] = []
        var payment: Payment { walk.payment }

        init(_ capture: CaptureMethod, prepares: Bool = false, authenticates: Bool = false) {
            walk = Walk(capture)
            run(
                .confirm(method: nil, ConfirmationContext(), authenticates: authenticates), prepares
            )
        }

        mutating func run(_ command: PaymentCommand?, _ prepares: Bool = false) {
            guard let command else { return }
            var context = walk.context
            context.arrangement = Arrangement(prepares: prepares)
            context.linkChallenges = true
            let before = payment
            let events =
                (try? before.decide(command, in: context, traces: &walk.traces).get()) ?? []
            for (place, event) in events.enumerated() {
                let status = payment.status
                walk.payment.mustEvolve(event)
                types += payment.announcements(
                    of: event, before: status, next: events.dropFirst(place + 1).first
                ).map(\.type)
            }
        }

        mutating func hear(_ fact: ProcessorNotice.Fact, of trace: AcquirerTrace? = nil) {
            let attempt = payment.attempts[0]
            let reference = ProcessorReference(
                trace ?? attempt.trace, of: attempt.trace, stem: payment.id.stem)
            let input = ProcessorNotice(reference, fact).input(for: attempt, of: payment)
            run(input.first)
            run(input.command)
        }
    }

    private static func approval(_ amount: Int64 = 1000, _ currency: String = "usd")
        -> ProcessorNotice.Fact
    { .approved(facts, amount: amount, currency: currency, .init()) }

    @Test(
        "no order of answers, notices and losses charges twice or leaves a hold", .tags(.long),
        arguments: [true, false], [CaptureMethod.automatic, .manual])
    func explored(prepares: Bool, capture: CaptureMethod) {
        var explorer = ProcessorExplorer(prepares: prepares, capture: capture)
        explorer.explore()
        print("processors: \(explorer.stateCount) states")
        #expect(explorer.violations == [])
        #expect(
            explorer.witnesses.isSuperset(of: [
                "a notice before the answer", "a fallback after a close",
            ]))
        #expect(prepares || explorer.witnesses.contains("a late hold is closed"))
    }

    @Test("an approval that crosses a proven close still allows a retry", arguments: [true, false])
    func crossedClose(isProven: Bool) {
        var told = Told(.automatic)
        told.run(.unanswered(Self.request, .connectionLost))
        told.hear(Self.approval())
        #expect(told.payment.effects.count == 2)
        told.hear(isProven ? .done : .refused(code: "05"))
        told.hear(.refused(code: "05"), of: told.payment.effects.last?.trace)
        #expect(!told.payment.hasUnfinishedWork)
        #expect(told.payment.fallbackCause == (isProven ? .reversed : nil))
    }

    @Test("a sale is a hold and a capture, and is told as a sale")
    func sale() {
        var told = Told(.automatic)
        #expect(told.payment.attempts[0].capture == .manual)
        told.hear(Self.approval())
        #expect(told.walk.effectKinds == [.capture(attempt: 0, number: 0, amount: 1000)])
        #expect(told.payment.attempts[0].processor == Self.facts)
        #expect(told.types == [.chargeSucceeded, .paymentSucceeded])
    }

    @Test("the pause of a refused refund is stored, and that of a capture is not")
    func pausedRefund() throws {
        var told = Told(.automatic)
        told.hear(Self.approval())
        told.run(.refund(amount: 400, reason: nil, metadata: []))
        let (since, types) = (told.payment.refunds[0].created, told.types)
        for number in 0...2 { told.run(.processor(.onlyRefused(effect: number, since: since))) }
        #expect(told.payment.effects.map(\.refusedSince) == [nil, nil])
        #expect(told.types == types)
        told.run(.effectAcknowledged(number: 0))
        for time in [since, nil] {
            let input = ProcessorInput.onlyRefused(effect: 1, since: time)
            let event = ProcessorEvent.onlyRefused(effect: 1, since: time, at: since)
            told.run(.processor(input))
            let effect = told.payment.effects[1]
            #expect(effect.refusedSince == time && effect.state == .open)
            #expect(try Effect(encoded: effect.encoded) == effect)
            #expect(try ProcessorInput(encoded: input.encoded) == input)
            #expect(try ProcessorEvent(encoded: event.encoded) == event)
        }
    }

    @Test(
        "a refusal stays with its attempt, and only a temporary one asks for a retry",
        arguments: ProcessorRefusal.Cause.allCases)
    func refused(cause: ProcessorRefusal.Cause) throws {
        var told = Told(.automatic)
        let refusal = ProcessorRefusal(status: 400, code: "905_1", parameter: "a[b]", cause: cause)
        let sequence = told.payment.attempts[0].trace.sequence
        let input = ProcessorInput.refused(sequence: sequence, refusal)
        #expect(try ProcessorInput(encoded: input.encoded) == input)
        told.run(.processor(.refused(sequence: sequence + 1, refusal)))
        #expect(told.payment.attempts[0].refusal == nil)
        told.run(.processor(input))
        told.run(.notSent(Self.request))
        let attempt = told.payment.attempts[0]
        #expect(try Attempt(encoded: attempt.encoded) == attempt)
        #expect(attempt.refusal == refusal && told.payment.fallbackCause == .notSent)
        #expect(attempt.failure?.reason.message.contains("Try again") == (cause == .temporary))
        for effect in [nil, 3] as [Int?] {
            let event = ProcessorEvent.refused(
                attempt: 1, effect: effect, refusal, at: attempt.created)
            #expect(try ProcessorEvent(encoded: event.encoded) == event)
        }
    }

    @Test(
        "a refusal keeps no text that could be a card number or a message",
        arguments: [
            "4242424242424242", "card[4242-4242-4242-4242]", "Invalid API Key: sk_test_x", "a\nb",
            "", String(repeating: "a", count: 101),
        ])
    func refusalTokens(text: String) {
        let refusal = ProcessorRefusal(status: 400, code: text, parameter: text, cause: .account)
        #expect(refusal.text == "http_400")
    }

    @Test("a lost preparation has nothing to close")
    func lostPreparation() {
        var told = Told(.automatic, prepares: true)
        told.run(.unanswered(Self.request, .timedOut))
        #expect(told.walk.attemptStates == [.notSent])
        #expect(told.payment.fallbackCause == .notSent)
    }

    @Test(
        "a notice of another amount or currency closes the attempt",
        arguments: [(999, "usd"), (1000, "eur")] as [(Int64, String)])
    func mismatch(amount: Int64, currency: String) {
        var told = Told(.automatic)
        told.hear(Self.approval(amount, currency))
        #expect(told.walk.attemptStates == [.reversing(.mismatchedAnswer)])
    }

    @Test("a challenge is the processor's, and is closed at its deadline")
    func challenge() {
        var told = Told(.automatic, authenticates: true)
        #expect(told.payment.attempts[0].arrangement?.asksForChallenge == true)
        told.run(.processor(.accepted(attempt: 0, Self.action, seconds: 60)))
        told.run(.expire)
        #expect(told.payment.statusName == .requiresAction)
        told.walk.now = told.walk.now.advanced(byMilliseconds: 60_000)
        told.run(.expire)
        #expect(told.payment.statusName == .processing)
        told.hear(.done, of: told.payment.effects[0].trace)
        #expect(
            told.payment.status
                == .requiresPaymentMethod(lastFailure: .authentication(Fixture.visa)))
        #expect(told.types == [.paymentRequiresAction, .paymentProcessing, .paymentFailed])
    }

    @Test("the refusal of a close counts also before the answer that it was received")
    func earlyRefusal() {
        var told = Told(.automatic)
        told.run(.unanswered(Self.request, .timedOut))
        told.hear(.refused(code: ""))
        #expect(told.walk.attemptStates == [.reversed(.timedOut)])
    }

    @Test("the refusal of an earlier close does not end one that is not sent")
    func staleRefusal() {
        var told = Told(.automatic)
        told.run(.unanswered(Self.request, .timedOut))
        told.run(.processor(.effectAccepted(number: 0)))
        told.hear(.refused(code: ""))
        #expect(told.payment.fallbackCause == nil)
        told.hear(Self.approval())
        told.hear(.refused(code: ""))
        #expect(told.walk.openEffects == [1])
    }

    @Test("a pending refund ends by its notices, in either order", arguments: [true, false])
    func refund(isInOrder: Bool) {
        var told = Told(.automatic)
        told.hear(Self.approval())
        told.run(.effectAcknowledged(number: 0))
        told.run(.refund(amount: 100, reason: nil, metadata: []))
        let effect = told.payment.effects[1]
        told.run(Reading.accepted().command(for: effect))
        let facts: [ProcessorNotice.Fact] = [.done, .returned(code: "")]
        for fact in isInOrder ? facts : facts.reversed() { told.hear(fact, of: effect.trace) }
        #expect(told.payment.amountRefunded == 0)
    }

    @Test("references and keys differ by message, and a reference names its shard")
    func names() throws {
        var told = Told(.automatic)
        let hold = try #require(LinkOperation(Self.request, of: told.payment))
        told.hear(Self.approval())
        let capture = try #require(
            LinkOperation(told.payment.effects[0], of: told.payment, isRepeat: false))
        #expect("\(capture.reference)" == "007000000000000000001bcdef")
        #expect(ProcessorReference("\(capture.reference)")?.shard == 7)
        #expect(capture.attemptReference == hold.reference)
        let keys = [hold.idempotencyKey(), hold.idempotencyKey(step: 1), capture.idempotencyKey()]
        #expect(Set(keys).count == 3)
        #expect(keys.allSatisfy { $0.split(separator: "-").map(\.count) == [8, 4, 4, 4, 12] })
    }

    @Test(
        "a browser is sent only to an address of the web",
        arguments: [
            "javascript:alert(1)", "https://a.example/\r\nSet-Cookie: a", "//a.example", "",
        ])
    func address(url: String) {
        #expect(CustomerAction(url: url) == nil)
    }
}
