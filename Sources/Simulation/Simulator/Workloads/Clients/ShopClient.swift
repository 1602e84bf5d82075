import MerchantAPI
import Primitives

/// A shop's way to the gateway: it sends each request under a key until the answer is definite.
final class ShopClient {
    private unowned let gateway: GatewayWorld
    private let origin: String?
    let secretKey: String
    let name: String
    var random: SeededRandom
    /// The statuses beside 200 that a request may end with.
    var refusals = [400, 402]
    /// The statuses beside 409 after which a request is sent again.
    var retried = [429, 503]
    private var keyCount = 0
    private(set) var openCount = 0
    /// The last request that it has had to repeat, and why.
    private(set) var lastRetry = "none"
    /// Called for each new request. Its result gets the status of each try: nil if it is repeated.
    var watch: (_ path: String, _ key: String?) -> (Int?) -> Void = { _, _ in { _ in } }

    /// - Parameters:
    ///   - origin: the address under which browsers reach the gateway.
    ///   - secretKey: of another merchant than the gateway's first.
    ///   - name: sets its idempotency keys apart from those of the merchant's other clients.
    init(
        _ gateway: GatewayWorld, origin: String? = nil, secretKey: String? = nil,
        name: String? = nil
    ) {
        self.name = name ?? "key"
        self.secretKey = secretKey ?? gateway.secretKey
        self.gateway = gateway
        self.origin = origin
        random = SeededRandom(seed: derivedSeed(gateway.world.seed, name ?? secretKey ?? "shop"))
    }

    func pick<Value>(_ values: [Value]) -> Value? { values.randomElement(using: &random) }

    /// Runs the world until the answer is there.
    func get(_ path: String, _ query: String = "", mayBeLost: @autoclosure () -> Bool = false)
        throws -> JSONText
    {
        var answer: JSONText?
        send("GET", path, query) { answer = $0 }
        _ = try gateway.run(forCalm: .seconds(60)) { answer != nil }
        let isLost = answer?["error"]?["code"]?.text == "resource_missing" && mayBeLost()
        if answer?["object"] == nil, !isLost {
            gateway.fail(
                "P7 \(path) has no answer: \(answer?["error"]?["message"]?.text ?? "none in JSON")")
        }
        return answer ?? .null
    }

    /// All pages of a list.
    func list(_ path: String, _ query: String = "") throws -> [JSONText] {
        var items: [JSONText] = []
        while true {
            let cursor = items.last?["id"]?.text.map { "&starting_after=\($0)" } ?? ""
            let page = try get(path, "limit=25&\(query)\(cursor)")
            items += page["data"]?.elements ?? []
            guard case .bool(true)? = page["has_more"] else { return items }
        }
    }

    /// - Parameters:
    ///   - key: nil for a new idempotency key.
    ///   - isInWindow: whether it may meet a lost attempt while a window of doubt is open.
    func send(
        _ method: String, _ path: String, _ parameters: String, key: String? = nil,
        isInWindow: Bool = false,
        _ answered: @escaping (JSONText) -> Void = { _ in }
    ) {
        keyCount += 1
        openCount += 1
        let headers = [
            (name: "authorization", value: "Bearer \(secretKey)"),
            (name: "idempotency-key", value: key ?? "\(name)-\(keyCount)"),
            (name: "accept", value: "application/json"),
        ]
        let isQuery = method == "GET"
        let message = ClientMessage(
            method: method, path: path, query: isQuery ? parameters : "", headers: headers,
            body: isQuery ? "" : parameters, origin: origin)
        let (tried, copyCount) = (watch(path, key), gateway.copyCount)
        let end = gateway.calmTime + .seconds(60)
        // Such a request has no answer while a restore leaves its attempt in doubt. Only the days
        // that its script lets pass bring the records.
        let needsOutcome = path.hasSuffix("/pay") || parameters.contains("error_if_incomplete")
        var isInDoubt = false
        send(message) { [self] status in
            tried(status)
            guard status == nil, needsOutcome, !isInDoubt,
                isInWindow || copyCount < gateway.copyCount,
                gateway.calmTime > end
            else { return }
            isInDoubt = true
            openCount -= 1
            gateway.doubtfulRequestCount += 1
        } _: { [self] answer in
            if isInDoubt {
                gateway.doubtfulRequestCount -= 1
            } else {
                answered(answer)
                openCount -= 1
            }
        }
    }

    private func asksForRetry(_ response: APIResponse) -> Bool {
        guard response.status == 409 else { return retried.contains(response.status) }
        return !response.namesAdoptedPayment
    }

    /// To any node, until the answer is definite.
    private func send(
        _ message: ClientMessage, _ tried: @escaping (Int?) -> Void,
        _ answered: @escaping (JSONText) -> Void
    ) {
        gateway.ask(gateway.pickNode(&random), message) { [self] response, _ in
            guard let response, !asksForRetry(response) else {
                let reason = response.flatMap { JSONText($0.body)?["error"]?["message"]?.text }
                lastRetry = "\(message.method) \(message.path): \(reason ?? "no answer")"
                tried(nil)
                return gateway.schedule(after: .milliseconds(700)) {
                    self.send(message, tried, answered)
                }
            }
            tried(response.status)
            if response.status != 200, !refusals.contains(response.status) {
                let text = JSONText(response.body)?["error"]?["message"]?.text ?? ""
                gateway.fail(
                    "P1 \(message.path) was answered \(response.status) to \(name): \(text)")
            }
            // A page comes as one text.
            answered(
                JSONText(response.body) ?? .string(String(decoding: response.body, as: UTF8.self)))
        }
    }
}
