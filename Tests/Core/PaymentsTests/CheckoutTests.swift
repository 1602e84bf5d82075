import Payments
import Primitives
import Records
import Testing

struct CheckoutTests {
    private static let id = SessionID(stem: Fixture.merchant.stem)
    private static let end = Fixture.start.advanced(byMilliseconds: 1_800_000)
    private static let paid = CheckoutProgress.succeeded(.visa, lastFour: "4242", isCaptured: true)
    private static let held = CheckoutProgress.succeeded(.visa, lastFour: "4242", isCaptured: false)
    private static let unpaid: [CheckoutProgress] = [
        .untried, .declined(.lostCard), .notAuthenticated, .challenged(2, clientSecret: "s"),
        .atProcessor(attempt: 1, clientSecret: "s"), .canceled,
    ]

    private let session: CheckoutSession = {
        var item = LineItem(name: "For Erika", unitAmount: 1000, quantity: 1)
        item.description = "Erika's"
        var terms = CheckoutTerms(.payment(Walk().payment.terms, [item]), origin: "https://a")
        (terms.email, terms.reference) = ("Erika@example.org", "Erika")
        (terms.successURL, terms.cancelURL) = ("https://b/Erika", "https://c/Erika")
        terms.metadata = [MetadataEntry(key: "buyer", value: "Erika")]
        return CheckoutSession(
            id: id, owner: MerchantMode(merchant: Fixture.merchant, isLive: false),
            created: Fixture.start, expires: end, link: nil, intent: Fixture.stem, terms: terms)
    }()

    private func admit(
        _ session: CheckoutSession, _ form: String, at now: Timestamp = Fixture.start
    ) -> Result<CheckoutSession, CheckoutRefusal> {
        var billing = BillingDetails()
        billing.name = "Erika"
        let card = PaymentMethodSnapshot(
            id: Fixture.visa.id, instrument: Fixture.visa.instrument, billing: billing)
        return session.admitting(card, form: form, customer: nil, isNew: false, at: now)
    }

    @Test("a debit completes a session, which then takes no card and does not expire")
    func debit() throws {
        #expect(session.endingDebit(Self.paid) == nil)
        #expect(session.expiring(.debiting) == .failure(.notOpen))
        let waiting = try #require(session.following(.debiting, at: session.created))
        #expect(
            waiting.following(.debiting, at: waiting.created) == nil
                && waiting.endingDebit(.debiting) == nil)
        let (paid, success) = try #require(waiting.endingDebit(Self.paid))
        #expect(paid.status == .complete(isCaptured: true) && success == .sessionPaymentSucceeded)
        let (unpaid, failure) = try #require(waiting.endingDebit(.declined(.accountClosed)))
        #expect(unpaid.status == .complete(isCaptured: false) && failure == .sessionPaymentFailed)
        #expect(admit(unpaid, "late") == .failure(.notOpen))
    }

    @Test("automatic methods that come to cards alone leave a session's bytes as they were")
    func plainMethods() {
        var terms = session.terms
        terms.methods = MethodTerms(kinds: [])
        let fixed = CheckoutMethods(of: terms).fixed(among: [.card, .pix])
        #expect(fixed.encoded == session.terms.encoded)
    }

    @Test("a session takes each form once, and ten cards, until its time")
    func cards() throws {
        #expect(session.payment == nil)
        #expect(admit(session, "a", at: Self.end) == .failure(.notOpen))
        var next = try admit(session, "0").get()
        #expect(next.payment == Fixture.payment)
        #expect(admit(next, "0") == .failure(.formRepeated))
        for number in 1..<10 { next = try admit(next, "\(number)").get() }
        #expect(next.version == 11)
        #expect(admit(next, "10") == .failure(.cardsExhausted))
    }

    @Test("a session expires only while no money can move, and ends once")
    func ends() throws {
        for progress in Self.unpaid {
            #expect(session.following(progress, at: session.created) == nil)
            #expect(try session.expiring(progress).get().status == .expired)
        }
        #expect(session.expiring(.processing) == .failure(.attemptUnderWay))
        #expect(session.expiring(Self.held) == .failure(.notOpen))
        let complete = try #require(session.following(Self.paid, at: session.created))
        for ended in [complete, try session.expiring(.untried).get()] {
            #expect(admit(ended, "a") == .failure(.notOpen))
            #expect(ended.expiring(.untried) == .failure(.notOpen))
            #expect(ended.following(Self.paid, at: ended.created) == nil)
            #expect(ended.header.outlivesRestore)
        }
    }

    @Test("a hold completes a session, and its capture pays it")
    func hold() throws {
        let held = try #require(
            session.following(CheckoutProgress(Walk.authorized.payment), at: session.created))
        #expect(held.status == .complete(isCaptured: false))
        #expect(held.following(Self.held, at: held.created) == nil)
        let paid = held.following(CheckoutProgress(Walk.paid.payment), at: held.created)
        #expect(paid?.status == .complete(isCaptured: true))
    }

    @Test("a merchant neither confirms, cancels nor reprices the payment of a session")
    func bypasses() throws {
        let terms = try #require(session.paymentTerms)
        let payment = Payment(
            PaymentCreated(
                id: Fixture.payment, merchant: Fixture.merchant, isLive: false, at: Fixture.start,
                terms: terms, clientSecret: "secret", method: nil))
        #expect(try Payment(encoded: payment.encoded).terms.details.session == Self.id)
        #expect(payment.erased.terms.details.session == Self.id)
        var (price, note) = (PaymentUpdate(), PaymentUpdate())
        price.amount = Money(minorUnits: 50, currency: Fixture.usd)
        note.description = .set("Order 7")
        let commands: [PaymentCommand] = [
            .confirm(method: Fixture.visa), .cancel(reason: nil), .update(price, method: nil),
            .update(note, method: Fixture.visa),
        ]
        for command in commands {
            #expect(command.bypassesSession(of: payment))
            #expect(!command.bypassesSession(of: Walk().payment))
        }
        #expect(!PaymentCommand.update(note, method: nil).bypassesSession(of: payment))
    }

    @Test("an erased session has its amounts and no person, and takes no card")
    func erasure() throws {
        let record = MerchantRecord.checkout(.session(try admit(session, "a").get()))
        func names(_ record: MerchantRecord) -> Bool {
            String(decoding: record.encoded, as: UTF8.self).contains("Erika")
        }
        #expect(names(record) && !names(record.erased))
        #expect(record.erased.erased == record.erased && record.erased.version == record.version)
        #expect(session.erased.terms.items.map(\.amount) == [1000])
        #expect(admit(session.erased, "b") == .failure(.notOpen))
    }

    @Test("each state comes back from its bytes")
    func coding() throws {
        let tried = try admit(session, "a").get()
        let states = [
            session, tried, tried.erased, tried.following(Self.held, at: tried.created)!,
            try tried.expiring(.untried).get(),
        ]
        for state in states { #expect(try CheckoutSession(encoded: state.encoded) == state) }
        for progress in Self.unpaid + [.processing, Self.paid] {
            #expect(try CheckoutProgress(encoded: progress.encoded) == progress)
        }
    }
}
