import Cluster
package import Environment
package import Gateway
package import Payments
import Primitives
import Records
import StateStore

// Writes a shard's reports, for one term.
//
//   an open run ─▶ remove leftover pieces ─▶ start ─▶ a page ─▶ its pieces ─▶ succeeded
//                                                      ▲──────────┘
//
// Runs take turns page by page, so that a long one holds up no other, and only one page is in
// memory. Each turn ends with a pause of twice its work, which leaves the rest to payments.
package actor ReportService: ShardService {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }
    private let shard: ShardGateway
    private var replica: Replica<GatewayMachine> { shard.replica }
    /// Every change of a run is decided and committed within one turn.
    private var turns = Mailbox()
    private var active: Set<ReportRunID> = []
    private var hasResumed = false
    /// A restored shard writes no report before it opens.
    private var isClosed = true

    /// A caller's clock may be ahead by this much, in milliseconds. Its run waits for the end.
    private static let clockSlack: Int64 = 5000
    /// Lets decisions of the interval's last moment be committed, in milliseconds.
    private static let commitSlack: Int64 = 1000
    /// The pieces that one entry removes.
    private static let removedCountMax = 256

    package init(_ shard: ShardGateway) {
        (self.shard, loop) = (shard, shard.loop)
    }

    package func open() { isClosed = false }

    /// Starts a run. The treasury's lane keeps retention and other new runs away meanwhile.
    package func perform(_ command: MoneyCommand, _ request: MerchantRequest, _ key: KeyFacts)
        async -> CommandReply?
    {
        guard case .runReport(let terms) = command else { return nil }
        await shard.lanes.enter(.treasury)
        defer { shard.lanes.leave(.treasury) }
        guard loop.now < request.deadline else { return .failure(.lockTimeout) }
        do {
            let run = try await admit(terms, of: request.owner)
            let record = MerchantRecord.money(.report(run))
            let reply = await shard.complete(
                key, with: record, after: [.recordChanged(record, told: nil)])
            if case .outcome = reply { take(run.id) }
            return reply
        } catch { return await shard.complete(key, with: error) }
    }

    private func admit(_ terms: ReportTerms, of owner: MerchantMode) async throws(Refusal)
        -> ReportRun
    {
        shard.host.noteInUse(terms.type.feature)
        let now = shard.clock.now(isLive: owner.isLive)
        guard terms.end ?? now <= now.advanced(byMilliseconds: Self.clockSlack) else {
            throw .money(.reportEndsLater)
        }
        if let start = terms.start, let removed = await replica.carried(of: owner).removedThrough,
            start <= removed
        {
            throw .money(.reportStartsEarlier)
        }
        guard await zone(of: terms) != nil else { throw .money(.unknownZone) }
        if let id = terms.payout {
            guard let payout = await replica.payout(id)?.terms, payout.owner == owner,
                payout.period != nil
            else { throw .money(.noAutomaticPayout) }
        }
        let runs = await recentRuns(of: owner)
        let yesterday = now.advanced(byMilliseconds: -CivilDay.milliseconds)
        let byteCount = runs.reduce(0) { $0 + $1.pieceCount } * EvidenceFile.pieceByteCount
        guard runs.count(where: \.isPending) < ReportRun.pendingCountMax,
            runs.count(where: { $0.created > yesterday }) < ReportRun.dailyCountMax,
            byteCount < ReportRun.storedByteCountMax
        else { throw .money(.reportsExhausted) }
        let id = ReportRunID(stem: shard.newStem(in: owner.merchant.stem.slot))
        return ReportRun(id: id, owner: owner, created: now, terms: terms)
    }

    /// Resumes the runs that earlier leaders have left open.
    package func doChores() async {
        guard !hasResumed, shard.host.clusterVersion.supports(.reports) else { return }
        hasResumed = true
        let open = await replica.openAggregates(AggregateKind(ReportRun.kind))
        for case .record(.money(.report(let run))) in open { take(run.id) }
    }

    /// Works on a run until it is not open any more.
    func take(_ id: ReportRunID) {
        guard !isClosed, active.insert(id).inserted else { return }
        loop.spawn { await shard.run(.job("report run", id)) { await self.work(on: id) } }
    }

    package nonisolated var dueKinds: [RecordKind] { [.reportRun] }

    /// Waits for no turn, as the scheduler also ends holds.
    package func perform(due record: RecordID) async {
        let id = ReportRunID(stem: record.stem)
        if await stored(id) != nil { take(id) }
    }

    /// Removes the results that may name an erased person: no index says which of them do. False
    /// when the term ends before.
    package func eraseCopies(of owner: MerchantMode) async -> Bool {
        await beginTurn()
        defer { turns.leave() }
        let runs = await recentRuns(of: owner).filter { $0.erased != $0 && $0.terms.isPersonal }
        guard !runs.isEmpty else { return true }
        // As erased rows, which a restore to an earlier moment erases again.
        let rows = runs.map { RowName(.record(.money(.report($0)), in: replica.group)) }
        guard await shard.proposeCertainly([.erased(rows)]) else { return false }
        for run in runs { take(run.id) }
        return true
    }

    // MARK: One run

    /// The writing of a run in this term.
    private struct Draft {
        var walk: ReportWalk
        /// Less than a piece between two turns.
        var bytes: [UInt8] = []
    }

    private func work(on id: ReportRunID) async {
        defer { active.remove(id) }
        if let run = await stored(id), run.isPending, let end = run.terms.end {
            let due = end.advanced(byMilliseconds: Self.commitSlack)
            while !shard.hasEnded, shard.clock.now(isLive: run.owner.isLive) < due {
                await loop.sleep(for: .milliseconds(100))
            }
        }
        var draft: Draft?
        while !shard.hasEnded {
            // Payments are slowed from two thirds of the bound on.
            guard replica.unwrittenCount < ShardGateway.unwrittenCountMax / 2 else {
                await loop.sleep(for: .milliseconds(100))
                continue
            }
            guard let owner = await stored(id)?.owner else { return }
            // Outside the turn, which other merchants' runs wait for.
            await shard.spend(WorkBudget.steps(forRows: ReportWalk.pageCount), for: owner)
            await beginTurn()
            defer { turns.leave() }
            guard var run = await stored(id), await step(&run, &draft) else { return }
        }
    }

    /// False when nothing is left to do, or the term has ended.
    private func step(_ run: inout ReportRun, _ draft: inout Draft?) async -> Bool {
        if let expires = run.expires, expires <= shard.clock.now(isLive: run.owner.isLive) {
            return await commit(run.expired, over: &run)
        }
        guard run.header.isOpen else { return false }
        if var begun = draft.take(), run.state == .writing {
            defer { draft = begun }
            return await write(&run, &begun)
        }
        if run.pieceCount > 0 {
            let numbers = (0..<run.pieceCount).suffix(Self.removedCountMax)
            let rows = numbers.map { MoneyRow.piece(run.file, $0, []) }
            return await commit(
                run.with(run.state, pieceCount: numbers.lowerBound), rows, over: &run)
        }
        guard let zone = await zone(of: run.terms) else {
            return await commit(run.with(.failed(.unknownZone)), over: &run)
        }
        let carried = await replica.carried(of: run.owner).nets
        draft = Draft(walk: ReportWalk(run, zone: zone, after: carried, in: replica))
        return await commit(run.started, over: &run)
    }

    private func write(_ run: inout ReportRun, _ draft: inout Draft) async -> Bool {
        let size = EvidenceFile.pieceByteCount
        guard let more = await draft.walk.next() else { return false }
        var rest = (draft.bytes + more)[...]
        let byteCount = run.pieceCount * size + rest.count
        guard byteCount <= ReportRun.byteCountMax else {
            return await commit(run.with(.failed(.tooLarge)), over: &run)
        }
        let least = draft.walk.isAtEnd ? 1 : size
        while rest.count >= least {
            var rows: [MoneyRow] = []
            while rest.count >= least, rows.count < MoneyCommand.pieceCountMax {
                rows.append(.piece(run.file, run.pieceCount + rows.count, Array(rest.prefix(size))))
                rest = rest.dropFirst(size)
            }
            let next = run.with(.writing, pieceCount: run.pieceCount + rows.count)
            guard await commit(next, rows, over: &run) else { return false }
        }
        draft.bytes = Array(rest)
        if draft.walk.isAtEnd {
            let now = shard.clock.now(isLive: run.owner.isLive)
            return await commit(run.with(.succeeded(at: now, byteCount: byteCount)), over: &run)
        }
        return true
    }

    private func commit(
        _ next: ReportRun, _ rows: [MoneyRow] = [], over run: inout ReportRun
    ) async -> Bool {
        let event = next.announcement(after: run)
        let change = ShardEvent.recordChanged(.money(.report(next)), told: event)
        guard await shard.proposeCertainly([.stored(rows), change]) else { return false }
        if let event { shard.metrics.reportEnded(hasSucceeded: event == .reportSucceeded) }
        run = next
        return true
    }

    /// Waiters are bounded by the open runs.
    private func beginTurn() async {
        if turns.tryEnter() != .entered { await loop.suspend { turns.wait($0) } }
    }

    private func stored(_ id: ReportRunID) async -> ReportRun? { await replica.stored(id.stem) }

    /// Includes all runs that are pending or have a result.
    private func recentRuns(of owner: MerchantMode) async -> [ReportRun] {
        let query = AggregateQuery(
            group: replica.group, kind: AggregateKind(ReportRun.kind), owner: owner.listText,
            limit: AggregateQuery.limitMax)
        return await replica.list(query).compactMap { $0.record.flatMap { ReportRun(record: $0) } }
    }

    /// On the reading thread, as the zone database may have to be paged in.
    private func zone(of terms: ReportTerms) async -> ZoneOffsets? {
        guard let name = terms.zone else { return .utc }
        let find = shard.options.timeZone
        return await replica.read([]) { _ in find(name) } ?? nil
    }
}

extension ReportTerms {
    fileprivate var isPersonal: Bool {
        guard type != .tax else { return columns.contains("customer_tax_ids") }
        guard type != .invoices else {
            return columns.contains { InvoiceColumn.named($0)?.isPersonal == true }
        }
        return type.isItemized && type != .payouts
            && columns.contains { ReportColumn.named($0)?.isPersonal == true }
    }
}
