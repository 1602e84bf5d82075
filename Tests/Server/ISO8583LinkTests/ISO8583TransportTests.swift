import Connectors
import Dialects
import Environment
import ISO8583
import ISO8583Connector
import ISO8583Link
import Links
import MAC
import Payments
import Primitives
import Simulator
import Telemetry
import Testing

/// A link whose MACs take a second, and a host that approves everything, in a simulated world.
//
// Proof of `Sendable`: a world and all its loops run on one thread.
private final class Scene: LinkCredentials, MessageAuthenticator, @unchecked Sendable {
    let world: World
    let dialect: Dialect
    var mayWrite = true
    var failure: MACFailure?
    private(set) var sales: [Message] = []
    private(set) var streams: [any ByteStream] = []
    private(set) var caller: Caller!
    private let key = SoftwareMACKey(algorithm: .aesCMAC, hex: String(repeating: "1F", count: 16))!

    static func run(_ body: @escaping @Sendable (Scene) throws -> Void) throws {
        try World.simulate(seed: 37) { try body(try Scene($0)) }
    }

    private init(_ world: World) throws {
        self.world = world
        let usual = Dialect.standard
        var plans: [Dialect.Operation: MessagePlan] = [:]
        for operation in Dialect.Operation.allCases { plans[operation] = usual[operation] }
        dialect = Dialect(
            name: "test", digest: 0, isStandard: true, frame: usual.frame, fields: usual.fields,
            zone: usual.zone, plans: plans, answers: usual.answers, hostRemembersReversals: false,
            mac: MACRule(
                algorithm: .aesCMAC, coverage: .message, byteCount: 8, coversNetworkMessages: false)
        )
        let address = SocketAddress(host: "host", port: 1)
        world.addProcess("host").start { [self] incarnation in
            _ = try? incarnation.network.listen(on: address) { [self] stream in
                streams.append(stream)
                stream.start(Reader(stream, self))
            }
        }
        try world.run(for: .milliseconds(10))
        var link = LinkOptions(name: "link", address: address, isLive: false)
        link.host.authenticator = self
        world.addProcess("node").start { [self, link] incarnation in
            let parts = TransportParts(
                options: link, region: "eu", owner: LinkFence(group: GroupID(1), term: Term(1)),
                loop: incarnation.loop, network: incarnation.network, random: incarnation.random,
                metrics: LinkMetrics(MetricRegistry()), credentials: self,
                mayWrite: { self.mayWrite }, onNotice: { _ in }, onLateApproval: { _ in })
            caller = Caller(ISO8583Transport(ISO8583Connector(dialect), parts))
            caller.transport.onLoop { $0.start() }
        }
        try world.run(for: .seconds(2))
    }

    func credential(of link: String, merchant: MerchantID?) -> LinkCredential? { nil }
    func refresh() {}

    func accounts(of link: String) -> [(merchant: MerchantID?, since: Timestamp)] { [] }

    func authenticate(
        _ data: [UInt8], then completion: @escaping @Sendable (Result<[UInt8], MACFailure>) -> Void
    ) {
        let mac = key.mac(of: data)
        caller.loop.schedule(after: .seconds(1)) { [self] in
            completion(failure.map { .failure($0) } ?? .success(mac))
        }
    }

    /// Sends a sale, and runs `meanwhile` while its MAC is computed.
    func sell(
        within time: Duration = .seconds(5), meanwhile: () -> Void = {}
    ) throws -> LinkReply? {
        let facts = Facts([.stan: "000001", .terminal: "T0000001", .amount: "100"])
        let sale = try #require(try dialect.message(.sale, facts, isWhole: false))
        let message = LinkMessage(try Codec.encode(sale, specification: dialect.specification))
        // Proof: one thread.
        nonisolated(unsafe) var reply: LinkReply?
        caller.loop.post { [self] in
            caller.onLoop { $0.send(message, within: time) { reply = $0 } }
        }
        try world.run(for: .milliseconds(500))
        meanwhile()
        _ = try world.run(limit: world.elapsed + .seconds(20)) { reply != nil }
        try world.run(for: .milliseconds(100))
        return reply
    }

    func look<Value: Sendable>(
        _ body: @escaping @Sendable (isolated ISO8583Transport) -> Value
    ) throws -> Value {
        // Proof: one thread.
        nonisolated(unsafe) var value: Value?
        caller.loop.post { [self] in value = caller.transport.onLoop(body) }
        _ = try world.run(limit: world.elapsed + .seconds(1)) { value != nil }
        return value!
    }

    private func answer(_ bytes: ArraySlice<UInt8>) throws -> [UInt8] {
        let specification = dialect.specification
        let request = try Codec.decode(bytes, specification: specification)
        var answer = try #require(dialect.response(to: request, code: "00"))
        if let rule = dialect.mac, rule.applies(to: request.type) {
            sales.append(request)
            let covered = try rule.prepare(&answer, specification: specification)
            rule.place(key.mac(of: covered), in: &answer)
        }
        return try Frame.encode(Codec.encode(answer, specification: specification), dialect.frame)
    }

    actor Caller: LoopActor {
        nonisolated let transport: ISO8583Transport
        nonisolated var loop: any NodeLoop { transport.loop }
        nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

        init(_ transport: ISO8583Transport) { self.transport = transport }

        func send(
            _ message: LinkMessage, within time: Duration,
            then done: @escaping @Sendable (LinkReply) -> Void
        ) {
            _ = Task {
                let sendBy = self.loop.now + time
                done(await self.transport.send(message, card: nil, subject: nil, sendBy: sendBy))
            }
        }
    }

    // Proof of `Sendable`: as of the scene.
    private final class Reader: ByteStreamHandler, @unchecked Sendable {
        private let stream: any ByteStream
        private let scene: Scene
        private var decoder = FrameDecoder(.link)

        init(_ stream: any ByteStream, _ scene: Scene) {
            self.stream = stream
            self.scene = scene
        }

        func streamReceived(_ bytes: [UInt8]) {
            decoder.feed(bytes)
            while case .message(let message)? = try? decoder.next() {
                stream.write((try? scene.answer(message)) ?? [])
            }
        }

        func streamDrained() {}
        func streamEnded(_ end: StreamEnd) { stream.close() }
    }
}

@Suite("The transport of ISO 8583, while it waits for a MAC")
struct ISO8583TransportTests {
    @Test("writes the message afterwards; its reversal waits, as the host would forget it")
    func answered() throws {
        try Scene.run { scene throws in
            guard case .answered(_, let connection)? = try scene.sell() else {
                Issue.record("no answer")
                return
            }
            #expect(scene.sales.map { $0.contains(64) } == [true])
            let waits = try scene.look { link in
                [false, true].map {
                    link.timeToWait(behind: .init(connection: connection, isQuiet: $0))
                }
            }
            #expect(waits == [.zero, nil])
        }
    }

    @Test("checks the time to send and the lease after the wait")
    func tooLate() throws {
        try Scene.run { scene throws in
            let late = try scene.sell(within: .milliseconds(900))
            let deposed = try scene.sell { scene.mayWrite = false }
            #expect(late == .notSent(.impossible) && deposed == .notSent(.elsewhere))
            #expect(scene.sales.isEmpty)
        }
    }

    @Test("sends nothing when the key fails, and is down until it works")
    func failingKey() throws {
        try Scene.run { scene throws in
            let reply = try scene.sell { scene.failure = .unavailable(reason: "", remedy: "") }
            #expect(reply == .notSent(.refused))
            try scene.world.run(for: .seconds(20))
            #expect(try scene.look { $0.state == .down && $0.trouble == .macUnavailable })
            #expect(scene.sales.isEmpty && scene.streams.count == 1)
            scene.failure = nil
            try scene.world.run(for: .seconds(10))
            #expect(try scene.look { $0.state == .up && $0.trouble == nil })
        }
    }
}
