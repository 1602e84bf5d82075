import NIOCore
import WebWire

/// Asks a proxy for a tunnel, and leaves the pipeline once that stands. All of it runs on the
/// connection's loop.
final class ProxyHandshake: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = ByteBuffer

    private let proxy: WebProxy
    private var opened: EventLoopPromise<Void>?
    private var reader = TunnelReader()

    private init(_ proxy: WebProxy, _ opened: EventLoopPromise<Void>) {
        (self.proxy, self.opened) = (proxy, opened)
    }

    /// On the channel's loop. The caller closes the channel after a failure.
    static func open(
        _ channel: any Channel, at proxy: WebProxy, to host: String, port: Int,
        within time: Duration
    ) -> EventLoopFuture<Void> {
        let opened = channel.eventLoop.makePromise(of: Void.self)
        let handshake = ProxyHandshake(proxy, opened)
        do { try channel.pipeline.syncOperations.addHandler(handshake) } catch {
            handshake.fail("has closed the connection")
        }
        let timer = channel.eventLoop.assumeIsolated().scheduleTask(in: TimeAmount(time)) {
            handshake.fail("opens no tunnel in time")
        }
        channel.writeAndFlush(ByteBuffer(bytes: proxy.request(to: host, port: port)), promise: nil)
        return opened.futureResult.always { _ in timer.cancel() }
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        switch reader.receive(unwrapInboundIn(data).readableBytesView) {
        case nil: break
        case .refused(let reason): fail(reason)
        case .open(let first):
            // Neither TLS nor HTTP lets the server speak first.
            guard first.isEmpty else { return fail("sends bytes before the request") }
            context.pipeline.syncOperations.removeHandler(context: context, promise: nil)
            opened.take()?.succeed()
        }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        fail("has closed the connection")
    }

    func channelInactive(context: ChannelHandlerContext) { fail("has closed the connection") }

    private func fail(_ reason: String) {
        opened.take()?.fail(HTTPFailure.notSent(.noTunnel("\(proxy) \(reason)")))
    }
}
