import Clearing
import Cluster
package import Environment
import Payments
package import Primitives
import Records
import StateStore

/// Hands due records and payments to their services, and wakes the services' chores.
///
///     a tick ─┬─ the shard rests ─▶ nothing is read
///             └─ chores, and a pass: DueQueue ─▶ the budget's turn ─▶ perform(due:)
package actor Scheduler: ShardService {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    /// A period in which no service can find work. An entry or a new cluster version ends it.
    private struct Rest {
        let applied: LogIndex
        let version: ClusterVersion
        var period: Range<Timestamp>
    }

    private let shard: ShardGateway
    private var host: ShardHost { shard.host }
    private var queue: DueQueue
    private var isStarting = false
    /// A pass that begins once the read in flight has ended.
    private var wantedPass: (retriesAll: Bool, at: MonotonicInstant)?
    private var hasClockMoved = false
    private var rest: Rest?
    /// The applied index at the last tick.
    private var appliedBefore: LogIndex?

    /// The largest delay of a timer: holds last for days, unless a test wants to see them end.
    private var interval: Duration { .seconds(min(30, Int64(shard.options.testHoldSeconds))) }
    /// Terms may be shorter than the interval, and overdue items must not wait for a long one.
    private static let firstDelay = Duration.seconds(1)
    /// The longest wait for a pass or for the chores: less than an interval.
    private static let patience = Duration.seconds(24)
    /// The longest wait for the budget of a timer that ends a hold or an unknown outcome.
    private static let holdWait = Duration.seconds(2)

    package init(_ shard: ShardGateway) {
        self.shard = shard
        loop = shard.loop
        queue = DueQueue(pageCount: shard.options.bounds.page(DueQueue.pageCount))
    }

    package func open() { scheduleTick(after: Self.firstDelay) }

    package func testClockMoved() { hasClockMoved = true }

    package func asideListChanged() {
        rest = nil
        beginPass(retriesAll: true)
    }

    /// After the test clock has moved, later services' chores see the expiries that it has caused.
    package func doChores() async {
        guard hasClockMoved else { return }
        hasClockMoved = false
        beginPass(retriesAll: true)
        await wait { !isWorking }
    }

    package func nextWork() async -> Timestamp? {
        var times: [Timestamp] = []
        for list in DueQueue.List.all {
            let lead = list.hasTestClock ? shard.clock.testLead : 0
            let first = await shard.replica.dueItems(of: list, limit: 1)
            times += first.map { $0.time.advanced(byMilliseconds: -lead) }
        }
        return times.min()
    }

    /// Counts within one page of rows. Nothing is overdue in a shard that rests.
    package func addBacklog(to backlog: inout GatewayBacklog) async {
        guard rest == nil, host.clusterVersion.supports(.billing) else { return }
        let late = await shard.replica.dueItems(
            of: DueQueue.List(kind: .sessionDue, hasTestClock: false),
            through: shard.clock.nextStamp().advanced(byMilliseconds: -600_000), limit: 1000)
        backlog.overdueBillingCount += late.count {
            [.subscription, .invoice, .handover].contains($0.object.kind)
        }
    }

    // MARK: Ticks

    private func scheduleTick(after delay: Duration) {
        loop.schedule(after: delay) { [self] in onLoop { $0.onTick() } }
    }

    private func onTick() {
        guard !shard.hasEnded else { return }
        for service in shard.services.all { service.tick() }
        if let rest, holds(rest) {
            // The ticks of all resting shards share one turn of the loop.
            let passed = (loop.now - MonotonicInstant(nanoseconds: 0)).wholeMilliseconds
            return scheduleTick(
                after: interval - .milliseconds(passed % interval.wholeMilliseconds))
        }
        scheduleTick(after: interval)
        rest = nil
        loop.spawn { await workThenRest() }
    }

    private func workThenRest() async {
        let applied = await host.applied
        let isQuiet = appliedBefore ?? applied == applied && host.clusterTime.isKnown
        appliedBefore = applied
        // The day's first chores commit an entry themselves.
        for _ in 0..<2 {
            // Taken before the work, as an entry meanwhile may bring more.
            var candidate = restUntilMidnight()
            shard.services.wake()
            beginPass(retriesAll: false)
            guard isQuiet,
                await wait(until: { !isWorking && !shard.services.onLoop { $0.isWorking } }),
                await host.applied <= applied + 2
            else { return }
            guard holds(candidate) else { continue }
            if let time = await shard.services.nextWork() {
                guard time > candidate.period.lowerBound else { return }
                candidate.period = candidate.period.clamped(to: candidate.period.lowerBound..<time)
            }
            return rest = candidate
        }
    }

    /// Until the next day begins, by the real clock or the test clock.
    private func restUntilMidnight() -> Rest {
        let now = shard.clock.nextStamp()
        let ends = [0, shard.clock.testLead].map { lead in
            CivilDay(now.advanced(byMilliseconds: lead)).advanced(by: 1).start
                .advanced(byMilliseconds: -lead)
        }
        return Rest(
            applied: host.onLoop { $0.applied }, version: host.clusterVersion,
            period: now..<max(now, min(ends[0], ends[1])))
    }

    private func holds(_ rest: Rest) -> Bool {
        host.onLoop { $0.applied } == rest.applied && host.clusterVersion == rest.version
            && rest.period.contains(shard.clock.nextStamp())
    }

    /// False when the patience or the gateway has ended before.
    @discardableResult
    private func wait(until isDone: () -> Bool) async -> Bool {
        let end = loop.now + Self.patience
        var pause = Duration.milliseconds(10)
        while !shard.hasEnded, loop.now < end {
            if isDone() { return true }
            await loop.sleep(for: pause)
            pause = min(pause * 2, .milliseconds(250))
        }
        return false
    }

    // MARK: Passes

    private var isWorking: Bool { isStarting || queue.runningCount > 0 }

    /// - Parameter retriesAll: whether the cause of earlier failures may be gone.
    package func beginPass(retriesAll: Bool) {
        wantedPass = (retriesAll || wantedPass?.retriesAll == true, loop.now)
        resumeStarting()
    }

    private func resumeStarting() {
        guard !isStarting else { return }
        isStarting = true
        loop.spawn { await startItems() }
    }

    /// Reads and starts items, until the queue has to wait for a running one or for a pass.
    private func startItems() async {
        defer { isStarting = false }
        await shard.untilArchiveIsRead()
        // Nothing is due by an uncertain clock.
        while !shard.hasEnded, host.clusterTime.isKnown {
            if let pass = wantedPass.take() {
                queue.beginPass(at: pass.at, retriesAll: pass.retriesAll)
            }
            var rowCount = 0
            let read = queue.nextRead
            if let read {
                let page = await shard.replica.dueItems(
                    of: read.list, after: read.after,
                    through: shard.clock.now(isLive: !read.list.hasTestClock),
                    limit: queue.pageCount)
                queue.take(page, of: read, at: loop.now)
                if page.count == queue.pageCount { rowCount = page.count }
            }
            while let item = queue.next() { loop.spawn { await perform(item) } }
            guard read != nil else { return }
            await shard.budget.spend(WorkBudget.steps(forRows: rowCount), for: WorkParty("timers"))
        }
    }

    private func perform(_ item: DueQueue.Item) async {
        let object = item.object
        // Billing's steps write many rows.
        let isBilling = object.kind == .invoice || object.kind == .subscription
        let endsHold = object.kind == nil || object.kind == .setupIntent
        await shard.budget.spend(
            isBilling ? 2 : 1, for: object.party, until: endsHold ? loop.now + Self.holdWait : nil)
        if !shard.hasEnded, host.clusterTime.isKnown, await !isPaused(object),
            let mark = shard.work.beginUnlessHeld(.timer(object.kind, object.stem, object.owner))
        {
            await shard.services.perform(due: object)
            mark.end()
        }
        let successor = shard.hasEnded ? nil : await successor(of: item.object)
        queue.finish(item, leaving: successor, at: loop.now)
        resumeStarting()
    }

    /// The timers of payments and setup intents end holds and unknown outcomes, so they never
    /// pause. An invoice's does both kinds of work, and decides by itself.
    private func isPaused(_ object: DueObject) async -> Bool {
        guard shard.work.hasPauses, object.kind != .setupIntent, object.kind != .invoice
        else { return false }
        if let owner = object.owner { return shard.work.pauses(owner.merchant) }
        for id in object.records {
            guard let record = await shard.replica.record(id) else { continue }
            return shard.work.pauses(record.merchant)
        }
        return false
    }

    /// The object's row, if it is still due. Removes one that has outlived its record.
    private func successor(of object: DueObject) async -> DueQueue.Item? {
        let key = AggregateKey.due(object, in: shard.group)
        guard case .due(let present, let time?)? = await shard.replica.fetch(key),
            time <= shard.clock.now(isLive: !present.hasTestClock)
        else { return nil }
        if present.owner != nil, let id = present.records.first,
            await shard.replica.fetch(.record(id, in: shard.group)) == nil,
            await shard.propose([.removed([RowName(key)])])
        {
            return nil
        }
        return DueQueue.Item(present, at: time)
    }
}

extension Replica where Machine == GatewayMachine {
    /// A page of a list of due rows, oldest first.
    func dueItems(
        of list: DueQueue.List, after position: ListPosition = DueQueue.List.start,
        through time: Timestamp? = nil, limit: Int
    ) async -> [DueQueue.Item] {
        let query = AggregateQuery(
            group: group, kind: list.kind, owner: list.hasTestClock ? DueObject.testList : "",
            cursor: .before(position), createdThrough: time?.milliseconds, limit: limit)
        return await self.list(query).reversed().compactMap {
            if case .due(let object, let time?) = $0 {
                DueQueue.Item(object, at: time)
            } else {
                nil
            }
        }
    }
}
