import MerchantAPI
import Payments
import Primitives
import Requests
import Synchronization
import Testing
import WebWire

/// Has one payment, one card without a customer, and a clock. No command gets an outcome.
private final class Shelf: MerchantGateway {
    let clusterVersion: ClusterVersion
    let payment = Samples.created(hasMethod: false)
    let requests = Mutex<[MerchantRequest]>([])
    let seconds = Mutex(Int64(0))

    init(_ version: ClusterVersion) { clusterVersion = version }

    var agreedTime: Timestamp? {
        Samples.created.advanced(byMilliseconds: seconds.withLock { $0 } * 1000)
    }

    func perform(_ request: MerchantRequest) async -> CommandReply {
        requests.withLock { $0.append(request) }
        return .failure(.unavailable)
    }

    func answer(
        _ query: MerchantQuery, by asker: MerchantAsker, deadline: MonotonicInstant
    ) async -> QueryReply {
        switch query {
        case .payment: .payment(payment)
        case .paymentMethod: .paymentMethod(Samples.method)
        case .offer: .offer(needsProcessorPage: true)
        case .move(.locate): .move(.located([], hasMove: false, .neither, unpayable: []))
        case .move: .move(.resolved([], hasMove: false))
        default: .object(nil)
        }
    }
}

private struct Browser {
    let loop = TestLoop()
    let shelf: Shelf
    let service: MerchantService

    init(version: ClusterVersion = .newest, owners: [MerchantID] = [Samples.merchant]) {
        shelf = Shelf(version)
        let keys = owners.map { owner in
            MerchantDirectory.PublishableKey(
                "pk_test_1", merchant: owner, isLive: false, jurisdiction: "", name: "Shop")
        }
        service = MerchantService(
            loop: loop, gateway: shelf, tokenizer: TestTokenizer(),
            directory: MerchantDirectory([], publishable: keys), random: TestRandom())
    }

    var commandCount: Int { shelf.requests.withLock { $0.count } }

    func send(_ method: String, _ path: String, _ form: String) async -> (Int, JSONValue) {
        let response = await service.respond(
            to: APIRequest(
                method: method, path: path, query: method == "GET" ? form : "",
                headers: [("authorization", "Bearer pk_test_1")],
                body: SensitiveBytes(copying: (method == "GET" ? "" : form).utf8),
                receivedAt: loop.now))
        return (response.status, JSONValue(parsing: response.body) ?? .null)
    }

    /// 503 says that the command has reached the shelf.
    func confirm(secret: String? = nil) async -> Int {
        let id = shelf.payment.id
        return await send(
            "POST", "/v1/payment_intents/\(id)/confirm",
            "payment_method=\(Samples.methodID)&client_secret=\(id)_secret_"
                + (secret ?? shelf.payment.clientSecret)
        ).0
    }
}

@Suite("Publishable keys")
struct PublishableKeyTests {
    @Test("a card without a customer pays only within its first hour")
    func looseCard() async {
        let browser = Browser()
        browser.shelf.seconds.withLock { $0 = 3599 }
        #expect(await browser.confirm() == 503)
        browser.shelf.seconds.withLock { $0 = 3600 }
        #expect(await browser.confirm() == 400)
        #expect(browser.commandCount == 1)
    }

    @Test("an intent takes 100 commands an hour, and a wrong secret uses none of them")
    func commands() async {
        let browser = Browser()
        #expect(await browser.confirm(secret: "guess") == 400)
        for _ in 0..<100 { _ = await browser.confirm() }
        #expect(await browser.confirm() == 429)
        #expect(browser.commandCount == 100)
        browser.loop.advance(by: .seconds(3600))
        #expect(await browser.confirm() == 503)
    }

    @Test("a client secret of a customer session works until its end")
    func customerSession() async {
        let terms = "0a0DDDDDDDDDDDDDD_\(String(Samples.created.seconds + 1800, radix: 36))_2_3"
        var message = ByteWriter(capacity: 128)
        message.fields("sunny customer session 1", Samples.merchant, false, terms)
        let digest = TestTokenizer().keyedDigest(of: message.bytes)
        let letters = String(decoding: digest.map { Base62.alphabet[Int($0) % 62] }, as: UTF8.self)
        let form = "customer_session_client_secret=cuss_secret_\(terms)_\(letters)"
        let browser = Browser()
        let (_, facts) = await browser.send("GET", "/v1/elements/sessions", form)
        #expect(facts["customer_session"]["payment_method_remove"] == true)
        #expect(facts["processor_page"] == true)
        browser.shelf.seconds.withLock { $0 = 1800 }
        let (_, late) = await browser.send("GET", "/v1/elements/sessions", form)
        #expect(late["error"]["code"] == "customer_session_expired")
    }

    @Test("nothing reaches a cluster with older nodes")
    func olderCluster() async {
        let browser = Browser(version: .ninth)
        #expect(await browser.confirm() == 503)
        #expect(browser.commandCount == 0)
    }

    @Test("a key that a file gives to two merchants works for neither")
    func ambiguousKey() async throws {
        let other = try #require(MerchantID("acct_0a0EEEEEEEEEEEEEE"))
        #expect(await Browser(owners: [Samples.merchant, other]).confirm() == 401)
    }
}
