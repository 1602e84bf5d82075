import MerchantAPI
package import NIOCore

// The first handler of a connection, in front of TLS:
//
//   accepted ─▶ PROXY header ─▶ handshake and first head ─▶ in use ◀─▶ between requests
//               └───────────── one deadline ─────────────┘     ▲            │ first byte
//                                                              └─ later head, a deadline of its own
//
// It closes the socket itself, as TLS would wait for the slow client's farewell.

/// Reads the PROXY header of a connection, and bounds the time that its heads take.
package final class ConnectionGate: ChannelInboundHandler {
    package typealias InboundIn = ByteBuffer
    package typealias InboundOut = ByteBuffer

    private enum State {
        /// With the bytes of the header so far.
        case awaitingProxyHeader(ByteBuffer?)
        case awaitingHead
        /// A request has no whole answer yet. HTTP/2 stays here, as its other frames are no heads.
        case inUse
        case betweenRequests(hasRead: Bool)
        /// The last request is whole, and the connection ends behind its answer.
        case ending
        case closed
    }

    let connection: ClientConnection
    private var state: State
    private var deadline: Scheduled<Void>?
    private var streamCount = 0
    /// Runs while a connection of HTTP/2 has no stream.
    private var idleDeadline: Scheduled<Void>?

    package init(_ connection: ClientConnection) {
        self.connection = connection
        state = connection.listener.proxies.sendHeader ? .awaitingProxyHeader(nil) : .awaitingHead
    }

    package func channelActive(context: ChannelHandlerContext) {
        context.fireChannelActive()
        guard connection.listener.proxies.admits(connection.peer) else {
            return drop(.untrustedProxy, context)
        }
        startDeadline(context)
        connection.open(context.channel)
        if case .awaitingHead = state { connection.beginWait() }
    }

    package func handlerRemoved(context: ChannelHandlerContext) {
        state = .closed
        endWait()
        idleDeadline?.cancel()
        connection.close()
    }

    package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        switch state {
        case .awaitingProxyHeader(let earlier):
            readProxyHeader(unwrapInboundIn(data), after: earlier, context)
        case .awaitingHead, .inUse:
            context.fireChannelRead(data)
        case .betweenRequests:
            state = .betweenRequests(hasRead: true)
            context.fireChannelRead(data)
        case .ending, .closed:
            unwrapInboundIn(data).wipe()
        }
    }

    /// Most heads come in one piece, and so need no timer. TLS passes its bytes on only now.
    package func channelReadComplete(context: ChannelHandlerContext) {
        context.fireChannelReadComplete()
        guard case .betweenRequests(hasRead: true) = state else { return }
        state = .awaitingHead
        startDeadline(context)
        connection.beginWait()
    }

    package func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if let reason = event as? ConnectionDrop { return drop(reason, context) }
        context.fireUserInboundEventTriggered(event)
        // A shutdown would wait for a handshake.
        if event is ChannelShouldQuiesceEvent, deadline != nil { context.close(promise: nil) }
    }

    func headArrived() {
        if case .closed = state { return }
        state = .inUse
        endWait()
    }

    /// A stream of HTTP/2 begins with a whole head. Without streams the server library only asks
    /// the client to leave, which one in the middle of a head need not do.
    func streamOpened(_ stream: any Channel) {
        headArrived()
        streamCount += 1
        idleDeadline?.cancel()
        stream.closeFuture.assumeIsolated().whenComplete { [self] _ in
            streamCount -= 1
            guard streamCount == 0, case .inUse = state, let socket = stream.parent else { return }
            let listener = connection.listener
            idleDeadline = Self.drop(socket, after: listener.idleTimeout + listener.headTimeout)
        }
    }

    /// All requests of a connection of HTTP/1 are answered.
    func becameIdle() {
        if case .inUse = state { state = .betweenRequests(hasRead: false) }
    }

    func discardInput() {
        if case .inUse = state { state = .ending }
    }

    private func readProxyHeader(
        _ new: ByteBuffer, after earlier: ByteBuffer?, _ context: ChannelHandlerContext
    ) {
        var bytes = earlier ?? new
        if earlier != nil {
            bytes.writeImmutableBuffer(new)
            // A request may follow the header, and only its copy is wiped later.
            new.wipe()
        }
        switch ProxyHeader(bytes.readableBytesView) {
        case .incomplete:
            state = .awaitingProxyHeader(bytes)
        case .malformed:
            bytes.wipe()
            drop(.proxyHeader, context)
        case .complete(let client, let byteCount):
            state = .awaitingHead
            if let client { connection.relay(client) }
            connection.beginWait()
            bytes.moveReaderIndex(forwardBy: byteCount)
            if bytes.readableBytes > 0 { context.fireChannelRead(wrapInboundOut(bytes)) }
        }
    }

    private func startDeadline(_ context: ChannelHandlerContext) {
        deadline = Self.drop(context.channel, after: connection.listener.headTimeout)
    }

    private static func drop(_ channel: any Channel, after delay: TimeAmount) -> Scheduled<Void> {
        channel.eventLoop.scheduleTask(in: delay) {
            channel.pipeline.fireUserInboundEventTriggered(ConnectionDrop.slowHead)
        }
    }

    private func endWait() {
        guard let deadline else { return }
        deadline.cancel()
        self.deadline = nil
        connection.endWait()
    }

    private func drop(_ reason: ConnectionDrop, _ context: ChannelHandlerContext) {
        if case .closed = state { return }
        state = .closed
        connection.listener.onDrop(reason)
        context.close(promise: nil)
    }
}
