public import BackOffice
public import Environment
package import ISO8583
import Primitives

/// The shell of the host: it listens, feeds the instance, commits to the journal, and then answers.
///
///     bytes ─▶ frames ─▶ instance ─▶ directives ─┬─▶ batch ──end of turn──▶ journal (worker)
///                                                └─▶ outbox of the connection ◀──committed──┘
///                                                       └─▶ bytes, in the connection's order
///
/// One commit is in flight at a time; messages that arrive meanwhile share the next one. A failed
/// commit halts the host: its decisions can neither be kept nor taken back.
public actor AcquirerHost: LoopActor, ControlledHost {
    /// Late answers that wait outside their connection's order. A fault beyond them is silence.
    static let lateAnswerCountMaximum = 4096

    public nonisolated let options: Options
    public nonisolated let loop: any NodeLoop
    private let network: any Network
    private let linkNetwork: any Network
    private let edge: HostEdge
    private let journal: AcquirerJournal
    private let worker: any BlockingWorker
    private let halt: any NodeHalt
    private let office: BackOffice?

    private enum Phase {
        case idle
        /// Reads the journal.
        case starting
        case running(any StreamListener)
        /// Stopped, or halted.
        case ended
    }

    private var phase = Phase.idle
    private var instance: AcquirerInstance
    /// In the order of their ids; at most `sessionCountMaximum`.
    private var sessions: [HostSession] = []
    private var sessionCount: UInt64 = 0
    private var lateAnswerCount = 0
    package var controlPort: ControlPort<AcquirerHost>?
    /// Declines the payers of one workload of a simulation, and spares the others.
    package var declinesByAmount: [Int64: ResponseCode] = [:] {
        didSet { instance.declinesByAmount = declinesByAmount }
    }

    /// The next commit. Bounded by the connections' limits.
    private var batch = JournalBatch()
    /// The number of `batch`.
    private var openBatch: UInt64 = 1
    private var committedBatch: UInt64 = 0
    private var isCommitting = false
    private var isCommitPlanned = false
    /// Called when nothing is left to be committed.
    private var waitingForQuiet: [@Sendable () -> Void] = []

    /// A host that is not started yet.
    ///
    /// - Parameters:
    /// - linkNetwork: Where gateways connect, if not in `network`, as with TLS.
    /// - journal: Opened for this host alone. It outlives the host, which neither opens nor closes
    ///   it, so that a host in memory can be restarted.
    /// - worker: Writes the journal.
    /// - halt: Called when the journal cannot be written.
    /// - office: Nil for a host that never settles.
    public init(
        options: Options, journal: AcquirerJournal, loop: any NodeLoop, network: any Network,
        linkNetwork: (any Network)? = nil, worker: any BlockingWorker, halt: any NodeHalt,
        office: BackOffice.Parts? = nil
    ) {
        self.options = options
        self.journal = journal
        self.loop = loop
        self.network = network
        self.linkNetwork = linkNetwork ?? network
        edge = HostEdge(options.dialect, key: options.macKey)
        self.worker = worker
        self.halt = halt
        self.office = office.map { BackOffice($0, journal: journal.files, loop: loop) }
        instance = AcquirerInstance()
    }

    public nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    /// Rebuilds the state from the journal, then listens. Once.
    public func start() async throws(AcquirerHostError) {
        let result = await loop.suspend {
            (resumption: Resumption<Result<Void, AcquirerHostError>>) in
            start { resumption.resume(returning: $0) }
        }
        try result.get()
    }

    /// As `start()`, for callers on the loop that do not suspend.
    package func start(
        then completion: @escaping @Sendable (Result<Void, AcquirerHostError>) -> Void
    ) {
        guard case .idle = phase else { preconditionFailure("a host is started once") }
        phase = .starting
        worker.submit { [journal] in
            Result { () throws(AcquirerJournalError) in try journal.records() }
        } then: { [self] records in
            completion(onLoop { host in host.started(with: records) })
        }
    }

    private func started(
        with read: Result<JournalRecords, AcquirerJournalError>
    ) -> Result<Void, AcquirerHostError> {
        // It may have been stopped meanwhile.
        guard case .starting = phase else { return .success(()) }
        let records: JournalRecords
        switch read {
        case .success(let found): records = found
        case .failure(let error):
            phase = .ended
            return .failure(.journal(error))
        }
        instance = AcquirerInstance(options: options.ofInstance, records: records)
        instance.declinesByAmount = declinesByAmount
        do throws(NetworkError) {
            if let address = options.controlAddress {
                controlPort = try ControlPort(host: self, on: address, of: network)
            }
            phase = .running(
                try linkNetwork.listen(on: options.address) { [self] stream in
                    onLoop { $0.accepted(stream) }
                })
            if let office {
                instance.desk = SettlementDesk(name: options.id, after: records.files)
                instance.desk?.paysNet = office.format is NetReport
                _ = Task { await self.settle(in: office) }
            }
            return .success(())
        } catch {
            controlPort?.close()
            phase = .ended
            return .failure(.network(error))
        }
    }

    /// Stops listening, closes the connections without further answers, and returns when everything
    /// that was decided is in the journal.
    public func stop() async {
        await loop.suspend { (resumption: Resumption<Void>) in
            stop { resumption.resume() }
        }
    }

    /// As `stop()`, for callers on the loop that do not suspend.
    package func stop(then completion: @escaping @Sendable () -> Void) {
        if case .running(let listener) = phase { listener.close() }
        phase = .ended
        closeAllSessions()
        controlPort?.close()
        office?.onLoop { $0.stop() }
        guard isCommitting || !batch.isEmpty else { return completion() }
        waitingForQuiet.append(completion)
    }

    /// Where gateways connect, with the port that the system chose; nil unless it is running.
    public var address: SocketAddress? {
        guard case .running(let listener) = phase else { return nil }
        return listener.address
    }

    /// Where the control port listens; nil when there is none.
    public var controlAddress: SocketAddress? { controlPort?.address }

    /// All transactions, in the order of their ids. The newest may not be committed yet: then no
    /// answer about them has left.
    public func snapshot() -> [AcquirerTransaction] { instance.transactions }

    /// Performs a command of the control port.
    @discardableResult
    public func perform(_ command: ControlCommand) -> ControlReply {
        let (reply, directives) = instance.onCommand(command)
        for directive in directives { if directive == .closeAll { closeAllSessions() } }
        return reply
    }

    /// Ends the fault that this line of the control port has set, and no other.
    package func endFault(_ line: String) {
        if case .set(let fault)? = try? ControlCommand(line) { instance.control.end(fault) }
    }

    /// Whether the counted fault of this line is set, and has met nothing.
    package func hasUnmetFault(_ line: String) -> Bool {
        guard case .set(let fault)? = try? ControlCommand(line) else { return false }
        return fault.remainingCount != nil && instance.control.faults.contains(fault)
    }

    package func perform(line: String) throws(ControlCommandError) -> ControlReply {
        perform(try ControlCommand(line))
    }
}

// MARK: Connections

extension AcquirerHost {
    private func accepted(_ stream: any ByteStream) {
        guard case .running = phase, sessions.count < options.sessionCountMaximum else {
            return stream.abort()
        }
        sessionCount += 1
        let session = HostSession(
            id: SessionID(sessionCount), stream: stream, format: options.dialect.frame)
        sessions.append(session)
        stream.start(HostSessionHandler(host: self, id: session.id))
    }

    func received(_ bytes: [UInt8], on id: SessionID) {
        guard let session = session(id), !session.isClosing, !session.isHangingUp else { return }
        session.decoder.feed(bytes)
        pump(session)
    }

    func drained(_ id: SessionID) {
        guard let session = session(id) else { return }
        pump(session)
    }

    func ended(_ id: SessionID) {
        guard let session = session(id) else { return }
        session.timer?.cancel()
        session.isClosing = true
        sessions.removeAll { $0.id == id }
        instance.onSessionEnded(id)
    }

    private func session(_ id: SessionID) -> HostSession? {
        sessions.first { $0.id == id }
    }

    private func closeAllSessions() {
        // The handlers take the sessions out of the list.
        for session in sessions {
            session.isClosing = true
            session.stream.abort()
        }
    }

    private func end(_ session: HostSession) {
        session.isClosing = true
        session.timer?.cancel()
        session.stream.abort()
    }

    private func close(_ session: HostSession) {
        session.isClosing = true
        session.timer?.cancel()
        session.stream.close()
    }

    /// Processes the decoder's frames, within the connection's bound.
    private func pump(_ session: HostSession) {
        while !session.isClosing, !session.isHangingUp {
            guard session.heldByteCount < options.heldByteCountMaximum else {
                if !session.isPaused { session.stream.pauseReading() }
                session.isPaused = true
                return
            }
            do throws(FrameError) {
                guard let frame = try session.decoder.next() else { break }
                switch frame {
                case .keepAlive: session.stream.write(try frame.encode(options.dialect.frame))
                case .message(let bytes): handle(bytes, session)
                }
            } catch {
                return close(session)
            }
        }
        if session.isPaused, !session.isClosing, !session.isHangingUp {
            session.isPaused = false
            session.stream.resumeReading()
        }
    }
}

// MARK: Messages

extension AcquirerHost {
    private func handle(_ bytes: ArraySlice<UInt8>, _ session: HostSession) {
        let directives = edge.receive(bytes, from: session.id, at: loop.wallTime, by: &instance)
        var action = Outbox.Action.keepQuiet
        var dueAt = loop.now
        for directive in directives {
            batch.add(directive)
            switch directive {
            case .saveTransaction, .saveAdvice, .saveReference, .log, .closeAll: break
            case .end(let other): if let other = self.session(other) { end(other) }
            case .close: action = .close
            case .answer(let message, _, let delivery):
                guard let frame = edge.frame(message, header: session.decoder.header) else {
                    action = .close
                    continue
                }
                var answer = frame
                for _ in 1..<max(delivery.copyCount, 1) { answer += frame }
                if delivery.keepsOrder {
                    action = .write(answer)
                    dueAt = dueAt + .milliseconds(delivery.afterMilliseconds)
                } else {
                    sendLate(answer, after: delivery.afterMilliseconds, on: session.id)
                }
            }
        }
        if action == .close { session.isHangingUp = true }
        session.outbox.append(
            Outbox.Item(
                action: action, batch: batch.isEmpty ? committedBatch : openBatch, dueAt: dueAt,
                chargedByteCount: bytes.count))
        planCommit()
        // Without anything to commit it may leave now.
        if batch.isEmpty { flush(session) }
    }

    /// Joins the end of the outbox when its time has come, so that it is committed and yet
    /// overtaken.
    private func sendLate(_ answer: [UInt8], after milliseconds: Int64, on id: SessionID) {
        guard lateAnswerCount < Self.lateAnswerCountMaximum else { return }
        lateAnswerCount += 1
        let batch = openBatch
        loop.schedule(after: .milliseconds(milliseconds)) { [self] in
            onLoop { host in
                host.lateAnswerCount -= 1
                guard let session = host.session(id), !session.isClosing else { return }
                session.outbox.append(
                    Outbox.Item(
                        action: .write(answer), batch: batch, dueAt: host.loop.now,
                        chargedByteCount: 0))
                host.flush(session)
            }
        }
    }

    /// Sends committed answers that are due.
    private func flush(_ session: HostSession) {
        guard !session.isClosing else { return }
        session.timer?.cancel()
        session.timer = nil
        for action in session.outbox.takeReady(committed: committedBatch, at: loop.now) {
            switch action {
            case .write(let bytes): session.stream.write(bytes)
            case .keepQuiet: break
            case .close: return close(session)
            }
        }
        if let dueAt = session.outbox.dueAt(committed: committedBatch) {
            let id = session.id
            session.timer = loop.schedule(after: dueAt - loop.now) { [self] in
                onLoop { host in
                    if let session = host.session(id) { host.flush(session) }
                }
            }
        }
        if session.isPaused { pump(session) }
    }
}

// MARK: Files

extension AcquirerHost {
    private func settle(in office: BackOffice) async {
        await office.run(for: self) { await $0.decide($1, $2) }
    }

    private func decide(_ mail: [Mail], _ today: CivilDay) async -> Round {
        while instance.prepareClosing(today: today) { await loop.sleep(for: .milliseconds(1)) }
        let round = instance.onRound(mail, today: today, now: loop.wallTime)
        // A file has nothing that the journal could lose.
        let needed = batch.isEmpty ? openBatch - 1 : openBatch
        while !round.files.isEmpty, committedBatch < needed {
            await loop.sleep(for: .milliseconds(5))
        }
        return round
    }
}

// MARK: Commits

extension AcquirerHost {
    /// Commits at the end of the turn, or right after the commit that is under way.
    private func planCommit() {
        guard !batch.isEmpty, !isCommitting, !isCommitPlanned else { return }
        isCommitPlanned = true
        loop.atEndOfTurn { [self] in
            onLoop { host in
                host.isCommitPlanned = false
                host.commit()
            }
        }
    }

    private func commit() {
        guard !batch.isEmpty, !isCommitting else { return }
        isCommitting = true
        let (number, content, journal) = (openBatch, batch, journal)
        batch = JournalBatch()
        openBatch += 1
        worker.submit {
            Result { () throws(AcquirerJournalError) in try journal.append(content) }
        } then: { [self] result in
            onLoop { $0.committed(number, result) }
        }
    }

    private func committed(_ number: UInt64, _ result: Result<Void, AcquirerJournalError>) {
        isCommitting = false
        if case .failure(let error) = result { return fail(error) }
        committedBatch = number
        for session in sessions { flush(session) }
        commit()
        guard !isCommitting else { return }
        releaseWaiting()
    }

    /// Nothing that was decided since the last commit may be answered, and nothing more decided.
    private func fail(_ error: AcquirerJournalError) {
        if case .running(let listener) = phase { listener.close() }
        phase = .ended
        closeAllSessions()
        batch = JournalBatch()
        halt.halt("acquirer \(options.id): \(error)")
        releaseWaiting()
    }

    private func releaseWaiting() {
        let waiting = waitingForQuiet
        waitingForQuiet = []
        for completion in waiting { completion() }
    }
}
