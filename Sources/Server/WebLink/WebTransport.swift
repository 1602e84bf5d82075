package import Cluster
package import Connectors
package import Environment
package import Links
import Payments
package import Primitives
package import Resilience
import WebWire

// A link to a processor that is reached over HTTPS.
//
//   call ─▶ credential ─▶ rate limit ─▶ token ─▶ connection ─▶ in time? still the owner? ─▶ write
//
// It speaks HTTP over `Network` and `SecureChannel`, not through `HTTPOrigin`: that one writes on
// other threads, some time after it is asked, whereas the lease and `sendBy` have to be checked
// right before the write. This way the simulator runs it too.
//
// The link is up while connections to the server of its payments can be made. A refused key or a
// 429 is the trouble of one account and leaves it up, so that captures and closes are still tried.

/// Carries the calls of any `WebConnector`.
package actor WebTransport: LinkTransport {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    /// Each service has its own connections, so that slow reports never hold those of payments; and
    /// so has each client certificate.
    private struct PoolKey: Hashable {
        let service: WebCall.Service
        let certificate: SecretText?
    }

    private nonisolated let connector: any WebConnector
    private let parts: TransportParts
    private var options: LinkOptions { parts.options }
    private let begunAt: MonotonicInstant
    private var pools: [PoolKey: ConnectionPool] = [:]
    private var tokens = AccessTokens()
    private var checkCount = 0
    private var accounts: ProcessorAccounts
    private var isStopped = false
    /// The first write to the server of payments since its last sign of life.
    private var silentSince: MonotonicInstant?
    private var checkTimer: (any LoopTimer)?
    private var backoff = Backoff(base: .milliseconds(100), cap: .seconds(5))!
    package private(set) var state = LinkStatus.Connection.opening
    package private(set) var inFlightCount = 0

    /// An answer has to fit into a frame between nodes, of 4 MiB.
    private static let answerByteCountMax = 3 << 20
    /// Reports stay on the owner's node; this holds a quarter of a million lines.
    private static let reportByteCountMax = 64 << 20
    /// The least timeout for reports and evidence, which take longer than payments.
    private static let transferTimeout = Duration.seconds(60)
    /// The time between two looks of a call whose token another call has requested.
    private static let tokenPause = Duration.milliseconds(20)
    /// One merchant's refused certificate must not fail a probe; more would not fit its time.
    private static let probedAccountCountMax = 8
    /// Stands for the connection of a request that the processor has finished. No other order
    /// holds between requests.
    private static let finishedStream: UInt64 = 0

    package init(_ connector: some WebConnector, _ parts: TransportParts) {
        self.connector = connector
        self.parts = parts
        loop = parts.loop
        begunAt = parts.loop.now
        accounts = ProcessorAccounts(connector, parts)
    }

    package func start() { scheduleCheck(after: .zero) }

    package func stop() {
        isStopped = true
        state = .down
        checkTimer?.cancel()
        parts.metrics.linkIsUp(options.name, parts.region, false)
        for service in WebCall.Service.allCases {
            for (key, pool) in pools where key.service == service { pool.close() }
        }
    }

    package var trouble: LinkTrouble? { accounts.trouble }

    package func timeToWait(behind original: LinkOrder.ReversedRequest) -> Duration? {
        if original.connection?.stream == Self.finishedStream { return nil }
        let rest = max(.zero, begunAt + options.quietPeriod - loop.now)
        return rest == .zero && original.isQuiet ? nil : rest
    }

    /// The trouble of one merchant's account says nothing about the link.
    package nonisolated func outcome(of answer: LinkMessage, to message: LinkMessage)
        -> CallOutcome?
    {
        switch WebAnswer(answer).map(connector.health) ?? .failing {
        case .fine: .success
        case .failing: .failure
        case .keyRefused, .rateLimited: WebCall(message)?.merchant == nil ? .failure : nil
        }
    }

    // MARK: Calls

    package func send(
        _ message: LinkMessage, card: OpenCard?, subject: LinkSubject?, sendBy: MonotonicInstant
    ) async -> LinkReply {
        guard let call = WebCall(message) else { return .notSent(.impossible) }
        return await send(call, card: card, sendBy: sendBy)
    }

    private func send(_ call: WebCall, card: OpenCard?, sendBy: MonotonicInstant) async -> LinkReply
    {
        guard options.web?.addresses[call.service] != nil, let credential = credential(of: call),
            let wait = accounts.book(call, by: sendBy)
        else { return .notSent(.impossible) }
        if wait > .zero { await loop.sleep(for: wait) }
        let headers = connector.headers(of: credential, for: call.service)
        guard let scope = connector.tokenScope else {
            let reply = await write(call, headers, credential, card: card, sendBy: sendBy)
            if credential.memory.keyAccount == nil, connector.storedCards != nil,
                reply.webAnswer.map(connector.health) == .fine
            {
                parts.credentials.learnAccount(of: options.name, merchant: call.merchant)
            }
            return reply
        }
        switch await token(of: credential, scope: scope, merchant: call.merchant, by: sendBy) {
        case .granted(let token):
            let bearer = ("Authorization", token.secret.reveal { "Bearer \($0)" })
            let reply = await write(
                call, headers + [bearer], credential, card: card, sendBy: sendBy)
            if reply.webAnswer?.status == 401 { tokens.forget(token, of: .init(credential)) }
            return reply
        case .failed(isRefused: true):
            accounts.record(trouble: .keyRefused, of: call)
            return .notSent(.impossible)
        case .failed, .missing, .requested:
            return .notSent(isStopped || !parts.mayWrite() ? .elsewhere : .refused)
        }
    }

    /// Requests a missing token, once for all calls that need it, and waits for it.
    private func token(
        of credential: LinkCredential, scope: String, merchant: MerchantID?,
        by deadline: MonotonicInstant
    ) async -> AccessTokens.State {
        let client = AccessTokens.Client(credential)
        if tokens.state(of: client, at: loop.now) == .missing {
            tokens.request(for: client)
            // Its answer may come after this call's deadline, and still serves the next.
            loop.spawn {
                var answer: WebAnswer?
                for (call, headers) in client.requests(scope: scope, merchant: merchant) {
                    let sendBy = self.loop.now + self.options.connectTimeout
                    answer = await self.write(call, headers, credential, card: nil, sendBy: sendBy)
                        .webAnswer
                    guard AccessTokens.refuses(answer) else { break }
                }
                self.record(answer, for: client)
            }
        }
        while tokens.state(of: client, at: loop.now) == .requested, loop.now < deadline {
            await loop.sleep(for: Self.tokenPause)
        }
        return tokens.state(of: client, at: loop.now)
    }

    private func record(_ answer: WebAnswer?, for client: AccessTokens.Client) {
        tokens.record(answer, for: client, at: loop.now)
        guard tokens.state(of: client, at: loop.now) == .failed(isRefused: false), !isStopped else {
            return
        }
        let cause = answer.map { "HTTP \($0.status)" } ?? "no answer"
        let reason = "no access token (\(cause)): check addresses.tokens and the client certificate"
        parts.onNotice(.cannotConnect(link: options.name, region: parts.region, reason: reason))
    }

    private func write(
        _ call: WebCall, _ authentication: WebHeaders, _ credential: LinkCredential,
        card: OpenCard?, sendBy: MonotonicInstant
    ) async -> LinkReply {
        guard let url = options.web?.addresses[call.service],
            let pool = pool(of: call.service, showing: credential.certificate)
        else { return .notSent(.elsewhere) }
        var connection: WebConnection
        repeat {
            guard let taken = await pool.take(by: sendBy) else {
                return .notSent(isStopped ? .elsewhere : .refused)
            }
            connection = taken
        } while !connection.isReady

        // No suspension from here to the write.
        var request = call.request(
            to: url, authentication: authentication, account: credential.account, card: card)
        defer { request?.wipe() }
        let isPossible = request != nil && loop.now < sendBy
        guard isPossible, parts.mayWrite() else {
            pool.offer(connection)
            return .notSent(isPossible ? .elsewhere : .impossible)
        }
        inFlightCount += 1
        defer { inFlightCount -= 1 }
        parts.metrics.messageSent(link: options.name)
        let countMax = call.service == .reports ? Self.reportByteCountMax : Self.answerByteCountMax
        let isShort = call.service == .payments || call.service == .tokens
        let timeout = max(options.answerTimeout, isShort ? .zero : Self.transferTimeout)
        if call.service == .payments { silentSince = silentSince ?? loop.now }
        let outcome = await loop.suspend { caller in
            request?.reveal {
                connection.write($0, answerCountMax: countMax, timeout: timeout, then: caller)
            }
            request?.wipe()
        }
        return reply(outcome, to: call, stream: connection.number)
    }

    private func credential(of call: WebCall) -> LinkCredential? {
        let found = parts.credentials.credential(of: options.name, merchant: call.merchant)
        // The link's mode may have changed since the credential was set.
        if let found, connector.objection(to: found, isLive: options.isLive) == nil,
            !found.memory.isForeign
        {
            return found
        }
        accounts.record(trouble: found == nil ? .noCredential : .keyRefused, of: call)
        return nil
    }

    private func reply(_ outcome: WebConnection.Outcome, to call: WebCall, stream: UInt64)
        -> LinkReply
    {
        func connection(_ stream: UInt64) -> LinkConnection {
            LinkConnection(group: parts.owner.group, term: parts.owner.term, stream: stream)
        }
        switch outcome {
        case .answer(let response):
            if call.service == .payments { silentSince = nil }
            let answer = WebAnswer(
                to: call.name, status: response.status, body: response.body,
                completeUntil: call.service == .reports ? completeUntil(response) : nil)
            let health = connector.health(of: answer)
            if call.service != .tokens { accounts.record(health, of: call) }
            // Adyen refuses a defense with 200.
            if response.status >= 400 || call.service == .disputes {
                report(connector.refusal(in: answer.message), in: response, to: call)
            }
            // Behind a proxy's error the request may still be under way.
            let isFinished = health != .failing && response.status < 500
            return .answered(
                answer.message, connection: connection(isFinished ? Self.finishedStream : stream))
        case .timedOut: return .unanswered(.timedOut, connection: connection(stream))
        case .lost: return .unanswered(.connectionLost, connection: connection(stream))
        case .unreadable:
            parts.metrics.protocolViolation(link: options.name)
            return .unanswered(.connectionLost, connection: connection(stream))
        }
    }

    private func report(_ refusal: ProcessorRefusal?, in response: WebResponse, to call: WebCall) {
        guard refusal != nil || response.status >= 400 else { return }
        let credential = parts.credentials.credential(of: options.name, merchant: call.merchant)
        parts.onNotice(
            .callRefused(
                link: options.name, merchant: call.merchant,
                RefusedCall(call, response, as: refusal, hiding: credential),
                isUsual: refusal == nil && response.status < 500))
    }

    /// Only a simulated processor's clock may be ahead of this node's.
    private func completeUntil(_ response: WebResponse) -> Timestamp {
        let theirs = response.header("date").flatMap { WebTime.time(header: $0) } ?? loop.wallTime
        guard options.isLive else { return theirs }
        return min(theirs, loop.wallTime).advanced(byMilliseconds: -WebAnswer.liveLagMilliseconds)
    }

    private func pool(of service: WebCall.Service, showing certificate: SecretText?)
        -> ConnectionPool?
    {
        guard !isStopped, let url = options.web?.addresses[service] else { return nil }
        let key = PoolKey(service: service, certificate: certificate)
        if let pool = pools[key] { return pool }
        let channels = channels(showing: certificate)
        pools[key] = ConnectionPool(url, channels: channels, parts: parts) { [weak self] failure in
            self?.onLoop { $0.dialled(service, failure: failure) }
        }
        return pools[key]
    }

    private func channels(showing certificate: SecretText?) -> (any ServerChannels)? {
        var channels = options.web?.channels
        certificate?.secret.reveal {
            channels = channels?.showing(Base64.decoded(Array($0.utf8)) ?? [])
        }
        return channels
    }

    // MARK: The link's state

    /// Any answer shows that the route works, also one that refuses a key.
    package func checkAccess() -> ObservedAccess {
        let isSilent = silentSince.map { loop.now - $0 >= LinkTiming.suspiciousSilence } ?? false
        return isSilent ? .failing : state.access
    }

    /// Tries a connection to the server of payments, with its TLS handshake.
    package func probe() async -> Bool {
        guard let url = options.web?.addresses[.payments] else { return false }
        let deadline = loop.now + ReachKeeper.probeTimeout
        var refused: Set<SecretText?> = []
        for place in 0..<Self.probedAccountCountMax {
            checkCount = place
            let certificate = certificateForCheck
            guard refused.insert(certificate).inserted else { continue }
            let pool = ConnectionPool(url, channels: channels(showing: certificate), parts: parts) {
                _ in
            }
            defer { pool.close() }
            guard let connection = await pool.take(by: deadline) else { continue }
            await loop.sleep(for: LinkTiming.probeLinger)
            if connection.isReady { return true }
        }
        return false
    }

    /// The refused certificate of one merchant leaves the link up for the others.
    private var isConnected: Bool {
        pools.contains { $0.key.service == .payments && $0.value.isConnected }
    }

    /// That of each account in turn: a bank ends a handshake that shows none.
    private var certificateForCheck: SecretText? {
        let all = parts.credentials.accounts(of: options.name)
        guard !all.isEmpty else { return nil }
        let merchant = options.payee == .gateway ? nil : all[checkCount % all.count].merchant
        return parts.credentials.credential(of: options.name, merchant: merchant)?.certificate
    }

    private func dialled(_ service: WebCall.Service, failure: String?) {
        let (link, region, before) = (options.name, parts.region, state)
        if service == .payments { state = failure == nil || isConnected ? .up : .down }
        if service == .payments, failure == nil { silentSince = nil }
        if let failure {
            parts.onNotice(
                before == .up && state == .down
                    ? .lost(link: link, region: region, reason: failure)
                    : .cannotConnect(link: link, region: region, reason: failure))
        }
        guard state != before else { return }
        parts.metrics.linkIsUp(
            link, region, state == .up && !parts.credentials.lacksAny(for: options))
        if state == .up { parts.onNotice(.up(link: link, region: region)) }
        backoff.reset()
        scheduleCheck()
    }

    private func scheduleCheck(after pause: Duration? = nil) {
        checkTimer?.cancel()
        guard !isStopped else { return }
        let usual = state == .up ? options.echoInterval : backoff.next(chance: parts.random.next())
        checkTimer = loop.schedule(after: pause ?? usual) { [self] in
            onLoop { link in _ = link.loop.spawn { await link.check() } }
        }
    }

    /// Connects unless a connection is open, and tries the link's own key until it has worked:
    /// processors ration reads by the month, so that a link without trouble is not probed.
    private func check() async {
        accounts.forgetIdle()
        tokens.forgetExpired(at: loop.now)
        pools = pools.filter { $0.key.certificate == nil || !$0.value.isUnused }
        if state != .up { checkCount += 1 }
        let (wasUp, deadline) = (state == .up, loop.now + options.connectTimeout * 2)
        if !isConnected, let pool = pool(of: .payments, showing: certificateForCheck),
            let connection = await pool.take(by: deadline)
        {
            pool.offer(connection)
        }
        // Not at once: a node that has just started may not have its credentials yet.
        if wasUp, state == .up, options.payee == .gateway, !accounts.isFine(connector.probe) {
            _ = await send(connector.probe, card: nil, sendBy: loop.now + options.connectTimeout)
        }
        scheduleCheck()
    }
}

extension LinkReply {
    fileprivate var webAnswer: WebAnswer? {
        if case .answered(let message, _) = self { WebAnswer(message) } else { nil }
    }
}
