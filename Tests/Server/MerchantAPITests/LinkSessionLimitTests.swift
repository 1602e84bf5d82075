import MerchantAPI
import Payments
import Primitives
import Records
import Requests
import Testing

struct LinkSessionLimitTests {
    @Test("a session that a wallet has paid makes room for one more of its link") func paid()
        async throws
    {
        let (world, payment) = (TestWorld(), Samples.created())
        let (owner, now) = (
            MerchantMode(merchant: payment.merchant, isLive: true), Samples.created as Timestamp
        )
        let terms = CheckoutTerms(.payment(payment.terms, []), origin: "https://pay.example")
        let link = PaymentLink(
            id: PaymentLinkID(stem: payment.id.stem), owner: owner, created: now, terms: terms,
            inactiveMessage: nil)
        var offer = CheckoutView(.link(link))
        offer.methods = [.alipay]
        func isRefused() async -> Bool {
            world.gateway.reply(QueryReply.checkout(offer))
            let form = "form=\(String(repeating: "a", count: 22))&method=alipay&email=a@b.example"
            let before = world.gateway.requests.count
            _ = await world.send("POST", "/pay/\(owner.merchant)/\(link.id)", body: form, key: nil)
            return world.gateway.requests.count == before
        }
        for _ in 0..<300 { try #require(await !isRefused()) }
        #expect(await isRefused())

        let open = CheckoutSession(
            id: SessionID(stem: link.id.stem), owner: owner, created: now, expires: now,
            link: link.id, intent: payment.id.stem, terms: terms)
        let wallet = PaymentMethodSnapshot(
            id: PaymentMethodID(stem: link.id.stem), instrument: .regional(.alipay),
            billing: BillingDetails())
        let tried = try open.admitting(
            wallet, form: "a", customer: nil, isNew: true, at: now.advanced(byMilliseconds: -1)
        ).get()
        var paid = CheckoutView(
            .session(
                try #require(
                    tried.following(
                        .succeeded(.unknown, lastFour: "", isCaptured: true), at: tried.created)))
        )
        paid.attempt = PayerAttempt(wallet.instrument)
        world.gateway.reply(QueryReply.checkout(paid))
        for _ in 0..<2 {
            _ = await world.send(
                "GET", "/pay/\(owner.merchant)/\(open.id.text(isLive: true))", key: nil)
        }
        #expect(await !isRefused())
        #expect(await isRefused())
    }
}
