import Acquirer
import Primitives
import Processors
import WebWire

/// A world's Stripe, which a scenario reads and changes at any moment, as in its dashboard.
// Proof: a world and all its loops run on one thread.
final class WatchedStripe: @unchecked Sendable {
    /// Runs just before a call of the gateway acts, and may give it a fault.
    var willTake: (WebRequest) -> CallFault? = { _ in nil }
    /// Gets the events for an endpoint.
    var didNotify: (_ endpoint: String, _ body: [UInt8]) -> Void = { _, _ in }
    /// The gateway's calls other than reads, with their times.
    private(set) var writes: [(request: WebRequest, at: Timestamp, elapsed: Duration)] = []
    /// The calls that were over the limit of their endpoint.
    private(set) var limitedCount = 0
    fileprivate(set) var stripe = SimulatedStripe()
    private var random: SeededRandom
    /// Of the host's last input.
    private var last: ProcessorTurn?
    /// Their lines and notifications leave with the host's next input.
    private var unsent: [ProcessorTurn] = []

    /// Of the account that the dashboard shows.
    var key: String?
    /// The latest time that a node may have now.
    var latestTime: () -> Timestamp? = { nil }
    var elapsed: () -> Duration = { .zero }
    var note: (String) -> Void = { _ in }

    init(seed: UInt64) { random = SeededRandom(seed: seed) }

    /// For a host.
    var processor: any SimulatedProcessor { Hosted(watched: self) }
    /// By the test clock.
    var seconds: Int64 { last?.clock.seconds ?? 0 }

    /// Its answer, which may be an error. Null until the host has started.
    @discardableResult
    func call(_ method: String, _ path: String, _ form: String = "") -> JSONValue {
        guard let key else { return .null }
        let request = WebRequest(
            method, "/v1/\(path)?\(form)", headers: [("Authorization", "Bearer \(key)")])
        guard let response = deliver(request) else { return .null }
        if method != "GET" { note("the dashboard: \(method) \(path) \(form): \(response.status)") }
        return JSONValue(parsing: response.body) ?? .null
    }

    /// Lets a request act at once, past the host, its faults and the limit of its endpoint.
    @discardableResult
    func deliver(_ request: WebRequest) -> WebResponse? {
        guard let last else { return nil }
        var accounts = last.accounts
        for place in accounts.indices { accounts[place].settings.endpointRate = nil }
        var turn = ProcessorTurn(
            now: last.now, clock: last.clock, origin: last.origin, accounts: accounts,
            seed: random.next())
        let response = stripe.onRequest(request, fault: nil, &turn)
        if request.method != "GET" { unsent.append(turn) }
        return response
    }

    /// Drops the events of the dashboard's changes of this instant.
    func loseEvents() { unsent = [] }

    /// At most a hundred, the oldest first.
    func list(_ path: String, _ query: String) -> [JSONValue] {
        call("GET", path, query + "&limit=100")["data"].elements.reversed()
    }

    fileprivate func take(_ request: WebRequest, _ fault: CallFault?, _ turn: inout ProcessorTurn)
        -> WebResponse
    {
        let fault = willTake(request) ?? fault
        if request.method != "GET" { writes.append((request, latestTime() ?? turn.now, elapsed())) }
        let response = play(&turn) { stripe.onRequest(request, fault: fault, &$0) }
        if response.status == 429, fault == nil { limitedCount += 1 }
        let form = String(decoding: request.body, as: UTF8.self)
        note("Stripe: \(request.method) \(request.path): \(response.status) for \(form)")
        return response
    }

    fileprivate func play<Value>(_ turn: inout ProcessorTurn, _ act: (inout ProcessorTurn) -> Value)
        -> Value
    {
        let count = turn.notifications.count
        for earlier in unsent {
            turn.lines += earlier.lines
            for (account, body, endpoint) in earlier.notifications {
                turn.notify(account, body, endpoint: endpoint)
            }
        }
        (last, unsent) = (turn, [])
        let value = act(&turn)
        for case (_, let body, let endpoint?) in turn.notifications[count...] {
            didNotify(endpoint, body)
        }
        return value
    }
}

private struct Hosted: SimulatedProcessor {
    let watched: WatchedStripe

    static func group(of request: WebRequest) -> MessageGroup { SimulatedStripe.group(of: request) }

    static func headers(of notification: [UInt8], for account: ProcessorAccount, at now: Timestamp)
        -> WebHeaders
    {
        SimulatedStripe.headers(of: notification, for: account, at: now)
    }

    func endpoint(_ id: String) -> (url: String, secret: String)? { watched.stripe.endpoint(id) }

    func onRequest(_ request: WebRequest, fault: CallFault?, _ turn: inout ProcessorTurn)
        -> WebResponse
    {
        watched.take(request, fault, &turn)
    }

    func onTime(_ turn: inout ProcessorTurn) { watched.play(&turn) { watched.stripe.onTime(&$0) } }

    func onCommand(_ command: ProcessorCommand, _ turn: inout ProcessorTurn) -> Int {
        watched.play(&turn) { watched.stripe.onCommand(command, &$0) }
    }
}

extension Hosted {
    init() { watched = WatchedStripe(seed: 0) }
}
