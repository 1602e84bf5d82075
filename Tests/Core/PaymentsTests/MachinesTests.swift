import Payments
import Primitives
import Testing

@Suite("A setup intent")
struct SetupIntentTests {
    private static let created = SetupCreated(
        id: SetupIntentID(stem: Fixture.stem), merchant: Fixture.merchant, isLive: false,
        at: Fixture.start, isForOffSession: true, description: nil, metadata: [],
        clientSecret: "secret", method: Fixture.visa)

    private struct Run {
        var intent = SetupIntent(SetupIntentTests.created)
        var traces = TraceAllocator(shard: 7, next: 0)
        var now = Fixture.start

        @discardableResult
        mutating func callAsFunction(_ command: SetupCommand) throws -> [SetupEvent] {
            let context = DecisionContext(now: now, link: "east", fees: Fixture.fees)
            let events = try intent.decide(command, in: context, traces: &traces).get()
            for event in events { try intent.evolve(event) }
            return events
        }
    }

    private static let confirm = SetupCommand.confirm(
        method: nil, ConfirmationContext(), authenticates: false)

    @Test("goes on at another link if it was not sent, and never at the same")
    func notSent() throws {
        var run = Run()
        try run(Self.confirm)
        try run(.notSent(number: 0, .processingError, tried: ["west"]))
        #expect(run.intent.status.name == .processing && run.intent.verificationCount == 2)
        #expect(try run(.notSent(number: 0, .processingError, tried: ["west"])) == [])
        try run(.notSent(number: 1, .processorRefused, tried: ["west", "east"]))
        let failure = SetupIntent.Failure.declined(Decline(reason: .processorRefused))
        #expect(run.intent.status == .requiresPaymentMethod(lastFailure: failure))
    }

    @Test("is ready once the issuer says that the card is good")
    func verified() throws {
        var run = Run()
        try run(Self.confirm)
        #expect(run.intent.status.name == .processing)
        #expect(try run(.verified(number: 1, networkTransactionID: nil)) == [])
        try run(.verified(number: 0, networkTransactionID: "016150703802094"))
        #expect(run.intent.status.name == .succeeded)
        #expect(run.traces.next == 1)
        #expect(throws: Refusal.self) { try run(Self.confirm) }
        #expect(throws: Refusal.self) { try run(.cancel(reason: nil)) }
    }

    @Test("fails without an answer, and may be tried again")
    func failed() throws {
        var run = Run()
        try run(Self.confirm)
        try run(.failed(number: 0))
        #expect(
            run.intent.status
                == .requiresPaymentMethod(
                    lastFailure: .declined(Decline(reason: .processingError))))
        #expect(throws: Refusal.methodMissing) { try run(Self.confirm) }
        try run(.confirm(method: Fixture.visa, ConfirmationContext(), authenticates: false))
        #expect(run.intent.verificationCount == 2)
    }

    @Test("whose challenge has expired is read as failed, before that is committed")
    func settled() throws {
        var run = Run()
        try run(.confirm(method: nil, ConfirmationContext(), authenticates: true))
        let expires = try #require(run.intent.expires)
        #expect(run.intent.settled(at: expires.advanced(byMilliseconds: -1)) == run.intent)
        let settled = run.intent.settled(at: expires)
        #expect(settled.status == .requiresPaymentMethod(lastFailure: .authentication))
        #expect(settled.expires == nil)
        #expect(settled.revision == run.intent.revision)
    }

    @Test("takes a merchant's changes, but no other card once the issuer was asked")
    func updating() throws {
        var run = Run()
        var update = SetupUpdate()
        update.description = .set("for later")
        let changed = try run.intent.updating(update, method: Fixture.mastercard).get()
        #expect(changed.method == Fixture.mastercard)
        #expect(changed.facts.description == "for later")
        #expect(changed.revision == run.intent.revision + 1)
        try run(Self.confirm)
        #expect(throws: Refusal.self) {
            try run.intent.updating(update, method: Fixture.mastercard).get()
        }
        #expect(try run.intent.updating(update, method: nil).get().status == run.intent.status)
    }

    @Test("asks the cardholder when the issuer does, or the caller")
    func challenge() throws {
        for byCaller in [true, false] {
            var run = Run()
            if byCaller {
                try run(.confirm(method: nil, ConfirmationContext(), authenticates: true))
            } else {
                try run(Self.confirm)
                try run(
                    .declined(
                        number: 0, Decline(reason: .authenticationRequired, responseCode: "1A")))
            }
            guard case .requiresAction(let challenge) = run.intent.status else {
                Issue.record("\(run.intent.status)")
                return
            }
            var late = run
            late.now = challenge.expires
            try late(.expire)
            #expect(
                late.intent.status == .requiresPaymentMethod(lastFailure: .authentication))
            try run(.authenticated(challenge: challenge.number, Fixture.authentication))
            #expect(run.intent.status.name == .processing)
            let canceled = late
            late = canceled
            try late(.cancel(reason: .abandoned))
            #expect(late.intent.status.name == .canceled)
        }
    }
}
