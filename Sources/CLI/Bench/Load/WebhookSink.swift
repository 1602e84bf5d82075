import Glibc
import NIOCore
import NIOHTTP1
import NIOPosix
import NIOSSL
import NodeTLS
import Synchronization

/// A merchant's server for events, with TLS, on the loopback and a thread of its own. It accepts
/// and counts them.
final class WebhookSink {
    /// The numbers of the events, so that a repeated delivery counts once.
    private final class Arrivals: Sendable {
        let numbers: Mutex<Set<Int>> = Mutex([])
    }

    private final class Handler: ChannelInboundHandler {
        typealias InboundIn = HTTPServerRequestPart
        typealias OutboundOut = HTTPServerResponsePart

        private let arrivals: Arrivals
        private var number: Int?

        init(_ arrivals: Arrivals) { self.arrivals = arrivals }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            switch unwrapInboundIn(data) {
            case .head(let head):
                number = head.headers.first(name: "Sunny-Event-Number").flatMap { Int($0) }
            case .body: break
            case .end:
                if let number { arrivals.numbers.withLock { _ = $0.insert(number) } }
                let head: HTTPResponseHead = HTTPResponseHead(
                    version: .http1_1, status: .ok, headers: ["Content-Length": "0"])
                context.write(wrapOutboundOut(.head(head)), promise: nil)
                context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: nil)
            }
        }

        func errorCaught(context: ChannelHandlerContext, error: any Error) {
            context.close(promise: nil)
        }
    }

    let url: String
    private let arrivals: Arrivals
    private let listener: any Channel

    private static let thread: MultiThreadedEventLoopGroup = .init(numberOfThreads: 1)
    /// Longer than the wait before an event's first retry.
    private static let silenceMax: Duration = .seconds(15)

    init(_ files: CredentialFiles) throws {
        let tls: NIOSSLContext = try NIOSSLContext(
            configuration: .makeServerConfiguration(
                certificateChain: try NIOSSLCertificate.fromPEMFile(files.certificate)
                    .map { .certificate($0) },
                privateKey: .privateKey(try NIOSSLPrivateKey(file: files.key, format: .pem))))
        let arrivals: Arrivals = Arrivals()
        self.arrivals = arrivals
        listener = try ServerBootstrap(group: Self.thread).childChannelInitializer { channel in
            channel.eventLoop.makeCompletedFuture {
                let pipeline: ChannelPipeline.SynchronousOperations = channel.pipeline
                    .syncOperations
                try pipeline.addHandler(NIOSSLServerHandler(context: tls))
                try pipeline.configureHTTPServerPipeline()
                try pipeline.addHandler(Handler(arrivals))
            }
        }.bind(host: "127.0.0.1", port: 0).wait()
        url = "https://127.0.0.1:\(listener.localAddress?.port ?? 0)/events"
    }

    deinit { listener.close(promise: nil) }

    var eventCount: Int { arrivals.numbers.withLock { $0.count } }

    /// Waits until so many events have arrived in all; false once no more come.
    func waitForEvents(_ count: Int) -> Bool {
        var (seen, since): (Int, ContinuousClock.Instant) = (eventCount, .now)
        while seen < count {
            guard .now - since < Self.silenceMax else { return false }
            usleep(2000)
            if case let now = eventCount, now > seen { (seen, since) = (now, .now) }
        }
        return true
    }
}
