import Connectors
import Payments
import Primitives
import Records
import Testing

@Suite("A setup intent at a processor")
struct ProcessorSetupTests {
    private static let redirect = Redirect(
        origin: "https://pay.example", returnURL: "https://shop.example/ada")
    private static let present = ConfirmationContext(redirect: redirect)
    private static let page = PaymentMethodSnapshot(
        id: Fixture.visa.id, instrument: .processorPage, billing: BillingDetails())
    private static let action = CustomerAction(url: "https://processor.example/page")
    private static let soft = Decline(reason: .authenticationRequired, responseCode: "1A")

    private static func card(stored: Bool = true) -> CardFacts {
        ProcessorCard(
            brand: .visa, lastFour: "4242", expiry: CardExpiry(month: 12, year: 2034)!,
            stored: stored ? StoredCardName(customer: "cus_1", method: "pm_1") : nil)!
            .facts(at: "east", payee: .gateway)
    }

    private struct Run {
        var intent = SetupIntent(
            SetupCreated(
                id: SetupIntentID(stem: Fixture.stem), merchant: Fixture.merchant, isLive: true,
                at: Fixture.start, isForOffSession: true, description: nil, metadata: [],
                clientSecret: "secret", method: nil))
        var traces = TraceAllocator(shard: 7, next: 0)
        var now = Fixture.start
        var isAtProcessor = true

        @discardableResult
        mutating func callAsFunction(_ command: SetupCommand) throws -> [SetupEvent] {
            var context = DecisionContext(now: now, link: "east", fees: Fixture.fees)
            context.arrangement = isAtProcessor ? Arrangement() : nil
            context.arrangement?.naming = .payment(nil)
            let events = try intent.decide(command, in: context, traces: &traces).get()
            for event in events { try intent.evolve(event) }
            #expect(try SetupIntent(encoded: intent.encoded) == intent)
            return events
        }

        mutating func pass(minutes: Int64) { now = now.advanced(byMilliseconds: minutes * 60_000) }
    }

    private func waiting(_ method: PaymentMethodSnapshot) throws -> Run {
        var run = Run()
        try run(.confirm(method: method, Self.present, authenticates: true))
        try run(.accepted(number: 0, ProcessorFacts(id: "cs_1"), Self.action, seconds: 3600))
        return run
    }

    @Test("on a page succeeds once, and only with a card that the processor keeps")
    func page() throws {
        var run = try waiting(Self.page)
        #expect(run.intent.status.name == .requiresAction && run.intent.header.isOpen)
        #expect(CheckoutProgress(run.intent) == .atProcessor(attempt: 0, clientSecret: "secret"))
        for card in [nil, Self.card(stored: false)] {
            #expect(try run(.verified(number: 0, networkTransactionID: nil, card: card)) == [])
        }
        let verified = SetupCommand.verified(
            number: 0, networkTransactionID: nil, card: Self.card())
        try run(verified)
        #expect(run.intent.method?.id == Self.page.id)
        #expect(run.intent.method?.instrument == .card(Self.card()))
        #expect(try run(verified) == [] && run(.expire) == [])
        #expect(run.intent.header.due == nil && run.intent.redirect == Self.redirect)
    }

    @Test("names itself in its reference and its way back")
    func operation() throws {
        let intent = try waiting(Self.page).intent
        let operation = LinkOperation(.lookUp, try #require(intent.undecided), of: intent)
        #expect(operation.reference.payment?.stem == Fixture.stem && operation.isSetup)
        #expect(operation.processor?.id == "cs_1")
        #expect(operation.returnURL?.hasSuffix("/\(intent.facts.id)_secret_secret") == true)
    }

    @Test("takes notices only of its own link, account and reference")
    func notices() throws {
        let intent = try waiting(Fixture.visa).intent
        let verification = try #require(intent.undecided)
        let own = LinkOperation(.lookUp, verification, of: intent).reference
        func isTaken(_ reference: ProcessorReference, _ link: String, _ account: MerchantID?)
            -> Bool
        {
            ProcessorNotice(reference, .changed)
                .isAbout(verification, of: intent, link: link, account: account)
        }
        #expect(isTaken(own, "east", nil))
        #expect(!isTaken(own, "west", nil) && !isTaken(own, "east", Fixture.merchant))
        let ofAnother = try #require(ProcessorReference("\(own.description.dropLast())x"))
        #expect(!isTaken(ofAnother, "east", nil))
    }

    @Test("keeps a card's own facts after a challenge")
    func challenge() throws {
        var run = try waiting(Fixture.mastercard)
        #expect(run.intent.undecided?.arrangement?.asksForChallenge == true)
        try run(.verified(number: 0, networkTransactionID: "77", card: Self.card()))
        #expect(
            run.intent.status
                == .succeeded(Fixture.mastercard, networkTransactionID: "77", at: Fixture.start))
    }

    @Test(
        "that has ended takes no late approval, and is closed at once",
        arguments: [.expire, .cancel(reason: nil), SetupCommand.authenticated(challenge: 0, nil)])
    func ended(by command: SetupCommand) throws {
        var run = try waiting(Self.page)
        run.pass(minutes: 59)
        #expect(try run(.expire) == [])
        run.pass(minutes: 1)
        try run(command)
        #expect(run.intent.closing.map { $0.verification.processor?.id } == ["cs_1"])
        #expect(run.intent.header.due == run.now && !run.intent.header.isOpen)
        #expect(try run(.verified(number: 0, networkTransactionID: nil, card: Self.card())) == [])
    }

    @Test("ignores an earlier page while the next one waits")
    func nextPage() throws {
        var run = try waiting(Self.page)
        try run(.authenticated(challenge: 0, nil))
        try run(.confirm(method: Self.page, Self.present, authenticates: false))
        try run(.accepted(number: 1, nil, Self.action, seconds: 60))
        #expect(try run(.verified(number: 0, networkTransactionID: nil, card: Self.card())) == [])
        #expect(try run(.declined(number: 0, Fixture.decline)) == [])
        #expect(throws: Refusal.noSuchChallenge) { try run(.authenticated(challenge: 0, nil)) }
        // Only the processor can say that its challenge was passed.
        #expect(throws: Refusal.noSuchChallenge) {
            try run(.authenticated(challenge: 1, Fixture.authentication))
        }
    }

    @Test(
        "checks a page that was given up a bounded number of times",
        arguments: [(ClosingVerification.Finding.card, 1), (.closed, 2), (.open, 5)])
    func checks(finding: ClosingVerification.Finding, count: Int) throws {
        var run = try waiting(Self.page)
        try run(.cancel(reason: nil))
        var made = 0
        while let due = run.intent.header.due, made < 10 {
            run.now = due
            try run(.checked(number: 0, finding))
            made += 1
        }
        #expect(made == count && run.intent.status.name == .canceled)
    }

    @Test("asks for one challenge after a soft decline", arguments: [true, false])
    func softDecline(wasAtProcessor: Bool) throws {
        var run = Run(isAtProcessor: wasAtProcessor)
        try run(.confirm(method: Fixture.visa, Self.present, authenticates: false))
        run.isAtProcessor = true
        try run(.declined(number: 0, Self.soft))
        #expect(run.intent.undecided?.arrangement?.asksForChallenge == true)
        try run(.declined(number: 1, Self.soft))
        #expect(run.intent.status == .requiresPaymentMethod(lastFailure: .declined(Self.soft)))
    }

    @Test("in live mode never gets the test issuers' page")
    func host() throws {
        var run = Run(isAtProcessor: false)
        for method in [Fixture.visa, Self.page] {
            #expect(throws: Refusal.noLinkAvailable) {
                try run(.confirm(method: method, Self.present, authenticates: true))
            }
        }
        try run(.confirm(method: Fixture.visa, Self.present, authenticates: false))
        try run(.declined(number: 0, Self.soft))
        #expect(run.intent.status == .requiresPaymentMethod(lastFailure: .declined(Self.soft)))
    }

    @Test("gives up a challenge for a cardholder who is absent")
    func absent() throws {
        var run = Run()
        let absent = ConfirmationContext(isOffSession: true)
        try run(.confirm(method: Fixture.visa, absent, authenticates: false))
        try run(.accepted(number: 0, nil, Self.action, seconds: 60))
        #expect(run.intent.status == .requiresPaymentMethod(lastFailure: .authentication))
    }

    @Test("loses the shop's address when it is erased")
    func erased() throws {
        var run = try waiting(Self.page)
        try run(.cancel(reason: nil))
        let erased = run.intent.erased
        #expect(erased.redirect?.returnURL == nil)
        #expect(erased.closing.map { $0.verification.presence.redirect?.returnURL } == [nil])
    }

    @Test("has the released bytes until it uses a processor's step")
    func releasedBytes() throws {
        var run = Run(isAtProcessor: false)
        try run(.confirm(method: Fixture.visa, Self.present, authenticates: false))
        let (intent, begun) = (run.intent, try #require(run.intent.undecided))
        var writer = ByteWriter()
        writer.fields(intent.facts, intent.version, intent.revision, 5)
        writer.fields(begun.number, begun.trace, begun.method, begun.presence)
        writer.fields(begun.at, intent.method, intent.verificationCount)
        #expect(intent.encoded == writer.bytes)

        var update = SetupUpdate()
        let plain = update.encoded
        update.challengeRequest = .challenge
        #expect(update.encoded == [122, 1] + plain)
        #expect(try SetupUpdate(encoded: update.encoded) == update)
    }
}
