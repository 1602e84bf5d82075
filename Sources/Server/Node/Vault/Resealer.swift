import Archive
import Cluster
import Environment
import Gateway
import Journal
import Keyring
import Lifecycle
import Primitives
import Recovery

// Brings a node's data under the sealing key. It keeps nothing on disk: after a restart it counts
// again.
//
//   count cards, rows and entries ─▶ sync ─▶ report ─▶ reseal ─▶ pause ─▶ count …

/// Counts and reseals the data under older keys.
actor Resealer: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    private let merchantHosts: MerchantShards
    private let linkShards: LinkShards
    private let router: GatewayRouter
    private let cards: NodeCards
    private let journal: Journal
    private var goal: CountGoal?
    private var isRunning = false
    /// The last whole count, less the progress since.
    private var reported: (goal: CountGoal, residue: Residue)?
    /// The merchants' shards at the start of that count.
    private var reportedShardCount = 0
    private var counted = Residue()
    private var resealedCount = 0
    /// Shards without outdated rows, with the generation of their state then.
    private var cleanStates: [GroupID: UInt64] = [:]

    /// The time between two counts, by which the progress of the leaders and the log is noticed.
    private static let pauses = Duration.seconds(1)...Duration.seconds(60)

    init(
        hosts: MerchantShards, _ linkShards: LinkShards, _ router: GatewayRouter,
        _ cards: NodeCards,
        _ journal: Journal
    ) {
        merchantHosts = hosts
        self.linkShards = linkShards
        self.router = router
        self.cards = cards
        self.journal = journal
        loop = router.loop
    }

    /// Nil before the first count for the present goal. Loop only.
    nonisolated var count: KeyReport.Count? {
        onLoop { resealer in
            guard let (goal, residue) = resealer.reported, goal == resealer.goal,
                resealer.reportedShardCount == resealer.merchantHosts.count
            else { return nil }
            return KeyReport.Count(goal: goal, residue: residue)
        }
    }

    /// Works for this goal from now on. Loop only.
    nonisolated func pursue(_ goal: CountGoal?) {
        onLoop { resealer in
            resealer.goal = goal
            guard goal != nil, !resealer.isRunning else { return }
            resealer.isRunning = true
            resealer.loop.spawn { await resealer.run() }
        }
    }

    /// The oldest version that a recorded backup needs.
    func oldestKeyOfBackups(at now: Timestamp) async -> UInt32 {
        UInt32(
            clamping: await router.recordedBackups().joined().filter { $0.expires > now }.map(
                \.oldestKey
            ).min() ?? .max)
    }

    private func run() async {
        defer { (isRunning, reported) = (false, nil) }
        while let goal {
            guard let mark = router.shards.work.beginUnlessHeld(.job("re-encryption of", "data"))
            else {
                await loop.sleep(for: WorkGuard.pause)
                continue
            }
            defer { mark.end() }
            if reported?.goal != goal { cleanStates = [:] }
            let begun = loop.now
            let shardCount = merchantHosts.count
            let isUncertain = merchantHosts.isSplitting || !merchantHosts.awaited.isEmpty
            let hosts = Array(merchantHosts) + (await linkShards.shards.map(\.host))
            guard await count(in: hosts) else { return }
            // A split may carry a card from a shard that is counted later to one counted before.
            if isUncertain { counted.rows += 1 }
            if counted.isZero {
                // A power loss must not bring back what was counted as gone.
                guard await hosts[0].synchronize() else { return }
                await loop.suspend { (resumption: Resumption<Void>) in
                    journal.append(hosts[0].group, entries: [], hardState: nil) {
                        resumption.resume()
                    }
                }
            }
            (reported, reportedShardCount) = ((goal, counted), shardCount)
            let (time, before) = (loop.now - begun, resealedCount)
            for host in hosts where goal == self.goal { await reseal(host) }
            // Without any progress here, waiting costs a fifth of a thread at most.
            let pause = resealedCount > before ? .zero : min(time * 4, Self.pauses.upperBound)
            await loop.sleep(for: max(pause, Self.pauses.lowerBound))
        }
    }

    /// False when the node stops.
    private func count(in hosts: [ShardHost]) async -> Bool {
        counted = Residue()
        for host in hosts {
            // Entries first: one that is applied meanwhile may bring a card.
            counted.entries += await host.outdatedEntryCount
            await router.sweepCards(of: host.group, cards, reseals: false) { count in
                self.onLoop { $0.counted.cards += count }
            }
            let (generation, before) = (await host.stateGeneration, counted.rows)
            if generation != nil, generation == cleanStates[host.group] { continue }
            let isWhole = await host.sweepRows(reseals: false) { count in
                self.onLoop { $0.counted.rows += count }
            }
            guard isWhole else { return false }
            // Rows that arrive from a peer are unknown, and so not zero.
            if await host.stateGeneration != generation || generation == nil { counted.rows += 1 }
            cleanStates[host.group] = counted.rows == before ? generation : nil
        }
        return true
    }

    private func reseal(_ host: ShardHost) async {
        if counted.cards > 0 {
            await router.sweepCards(of: host.group, cards, reseals: true) { count in
                self.onLoop { $0.noteProgress(\.cards, count) }
            }
        }
        guard cleanStates[host.group] == nil else { return }
        _ = await host.sweepRows(reseals: true) { count in
            self.onLoop { $0.noteProgress(\.rows, count) }
        }
    }

    /// Only a count may report zero.
    private func noteProgress(_ kind: WritableKeyPath<Residue, Int>, _ count: Int) {
        resealedCount += count
        guard count > 0, let rest = reported?.residue[keyPath: kind] else { return }
        reported?.residue[keyPath: kind] = max(1, rest - count)
    }
}
