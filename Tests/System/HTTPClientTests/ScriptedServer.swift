import HTTPClient
import NIOCore
import NIOPosix
import NIOSSL
import Synchronization
import WebWire

/// A server on the loopback that answers each request without a body with the same bytes.
final class ScriptedServer: Sendable {
    final class Log: Sendable {
        let connectionCount = Atomic(0)
        let requests = Mutex<[String]>([])
    }

    let log: Log
    private let listener: any Channel

    var port: Int { listener.localAddress?.port ?? 0 }
    var url: HTTPURL { HTTPURL(host: "127.0.0.1", port: port) }
    var requests: [String] { log.requests.withLock { $0 } }
    var connectionCount: Int { log.connectionCount.load(ordering: .relaxed) }

    /// - Parameter dropsSecond: closes each connection at its second request, without an answer.
    init(
        _ answer: String, thenCloses: Bool = false, dropsSecond: Bool = false,
        tls: NIOSSLContext? = nil
    ) throws {
        let log = Log()
        self.log = log
        listener = try ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    log.connectionCount.add(1, ordering: .relaxed)
                    let pipeline = channel.pipeline.syncOperations
                    if let tls { try pipeline.addHandler(NIOSSLServerHandler(context: tls)) }
                    try pipeline.addHandler(Answerer(answer, thenCloses, dropsSecond, log))
                }
            }
            .bind(host: "127.0.0.1", port: 0).wait()
    }

    deinit { listener.close(promise: nil) }
}

private final class Answerer: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let answer: String
    private let thenCloses: Bool
    private let dropsSecond: Bool
    private var hasAnswered = false
    private let log: ScriptedServer.Log
    private var request = ""

    init(_ answer: String, _ thenCloses: Bool, _ dropsSecond: Bool, _ log: ScriptedServer.Log) {
        (self.answer, self.thenCloses, self.log) = (answer, thenCloses, log)
        self.dropsSecond = dropsSecond
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        request += String(buffer: unwrapInboundIn(data))
        guard request.hasSuffix("\r\n\r\n") else { return }
        log.requests.withLock { $0.append(request) }
        request = ""
        if dropsSecond, hasAnswered { return context.close(promise: nil) }
        hasAnswered = true
        let channel = context.channel
        let written = channel.writeAndFlush(ByteBuffer(string: answer))
        if thenCloses { written.whenComplete { _ in channel.close(promise: nil) } }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        context.close(promise: nil)
    }
}
