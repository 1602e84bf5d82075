import MerchantAPI
import Payments
import Primitives
import Requests
import Testing

/// The parameters of 3-D Secure, and of a processor's page.
struct ThreeDSecureTests {
    private static let path = "/v1/payment_intents"
    private static let confirm = path + "/pi_0a0BBBBBBBBBBBBBB/confirm"
    private static let group = "payment_method_options[card][three_d_secure]"
    private static let page = "payment_method_data[type]=processor_page"
    private static let facts = [
        "cryptogram": "AAABBEg0VhI0VniQEjRWAAAAAAA%3D", "electronic_commerce_indicator": "06",
        "transaction_id": "f25084f0-5b16-4c0a-ae5d-b24808a95e4b", "version": "2.1.0",
        "ares_trans_status": "A",
    ]

    private static func result(_ name: String = "version", _ value: String? = "2.1.0") -> String {
        var facts = facts
        facts[name] = value
        return facts.map { "\(group)[\($0)]=\($1)" }.joined(separator: "&")
    }

    /// The answer, and the presence that the shard has got.
    private func send(
        _ path: String, _ body: String, key: String = TestWorld.testKey,
        version: ClusterVersion = .newest
    ) async -> (answer: APIResponse, presence: ConfirmationContext?) {
        let world = TestWorld(version: version)
        let answer = await world.service.respond(
            to: APIRequest(
                method: "POST", path: path, headers: [("authorization", "Bearer \(key)")],
                body: SensitiveBytes(copying: body.utf8),
                receivedAt: MonotonicInstant(nanoseconds: 0), origin: "https://pay.example"))
        switch world.gateway.requests.first?.command {
        case .confirmPayment(_, _, let presence)?: return (answer, presence)
        case .createPayment(let new)?: return (answer, new.presence)
        case .object(.setUp(let order))?:
            guard case .confirm(_, let presence) = order.action else { return (answer, nil) }
            return (answer, presence)
        default: return (answer, nil)
        }
    }

    @Test(
        "a result reaches the shard",
        arguments: [
            (confirm, ""), ("/v1/setup_intents/seti_0a0BBBBBBBBBBBBBB/confirm", ""),
            (path, "&amount=500&currency=usd&payment_method=pm_card_visa&confirm=true"),
        ])
    func imported(path: String, more: String) async {
        let proof = CardholderAuthentication(
            indicator: 6, verificationValue: "AAABBEg0VhI0VniQEjRWAAAAAAA=",
            transactionID: "f25084f0-5b16-4c0a-ae5d-b24808a95e4b",
            imported: .init(version: "2.1.0", status: "A"))
        #expect(await send(path, Self.result() + more).presence?.authentication == proof)
    }

    @Test(
        "a wrong part of a result is named, and not repeated",
        arguments: [
            ("cryptogram", nil), ("cryptogram", "AAABBEg0"),
            ("cryptogram", "AAABBEg0VhI0=niQEjRWAAAAAAAA"), ("version", nil), ("version", "3.0"),
            ("transaction_id", nil), ("transaction_id", "f25084f0-5b16-4c0a-ae5d-b24808a95e4x"),
            ("electronic_commerce_indicator", nil), ("electronic_commerce_indicator", "5"),
            ("ares_trans_status", "y"), ("exemption_indicator", "high_risk"),
            ("requestor_challenge_indicator", "00"),
        ] as [(String, String?)])
    func invalid(name: String, value: String?) async {
        let (answer, presence) = await send(Self.confirm, Self.result(name, value))
        #expect(answer.status == 400 && presence == nil)
        #expect(answer.member("param") == "\(Self.group)[\(name)]")
        #expect(!answer.text.contains("AAABBEg0"))
    }

    @Test("a cryptogram is in no fingerprint, and in no URL") func cryptogram() async {
        let world = TestWorld()
        for body in [
            Self.result(), Self.result("cryptogram", "BBBBBEg0VhI0VniQEjRWAAAAAAA%3D"),
            Self.result("version", "2.2.0"),
        ] {
            _ = await world.post(Self.confirm, body, headers: [("idempotency-key", "a")])
        }
        let prints = world.gateway.requests.map(\.claim.fingerprint)
        #expect(prints.count == 3 && prints[0] == prints[1] && prints[0] != prints[2])
        let addressed = await world.send("POST", Self.confirm, query: Self.result())
        #expect(addressed.member("param") == "\(Self.group)[cryptogram]")
    }

    @Test(
        "a result and a processor's page need a confirmation, and the page a way back",
        arguments: [
            (path, "amount=500&currency=usd&" + result(), group),
            (path, "amount=500&currency=usd&" + page, "payment_method_data[type]"),
            ("/v1/setup_intents", page, "payment_method_data[type]"),
            ("/v1/payment_methods", "type=processor_page", "type"), (confirm, page, "return_url"),
            (confirm, page + "&return_url=https://a.example&off_session=true", "return_url"),
        ])
    func misplaced(path: String, body: String, param: String) async {
        let answer = await send(path, body).answer
        #expect(answer.status == 400 && answer.member("param") == param)
    }

    @Test(
        "older nodes are sent nothing that they cannot read",
        arguments: [
            result(), page + "&return_url=https://a.example",
            "payment_method_options[card][request_three_d_secure]=any",
        ])
    func older(body: String) async {
        #expect(await send(Self.confirm, body).presence != nil)
        let (answer, presence) = await send(Self.confirm, body, version: .eighth)
        #expect(answer.status == 503 && presence == nil)
    }

    @Test("in live mode setups can send their customers to a page from version 22 on")
    func live() async {
        let key = TestWorld.liveKey
        #expect(await send(Self.confirm, "", key: key).presence?.canAuthenticate == true)
        let older = await send(Self.confirm, "", key: key, version: .eighth)
        #expect(older.presence?.canAuthenticate == false)
        let path = "/v1/setup_intents/seti_0a0BBBBBBBBBBBBBB/confirm"
        #expect(await send(path, "", key: key).presence?.canAuthenticate == true)
        let setup = await send(path, "", key: key, version: .twentyFirst)
        #expect(setup.presence?.canAuthenticate == false)
    }
}
