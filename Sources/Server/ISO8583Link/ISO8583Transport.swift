package import Cluster
package import Connectors
package import Environment
import ISO8583
package import ISO8583Connector
package import Links
import MAC
import Payments
package import Primitives
import Resilience

// A link to one acquirer that speaks ISO 8583 in a dialect, over TCP or TLS.
//
//   stopped ── start ──▶ connecting ── MAC key works, ──▶ signingOn ── approved ──▶ up
//                            ▲         stream is open        │                      │
//                            │   refused, ended, no answer, echo unanswered, no MAC │
//                            └── waiting (next address, or backoff) ◀───────────────┘
//
// Messages arrive in the order of their writes within a connection, but not between connections:
// the reversal of an attempt of an older connection waits for a quiet period first. A link lives
// for one term of its owner (`LinkOwner`), and writes only while the owner may: each write checks
// that with a fresh look at the clock, after the wait for its MAC. A message of the host whose MAC
// is not right is dropped, so that its request times out and is reversed.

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

    /// A message of the host.
    private struct Arrival: Sendable {
        let message: Message
        let bytes: ArraySlice<UInt8>
        let header: [UInt8]
        let connection: UInt64
    }

    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private let connector: ISO8583Connector
    private let parts: TransportParts
    private let mac: LinkMAC?
    private var dialler: HostDialler
    private var dialect: Dialect { connector.dialect }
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
    private var endFault: HostFault?
    /// A failure of the MAC key, or of the host's last MAC.
    private var messageTrouble: LinkTrouble?
    /// Whether the link has ever been up or down; it is new until then.
    private var isKnown = false
    private var decoder: FrameDecoder
    private var matcher: InFlightMatcher<Token>
    private var waiting: [UInt64: Resumption<LinkReply>] = [:]
    /// Messages that wait for their MACs.
    private var signingCount = 0
    private var nextTokenID: UInt64 = 1
    private var expiryTimer: (timer: any LoopTimer, instant: MonotonicInstant)?
    private var echoTimer: (any LoopTimer)?
    private var retryTimer: (any LoopTimer)?
    private var backoff = Backoff(
        base: .milliseconds(100), cap: ISO8583Transport.retryMax)!
    private var controlTrace: UInt32 = 0
    private var keepAliveAnswered: MonotonicInstant?
    private var silence = HostSilence()

    /// The bytes that may wait for the socket: a few thousand messages. More are rejected, which is
    /// a definite answer.
    private static let unsentByteCountMax = 1 << 20
    /// The longest pause before reconnecting.
    private static let retryMax = Duration.seconds(5)
    /// The time for which a new link may fail to sign on before it counts as down: a host that
    /// allows one connection notices the end of the last one by then.
    private static let openingMax = Duration.seconds(10)
    private static let signOffGrace = Duration.milliseconds(200)

    package init(_ connector: ISO8583Connector, _ parts: TransportParts) {
        self.connector = connector
        self.parts = parts
        loop = parts.loop
        begunAt = parts.loop.now
        lastConnectionEnd = begunAt
        let dialect = connector.dialect
        mac = LinkMAC(dialect, parts.options.host)
        dialler = HostDialler(parts)
        decoder = FrameDecoder(dialect.frame)
        matcher = InFlightMatcher(pairing: dialect.pairing, matching: dialect.answers.matching)
        if mac != nil { parts.metrics.wrongMACs(link: parts.options.name, count: 0) }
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

    package var trouble: LinkTrouble? { messageTrouble ?? dialler.trouble }

    package var inFlightCount: Int { matcher.inFlightCount + signingCount }

    package var mayHoldBack: Bool { signingCount > 0 }

    /// Within one connection a reversal may follow its request at once, unless the host could take
    /// it first and forget it.
    package func timeToWait(behind original: LinkOrder.ReversedRequest) -> Duration? {
        if case .up = phase, original.connection == connection {
            return dialect.hostRemembersReversals || original.isQuiet ? nil : .zero
        }
        let rest = max(.zero, lastConnectionEnd + parts.options.quietPeriod - loop.now)
        return rest == .zero && original.isQuiet ? nil : rest
    }

    package func send(
        _ message: LinkMessage, card: OpenCard?, subject: LinkSubject?, sendBy: MonotonicInstant
    ) async -> LinkReply {
        guard case .up = phase else { return .notSent(.refused) }
        var request: Message
        do {
            request = try connector.request(
                message, acquirerID: parts.options.acquirerID, number: card?.number,
                verificationCode: card?.verificationCode)
        } catch {
            if case .otherDialect = error {
                report(HostFault("a node of the region has another dialect file", .otherDialect))
            }
            return .notSent(.impossible)
        }
        return await ask(&request, subject: subject, sendBy: sendBy)
    }

    // MARK: Access

    package func checkAccess() -> ObservedAccess {
        guard messageTrouble != .macUnavailable else { return .failing }
        if case .up = phase, dialect[.echo] != nil, silence.wantsEcho(at: loop.now) {
            loop.spawn { _ = await self.control(.echo) }
        }
        return silence.access(
            isUp: state == .up, isWaiting: matcher.inFlightCount > 0,
            timeout: parts.options.answerTimeout, at: loop.now)
    }

    /// Tries the MAC key, and a connection with its TLS handshake. Only the owner signs on.
    package func probe() async -> Bool {
        if let mac {
            let result: Result<[UInt8], MACFailure> = await loop.suspend { caller in
                mac.probe { caller.resume(returning: $0) }
            }
            guard case .success = result else { return false }
        }
        return await HostDialler.reachesHost(parts)
    }

    // MARK: Writing

    /// Writes a request into the present connection, wipes it, and waits for its answer.
    private func ask(
        _ message: inout Message, subject: LinkSubject?, sendBy: MonotonicInstant
    ) async -> LinkReply {
        defer { message.wipe() }
        if mac != nil, let refusal = await sign(&message) { return .notSent(refusal) }
        guard let stream = currentStream, stream.unsentByteCount < Self.unsentByteCountMax else {
            return .notSent(.refused)
        }
        let token = Token(id: nextTokenID, subject: subject)
        nextTokenID += 1
        guard var frame = frame(message) else { return .notSent(.impossible) }
        defer { frame.wipe() }
        let now = loop.now
        guard now < sendBy else { return .notSent(.impossible) }
        guard parts.mayWrite() else { return .notSent(.elsewhere) }
        do {
            try matcher.register(message, token: token, deadline: now + parts.options.answerTimeout)
        } catch {
            return .notSent(.refused)
        }
        silence.wrote(isControl: message.type.messageClass == .networkManagement, at: now)
        message.wipe()
        return await loop.suspend { resumption in
            waiting[token.id] = resumption
            frame.reveal { stream.write($0) }
            // The connection has copied the frame, or owns it from here on.
            frame.wipe()
            metrics.messageSent(link: parts.options.name)
            scheduleExpiry()
        }
    }

    /// Adds the MAC, where the dialect has one. Nil when the message may go on, in the same
    /// connection as before the wait: a reversal's turn was decided for that one.
    private func sign(_ message: inout Message) async -> NotSent? {
        guard let mac, mac.rule.applies(to: message.type) else { return nil }
        let connection = connectionNumber
        signingCount += 1
        let result = await mac.sign(&message, on: loop)
        signingCount -= 1
        guard isCurrent(connection) else { return parts.mayWrite() ? .refused : .elsewhere }
        switch result {
        case .success: return nil
        case .failure(.malformed): return .impossible
        case .failure(.key(let failure)):
            keyFailed(failure)
            return .refused
        }
    }

    /// Without its key the link is down, so that payments take another one.
    private func keyFailed(_ failure: MACFailure) {
        guard failure != .overloaded else { return }
        messageTrouble = .macUnavailable
        end(HostFault(failure))
    }

    private func frame(_ message: Message, header: [UInt8]? = nil) -> Secret<[UInt8]>? {
        Frame.encode(message, specification: dialect.specification, dialect.frame, header: header)
            .map { Secret($0) }
    }

    /// Writes bytes that nothing answers.
    private func write(_ bytes: [UInt8]) {
        guard let stream = currentStream, stream.unsentByteCount < Self.unsentByteCountMax,
            parts.mayWrite()
        else { return }
        stream.write(bytes)
    }

    // MARK: The connection

    private var currentStream: (any ByteStream)? {
        switch phase {
        case .up(let stream), .signingOn(let stream): stream
        case .stopped, .connecting, .waiting: nil
        }
    }

    private func isCurrent(_ connection: UInt64) -> Bool {
        connection == connectionNumber && currentStream != nil && endFault == nil
    }

    private func connect() {
        phase = .connecting
        guard let mac else { return dial() }
        mac.probe { [self] result in onLoop { $0.probed(result) } }
    }

    private func probed(_ result: Result<[UInt8], MACFailure>) {
        guard case .connecting = phase else { return }
        guard case .failure(let failure) = result else {
            messageTrouble = nil
            return dial()
        }
        isKnown = true
        messageTrouble = .macUnavailable
        report(HostFault(failure))
        retryLater()
    }

    private func dial() {
        dialler.dial(within: parts.options.connectTimeout) { [self] result in
            onLoop { $0.connected(result) }
        }
    }

    private func connected(_ result: Result<any ByteStream, HostFault>) {
        guard case .connecting = phase else {
            if case .success(let stream) = result { stream.abort() }
            return
        }
        switch result {
        case .failure(let fault):
            silence.wasTurnedAway()
            tryNextAddress(after: fault, isFinal: true)
        case .success(let stream):
            connectionNumber += 1
            endFault = nil
            decoder = FrameDecoder(dialect.frame)
            phase = .signingOn(stream)
            stream.start(ConnectionHandler(link: self, connection: connectionNumber))
            let connection = connectionNumber
            loop.spawn { await self.signOn(stream, connection: connection) }
        }
    }

    /// Without a sign-on in the dialect, an echo test shows that the host takes the connection.
    private func signOn(_ stream: any ByteStream, connection: UInt64) async {
        guard isCurrent(connection) else { return }
        if let greeting = [Dialect.Operation.signOn, .echo].first(where: { dialect[$0] != nil }) {
            let reply = await control(greeting)
            guard isCurrent(connection) else { return }
            guard case .answered(let bytes, _) = reply, let answer = connector.decode(bytes) else {
                let isUnfit = reply == .notSent(.impossible)
                return end(
                    HostFault(
                        isUnfit
                            ? "the sign-on does not fit the dialect" : "no answer to the sign-on"))
            }
            if greeting == .signOn, dialect.meaning(of: answer, to: .signOn) != .approved {
                let code = dialect.text(at: dialect.answers.code, in: answer) ?? "none"
                return end(HostFault("sign-on refused with response code \(code)"))
            }
        }
        phase = .up(stream)
        isKnown = true
        backoff.reset()
        dialler.signedOn()
        metrics.linkIsUp(parts.options.name, station, true)
        parts.onNotice(.up(link: parts.options.name, region: station))
        if dialect[.echo] != nil { scheduleEcho() }
    }

    private func end(_ fault: HostFault) {
        guard let stream = currentStream, endFault == nil else { return }
        endFault = fault
        stream.abort()
    }

    private func control(_ operation: Dialect.Operation) async -> LinkReply {
        controlTrace = controlTrace % 999_999 + 1
        var facts: [Fact: String] = [.stan: "\(TraceNumber(controlTrace)!)", .station: station]
        facts[.acquirerID] = parts.options.acquirerID.map { "\($0)" }
        guard var message = try? dialect.message(operation, Facts(facts, time: loop.wallTime))
        else { return .notSent(.impossible) }
        return await ask(&message, subject: nil, sendBy: loop.now + parts.options.connectTimeout)
    }

    private func report(_ fault: HostFault) {
        let (link, reason) = (parts.options.name, fault.reason)
        guard let trouble = fault.trouble, let remedy = fault.remedy else {
            return parts.onNotice(.cannotConnect(link: link, region: station, reason: reason))
        }
        metrics.troubled(link: link, trouble)
        parts.onNotice(
            .hostTrouble(link: link, region: station, trouble, reason: reason, remedy: remedy))
    }

    /// - Parameter isFinal: whether a new link counts as down once all addresses have failed.
    private func tryNextAddress(after fault: HostFault, isFinal: Bool) {
        report(dialler.located(fault))
        guard !dialler.failed(fault) else { return connect() }
        if isFinal { isKnown = true }
        retryLater()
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
        echoTimer = loop.schedule(after: parts.options.echoInterval) { [self] in
            onLoop { link in
                guard case .up = link.phase else { return }
                let connection = link.connectionNumber
                link.loop.spawn { await link.echo(connection: connection) }
            }
        }
    }

    private func echo(connection: UInt64) async {
        guard isCurrent(connection) else { return }
        let reply = await control(.echo)
        guard isCurrent(connection) else { return }
        switch reply {
        case .answered, .notSent(.elsewhere): scheduleEcho()
        case .notSent(.refused), .notSent(.impossible), .notSent(.tooEarly), .unanswered:
            end(HostFault("no answer to an echo test"))
        }
    }

    /// Leaves all messages of the ended connection unanswered.
    private func endConnection() {
        lastConnectionEnd = loop.now
        metrics.linkIsUp(parts.options.name, station, false)
        for token in matcher.expireAll(now: loop.now) {
            resume(token, .unanswered(.connectionLost, connection: connection))
        }
    }

    fileprivate func ended(_ end: StreamEnd, connection: UInt64) {
        guard connection == connectionNumber, let stream = currentStream else { return }
        let fault = endFault ?? dialler.fault(of: stream, end)
        echoTimer?.cancel()
        guard case .up = phase else {
            if endFault == nil { silence.wasTurnedAway() }
            endConnection()
            return tryNextAddress(after: fault, isFinal: fault.trouble != nil)
        }
        parts.onNotice(
            .lost(link: parts.options.name, region: station, reason: dialler.located(fault).reason))
        if fault.trouble != nil { report(fault) }
        if endFault == nil { silence.heard() }
        dialler.rewind()
        endConnection()
        retryLater()
    }

    // MARK: Reading

    fileprivate func received(_ bytes: [UInt8], connection: UInt64) {
        guard connection == connectionNumber else { return }
        silence.heard()
        decoder.feed(bytes)
        do {
            while let frame = try decoder.next() {
                switch frame {
                case .keepAlive: answerKeepAlive()
                case .message(let bytes):
                    let message = try Codec.decode(bytes, specification: dialect.specification)
                    authenticate(
                        Arrival(
                            message: message, bytes: bytes, header: decoder.header,
                            connection: connection))
                }
            }
        } catch {
            // An unreadable message cannot be answered, and nothing after it can be read.
            metrics.protocolViolation(link: parts.options.name)
            end(HostFault("bytes came that are no message: \(error)"))
        }
    }

    /// At most one a second, as the host may answer ours too.
    private func answerKeepAlive() {
        guard keepAliveAnswered.map({ loop.now >= $0 + .seconds(1) }) ?? true else { return }
        keepAliveAnswered = loop.now
        write((try? Frame.keepAlive.encode(dialect.frame)) ?? [])
    }

    private func authenticate(_ arrival: Arrival) {
        guard let mac, mac.rule.applies(to: arrival.message.type) else { return take(arrival) }
        mac.check(arrival.message) { [self] verdict in onLoop { $0.checked(arrival, verdict) } }
    }

    private func checked(_ arrival: Arrival, _ verdict: LinkMAC.Verdict) {
        if case .stopped = phase { return }
        let what: String
        switch verdict {
        case .authentic:
            if messageTrouble == .wrongMAC { messageTrouble = nil }
            return take(arrival)
        case .unchecked(let failure):
            if isCurrent(arrival.connection) { keyFailed(failure) }
            return
        case .wrong: what = "a wrong MAC"
        case .missing: what = "no MAC"
        }
        metrics.wrongMACs(link: parts.options.name, count: 1)
        let fault = HostFault("the host's \(arrival.message.type) has \(what)", .wrongMAC)
        if case .signingOn = phase, isCurrent(arrival.connection) { return end(fault) }
        messageTrouble = .wrongMAC
        report(fault)
    }

    private func take(_ arrival: Arrival) {
        let message = arrival.message
        if message.type.messageClass == .networkManagement, message.type.expectsResponse {
            loop.spawn { await self.answer(arrival) }
            return
        }
        switch matcher.match(message, now: loop.now) {
        case .matched(let token):
            let answer = connector.linkMessage(of: message, arrival.bytes)
            resume(token, .answered(answer, connection: connection))
        case .late(let token):
            metrics.lateAnswer(link: parts.options.name)
            guard let subject = token.subject, dialect.mayHoldMoney(message) else { return }
            parts.onLateApproval(.remembered(subject))
        case .duplicate:
            metrics.unmatchedAnswer(link: parts.options.name)
        case .unknown:
            metrics.unmatchedAnswer(link: parts.options.name)
            guard let approval = connector.unmatchedApproval(message, link: parts.options.name)
            else {
                return
            }
            parts.onLateApproval(.unmatched(approval))
        }
    }

    /// Answers a network management request of the host.
    private func answer(_ arrival: Arrival) async {
        let operation = dialect.operation(of: arrival.message)
        let isApproved = operation != nil && operation != .keyChange
        let codes = (dialect[operation ?? .signOn] ?? dialect[.authorize])?.codes
        guard isCurrent(arrival.connection),
            let code = isApproved ? codes?.approval : codes?.refusal,
            var response = dialect.response(to: arrival.message, code: code),
            await sign(&response) == nil,
            let frame = frame(response, header: dialect.frame.header(answering: arrival.header))
        else { return }
        frame.reveal { write($0) }
        if operation == .cutOver {
            parts.onNotice(.cutOver(link: parts.options.name, region: station))
        }
        if operation == .keyChange {
            parts.onNotice(.keyChangeDeclined(link: parts.options.name, region: station))
        }
        guard operation == .signOff else { return }
        // Time for the answer to leave, and for those of the host to arrive.
        await loop.sleep(for: Self.signOffGrace)
        if isCurrent(arrival.connection) { end(HostFault("signed off by the acquirer")) }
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
