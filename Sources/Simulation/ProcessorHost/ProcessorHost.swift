public import Acquirer
public import Environment
import Payments
import Primitives
public import Processors
package import WebWire

/// The shell of a simulated processor, in a real process or in the simulator.
///
///     request ─▶ faults before ─▶ mask ─▶ processor ─▶ journal ─▶ faults after ─┬─▶ answer
///     time, command, act ───────────────▶                                       └─▶ notifications
///
/// One commit is in flight at a time; inputs that arrive meanwhile share the next one.
public actor ProcessorHost: LoopActor, ControlledHost {
    public struct Options: Sendable {
        /// The host's name, and that of the link to it.
        public var id: String
        public var address: SocketAddress
        /// Nil for no control port. It has no authentication: a loopback address.
        public var controlAddress: SocketAddress?
        public var accounts: [ProcessorAccount]
        public var seed: UInt64
        /// The time between two looks at the clock and the files.
        public var tick = Duration.milliseconds(100)

        public init(
            id: String, address: SocketAddress, controlAddress: SocketAddress? = nil,
            accounts: [ProcessorAccount], seed: UInt64
        ) {
            self.id = id
            self.address = address
            self.controlAddress = controlAddress
            self.accounts = accounts
            self.seed = seed
        }
    }

    /// The disk of a real process.
    public struct Storage: Sendable {
        let journal: ProcessorJournal
        let files: ProcessorFiles
        let worker: any BlockingWorker
        /// Called when the journal cannot be written.
        let halt: any NodeHalt

        public init(
            journal: ProcessorJournal, files: ProcessorFiles, worker: any BlockingWorker,
            halt: any NodeHalt
        ) {
            self.journal = journal
            self.files = files
            self.worker = worker
            self.halt = halt
        }
    }

    typealias Action = @Sendable (isolated ProcessorHost) -> Void
    private typealias Notice = (notification: Notification, fault: HostFault?)

    /// A million payments, which take some GB of memory. Further calls get 503.
    private static let inputCountMax = 4_000_000
    /// The open files that a host may need.
    public static let fileCountMax = CallPort.connectionCountMax + 1024

    public nonisolated let loop: any NodeLoop
    nonisolated let network: any Network
    private var options: Options
    private let storage: Storage?
    private var instance: ProcessorInstance
    private var faults = HostFaults()
    private var life: ProcessorLife?
    private var accountsRevision = 0
    private var clockLead: Int64 = 0
    /// The reason why the files were last unreadable.
    private var filesProblem: String?
    private var listener: (any StreamListener)?
    private var ticker: (any LoopTimer)?
    package var controlPort: ControlPort<ProcessorHost>?
    let calls = CallPort()
    let courier = NoticeCourier()

    private var batch = ProcessorJournal.Batch()
    /// They wait for `batch`.
    private var afterCommit: [Action] = []
    private var isCommitting = false

    /// - Parameter storage: nil keeps everything in this actor, which can be started again.
    public init(
        _ processor: any SimulatedProcessor, options: Options, loop: any NodeLoop,
        network: any Network, storage: Storage? = nil
    ) {
        instance = ProcessorInstance(processor)
        self.options = options
        self.loop = loop
        self.network = network
        self.storage = storage
    }

    public nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    /// Rebuilds the state from the journal. Once, before `start`.
    public func replay() async throws {
        guard let storage else { return }
        let (id, today) = (options.id, CivilDay(loop.wallTime))
        let waiting: [Notification]
        (instance, waiting, clockLead) = try await storage.worker.run(on: loop) { [instance] in
            Result {
                var instance = instance
                let waiting = try storage.journal.replay(into: &instance)
                try storage.files.transfer(
                    instance.lines, of: instance.accounts.first?.name, from: id, on: today)
                return (instance, waiting, try storage.files.clockLead())
            }
        }.get()
        for notification in waiting { courier.add(.init(notification: notification), self) }
    }

    public func start() throws(NetworkError) {
        precondition(listener == nil, "a host that runs is not started")
        controlPort = try options.controlAddress.map { address throws(NetworkError) in
            try ControlPort(host: self, on: address, of: network)
        }
        do {
            listener = try network.listen(on: options.address) { [self] stream in
                onLoop { $0.calls.accepted(stream, $0) }
            }
        } catch {
            controlPort?.close()
            throw error
        }
        set(accounts: options.accounts)
        tick()
    }

    /// Closes everything without further answers. No answer has left without its commit.
    public func stop() {
        listener?.close()
        listener = nil
        ticker?.cancel()
        controlPort?.close()
        calls.disconnect()
        courier.disconnect(self)
    }

    /// With the port that the system chose; nil unless it runs.
    public var address: SocketAddress? { listener?.address }
    public var controlAddress: SocketAddress? { controlPort?.address }

    /// The journal. The newest lines may not be committed yet: then no answer about them has left.
    public var lines: [ProcessorLine] { instance.lines }
    /// The acts that the processor has done on its own.
    public var acts: [(act: ProcessorAct, payment: String)] { instance.acts }
    public var savedCards: [SimulatedSavedCard] { instance.processor.savedCards }
    /// The notifications that are not acknowledged yet.
    public var waitingNoticeCount: Int { courier.waitingCount }

    public func set(accounts: [ProcessorAccount]) {
        options.accounts = accounts
        accountsRevision += 1
        guard let address else { return }
        perform(.setUp(origin: "http://\(address)", seed: options.seed, accounts))
    }

    /// Sets the lead of the test clock, which never goes back.
    public func set(clockLead milliseconds: Int64) { clockLead = max(clockLead, milliseconds) }

    /// Ends the fault that this line of the control port has set, and no other.
    package func endFault(_ line: String) {
        if case .set(let fault)? = try? HostCommand(line) { faults.end(fault) }
    }

    /// Whether the counted fault of this line is set, and has met nothing.
    package func hasUnmetFault(_ line: String) -> Bool {
        guard case .set(let fault)? = try? HostCommand(line) else { return false }
        return fault.remainingCount != nil && faults.all.contains(fault)
    }

    /// Lets the present `life` act only on these payments, and on those of earlier calls.
    package func confineLife(to payments: [String]) {
        let all = Set(payments).union(life?.payments ?? [])
        life?.payments = all
    }

    /// Performs a line of the control port.
    @discardableResult
    public func perform(line: String) throws(ControlCommandError) -> ControlReply {
        switch try HostCommand(line) {
        case .set(let fault):
            faults.set(fault)
            return ControlReply("ok \(fault)")
        case .processor(let command):
            let verb = line.lowercased().split { $0 == " " || $0 == "\t" }[0]
            return ControlReply("ok \(verb) count \(perform(.command(command)))")
        case .act(let act, let name):
            let payment = name.map { instance.payment(named: $0) ?? $0 }
            return ControlReply("ok \(act.verb) count \(perform(.act(act, payment: payment)))")
        case .optionalMembers(let areSent):
            perform(.omit(!areSent))
            return ControlReply("ok optional-members \(areSent ? "on" : "off")")
        case .life(let seed, let milliseconds):
            life = ProcessorLife(seed: seed, milliseconds: milliseconds)
            return ControlReply("ok life \(seed) \(milliseconds)")
        case .endLife:
            life = nil
            return ControlReply("ok life off")
        case .disconnect:
            calls.disconnect()
            return ControlReply("ok disconnect")
        case .reset:
            (faults, life) = (HostFaults(), nil)
            if instance.omitsOptionalMembers { perform(.omit(false)) }
            return ControlReply("ok reset")
        case .status: return ControlReply(block: statusLines)
        case .cards: return ControlReply(block: ["ok cards"] + savedCards.map(Self.line))
        case .help: return ControlReply(block: ["ok help"] + HostCommand.helpLines)
        }
    }

    private static func line(of card: SimulatedSavedCard) -> String {
        let json: JSONValue = [
            "id": .string(card.id), "account": .string(card.account),
            "customer": .string(card.customer), "last4": .string(card.last4),
            "exp_month": JSONValue(card.month), "exp_year": JSONValue(card.year),
            "wallet": JSONValue(card.wallet?.name), "removed": .bool(card.isRemoved),
            "payments": .array(card.payments.map(JSONValue.string)),
        ]
        return String(decoding: json.bytes, as: UTF8.self)
    }

    private var statusLines: [String] {
        var lines = ["ok status"] + faults.all.map { "fault \($0)" }
        if let life { lines.append("life \(life.seed) \(life.milliseconds)") }
        if instance.omitsOptionalMembers { lines.append("optional-members off") }
        lines.append("accounts \(options.accounts.count) revision \(accountsRevision)")
        if let filesProblem { lines.append("problem \(filesProblem)") }
        for kind in ProcessorLine.Kind.allCases {
            let count = instance.lines.count { $0.kind == kind }
            if count > 0 { lines.append("lines \(kind.rawValue) \(count)") }
        }
        for verb in ProcessorAct.all.map(\.verb) {
            let count = instance.acts.count { $0.act.verb == verb }
            if count > 0 { lines.append("acts \(verb) \(count)") }
        }
        // The courier gets the notices of an act only after its commit.
        if isCommitting { lines.append("notices may follow an open commit") }
        return lines + [
            "notices waiting \(courier.waitingCount)", "connections \(calls.connectionCount)",
        ]
    }

    @discardableResult
    func after(_ delay: Duration, _ action: @escaping Action) -> any LoopTimer {
        loop.schedule(after: delay) { [self] in onLoop(action) }
    }

    // MARK: Calls

    func received(_ request: WebRequest, on id: UInt64) {
        let group = type(of: instance.processor).group(of: request)
        guard !PayerPage.isAsked(by: request) else { return act(request, group, on: id) }
        let fault = faults.take(.dark, .disconnectBefore, .unavailable, .stall, for: group)
        if fault?.name == .dark { return }
        if fault?.name == .disconnectBefore { return calls.answer(id, .disconnect, self) }
        if fault?.name == .unavailable || instance.inputCount >= Self.inputCountMax {
            return calls.answer(id, .whole(SimulatedPage.message(503, "Service Unavailable")), self)
        }
        guard let milliseconds = fault?.milliseconds else { return act(request, group, on: id) }
        after(.milliseconds(milliseconds)) { $0.act(request, group, on: id) }
    }

    private func act(_ sent: WebRequest, _ group: MessageGroup, on id: UInt64) {
        guard listener != nil else { return }
        var request = sent
        request.body = CardMask.masked(sent.body)
        // A payer pays at another bank, which the faults of calls do not reach.
        let isPayer = PayerPage.isAsked(by: request)
        let fault = isPayer ? nil : faults.takeCallFault(for: group)
        guard let output = apply(.request(request, fault)) else { return }
        record(.init(isNotice: false, request: request, response: output.response, fault: fault))
        let ending = isPayer ? .whole(output.response) : ending(of: output.response, group)
        let delay = isPayer ? 0 : faults.take(.late, .delay, for: group)?.milliseconds ?? 0
        let dueAt = loop.now + .milliseconds(delay)
        let notices = withFaults(output.notifications, group)
        let isEarly = !notices.isEmpty && faults.take(.noticesEarly, for: group) != nil
        let answer: Action = { host in
            let now: Action = { host in
                if let ending { host.calls.answer(id, ending, host) }
                if !isEarly { host.send(notices) }
            }
            if dueAt > host.loop.now { host.after(dueAt - host.loop.now, now) } else { now(host) }
        }
        commit { isEarly ? $0.send(notices, then: answer) : answer($0) }
    }

    /// Takes requests that came as files, and returns a part of the state once it is journaled.
    package func take<Part>(_ requests: [WebRequest], read: (any SimulatedProcessor) -> Part) async
        -> Part
    {
        for request in requests { perform(.request(request, nil)) }
        let part = read(instance.processor)
        if isCommitting { await loop.suspend { resumption in commit { _ in resumption.resume() } } }
        return part
    }

    /// Nil for no answer.
    private func ending(of response: WebResponse, _ group: MessageGroup) -> CallPort.Ending? {
        let name = faults.take(.disconnectAfter, .silence, .badGateway, .cut, .endless, for: group)?
            .name
        return switch name {
        case .disconnectAfter: .disconnect
        case .silence: nil
        case .badGateway: .whole(SimulatedPage.message(502, "Bad Gateway"))
        case .cut: .cut(response)
        case .endless: .endless
        default: .whole(response)
        }
    }

    // MARK: Notifications

    var sendsNotices: Bool { listener != nil && !faults.isDark }

    /// A notification meets the faults of the moment of its cause. It leaves only after the commit,
    /// and by then the control port may have taken further lines.
    private func withFaults(_ notifications: [Notification], _ group: MessageGroup) -> [Notice] {
        notifications.map {
            ($0, faults.take(.noticesNever, .noticesLate, .noticesTwice, .duplicate, for: group))
        }
    }

    /// - Parameter action: follows the first attempts of those that are sent at once.
    private func send(_ notices: [Notice], then action: Action? = nil) {
        guard let (notification, fault) = notices.first else { return action?(self) ?? () }
        let rest = Array(notices.dropFirst())
        let next: Action = { $0.send(rest, then: action) }
        let waits = action != nil && fault?.name != .noticesNever && fault?.name != .noticesLate
        if fault?.name == .noticesNever {
            forget(notification)
        } else {
            let delivery = NoticeCourier.Delivery(
                notification: notification, onAttempt: waits ? next : nil)
            courier.add(delivery, after: fault?.milliseconds ?? 0, self)
        }
        if fault?.name == .noticesTwice || fault?.name == .duplicate {
            courier.add(.init(notification: notification, attemptCount: 1), self)
        }
        if !waits, action != nil || !rest.isEmpty { after(.zero, next) }
    }

    /// Nil when the account or the endpoint has no URL. Any caller can make an endpoint, so one
    /// gets its notifications only on the loopback, or at a host of the account's own URLs.
    func request(for delivery: NoticeCourier.Delivery) -> (SocketAddress, WebRequest)? {
        let notification = delivery.notification
        guard var account = instance.accounts.first(where: { $0.name == notification.account })
        else { return nil }
        if let id = notification.endpoint {
            guard let (url, secret) = instance.processor.endpoint(id),
                let address = NoticeURL(url)?.address,
                address.isLoopback
                    || account.noticeURLs.contains(where: {
                        NoticeURL($0)?.address.host == address.host
                    })
            else { return nil }
            (account.noticeURLs, account.noticeSecret) = ([url], secret)
        }
        guard case let urls = account.noticeURLs, !urls.isEmpty,
            let url = NoticeURL(urls[(notification.number + delivery.attemptCount) % urls.count])
        else { return nil }
        let kind = type(of: instance.processor)
        let headers = kind.headers(of: notification.body, for: account, at: loop.wallTime)
        let request = WebRequest(
            "POST", url.path + kind.noticePath, headers: [("Host", "\(url.address)")] + headers,
            body: notification.body)
        return (url.address, request)
    }

    func forget(_ notification: Notification) {
        if storage != nil { batch.notices.append(notification.number) }
    }

    func record(_ exchange: ProcessorJournal.Exchange) {
        guard storage?.journal.keepsTraffic == true else { return }
        batch.traffic.append(exchange)
        commit { _ in }
    }

    // MARK: Inputs and commits

    private func tick() {
        ticker = after(options.tick) { $0.tick() }
        perform(.time)
        if instance.inputCount < Self.inputCountMax {
            for input in life?.draw(at: loop.now, from: instance) ?? [] {
                if perform(input) > 0 { break }
            }
        }
        if !batch.isEmpty { commit { _ in } }
        courier.pump(self)
        guard let storage else { return }
        storage.worker.submit {
            Result { (try storage.files.accounts(), try storage.files.clockLead()) }
        } then: { [self] result in
            onLoop { $0.read(result) }
        }
    }

    private func read(_ files: Result<([ProcessorAccount]?, Int64), any Error>) {
        do {
            let (accounts, lead) = try files.get()
            filesProblem = nil
            set(clockLead: lead)
            if let accounts, accounts != options.accounts { set(accounts: accounts) }
        } catch {
            filesProblem = "\(error)"
        }
    }

    /// Returns the number of things that a command has changed.
    @discardableResult
    private func perform(_ content: ProcessorInput.Content) -> Int {
        guard let output = apply(content), output.needsReplay else { return 0 }
        let notices = withFaults(output.notifications, .all)
        commit { $0.send(notices) }
        return output.changedCount
    }

    private func apply(_ content: ProcessorInput.Content) -> ProcessorInstance.Output? {
        // A hold made by the last tick's clock could expire at the next tick, before its capture.
        // This read is short, and the worker's would wait for a commit. The tick reports errors.
        if let lead = try? storage?.files.clockLead() { set(clockLead: lead) }
        let now = loop.wallTime
        let input = ProcessorInput(
            now: now, clock: now.advanced(byMilliseconds: clockLead), content: content)
        guard let output = instance.apply(input) else { return nil }
        if storage != nil, output.needsReplay {
            batch.inputs.append(input)
            batch.lines += output.lines
        }
        return output
    }

    private func commit(then action: @escaping Action) {
        guard storage != nil else { return action(self) }
        afterCommit.append(action)
        guard !isCommitting else { return }
        isCommitting = true
        loop.atEndOfTurn { [self] in onLoop { $0.write() } }
    }

    private func write() {
        guard let storage else { return }
        let (content, actions, id) = (batch, afterCommit, options.id)
        (batch, afterCommit) = (ProcessorJournal.Batch(), [])
        let paid = instance.accounts.first?.name
        let today = CivilDay(loop.wallTime.advanced(byMilliseconds: clockLead))
        storage.worker.submit {
            Result {
                try storage.journal.append(content)
                try storage.files.transfer(content.lines, of: paid, from: id, on: today)
            }
        } then: { [self] result in
            onLoop { host in
                if case .failure(let error) = result {
                    host.stop()
                    return storage.halt.halt("processor \(id): \(error)")
                }
                for action in actions { action(host) }
                if host.afterCommit.isEmpty { host.isCommitting = false } else { host.write() }
            }
        }
    }
}
