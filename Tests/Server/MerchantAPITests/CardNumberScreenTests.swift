import MerchantAPI
import Payments
import Primitives
import Records
import Requests
import Testing

struct CardNumberScreenTests {
    /// A card that is in no list of test numbers, for the secret key of the live world.
    private static let card =
        "type=card&card[number]=4539578763621486&card[exp_month]=12&card[exp_year]=2034"

    @Test(
        "the card of a request is found in everything else of it",
        arguments: [
            ("metadata[order_id]=4539578763621486", "metadata[order_id]"),
            ("metadata[order_id]=994539578763621486001", "metadata[order_id]"),
            ("metadata[a]=4539/5787/6362/1486", "metadata[a]"),
            ("metadata[o4539578763621486]=1", "-"),
        ])
    func ownCard(_ field: String, _ param: String) async {
        let response = await TestWorld().post(
            "/v1/payment_methods", "\(Self.card)&\(field)", key: TestWorld.liveKey)
        #expect(response.status == 400)
        #expect((response.member("param") ?? "-") == param)
        #expect(response.text.contains("looks like a card number"))
        #expect(!response.text.contains("1486"))
    }

    @Test("and in its idempotency key")
    func ownCardInKey() async {
        let response = await TestWorld().post(
            "/v1/payment_methods", Self.card, key: TestWorld.liveKey,
            headers: [("idempotency-key", "card-4539578763621486")])
        #expect(response.status == 400)
        #expect(response.text.contains("looks like a card number"))
        #expect(!response.text.contains("1486"))
    }

    @Test(
        "numbers of orders are taken where orders have them",
        arguments: [
            "metadata[order_id]=4539578763621486", "metadata[orderNumber]=371144371144376",
            "metadata[x]=2612262205456009", "description=Order+4539578763621486",
        ])
    func orderNumbers(_ field: String) async {
        let world = TestWorld()
        world.gateway.reply(.outcome(.payment(Samples.created()), replayOf: nil))
        let response = await world.post(
            "/v1/payment_intents", "amount=1099&currency=usd&\(field)",
            headers: [("idempotency-key", "4539578763621486")])
        #expect(response.status == 200, "\(response.errorLine)")
    }

    @Test("a node that stays behind the cluster's version gives no final refusal")
    func newMember() async {
        let world = TestWorld(version: .first)
        let form = "metadata[voucher]=6228+4801+2345+6790+013"
        #expect(await world.post("/v1/customers", form).status == 400)
        world.gateway.fallBehind()
        // The request has waited for the version in vain.
        world.loop.advance(by: .seconds(3))
        #expect(await world.post("/v1/customers", form).status == 503)
        let imported = "amount=500&currency=usd&payment_method=card_1NabcDEF"
        #expect(await world.post("/v1/payment_intents", imported).status == 503)
        #expect(world.gateway.requests.isEmpty)
    }

    @Test("without an answer about exemptions, the caller is told to retry")
    func unknownExemptions() async {
        let world = TestWorld()
        world.gateway.reply(QueryReply.failure(.unavailable))
        let response = await world.post("/v1/customers", "metadata[gift]=4539578763621486")
        #expect(response.status == 503 && world.gateway.requests.isEmpty)
    }

    @Test("a card that a person typed is refused", arguments: ["description", "metadata[note]"])
    func typed(_ name: String) async {
        for text in [
            "4539578763621486", "4539+5787+6362+1486", "3711-443711-44376",
            "4539%095787%0D%0A6362++1486", "%EF%BC%94539578763621486",
        ] {
            let response = await TestWorld().post(
                "/v1/payment_intents", "amount=1099&currency=usd&\(name)=\(text)")
            #expect(response.status == 400)
            #expect(response.member("param") == name)
        }
    }
}
