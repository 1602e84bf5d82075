import MerchantAPI
package import NIOCore
package import NIOHTTP1
import Primitives

// A merchant's connection of HTTP/1, directly behind the decoder and without a task. It serves one
// request at a time, and the parts of later ones wait in a backlog:
//
//   idle ─▶ (at the node: the head) ─▶ reading ─▶ at the node ─▶ answer ─▶ idle
//    │            │                       │            ▲            │
//    │            │                       │            └ streaming ◀┤ a download has more parts
//    └────────────┴─── refused, or ───────┴─▶ over ◀────────────────┘ the last answer
//                      the input has ended
//
// A client that does not read gets no further answer or part, and a full backlog stops the reading
// of the socket. So a connection holds one answer, and a few reads.

/// Answers a merchant's requests on a connection of HTTP/1.
package final class MerchantConnection: ChannelDuplexHandler {
    package typealias InboundIn = HTTPServerRequestPart
    package typealias OutboundIn = Never
    package typealias OutboundOut = ByteBuffer

    private enum State {
        case idle
        case reading(MerchantExchange)
        /// The node checks a head, answers a request, or reads a part of a download.
        case atNode
        /// A download goes on once the client has taken what was written.
        case streaming(any BodyParts, offset: Int)
        /// Further input is no request.
        case over
    }

    private enum Input {
        case part(HTTPServerRequestPart)
        /// With the reason, if the decoder has rejected the bytes.
        case end(RequestRefusal?)
    }

    /// More than the three parts of a usual request, so that its socket is never paused.
    private static let backlogCountMax = 10

    private let connection: ClientConnection
    private let gate: ConnectionGate
    private let backend: MerchantBackend
    /// Nil outside the pipeline.
    private var context: ChannelHandlerContext?
    private var state = State.idle
    private var backlog = CircularBuffer<Input>(initialCapacity: 4)
    /// Of the request that is being served.
    private var framing = AnswerFraming()
    /// A write can deliver input and events before it returns.
    private var isAdvancing = false
    private var isReadHeld = false
    /// The listener shuts down.
    private var isDraining = false
    private var lastActivity = NIODeadline.distantPast
    private var idleCheck: Scheduled<Void>?

    private init(_ connection: ClientConnection, gate: ConnectionGate, backend: MerchantBackend) {
        self.connection = connection
        self.gate = gate
        self.backend = backend
    }

    /// Adds the decoder and a handler to the end of a pipeline that has a gate.
    package static func install(in channel: any Channel, backend: MerchantBackend) throws {
        let pipeline = channel.pipeline.syncOperations
        let gate = try pipeline.handler(type: ConnectionGate.self)
        let options = gate.connection.listener.options
        // The decoder cannot tell paths apart: the exchange holds all others to the bounds.
        let room = ProcessorReturn.resultByteCountMax
        var limits = NIOHTTPDecoderLimitConfiguration()
        limits.maxHeaderFieldSize = options.headerFieldByteCountMax + room
        limits.maxHeaderListSize = options.headerListByteCountMax + room
        limits.maxHeaderFieldCount = options.headerFieldCountMax
        // Behind a request for an upgrade the decoder stops reading, and would keep every byte.
        // Otherwise it keeps less than a head.
        try pipeline.addHandlers(
            ByteToMessageHandler(
                HTTPRequestDecoder(limitConfiguration: limits),
                maximumBufferSize: 2 * (options.headerListByteCountMax + room)),
            MerchantConnection(gate.connection, gate: gate, backend: backend))
    }

    // MARK: Events

    package func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
        lastActivity = context.eventLoop.now
        checkIdleness()
    }

    package func handlerRemoved(context: ChannelHandlerContext) {
        stopServing()
        idleCheck?.cancel()
        idleCheck = nil
        self.context = nil
    }

    package func channelInactive(context: ChannelHandlerContext) { stopServing() }

    package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let part = Self.unwrapInboundIn(data)
        if case .over = state {
            if case .body(let bytes) = part { bytes.wipe() }
            return
        }
        if case .head = part { gate.headArrived() }
        backlog.append(.part(part))
        advance()
    }

    package func errorCaught(context: ChannelHandlerContext, error: any Error) {
        if case ByteToMessageDecoderError.dataReceivedInErrorState(_, let bytes) = error {
            return bytes.wipe()
        }
        endInput((error as? HTTPParserError).map(RequestRefusal.init))
    }

    package func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if case ChannelEvent.inputClosed = event { return endInput(nil) }
        guard event is ChannelShouldQuiesceEvent else { return }
        isDraining = true
        if case .idle = state, backlog.isEmpty { close(context) }
    }

    package func channelWritabilityChanged(context: ChannelHandlerContext) { advance() }

    package func read(context: ChannelHandlerContext) {
        isReadHeld = backlog.count >= Self.backlogCountMax
        if !isReadHeld { context.read() }
    }

    /// The requests before the end are still answered.
    private func endInput(_ refusal: RequestRefusal?) {
        if case .over = state { return }
        backlog.append(.end(refusal))
        advance()
    }

    // MARK: Requests

    private func advance() {
        guard let context, !isAdvancing else { return }
        isAdvancing = true
        while step(context) {}
        isAdvancing = false
        if isReadHeld { read(context: context) }
    }

    /// Returns whether there was something to do.
    private func step(_ context: ChannelHandlerContext) -> Bool {
        switch state {
        case .atNode, .over:
            return false
        case .streaming(let rest, let offset):
            guard context.channel.isWritable else { return false }
            fetch(rest, at: offset, context)
        case .idle:
            guard !backlog.isEmpty, context.channel.isWritable else { return false }
            switch backlog.removeFirst() {
            case .part(.head(let head)):
                begin(head, context)
            case .part(.body), .part(.end):
                preconditionFailure("the decoder has passed a body without its head")
            case .end(let refusal):
                framing = AnswerFraming()
                end(refusal, context)
            }
        case .reading(let exchange):
            guard let input = backlog.popFirst() else { return false }
            read(input, of: exchange, context)
        }
        return true
    }

    private func begin(_ head: HTTPRequestHead, _ context: ChannelHandlerContext) {
        framing = AnswerFraming(for: head)
        let exchange = MerchantExchange(RequestHead(head), from: connection, to: backend)
        do { try exchange.checkHead() } catch { return sendLast(exchange.turnAway(error), context) }
        guard let head = exchange.headToCheck else { return beginBody(of: exchange, context) }
        state = .atNode
        let bound = NIOLoopBound((self, exchange), eventLoop: context.eventLoop)
        backend.entrance.check(head, isUpload: exchange.isUpload, on: context.eventLoop) { answer in
            let (handler, exchange) = bound.value
            let refusal = answer.map { exchange.turnAway($0) }
            handler.resume { context in
                guard let refusal else { return handler.beginBody(of: exchange, context) }
                handler.sendLast(refusal, context)
            }
        }
    }

    private func beginBody(of exchange: MerchantExchange, _ context: ChannelHandlerContext) {
        do { try exchange.beginBody() } catch { return sendLast(exchange.turnAway(error), context) }
        state = .reading(exchange)
        lastActivity = context.eventLoop.now
        // The exchange has refused every other expectation.
        if !exchange.head.expectations.isEmpty, !framing.version.isOld {
            context.writeAndFlush(Self.wrapOutboundOut(AnswerFraming.continuation), promise: nil)
        }
    }

    private func read(
        _ input: Input, of exchange: MerchantExchange, _ context: ChannelHandlerContext
    ) {
        do throws(RequestRefusal) {
            switch input {
            case .part(.head):
                preconditionFailure("the decoder has passed a head within a body")
            case .part(.body(let bytes)):
                lastActivity = context.eventLoop.now
                try exchange.add(bytes)
            case .part(.end):
                submit(try exchange.request(), of: exchange, context)
            case .end(let refusal):
                end(refusal, context)
            }
        } catch {
            sendLast(exchange.turnAway(error), context)
        }
    }

    private func submit(
        _ request: APIRequest, of exchange: MerchantExchange, _ context: ChannelHandlerContext
    ) {
        state = .atNode
        let bound = NIOLoopBound((self, exchange), eventLoop: context.eventLoop)
        backend.entrance.respond(to: request, on: context.eventLoop) { answer in
            let (handler, exchange) = bound.value
            let encoded = exchange.finish(answer)
            handler.resume { handler.send(encoded, $0) }
        }
    }

    /// Goes on after a reply of the node, unless the connection has ended meanwhile.
    private func resume(_ body: (ChannelHandlerContext) -> Void) {
        guard let context, case .atNode = state else { return }
        body(context)
        advance()
    }

    // MARK: Answers

    private func send(_ answer: APIResponse, _ context: ChannelHandlerContext) {
        guard !answer.isWithheld else { return close(context) }
        if isDraining, backlog.isEmpty { framing.persists = false }
        write(
            framing.bytes(of: answer), before: framing.omitsBody ? nil : answer.rest,
            at: answer.body.count, context)
    }

    /// Answers a request whose rest is not wanted.
    private func sendLast(_ answer: APIResponse, _ context: ChannelHandlerContext) {
        framing.persists = false
        closeAfter(framing.bytes(of: answer), context)
    }

    private func end(_ refusal: RequestRefusal?, _ context: ChannelHandlerContext) {
        guard let refusal, context.channel.isActive else {
            return closeAfter(ByteBuffer(), context)
        }
        sendLast(backend.refuse(refusal), context)
    }

    /// Writes an answer up to an offset of its body.
    private func write(
        _ bytes: ByteBuffer, before rest: (any BodyParts)?, at offset: Int,
        _ context: ChannelHandlerContext
    ) {
        context.writeAndFlush(Self.wrapOutboundOut(bytes), promise: nil)
        // A write that fails closes the connection at once.
        guard case .atNode = state else { return }
        if let rest, offset < rest.byteCount {
            state = .streaming(rest, offset: offset)
        } else if !framing.persists || isDraining && backlog.isEmpty {
            closeAfter(ByteBuffer(), context)
        } else {
            state = .idle
            lastActivity = context.eventLoop.now
            if backlog.isEmpty { gate.becameIdle() }
        }
    }

    private func fetch(_ rest: any BodyParts, at offset: Int, _ context: ChannelHandlerContext) {
        state = .atNode
        context.eventLoop.makeFutureWithTask { try await rest.part(at: offset) }
            .assumeIsolated().whenComplete { [self] result in
                resume { context in
                    // The client sees that the length is not reached.
                    guard case .success(let part) = result else { return close(context) }
                    write(ByteBuffer(bytes: part), before: rest, at: offset + part.count, context)
                }
            }
    }

    // MARK: The end

    /// Closes once these bytes, and all before them, are in the socket.
    private func closeAfter(_ bytes: ByteBuffer, _ context: ChannelHandlerContext) {
        stopServing()
        lastActivity = context.eventLoop.now
        let channel = context.channel
        context.writeAndFlush(Self.wrapOutboundOut(bytes)).whenComplete { _ in
            channel.closeAfterLastAnswer()
        }
    }

    private func close(_ context: ChannelHandlerContext) {
        stopServing()
        context.close(promise: nil)
    }

    /// Drops the requests that wait. Their bodies may hold card numbers.
    private func stopServing() {
        state = .over
        while let input = backlog.popFirst() {
            if case .part(.body(let bytes)) = input { bytes.wipe() }
        }
    }

    /// One timer serves all requests: it looks at the last activity, and sets itself again.
    private func checkIdleness() {
        guard let context else { return }
        let now = context.eventLoop.now
        let deadline = (owesAnswer ? now : lastActivity) + connection.listener.idleTimeout
        guard now < deadline else { return close(context) }
        idleCheck = context.eventLoop.assumeIsolated().scheduleTask(deadline: deadline) { [self] in
            checkIdleness()
        }
    }

    private var owesAnswer: Bool {
        switch state {
        case .atNode, .streaming: true
        case .idle: if case .part? = backlog.first { true } else { false }
        case .reading, .over: false
        }
    }
}
