import Payments
import Primitives
import Records
import Testing

struct SubscribingSessionTests {
    private static let paid = CheckoutProgress.succeeded(.visa, lastFour: "4242", isCaptured: true)
    private static let later = Fixture.start.advanced(byMilliseconds: 60_000)
    private let agreement = SubscriptionOrder.Agreement(
        subscription: SubscriptionID(stem: Fixture.stem), invoice: InvoiceID(stem: Fixture.stem))

    private func session(due: Int64, savesMethod: Bool = true) -> CheckoutSession {
        let item = LineItem(name: "Club", unitAmount: 1000, quantity: 1)
        var terms = CheckoutTerms(.payment(Walk().payment.terms, [item]), origin: "https://a")
        var (order, quote) = (SubscriptionOrder(mode: .flexible), SubscriptionQuote())
        let month = Recurrence(interval: .month, count: 1)
        order.lines = [.init(price: PriceID(stem: Fixture.stem), recurring: month, taxRates: [])]
        (order.description, order.alwaysSavesMethod) = ("Erika's", savesMethod)
        (quote.lines, quote.due) = ([SubscriptionQuote.Line()], due)
        terms.subscription = order
        return CheckoutSession(
            id: SessionID(stem: Fixture.merchant.stem),
            owner: MerchantMode(merchant: Fixture.merchant, isLive: false), created: Fixture.start,
            expires: Fixture.start.advanced(byMilliseconds: 1_800_000), link: nil,
            intent: Fixture.stem, terms: terms
        ).revised(quote, agreement)
    }

    @Test("the amount that is due decides between a payment, a setup and neither")
    func intents() {
        #expect(session(due: 700).paymentTerms?.amount.minorUnits == 700)
        #expect(session(due: 700).paymentTerms?.details.invoice == agreement.invoice)
        #expect(session(due: 0).setup != nil && !session(due: 0).terms.isFree)
        #expect(session(due: 0, savesMethod: false).terms.isFree)
    }

    @Test("a success leaves the session due and untold until it has its subscription")
    func subscribing() throws {
        let waiting = try #require(session(due: 700).following(Self.paid, at: Self.later))
        #expect(waiting.completionEvent == nil && waiting.subscribed == nil)
        #expect(waiting.header.due == Self.later && waiting.aging.isUnfinished)
        #expect(waiting.expiring(.untried) == .failure(.notOpen))
        #expect(!waiting.takesCards(at: Self.later))
        #expect(waiting.following(Self.paid, at: Self.later) == nil)
        let complete = waiting.subscribed(agreement, isCaptured: true)
        #expect(complete.subscribed == agreement && complete.header.due == nil)
        // A restore that has lost the subscription has to meet the version that creates it.
        #expect(waiting.header.outlivesRestore && !complete.header.outlivesRestore)
        for state in [waiting, waiting.erased, complete] {
            #expect(try CheckoutSession(encoded: state.encoded) == state)
        }
        #expect(!String(decoding: waiting.erased.encoded, as: UTF8.self).contains("Erika"))
    }

    @Test("a held redemption makes a session due early, and again once it has expired")
    func hold() throws {
        var held = agreement
        held.heldUntil = Self.later
        let open = session(due: 700)
        let quote = try #require(open.terms.subscription?.quote)
        let holding = open.revised(quote, held)
        #expect(holding.header.due == Self.later && holding.terms.revision > open.terms.revision)
        let expired = try holding.expiring(.untried).get()
        #expect(expired.header.due == Fixture.start)
        #expect(expired.revised(quote, agreement).header.due == nil)
    }
}
