import MerchantAPI
import Payments
import Records
import Requests
import Testing

/// Addresses without an id: SDKs insert any value that they are given.
struct AddressTests {
    @Test(
        "an address without its id is none, whatever the method",
        arguments: ["GET", "POST", "DELETE"],
        [
            "/v1/payment_intents/", "/v1/payment_intents//", "/v1/payment_intents//confirm",
            "/v1/payment_intents//capture", "/v1/payment_intents//cancel",
            "/v1/payment_intents//increment_authorization", "/v1/payment_intents//confirm/",
            "/v1/payment_methods/", "/v1/charges/", "/v1/refunds/", "/v1/refunds//cancel",
            "/v1//payment_intents", "//v1/payment_intents", "/v1/", "/",
        ])
    func missingID(_ method: String, _ path: String) async {
        let world = TestWorld()
        world.gateway.reply(.payments([], hasMore: false))
        world.gateway.reply(.outcome(.payment(Samples.created()), replayOf: nil))
        let body = method == "POST" ? "amount=2500&currency=usd" : ""
        let response = await world.send(method, path, body: body)
        #expect(response.status == 404)
        #expect(response.member("type") == "invalid_request_error")
        #expect(response.text.contains("Unrecognized request URL (\(method): \(path))"))
        #expect(response.text.contains("An id is empty"))
        #expect(world.gateway.requests.isEmpty && world.gateway.queries.isEmpty)
    }

    @Test(
        "the request log shows only the words of an unknown route",
        arguments: [
            ("/v1/quotes/qt_1Abc/accept", "/v1/quotes/:id/accept"),
            ("/v2/core/event_destinations", "/v2/core/event_destinations"),
            ("/v1/coupons/summer/redeem", "/v1/coupons/:id/redeem"),
            ("/v1/customers/search/all", "/v1/customers/search/all"),
            ("/v1/payment_intents//confirm", "/v1/payment_intents//confirm"),
            ("/v1/cards/4242/%34%32/٤٢/cvc123", "/v1/cards/:id/:id/:id/:id"),
            ("/sk_test_shop/whsec_abc/pi_a_secret_b", "/:id/:id/:id"),
            ("/ada@example.com/<b>/a b", "/:id/:id/:id"), ("/", "/"),
        ])
    func masked(_ path: String, _ shown: String) {
        #expect(MaskedPath.text(path) == shown)
        #expect(MaskedPath.text(String(repeating: path, count: 200)).count <= 102)
    }

    @Test("a slash may stand behind an id or an action")
    func slashAtTheEnd() async {
        let world = TestWorld()
        world.gateway.reply(.outcome(.payment(Samples.created()), replayOf: nil))
        let id = "/v1/payment_intents/pi_0a0BBBBBBBBBBBBBB"
        #expect(await world.post("\(id)/cancel/", "").status == 200)
        #expect(await world.get("\(id)/").errorLine.hasPrefix("503"))
        #expect(await world.get("\(id)//").status == 404)
    }

    @Test("an encoded slash belongs to the id")
    func encodedSlash() async {
        let response = await TestWorld().post("/v1/payment_intents/%2Fconfirm", "")
        #expect(response.errorLine.hasPrefix("404 resource_missing intent No such payment_intent"))
        let named = await TestWorld().post("/v1/payment_intents/a%2Fb/confirm", "")
        #expect(named.errorLine.hasPrefix("404 resource_missing intent No such payment_intent"))
    }
}
