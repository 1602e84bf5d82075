import Connectors
import Payments
import Primitives
import Testing

/// The card that a payer enters on a processor's page, and later payments with it.
@Suite struct PageCardTests {
    private static let request = AcquirerRequest.authorization(attempt: 0)
    private static let customer = CustomerID(stem: IdentifierStem("0a1cccccccccccccc")!)
    private static let name = StoredCardName(customer: "shopper", method: "token")!
    private static let reference = CardReference(
        link: "east", payee: .gateway, name: name, origin: .saved)
    /// As a notification tells it.
    private static let told = ProcessorCard(
        brand: .visa, lastFour: "4242", expiry: CardExpiry(month: 3, year: 2030)!, funding: .debit,
        wallet: .applePay)!
    /// As a look-up tells it.
    private static let found = ProcessorCard(
        brand: .visa, lastFour: "4242", expiry: told.expiry, fingerprint: "print", stored: name)!

    /// A payment whose payer is on the page, with its stored events.
    private struct Page {
        var walk = Walk()
        var recorded: RecordedPayment
        var payment: Payment { walk.payment }
        var attempt: Attempt { payment.attempts[0] }
        var card: CardFacts? { attempt.method.instrument.card }

        init(saves: Bool = true, hasCustomer: Bool = true, version: ClusterVersion = .newest) {
            var details = TermsDetails(futureUsage: saves ? .offSession : nil)
            details.customer = hasCustomer ? customer : nil
            let terms = PaymentTerms(
                amount: Money(minorUnits: 1000, currency: Fixture.usd), capture: .manual,
                description: nil, receiptEmail: nil, statementDescriptor: nil,
                statementDescriptorSuffix: nil, metadata: [], holdOptions: .none, details: details)
            let method = PaymentMethodSnapshot(
                id: Fixture.visa.id, instrument: .processorPage, billing: BillingDetails())
            let creation = PaymentCreated(
                id: Fixture.payment, merchant: Fixture.merchant, isLive: false, at: Fixture.start,
                terms: terms, clientSecret: "secret", method: method)
            recorded = RecordedPayment(
                first: .created(creation), at: Fixture.start, keepsHistory: true)!
            (walk.payment, walk.arrangement) = (Payment(creation), Arrangement())
            walk.clusterVersion = version
            let action = CustomerAction(url: "https://processor.example/page")
            run(.confirm(method: nil))
            run(.processor(.identified(attempt: 0, ProcessorFacts(id: "page")!)))
            run(.processor(.accepted(attempt: 0, action, seconds: 3600)))
        }

        mutating func run(_ command: PaymentCommand?) {
            guard let command else { return }
            let decision = payment.decide(command, in: walk.context, traces: &walk.traces)
            for event in (try? decision.get()) ?? [] {
                walk.payment.mustEvolve(event)
                try! recorded.evolve(event, at: Fixture.start, keepsHistory: true)
            }
        }

        func approval(_ card: ProcessorCard?, id: String = "hold", amount: Int64 = 1000)
            -> ProcessorNotice
        {
            var facts = ProcessorFacts(id: id)!
            facts.card = card
            return ProcessorNotice(
                ProcessorReference(attempt.trace, of: attempt.trace, stem: payment.id.stem),
                .approved(facts, amount: amount, currency: "usd", .init()))
        }

        mutating func hear(_ card: ProcessorCard?, id: String = "hold", amount: Int64 = 1000) {
            let input = approval(card, id: id, amount: amount).input(for: attempt, of: payment)
            run(input.first)
            run(input.command)
        }
    }

    @Test("approvals with more or less of the card end alike, in any order and twice")
    func orders() throws {
        let cards = [nil, Self.told, Self.found]
        for number in 0..<81 {
            let order = [1, 3, 9, 27].map { cards[number / $0 % 3] }
            var page = Page()
            for card in order {
                page.hear(card)
                #expect(page.attempt.seeksCard == (page.card?.custody.reference == nil))
                #expect(page.payment.needsLeader == page.attempt.seeksCard)
                #expect(try Payment(encoded: page.payment.encoded) == page.payment)
            }
            #expect(page.payment.status == .requiresCapture(attempt: 0))
            #expect(page.payment.effects.isEmpty && page.payment.method == page.attempt.method)
            let custody: CardCustody? =
                order.contains(Self.found)
                ? .processor(Self.reference) : order.contains(Self.told) ? .unsaved : nil
            #expect(page.card?.custody == custody)

            // The stored row has the events alone, so decoding applies the erased ones.
            let erased = try RecordedPayment(encoded: page.recorded.erased.encoded)
            #expect(erased.payment == page.payment.erased)
            let text = String(decoding: erased.encoded, as: UTF8.self)
            #expect(!["shopper", "token", "print"].contains { text.contains($0) })
        }
    }

    @Test("a card that is found late keeps the facts that only its notification had")
    func completion() {
        var page = Page()
        page.hear(Self.told)
        page.hear(Self.found)
        #expect(page.card?.wallet == .applePay && page.card?.funding == .debit)
        #expect(page.card?.fingerprint == "print" && page.attempt.shownKind == .card)
        #expect(page.attempt.processor?.card == nil)
    }

    @Test("without setup_future_usage the card is shown, and neither kept nor sought")
    func unsaved() {
        var page = Page(saves: false)
        page.hear(Self.found)
        #expect(page.card?.custody == .unsaved && page.card?.lastFour == "4242")
        #expect(page.attempt.shownKind == .processorPage && !page.payment.hasUnfinishedWork)
        #expect(page.payment.owner(ofCardIn: page.attempt, hasCustomer: true) == .detached)
    }

    @Test("a saved card is the customer's, or free to attach, or removed with its customer")
    func owners() {
        var (own, guest) = (Page(), Page(hasCustomer: false))
        own.hear(Self.found)
        guest.hear(Self.found)
        let owners = [(own, true), (own, false), (guest, false)].map {
            $0.payment.owner(ofCardIn: $0.attempt, hasCustomer: $1)
        }
        #expect(owners == [.customer(Self.customer), .detached, .none])
    }

    @Test("a late payer's card is known, so that it can be removed, and is never charged")
    func latePayer() {
        var (late, mismatched) = (Page(), Page())
        late.run(.cancel(reason: nil))
        late.hear(Self.found)
        mismatched.hear(Self.found, amount: 999)
        mismatched.run(.effectAcknowledged(number: 0))
        for page in [late, mismatched] {
            #expect(page.card?.custody == .processor(Self.reference) && page.attempt.hold == nil)
            #expect(page.payment.owner(ofCardIn: page.attempt, hasCustomer: true) == .detached)
        }
        #expect(mismatched.payment.statusName == .requiresPaymentMethod)
        #expect(mismatched.payment.fallbackCause == nil && mismatched.payment.method == nil)
    }

    @Test(
        "a closed page is asked for a card, as its approval may be lost", arguments: [true, false])
    func lostApproval(isProven: Bool) {
        var (page, unsaved, old) = (Page(), Page(saves: false), Page(version: .twentyFirst))
        let end: PaymentCommand =
            isProven
            ? .effectAcknowledged(number: 0) : .effectRefused(number: 0, responseCode: "25")
        for command in [.cancel(reason: nil), end, end] {
            page.run(command)
            unsaved.run(command)
            old.run(command)
        }
        #expect(page.attempt.seeksCard && page.payment.needsLeader)
        #expect(!unsaved.payment.hasUnfinishedWork && !old.payment.hasUnfinishedWork)
        var facts = ProcessorFacts(id: "page")!
        facts.card = Self.found
        page.run(.processor(.identified(attempt: 0, facts)))
        #expect(page.card?.custody == .processor(Self.reference) && !page.attempt.seeksCard)
        #expect(page.payment.owner(ofCardIn: page.attempt, hasCustomer: true) == .detached)
    }

    @Test("a page that was given up and then captured at the processor keeps no card")
    func overtaken() {
        var page = Page()
        page.hear(nil, amount: 999)
        page.run(.processor(.unordered(.capture(amount: 1000, sequence: 99))))
        page.hear(Self.found)
        #expect(page.attempt.hold != nil && page.card?.custody == .processor(Self.reference))
        #expect(page.payment.owner(ofCardIn: page.attempt, hasCustomer: true) == .detached)
    }

    @Test("a second hold of the page, or news after the search, brings no card")
    func strangers() {
        var page = Page()
        page.hear(Self.told)
        page.hear(Self.found, id: "stray")
        #expect(page.card?.custody == .unsaved && page.attempt.seeksCard)
        page.run(.processor(.cardSearchEnded(attempt: 0)))
        page.hear(Self.found)
        #expect(page.card?.custody == .unsaved && !page.payment.hasUnfinishedWork)
    }

    @Test("older nodes get neither a notice nor an event with a card") func olderVersion() {
        var (old, plain) = (Page(saves: false, version: .twentyFirst), Page(saves: false))
        #expect(old.approval(Self.found).known(in: .twentyFirst) == old.approval(nil))
        #expect(old.approval(Self.found).known(in: .twentySecond) == old.approval(Self.found))
        old.hear(Self.found)
        plain.hear(nil)
        #expect(old.recorded.encoded == plain.recorded.encoded)
    }

    @Test(
        "a card by reference needs no number at its own link and account", arguments: [true, false])
    func numbers(isOwnLink: Bool) {
        for payee in Payee.allCases {
            var card = Self.found.facts(at: "east", payee: .gateway)
            card.custody = .both(Self.reference)
            var walk = Walk(
                method: PaymentMethodSnapshot(
                    id: Fixture.visa.id, instrument: .card(card), billing: BillingDetails()))
            (walk.link, walk.arrangement) = (isOwnLink ? "east" : "west", Arrangement(payee: payee))
            walk.run(.confirm(method: nil))
            let isKept = isOwnLink && payee == .gateway
            #expect(walk.payment.attempts[0].start.needsNoNumber == isKept)
            let sent = LinkOperation(Self.request, of: walk.payment)?.storedCard
            #expect(sent == (isKept ? Self.name : nil))
            walk.run(.answered(Self.request, .declined(.cardRemoved)))
            #expect(walk.payment.fallbackCause == nil)
        }
    }

    @Test("the bytes of version 22 are pinned") func bytes() throws {
        let card = Self.found.completed(by: Self.told.facts(at: "east", payee: .gateway))
        let events: [ProcessorEvent] = [
            .cardEntered(attempt: 1, card.facts(at: "east", payee: .merchant)),
            .cardSought(attempt: 1, isSought: true),
        ]
        let pinned = [
            "280101043432343203ee0f22057072696e7400" + "010465617374010773686f70706572"
                + "05746f6b656e000100", "290101",
        ]
        #expect(events.map { hex($0.encoded) } == pinned)
        #expect(try events.map { try ProcessorEvent(encoded: $0.encoded) } == events)
        let input = ProcessorInput.cardSearchEnded(attempt: 1)
        #expect(hex(input.encoded) == "2801")
        #expect(try ProcessorInput(encoded: input.encoded) == input)
    }
}
