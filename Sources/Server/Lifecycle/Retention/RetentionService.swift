import Cluster
package import Environment
package import Gateway
import Payments
package import Primitives
import Records

/// Keeps a shard's periods and legal holds, and starts a pass once a day. For one term.
///
/// Changes and the entries of a pass take turns, and a change ends the pass: once a hold is
/// answered, nothing that it covers goes.
package actor RetentionService: AnsweringService {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }
    nonisolated let shard: ShardGateway
    private var replica: Replica<GatewayMachine> { shard.replica }
    private var turns = Mailbox()
    /// False once the shard is known to have no policy, which is not read again then.
    private var mayHavePolicy = true
    private var isSweeping = false
    private(set) var pass: RetentionPass?
    /// Of the last whole pass; the next one has it while it runs.
    private var memory: AgeMemory?
    /// As of the last look for a due pass.
    private(set) var isOverdue = false
    private var isPreviewing = false
    private var previews: [(ask: RetentionAsk, counts: SweepCounts)] = []

    /// A pass judges by a time at most so many days after the last one's, so that a clock that is
    /// years ahead cannot empty the shard.
    private static let stepDayCountMax: Int64 = 7
    /// Results whose operators have yet to fetch them.
    private static let previewCountMax = 8

    package init(_ shard: ShardGateway) {
        (self.shard, loop) = (shard, shard.loop)
    }

    /// An adoption may have brought a policy.
    package func open() { (mayHavePolicy, memory) = (true, nil) }

    package nonisolated func committed(_ events: [ShardEvent]) {
        onLoop { $0.pass }?.onLoop { $0.committed(events) }
        onLoop { $0.memory?.committed(events, in: shard.group) }
    }

    package func addBacklog(to backlog: inout GatewayBacklog) {
        if isOverdue { backlog.overdueRetentionCount += 1 }
    }

    /// Waiters are bounded by the asks of a node.
    func beginTurn() async {
        if turns.tryEnter() != .entered { await loop.suspend { turns.wait($0) } }
    }

    func endTurn() { turns.leave() }

    /// Nil when a change was not committed.
    package func answer(_ ask: RetentionAsk, deadline: MonotonicInstant) async -> RetentionStatus? {
        await beginTurn()
        defer { endTurn() }
        guard var policy = await policy() else { return nil }
        switch ask {
        case .set(policy.jurisdiction, let kind, let days):
            (policy.days[kind], policy.changed) = (days, shard.clock.nextStamp())
            guard await commit(RetentionRows.row(policy)) else { return nil }
        case .preview(policy.jurisdiction, let kind, let days, _):
            var proposed = policy
            (proposed.days[kind], proposed.changed) = (days, shard.clock.nextStamp())
            preview(proposed, for: ask)
        case .place(let subject, let matter, let name):
            guard await place(subject, matter, by: name) else { return nil }
        case .release(let subject, let matter):
            for hold in await replica.allHolds()
            where (hold.subject, hold.matter) == (subject, matter) {
                var holds = await replica.holds(of: hold.merchant)
                holds.all.removeAll { $0 == hold }
                guard await commit(RetentionRows.row(holds, of: hold.merchant)) else { return nil }
            }
        case .status, .set, .preview: break
        }
        return await RetentionStatus(
            policy: policy, record: replica.sweepRecord(), isSweeping: isDue(),
            holds: replica.allHolds(), preview: previews.first { $0.ask == ask }?.counts)
    }

    /// Nil while the node does not know its jurisdiction.
    private func policy() async -> RetentionPolicy? {
        let stored = await replica.retentionPolicy()
        mayHavePolicy = stored != nil
        guard let own = shard.host.jurisdiction else { return nil }
        return stored?.jurisdiction == own ? stored : RetentionPolicy(jurisdiction: own)
    }

    private func commit(_ row: OpaqueRow) async -> Bool {
        shard.host.noteInUse(.retention)
        var record = await replica.sweepRecord()
        (record.isOutdated, pass, memory) = (true, nil, nil)
        defer {
            mayHavePolicy = true
            wake()
        }
        return await shard.propose([.opaque([row]), .opaque([RetentionRows.row(record)])])
    }

    /// Does nothing for an unknown subject, and beyond the bound.
    private func place(_ subject: HoldSubject, _ matter: String, by name: String) async -> Bool {
        let all = await replica.allHolds()
        guard shard.holds(subject.stem.slot), let id = await merchant(of: subject),
            all.count < LegalHold.countMax,
            !all.contains(where: { ($0.subject, $0.matter) == (subject, matter) })
        else { return true }
        var holds = await replica.holds(of: id)
        holds.all.append(
            LegalHold(
                merchant: id, subject: subject, matter: matter, placedBy: name,
                placedAt: shard.clock.nextStamp()))
        // Erasures look at the holds in this lane.
        await shard.lanes.enter(.settings(id))
        defer { shard.lanes.leave(.settings(id)) }
        return await commit(RetentionRows.row(holds, of: id))
    }

    private func merchant(of subject: HoldSubject) async -> MerchantID? {
        if let id = PaymentID(subject.id) { return await replica.payment(id)?.merchant }
        if let id = CustomerID(subject.id) { return await replica.customer(id)?.merchant }
        let id = MerchantID(stem: subject.stem)
        return await replica.account(id) != nil || shard.options.names[id] != nil ? id : nil
    }

    // MARK: Passes

    /// Starts a pass if one is due.
    package func doChores() async {
        guard mayHavePolicy, shard.host.clusterVersion.supports(.retention) else { return }
        if await policy()?.days.isEmpty == false, await isDue() { wake() }
    }

    private func wake() {
        guard mayHavePolicy, !isSweeping, !shard.work.pausesAll, !shard.onLoop({ $0.isClosed })
        else { return }
        isSweeping = true
        loop.spawn { await shard.run(job: "retention") { await self.sweep() } }
    }

    private func sweep() async {
        defer { (isSweeping, pass) = (false, nil) }
        while !shard.hasEnded, await isDue() {
            await beginTurn()
            if let policy = await policy() { pass = await makePass(policy, isPreview: false) }
            endTurn()
            guard let running = pass, await running.run() != nil else {
                await loop.sleep(for: .milliseconds(500))
                continue
            }
            if pass === running { memory = running.onLoop { $0.memory } }
        }
    }

    private func isDue() async -> Bool {
        guard let policy = await policy() else { return false }
        let record = await replica.sweepRecord()
        isOverdue = record.isOverdue(under: policy, at: shard.clock.nextStamp())
        guard !policy.days.isEmpty else { return false }
        return record.isOutdated
            || record.sweptAt.map(CivilDay.init) != CivilDay(shard.clock.nextStamp())
            || shard.clock.testLead - record.testLead >= CivilDay.milliseconds
    }

    /// The periods that count now; nil while the time or the law is uncertain.
    func days(of policy: RetentionPolicy) async -> [DataKind: Int]? {
        let law = await shard.options.law?.installedLaw() ?? .noPack
        guard shard.host.clusterTime.isKnown else { return nil }
        return policy.days(under: law, at: shard.clock.nextStamp())
    }

    private func makePass(_ policy: RetentionPolicy, isPreview: Bool) async -> RetentionPass? {
        guard let days = await days(of: policy) else { return nil }
        let record = await replica.sweepRecord()
        let trusted = max(record.judgedAt, policy.changed).advanced(
            byMilliseconds: Self.stepDayCountMax * CivilDay.milliseconds)
        var judge = RetentionJudge(
            days: days, held: Set(await replica.allHolds().map(\.subject.stem)),
            now: min(shard.clock.nextStamp(), trusted), testLead: shard.clock.testLead)
        judge.removedBefore = record.removedBefore
        for (kind, count) in days where count <= days[.payments] ?? 0 {
            judge.testStamps[kind] = record.testStamp
        }
        let earlier = isPreview ? nil : memory.take()
        return RetentionPass(self, policy, judge, after: earlier, isPreview: isPreview)
    }

    /// One at a time: the repeated ask of another starts it later.
    private func preview(_ policy: RetentionPolicy, for ask: RetentionAsk) {
        guard !isPreviewing, !previews.contains(where: { $0.ask == ask }) else { return }
        isPreviewing = true
        loop.spawn {
            defer { self.isPreviewing = false }
            guard let counts = await self.makePass(policy, isPreview: true)?.run() else { return }
            self.previews = self.previews.suffix(Self.previewCountMax - 1) + [(ask, counts)]
        }
    }
}
