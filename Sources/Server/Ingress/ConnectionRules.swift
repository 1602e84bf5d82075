package import NIOCore
package import NIOHTTP1
import Primitives

// The persistence of a connection after a request (RFC 9112, section 9.3), which the server library
// does not provide, for the listeners that it runs. The library's own parts have no version of
// HTTP, so that this handler is directly behind the decoder:
//
//   request ─▶ its version, `Connection` and `Expect` are remembered, in order
//   answer  ─▶ announces whether the connection persists ─▶ closed behind it otherwise

/// Applies the rules of its requests to one connection.
package final class ConnectionRules: ChannelDuplexHandler, RemovableChannelHandler {
    package typealias InboundIn = HTTPServerRequestPart
    package typealias InboundOut = HTTPServerRequestPart
    package typealias OutboundIn = HTTPServerResponsePart
    package typealias OutboundOut = HTTPServerResponsePart

    /// A request without its whole answer.
    private struct Exchange {
        let version: HTTPVersion
        /// Whether the connection outlasts it.
        var persists: Bool
        var awaitsContinue: Bool
        /// The decoder stops behind such a request, and would keep every further byte.
        let asksForUpgrade: Bool
    }

    /// A client sends the next requests before it has the answers: in the order of both.
    private var exchanges: [Exchange] = []
    /// The last answer was sent: further input is no request.
    private var isOver = false
    /// The newest parts of a body that is not complete. If its client goes away, the responder may
    /// never get them, and they may hold a card number.
    private var openBody: [ByteBuffer] = []

    /// More than back-pressure lets wait for the responder.
    private static let openPartCountMax = 32

    private let gate: ConnectionGate?

    /// - Parameter gate: Learns when a head is whole, and when the next one is due.
    package init(gate: ConnectionGate? = nil) {
        self.gate = gate
    }

    package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let part = unwrapInboundIn(data)
        guard !isOver else {
            if case .body(let bytes) = part { bytes.wipe() }
            return
        }
        switch part {
        case .head(let head):
            gate?.headArrived()
            let awaits =
                !head.version.isOld
                && head.headers[canonicalForm: "expect"].contains {
                    $0.lowercased() == "100-continue"
                }
            let upgrades = head.method == .CONNECT || head.headers.contains(name: "upgrade")
            exchanges.append(
                Exchange(
                    version: head.version, persists: head.isKeepAlive && !upgrades,
                    awaitsContinue: awaits, asksForUpgrade: upgrades))
        case .body(let bytes):
            if openBody.count == Self.openPartCountMax { openBody.removeFirst() }
            openBody.append(bytes)
            // The client did not wait for a 100.
            if !exchanges.isEmpty { exchanges[exchanges.count - 1].awaitsContinue = false }
        case .end:
            openBody.removeAll(keepingCapacity: true)
            if exchanges.last?.asksForUpgrade == true { gate?.discardInput() }
        }
        context.fireChannelRead(data)
    }

    /// The decoder reports a body that breaks off as an error. The responder gets that too, and
    /// discards whatever it has read of these parts.
    package func errorCaught(context: ChannelHandlerContext, error: any Error) {
        wipeOpenBody()
        context.fireErrorCaught(error)
    }

    package func handlerRemoved(context: ChannelHandlerContext) { wipeOpenBody() }

    private func wipeOpenBody() {
        for part in openBody { part.wipe() }
        openBody = []
    }

    package func write(
        context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?
    ) {
        switch unwrapOutboundIn(data) {
        case .head(var head) where !exchanges.isEmpty:
            finish(&head)
            context.write(wrapOutboundOut(.head(head)), promise: promise)
        case .head, .body:
            context.write(data, promise: promise)
        case .end:
            let last = exchanges.isEmpty ? nil : exchanges.removeFirst()
            if exchanges.isEmpty { gate?.becameIdle() }
            guard let last, !last.persists else { return context.write(data, promise: promise) }
            isOver = true
            let written = promise ?? context.eventLoop.makePromise(of: Void.self)
            let channel = context.channel
            written.futureResult.whenSuccess { channel.closeAfterLastAnswer() }
            context.write(data, promise: written)
        }
    }

    /// Adds the header fields for the connection's end.
    private func finish(_ head: inout HTTPResponseHead) {
        let version = exchanges[0].version
        // An answer to HTTP/1.0 has no chunks: without a length it ends with the connection.
        if version.isOld {
            head.version = .http1_0
            let hasLength = head.headers.contains(name: "content-length")
            if !hasLength { exchanges[0].persists = false }
        }
        // A client that got no interim response may send its body or not: the next bytes are
        // ambiguous.
        if exchanges[0].awaitsContinue { exchanges[0].persists = false }
        let isClosed = head.headers[canonicalForm: "connection"].contains {
            $0.lowercased() == "close"
        }
        if isClosed { exchanges[0].persists = false }
        if let value = version.connectionField(persists: exchanges[0].persists) {
            head.headers.replaceOrAdd(name: "connection", value: value)
        }
    }
}

/// Puts the rules behind the library's decoder, as soon as it is added itself.
final class ConnectionRulesInstaller: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = Never

    func handlerAdded(context: ChannelHandlerContext) {
        let pipeline = context.pipeline.syncOperations
        guard
            let decoder = try? pipeline.handler(type: ByteToMessageHandler<HTTPRequestDecoder>.self)
        else {
            // Streams of HTTP/2 need none of these rules.
            precondition(
                context.channel.parent?.parent != nil,
                "the server library has no decoder where it used to be")
            try? context.channel.parent?.pipeline.syncOperations.handler(type: ConnectionGate.self)
                .streamOpened(context.channel)
            return
        }
        do {
            let gate = try pipeline.handler(type: ConnectionGate.self)
            try pipeline.addHandler(ConnectionRules(gate: gate), position: .after(decoder))
        } catch {
            // The connection has ended already.
        }
    }
}

extension HTTPVersion {
    /// Before 1.1, which brought chunks, expectations and connections that persist by themselves.
    var isOld: Bool { major < 1 || major == 1 && minor < 1 }

    /// The value of an answer's `Connection`; nil where the version implies it.
    func connectionField(persists: Bool) -> String? {
        guard persists else { return "close" }
        return isOld ? "keep-alive" : nil
    }
}

extension Channel {
    /// Ends our side at once, and the rest a moment later: closed at once, the answer could be lost
    /// while the client is still sending.
    func closeAfterLastAnswer() {
        close(mode: .output, promise: nil)
        if isActive { closeSoon() }
    }

    /// Closes a moment after an answer: the rest of the request is not wanted, and the client has
    /// to have the answer before the end.
    func closeSoon() {
        eventLoop.scheduleTask(in: .seconds(2)) { self.close(promise: nil) }
    }
}
