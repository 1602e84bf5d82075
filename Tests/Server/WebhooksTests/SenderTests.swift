import Environment
import Glibc
import NIOCore
import NIOHTTP1
import NIOPosix
import Primitives
import Testing
import Webhooks

/// A server of this machine that answers every request with one status, or never.
private final class HookServer: Sendable {
    let channel: any Channel
    /// The first request: its head, and its body.
    let received: EventLoopPromise<(HTTPRequestHead, String)>

    init(status: Int?, headers: HTTPHeaders = [:]) async throws {
        let group = MultiThreadedEventLoopGroup.singleton
        let received = group.any().makePromise(of: (HTTPRequestHead, String).self)
        self.received = received
        channel = try await ServerBootstrap(group: group)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    let pipeline = channel.pipeline.syncOperations
                    try pipeline.configureHTTPServerPipeline()
                    try pipeline.addHandler(Answerer(status, headers, received))
                }
            }
            .bind(host: "127.0.0.1", port: 0).get()
    }

    var port: Int { channel.localAddress?.port ?? 0 }

    func stop() async throws {
        received.fail(ChannelError.eof)
        try await channel.close()
    }
}

/// A port that is bound and never listens. That of a stopped server may still take connections:
/// another test gets it, or a child process holds its socket.
private struct RefusingPort {
    private let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
    let number: UInt16

    init() throws {
        let descriptor = descriptor
        let loopback = try NIOCore.SocketAddress(ipAddress: "127.0.0.1", port: 0)
        try #require(loopback.withSockAddr { bind(descriptor, $0, socklen_t($1)) } == 0)
        guard case .v4(let unbound) = loopback else { throw ChannelError.unknownLocalAddress }
        var name = unbound.address
        var length = socklen_t(MemoryLayout<sockaddr_in>.size)
        let result = withUnsafeMutableBytes(of: &name) {
            getsockname(descriptor, $0.assumingMemoryBound(to: sockaddr.self).baseAddress, &length)
        }
        try #require(result == 0)
        number = UInt16(NIOCore.SocketAddress(name).port ?? 0)
    }

    func close() { Glibc.close(descriptor) }
}

private final class Answerer: ChannelInboundHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias OutboundOut = HTTPServerResponsePart

    private let status: Int?
    private let headers: HTTPHeaders
    private let received: EventLoopPromise<(HTTPRequestHead, String)>
    private var head: HTTPRequestHead?
    private var body = ""

    init(
        _ status: Int?, _ headers: HTTPHeaders,
        _ received: EventLoopPromise<(HTTPRequestHead, String)>
    ) {
        self.status = status
        self.headers = headers
        self.received = received
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        switch unwrapInboundIn(data) {
        case .head(let head): self.head = head
        case .body(let part): body += String(buffer: part)
        case .end:
            received.succeed((head!, body))
            guard let status else { return }
            let answer = HTTPResponseHead(
                version: .http1_1, status: .init(statusCode: status), headers: headers)
            context.write(wrapOutboundOut(.head(answer)), promise: nil)
            context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: nil)
        }
    }
}

@Suite("Messages to merchants' endpoints")
struct SenderTests {
    private func sender(
        allowsPrivate: Bool = true, answerTimeout: Duration = .seconds(30)
    ) throws -> HTTPWebhookSender {
        var options = HTTPWebhookSender.Options()
        options.allowsPrivateAddresses = allowsPrivate
        options.answerTimeout = answerTimeout
        return try HTTPWebhookSender(options)
    }

    private func post(_ url: String) -> WebhookPost {
        WebhookPost(url: url, headers: [("Stripe-Signature", "t=1,v1=ab")], body: Array("{}".utf8))
    }

    @Test("arrive whole, and give the status of the answer")
    func delivery() async throws {
        let server = try await HookServer(status: 201)
        let url = "http://127.0.0.1:\(server.port)/hook?a=b"
        #expect(try await sender().post(post(url)) == .status(201))
        let (head, body) = try await server.received.futureResult.get()
        #expect(head.method == .POST && head.uri == "/hook?a=b" && body == "{}")
        #expect(head.headers["Host"] == ["127.0.0.1:\(server.port)"])
        #expect(head.headers["Stripe-Signature"] == ["t=1,v1=ab"])
        try await server.stop()
    }

    @Test("follow no redirection, as that would lead past the check of the address")
    func redirection() async throws {
        let target = try await HookServer(status: 200)
        let server = try await HookServer(
            status: 302, headers: ["Location": "http://127.0.0.1:\(target.port)/"])
        #expect(
            try await sender().post(post("http://127.0.0.1:\(server.port)/")) == .status(302))
        try await server.stop()
        try await target.stop()
        await #expect(throws: ChannelError.self) {
            try await target.received.futureResult.get()
        }
    }

    @Test("end where no answer comes in time, and where no connection comes about")
    func silence() async throws {
        let server = try await HookServer(status: nil)
        let url = "http://127.0.0.1:\(server.port)/"
        let impatient = try sender(answerTimeout: .milliseconds(200))
        #expect(await impatient.post(post(url)) == .failed("no answer in time"))
        try await server.stop()

        let port = try RefusingPort()
        defer { port.close() }
        #expect(
            try await sender().post(post("http://127.0.0.1:\(port.number)/"))
                == .failed("no connection"))
    }

    @Test("share their rules for addresses with requests to identity providers")
    func fetches() async throws {
        let server = try await HookServer(status: 200)
        let outcome = try await sender(allowsPrivate: false)
            .fetch("http://127.0.0.1:\(server.port)/", headers: [], body: nil)
        let cause: String? = if case .failed(let cause) = outcome { cause } else { nil }
        #expect(cause == "private address")
        try await server.stop()
    }

    @Test("go to public addresses only, unless the operator allows others")
    func privateAddresses() async throws {
        let server = try await HookServer(status: 200)
        let closed = try sender(allowsPrivate: false)
        for host in ["127.0.0.1", "localhost", "[::ffff:127.0.0.1]", "127.1", "0.0.0.0"] {
            let url = "http://\(host):\(server.port)/"
            #expect(await closed.post(post(url)) == .failed("private address"), "\(host)")
            #expect(await closed.obstacle(to: url)?.contains("private address") == true)
        }
        #expect(try await sender().obstacle(to: "http://127.0.0.1/") == nil)
        #expect(await closed.obstacle(to: "nothing") != nil)
        try await server.stop()
        await #expect(throws: ChannelError.self) {
            try await server.received.futureResult.get()
        }
    }
}
