package import Archive
import Cluster
package import Environment
package import Gateway
import Primitives
package import StateStore
import Topology

/// The store, workers and settings of a node's backups.
package struct ArchiveParts: Sendable {
    let objects: SealedStore
    /// Base copies have a thread of their own, so that logs go on meanwhile.
    let logWorker: any BlockingWorker
    let baseWorker: any BlockingWorker
    let state: StateStore
    let files: any FileSystem
    /// A folder that is emptied at every start.
    let spool: String
    let interval: Duration
    /// The retention period of backups, in milliseconds.
    let retention: Int64
    let keysInUse: @Sendable () -> ClosedRange<UInt32>
    let halt: any NodeHalt
    let gate: StartGate
    /// The links with `archive_first` in this node's file.
    let linksArchivedFirst: Set<String>

    package init(
        objects: SealedStore, logWorker: any BlockingWorker, baseWorker: any BlockingWorker,
        state: StateStore, files: any FileSystem, spool: String, interval: Duration,
        retention: Int64, keysInUse: @escaping @Sendable () -> ClosedRange<UInt32>,
        halt: any NodeHalt, gate: StartGate, linksArchivedFirst: Set<String>
    ) {
        self.objects = objects
        self.logWorker = logWorker
        self.baseWorker = baseWorker
        self.state = state
        self.files = files
        self.spool = spool
        self.interval = interval
        self.retention = retention
        self.keysInUse = keysInUse
        self.halt = halt
        self.gate = gate
        self.linksArchivedFirst = linksArchivedFirst
    }
}

/// Copies a shard's log to the archive while this node leads it. A follower reads the archive's
/// head, and keeps the later entries, so that the next leader leaves no gap.
///
///     rounds ── all is archived ──▶ resting ── an entry, another leader ──▶ rounds
package actor Archiver: LoopActor {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    nonisolated let shared: NodeArchiver
    nonisolated var parts: ArchiveParts { shared.parts }
    nonisolated let replica: Replica<GatewayMachine>
    nonisolated let node: ClusterNode
    /// The backup that is being made.
    var job: Job?
    private var lane = Mailbox()
    /// The head that this node last wrote.
    private var written: (term: Term, head: ArchiveHead)?
    /// The index of the head that this node last read or wrote as the leader.
    private var stored: (history: String, index: LogIndex)?
    /// The start of the rounds that have not succeeded.
    private var behindSince: MonotonicInstant?
    /// The start of the last write behind which the archive had no successor.
    private var confirmedAt: MonotonicInstant?
    private let place: MerchantShard
    private var isAwake = false
    private var nextRoundAt = MonotonicInstant(nanoseconds: 0)
    private var isStopped = false

    /// The longest delay of a revocation or an erasure, and of a new leader's first round.
    private static let tick = Duration.milliseconds(250)
    /// The longest pause between two rounds while the start gate or a removal waits for one.
    private static let awaitedPause = Duration.seconds(1)
    private static let entryCountMax = 8192

    package init(_ shared: NodeArchiver, at place: MerchantShard) {
        (self.shared, self.place) = (shared, place)
        (replica, node, loop) = (place.replica, place.node, place.loop)
    }

    /// The gateway that serves the shard here.
    var current: ShardGateway? { place.begunGateway }

    /// The time since this leader last had everything archived.
    var lag: Duration { behindSince.map { loop.now - $0 } ?? .zero }

    package func start() {
        shared.onLoop { $0.add(self) }
        keepLog(after: 0)
        wake()
    }

    func wake() {
        guard !isAwake else { return }
        isAwake = true
        loop.spawn {
            var wasReplica = replica.host.isReplica
            while !isStopped {
                await loop.sleep(for: Self.tick)
                // If it returns, a snapshot may replace its log.
                if wasReplica, !replica.host.isReplica { nextRoundAt = loop.now }
                wasReplica = replica.host.isReplica
                let gateway = current
                let service = gateway?.services.first(BackupService.self)
                guard await service?.takeUrgency() == true || loop.now >= nextRoundAt else {
                    continue
                }
                let pause = isAwaited ? min(Self.awaitedPause, parts.interval) : parts.interval
                nextRoundAt = loop.now + (!node.version.supports(.backups) ? .zero : pause)
                await runRound(gateway)
                if !place.isWatched, beginRest() { return }
            }
        }
    }

    private func beginRest() -> Bool {
        if current != nil, !isExempt {
            guard node.version.supports(.splits), restingHead() != nil else { return false }
            shared.onLoop { $0.standIn(for: self) }
        } else if replica.host.onLoop({ $0.archivedIndex ?? .max < $0.applied }) {
            return false
        }
        isAwake = false
        return true
    }

    /// The head as of now; nil unless this node certainly leads, and has archived everything.
    func restingHead() -> (history: String, head: ArchiveHead)? {
        guard !isStopped, behindSince == nil, let gateway = current, let stored,
            case (gateway.term, var head)? = written
        else { return nil }
        head.stamp = gateway.clock.nextStamp()
        head.silentFrom = silence(after: head.stamp)
        let isWhole = replica.host.onLoop { $0.applied } <= stored.index
        return isWhole && replica.host.holdsLeaseAssumingMaxDrift ? (stored.history, head) : nil
    }

    private func silence(after stamp: Timestamp) -> Timestamp {
        stamp.advanced(byMilliseconds: 3 * parts.interval.wholeMilliseconds)
    }

    /// The child of a cancelled split has nothing to restore, and a new child of a closed copy must
    /// not write beside the original.
    var isExempt: Bool {
        let state = node.confirmedTopology.slots.state(of: replica.group)
        return state == .cancelled || state == .underWay && node.onLoop { $0.isClosed }
    }

    /// Archives the last entries of a node that ends, unless the archive is in trouble.
    func stop(_ gateway: ShardGateway?) async {
        isStopped = true
        if gateway != nil, isAwake, lag < .seconds(1) { await runRound(gateway) }
    }

    /// Whether this is a former replica with entries that the archive may lack. The new replicas
    /// may have got them only in a snapshot.
    var owesEntries: Bool {
        !replica.host.isReplica && replica.host.onLoop { ($0.archivedIndex ?? .max) < $0.applied }
    }

    /// Brings the next round forward, as the node's removal waits for it.
    func hurry() { nextRoundAt = min(nextRoundAt, loop.now + Self.awaitedPause) }

    /// Whether the start gate waits for this shard. A copy may lack a split's child.
    private var isAwaited: Bool {
        !parts.gate.isOpen && replica.group.rawValue < replica.host.shardCount
    }

    private func runRound(_ gateway: ShardGateway?) async {
        if let gateway, isAwaited, await !gateway.isClosed, await replica.catalog().history.isEmpty
        {
            await parts.gate.open(because: "nothing was archived before")
        }
        guard let gateway, node.version.supports(.backups), !isExempt, await !gateway.isClosed
        else {
            behindSince = nil
            return await follow()
        }
        behindSince = behindSince ?? loop.now
        do {
            if isAwaited {
                _ = try await shipUnlessSucceeded(gateway)
                await parts.gate.open(because: "no copy has taken over")
            } else {
                try await ship(gateway)
            }
            try await gateway.services.first(ArchiveGuard.self)?.declare()
        } catch {
            guard !gateway.hasEnded else { return }
            gateway.onNotice(.archiveFailed(reason: "\(error)"))
            await parts.gate.noteFailure("\(error)")
        }
    }

    /// Archives everything that is committed, and then looks for a successor. A copy reads the head
    /// behind its mark, so none opens without the entries up to the index that this returns.
    func shipUnlessSucceeded(_ gateway: ShardGateway) async throws -> LogIndex {
        let begun = loop.now
        behindSince = behindSince ?? begun
        let head = try await ship(gateway, trustsLastLook: true)
        let history = await replica.catalog().history
        try halt(ifSucceededBy: try await run { try $0.successor(of: history) })
        confirmedAt = begun
        return head.index
    }

    private func halt(ifSucceededBy successor: String?) throws {
        guard successor != nil else { return }
        parts.halt.halt(
            "a restored copy has taken over from this cluster, which must not run again")
        throw ArchiveError.leaderChanged
    }

    private func keepLog(after index: LogIndex?) {
        replica.host.onLoop { $0.archivedIndex = index }
    }

    /// Until a copy or a child has a backup, a restore replays its log from the start.
    private var isReplayedFromStart: Bool {
        get async {
            await replica.restoration() != nil || replica.group.rawValue >= replica.host.shardCount
        }
    }

    /// A base copy that begins now is of the stored state, which is a little older.
    private func expiry(ofLogAt stamp: Timestamp, _ base: Timestamp?) -> Timestamp {
        max(stamp.advanced(byMilliseconds: parts.retention + 3_600_000), base ?? stamp)
    }

    func follow() async {
        /// A release may replace all replicas within an interval, so that no other has the entries.
        func archiveRest(after known: LogIndex, through applied: LogIndex) async throws {
            guard known < applied, case let catalog = await replica.catalog(),
                !catalog.history.isEmpty,
                var head = try await run({ try $0.head(of: catalog.history) }),
                head.stamp <= catalog.base?.expires ?? head.stamp
            else { return }
            try await fillGap(before: head, after: known)
            head.wholeAfter = applied
            try await fillGap(before: head, after: max(known, head.index))
        }
        guard node.confirmedTopology.slots.state(of: replica.group) != .cancelled else {
            return keepLog(after: nil)
        }
        guard replica.host.isReplica else {
            let (known, applied) = replica.host.onLoop { ($0.archivedIndex ?? 0, $0.applied) }
            let isArchived = (try? await archiveRest(after: known, through: applied)) != nil
            // As a new replica it then keeps its entries before its first round.
            return keepLog(after: isArchived ? applied : known)
        }
        let history = await replica.catalog().history
        guard !history.isEmpty else {
            return keepLog(after: await isReplayedFromStart ? 0 : nil)
        }
        let (known, applied) = replica.host.onLoop { ($0.archivedIndex ?? 0, $0.applied) }
        guard known < applied else { return }
        guard let head = try? await run({ try $0.head(of: history) }),
            (try? await fillGap(before: head, after: known)) != nil
        else { return keepLog(after: known) }
        keepLog(after: head.index)
    }

    /// Archives the entries that a leader has skipped, as it got them only in a snapshot. No
    /// restore could pass them until the next full copy.
    private func fillGap(before head: ArchiveHead, after known: LogIndex) async throws {
        guard known < head.wholeAfter, !node.onLoop({ $0.isClosed }) else { return }
        let catalog = await replica.catalog()
        guard await isReplayedFromStart || catalog.base != nil else { return }
        let expires = expiry(ofLogAt: head.stamp, catalog.base?.expires)
        var index = max(known, catalog.base?.index ?? 0)
        while case let skipped = await nextEntries(after: index).filter({
            $0.index <= head.wholeAfter
        }),
            let last = skipped.last, try await run({ try $0.successor(of: catalog.history) }) == nil
        {
            try await run { try $0.write(skipped, of: catalog.history, expires: expires) }
            index = last.index
        }
    }

    func beginWork(_ job: String, _ gateway: ShardGateway) throws -> WorkGuard.Mark {
        let work = Work.job("\(job) of shard", replica.group.rawValue)
        guard let mark = gateway.work.beginUnlessHeld(work) else {
            throw ArchiveError("the \(work.name) is set aside: see sunny work list")
        }
        return mark
    }

    /// The result of `work` on a worker.
    func run<Value: Sendable>(
        of group: GroupID? = nil, isLong: Bool = false,
        _ work: @escaping @Sendable (ShardArchive) throws -> Value
    ) async throws -> Value {
        let archive = ShardArchive(
            group: group ?? replica.group, store: parts.objects, version: node.version)
        return try await (isLong ? parts.baseWorker : parts.logWorker).run(on: loop) {
            Result { try work(archive) }
        }.get()
    }

    /// Archives everything that is committed.
    ///
    /// - Parameters:
    ///   - hole: an index from which entries are archived again, where the node has them.
    ///   - trustsLastLook: saves two reads within an interval of a confirmed write, as a copy waits
    ///     for three.
    @discardableResult
    func ship(_ gateway: ShardGateway, from hole: LogIndex? = nil, trustsLastLook: Bool = false)
        async throws -> ArchiveHead
    {
        if lane.tryEnter() != .entered { await loop.suspend { lane.wait($0) } }
        defer { lane.leave() }
        let mark = try beginWork("archiving", gateway)
        defer { mark.end() }
        var isShipped = false
        node.reach.beginCall(to: .archive)
        defer { node.reach.endCall(to: .archive, hasFailed: !isShipped && gateway.mayAct) }
        var head: ArchiveHead
        if trustsLastLook, let confirmedAt, loop.now - confirmedAt < parts.interval, let written,
            written.term == gateway.term
        {
            head = written.head
        } else {
            head = try await currentHead(gateway)
        }
        if let hole { head.index = min(head.index, hole - 1) }
        let catalog = await replica.catalog()
        // At a split's fence the gateway has not begun, so its clock does not know the log yet.
        let last = gateway.services.all.isEmpty ? await replica.facts().stamp : nil
        head.stamp = last ?? gateway.clock.nextStamp()
        guard await replica.host.readBarrier(), gateway.mayAct else {
            throw ArchiveError.leaderChanged
        }
        let expires = expiry(ofLogAt: head.stamp, catalog.base?.expires)
        let end = await replica.host.applied
        // Before any fence, which names a child.
        try await shared.writeLayout()
        while head.index < end, case let entries = await nextEntries(after: head.index),
            let first = entries.first
        {
            try await run { try $0.write(entries, of: catalog.history, expires: expires) }
            if first.index > head.index + 1 {
                head.wholeAfter = max(head.wholeAfter, first.index - 1)
            }
            head.index = first.index + LogIndex(entries.count) - 1
            written = (gateway.term, head)
            node.reach.noteProgress(at: .archive)
        }
        // The rest is compacted.
        if head.index < end { (head.wholeAfter, head.index) = (end, end) }
        head.silentFrom = silence(after: last ?? gateway.clock.nextStamp())
        try await run { [head] in try $0.write(head, of: catalog.history) }
        (written, behindSince) = ((gateway.term, head), nil)
        stored = (catalog.history, head.index)
        keepLog(after: head.index)
        isShipped = true
        return head
    }

    private func nextEntries(after index: LogIndex) async -> [LogEntry] {
        var byteCount = 0
        return await replica.host.appliedEntries(after: index, count: Self.entryCountMax).prefix {
            entry in
            defer { byteCount += entry.payload.count }
            return byteCount < ShardArchive.partByteCount
        }
    }

    /// Gives the shard's log a new name in the archive.
    static func beginHistory(of gateway: ShardGateway) async throws {
        var catalog = await gateway.replica.catalog()
        (catalog.history, catalog.base) = (String(gateway.random.next(), radix: 36), nil)
        try await gateway.commit([.backup(.catalog(catalog))])
    }

    /// Begins a history where there is none to continue.
    private func currentHead(_ gateway: ShardGateway) async throws -> ArchiveHead {
        if stored == nil { try await checkDestination() }
        let history = await replica.catalog().history
        if !history.isEmpty {
            let (successor, found) = try await run { archive in
                (try archive.successor(of: history), Result { try archive.head(of: history) })
            }
            try halt(ifSucceededBy: successor)
            if isAwaited, case .success(nil) = found { try await checkNeverArchived() }
            if case .success(let head) = found { compare(head?.index ?? 0, of: history, gateway) }
            if let written, written.term == gateway.term { return written.head }
            let head = try found.get() ?? ArchiveHead()
            // Otherwise the data folder was put back to an earlier day.
            if await replica.host.applied >= head.index { return head }
        }
        try await Self.beginHistory(of: gateway)
        return ArchiveHead()
    }

    /// A destination without this cluster's traces, as an unmounted volume, has no marks either.
    /// Nothing is written there, or the next start would take that head for a proof.
    private func checkNeverArchived() async throws {
        var isMissing = await replica.catalog().base != nil
        if !isMissing, let origin = await replica.restoration()?.history, !origin.isEmpty {
            isMissing = try await run { try $0.successor(of: origin) } == nil
        }
        if isMissing { throw missingLog }
    }

    /// To a node that has never written there, an unmounted volume looks like a new destination.
    /// The shard knows better if it has a backup, or descends from an archived shard.
    func checkDestination() async throws {
        let (topology, group) = (node.confirmedTopology, replica.group)
        let parent = topology.slots.parent(of: group)
        let hasArchivedOrigin: Bool
        if let parent {
            // Another jurisdiction has its own destination.
            hasArchivedOrigin =
                topology.rule(of: parent)?.jurisdiction == topology.rule(of: group)?.jurisdiction
        } else {
            hasArchivedOrigin = await replica.restoration()?.history.isEmpty == false
        }
        guard await replica.catalog().base != nil || hasArchivedOrigin else { return }
        for shard in [group, parent].compactMap({ $0 }) {
            if try await run(of: shard, { try $0.hasHeads() }) { return }
        }
        guard try await shared.run({ try $0.isDeclaredNew() }) else { throw missingLog }
    }

    private var missingLog: ArchiveError {
        ArchiveError(
            "backup.destination lacks the log of shard \(replica.group.rawValue): mount its "
                + "volume; if it is new or was emptied, run sunny backup resume --new-destination")
    }

    /// A destination that was emptied or put back lacks entries that this node has written to it:
    /// archiving goes on from the head that it has now.
    private func compare(_ index: LogIndex, of history: String, _ gateway: ShardGateway) {
        if let stored, stored.history == history, index < stored.index {
            written = nil
            gateway.onNotice(
                .archiveFailed(
                    reason: "the destination has lost the log of shard \(replica.group.rawValue) "
                        + "from entry \(index + 1) on"))
        }
        stored = (history, index)
    }
}

extension ArchiveError {
    static let leaderChanged = ArchiveError("the shard got another leader")
}
