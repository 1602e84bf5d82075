import Edge
import Environment
package import MerchantAPI
import Node
package import Primitives
import Vault

/// A gateway as its customers' programs reach it: simulated nodes, or real processes. Everything
/// happens on one thread.
package protocol GatewayFront: AnyObject {
    /// The time since the world began.
    var elapsed: Duration { get }
    var secretKey: String { get }
    /// One of the nodes that a load balancer offers now.
    func pickNode(_ random: inout SeededRandom) -> Int
    /// False when a connection would be refused at once.
    func isRunning(_ node: Int) -> Bool
    /// Sends a request.
    ///
    /// - Parameter answered: gets the answer and how long it took, without pauses of the node's
    ///   process; nil once the connection has broken.
    func ask(
        _ node: Int, _ message: ClientMessage,
        _ answered: @escaping (APIResponse?, Duration) -> Void)
    func schedule(after delay: Duration, _ action: @escaping () -> Void)
    /// A line of the story.
    func note(_ text: @autoclosure () -> String)
    /// Ends the run as a failure.
    func fail(_ text: String)
}

/// A request as a program sends it.
package struct ClientMessage: Sendable {
    package let method: String
    package let path: String
    package let query: String
    package let headers: [(name: String, value: String)]
    package let body: String
    /// The address under which the client has reached the gateway.
    package var origin: String?

    fileprivate func request(at now: MonotonicInstant) -> APIRequest {
        APIRequest(
            method: method, path: path, query: query, headers: headers,
            body: SensitiveBytes(copying: body.utf8), receivedAt: now, origin: origin)
    }
}

extension GatewayWorld: GatewayFront {
    var elapsed: Duration { world.elapsed }

    func pickNode(_ random: inout SeededRandom) -> Int {
        readyNodes?.filter { balancedNodes?.contains($0) ?? true }.randomElement(using: &random)
            ?? balancedNodes?.randomElement(using: &random)
            ?? Int.random(in: 0..<(askedNodeCount ?? nodes.count), using: &random)
    }

    func isRunning(_ node: Int) -> Bool {
        guard edges.isEmpty else { return edges.contains { $0.running != nil } }
        return nodes[node].running != nil && nodes[node].process.incarnation != nil
    }

    func ask(
        _ node: Int, _ message: ClientMessage,
        _ answered: @escaping (APIResponse?, Duration) -> Void
    ) {
        guard edges.isEmpty else { return askEdge(message, answered) }
        let node = nodes[node]
        guard let service = node.running?.service, let loop = node.process.incarnation?.loop else {
            return answered(nil, .zero)
        }
        let request = message.request(at: loop.now)
        let exchange = Exchange(begun: world.elapsed, answered: answered)
        loop.start(service) { [world] service in
            let response = await service.respond(to: request)
            let waited = world.elapsed - exchange.begun - node.pausedTime(since: exchange.begun)
            exchange.end(response, waited)
        }
        let startCount = node.startCount
        watch(exchange) {
            node.process.incarnation != nil && node.running != nil && node.startCount == startCount
        }
    }

    /// As a balancer does: a healthy edge, or else any that runs.
    private func askEdge(
        _ message: ClientMessage, _ answered: @escaping (APIResponse?, Duration) -> Void
    ) {
        let healthy = edges.filter(\.isReady)
        let offered = healthy.isEmpty ? edges.filter { $0.running != nil } : healthy
        guard let edge = offered.randomElement(using: &world.random), let service = edge.running,
            let loop = edge.process.incarnation?.loop
        else { return answered(nil, .zero) }
        let request = message.request(at: loop.now)
        let exchange = Exchange(begun: world.elapsed, answered: answered)
        loop.start(service) { [world] service in
            let response = await service.respond(to: request)
            let waited = world.elapsed - exchange.begun
            guard let rest = response.rest else { return exchange.end(response, waited) }
            var body = response.body
            while body.count < rest.byteCount {
                guard let part = try? await rest.part(at: body.count) else {
                    return exchange.end(nil, .zero)
                }
                body += part
            }
            exchange.end(
                APIResponse(status: response.status, headers: response.headers, body: body), waited)
        }
        watch(exchange) { edge.running === service }
    }

    /// Notices the end of the node that was asked, as a broken connection shows it.
    private func watch(_ exchange: Exchange, _ isAlive: @escaping () -> Bool) {
        world.schedule(after: .milliseconds(250)) { [unowned self] in
            guard !exchange.hasEnded else { return }
            if isAlive() { watch(exchange, isAlive) } else { exchange.end(nil, .zero) }
        }
    }

    func schedule(after delay: Duration, _ action: @escaping () -> Void) {
        world.schedule(after: delay, action)
    }

    func note(_ text: @autoclosure () -> String) { world.note(text()) }
    func fail(_ text: String) { world.fail(text) }
}

/// A request that is under way.
//
// Proof of `Sendable`: a world and all its loops run on one thread.
private final class Exchange: @unchecked Sendable {
    let begun: Duration
    private var answered: ((APIResponse?, Duration) -> Void)?

    init(begun: Duration, answered: @escaping (APIResponse?, Duration) -> Void) {
        self.begun = begun
        self.answered = answered
    }

    var hasEnded: Bool { answered == nil }

    /// The first end counts.
    func end(_ response: APIResponse?, _ waited: Duration) {
        let answered = answered
        self.answered = nil
        answered?(response, waited)
    }
}
