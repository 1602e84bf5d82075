import Cluster
import Environment
import Gateway
import Payments
import Primitives
import Records
import StateStore

// Screens a shard's merchants and the holders of their payout accounts, for one term.
//
//   an account or a payout account changes ─┐
//   a new list or term: each merchant ──────┼─▶ the treasury's lane ─▶ screen ─▶ commit the hits
//   a payout is made, or ordered ───────────┘
//
// A payout is screened in the turn of the lane that orders it, so no hold depends on how far a pass
// is. While the node lacks the list, nothing is ordered.
actor SanctionsScreener: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    private let shard: ShardGateway
    private var replica: Replica<GatewayMachine> { shard.replica }
    /// Nil where the cluster has no list, and in a closed shard.
    private var source: (any SanctionsSource)? {
        shard.options.sanctions.flatMap { !isClosed && $0.mayHaveList ? $0 : nil }
    }
    private var isClosed = true
    /// The list of the last whole pass.
    private var screened: PackID?
    private var isFollowing = false
    /// Whether `follow` waits for the list, so that the lane does not.
    private var lacksList = false
    /// Nil until the stored cases are counted.
    private var undecided: Int?

    private var pageCount: Int { shard.options.bounds.page(100) }
    private static let retryPause = Duration.milliseconds(500)

    init(_ shard: ShardGateway) {
        (self.shard, loop) = (shard, shard.loop)
    }

    /// An adoption may have brought further cases.
    func open() { (isClosed, undecided) = (false, nil) }

    /// The hits that wait for an operator.
    nonisolated var undecidedCount: Int { onLoop { $0.undecided ?? 0 } }

    // MARK: One merchant

    enum Verdict {
        case free, held
        /// The list is missing, or a hit could not be committed.
        case unknown
    }

    /// Whether an order for the payout may be written. In the lane.
    func allows(_ payout: Payout) async -> Bool {
        await screen(payout.terms.owner.merchant, with: payout.terms.destination) == .free
    }

    /// Screens a merchant whose account has changed.
    func accountChanged(_ merchant: MerchantID) async {
        guard source != nil else { return }
        _ = await inLane { await screen(merchant) }
    }

    /// Commits the merchant's new hits. In the lane.
    ///
    /// - Parameter account: one that the merchant's plans may no longer have.
    @discardableResult
    func screen(_ merchant: MerchantID, with account: BankAccount? = nil) async -> Verdict {
        let isDone = await noteHits(of: merchant, with: account)
        return await replica.holdsPayouts(of: merchant) ? .held : isDone ? .free : .unknown
    }

    private func noteHits(of merchant: MerchantID, with account: BankAccount?) async -> Bool {
        guard let source else { return true }
        guard !lacksList else { return false }
        let names = await names(of: merchant, with: account)
        switch await source.screen(names.map(\.text)) {
        case .noList: return true
        case .unavailable:
            (lacksList, screened) = (true, nil)
            tick()
            return false
        case .done(let list, let results):
            for case (let name, let matches?) in zip(names, results) {
                let now = shard.clock.nextStamp()
                let isStored = await change(merchant) {
                    $0.noting(name.text, as: name.role, matches, list: list, at: now)
                }
                guard isStored else { return false }
            }
            return true
        }
    }

    private func names(of merchant: MerchantID, with account: BankAccount?) async
        -> [(text: String, role: SanctionsHit.Role)]
    {
        let stored = await replica.account(merchant)
        var names = [
            (
                stored?.settings.name ?? shard.options.names[merchant] ?? "",
                SanctionsHit.Role.merchant
            )
        ]
        var accounts = account.map { [$0] } ?? []
        for isLive in [true, false] {
            accounts += await replica.plan(of: MerchantMode(merchant: merchant, isLive: isLive))
                .accounts
        }
        // The account that test mode begins with has the merchant's stem, and no real holder.
        names += accounts.filter { $0.stem != merchant.stem }.map { ($0.holder, .accountHolder) }
        var seen: Set = [""]
        return names.filter { seen.insert($0.0).inserted }
    }

    /// False when the change was not committed. In the lane.
    private func change(_ merchant: MerchantID, _ edit: (SanctionsCase) -> SanctionsCase) async
        -> Bool
    {
        let old = await replica.sanctionsCase(merchant) ?? SanctionsCase(of: merchant)
        let new = edit(old)
        guard new != old else { return true }
        shard.host.noteInUse(.sanctions)
        guard await shard.proposeCertainly([.recordChanged(.money(.sanctions(new)), told: nil)])
        else { return false }
        undecided? += new.undecidedCount - old.undecidedCount
        return true
    }

    /// Nil after the term.
    private func inLane<Value>(_ work: () async -> Value) async -> Value? {
        guard !shard.hasEnded else { return nil }
        await shard.lanes.enter(.treasury)
        let value = await work()
        shard.lanes.leave(.treasury)
        return value
    }

    // MARK: All merchants

    /// Begins a pass if the node has another list than that of the last one.
    func tick() {
        let isDue = lacksList || source?.listID != screened
        let isUncounted = undecided == nil && shard.host.clusterVersion.supports(.sanctions)
        guard !isFollowing, isDue || isUncounted else { return }
        isFollowing = true
        loop.spawn {
            if isUncounted { _ = await inLane { undecided = await holds().undecidedCount } }
            await shard.run(job: "sanctions screening") { await self.follow() }
            isFollowing = false
        }
    }

    private func follow() async {
        while !shard.hasEnded {
            var list: PackID?
            switch await source?.screen([]) ?? .noList {
            case .noList: break
            case .done(let id, _): list = id
            case .unavailable:
                await loop.sleep(for: Self.retryPause)
                continue
            }
            if lacksList {
                lacksList = false
                shard.services.wake()
            }
            guard let list, list != screened else { return screened = list }
            screened = nil
            if await pass(with: list), !lacksList {
                screened = list
            } else {
                await loop.sleep(for: Self.retryPause)
            }
        }
    }

    /// False when it was not finished with that list.
    private func pass(with list: PackID) async -> Bool {
        var last: ListPosition?
        while true {
            let page = await replica.list(
                AggregateQuery(
                    group: shard.group, kind: .account, owner: accountOwner,
                    cursor: last.map { .after($0) }, limit: pageCount))
            if page.isEmpty { return true }
            for case .record(.account(let account)) in page {
                last = ListPosition(created: account.created.milliseconds, id: account.id.stem.text)
                let isDone = await inLane { await noteHits(of: account.id, with: nil) }
                guard isDone == true, source?.listID == list else { return false }
                await shard.budget.spend(2, for: WorkParty("sanctions"))
            }
        }
    }

    // MARK: Operators

    /// Nil when a change was not committed.
    func answer(_ ask: SanctionsAsk) async -> SanctionsStanding? {
        tick()
        switch ask {
        case .cases(nil): return await holds()
        case .cases(let merchant?): return await standing(of: merchant)
        case .decide(let merchant, let hit, let decision):
            if !isClosed, shard.holds(merchant.stem.slot) {
                let isDone = await inLane { await change(merchant) { $0.deciding(hit, decision) } }
                guard isDone == true else { return nil }
                shard.services.wake()
            }
            return await standing(of: merchant)
        }
    }

    private func standing(of merchant: MerchantID) async -> SanctionsStanding {
        var standing = SanctionsStanding(screened: screened)
        if shard.holds(merchant.stem.slot), let found = await replica.sanctionsCase(merchant) {
            standing.add([found])
        }
        return standing
    }

    private func holds() async -> SanctionsStanding {
        var standing = SanctionsStanding(screened: screened)
        var last: String?
        repeat {
            let page = await replica.openPage(AggregateKind(RecordKind.sanctionsCase), after: last)
            standing.add(page.aggregates.compactMap { $0.record.flatMap(SanctionsCase.init) })
            last = page.next
        } while last != nil
        return standing
    }
}
