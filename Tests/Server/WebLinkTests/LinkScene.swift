import Connectors
import Environment
import Links
import Payments
import Primitives
import Simulator
import StripeConnector
import Telemetry
import WebLink
import WebWire

/// A transport and a scripted server, in a simulated world.
//
// Proof of `Sendable`: a world and all its loops run on one thread.
final class LinkScene: LinkCredentials, @unchecked Sendable {
    let world: World
    let registry = MetricRegistry()
    let server: SimulatedProcess
    /// Answers a request; by default with 200.
    var answer: (WebRequest, any ByteStream) -> Void = { $1.write(LinkScene.response(200)) }
    var keys: [MerchantID?: String] = [nil: "sk_test_own"]
    var mayWrite = true
    private(set) var requests: [WebRequest] = []
    private(set) var streams: [any ByteStream] = []
    private(set) var notices: [LinkNotice] = []
    private(set) var caller: Caller!

    static func response(_ status: Int) -> [UInt8] { WebResponse(status, json: [:]).bytes ?? [] }

    static func run(
        _ connector: any WebConnector = StripeConnector(), perSecond: Int? = nil,
        _ body: @escaping @Sendable (LinkScene) throws -> Void
    ) throws {
        try World.simulate(seed: 35) {
            try body(try LinkScene($0, connector, perSecond: perSecond))
        }
    }

    private init(_ world: World, _ connector: any WebConnector, perSecond: Int?) throws {
        self.world = world
        server = world.addProcess("processor")
        server.start { [self] incarnation in
            _ = try? incarnation.network.listen(on: SocketAddress(host: "processor", port: 80)) {
                [self] stream in
                streams.append(stream)
                stream.start(Reader(stream, self))
            }
        }
        try world.run(for: .milliseconds(10))
        var link = LinkOptions(
            name: "link", kind: "web", connector, isLive: false,
            addresses: [.payments: HTTPURL("http://processor")!])!
        link.web?.requestsPerSecond = perSecond
        world.addProcess("node").start { [self, link] incarnation in
            let parts = TransportParts(
                options: link, region: "eu", owner: LinkFence(group: GroupID(1), term: Term(1)),
                loop: incarnation.loop, network: incarnation.network, random: incarnation.random,
                metrics: LinkMetrics(registry), credentials: self,
                mayWrite: { self.mayWrite }, onNotice: { self.notices.append($0) },
                onLateApproval: { _ in })
            caller = Caller(WebTransport(connector, parts))
            caller.transport.onLoop { $0.start() }
        }
        try world.run(for: .seconds(1))
    }

    func credential(of link: String, merchant: MerchantID?) -> LinkCredential? {
        keys[merchant].map {
            LinkCredential(apiKey: Secret($0), noticeSecrets: [], account: "Shop", clientID: "id")
        }
    }

    func refresh() {}

    func accounts(of link: String) -> [(merchant: MerchantID?, since: Timestamp)] { [] }

    /// Runs `body` as the transport's own code.
    func ask<Value: Sendable>(_ body: @escaping @Sendable (isolated WebTransport) -> Value) throws
        -> Value
    {
        // Proof: one thread.
        nonisolated(unsafe) var value: Value?
        caller.loop.post { [self] in value = caller.transport.onLoop(body) }
        _ = try world.run(limit: world.elapsed + .seconds(1)) { value != nil }
        return value!
    }

    /// Sends calls at once, each within five seconds, and returns the replies in their order.
    func send(_ calls: [WebCall], card: OpenCard? = nil) throws -> [LinkReply] {
        // Proof: one thread.
        nonisolated(unsafe) var replies: [Int: LinkReply] = [:]
        caller.loop.post { [self] in
            for (place, call) in calls.enumerated() {
                caller.onLoop { $0.send(call, card) { replies[place] = $0 } }
            }
        }
        _ = try world.run(limit: world.elapsed + .seconds(120)) { replies.count == calls.count }
        return calls.indices.compactMap { replies[$0] }
    }

    actor Caller: LoopActor {
        nonisolated let transport: WebTransport
        nonisolated var loop: any NodeLoop { transport.loop }
        nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

        init(_ transport: WebTransport) { self.transport = transport }

        func send(
            _ call: WebCall, _ card: OpenCard?, then done: @escaping @Sendable (LinkReply) -> Void
        ) {
            _ = Task {
                let sendBy = self.loop.now + .seconds(5)
                done(
                    await self.transport.send(
                        call.message, card: card, subject: nil, sendBy: sendBy))
            }
        }
    }

    // Proof of `Sendable`: as of the scene.
    private final class Reader: ByteStreamHandler, @unchecked Sendable {
        private let stream: any ByteStream
        private let scene: LinkScene
        private var reader = WebReader<WebRequest>(bodyCountMax: 1 << 20)

        init(_ stream: any ByteStream, _ scene: LinkScene) {
            self.stream = stream
            self.scene = scene
        }

        func streamReceived(_ bytes: [UInt8]) {
            reader.receive(bytes)
            while let request = try? reader.next() {
                scene.requests.append(request)
                scene.answer(request, stream)
            }
        }

        func streamDrained() {}
        func streamEnded(_ end: StreamEnd) { stream.close() }
    }
}
