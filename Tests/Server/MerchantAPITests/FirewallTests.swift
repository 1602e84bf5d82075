import Environment
import Firewall
import MerchantAPI
import PayerPages
import Payments
import Primitives
import Records
import Requests
import Synchronization
import Telemetry
import Testing

/// Records all that it is shown. The real rule set is judged in `test_inspection.py`.
private final class Witness: RequestInspector, AddressAtlas {
    let seen = Mutex<[String]>([])
    let (state, hasCountries) = ("", true)

    func inspect(_ request: InspectedRequest) async -> InspectionVerdict {
        let text = "\(request)"
        seen.withLock { $0.append(text) }
        return text.contains("<odd>") ? .attack(rule: 7, kind: "oddness") : .clean
    }

    func country(of address: [UInt8]) -> String? { address[0] == 203 ? "FR" : nil }
    func network(of address: [UInt8]) -> UInt32? { address[0] == 203 ? 64500 : nil }
}

private struct Door {
    static let shop = RequestRules.owner(MerchantMode(merchant: Samples.merchant, isLive: false))
    static let page = "/pay/\(Samples.merchant)/test_\(PaymentLinkID(stem: Samples.merchant.stem))"

    let witness = Witness()
    let door: FrontDoor
    let service: MerchantService

    init(_ mode: FirewallMode = .block, _ rules: [(String, owner: String?)] = []) async throws {
        let loop = TestLoop()
        let reputation = Reputation(
            loop: loop, trustedProxies: [], time: { loop.wallTime }, sha256: { $0 },
            cardDigest: { _ in [] }, onNotice: { _ in })
        door = FrontDoor(
            loop: loop, node: "n", mode: mode, trustedProxies: [], reputation: reputation,
            inspector: witness, atlas: witness, random: TestRandom(), metrics: MetricRegistry())
        let keys = [(TestWorld.testKey, false), (TestWorld.liveKey, true)].map { key, isLive in
            MerchantDirectory.Entry(
                keyDigest: TestTokenizer.digest(Array(key.utf8), seed: 2),
                merchant: Samples.merchant, isLive: isLive)
        }
        service = MerchantService(
            loop: loop, gateway: TestWorld().gateway, tokenizer: TestTokenizer(),
            directory: MerchantDirectory(keys), random: TestRandom(), firewall: door,
            pages: PayerRoutes.all())
        var policy = FirewallPolicy()
        for (text, owner) in rules {
            try RequestRules.check(text, of: owner, in: policy, hasAtlas: true)
            try policy.apply(.addRule(text, owner: owner), at: loop.wallTime)
            let id = try #require(policy.rules.last).id
            try policy.apply(.enforceRule(id: id, true, owner: owner), at: loop.wallTime)
        }
        await door.use(policy)
    }

    /// The path has no route, so that a valid key that passes gets 404.
    func send(
        _ path: String = "/v1/none", _ body: String = "", key: String? = TestWorld.testKey,
        from address: String = "203.0.113.9", headers: [(name: String, value: String)] = []
    ) async -> APIResponse {
        await service.respond(
            to: APIRequest(
                method: body.isEmpty ? "GET" : "POST", path: path,
                headers: headers + (key.map { [("authorization", "Bearer \($0)")] } ?? []),
                body: SensitiveBytes(copying: body.utf8), receivedAt: service.loop.now,
                remoteAddress: address))
    }
}

@Suite("The firewall") struct FirewallTests {
    @Test(
        "reads address, country, network, path and headers",
        arguments: [
            (":ip_address: = '203.0.113.9'", true), (":ip_address: = '203.0.113.90'", false),
            (":ip_address: in ('2001:db8::/32', '203.0.113.8/31')", true),
            (":ip_address: = '203.0.113.10/31'", false), (":ip_address: = '::/0'", false),
            (":ip_address: != '203.0.0.0/8'", false), (":ip_address: = '::ffff:203.0.113.9'", true),
            (":ip_country: = 'fr' and :ip_network: = 64500", true),
            (":path: = '/v1/none' and :method: = 'get'", true), ("not :is_authenticated:", false),
            ("::User-Agent:: like 'robot%'", true), ("::authorization:: includes 'sk_'", false),
        ])
    func attributes(_ condition: String, _ matches: Bool) async throws {
        let door = try await Door(.block, [("Block if " + condition, Door.shop)])
        let answer = await door.send("/v1/%6eone/", headers: [("user-agent", "robot 1")])
        #expect(answer.status == (matches ? 403 : 404))
        #expect(await door.send(key: TestWorld.liveKey).status == 404)
    }

    @Test(
        "refuses a rule that is wrong, or locks out",
        arguments: [
            "Block if :path: like '/%'", "Block if :ip_address: = '0.0.0.0/0'",
            "Block if :requests_per_minute: > 0", "Block if is_missing(:ip_country:)",
            "Review if :path: = '/a'", "Block if :ip_address: = '10.0.0.0/33'",
            "Block if :ip_address: like '1%'", "Block if :path: = :ip_address:",
            "Block if ::card:: = '4242424242424242'",
        ])
    func mistakes(_ text: String) async {
        await #expect(throws: FirewallMistake.self) { try await Door(.block, [(text, nil)]) }
    }

    @Test("a merchant's Allow does not lift the operators' rate") func owners() async throws {
        let door = try await Door(
            .block,
            [
                ("Block if :requests_per_minute: > 2", nil),
                ("Allow if :is_authenticated:", Door.shop),
            ])
        for status in [404, 404, 403] { #expect(await door.send().status == status) }
        #expect(await door.send(from: "203.0.113.10").status == 404)
    }

    @Test("a ban spares valid keys, notifications and allowed addresses") func bans() async throws {
        let door = try await Door(.block, [("Allow if :ip_address: = '203.0.113.1'", nil)])
        for (address, status) in [("203.0.113.9", 403), ("203.0.113.1", 401), ("10.0.0.1", 401)] {
            #expect(await door.send("/.env", key: nil, from: address).status == 401)
            #expect(await door.send(key: nil, from: address).status == status)
        }
        #expect(await door.send("/v1/none", "a=<odd>").status == 404)
        #expect(await door.send(headers: [("idempotency-key", "")]).status == 400)
        #expect(await door.send("/notices/link", "a=<odd>", key: nil).status == 404)
        #expect(door.witness.seen.withLock { $0 } == [])
    }

    @Test("only the mode block refuses", arguments: FirewallMode.allCases)
    func modes(_ mode: FirewallMode) async throws {
        let door = try await Door(mode)
        let answer = await door.send("/v1/none", "a=<odd>", key: nil)
        let finding = await door.door.report().recent.first
        #expect(answer.status == (mode == .block ? 403 : 401))
        #expect(answer.header("Sunny-Refusal") == (mode == .block ? finding?.id : nil))
        #expect(finding?.reason == (mode == .off ? nil : "rule 7 of the Core Rule Set: oddness"))
    }

    @Test("a refused payer sees the id, and is not banned for retrying") func payer() async throws {
        let door = try await Door()
        let browser = [(name: "accept", value: "text/html")]
        for _ in 0..<10 {
            let answer = await door.send(Door.page, "name=<odd>", key: nil, headers: browser)
            let next = try #require(answer.header("Location"))
            #expect(await door.send(next, key: nil, headers: browser).text.contains("fw_a7_"))
        }
        #expect(await door.send(key: nil).status == 401)
    }

    @Test(
        "shows the rule set and the operators no card and no key",
        arguments: [
            "4242424242424242", "4242+4242-4242.4242", "4242x4242<4242>4242", "４２４２４２４２４２４２４２４２",
            String(repeating: "%34%32", count: 8), String(repeating: "%2534%2532", count: 8),
            "%zz4242424242424242", "sk_test_4242", "pi_abcdefghijklmnopq_secret_4242",
        ])
    func secrets(_ text: String) async throws {
        let door = try await Door()
        let body = "a=<odd>\(text)&\(text)=b&{\"n\":\"\(text)\"}&card%5Bcvc%5D=424&password=42"
        let headers = [("user-agent", text), ("cookie", "a=42"), ("dpop", "4/2")]
        #expect(await door.send("/" + text, body, key: "sk_42", headers: headers).status == 403)
        let recorded = await door.door.report().recent.map(\.request)
        let shown = (door.witness.seen.withLock { $0 } + recorded).joined()
        #expect(!shown.contains { $0.wholeNumberValue == 4 }, "\(shown)")
    }
}
