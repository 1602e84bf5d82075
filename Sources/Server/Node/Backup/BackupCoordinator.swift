package import Archive
import Cluster
package import Environment
import Gateway
package import Primitives
package import Recovery
import Topology

/// The periods of a node's backups.
public struct BackupOptions: Hashable, Sendable {
    /// The cluster's name, which is its folder at the destination.
    public var cluster = ""
    /// The pause between two rounds of archiving: the most that a disaster loses.
    public var interval = Duration.seconds(10)
    /// The age at which the last backup is followed by another; 0 for none.
    public var everyHours = 24

    public init() {}
}

/// A backup that this node coordinates.
package struct BackupRun: Sendable {
    package enum State: Sendable {
        case running
        case done(Timestamp)
        case failed(String)
    }

    package let id: String
    package var state = State.running
    /// Whether a change of leader has failed it; nil in a version whose shards do not tell.
    package var isInterrupted: Bool?
    /// The bytes of base copies so far, by shard.
    package var byteCounts: [Int: Int] = [:]
}

/// Makes backups of all shards, on request and by schedule.
package actor BackupCoordinator: LoopActor {
    private static let pollPause = Duration.milliseconds(50)
    private static let scheduleInterval = Duration.seconds(60)
    /// The shards that one look of the schedule asks; they take turns.
    private static let scheduledCountMax = 64

    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    /// Nil without a destination.
    nonisolated let options: BackupOptions?
    package private(set) var backupRun: BackupRun?
    private let cluster: ClusterNode
    private let router: GatewayRouter
    private let hosts: MerchantShards
    private let keeper: TopologyKeeper
    private let random: any RandomSource
    private let onNotice: @Sendable (NodeNotice) -> Void
    private var isStopping = false
    private var now: Timestamp { cluster.time.timestamp }

    init(
        _ options: BackupOptions, _ cluster: ClusterNode, _ router: GatewayRouter,
        _ hosts: MerchantShards, _ keeper: TopologyKeeper, in environment: NodeEnvironment
    ) {
        self.options = environment.archive.map { _ in options }
        (self.cluster, self.router, self.hosts, self.keeper) = (cluster, router, hosts, keeper)
        (loop, random, onNotice) = (environment.loop, environment.random, environment.onNotice)
    }

    package func declareDestinationNew() async throws { try await router.declareDestinationNew() }

    func start() {
        guard let hours = options?.everyHours, hours > 0 else { return }
        loop.spawn { await self.scheduleBackups(everyHours: hours) }
    }

    func stop() { isStopping = true }

    /// Whether a takeover leaves the original usable.
    package var shutsOutAtOpening: Bool { cluster.version.supports(.windowOfDoubt) }

    /// The answer of a shard's leader.
    package func ask(_ ask: BackupAsk, of shard: Int) async -> BackupAnswer {
        guard cluster.version.supports(.backups) else {
            return .failed("backups need version 6 of the cluster: sunny cluster version")
        }
        let answer = await router.ask(ask, ofFamily: shard)
        return if case .failed(let reason) = answer { .failed("shard \(shard): \(reason)") } else {
            answer
        }
    }

    /// The backups that this node's replicas know and that have not expired, oldest first.
    package func recordedBackups() async -> [BackupRecord] {
        let all = await router.recordedBackups().joined().filter { $0.expires > now }
        let merged = Dictionary(all.map { ($0.id, $0) }) { one, other in
            BackupRecord(
                id: one.id, stamp: one.stamp, expires: max(one.expires, other.expires),
                oldestKey: min(one.oldestKey, other.oldestKey),
                newestKey: max(one.newestKey, other.newestKey))
        }
        return merged.values.sorted { ($0.stamp, $0.id) < ($1.stamp, $1.id) }
    }

    /// Begins a backup, and returns its id; nil while another one runs here.
    ///
    /// - Parameter keep: in milliseconds; nil for as long as its keys are kept.
    @discardableResult
    package func beginBackup(keep: Int64? = nil, isFull: Bool = false) -> String? {
        if case .running? = backupRun?.state { return nil }
        let id = "\(CivilDay(now))-\(Base62.random(6, from: random).lowercased())"
        backupRun = BackupRun(id: id)
        if cluster.version.supports(.backupInterruptions) { backupRun?.isInterrupted = false }
        // Leaders' clocks differ by less.
        let begun = now.advanced(byMilliseconds: -5000)
        loop.spawn {
            do {
                var (count, stamps) = (0, [Timestamp]())
                // A shard that is still unknown afterwards was made behind all stamps.
                while count < hosts.count {
                    let new = count..<hosts.count
                    stamps += try await ask(.prepare(id: id, keep: keep, isFull: isFull), of: new)
                    count = new.upperBound
                    await keeper.learnOfSplits(in: cluster)
                }
                try await router.checkArchiveIsShared(by: count, since: begun)
                let stamp = stamps.max() ?? now
                let grown = count > hosts.slots.foundingCount ? count : nil
                _ = try await ask(.finish(id: id, stamp: stamp, shardCount: grown), of: 0..<count)
                backupRun?.state = .done(stamp)
                onNotice(.backupEnded(id: id, failure: nil))
            } catch {
                backupRun?.state = .failed("\(error)")
                onNotice(.backupEnded(id: id, failure: "\(error)"))
            }
        }
        return id
    }

    /// Asks each shard until it is done, and returns their stamps. They work side by side.
    private func ask(_ question: BackupAsk, of shards: some Sequence<Int>) async throws
        -> [Timestamp]
    {
        var (open, stamps) = (Array(shards), [Timestamp]())
        while true {
            for shard in exchange(&open, with: []) {
                switch await ask(question, of: shard) {
                case .working(let byteCount):
                    backupRun?.byteCounts[shard] = Int(clamping: byteCount)
                    open.append(shard)
                case .done(let byteCount, _):
                    backupRun?.byteCounts[shard] = Int(clamping: byteCount)
                case .stamp(let stamp): stamps.append(stamp)
                case .failed(let reason): throw ArchiveError(reason)
                case .interrupted(let reason):
                    backupRun?.isInterrupted = true
                    throw ArchiveError("shard \(shard): \(reason)")
                case .restoration, .tookOver, .claims, .replayed, .accounts:
                    throw ArchiveError("shard \(shard) answered another question")
                }
            }
            if open.isEmpty { return stamps }
            await loop.sleep(for: Self.pollPause)
        }
    }

    /// The leader of the first shard begins a backup when the last one is old, or a log has a gap.
    private func scheduleBackups(everyHours hours: Int) async {
        var (due, turns) = (loop.now, ArraySlice<Int>())
        while !isStopping {
            await loop.sleep(for: .seconds(1))
            guard loop.now >= due, hosts[0].servingTerm != nil, cluster.version.supports(.backups),
                await !cluster.isClosed
            else { continue }
            due = loop.now + Self.scheduleInterval
            if turns.isEmpty { turns = hosts.routed[...] }
            let asked = Array(turns.prefix(Self.scheduledCountMax))
            turns.removeFirst(asked.count)
            if let last = try? await ask(.lastBackup, of: asked).min(),
                now.seconds - last.seconds >= hours * 3600
            {
                beginBackup()
                // A base copy that fails is not repeated at once.
                due = loop.now + Self.scheduleInterval * 10
            }
        }
    }
}
