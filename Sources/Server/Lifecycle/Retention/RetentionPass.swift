import Cluster
import Environment
import Gateway
import Payments
import Primitives
import Records
import StateStore
import Topology

// One walk through a shard's aging rows.
//
//   a portion ─▶ judge ─▶ a batch of one merchant ─▶ the service's turn ─▶ the objects' lanes
//             ─▶ judge their newest states ─▶ one entry: removals, erasures, carried sums
//
// The first pass of a term reads every row, and so meets each user before the objects that it
// keeps. Later ones read the stretches that their `AgeMemory` names, and look the users up.
// Only entries are stored: a new leader begins again, and finds less to do.
actor RetentionPass: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }
    private let service: RetentionService
    private var shard: ShardGateway { service.shard }
    private var replica: Replica<GatewayMachine> { shard.replica }
    private let policy: RetentionPolicy
    private let isPreview: Bool
    private var judge: RetentionJudge
    private(set) var memory: AgeMemory
    /// Nil in a pass that reads every row.
    private var users: UserSearch?
    private var counts = SweepCounts()
    /// The seconds that it may still wait for merchants' reports. Later batches stay for a day.
    private var patience = 600

    /// About 64 payments, for which the treasury's lane is held.
    private static let batchWeight: UInt64 = 256
    private static let party = WorkParty("retention")

    init(
        _ service: RetentionService, _ policy: RetentionPolicy, _ judge: RetentionJudge,
        after earlier: AgeMemory?, isPreview: Bool
    ) {
        (self.service, self.policy, self.judge, self.isPreview) = (
            service, policy, judge, isPreview
        )
        memory = earlier.flatMap { $0.holds(for: judge) ? $0 : nil } ?? AgeMemory(for: judge)
        loop = service.loop
    }

    private var isOver: Bool { shard.hasEnded || !isPreview && service.onLoop { $0.pass } !== self }

    /// Nil when it has ended early.
    func run() async -> SweepCounts? {
        let begun = shard.clock.nextStamp()
        if !memory.maps.isEmpty, let index = await MentionSearch(shard) {
            users = UserSearch(self, shard, index)
            judge.testStamps.merge(memory.testStamps, uniquingKeysWith: max)
        } else {
            memory = AgeMemory(for: judge)
        }
        await markOpenBreaks()
        for kind in AgingObject.kinds {
            // Cards in use keep their customers.
            if kind == .customer, users == nil, await !markCards() { return nil }
            guard await walk(kind) else { return nil }
        }
        memory.testStamps = judge.testStamps
        if isPreview { return counts }
        guard await expirePostings() else { return nil }
        await service.beginTurn()
        defer { service.onLoop { $0.endTurn() } }
        guard !isOver else { return nil }
        var record = await replica.sweepRecord()
        (record.sweptAt, record.counts, record.isOutdated) = (begun, counts, false)
        (record.judgedAt, record.testLead) = (judge.now, judge.testLead)
        return await shard.proposeCertainly([.opaque([RetentionRows.row(record)])]) ? counts : nil
    }

    private func expirePostings() async -> Bool {
        guard let cutoff = judge.cutoff(of: .payments) else { return true }
        /// A journal needs the lines of all shards, so a hold in any keeps them. So does a silent
        /// shard, until the next pass.
        func isHeld() async -> Bool {
            for other in shard.place.directory.routed {
                let deadline = loop.now + GatewayRouter.askPatience
                let status = await other.ask(RetentionAsk.status, deadline: deadline)
                if status?.holds.isEmpty != true { return true }
            }
            return false
        }
        for isLive in [true, false] {
            let end = cutoff.advanced(byMilliseconds: isLive ? 0 : judge.testLead)
            let keeper = PostingKeeper(shard, isLive: isLive)
            // The shards are asked only when lines are due, and again during a long removal.
            var isDone = await keeper.expire(before: end) { false }
            while !isDone {
                guard !isOver, await isLawful() else { return false }
                if await isHeld() { return true }
                let until = loop.now + .seconds(5)
                isDone = await keeper.expire(before: end) {
                    await isLawful() && !isOver && loop.now < until
                }
                if !isDone { await loop.sleep(for: .seconds(1)) }
            }
        }
        return true
    }

    /// Marks objects that commits have begun to use after the walk has passed their users.
    func committed(_ events: [ShardEvent]) {
        memory.committed(events, in: shard.group)
        func keep(_ key: AggregateKey) {
            if let object = replica.aggregate(key).flatMap({ AgingObject(key, $0) }) {
                judge.keep(object)
            }
        }
        for event in events {
            switch event {
            case .payment(let scope, _, _): keep(.payment(scope.payment, in: shard.group))
            case .recordChanged(let record, _): keep(.record(record, in: shard.group))
            case .stored(let rows):
                for row in rows { if case .break = row { keep(row.key(in: shard.group)) } }
            default: continue
            }
        }
    }

    /// Open breaks keep their payments.
    private func markOpenBreaks() async {
        let open = await shard.openBreaks().map { GatewayAggregate.money(.break($0)) }
        for case .money(let row) in await open + replica.openAggregates(.clearingBreak) {
            guard let object = AgingObject(row.key(in: shard.group), .money(row)) else { continue }
            await mark(by: completed(object))
        }
    }

    private func markCards() async -> Bool {
        var portions = replica.keyedPortions(.method) {
            zip($0, $1).compactMap { AgingObject($0, $1) }
        }
        while !isOver, let objects = await portions.next() {
            for object in objects { await mark(by: completed(object)) }
            await shard.budget.spend(WorkBudget.steps(forRows: objects.count), for: Self.party)
        }
        return !isOver
    }

    func mark(by user: AgingObject) { _ = judge.verdict(on: user) }

    /// Loop only.
    nonisolated func undecided(_ periods: [DataKind], of object: AgingObject) -> [DataKind] {
        onLoop { $0.judge.undecided(periods, of: object) }
    }

    /// Reads the stretches of a kind that are due.
    private func walk(_ kind: AggregateKind) async -> Bool {
        // The index of mentions lacks these users.
        if memory.maps[kind] == nil || Mentions.unindexedKinds.contains(kind) {
            memory.maps[kind] = AgeMap(blockCount: shard.options.bounds.page(AgeMap.blockCount))
        }
        var (place, start) = (AgeMap.Place.first, AggregateName?.none)
        while !isOver, let stretch = memory.maps[kind]?[place] {
            defer { start = stretch.last }
            if stretch.due <= judge.now {
                guard let next = await read(kind, at: place, after: start, through: stretch.last)
                else { return false }
                place = next
            } else {
                place = memory.maps[kind]?.place(after: place) ?? place
                if place.beginsBlock { await shard.budget.spend(1, for: Self.party) }
            }
        }
        return !isOver
    }

    /// Judges a stretch, and returns the place of the next one. Nil when the pass ends before.
    private func read(
        _ kind: AggregateKind, at first: AgeMap.Place, after start: AggregateName?,
        through end: AggregateName?
    ) async -> AgeMap.Place? {
        var (place, last) = (first, start?.description)
        memory.maps[kind]?.beginReading(at: place)
        let (slots, limit) = (shard.slots, shard.options.bounds.page(AgeMap.rowCount))
        while true {
            let page = await replica.keyedPage(kind, after: last, limit: limit) {
                keys, rows, next in
                // A split hides the rows of the merchants that have moved.
                let own = zip(keys, rows).filter { key, row in
                    key.name <= end ?? key.name
                        && RowFate(key, row).slot.map { slots?.contains($0) == true } ?? true
                }
                let objects = own.sorted { $0.0.name < $1.0.name }.compactMap {
                    AgingObject($0, $1)
                }
                return (objects, next)
            }
            guard !isOver, let (objects, next) = page, let due = await settle(objects) else {
                return nil
            }
            guard let name = next.map({ AggregateName($0) }), end.map({ name < $0 }) ?? true else {
                return memory.maps[kind]?.endReading(at: place, due: objects.isEmpty ? nil : due)
            }
            if !objects.isEmpty {
                place = memory.maps[kind]?.split(at: place, through: name, due: due) ?? place
            }
            last = next
        }
    }

    /// Does what is due, and returns the time of the next look. Nil when the pass ends before.
    private func settle(_ objects: [AgingObject]) async -> Timestamp? {
        var (due, next, rowCount) = ([AgingObject](), AgeMap.never, objects.count)
        for found in objects {
            let object = await completed(found)
            rowCount += await markUsers(of: object)
            let verdict = judge.verdict(on: object)
            // Also by the row alone, as a closed merchant may be opened again.
            let look = min(judge.nextLook(at: found), judge.nextLook(at: object))
            next = min(next, verdict == .keep ? look : AgeMap.always)
            guard verdict != .keep, await !hasParent(object) else { continue }
            if isPreview || verdict == .open || verdict == .held {
                count(verdict)
            } else {
                due.append(object)
            }
        }
        await shard.budget.spend(WorkBudget.steps(forRows: rowCount), for: Self.party)
        while !due.isEmpty {
            let batch = Self.takeBatch(from: &due)
            while await !perform(batch) {
                guard !isOver, await isLawful() else { return nil }
                await loop.sleep(for: .milliseconds(200))
            }
        }
        return next
    }

    /// Returns the number of rows that it has read.
    private func markUsers(of object: AgingObject) async -> Int {
        guard var search = users else { return 0 }
        await search.markUsers(of: object)
        users = search
        return search.readCount
    }

    /// Adds the facts that its row lacks.
    func completed(_ found: AgingObject) async -> AgingObject {
        var object = found
        if let source = shard.options.sources.first(where: { $0.name == object.source }) {
            object.owner = MerchantMode(merchant: .operators, isLive: source.isLive)
        }
        if let id = object.claim, let record = await replica.record(id), record.aging.awaitsParties
        {
            object.party = record.header.person?.customer
        }
        if let id = object.keeper {
            object.outlastsPeriods = await replica.customer(id)?.details != nil
        }
        guard object.endsWithAccount || object.party != nil else { return object }
        let closed = await replica.account(object.owner.merchant)?.closed
        guard let party = object.party else {
            object.lastUsed = closed ?? object.lastUsed
            return object
        }
        let customerExists = await replica.customer(party)?.details != nil
        object.awaitParties(merchantClosed: closed, customerExists: customerExists)
        return object
    }

    private func hasParent(_ object: AgingObject) async -> Bool {
        guard let stem = object.parent else { return false }
        if await replica.payment(PaymentID(stem: stem)) != nil { return true }
        return await replica.payout(PayoutID(stem: stem)) != nil
    }

    private func count(_ verdict: RetentionJudge.Verdict) {
        switch verdict {
        case .keep: break
        case .erase: counts.erased += 1
        case .remove: counts.removed += 1
        case .open: counts.open += 1
        case .held: counts.held += 1
        }
    }

    /// The first objects that share an owner and a lane.
    private static func takeBatch(from due: inout [AgingObject]) -> [AgingObject] {
        var (batch, rest, weight) = ([AgingObject](), [AgingObject](), UInt64(0))
        for object in due {
            if weight < batchWeight, object.owner == due[0].owner, object.lane == due[0].lane {
                batch.append(object)
                weight += object.weight
            } else {
                rest.append(object)
            }
        }
        due = rest
        return batch
    }

    // MARK: One batch

    /// False once a rule pack has changed a period, or the time is uncertain.
    private func isLawful() async -> Bool { await service.days(of: policy) == judge.days }

    /// False when nothing was committed.
    private func perform(_ batch: [AgingObject]) async -> Bool {
        while patience > 0, !isOver, await isInReport(batch[0]) {
            patience -= 1
            await loop.sleep(for: .seconds(1))
        }
        await replica.prefetch(batch.map(\.key))
        guard await isLawful() else { return false }
        await service.beginTurn()
        let isDone = isOver ? false : await commitInLanes(batch)
        await service.endTurn()
        // At the budget's floor, 800 objects a second.
        await shard.budget.spend(1 + batch.count / 16, for: Self.party)
        return isDone
    }

    /// A report reads the carried sums and the transactions at different times.
    private func isInReport(_ object: AgingObject) async -> Bool {
        guard AggregateKind.transactionSources.contains(object.key.kind) else { return false }
        return await replica.openAggregates(AggregateKind(.reportRun)).contains {
            $0.record?.owner == object.owner
        }
    }

    private func commitInLanes(_ batch: [AgingObject]) async -> Bool {
        if batch[0].lane == .objects {
            return await shard.lanes.holding {
                let rows = batch.map(\.key)
                return await replica.lanes(ofRows: rows)
                    + shard.services.lanes(for: .expiry(rows), of: batch[0].owner)
            } _: {
                await commit(batch)
            }
        }
        await shard.lanes.enter(.treasury)
        let isReported = await isInReport(batch[0])
        var (free, actors) = ([AgingObject](), [TransactionActor]())
        for object in batch {
            var isFree = !isReported
            if isFree, let id = object.mailbox {
                // No wait: a busy payment may need a lane whose holder waits for the treasury's.
                let actor = await shard.transaction(id)
                isFree = await actor.holdIfIdle()
                if isFree { actors.append(actor) } else { await shard.passivate(actor) }
            }
            if isFree { free.append(object) } else { judge.keep(object) }
        }
        let isDone = free.isEmpty ? true : await commit(free)
        if isDone { counts.open += Int64(batch.count - free.count) }
        shard.lanes.leave(.treasury)
        for actor in actors { await actor.release() }
        return isDone
    }

    private func commit(_ batch: [AgingObject]) async -> Bool {
        let (owner, before) = (batch[0].owner, counts)
        var (record, sums) = (await replica.sweepRecord(), await replica.carried(of: owner))
        var (removed, erased, carries) = ([AggregateKey](), [AggregateKey](), false)
        let hasMentions = shard.host.clusterVersion.supports(.mentions)
        for judged in batch {
            let key = judged.key
            guard let aggregate = await replica.fetch(key), let found = AgingObject(key, aggregate)
            else { continue }
            let object = await completed(found)
            // A card that was attached or detached meanwhile has other users.
            if (object.anchors, object.erasedBy) != (judged.anchors, judged.erasedBy) {
                _ = await markUsers(of: object)
            }
            let verdict = judge.verdict(on: object)
            count(verdict)
            // The erasure of a card orders its removal at a processor.
            let reference = aggregate.record.flatMap { PaymentMethod(record: $0) }?.reference
            if verdict == .erase || verdict == .remove && reference != nil { erased.append(key) }
            guard verdict == .remove else { continue }
            removed += object.rows(of: aggregate).filter { hasMentions || $0.kind != .mention }
            guard AggregateKind.transactionSources.contains(key.kind) else { continue }
            sums.add(aggregate.transactions, lastUsed: object.lastUsed)
            record.movements.add(aggregate, lastUsed: object.lastUsed)
            carries = true
        }
        guard await DocumentKeeper(shard: shard).keep(erased + removed) else {
            counts = before
            return false
        }
        var facts = await shard.services.facts(for: .expiry(erased + removed), of: owner)
        if !erased.isEmpty { facts.append(.erased(erased.map(RowName.init))) }
        if !removed.isEmpty { facts.append(.removed(removed.map(RowName.init))) }
        if carries, let cutoff = judge.cutoff(of: .payments) {
            record.testStamp = judge.testStamps[.payments]
            record.removedBefore = max(record.removedBefore, cutoff)
            facts.append(.opaque([RetentionRows.row(record), RetentionRows.row(sums, of: owner)]))
        }
        if !facts.isEmpty, await !shard.propose(facts) {
            counts = before
            return false
        }
        shard.metrics.swept(removed: counts.removed - before.removed, erased: Int64(erased.count))
        return true
    }
}
