package import Clearing
import Cluster
package import Connectors
package import Environment
package import Gateway
import Links
package import Payments
package import Primitives
import Records
import StateStore
import Topology

// Settles a shard's payments and makes its payouts, for one term.
//
//   a batch of lines ─▶ lane ─▶ its payments' lanes ─▶ one entry: events, breaks, cursor
//   a payout ─────────▶ lane ─▶ balance ─▶ entry
//   a file ends, the clock moves, 30 s pass ─▶ chores: overdue items, payouts, evidence
//
// Only lines, payouts, adjustments and rising shares of disputes change an available balance, and
// the lane admits one of them at a time: a payout is decided on the balance that it will meet.
package actor Treasury: AnsweringService, TreasuryRole {
    let shard: ShardGateway
    nonisolated let replica: Replica<GatewayMachine>
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }
    nonisolated let sources: [ClearingSource]
    nonisolated let sanctions: SanctionsScreener
    private let files: ExchangeParts?
    /// Nil while the shard is closed.
    private var exchange: ExchangeParts?
    /// By source, the closing file after which overdue items were looked for.
    var swept: [String: ClearingHeader] = [:]
    /// The cluster's version at this term's last look for payments that are stored wrongly.
    var auditedIn: ClusterVersion?
    /// By bank, the day whose payouts wait for the acquirers' files, and since when.
    var waitingDays: [String: (day: CivilDay, since: MonotonicInstant)] = [:]
    /// The orders of payouts that are unknown.
    var ordered = Retries<PayoutID>(pauseMax: .seconds(12 * 3600))
    var hasBegunOrder = false
    package nonisolated var isOrdering: Bool { onLoop { $0.hasBegunOrder } }
    /// The live balances that the daily payouts find without a bank account, by their lists.
    var unpayable = Retries<String>(pauseMax: .zero)
    /// Evidence that is not sent yet, over any link.
    var unsent = Retries<Submission>(pauseMax: .seconds(1800))
    nonisolated let deadlines: DeadlineWatch
    /// Nil until a lost payment has needed them.
    var windowMerchants: [MerchantID]?
    /// The breaks whose lines are being adopted.
    var adoptingBreaks: Set<String> = []
    /// By source, the last reason for an open window of doubt that was logged.
    var windowObstacles: [String: String] = [:]

    package init(_ shard: ShardGateway, exchange: ExchangeParts?) {
        self.shard = shard
        replica = shard.replica
        loop = shard.loop
        sources = shard.options.sources
        sanctions = SanctionsScreener(shard)
        deadlines = DeadlineWatch(shard)
        files = exchange
    }

    package func open() async {
        exchange = files
        await sanctions.open()
    }

    package nonisolated func end() {
        if keepsBooks { shard.metrics.clearing(of: group, breakCount: 0, obstacleCount: 0) }
    }

    package nonisolated func tick() { sanctions.onLoop { $0.tick() } }

    package func addBacklog(to backlog: inout GatewayBacklog) {
        backlog.sanctionsHitCount += sanctions.undecidedCount
        backlog.doubtCount += shard.window.openCount
        backlog.add(.payout, failingFor: max(ordered.longest, unpayable.longest))
        backlog.add(.evidence, failingFor: unsent.longest)
    }

    private nonisolated var keepsBooks: Bool {
        !sources.isEmpty || !shard.routing.directory.linksWithBooks.isEmpty
    }

    nonisolated var group: GroupID { replica.group }

    /// Runs work in the treasury's lane. Waiters are bounded by merchants' queues and nodes' asks.
    func inLane<Value: Sendable>(_ work: (isolated Treasury) async -> Value) async -> Value {
        await enterLane()
        defer { leaveLane() }
        return await work(self)
    }

    func enterLane() async { await shard.lanes.enter(.treasury) }

    nonisolated func leaveLane() { shard.lanes.leave(.treasury) }

    package func accountChanged(_ merchant: MerchantID) async {
        await sanctions.accountChanged(merchant)
    }

    package func controlsChanged(_ merchant: MerchantID) async {
        await inLane { treasury in
            for isLive in [true, false] {
                let owner = MerchantMode(merchant: merchant, isLive: isLive)
                await ReserveKeeper(treasury: treasury).review(owner)
            }
        }
        wake()
    }

    package func take(_ notice: ProcessorNotice, at place: PaymentIndexEntry, isOwn: Bool) async
        -> Bool
    {
        await NoticeKeeper(treasury: self).take(notice, at: place, isOwn: isOwn)
    }

    package func lines(like payment: Payment) async -> [ChargeClues] {
        await HeldOrderDesk(treasury: self).lines(like: payment)
    }

    package func adopt(lost notice: ProcessorNotice, from source: BookSource) async -> Bool {
        await inLane { await LostMoney(treasury: $0).adopt(notice, from: source) }
    }

    /// Nil when a change was not committed.
    package func answer(_ ask: ClearingAsk, deadline: MonotonicInstant) async -> ClearingAnswer? {
        await shard.budget.spend(
            ask.stepCount, for: WorkParty("settlement"), until: shard.halfway(to: deadline))
        guard await shard.confirmLeadership(), await !shard.place.isMoving else { return nil }
        // The asker has seen the version.
        shard.host.noteInUse(.settlement)
        guard shard.slots != nil else { return nil }
        var expected = Holding(founding: group, of: shard.host.shardCount)?.slots
        if case .within(let slots, _) = ask { expected = slots }
        guard expected != nil, expected == shard.slots else { return .otherSlots }
        let answer = await perform(ask, deadline)
        // A split may have hidden rows meanwhile.
        if shard.hasEnded, await replica.servedSlots() != expected { return .otherSlots }
        return answer
    }

    private func perform(_ ask: ClearingAsk, _ deadline: MonotonicInstant) async -> ClearingAnswer?
    {
        switch ask {
        case .within(_, let ask): return await perform(ask, deadline)
        case .correct(let id, _) where !shard.holds(id.stem.slot),
            .surplus(let id, _, _, _) where !shard.holds(id.stem.slot):
            return .corrected(eventCount: nil)
        case .cursor(let source): return .cursor(await replica.cursor(of: source))
        case .batch(let batch): return await take(batch).map { .cursor($0) }
        case .obstruct(let source, let file, let reason):
            return .cursor(await inLane { await $0.obstruct(source, at: file, reason) })
        case .setClock(let lead):
            guard await shard.setTestClock(lead: min(lead, ClearingFolder.clockLeadMax)) else {
                return nil
            }
            return .standing(await standing())
        case .standing: return .standing(await standing())
        case .files(let source, let number, let count):
            let query = AggregateQuery(
                group: group, kind: .progress, owner: source, createdThrough: Int64(number),
                limit: count)
            return .files(
                await replica.list(query).compactMap {
                    if case .money(.progress(let file)) = $0 { file } else { nil }
                })
        case .breaks(let areOpen):
            var found = await replica.breaks(areOpen: areOpen)
            for place in found.indices where areOpen {
                found[place] = await BreakDesk(treasury: self).completed(found[place])
            }
            return .breaks(found)
        case .break(let ask): return await BreakDesk(treasury: self).answer(ask).map { .break($0) }
        case .window(let ask): return await WindowKeeper(treasury: self).answer(ask)
        case .debts(let isLive, let last):
            return await DebtDesk(treasury: self).page(isLive: isLive, after: last)
        case .endDebt(let booking, let isTrial):
            return await inLane { await DebtDesk(treasury: $0).book(booking, isTrial: isTrial) }
                .map { .break($0) }
        case .resolve(let id, let given):
            let note = ClearingBreak.resolution(noting: given)
            return await inLane { treasury in
                guard var found = await treasury.replica.clearingBreak(id) else {
                    return .breaks([])
                }
                let others = await DoubleDesk(treasury: treasury).breaks(after: found, note: note)
                found.resolution = found.resolution ?? note
                treasury.wake()
                return await treasury.store([.break(found)] + others) ? .breaks([found]) : nil
            }
        case .correct(let payment, let note):
            return await inLane { await $0.correct(payment, note: note) }
        case .surplus(let id, let number, let isRepaid, let note):
            return await inLane {
                await $0.decideSurplus(number, of: id, isRepaid: isRepaid, note: note)
            }
        case .resend(let id, let note):
            return await inLane { treasury in
                if let order = HeldOrder(breakID: id) {
                    return await HeldOrderDesk(treasury: treasury).release(order, note: note)
                }
                guard let (payment, attempt) = ClearingBreak.close(ofID: id) else {
                    return await PayoutCourier(treasury: treasury).resend(id, note: note)
                }
                return await treasury.resend(payment, attempt: attempt, note: note)
            }.map { .resent($0) }
        case .inbox(let name, let ask):
            guard let source = sources.first(where: { $0.name == name }) else { return nil }
            return await Inbox(treasury: self, source: source).answer(ask).map { .inbox($0) }
        case .sanctions(let ask): return await sanctions.answer(ask).map { .sanctions($0) }
        case .forwarded(let message):
            return await shard.services.answer(message: message, deadline: deadline)
                .map { .forwarded($0) }
        case .books(let ask): return await Bookkeeper(treasury: self).answer(ask)
        case .find(let source, let lines):
            return .found(await LineClaims(treasury: self, source: source).find(lines))
        }
    }

    private func standing() async -> ShardStanding {
        var cursors: [ClearingCursor] = []
        for source in sources { cursors.append(await replica.cursor(of: source.name)) }
        let isWorking = await shard.services.isWorking
        return ShardStanding(
            testLead: shard.clock.testLead, cursors: cursors,
            isAtRest: !isWorking && shard.lanes.isFree(.treasury))
    }

    func obstruct(_ name: String, at file: Int, _ reason: String) async -> ClearingCursor {
        var cursor = await replica.cursor(of: name)
        guard let source = sources.first(where: { $0.name == name }), cursor.next.file == file,
            cursor.obstacle?.text != reason
        else { return cursor }
        let now = shard.clock.now(isLive: source.isLive)
        cursor.obstacle = ClearingCursor.Obstacle(
            text: reason, since: cursor.obstacle?.since ?? now)
        await store([.cursor(cursor)])
        wake()
        return await replica.cursor(of: name)
    }

    @discardableResult
    func store(_ rows: [MoneyRow]) async -> Bool { await shard.proposeCertainly([.stored(rows)]) }

    /// Writes a file for a source; false, and a line in the log, when it cannot.
    func send(_ bytes: [UInt8], named name: String, to source: ClearingSource) async -> Bool {
        let path = "\(source.folder.outgoing)/\(name)"
        return await inFolder(of: source) { try $0.write(bytes, to: path) } != nil
    }

    /// Works in a source's folder; nil, and a line in the log, on an error.
    func inFolder<Value: Sendable>(
        of source: ClearingSource, _ work: @escaping @Sendable (any FileExchange) throws -> Value
    ) async -> Value? {
        guard let exchange else { return nil }
        let reach = shard.place.node.reach
        var hasFailed = false
        reach.beginCall(to: source.outbox)
        defer { reach.endCall(to: source.outbox, hasFailed: hasFailed) }
        do throws(ClearingError) {
            // A write would make a new folder in the place of an unmounted one.
            let isShared = source.isBank && shard.host.hasPeers
            let result: Result<Value?, ClearingError> = await exchange.run { files in
                if isShared, try !source.folder.isPresent(in: files) { return nil }
                return try work(files)
            }
            if let value = try result.get() { return value }
            guard await replica.cursor(of: source.name).closing == nil else {
                throw ClearingError(
                    "\(source.folder.incoming) has vanished: mount its volume, or create it")
            }
            return try await exchange.run(work).get()
        } catch {
            hasFailed = true
            shard.onNotice(.fileNotWritten(source: source.name, reason: "\(error)"))
            return nil
        }
    }

    // MARK: Chores

    func wake() { shard.services.wake() }

    /// Now, while payouts, evidence or files wait for a time or a retry.
    package func nextWork() async -> Timestamp? {
        let now = shard.clock.nextStamp()
        if await deadlines.isDelayed { return now }
        if await shard.openedAt != nil, await DoubleDesk(treasury: self).hasUnchecked { return now }
        // An adoption in another shard makes no entry here.
        if sources.contains(where: { LineClaims(treasury: self, source: $0.name).mayAdopt }),
            await !EarlyNotices(treasury: self).waiting().isEmpty
        {
            return now
        }
        for bank in sources where bank.isBank && shard.host.clusterVersion.supports(.settlement) {
            let today = CivilDay(shard.clock.now(isLive: bank.isLive))
            guard await replica.cursor(of: bank.name).payoutDay == today else { return now }
        }
        for kind in [AggregateKind.payout, .submission, .progress, .clearingBreak] {
            guard await replica.openPage(kind, after: nil).aggregates.isEmpty else { return now }
        }
        return nil
    }

    package func doChores() async {
        let hasBooks = !shard.routing.directory.linksWithBooks.isEmpty
        guard keepsBooks, shard.host.clusterVersion.supports(.settlement) else {
            return
        }
        await forEachOpen(.clearingBreak) { treasury, aggregate in
            guard case .money(.break(let found)) = aggregate else { return }
            await BreakDesk(treasury: treasury).deliver(found)
        }
        if hasBooks { await LateLines(treasury: self).book() }
        await WindowKeeper(treasury: self).review()
        await DoubleDesk(treasury: self).doChores()
        await EarlyNotices(treasury: self).apply()
        await sendEvidence()
        await auditDisputes()
        for source in sources where !source.isBank { await sweep(source) }
        await sweepInbox()
        await tellBalances()
        for bank in sources where bank.isBank { await schedulePayouts(by: bank) }
        await sendPayouts()
        await deadlines.look(self)
        let accounts = hasBooks ? await Bookkeeper(treasury: self).accounts() : []
        let cursors = await standing().cursors + accounts.map(\.cursor)
        let breaks = await shard.openBreaks()
        for order in breaks.compactMap({ HeldOrder(breakID: $0.id) }) {
            await inLane { await HeldOrderDesk(treasury: $0).review(order) }
        }
        let fileCount = breaks.count { $0.kind == .file }
        let obstacleCount = cursors.count { $0.obstacle != nil } + fileCount
        let breakCount = breaks.count - fileCount
        guard !shard.hasEnded else { return }
        shard.metrics.clearing(of: group, breakCount: breakCount, obstacleCount: obstacleCount)
    }

    /// Visits the open aggregates of a kind, a page in memory at a time.
    func forEachOpen(
        _ kind: AggregateKind, _ visit: (isolated Treasury, GatewayAggregate) async -> Void
    ) async {
        var last: String?
        repeat {
            let page = await replica.openPage(kind, after: last)
            for aggregate in page.aggregates where !shard.hasEnded {
                guard let work = aggregate.work else {
                    await visit(self, aggregate)
                    continue
                }
                guard let mark = shard.work.beginUnlessHeld(work) else { continue }
                await visit(self, aggregate)
                mark.end()
            }
            last = page.next
        } while last != nil && !shard.hasEnded
    }

    private func tellBalances() async {
        // One event for a file, and not one for each of its batches.
        guard await standing().cursors.allSatisfy({ $0.next.place == 0 || $0.obstacle != nil })
        else { return }
        let query = AggregateQuery(group: group, kind: .purse, owner: Purse.untoldList, limit: 1)
        while case .money(.purse(let purse))? = await replica.list(query).first {
            let isTold = await inLane { treasury in
                let keeper = ReserveKeeper(treasury: treasury)
                let balance = await keeper.reviewedBalance(of: purse.owner)
                return await treasury.shard.proposeCertainly([.balanceAvailable(balance)])
            }
            guard isTold else { return }
        }
    }
}

extension ClearingAsk {
    /// At the budget's floor, a shard still settles 800 payments a second.
    static let stepLineCount = 16

    /// Its cost in the budget of background work.
    fileprivate var stepCount: Int {
        switch self {
        case .within(_, let ask): ask.stepCount
        case .batch(let batch): batch.entries.count / Self.stepLineCount
        case .inbox(_, .portion(let portion)): portion.entries.count / Self.stepLineCount
        case .books(.portion(let portion, _)): portion.entries.count / Self.stepLineCount
        default: 0
        }
    }
}

extension GatewayAggregate {
    /// Lets one merchant's payouts be set aside, instead of all the shard's chores.
    fileprivate var work: Work? {
        if case .money(.purse(let purse)) = self { return .payouts(of: purse.owner) }
        guard let record, let id = record.id else { return nil }
        return .timer(id.kind, id.stem, record.owner)
    }
}
