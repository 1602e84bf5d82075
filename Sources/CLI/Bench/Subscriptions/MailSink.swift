import NIOCore
import NIOPosix
import Synchronization

/// An SMTP server without TLS, on the loopback and a thread of its own. It counts mails.
final class MailSink {
    /// The hashes of the `Message-ID`s, so that a repeated mail counts once.
    private final class Arrivals: Sendable {
        let ids = Mutex<Set<Int>>([])
    }

    /// It offers no pipelining, so a client waits after each command and each mail.
    private final class Handler: ChannelInboundHandler {
        typealias InboundIn = ByteBuffer
        typealias OutboundOut = ByteBuffer

        private let arrivals: Arrivals
        private var bytes: [UInt8] = []
        private var isInMail = false

        init(_ arrivals: Arrivals) { self.arrivals = arrivals }

        func channelActive(context: ChannelHandlerContext) { reply("220 bench", context) }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            bytes += unwrapInboundIn(data).readableBytesView
            let end = (isInMail ? "\r\n.\r\n" : "\r\n").utf8
            guard bytes.suffix(end.count).elementsEqual(end) else { return }
            let lines = bytes.prefix(1024).split(separator: UInt8(ascii: "\n"))
            if let id = lines.first(where: { $0.starts(with: "Message-ID:".utf8) }) {
                arrivals.ids.withLock { _ = $0.insert(id.hashValue) }
            }
            isInMail = bytes.elementsEqual("DATA\r\n".utf8)
            bytes.removeAll(keepingCapacity: true)
            reply(isInMail ? "354 Go on" : "250 OK", context)
        }

        func errorCaught(context: ChannelHandlerContext, error: any Error) {
            context.close(promise: nil)
        }

        private func reply(_ line: String, _ context: ChannelHandlerContext) {
            context.writeAndFlush(wrapOutboundOut(ByteBuffer(string: line + "\r\n")), promise: nil)
        }
    }

    private let arrivals = Arrivals()
    private let listener: any Channel

    private static let thread = MultiThreadedEventLoopGroup(numberOfThreads: 1)

    init() throws {
        listener = try ServerBootstrap(group: Self.thread).childChannelInitializer {
            [arrivals] channel in
            channel.eventLoop.makeCompletedFuture {
                try channel.pipeline.syncOperations.addHandler(Handler(arrivals))
            }
        }.bind(host: "127.0.0.1", port: 0).wait()
    }

    deinit { listener.close(promise: nil) }

    var url: String { "smtp://127.0.0.1:\(listener.localAddress?.port ?? 0)" }
    var mailCount: Int { arrivals.ids.withLock { $0.count } }
}
