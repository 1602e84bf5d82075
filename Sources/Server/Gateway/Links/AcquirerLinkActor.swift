import Environment
import ISO8583
import Payments
import Primitives
import Resilience

// A link to one acquirer.
//
//   stopped ── start ──▶ connecting ── stream open ──▶ signingOn ── 0810 RC 00 ──▶ up
//                            ▲                            │                        │
//                            │         refused, ended, no answer, echo unanswered  │
//                            └──── waiting (backoff) ◀────┴────────────────────────┘
//
// Each connection is a session. Messages arrive in the order of their writes within a session, but
// not between sessions: the reversal of an attempt in an older session waits for a quiet period
// first. A link lives for one term of its owner (`LinkOwner`), and writes only while the owner may:
// each write checks that with a fresh look at the clock.

/// Owns a link's connection: only this actor writes to it.
actor AcquirerLinkActor: LoopActor {
    private enum State {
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

    nonisolated let options: LinkOptions
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private let network: any Network
    private let random: any RandomSource
    private let metrics: GatewayMetrics
    private let onNotice: @Sendable (GatewayNotice) -> Void
    /// The region's name, which the host gets as the station.
    private let station: String
    private let owner: LinkFence
    /// Whether the owner may still write, by a fresh look at the clock.
    private let mayWrite: @Sendable () -> Bool
    private var state = State.stopped
    /// The number of the present connection.
    private var sessionNumber: UInt64 = 0
    private var session: LinkSession {
        LinkSession(group: owner.group, term: owner.term, stream: sessionNumber)
    }
    /// The end of the last session, or the start of the owner's term: no earlier owner can write
    /// after that.
    private var lastSessionEnd: MonotonicInstant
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
        base: .milliseconds(100), cap: AcquirerLinkActor.retryMax)!
    private var controlTrace: UInt32 = 0
    private var onLateApproval: (@Sendable (LinkSubject) -> Void)?
    private var onUnmatchedApproval: (@Sendable (UnmatchedApproval) -> Void)?

    /// The bytes that may wait for the socket: a few thousand messages. More are rejected, which is
    /// a definite answer.
    private static let unsentByteCountMax = 1 << 20
    /// The longest pause before reconnecting.
    private static let retryMax = Duration.seconds(5)
    /// The time for which a new link may fail to sign on before it counts as down: a host that
    /// allows one session notices the end of the last one by then.
    private static let openingMax = Duration.seconds(10)

    init(
        options: LinkOptions, station: String, owner: LinkFence, loop: any NodeLoop,
        network: any Network, random: any RandomSource, metrics: GatewayMetrics,
        onNotice: @escaping @Sendable (GatewayNotice) -> Void,
        mayWrite: @escaping @Sendable () -> Bool
    ) {
        self.options = options
        self.station = station
        self.owner = owner
        self.loop = loop
        self.network = network
        self.random = random
        self.metrics = metrics
        self.onNotice = onNotice
        self.mayWrite = mayWrite
        begunAt = loop.now
        lastSessionEnd = begunAt
    }

    func start(
        onLateApproval: @escaping @Sendable (LinkSubject) -> Void,
        onUnmatchedApproval: @escaping @Sendable (UnmatchedApproval) -> Void
    ) {
        self.onLateApproval = onLateApproval
        self.onUnmatchedApproval = onUnmatchedApproval
        connect()
    }

    /// Closes at once: data that was not written never will be, and messages in flight stay
    /// unanswered.
    func stop() {
        let stream = currentStream
        state = .stopped
        retryTimer?.cancel()
        echoTimer?.cancel()
        expiryTimer?.timer.cancel()
        expiryTimer = nil
        stream?.abort()
        endSession()
    }

    /// The state of the session.
    var sessionState: LinkStatus.Session {
        switch state {
        case .up: .up
        case .connecting, .signingOn, .waiting:
            isKnown || loop.now >= begunAt + Self.openingMax ? .down : .opening
        case .stopped: .down
        }
    }

    /// Messages in flight.
    var inFlightCount: Int { matcher.inFlightCount }

    /// The time until an earlier message can no longer arrive after a new one; nil when it already
    /// cannot, as within the same session.
    ///
    /// An earlier owner could write until this owner's term began.
    func timeToWait(behind original: LinkOrder.ReversedRequest) -> Duration? {
        if case .up = state, original.session == session { return nil }
        let rest = max(.zero, lastSessionEnd + options.quietPeriod - loop.now)
        return rest == .zero && original.isQuiet ? nil : rest
    }

    /// Writes `message` and waits for its answer, up to the link's timeout.
    ///
    /// - Parameters:
    ///   - sendBy: checked right before the write: nothing is written after this time.
    ///   - subject: notified of an approval after the timeout.
    func request(
        _ message: Message, subject: LinkSubject?, sendBy: MonotonicInstant
    ) async -> LinkReply {
        guard case .up(let stream) = state else { return .notSent(.refused) }
        let begun = loop.now
        let reply = await send(message, subject: subject, sendBy: sendBy, over: stream)
        metrics.concluded(reply, link: options.name, after: loop.now - begun)
        return reply
    }

    private func send(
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
        guard mayWrite() else { return .notSent(.elsewhere) }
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
        guard var bytes = try? Codec.encode(message, specification: .sunny1987) else { return nil }
        defer { for index in bytes.indices { bytes[index] = 0 } }
        return (try? Frame.encode(bytes, .link)).map { Secret($0) }
    }

    // MARK: The session

    private func connect() {
        state = .connecting
        network.connect(to: options.address, timeout: options.connectTimeout) { [self] result in
            onLoop { $0.connected(result) }
        }
    }

    private func connected(_ result: Result<any ByteStream, NetworkError>) {
        guard case .connecting = state else {
            if case .success(let stream) = result { stream.abort() }
            return
        }
        switch result {
        case .failure(let error):
            isKnown = true
            onNotice(
                .linkCannotConnect(link: options.name, region: station, reason: "\(error)"))
            retryLater()
        case .success(let stream):
            sessionNumber += 1
            endReason = nil
            decoder = FrameDecoder(.link)
            state = .signingOn(stream)
            stream.start(SessionHandler(link: self, session: sessionNumber))
            let session = sessionNumber
            Task { await self.signOn(stream, session: session) }
        }
    }

    private func signOn(_ stream: any ByteStream, session: UInt64) async {
        let reply = await send(
            control(.signOn), subject: nil, sendBy: loop.now + options.connectTimeout, over: stream)
        guard session == sessionNumber, case .signingOn = state else { return }
        guard case .answered(let answer, _) = reply, answer.responseCode?.isApproved == true else {
            if case .answered(let answer, _) = reply {
                let code = answer.responseCode.map { "\($0)" } ?? "none"
                end(stream, "sign-on refused with response code \(code)")
            } else {
                end(stream, "no answer to the sign-on")
            }
            return
        }
        state = .up(stream)
        isKnown = true
        backoff.reset()
        metrics.linkIsUp(options.name, station, true)
        onNotice(.linkIsUp(link: options.name, region: station))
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
        if code == .signOn { message.set(.privateData, text: StationElement.text(of: station)) }
        return message
    }

    private func retryLater() {
        state = .waiting
        retryTimer = loop.schedule(after: backoff.next(chance: random.next())) { [self] in
            onLoop { link in
                if case .waiting = link.state { link.connect() }
            }
        }
    }

    private func scheduleEcho() {
        echoTimer?.cancel()
        echoTimer = loop.schedule(after: options.echoInterval) { [self] in
            onLoop { link in
                guard case .up(let stream) = link.state else { return }
                Task { await link.echo(stream, session: link.sessionNumber) }
            }
        }
    }

    private func echo(_ stream: any ByteStream, session: UInt64) async {
        let reply = await send(
            control(.echoTest), subject: nil, sendBy: loop.now + options.connectTimeout,
            over: stream)
        guard session == sessionNumber, case .up = state else { return }
        switch reply {
        case .answered, .notSent(.elsewhere): scheduleEcho()
        case .notSent(.refused), .notSent(.impossible), .notSent(.tooEarly), .unanswered:
            end(stream, "no answer to an echo test")
        }
    }

    /// Leaves all messages of the ended session unanswered.
    private func endSession() {
        lastSessionEnd = loop.now
        metrics.linkIsUp(options.name, station, false)
        for token in matcher.expireAll(now: loop.now) {
            resume(token, .unanswered(.connectionLost, session: session))
        }
    }

    // MARK: Events of the stream

    fileprivate func received(_ bytes: [UInt8], session: UInt64) {
        guard session == sessionNumber else { return }
        decoder.feed(bytes)
        do {
            while let frame = try decoder.next() {
                switch frame {
                case .keepAlive: break
                case .message(let bytes):
                    received(try Codec.decode(bytes, specification: .sunny1987))
                }
            }
        } catch {
            // An unreadable message cannot be answered, and nothing after it can be read.
            metrics.protocolViolation(link: options.name)
            if let currentStream { end(currentStream, "bytes came that are no message") }
        }
    }

    private var currentStream: (any ByteStream)? {
        switch state {
        case .up(let stream), .signingOn(let stream): stream
        case .stopped, .connecting, .waiting: nil
        }
    }

    private func received(_ message: Message) {
        switch matcher.match(message, now: loop.now) {
        case .matched(let token):
            resume(token, .answered(message, session: session))
        case .late(let token):
            metrics.lateAnswer(link: options.name)
            if let subject = token.subject, mayHoldMoney(message) { onLateApproval?(subject) }
        case .duplicate:
            metrics.unmatchedAnswer(link: options.name)
        case .unknown:
            metrics.unmatchedAnswer(link: options.name)
            guard mayHoldMoney(message),
                let approval = UnmatchedApproval(message, link: options.name)
            else { return }
            onUnmatchedApproval?(approval)
        }
    }

    private func mayHoldMoney(_ answer: Message) -> Bool {
        guard let code = answer.responseCode else { return true }
        return code.isApproved || code == .partialApproval
    }

    fileprivate func ended(_ end: StreamEnd, session: UInt64) {
        guard session == sessionNumber else { return }
        switch state {
        case .stopped: return
        case .up:
            onNotice(
                .linkIsLost(link: options.name, region: station, reason: reason(of: end)))
        case .connecting, .waiting, .signingOn:
            onNotice(
                .linkCannotConnect(link: options.name, region: station, reason: reason(of: end)))
        }
        echoTimer?.cancel()
        endSession()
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
            resume(token, .unanswered(.timedOut, session: session))
        }
        scheduleExpiry()
    }

    private func resume(_ token: Token, _ reply: LinkReply) {
        waiting.removeValue(forKey: token.id)?.resume(returning: reply)
    }
}

/// Ties a connection to its session, so that a late callback of an old one has no effect.
private final class SessionHandler: ByteStreamHandler {
    private let link: AcquirerLinkActor
    private let session: UInt64

    init(link: AcquirerLinkActor, session: UInt64) {
        self.link = link
        self.session = session
    }

    func streamReceived(_ bytes: [UInt8]) {
        link.onLoop { $0.received(bytes, session: session) }
    }

    func streamDrained() {}

    func streamEnded(_ end: StreamEnd) {
        link.onLoop { $0.ended(end, session: session) }
    }
}
