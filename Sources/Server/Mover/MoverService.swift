import Cluster
package import Environment
package import Gateway
import Moving
package import Payments
package import Primitives
import Records
import StateStore

// A run is a chain of steps, each of which ends with one entry. A new leader finds the move due,
// and goes on behind the last entry.
//
//   start ─▶ running ─▶ step ─▶ its report, findings and cursor ─▶ … ─▶ done
//               ▲         ├─ no answer ─▶ backoff ─▶ the same step
//               └─ start ─┴─ stopped

/// Moves merchants from Stripe: copies their accounts, and hands their customers over.
package actor MoverService: CommandService, CustomerDependent {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }
    package nonisolated var dueKinds: [RecordKind] { [.move, .handover] }

    private nonisolated let shard: ShardGateway
    private var sources: [MerchantMode: Source] = [:]
    /// The owners whose runs have a task, and whether it has to look again before it ends.
    private var drivers: [MerchantMode: Bool] = [:]
    /// False in a restored shard that is closed, which must not call Stripe.
    private var isOpen = false
    private var backlogs: [MerchantMode: Backlog] = [:]

    /// The due handovers of one owner. They wait here, and not in the scheduler's few places.
    private struct Backlog {
        var workerCount = 0
        var waiting: ArraySlice<CustomerID> = []
        var known: Set<CustomerID> = []
        /// Those that are read even if they are not due.
        var declined: Set<CustomerID> = []
    }

    /// Due handovers of one owner at a time. Its payments wait behind their calls.
    private static let followedCountMax = 8

    package init(_ shard: ShardGateway) { (self.shard, loop) = (shard, shard.loop) }

    package func open() {
        isOpen = true
        loop.spawn { await shard.run(job: "moves after a restore") { await copyAfterRestore() } }
    }

    func source(of move: Move) -> Source {
        if let known = sources[move.owner], known.link == move.link { return known }
        let source = Source(shard, of: move.owner, link: move.link)
        sources[move.owner] = source
        return source
    }

    package func run(_ command: ObjectCommand, in context: CommandContext) async -> CommandReply? {
        guard case .move(let command) = command else { return nil }
        guard case .start(let order) = command else { return await context.commit(StopRun()) }
        let stored: Move? = await shard.replica.stored(context.owner.moveID.stem)
        let link: String
        do {
            link = try await shard.sourceLink(order.link ?? stored?.link, of: context.owner)
        } catch {
            // Not stored under the caller's key, so that a retry finds a new credential.
            return .outcome(.refused(.object(.move(error)), nil), replayOf: nil)
        }
        let reply = await context.commit(StartRun(order: order, link: link))
        wake(context.owner)
        return reply
    }

    package func lanes(for end: CustomerEnd, of owner: MerchantMode) async -> [Lane] {
        await PersonalIDs(shard: shard, owner: owner).lanes(for: end)
    }

    package func facts(for end: CustomerEnd, of owner: MerchantMode) async -> [ShardEvent] {
        await PersonalIDs(shard: shard, owner: owner).facts(for: end)
    }

    package func traces(of id: CustomerID, _ owner: MerchantMode) async -> CustomerTraces? {
        await PersonalIDs(shard: shard, owner: owner).traces(of: id)
    }

    /// Has a customer that release 0.4.0 has cut over compared with Stripe.
    package func upgrade(_ id: CustomerID, of owner: MerchantMode) async {
        // Without a credential the handover would stay due.
        guard await shard.replica.customer(id)?.details?.billing.seenAtSource.isEmpty == true,
            let move: Move = await shard.replica.stored(owner.moveID.stem),
            (try? await shard.sourceLink(move.link, of: owner)) != nil
        else { return }
        try? await source(of: move).followLater(id)
    }

    package func perform(due id: RecordID) async {
        switch await shard.replica.record(id) {
        case .move(let move)?: wake(move.owner)
        case .handover(let handover)?: await follow(handover.customer, of: handover.owner)
        default: return
        }
    }

    package nonisolated func committed(_ events: [ShardEvent]) {
        for event in events {
            switch event {
            case .recordChanged(.invoice(let invoice), .invoicePaymentFailed?),
                .recordTold(.invoice(let invoice), .invoicePaymentFailed):
                onLoop { service in
                    _ = service.loop.spawn { await service.seekNewCard(for: invoice) }
                }
            default: continue
            }
        }
    }

    /// The payer may have replaced the failed card at Stripe, in an event that never came. Nothing
    /// is stored for this read, as the invoice's next failure repeats it.
    private func seekNewCard(for invoice: Invoice) async {
        guard let move: Move = await shard.replica.stored(invoice.owner.moveID.stem),
            shard.host.clusterVersion.supports(.adoptionFacts), let id = invoice.payment,
            await shard.replica.payment(id)?.attempts.last?.trace.link == move.link
        else { return }
        let piece = Work.timer(.handover, invoice.customer.stem, invoice.owner)
        guard let mark = shard.work.beginUnlessHeld(piece) else { return }
        defer { mark.end() }
        await follow(invoice.customer, of: invoice.owner, isDeclined: true)
    }

    /// A handover that stays due is retried by the scheduler, and counts as overdue billing.
    private func follow(_ id: CustomerID, of owner: MerchantMode, isDeclined: Bool = false) async {
        guard isOpen, let move: Move = await shard.replica.stored(owner.moveID.stem) else { return }
        if isDeclined { backlogs[owner, default: Backlog()].declined.insert(id) }
        guard backlogs[owner, default: Backlog()].known.insert(id).inserted else { return }
        backlogs[owner]?.waiting.append(id)
        guard backlogs[owner]?.workerCount ?? 0 < Self.followedCountMax else { return }
        backlogs[owner]?.workerCount += 1
        let source = source(of: move)
        while !shard.hasEnded, let id = backlogs[owner]?.waiting.popFirst() {
            let isWanted = backlogs[owner]?.declined.remove(id) != nil
            try? await source.holding(id) { () throws(SourceFault) in
                guard let handover: Handover = await shard.replica.stored(id.stem) else { return }
                let now = source.now
                guard isWanted || handover.due.map({ $0 <= now }) == true else { return }
                try await CustomerHandover(id, source)?.advance()
            }
            backlogs[owner]?.known.remove(id)
        }
        backlogs[owner]?.workerCount -= 1
        if backlogs[owner]?.workerCount == 0 { backlogs[owner] = nil }
    }

    /// Answers `pass` and `relay`.
    package func answer(_ query: MoveQuery, of owner: MerchantMode, deadline: MonotonicInstant)
        async -> QueryReply
    {
        guard isOpen else { return .failure(.closed) }
        guard let move: Move = await shard.replica.stored(owner.moveID.stem) else {
            if case .relay = query { return .move(.answered(status: 404, body: [])) }
            return .move(.refused(.noMove))
        }
        switch query {
        case .pass(let request):
            return await Passing(source: source(of: move), request: request, deadline: deadline)
                .reply()
        case .relay(let signature, let body):
            let relay = Relay(source: source(of: move), move: move, deadline: deadline)
            return .move(.answered(status: await relay.take(body, signature: signature), body: []))
        case .resolve, .locate, .names: return .failure(.unavailable)
        }
    }

    // MARK: Runs

    private func wake(_ owner: MerchantMode) {
        guard isOpen, drivers.updateValue(true, forKey: owner) == nil else { return }
        loop.spawn {
            while drivers.updateValue(false, forKey: owner) == true {
                await shard.run(.job("move of", owner.merchant)) { await drive(owner) }
            }
            drivers[owner] = nil
        }
    }

    private func drive(_ owner: MerchantMode) async {
        var (copy, failureCount) = (CopyRun?.none, 0)
        while !shard.hasEnded, await shard.untilReleased(.job("move of", owner.merchant)),
            let move: Move = await shard.replica.stored(owner.moveID.stem),
            move.run.state == .running
        {
            let source = source(of: move)
            do throws(SourceFault) {
                try await requireAccess(move, hasFailed: failureCount > 1)
                try await commit(await step(move, source, &copy), after: move.run, source)
                failureCount = 0
            } catch {
                if case .stop(let reason) = error {
                    try? await source.change {
                        guard $0.run == move.run else { return [] }
                        ($0.run.state, $0.due) = (.stopped(reason), nil)
                        return []
                    }
                } else {
                    await loop.sleep(for: .milliseconds(250 << failureCount))
                    failureCount = min(failureCount + 1, 7)
                }
            }
        }
    }

    private func requireAccess(_ move: Move, hasFailed: Bool) async throws(SourceFault) {
        guard await shard.replica.account(move.owner.merchant)?.closed == nil else {
            throw .stop(.merchantClosed)
        }
        guard hasFailed else { return }
        do { _ = try await shard.sourceLink(move.link, of: move.owner) } catch {
            throw .stop(error == .noCredential ? .keyRefused : .linkGone)
        }
    }

    private func step(_ move: Move, _ source: Source, _ copy: inout CopyRun?)
        async throws(SourceFault) -> RunStep
    {
        let run = move.run
        guard run.phase != .starting else { return try await removeFindings(before: run, source) }
        switch run.order.kind {
        case .copy where run.phase == .relay:
            let tally = try await RelaySwitch(source: source, move: move).mend()
            return RunStep(tally: tally, phase: .products)
        case .copy:
            let present =
                copy.flatMap { $0.number == run.number ? $0 : nil } ?? CopyRun(source, run)
            copy = present
            return try await present.step(run)
        case .cutOver(let share):
            return try await HandoverRun(source: source, move: move, goal: .cutOver, share: share)
                .step()
        case .back(let share):
            return try await HandoverRun(source: source, move: move, goal: .back, share: share)
                .step()
        }
    }

    private func removeFindings(before run: Move.Run, _ source: Source) async throws(SourceFault)
        -> RunStep
    {
        let (records, next) = try await source.page(.moveFinding, after: run.cursor)
        let rows = records.filter { MoveFinding(record: $0)?.run != nil }
            .map { RowName(.record($0, in: shard.group)) }
        if !rows.isEmpty, await !shard.proposeCertainly([.removed(rows)]) { throw .silent }
        guard next == nil else { return RunStep(phase: .starting, cursor: next) }
        guard run.order.kind == .copy else { return RunStep(phase: .checking) }
        return RunStep(phase: run.order.isDry ? .products : .relay)
    }

    /// Also for a run that was stopped during the step, so that its report is whole.
    private func commit(_ step: RunStep, after run: Move.Run, _ source: Source)
        async throws(SourceFault)
    {
        let room = max(0, MoveFinding.countMax - run.report.stayingCount)
        let findings = step.tally.findings.prefix(room).map {
            source.fact(of: $0, shard.newStem(in: source.owner.merchant.stem.slot), run: run.number)
        }
        let now = source.now
        try await source.change { move in
            guard move.run.number == run.number else { return [] }
            move.run.report.add(step.tally.report)
            (move.run.phase, move.run.cursor) = (step.phase ?? run.phase, step.cursor)
            guard step.phase == nil else { return findings }
            (move.run.state, move.due) = (.done(at: now), nil)
            if !run.order.isDry {
                move.finished.removeAll { $0.kind.name == run.order.kind.name }
                move.finished.append(.init(kind: run.order.kind, at: now, report: move.run.report))
            }
            return findings
        }
    }

    /// A restore may have lost copies and handovers. A copy finds both at Stripe.
    private func copyAfterRestore() async {
        guard let opened = await shard.replica.restoration()?.openedAt else { return }
        var portions = shard.replica.portions(AggregateKind(.move)) { rows in
            rows.compactMap { $0.record.flatMap(Move.init(record:)) }
        }
        while let moves = await portions.next() {
            for move in moves
            where move.lastStart < opened && (!move.finished.isEmpty || !move.run.order.isDry) {
                let source = source(of: move)
                try? await source.change { move in
                    guard move.lastStart < opened else { return [] }
                    move.lastStart = opened
                    let order = MoveOrder(kind: .copy, isDry: false, origin: move.run.order.origin)
                    let maker = move.run.maker
                    move.run = Move.Run(
                        number: move.run.number + 1, order: order, started: source.now)
                    (move.run.maker, move.due) = (maker, move.run.started)
                    return []
                }
                wake(move.owner)
            }
        }
    }
}
