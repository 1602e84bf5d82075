import DequeModule
import NIOCore
import NIOPosix
import NIOSSL
import NIOTLS

import struct Environment.SocketAddress

/// One kind of requests, over keep-alive connections of its own with one request each at a time.
struct LoadTraffic {
    /// The connections go to these in turn.
    var addresses: [SocketAddress]
    var connectionCount: Int
    /// Open loop: requests are due at this rate whatever the answers do, and a latency counts from
    /// when its request was due, so that a slow server cannot slow down its own measurement. Nil
    /// for a closed loop, where each answer is followed by the next request.
    var perSecond: Double?
    var tls: NIOSSLContext?
    var makeClient: () -> any LoadClient
    /// The time that an answer is expected to take, beside the generator's patience.
    var answerTime: TimeAmount = .zero
    /// An HTTP request with which each connection opens: a node keeps only so many silent ones.
    var greeting: [UInt8] = []
    /// Whether 429 counts apart from failures, and has no latency.
    var mayBeShed: Bool = false

    /// The same as an open loop.
    func at(_ perSecond: Double) -> LoadTraffic {
        var traffic: LoadTraffic = self
        traffic.perSecond = max(1, perSecond)
        return traffic
    }
}

/// The protocol of one connection.
protocol LoadClient: AnyObject {
    func writeRequest(into bytes: inout ByteBuffer)

    /// Consumes `bytes` up to the answer's end, and returns whether it is the expected one; nil
    /// while more is needed. `reply` takes what the protocol owes the server meanwhile.
    func readAnswer(from bytes: inout ByteBuffer, reply: inout ByteBuffer) -> Bool?
}

/// Sends requests from one thread, which shares the cores with the servers.
enum LoadGenerator {
    enum Length {
        case seconds(Double)
        case requests(Int)
    }

    /// How long answers may stay away, and how long a load may outlast its time.
    static let patience: TimeAmount = .seconds(10)

    private static let threads: MultiThreadedEventLoopGroup = .init(numberOfThreads: 1)

    static func run(_ traffic: LoadTraffic, for length: Length) -> LoadResult {
        run([traffic], for: length)[0]
    }

    /// Connects, and then sends all of the traffic side by side. Blocks.
    static func run(_ traffic: [LoadTraffic], for length: Length) -> [LoadResult] {
        let loop: any EventLoop = threads.next()
        let loads: [Load] = traffic.map { traffic in
            let load: Load = Load(loop: loop, traffic, length: length)
            for number in 0..<traffic.connectionCount {
                let address: SocketAddress = traffic.addresses[number % traffic.addresses.count]
                LoadConnection(load, traffic.makeClient(), tls: traffic.tls).open(to: address)
            }
            return load
        }
        for load in loads { loop.execute { load.start() } }
        return loads.map { (try? $0.finished.futureResult.wait()) ?? LoadResult() }
    }
}

/// The schedule and the result of one traffic.
// Proof: after `init`, its variables are touched on `loop` only.
private final class Load: @unchecked Sendable {
    let loop: any EventLoop
    let finished: EventLoopPromise<LoadResult>
    let greeting: [UInt8]
    let mayBeShed: Bool
    private let perSecond: Double?
    private let patience: TimeAmount
    private let length: LoadGenerator.Length

    private var connections: [LoadConnection] = []
    /// The longest idle first, so that an open loop uses every server.
    private var idle: Deque<LoadConnection> = []
    private var result: LoadResult = LoadResult()
    private var sentCount: Int = 0
    private var wantedCount: Int = .max
    private var isRunning: Bool = false
    private var isTimerSet: Bool = false
    private var begun: NIODeadline = .distantPast
    private var end: NIODeadline = .distantFuture
    private var lastSent: NIODeadline = .distantPast
    /// Within the first interval, so that loads of one rate are not due at the same instants.
    private let phase: Double = .random(in: 0..<1)

    init(loop: any EventLoop, _ traffic: LoadTraffic, length: LoadGenerator.Length) {
        self.loop = loop
        greeting = traffic.greeting
        mayBeShed = traffic.mayBeShed
        perSecond = traffic.perSecond
        patience = LoadGenerator.patience + traffic.answerTime
        self.length = length
        finished = loop.makePromise()
    }

    func add(_ connection: LoadConnection) {
        connections.append(connection)
        idle.append(connection)
    }

    /// A connection that could not be made counts as a failed request.
    func refused() {
        result.fail()
        if result.firstFailure == nil { result.firstFailure = "no connection" }
    }

    func start() {
        isRunning = true
        begun = .now()
        lastSent = begun
        switch length {
        case .requests(let count): wantedCount = count
        case .seconds(let seconds):
            end = begun + .nanoseconds(Int64(seconds * 1e9))
            if let perSecond { wantedCount = max(1, Int(perSecond * seconds)) }
        }
        watch()
        send(at: begun)
    }

    func answered(_ connection: LoadConnection, due: NIODeadline, isExpected: Bool, isShed: Bool) {
        guard isRunning else { return }
        let now: NIODeadline = .now()
        if isExpected {
            result.record(now - due)
        } else if isShed {
            result.shedCount += 1
        } else {
            result.fail()
        }
        idle.append(connection)
        send(at: now)
    }

    /// Keeps the status line and the start of the body, as far as they are printable.
    func noteFailure(_ answer: ByteBufferView) {
        guard result.firstFailure == nil else { return }
        let body: ByteBufferView = answer.drop { $0 != UInt8(ascii: "{") }
        let bytes: [UInt8] = Array(answer.prefix { $0 != 13 }.prefix(60)) + [32] + body.prefix(200)
        result.firstFailure = bytes.split { !(33...126).contains($0) }
            .map { String(decoding: $0, as: UTF8.self) }.joined(separator: " ")
    }

    func broke(_ connection: LoadConnection, wasBusy: Bool) {
        connections.removeAll { $0 === connection }
        idle.removeAll { $0 === connection }
        guard isRunning else { return }
        if wasBusy { result.fail() }
        send(at: .now())
    }

    /// Gives the requests that are due to idle connections. The others need no queue: a request's
    /// number says when it was due.
    private func send(at now: NIODeadline) {
        if perSecond == nil, now >= end { wantedCount = sentCount }
        while isRunning, sentCount < wantedCount, !idle.isEmpty {
            let due: NIODeadline =
                perSecond.map {
                    begun + .nanoseconds(Int64((Double(sentCount) + phase) / $0 * 1e9))
                }
                ?? now
            guard due <= now else { return wake(at: due) }
            sentCount += 1
            lastSent = now
            idle.removeFirst().send(due: due)
        }
        if idle.count == connections.count { finish() }
    }

    private func wake(at due: NIODeadline) {
        guard !isTimerSet else { return }
        isTimerSet = true
        loop.scheduleTask(deadline: due) { [self] in
            isTimerSet = false
            send(at: .now())
        }
    }

    /// Gives up on a server that is silent, or too far behind.
    private func watch() {
        guard isRunning else { return }
        let isWaiting: Bool = idle.count < connections.count
        if isWaiting, .now() > min(lastSent, end) + patience { return finish() }
        loop.scheduleTask(in: .seconds(1)) { [self] in watch() }
    }

    private func finish() {
        guard isRunning else { return }
        isRunning = false
        let unsent: Int = wantedCount == .max ? 0 : wantedCount - sentCount
        result.fail(count: connections.count - idle.count + unsent)
        let now: NIODeadline = .now()
        let last: NIODeadline = end == .distantFuture ? now : max(now, end)
        result.seconds = Double((last - begun).nanoseconds) / 1e9
        for connection in connections { connection.close() }
        finished.succeed(result)
    }
}

// Proof: after `init`, its variables and its client are touched on the load's loop only.
private final class LoadConnection: ChannelInboundHandler, @unchecked Sendable {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private let load: Load
    private let client: any LoadClient
    private let tls: NIOSSLContext?
    /// Completed once, when the connection can be used or has failed.
    private var opening: EventLoopPromise<Void>?
    private var context: ChannelHandlerContext?
    private var received: ByteBuffer = ByteBuffer()
    private var outgoing: ByteBuffer = ByteBuffer()
    /// Of the request in flight.
    private var due: NIODeadline?

    init(_ load: Load, _ client: any LoadClient, tls: NIOSSLContext?) {
        self.load = load
        self.client = client
        self.tls = tls
    }

    /// Blocks until after the handshake, which is no part of any latency.
    func open(to address: SocketAddress) {
        let opened: EventLoopPromise<Void> = load.loop.makePromise()
        load.loop.execute { [self] in
            opening = opened
            let timeout: Scheduled<Void> = load.loop.scheduleTask(in: LoadGenerator.patience) {
                [self] in
                endOpening(isOpen: false)
                close()
            }
            opened.futureResult.whenComplete { _ in timeout.cancel() }
            guard
                let target = try? NIOCore.SocketAddress(
                    ipAddress: address.host, port: Int(address.port))
            else { return endOpening(isOpen: false) }
            ClientBootstrap(group: load.loop).channelInitializer { [self] channel in
                channel.eventLoop.makeCompletedFuture { try install(in: channel) }
            }.connect(to: target).whenFailure { [self] _ in endOpening(isOpen: false) }
        }
        try? opened.futureResult.wait()
    }

    private func install(in channel: any Channel) throws {
        if let tls {
            try channel.pipeline.syncOperations.addHandler(
                NIOSSLClientHandler(context: tls, serverHostname: "localhost"))
        }
        try channel.pipeline.syncOperations.addHandler(self)
    }

    private func endOpening(isOpen: Bool) {
        guard let promise = opening.take() else { return }
        if isOpen { load.add(self) } else { load.refused() }
        promise.succeed()
    }

    func send(due: NIODeadline) {
        self.due = due
        outgoing.clear()
        client.writeRequest(into: &outgoing)
        context?.writeAndFlush(wrapOutboundOut(outgoing), promise: nil)
    }

    func close() { context?.close(promise: nil) }

    func channelActive(context: ChannelHandlerContext) {
        self.context = context
        if tls == nil { greet() }
    }

    private func greet() {
        guard !load.greeting.isEmpty else { return endOpening(isOpen: true) }
        context?.writeAndFlush(wrapOutboundOut(ByteBuffer(bytes: load.greeting)), promise: nil)
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if case .handshakeCompleted? = event as? TLSUserEvent { greet() }
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        if received.readableBytes == 0 { received.clear() }
        received.writeImmutableBuffer(unwrapInboundIn(data))
        if opening != nil, !load.greeting.isEmpty,
            let isGreeted = HTTPBytes.readAnswer(from: &received, isExpected: { _ in true })
        {
            endOpening(isOpen: isGreeted)
        }
        guard let due else { return }
        outgoing.clear()
        let start: Int = received.readerIndex
        let isExpected: Bool? = client.readAnswer(from: &received, reply: &outgoing)
        var isShed: Bool = false
        if isExpected == false {
            let end: Int = received.readerIndex
            received.moveReaderIndex(to: start)
            isShed = load.mayBeShed && received.readableBytesView.starts(with: "HTTP/1.1 429".utf8)
            if !isShed { load.noteFailure(received.readableBytesView) }
            received.moveReaderIndex(to: end)
        }
        if outgoing.readableBytes > 0 {
            context.writeAndFlush(wrapOutboundOut(outgoing), promise: nil)
        }
        guard let isExpected, self.due != nil else { return }
        self.due = nil
        load.answered(self, due: due, isExpected: isExpected, isShed: isShed)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { close() }

    func channelInactive(context: ChannelHandlerContext) {
        self.context = nil
        endOpening(isOpen: false)
        load.broke(self, wasBusy: due.take() != nil)
    }
}
