package import Connectors
package import Environment
import ISO8583
package import ISO8583Connector
package import Links
import Payments
package import Primitives
import Resilience

// A link to one acquirer that speaks ISO 8583 over TCP.
//
//   stopped ── start ──▶ connecting ── stream open ──▶ signingOn ── 0810 RC 00 ──▶ up
//                            ▲                            │                        │
//                            │         refused, ended, no answer, echo unanswered  │
//                            └──── waiting (backoff) ◀────┴────────────────────────┘
//
// Messages arrive in the order of their writes within a connection, but not between connections:
// the reversal of an attempt of an older connection waits for a quiet period first. A link lives
// for one term of its owner (`LinkOwner`), and writes only while the owner may: each write checks
// that with a fresh look at the clock.

/// Owns a link's connection: only this actor writes to it.
package actor ISO8583Transport: LinkTransport {
    private enum Phase {
        case stopped
        case connecting
        case signingOn(any ByteStream)
        case up(any ByteStream)
        case waiting
    }

    private struct Token: Sendable {
        let id: UInt64
        let subject: LinkSubject?
    }

    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private let connector: ISO8583Connector
    private let parts: TransportParts
    private var options: LinkOptions { parts.options }
    private var metrics: LinkMetrics { parts.metrics }
    /// The region's name, which the host gets as the station.
    private var station: String { parts.region }
    private var phase = Phase.stopped
    /// The number of the present connection.
    private var connectionNumber: UInt64 = 0
    private var connection: LinkConnection {
        LinkConnection(group: parts.owner.group, term: parts.owner.term, stream: connectionNumber)
    }
    /// The end of the last connection, or the start of the owner's term: no earlier owner can
    /// write after that.
    private var lastConnectionEnd: MonotonicInstant
    private let begunAt: MonotonicInstant
    /// The reason why this side ends the connection, if it does.
    private var endReason: String?
    /// Whether the link has ever been up or down; it is new until then.
    private var isKnown = false
    private var decoder = FrameDecoder(.link)
    private var matcher = InFlightMatcher<Token>()
    private var waiting: [UInt64: Resumption<LinkReply>] = [:]
    private var nextTokenID: UInt64 = 1
    private var expiryTimer: (timer: any LoopTimer, instant: MonotonicInstant)?
    private var echoTimer: (any LoopTimer)?
    private var retryTimer: (any LoopTimer)?
    private var backoff = Backoff(
        base: .milliseconds(100), cap: ISO8583Transport.retryMax)!
    private var controlTrace: UInt32 = 0

    /// The bytes that may wait for the socket: a few thousand messages. More are rejected, which is
    /// a definite answer.
    private static let unsentByteCountMax = 1 << 20
    /// The longest pause before reconnecting.
    private static let retryMax = Duration.seconds(5)
    /// The time for which a new link may fail to sign on before it counts as down: a host that
    /// allows one connection notices the end of the last one by then.
    private static let openingMax = Duration.seconds(10)

    package init(_ connector: ISO8583Connector, _ parts: TransportParts) {
        self.connector = connector
        self.parts = parts
        loop = parts.loop
        begunAt = parts.loop.now
        lastConnectionEnd = begunAt
    }

    package func start() { connect() }

    package func stop() {
        let stream = currentStream
        phase = .stopped
        retryTimer?.cancel()
        echoTimer?.cancel()
        expiryTimer?.timer.cancel()
        expiryTimer = nil
        stream?.abort()
        endConnection()
    }

    package var state: LinkStatus.Connection {
        switch phase {
        case .up: .up
        case .connecting, .signingOn, .waiting:
            isKnown || loop.now >= begunAt + Self.openingMax ? .down : .opening
        case .stopped: .down
        }
    }

    package var inFlightCount: Int { matcher.inFlightCount }

    /// Within one connection a reversal may follow its request at once.
    package func timeToWait(behind original: LinkOrder.ReversedRequest) -> Duration? {
        if case .up = phase, original.connection == connection { return nil }
        let rest = max(.zero, lastConnectionEnd + options.quietPeriod - loop.now)
        return rest == .zero && original.isQuiet ? nil : rest
    }

    package func send(
        _ message: LinkMessage, card: OpenCard?, subject: LinkSubject?, sendBy: MonotonicInstant
    ) async -> LinkReply {
        guard case .up(let stream) = phase else { return .notSent(.refused) }
        guard var message = connector.decode(message) else { return .notSent(.impossible) }
        defer { if card != nil { message.wipe() } }
        if let id = options.acquirerID { message.add(acquirerID: id) }
        if let card { message.add(number: card.number, verificationCode: card.verificationCode) }
        return await write(message, subject: subject, sendBy: sendBy, over: stream)
    }

    private func write(
        _ message: Message, subject: LinkSubject?, sendBy: MonotonicInstant,
        over stream: any ByteStream
    ) async -> LinkReply {
        guard stream.unsentByteCount < Self.unsentByteCountMax else { return .notSent(.refused) }
        let token = Token(id: nextTokenID, subject: subject)
        nextTokenID += 1
        guard var frame = frame(message) else { return .notSent(.impossible) }
        defer { frame.wipe() }
        let now = loop.now
        guard now < sendBy else { return .notSent(.impossible) }
        guard parts.mayWrite() else { return .notSent(.elsewhere) }
        do {
            try matcher.register(message, token: token, deadline: now + options.answerTimeout)
        } catch {
            return .notSent(.refused)
        }
        return await loop.suspend { resumption in
            waiting[token.id] = resumption
            frame.reveal { stream.write($0) }
            // The connection has copied the frame, or owns it from here on.
            frame.wipe()
            metrics.messageSent(link: options.name)
            scheduleExpiry()
        }
    }

    private func frame(_ message: Message) -> Secret<[UInt8]>? {
        guard var bytes = try? Codec.encode(message, specification: connector.specification) else {
            return nil
        }
        defer { for index in bytes.indices { bytes[index] = 0 } }
        return (try? Frame.encode(bytes, .link)).map { Secret($0) }
    }

    // MARK: The connection

    private func connect() {
        phase = .connecting
        parts.network.connect(to: options.address, timeout: options.connectTimeout) {
            [self] result in
            onLoop { $0.connected(result) }
        }
    }

    private func connected(_ result: Result<any ByteStream, NetworkError>) {
        guard case .connecting = phase else {
            if case .success(let stream) = result { stream.abort() }
            return
        }
        switch result {
        case .failure(let error):
            isKnown = true
            parts.onNotice(
                .cannotConnect(link: options.name, region: station, reason: "\(error)"))
            retryLater()
        case .success(let stream):
            connectionNumber += 1
            endReason = nil
            decoder = FrameDecoder(.link)
            phase = .signingOn(stream)
            stream.start(ConnectionHandler(link: self, connection: connectionNumber))
            let connection = connectionNumber
            Task { await self.signOn(stream, connection: connection) }
        }
    }

    private func signOn(_ stream: any ByteStream, connection: UInt64) async {
        let reply = await write(
            control(.signOn), subject: nil, sendBy: loop.now + options.connectTimeout, over: stream)
        guard connection == connectionNumber, case .signingOn = phase else { return }
        guard case .answered(let answer, _) = reply else {
            return end(stream, "no answer to the sign-on")
        }
        let code = connector.decode(answer)?.responseCode
        guard code?.isApproved == true else {
            return end(stream, "sign-on refused with response code \(code?.description ?? "none")")
        }
        phase = .up(stream)
        isKnown = true
        backoff.reset()
        metrics.linkIsUp(options.name, station, true)
        parts.onNotice(.up(link: options.name, region: station))
        scheduleEcho()
    }

    private func end(_ stream: any ByteStream, _ reason: String) {
        endReason = reason
        stream.abort()
    }

    private func control(_ code: NetworkManagementCode) -> Message {
        controlTrace = controlTrace % 999_999 + 1
        var message = Message.networkManagement(
            code, trace: TraceNumber(controlTrace)!, at: TransmissionTime(loop.wallTime))
        message.set(.terminal, text: "CONTROL ")
        if code == .signOn { message.add(station: station) }
        return message
    }

    private func retryLater() {
        phase = .waiting
        retryTimer = loop.schedule(after: backoff.next(chance: parts.random.next())) { [self] in
            onLoop { link in
                if case .waiting = link.phase { link.connect() }
            }
        }
    }

    private func scheduleEcho() {
        echoTimer?.cancel()
        echoTimer = loop.schedule(after: options.echoInterval) { [self] in
            onLoop { link in
                guard case .up(let stream) = link.phase else { return }
                Task { await link.echo(stream, connection: link.connectionNumber) }
            }
        }
    }

    private func echo(_ stream: any ByteStream, connection: UInt64) async {
        let reply = await write(
            control(.echoTest), subject: nil, sendBy: loop.now + options.connectTimeout,
            over: stream)
        guard connection == connectionNumber, case .up = phase else { return }
        switch reply {
        case .answered, .notSent(.elsewhere): scheduleEcho()
        case .notSent(.refused), .notSent(.impossible), .notSent(.tooEarly), .unanswered:
            end(stream, "no answer to an echo test")
        }
    }

    /// Leaves all messages of the ended connection unanswered.
    private func endConnection() {
        lastConnectionEnd = loop.now
        metrics.linkIsUp(options.name, station, false)
        for token in matcher.expireAll(now: loop.now) {
            resume(token, .unanswered(.connectionLost, connection: connection))
        }
    }

    // MARK: Events of the stream

    fileprivate func received(_ bytes: [UInt8], connection: UInt64) {
        guard connection == connectionNumber else { return }
        decoder.feed(bytes)
        do {
            while let frame = try decoder.next() {
                switch frame {
                case .keepAlive: break
                case .message(let bytes): try received(message: bytes)
                }
            }
        } catch {
            // An unreadable message cannot be answered, and nothing after it can be read.
            metrics.protocolViolation(link: options.name)
            if let currentStream { end(currentStream, "bytes came that are no message") }
        }
    }

    private var currentStream: (any ByteStream)? {
        switch phase {
        case .up(let stream), .signingOn(let stream): stream
        case .stopped, .connecting, .waiting: nil
        }
    }

    private func received(message bytes: ArraySlice<UInt8>) throws(MessageError) {
        let message = try Codec.decode(bytes, specification: connector.specification)
        switch matcher.match(message, now: loop.now) {
        case .matched(let token):
            resume(token, .answered(LinkMessage(Array(bytes)), connection: connection))
        case .late(let token):
            metrics.lateAnswer(link: options.name)
            guard let subject = token.subject, message.mayHoldMoney else { return }
            parts.onLateApproval(.remembered(subject))
        case .duplicate:
            metrics.unmatchedAnswer(link: options.name)
        case .unknown:
            metrics.unmatchedAnswer(link: options.name)
            guard let approval = UnmatchedApproval(message, link: options.name) else { return }
            parts.onLateApproval(.unmatched(approval))
        }
    }

    fileprivate func ended(_ end: StreamEnd, connection: UInt64) {
        guard connection == connectionNumber else { return }
        switch phase {
        case .stopped: return
        case .up:
            parts.onNotice(
                .lost(link: options.name, region: station, reason: reason(of: end)))
        case .connecting, .waiting, .signingOn:
            parts.onNotice(
                .cannotConnect(link: options.name, region: station, reason: reason(of: end)))
        }
        echoTimer?.cancel()
        endConnection()
        retryLater()
    }

    private func reason(of end: StreamEnd) -> String {
        if let endReason { return endReason }
        switch end {
        case .closedByPeer: return "closed by the acquirer"
        case .closedHere: return "closed"
        case .failed(let error): return "\(error)"
        }
    }

    // MARK: Time

    private func scheduleExpiry() {
        guard let next = matcher.nextInstant else { return }
        if let scheduled = expiryTimer {
            guard next < scheduled.instant else { return }
            scheduled.timer.cancel()
        }
        let timer = loop.schedule(after: max(.zero, next - loop.now)) { [self] in
            onLoop { $0.expire() }
        }
        expiryTimer = (timer, next)
    }

    private func expire() {
        expiryTimer = nil
        for token in matcher.expire(now: loop.now) {
            resume(token, .unanswered(.timedOut, connection: connection))
        }
        scheduleExpiry()
    }

    private func resume(_ token: Token, _ reply: LinkReply) {
        waiting.removeValue(forKey: token.id)?.resume(returning: reply)
    }
}

/// Ties a stream to its connection, so that a late callback of an old one has no effect.
private final class ConnectionHandler: ByteStreamHandler {
    private let link: ISO8583Transport
    private let connection: UInt64

    init(link: ISO8583Transport, connection: UInt64) {
        self.link = link
        self.connection = connection
    }

    func streamReceived(_ bytes: [UInt8]) {
        link.onLoop { $0.received(bytes, connection: connection) }
    }

    func streamDrained() {}

    func streamEnded(_ end: StreamEnd) {
        link.onLoop { $0.ended(end, connection: connection) }
    }
}
