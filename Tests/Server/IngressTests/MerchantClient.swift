import Ingress
import MerchantAPI
import NIOCore
import NIOEmbedded
import Primitives
import Synchronization
import Telemetry
import Testing

import struct Environment.SocketAddress

/// An API that keeps its calls until the test replies.
final class HeldEntrance: MerchantEntrance {
    struct Call {
        let request: APIRequest
        let isOnlyHead: Bool
        let reply: @Sendable (APIResponse?) -> Void

        var body: String { request.body.read { String(decoding: $0, as: UTF8.self) } }
    }

    let hasForeignMerchants: Bool
    let calls = Mutex<[Call]>([])
    let clock = Mutex(MonotonicInstant(nanoseconds: 0))

    init(hasForeignMerchants: Bool = false) { self.hasForeignMerchants = hasForeignMerchants }

    func respond(
        to request: APIRequest, on thread: any EventLoop,
        reply: @escaping @Sendable (APIResponse) -> Void
    ) {
        calls.withLock { $0.append(Call(request: request, isOnlyHead: false) { reply($0!) }) }
    }

    func check(
        _ head: APIRequest, isUpload: Bool, on thread: any EventLoop,
        reply: @escaping @Sendable (APIResponse?) -> Void
    ) {
        calls.withLock { $0.append(Call(request: head, isOnlyHead: true, reply: reply)) }
    }
}

/// The merchants' listener without sockets.
struct MerchantListener {
    let entrance: HeldEntrance
    let metrics = MetricRegistry()
    private let backend: MerchantBackend
    private let connections = ListenerConnections(
        IngressOptions(address: Environment.SocketAddress(host: "127.0.0.1", port: 0))
    ) { _ in }

    init(hasForeignMerchants: Bool = false) {
        let entrance = HeldEntrance(hasForeignMerchants: hasForeignMerchants)
        self.entrance = entrance
        backend = MerchantBackend(
            entrance: entrance, now: { entrance.clock.withLock { $0 } }, metrics: metrics)
    }

    var callCount: Int { entrance.calls.withLock { $0.count } }

    /// Takes the oldest call.
    func call() throws -> HeldEntrance.Call {
        try #require(entrance.calls.withLock { $0.isEmpty ? nil : $0.removeFirst() })
    }

    /// Answers the oldest call with its path.
    func answer(status: Int = 200, headers: [(name: String, value: String)] = []) throws {
        let call = try call()
        call.reply(
            APIResponse(status: status, headers: headers, body: Array(call.request.path.utf8)))
    }

    func connect(_ text: String = "") throws -> MerchantClient {
        let client = MerchantClient()
        try install(in: client.channel, behind: client.socket)
        // An embedded channel has no socket: this only makes it active.
        try client.channel.connect(to: .init(ipAddress: "127.0.0.1", port: 1)).wait()
        if !text.isEmpty { client.send(text) }
        return client
    }

    func install(in channel: any Channel, behind socket: SocketWatch = SocketWatch()) throws {
        try channel.pipeline.syncOperations.addHandlers(
            socket, ConnectionGate(ClientConnection(from: "192.0.2.1", to: connections)))
        try MerchantConnection.install(in: channel, backend: backend)
    }
}

/// Records what a socket is asked for, and an embedded channel does not know.
final class SocketWatch: ChannelOutboundHandler {
    typealias OutboundIn = Any

    var readCount = 0
    var hasEndedOutput = false

    func read(context: ChannelHandlerContext) { readCount += 1 }

    func close(context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?) {
        guard mode == .output else { return context.close(mode: mode, promise: promise) }
        hasEndedOutput = true
        promise?.succeed()
    }
}

struct MerchantClient {
    let channel = EmbeddedChannel()
    let socket = SocketWatch()

    /// Returns the buffer, whose storage the connection shares.
    @discardableResult
    func send(_ text: String) -> ByteBuffer {
        let bytes = ByteBuffer(string: text)
        channel.pipeline.fireChannelRead(bytes)
        channel.pipeline.fireChannelReadComplete()
        return bytes
    }

    func fire(_ event: some Sendable) { channel.pipeline.fireUserInboundEventTriggered(event) }

    func wait(seconds: Int64) { channel.embeddedEventLoop.advanceTime(by: .seconds(seconds)) }

    func setWritable(_ isWritable: Bool) {
        channel.isWritable = isWritable
        channel.pipeline.fireChannelWritabilityChanged()
    }

    /// The bytes that the client got since the last look, without the lines of `Date`.
    func received() throws -> String {
        var text = ""
        while let bytes = try channel.readOutbound(as: ByteBuffer.self) {
            text += String(buffer: bytes)
        }
        return text.split(separator: "\r\n", omittingEmptySubsequences: false)
            .filter { !$0.hasPrefix("Date: ") }.joined(separator: "\r\n")
    }
}
