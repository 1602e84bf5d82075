import Environment
import Gateway
import MerchantAPI
import Node
import Payments
import Primitives
import Records
import Vault

// A merchant's back office beside the clients: it makes its server for events known, keeps
// customers with their cards, and changes keys.
//
//   customer with a card ─▶ pays ─▶ the card is detached ─▶ does not pay any more, at any node
//   card set up for a customer ─▶ pays without its cardholder
//   new key ─▶ works at a node ─▶ is revoked by way of another ─▶ works at none

final class SimulatedShop {
    private let gateway: GatewayWorld
    private var random: SeededRandom
    private var world: World { gateway.world }
    private var remaining: Int
    private var keyNumber = 0
    private var requestNumber = 0
    private(set) var isDone = false
    /// Whether the server for events is known.
    private(set) var isListening = false
    private(set) var lastRetry = ""
    /// Counts the calls of `stop`: an answer to an earlier request is dropped.
    private var stopCount = 0

    init(_ gateway: GatewayWorld, roundCount: Int, seed: UInt64) {
        self.gateway = gateway
        remaining = roundCount
        random = SeededRandom(seed: seed)
    }

    func start() {
        call("POST", "/v1/webhook_endpoints", "url=https://shop/hooks&enabled_events[]=*") {
            [unowned self] status, _ in
            guard status == 200 else {
                return world.fail("the server for events was refused: \(status)")
            }
            isListening = true
            next()
        }
    }

    /// Drops its round, whose objects a restore may lose.
    func stop() { (isDone, stopCount) = (true, stopCount + 1) }

    private func schedule(after delay: Duration, _ action: @escaping () -> Void) {
        gateway.schedule(after: delay) { [unowned self, before = stopCount] in
            if stopCount == before { action() }
        }
    }

    private func next() {
        guard remaining > 0 else {
            isDone = true
            return
        }
        remaining -= 1
        let pause = Int64.random(in: 500...6000, using: &random)
        schedule(after: .milliseconds(pause)) { [unowned self] in
            switch remaining % 3 {
            case 0: keepCustomer()
            case 1: changeKeys()
            default: setUpCard()
            }
        }
    }

    // MARK: Customers

    private func keepCustomer() {
        call("POST", "/v1/customers", "name=Ada&payment_method=pm_card_visa") {
            [unowned self] _, json in
            guard let customer = json["id"]?.text else { return world.fail("no customer") }
            call("GET", "/v1/customers/\(customer)/payment_methods", "") { [unowned self] _, json in
                guard case .array(let cards)? = json["data"], let card = cards.first?["id"]?.text
                else { return world.fail("\(customer) has no card") }
                pay(card, of: customer)
            }
        }
    }

    private func setUpCard() {
        call("POST", "/v1/customers", "name=Grace") { [unowned self] _, json in
            guard let customer = json["id"]?.text else { return world.fail("no customer") }
            call(
                "POST", "/v1/setup_intents",
                "customer=\(customer)&payment_method=pm_card_visa&confirm=true"
            ) { [unowned self] status, json in
                guard status == 200 || status == 402 else {
                    return world.fail("a card was not set up: \(status)")
                }
                // The acquirer may have been silent, or have declined.
                guard json["status"]?.text == "succeeded", let card = json["payment_method"]?.text
                else { return next() }
                pay("payment_method=\(card)&customer=\(customer)&off_session=true") {
                    [unowned self] status in
                    if status != 200, status != 402 {
                        world.fail("P9 a card that was set up got \(status)")
                    }
                    next()
                }
            }
        }
    }

    private func pay(_ card: String, of customer: String) {
        pay("payment_method=\(card)&customer=\(customer)") { [unowned self] status in
            if status != 200, status != 402 { world.fail("a customer's card got \(status)") }
            call("POST", "/v1/payment_methods/\(card)/detach", "") { [unowned self] status, _ in
                if status != 200 { world.fail("a card was not detached: \(status)") }
                look(forCardsOf: customer)
                pay("payment_method=\(card)") { [unowned self] status in
                    if status != 400 { world.fail("P9 a card pays after its detachment") }
                    next()
                }
            }
        }
    }

    private func look(forCardsOf customer: String) {
        call("GET", "/v1/customers/\(customer)/payment_methods", "") { [unowned self] _, json in
            guard case .array(let cards)? = json["data"], cards.isEmpty else {
                return world.fail("P9 a card is listed after its detachment")
            }
        }
    }

    private func pay(_ parameters: String, _ completed: @escaping (Int) -> Void) {
        // Lists of payments are told apart by this.
        let order = "shop-\(requestNumber)"
        call(
            "POST", "/v1/payment_intents",
            "amount=777&currency=usd&confirm=true&metadata[order]=\(order)&\(parameters)"
        ) { status, _ in completed(status) }
    }

    // MARK: Keys

    private func changeKeys() {
        keyNumber += 1
        let stem = gateway.merchant.stem.text
        let key = "sk_test_\(stem)simulated\(keyNumber)0000000000000000"
        let draft = APIKeyDraft(
            digest: sha256Digest(of: Array(key.utf8)), isLive: false, access: .all, name: "",
            hint: "0000")
        change(.addKey(draft)) { [unowned self] account in
            guard let added = account?.key(digest: draft.digest) else { return next() }
            let node = Int.random(in: gateway.nodes.indices, using: &random)
            look(with: key, at: node) { [unowned self] status in
                if status != 200 { world.fail("P9 a new key got \(status)") }
                change(.revokeKey(number: added.number)) { [unowned self] _ in
                    look(with: key, at: node) { [unowned self] status in
                        if status != 401 { world.fail("P9 a revoked key got \(status)") }
                        next()
                    }
                }
            }
        }
    }

    private func look(with key: String, at node: Int, _ completed: @escaping (Int) -> Void) {
        call("GET", "/v1/customers", "limit=1", key: key, node: node) { status, _ in
            completed(status)
        }
    }

    /// An operator's command, by way of any node, again until it is certain.
    private func change(_ command: AccountCommand, _ completed: @escaping (Account?) -> Void) {
        let node = pickNode()
        let answer = ShopAnswer()
        if let running = node.running, let loop = node.process.incarnation?.loop {
            let merchant = gateway.merchant
            loop.start(running) {
                answer.take(await MerchantAccounts($0).change(command, of: merchant))
            }
        }
        whenThere(answer) { [unowned self] in
            switch answer.reply {
            case .done(let account)?: completed(account)
            // An earlier try that had no answer has done it.
            case .refused(.keyHasEnded)?, .refused(.keyIsTaken)?: completed(nil)
            // The nodes' files have not become an account yet, or a try was lost.
            case .refused?, .tooOld?, .unavailable?, nil:
                lastRetry = "a change of keys got \(answer.reply.map { "\($0)" } ?? "no answer")"
                schedule(after: .seconds(1)) { [unowned self] in
                    change(command, completed)
                }
            }
        }
    }

    // MARK: Requests

    /// Also picks nodes in trouble, but none that the balancer has dropped: it may never run again.
    private func pickNode(wanted: Int? = nil) -> SimulatedNode {
        let place = wanted ?? Int.random(in: gateway.nodes.indices, using: &random)
        let isDropped = gateway.balancedNodes?.contains(place) == false
        return gateway.nodes[isDropped ? gateway.pickNode(&random) : place]
    }

    /// Sends a request, and again until it has a definite answer.
    private func call(
        _ method: String, _ path: String, _ parameters: String, key: String? = nil,
        node: Int? = nil, _ completed: @escaping (Int, JSONText) -> Void
    ) {
        requestNumber += 1
        send(
            ShopRequest(
                method: method, path: path, parameters: parameters, key: key, node: node,
                idempotencyKey: "shop-\(requestNumber)"), completed)
    }

    private func send(
        _ request: ShopRequest, _ completed: @escaping (Int, JSONText) -> Void
    ) {
        let node = pickNode(wanted: request.node)
        let answer = ShopAnswer()
        if let service = node.running?.service, let loop = node.process.incarnation?.loop {
            let sent = request.sent(secretKey: gateway.secretKey, at: loop.now)
            loop.start(service) { answer.take(await $0.respond(to: sent)) }
        }
        whenThere(answer) { [unowned self] in
            if let response = answer.response, ![409, 429, 503].contains(response.status),
                let json = JSONText(response.body)
            {
                return completed(response.status, json)
            }
            lastRetry = "\(request.path) got \(answer.response?.status.description ?? "no answer")"
            let pause = Int64.random(in: 300...2500, using: &random)
            schedule(after: .milliseconds(pause)) { [unowned self] in
                send(request, completed)
            }
        }
    }

    /// Continues once there is an answer, or none comes any more.
    private func whenThere(_ answer: ShopAnswer, _ completed: @escaping () -> Void) {
        let end = world.elapsed + .seconds(30)
        func look() {
            guard !answer.isThere, world.elapsed < end else { return completed() }
            schedule(after: .milliseconds(50), look)
        }
        schedule(after: .milliseconds(5), look)
    }
}

private struct ShopRequest {
    let method: String
    let path: String
    let parameters: String
    /// Nil for the merchant's usual key.
    let key: String?
    /// Nil for any.
    let node: Int?
    let idempotencyKey: String

    func sent(secretKey: String, at now: MonotonicInstant) -> APIRequest {
        var headers = [
            (name: "authorization", value: "Bearer \(key ?? secretKey)"),
            (name: "content-type", value: "application/x-www-form-urlencoded"),
        ]
        guard method == "POST" else {
            return APIRequest(
                method: method, path: path, query: parameters, headers: headers, receivedAt: now)
        }
        headers.append((name: "idempotency-key", value: idempotencyKey))
        return APIRequest(
            method: method, path: path, headers: headers,
            body: SensitiveBytes(copying: parameters.utf8), receivedAt: now)
    }
}

// Proof: a world and all its loops run on one thread.
private final class ShopAnswer: @unchecked Sendable {
    private(set) var response: APIResponse?
    private(set) var reply: AccountReply?
    var isThere: Bool { response != nil || reply != nil }

    func take(_ response: APIResponse) { self.response = response }
    func take(_ reply: AccountReply) { self.reply = reply }
}
