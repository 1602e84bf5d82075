package import Environment
package import Primitives
import Raft

/// A node's one budget for background work: the shell of `WorkPace` and `WorkTurns`.
///
/// A job spends steps for each piece of its work. A step is about a millisecond of the cluster's
/// time: a small entry, or the reading of `stepRowCount` rows. The estimates only have to agree
/// roughly with each other, as the rate adapts to them.
package actor WorkBudget: LoopActor {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private var pace: WorkPace
    private var turns = WorkTurns()
    /// Bounded by the jobs, each of which has a bound of pieces in flight.
    private var waiters: [WorkTurns.Ticket: Resumption<Void>] = [:]
    private var isDealPlanned = false
    /// The append to each follower that is being timed.
    private var probes: [MemberID: (group: GroupID, index: LogIndex, at: MonotonicInstant)] = [:]
    /// The last caller of this node itself.
    private var calledAt: MonotonicInstant?
    private var peersJobSeenAt: MonotonicInstant?
    private var jobObserver: (@Sendable () -> Void)?
    /// Whether the observer knows of the present job.
    private var isJobAnnounced = false

    private static let stepRowCount = 64
    /// An append without an answer is lost by then.
    private static let probeAgeMax = Duration.seconds(2)

    init(loop: any NodeLoop) { (self.loop, pace) = (loop, WorkPace(at: loop.now)) }

    /// The steps for reading so many rows.
    package static func steps(forRows count: Int) -> Int {
        (count + stepRowCount - 1) / stepRowCount
    }

    /// Returns when the party has got the steps.
    ///
    /// - Parameter end: for an ask, which has to be answered: the latest time to return.
    package func spend(_ stepCount: Int, for party: WorkParty, until end: MonotonicInstant? = nil)
        async
    {
        let now = loop.now
        guard stepCount > 0, end.map({ now < $0 }) ?? true else { return }
        if turns.isEmpty, pace.allowance(at: now, isAwaited: false) >= stepCount {
            return begin(stepCount, at: now)
        }
        let ticket = turns.add(stepCount, for: party)
        planDeal()
        let timer = end.map { end in
            loop.schedule(after: end - now) { [self] in onLoop { $0.giveUp(ticket, of: party) } }
        }
        await loop.suspend { waiters[ticket] = $0 }
        timer?.cancel()
    }

    private func giveUp(_ ticket: WorkTurns.Ticket, of party: WorkParty) {
        turns.remove(ticket, of: party)
        waiters.removeValue(forKey: ticket)?.resume()
    }

    /// A timer, as it fires only after the loop has read its connections again.
    private func planDeal() {
        guard !isDealPlanned, !turns.isEmpty else { return }
        isDealPlanned = true
        loop.schedule(after: pace.delay(at: loop.now)) { [self] in onLoop { $0.deal() } }
    }

    private func deal() {
        isDealPlanned = false
        let now = loop.now
        var (count, allowance) = (0, pace.allowance(at: now, isAwaited: true))
        while allowance > 0, !turns.isEmpty {
            (count, allowance) = (count + 1, allowance - 1)
            if let ticket = turns.deal() { waiters.removeValue(forKey: ticket)?.resume() }
        }
        begin(count, at: now)
        planDeal()
    }

    private func begin(_ stepCount: Int, at now: MonotonicInstant) {
        pace.spend(stepCount, at: now)
        if hasOwnJob, !isJobAnnounced { jobObserver?() }
        isJobAnnounced = hasOwnJob
    }

    package var waitingCount: Int { waiters.count }

    // MARK: Signals

    /// A merchant's or a payer's request has reached this node. Loop only.
    package nonisolated func noteCaller() {
        onLoop { budget in
            let now = loop.now
            budget.calledAt = now
            budget.pace.noteCaller(at: now)
        }
    }

    /// The same at a peer, whose commits may need this node.
    func notePeersCallers() { pace.noteCaller(at: loop.now) }

    /// Since this node's last report, about.
    var hasOwnCallers: Bool { calledAt.map { loop.now - $0 < WorkPace.callerAgeMax / 2 } ?? false }

    /// Of any node. Loop only.
    package nonisolated var hasCallers: Bool { onLoop { $0.pace.hasCallers(at: loop.now) } }

    /// Sets the observer of the start of a large job beside callers.
    func observeJobs(_ observer: @escaping @Sendable () -> Void) { jobObserver = observer }

    /// A peer runs such a job, whose changes may reach this node.
    func notePeersJob() { peersJobSeenAt = loop.now }

    /// Since this node's last report, about.
    var hasOwnJob: Bool {
        pace.jobSeenAt.map { loop.now - $0 < WorkPace.callerAgeMax / 2 } ?? false
    }

    /// Of any node. Loop only.
    package nonisolated var hasJob: Bool {
        onLoop { budget in
            budget.hasOwnJob
                || budget.peersJobSeenAt.map { loop.now - $0 < WorkPace.callerAgeMax } ?? false
        }
    }

    /// Requests wait, or the store lags. Loop only.
    package nonisolated func hold() { onLoop { $0.pace.hold(at: loop.now) } }

    /// Loop only.
    package nonisolated func noteSync(taking time: Duration) {
        onLoop { $0.pace.note(time, of: .disk, at: loop.now) }
    }

    func forget(_ member: MemberID) {
        probes[member] = nil
        pace.forget(.follower(member))
    }

    fileprivate func sent(through index: LogIndex, of group: GroupID, to member: MemberID) {
        let now = loop.now
        guard probes[member].map({ now - $0.at >= Self.probeAgeMax }) ?? true else { return }
        probes[member] = (group, index, now)
    }

    fileprivate func stored(through index: LogIndex, of group: GroupID, by member: MemberID) {
        guard let probe = probes[member], probe.group == group, probe.index <= index else { return }
        probes[member] = nil
        let now = loop.now
        pace.note(now - probe.at, of: .follower(member), at: now)
    }
}

extension WorkBudget {
    /// Times the followers by the messages of this node's groups. Loop only.
    nonisolated func observe(_ message: Message, isOwn: Bool) {
        let (group, from, to) = (message.group, message.from, message.to)
        switch message.body {
        case .append(let append) where isOwn:
            guard let index = append.entries.last?.index else { return }
            onLoop { $0.sent(through: index, of: group, to: to) }
        case .appendReply(let reply) where !isOwn:
            guard case .stored(let index) = reply.outcome else { return }
            onLoop { $0.stored(through: index, of: group, by: from) }
        default: break
        }
    }
}
