import CommandKit
import Environment
import MerchantAPI
import Primitives
import Simulator
import Synchronization

/// Real nodes as customers' programs reach them, over HTTP. Everything but the requests themselves
/// happens on the thread that calls `run`, in real time.
final class RealFront: GatewayFront {
    private struct Due {
        let time: Duration
        let action: () -> Void
    }

    /// The load balancer's switch, which any thread may turn.
    final class Access: Sendable {
        private let flag = Mutex(false)

        var isCutOff: Bool {
            get { flag.withLock { $0 } }
            set { flag.withLock { $0 = newValue } }
        }
    }

    let access = Access()
    let secretKey: String
    /// The API's address of each node; empty for a deployed cluster.
    var addresses: [SocketAddress]
    private let deployed: APIClient?
    private let nodeCount: Int
    /// The nodes that say that they are ready.
    var readyNodes: [Int] = []
    private(set) var failures: [String] = []
    private let begun = ContinuousClock.now
    /// By falling time, so that the next one is the last.
    private var due: [Due] = []
    let inbox = ThreadInbox()

    init(secretKey: String, addresses: [SocketAddress]) {
        self.secretKey = secretKey
        (self.addresses, deployed, nodeCount) = (addresses, nil, addresses.count)
    }

    /// - Parameter api: has a balancer's address, or that of each node.
    init(secretKey: String, api: APIClient, nodeCount: Int) {
        (self.secretKey, addresses, deployed, self.nodeCount) = (secretKey, [], api, nodeCount)
    }

    var elapsed: Duration { ContinuousClock.now - begun }

    /// Does what is due, until the condition holds or the time is over. Returns whether it holds.
    @discardableResult
    func run(for limit: Duration, until condition: () -> Bool = { false }) -> Bool {
        let end = elapsed + limit
        while true {
            for action in inbox.take() { action() }
            while let next = due.last, next.time <= elapsed {
                due.removeLast()
                next.action()
            }
            if condition() { return true }
            let now = elapsed
            guard now < end else { return false }
            inbox.wait(min(.milliseconds(50), end - now, (due.last?.time ?? end) - now))
        }
    }

    // MARK: For the clients

    func pickNode(_ random: inout SeededRandom) -> Int {
        readyNodes.randomElement(using: &random)
            ?? Int.random(in: 0..<nodeCount, using: &random)
    }

    /// Only a refused connection tells a client otherwise.
    func isRunning(_ node: Int) -> Bool { true }

    func ask(
        _ node: Int, _ message: ClientMessage,
        _ answered: @escaping (APIResponse?, Duration) -> Void
    ) {
        let sent = elapsed
        inbox.work { [access, addresses, deployed] () -> LocalHTTP.Answer? in
            guard !access.isCutOff else { return nil }
            let target = message.query.isEmpty ? message.path : "\(message.path)?\(message.query)"
            if let deployed {
                return deployed.sendOnce(
                    message.method, target, message.body, headers: message.headers, at: node)
            }
            let answer = try? LocalHTTP.call(
                message.method, target, message.body, to: addresses[node], headers: message.headers)
            return access.isCutOff ? nil : answer
        } then: { [self] answer in
            answered(
                answer.map { APIResponse(status: $0.status, headers: [], body: $0.body) },
                elapsed - sent)
        }
    }

    func schedule(after delay: Duration, _ action: @escaping () -> Void) {
        let time = elapsed + delay
        var (low, high) = (0, due.count)
        while low < high {
            let middle = (low + high) / 2
            if due[middle].time > time { low = middle + 1 } else { high = middle }
        }
        due.insert(Due(time: time, action: action), at: low)
    }

    func note(_ text: @autoclosure () -> String) {}
    func fail(_ text: String) { failures.append(text) }
}
