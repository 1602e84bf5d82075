import Linearizability
import MerchantAPI
import Primitives

/// A fault between a client and the nodes, so that a test sees how it is detected.
public enum PlantedFlaw: String, Sendable {
    /// Looks are answered out of a cache that is half a minute old.
    case staleLooks = "stale-looks"
    /// Each try of a request has a key of its own.
    case freshKeys = "fresh-keys"
}

/// Sends one request at a time, to any node, and again until it has a definite answer, as the
/// Stripe SDK does.
package final class RequestSender {
    let name: String
    let recorder: ClientRecorder
    private let number: Int
    let front: any GatewayFront
    private let flaw: PlantedFlaw?
    var random: SeededRandom

    package private(set) var requestCount = 0
    private(set) var slowest = Duration.zero
    private var attempt: UInt64 = 0
    private var current: Sending?
    /// Nothing is sent before this moment.
    private var restsUntil = Duration.zero
    private var cache: [String: (at: Duration, response: APIResponse)] = [:]
    var onProgress: ((Progress) -> Void)?
    /// The number of copies that accompany each change, as in a retry storm.
    var copyCount: () -> Int = { 0 }

    enum Progress {
        case begun
        /// A try has ended without a definite answer.
        case error
        case answered(APIResponse, to: ClientRequest)
    }

    /// A request that has no answer yet.
    private struct Sending {
        let request: ClientRequest
        /// After so many tries the client goes on without an answer.
        let triesMax: Int
        /// The only node to ask; nil for any.
        let node: Int?
        let completed: (APIResponse?) -> Void
        var tryCount = 0
        /// Where in the history it waits; nil until it was sent once.
        var places: [Int]?
    }

    package init(
        name: String, number: Int, gateway front: any GatewayFront, recorder: ClientRecorder,
        seed: UInt64,
        flaw: PlantedFlaw?
    ) {
        self.name = name
        self.number = number
        self.front = front
        self.recorder = recorder
        self.flaw = flaw
        random = SeededRandom(seed: seed)
    }

    /// Sends nothing for a while.
    func rest(for duration: Duration) {
        restsUntil = max(restsUntil, front.elapsed + duration)
    }

    /// Sends a request, and again until there is a definite answer; nil when it was given up.
    func send(
        _ request: ClientRequest, triesMax: Int = .max, to node: Int? = nil,
        _ completed: @escaping (APIResponse?) -> Void
    ) {
        current = Sending(
            request: request, triesMax: triesMax, node: node, completed: completed)
        onProgress?(.begun)
        send()
    }

    func schedule(_ delay: Duration, _ action: @escaping () -> Void) {
        front.schedule(after: delay, action)
    }

    private func send() {
        attempt += 1
        if restsUntil > front.elapsed {
            return schedule(restsUntil - front.elapsed) { [unowned self] in send() }
        }
        guard var sending = current else { return }
        guard sending.tryCount < sending.triesMax else { return complete(nil) }
        sending.tryCount += 1
        current = sending
        // Any node will do, and a retry may go to another.
        let place = sending.node ?? front.pickNode(&random)
        guard front.isRunning(place) else { return retry() }
        if sending.places == nil { current?.places = recorder.begin(sending.request, by: number) }
        let number = attempt
        front.ask(place, message(sending)) { [self] response, waited in
            guard let response else {
                if attempt == number { retry() }
                return
            }
            answered(number, response, after: waited, by: place)
        }
        requestCount += 1
        sendCopies(of: sending)
    }

    private func sendCopies(of sending: Sending) {
        guard let key = sending.request.key else { return }
        for _ in 0..<copyCount() {
            front.ask(front.pickNode(&random), message(sending)) { [recorder] response, _ in
                guard let response, [200, 402].contains(response.status) else { return }
                recorder.checkReplay(key, response)
            }
        }
    }

    private func message(_ sending: Sending) -> ClientMessage {
        var headers = [
            (name: "authorization", value: "Bearer \(recorder.secretKey)"),
            (name: "content-type", value: "application/x-www-form-urlencoded"),
        ]
        guard let key = sending.request.key else {
            let isList = sending.request.question == .list
            return ClientMessage(
                method: "GET", path: sending.request.path,
                query: isList ? "limit=100&expand[]=data.latest_charge" : "expand[]=latest_charge",
                headers: headers, body: "")
        }
        let suffix = flaw == .freshKeys && sending.tryCount > 1 ? "-\(sending.tryCount)" : ""
        headers.append((name: "idempotency-key", value: key + suffix))
        return ClientMessage(
            method: "POST", path: sending.request.path, query: "", headers: headers,
            body: sending.request.body)
    }

    private func retry() {
        onProgress?(.error)
        attempt += 1
        schedule(.milliseconds(Int64.random(in: 300...2500, using: &random))) { [unowned self] in
            send()
        }
    }

    private func answered(
        _ number: UInt64, _ response: APIResponse, after waited: Duration, by node: Int
    ) {
        slowest = max(slowest, waited)
        if waited > .seconds(1) {
            front.note(
                "node\(node + 1) took \(waited.wholeMilliseconds) ms for "
                    + (current?.request.key ?? current?.request.path ?? "a request"))
        }
        guard number == attempt, let sending = current else { return }
        attempt += 1
        switch response.status {
        case 409 where response.namesAdoptedPayment:
            onProgress?(.answered(response, to: sending.request))
            complete(nil)
        case 409, 429, 503:
            front.note(
                "node\(node + 1) answered \(sending.request.key ?? sending.request.path) with "
                    + "\(response.status) after \(waited.wholeMilliseconds) ms")
            retry()
        default:
            let seen = flaw == .staleLooks ? cached(sending.request, response) : response
            let output = recorder.end(sending.places ?? [], sending.request, seen)
            guard output != nil else {
                return front.fail(
                    "\(sending.request.key ?? name): unexpected \(response.status) "
                        + String(decoding: response.body.prefix(400), as: UTF8.self))
            }
            complete(seen)
        }
    }

    private func complete(_ response: APIResponse?) {
        guard let sending = current else { return }
        attempt += 1
        current = nil
        if let response { onProgress?(.answered(response, to: sending.request)) }
        sending.completed(response)
    }

    private func cached(_ request: ClientRequest, _ response: APIResponse) -> APIResponse {
        guard request.question == .retrieve else { return response }
        if let (at, old) = cache[request.path], front.elapsed - at < .seconds(30) { return old }
        cache[request.path] = (front.elapsed, response)
        return response
    }
}

extension APIResponse {
    /// Whether a restored copy takes the request for a sale that it has adopted. That is final.
    var namesAdoptedPayment: Bool {
        JSONText(body)?["error"]?["code"]?.text == "duplicate_of_adopted_payment"
    }
}
