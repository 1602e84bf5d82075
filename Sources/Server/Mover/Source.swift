import Cluster
import Environment
import Gateway
import Moving
import Payments
import Primitives
import Records
import StateStore

/// One merchant's account at Stripe, in one mode, for the term of a shard's leader.
actor Source: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    nonisolated let shard: ShardGateway
    nonisolated let owner: MerchantMode
    nonisolated let link: String

    private var held: Set<CustomerID> = []
    /// The customers that were held since a page was requested; nil without a page.
    private var heldSincePage: Set<CustomerID>?
    /// The number of items that `each` works on at a time.
    private var window = 4
    private var fastest = Duration.seconds(60)
    /// The calls of the present items that have waited for the rate limit, less the others.
    private var waitingLead = 0
    private var followedEventCount = 0

    /// Enough for Stripe's live rate at a latency of 200 ms.
    private static let windowMax = 16
    /// A night of renewals at Stripe sends many at once, and payments wait behind their calls.
    private static let followedEventCountMax = 8

    init(_ shard: ShardGateway, of owner: MerchantMode, link: String) {
        (self.shard, self.owner, self.link, loop) = (shard, owner, link, shard.loop)
    }

    nonisolated var calls: SourceCalls { SourceCalls(source: self) }
    nonisolated var aliases: Aliases { Aliases(shard.replica, of: owner) }
    /// By the clock of the mode.
    nonisolated var now: Timestamp { shard.clock.now(isLive: owner.isLive) }

    nonisolated var stems: SourceStems { SourceStems(owner) }

    // MARK: One task for a customer

    /// Runs work that reads a customer at Stripe and stores it here, so that an older answer is
    /// never stored last. It is no lane: the shop's commands go on meanwhile.
    nonisolated func holding<Value>(
        _ customer: CustomerID, _ work: () async throws(SourceFault) -> Value
    ) async throws(SourceFault) -> Value {
        while !onLoop({ $0.held.insert(customer).inserted }) {
            guard !shard.hasEnded else { throw .silent }
            await loop.sleep(for: .milliseconds(20))
        }
        defer {
            onLoop {
                $0.held.remove(customer)
                $0.heldSincePage?.insert(customer)
            }
        }
        return try await work()
    }

    func watchHolders(_ isOn: Bool) { heldSincePage = isOn ? [] : nil }

    /// Whether the present page may be older than the customer's copy.
    func wasHeld(_ customer: CustomerID) -> Bool { heldSincePage?.contains(customer) ?? true }

    // MARK: Pace

    /// Works on several items at a time. The window shrinks when its calls wait for the rate limit,
    /// as the merchant's payments would wait behind them.
    func each<Item: Sendable>(
        _ items: [Item], _ work: @escaping @Sendable (Item) async throws(SourceFault) -> Tally
    ) async throws(SourceFault) -> Tally {
        let batch = Batch(loop, items, work)
        waitingLead = 0
        let result = await batch.run(workerCount: window, for: owner, in: shard)
        window = waitingLead > 0 ? max(1, window * 2 / 3) : min(Self.windowMax, window + 2)
        return try result.get()
    }

    /// Runs the calls that one of Stripe's events causes, once it is its turn.
    nonisolated func following(
        before deadline: MonotonicInstant, _ work: () async throws(SourceFault) -> Void
    ) async throws(SourceFault) {
        while onLoop({ $0.followedEventCount }) >= Self.followedEventCountMax {
            guard loop.now < deadline, !shard.hasEnded else { throw .silent }
            await loop.sleep(for: .milliseconds(20))
        }
        onLoop { $0.followedEventCount += 1 }
        defer { onLoop { $0.followedEventCount -= 1 } }
        try await work()
    }

    func note(latency: Duration) {
        fastest = min(fastest, latency)
        waitingLead += latency > fastest * 2 + .milliseconds(50) ? 1 : -1
    }

    // MARK: Rows

    nonisolated func move() async -> Move? { await shard.replica.stored(owner.moveID.stem) }

    /// The owner's records of a kind behind an id, by id, and the id for the next page.
    nonisolated func page(_ kind: RecordKind, after last: String?) async throws(SourceFault)
        -> (records: [MerchantRecord], next: String?)
    {
        let slot = String(owner.merchant.stem.text.prefix(3))
        let read = await shard.replica.page(AggregateKind(kind), after: last ?? slot) {
            [owner] rows, next in
            let own = rows.compactMap(\.record).filter { $0.owner == owner }
            return (
                own.sorted { $0.stem?.text ?? "" < $1.stem?.text ?? "" },
                next?.hasPrefix(slot) == true ? next : nil
            )
        }
        guard let read else { throw .silent }
        return read
    }

    /// Decides in the lanes of the records that the decision changes, and commits it.
    ///
    /// - Parameter decide: is called repeatedly, and must only read.
    nonisolated func commit(
        in lanes: [Lane] = [], isDry: Bool = false, _ decide: () async throws(Stay) -> [ShardEvent]
    ) async throws(SourceFault) -> Result<[MerchantRecord], Stay> {
        var (facts, changed, stay) = ([ShardEvent](), [MerchantRecord](), Stay?.none)
        let isCommitted = await shard.lanes.holding {
            do throws(Stay) { (facts, stay) = (try await decide(), nil) } catch {
                (facts, stay) = ([], error)
            }
            facts = await aliases.withoutErasedIDs(facts)
            changed = facts.compactMap {
                if case .recordChanged(let one, _) = $0 { one } else { nil }
            }
            // A merchant chooses some of its ids at Stripe, and may find two with one digest.
            for record in changed {
                guard let id = record.id, await shard.replica.record(id)?.owner ?? owner != owner
                else { continue }
                (facts, stay) = ([], Stay(.idTaken, "id"))
            }
            return isDry || facts.isEmpty ? [] : lanes + changed.map { Lane(of: $0) }
        } _: {
            if facts.isEmpty || isDry { return !shard.hasEnded }
            shard.host.noteInUse(.moving)
            return await shard.proposeCertainly(facts)
        }
        guard isCommitted else { throw .silent }
        return stay.map { .failure($0) } ?? .success(changed)
    }

    /// Commits a change of the move's newest version.
    ///
    /// - Parameter edit: is called repeatedly, and returns further facts for the entry.
    nonisolated func change(_ edit: (inout Move) -> [ShardEvent]) async throws(SourceFault) {
        _ = try await commit {
            guard let stored = await move() else { return [] }
            var next = stored
            let facts = edit(&next)
            guard next != stored else { return facts }
            next.version += 1
            return facts + [.recordChanged(.move(next), told: nil)]
        }
    }

    /// Stores findings that were made outside a run, each once.
    nonisolated func note(_ tally: Tally) async throws(SourceFault) {
        for finding in tally.findings { _ = try await commit { await facts(noting: finding) } }
    }

    nonisolated func stem(of reason: StayReason, _ foreign: String) -> IdentifierStem {
        owner.stem(of: "\(foreign) \(reason.rawValue)")
    }

    nonisolated func facts(noting finding: Tally.Finding) async -> [ShardEvent] {
        let stem = stem(of: finding.stay.reason, finding.foreign)
        return await shard.replica.record(RecordID(.moveFinding, stem)) == nil
            ? [fact(of: finding, stem, run: nil)] : []
    }

    nonisolated func fact(of finding: Tally.Finding, _ stem: IdentifierStem, run: Int?)
        -> ShardEvent
    {
        let record = MoveFinding(
            stem: stem, owner: owner, created: now, run: run, object: finding.kind,
            foreign: finding.foreign, reason: finding.stay.reason, detail: finding.stay.detail)
        return .recordChanged(.moveFinding(record), told: nil)
    }
}

extension SourceStems {
    init(_ owner: MerchantMode) {
        self.init(
            owner, imported: { owner.stem(ofImported: $0) }, product: { owner.stem(of: $0) },
            coupon: { owner.stem(ofCoupon: $0) })
    }
}

/// Items that several tasks take in turn. The first fault ends them all.
private actor Batch<Item: Sendable>: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    private var items: ArraySlice<Item>
    private let work: @Sendable (Item) async throws(SourceFault) -> Tally
    private var tally = Tally()
    private var fault: SourceFault?
    private var takerCount = 0
    private var waiting: Resumption<Void>?

    init(
        _ loop: any NodeLoop, _ items: [Item],
        _ work: @escaping @Sendable (Item) async throws(SourceFault) -> Tally
    ) {
        (self.loop, self.items, self.work) = (loop, items[...], work)
    }

    func run(workerCount: Int, for owner: MerchantMode, in shard: ShardGateway) async
        -> Result<Tally, SourceFault>
    {
        takerCount = min(workerCount, items.count)
        if takerCount > 0 {
            let job = shard.work.presentWork
            await loop.suspend { resumption in
                waiting = resumption
                for _ in 0..<takerCount { loop.spawn { await self.take(shard, owner, job) } }
            }
        }
        return fault.map { .failure($0) } ?? .success(tally)
    }

    private func take(_ shard: ShardGateway, _ owner: MerchantMode, _ job: Work?) async {
        let mark = job.map(shard.work.begin)
        defer { mark?.end() }
        while fault == nil, let item = items.popFirst() {
            do {
                let done = try await work(item)
                tally.add(done)
            } catch {
                if fault == nil || error != .silent { fault = error }
            }
            await shard.spend(1, for: owner)
        }
        takerCount -= 1
        if takerCount == 0 { waiting.take()?.resume() }
    }
}
