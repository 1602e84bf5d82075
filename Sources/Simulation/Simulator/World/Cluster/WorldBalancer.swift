import Environment
import MerchantAPI
import Primitives
import WebWire

/// The gateway's public address: it passes processors' notifications to any node. Customers'
/// browsers are on its machine too.
// Proof: a world and all its loops run on one thread.
final class WorldBalancer: @unchecked Sendable {
    static let origin = "http://balancer:80"
    static let formType = ("Content-Type", "application/x-www-form-urlencoded")

    private unowned let gateway: GatewayWorld
    private let process: SimulatedProcess
    private var random: SeededRandom
    /// A node whose clock has jumped takes signatures for old, until its peers correct it.
    var mayBeStale = false
    /// Told the node that is about to get a request.
    var willAsk: ((Int) -> Void)?
    /// Told each notification, and the status of its answer.
    var didPass: ((WebRequest, Int) -> Void)?

    init(_ gateway: GatewayWorld) {
        self.gateway = gateway
        process = gateway.world.addProcess("balancer")
        random = SeededRandom(seed: derivedSeed(gateway.world.seed, "balancer"))
    }

    func start() {
        process.start { [unowned self] incarnation in
            do {
                _ = try incarnation.network.listen(on: SocketAddress(host: "balancer", port: 80)) {
                    stream in
                    stream.start(WebStream<WebRequest> { self.pass($0, from: stream) })
                }
            } catch {
                gateway.fail("the balancer did not start: \(error)")
            }
        }
    }

    /// Posts a form to a processor's page. With `comesBack` the browser follows to the gateway.
    func visit(_ address: String, form: String, comesBack: Bool) {
        post(form, to: address) { [unowned self] response in
            guard comesBack, let next = response.header("location").flatMap({ HTTPURL($0) })
            else { return }
            ask(WebRequest("GET", next.target)) { _ in }
        }
    }

    /// Posts to a processor. A broken connection has no answer.
    func post(
        _ body: String, to address: String, headers: WebHeaders = [WorldBalancer.formType],
        _ answered: @escaping @Sendable (WebResponse) -> Void
    ) {
        guard let url = HTTPURL(address) else { return gateway.fail("\(address) is no URL") }
        let request = WebRequest(
            "POST", url.target, headers: [("Host", url.authority)] + headers, body: Array(body.utf8)
        )
        onLoop { [unowned self] in
            let server = SocketAddress(host: url.host, port: 80)
            process.incarnation?.network.connect(to: server, timeout: .seconds(5)) { result in
                guard let stream = try? result.get() else { return }
                stream.start(
                    WebStream<WebResponse> { response in
                        stream.close()
                        answered(response)
                    })
                stream.write(request.bytes ?? [])
            }
        }
    }

    private func pass(_ request: WebRequest, from stream: any ByteStream) {
        ask(request) { [unowned self] response in
            let answer = WebResponse(response?.status ?? 502, body: response?.body ?? [])
            didPass?(request, answer.status)
            if (400..<500).contains(answer.status), answer.status != 404,
                answer.status != 400 || !mayBeStale
            {
                gateway.fail("P3 a notification was refused with \(answer.status)")
            }
            onLoop { stream.write(answer.bytes ?? []) }
        }
    }

    /// Passes a request to any node; nil is a broken connection.
    func ask(_ request: WebRequest, _ answered: @escaping (APIResponse?) -> Void) {
        let message = ClientMessage(
            method: request.method, path: request.path, query: request.query,
            headers: request.headers.map { ($0.name.lowercased(), $0.value) },
            body: String(decoding: request.body, as: UTF8.self), origin: Self.origin)
        gateway.schedule(after: .zero) { [unowned self] in
            let node = gateway.pickNode(&random)
            willAsk?(node)
            gateway.ask(node, message) { response, _ in answered(response) }
        }
    }

    private func onLoop(_ work: @escaping @Sendable () -> Void) {
        gateway.schedule(after: .zero) { [unowned self] in
            process.incarnation?.loop.schedule(after: .zero, work)
        }
    }
}

/// Reports each whole message of a stream.
// Proof: a world and all its loops run on one thread.
private final class WebStream<Message: WebMessage>: ByteStreamHandler, @unchecked Sendable {
    private var reader = WebReader<Message>(bodyCountMax: 1 << 20)
    private let received: (Message) -> Void

    init(_ received: @escaping (Message) -> Void) { self.received = received }

    func streamReceived(_ bytes: [UInt8]) {
        reader.receive(bytes)
        while let message = try? reader.next() { received(message) }
    }

    func streamDrained() {}
    func streamEnded(_ end: StreamEnd) {}
}
