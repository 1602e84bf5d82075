import MerchantAPI
import Payments
import Primitives
import Records
import Requests
import Testing

@Suite("Viewers")
struct ViewerTests {
    private static let path = "/v1/payment_intents/\(Samples.paymentID)"

    private static func reading(_ resources: APIResource...) -> KeyAccess {
        .only(resources.map { KeyAccess.Grant($0, allowsWriting: false) })
    }

    private static func writing(_ resources: APIResource...) -> KeyAccess {
        .only(resources.map { KeyAccess.Grant($0, allowsWriting: true) })
    }

    private func world(_ kind: Viewer.Kind, _ access: KeyAccess) -> TestWorld {
        var checks = RequestChecks()
        checks.ofCallers = [
            CallerCheck { _, _ in
                var caller = Caller(
                    merchant: Samples.merchant, isLive: false, jurisdiction: "", name: "",
                    keyDigest: nil, access: access, shownKey: "key", limits: TrafficLimits())
                caller.kind = kind
                return caller
            }
        ]
        return TestWorld(checks: checks)
    }

    @Test("a client secret is null for a viewer who may not confirm")
    func secrets() async {
        let viewers: [(Viewer.Kind, KeyAccess, seesSecret: Bool)] = [
            (.key, .all, true), (.key, Self.writing(.paymentIntents), true),
            (.key, Self.reading(.paymentIntents), false),
            (.token, Self.reading(.paymentIntents), false),
            (.olderKey, Self.reading(.paymentIntents), true),
            (.member(.developer), .all, true), (.member(.support), .all, false),
            (.member(.viewer), .all, false),
        ]
        for (kind, access, seesSecret) in viewers {
            let world = world(kind, access)
            world.gateway.reply(QueryReply.payment(Samples.created()))
            let secret = "\(Samples.paymentID)_secret_\(Samples.created().clientSecret)"
            let shown = await world.get(Self.path).topMember("client_secret")
            #expect(shown == (seesSecret ? secret : "null"), "\(kind) with \(access)")
        }
    }

    @Test("the account's shard says whether a restricted key is an older one")
    func olderKeys() async {
        let key = "rk_test_\(Samples.merchant.stem.text)AAAAAAAAAAAAAAAAAAAAAAAA"
        for guards in [false, true] {
            let (world, access) = (TestWorld(), Self.reading(.paymentIntents))
            world.gateway.reply(
                .key(
                    AuthenticatedKey(
                        isLive: false, access: access, merchantName: "", guardsSecrets: guards)))
            // The node remembers the key from this request.
            #expect(await world.send("GET", "/v1/balance", key: key).status == 403)
            world.gateway.reply(QueryReply.payment(Samples.created()))
            let answer = await world.send("GET", Self.path, key: key)
            #expect(answer.status == 200)
            #expect((answer.topMember("client_secret") == "null") == guards)
        }
    }

    @Test("the console marks the keys that see secrets by their age alone")
    func marks() {
        let keys: [(KeyAccess, guards: Bool, isMarked: Bool)] = [
            (Self.reading(.setupIntents), false, true), (Self.reading(.setupIntents), true, false),
            (Self.writing(.paymentIntents), false, false), (Self.reading(.events), false, false),
            (.all, false, false), (.publishable, false, false),
        ]
        for (access, guards, isMarked) in keys {
            let key = APIKey(
                number: 1, digest: [], isLive: false, access: access, name: "", hint: "",
                created: Samples.created, ends: nil, guardsSecrets: guards)
            #expect(Viewer.readsSecretsAsOlder(key) == isMarked, "\(access)")
        }
    }

    @Test("a forbidden expansion is refused before the command runs")
    func expansions() async {
        let world = world(.olderKey, Self.writing(.refunds, .charges))
        let form = "payment_intent=\(Samples.paymentID)&expand[]="
        let refused = await world.post("/v1/refunds", form + "charge.payment_intent.customer")
        #expect(
            refused.errorLine == "403 - expand This expansion needs a key that may read customers "
                + "and payment_intents.")
        #expect(world.gateway.requests.isEmpty)
        _ = await world.post("/v1/refunds", form + "charge")
        #expect(world.gateway.requests.count == 1)
    }

    @Test("an endpoint for all events needs a caller who sees them whole, or an older key")
    func endpoints() async {
        let viewers: [(Viewer.Kind, KeyAccess, isAllowed: Bool)] = [
            (.key, .all, true), (.key, Self.writing(.webhookEndpoints), false),
            (.token, Self.writing(.webhookEndpoints, .events), false),
            (.olderKey, Self.writing(.webhookEndpoints), true),
            (.member(.developer), .all, true), (.member(.support), .all, false),
        ]
        for (kind, access, isAllowed) in viewers {
            let world = world(kind, access)
            let answer = await world.post(
                "/v1/webhook_endpoints", "url=https://shop.example/hooks&enabled_events[]=*")
            #expect((answer.status != 403) == isAllowed, "\(kind) with \(access)")
            #expect(world.gateway.requests.count == (isAllowed ? 1 : 0), "\(kind) with \(access)")
        }
    }

    @Test("a replayed decline has the objects that the present viewer may read")
    func errors() async {
        let viewers: [(KeyAccess, payment: Bool, card: Bool)] = [
            (Self.writing(.charges), false, false),
            (Self.writing(.charges, .paymentIntents), true, false),
            (Self.writing(.charges, .paymentMethods), false, true),
        ]
        for (access, payment, card) in viewers {
            let world = world(.key, access)
            world.gateway.reply(
                .outcome(.declined(Samples.declined, attempt: 0), replayOf: "req_first"))
            let answer = await world.post("/v1/charges", "amount=900&currency=usd&source=tok_visa")
            #expect(answer.status == 402 && answer.header("Idempotent-Replayed") == "true")
            let members = answer.text.split(separator: "\n").map { $0.drop { $0 == " " } }
            #expect(members.contains(#""object": "payment_intent","#) == payment)
            #expect(members.contains(#""object": "payment_method","#) == card)
        }
    }
}
