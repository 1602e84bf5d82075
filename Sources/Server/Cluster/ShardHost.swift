public import Environment
import Journal
public import Primitives
package import Raft
import StateStore
import Topology

/// The shell of one group's Raft instance: it writes to the journal, sends through the node's
/// connections, and applies committed entries to the shard's table. `Replica` creates it and reads
/// that table.
///
/// All parts that serve a shard share its loop, so that calls between its actors run inline.
//
// Performing a directive may produce the instance's next event at once. The directives of that
// event wait until the present ones are done (`isPerforming`), so that writes and messages keep the
// instance's order.
public actor ShardHost: LoopActor {
    public nonisolated let group: GroupID
    /// The version that entries must be readable in. Loop only.
    public nonisolated var clusterVersion: ClusterVersion { node.version }
    /// That of the shard's rule, or else of this node. Loop only.
    public nonisolated var jurisdiction: String? {
        node.topology.rule(of: group)?.jurisdiction ?? node.jurisdiction(of: node.seat.member)
    }
    /// Notes that committed data of the shard uses a feature. Loop only.
    public nonisolated func noteInUse(_ feature: ClusterFeature) {
        node.onLoop { $0.noteInUse(feature) }
    }
    /// The merchants' shards that the cluster was founded with.
    package nonisolated var shardCount: Int { node.seat.founding.shards.count }

    /// The time for dating entries. Loop only.
    public nonisolated var clusterTime: ClusterTime { node.time }
    public nonisolated let loop: any NodeLoop
    public nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    var raft: Instance
    let node: ClusterNode
    let journal: Journal
    nonisolated let store: StateStore
    let reader: any BlockingWorker
    let halt: any NodeHalt
    let snapshotStorage: SnapshotStorage
    var snapshots: SnapshotShelf
    weak var observer: (any ShardObserver)?

    let table: any ShardTable
    /// Nil where the log is not sealed: that of the meta group has no merchants' data.
    var sealing: EntrySealing?
    /// The members' checksums of their states.
    var comparison: ChecksumComparison
    /// The last committed entry; applied as soon as its aggregates are in memory.
    var committedIndex: LogIndex
    var appliedIndex: LogIndex
    var appliedTerm: Term
    /// The last entry that the journal was told to drop; it only rises.
    var compactedIndex: LogIndex
    /// The configuration in the store.
    var storedConfiguration: Configuration
    /// The configuration in the batch that is being written.
    var configurationBeingStored: Configuration?
    /// Notified of changes to be written to the store.
    var changeObserver: (@Sendable () -> Void)?
    /// The observer was notified, and has not taken the changes yet.
    var isChangeNoted = false
    var isStoreFull = false
    /// The applied state has a row that the store does not take, and so is only in the log.
    package internal(set) var hasOversizedRow = false
    /// While false, new proposals are rejected.
    var hasStoreRoom: Bool { !isStoreFull && !hasOversizedRow }
    var isApplying = false
    /// Aggregates for the next entries are being read, or their key is awaited.
    var isFetching = false
    /// The entries whose aggregates are being read.
    var fetchedBatch: DecodedBatch?
    var loads = GatheredLoads()
    var keyMissingSince: MonotonicInstant?
    var proposals: [LogIndex: OpenProposal] = [:]
    /// Proposals of this turn, or since the current write began, oldest first.
    var gathered: [GatheredProposal] = []
    var gatheredByteCount = 0
    var pace = BatchPace()
    var directives: [Directive] = []
    private var isPerforming = false
    private var leader: MemberID?
    /// The time from which no leader is known, if none is.
    private var leaderlessSince: MonotonicInstant
    /// Two election timeouts: later there is no quorum, or a leader that this node cannot reach.
    private static let electionMax = Duration.seconds(4)
    private var timer: (any LoopTimer)?
    private var timerAt: MonotonicInstant?
    /// Nil for a group whose timer never waits.
    package var campaigns: CampaignQueue?
    /// A transfer of the leadership is in progress (`move`).
    var isMoving = false
    var nextMoveAt = MonotonicInstant(nanoseconds: 0)
    /// Peers whose last transfer failed.
    var failedTransferTargets: Set<MemberID> = []
    /// Whether this replica has had everything that was committed before its start.
    var isCaughtUp = false
    var isCatchingUp = false
    /// A learner's latest acknowledgement, while it has too much to apply.
    var heldAcknowledgement: Message?
    var isStopped = false
    /// The replica has trapped this node, and has not been started: it neither votes nor applies.
    package var isClosed = false
    /// The stored state is damaged, and is being replaced.
    var isRepairing = false
    /// The leader sends a snapshot, which replaces the state anyway.
    var isRepairOvertaken = false
    /// The copy of the state for members that repair theirs.
    var servedCopy: ServedCopy?
    var retention: LogRetention
    /// Later entries are not in the archive yet, and stay while there is room; nil without one.
    package var archivedIndex: LogIndex?
    private(set) var leaderChangeCount = 0

    /// Reads that wait for confirmation, and those that wait for their index to be applied.
    var unconfirmedReads: [UInt64: Resumption<Bool>] = [:]
    var confirmedReads: [ConfirmedRead] = []
    var lastReadID: UInt64 = 0

    /// See `Replica`.
    init(
        group: GroupID, node: ClusterNode, loop: any NodeLoop, journal: Journal,
        log: RecoveredLog.Group?, configuration: Configuration, table: any ShardTable,
        store: StateStore, stored: AppliedState?, reader: any BlockingWorker,
        snapshots: SnapshotStorage, halt: any NodeHalt, seed: UInt64
    ) {
        self.group = group
        self.node = node
        self.loop = loop
        self.journal = journal
        self.store = store
        self.reader = reader
        self.halt = halt
        snapshotStorage = snapshots
        self.snapshots = SnapshotShelf(seed: seed, resuming: snapshots.resumed[group])
        appliedIndex = stored?.index ?? 0
        appliedTerm = stored?.term ?? 0
        committedIndex = appliedIndex
        compactedIndex = log?.compactedUpTo ?? 0
        // Configurations between the log's start and the applied index are in the entries too, and
        // none of those is ever truncated.
        let start = Instance.Start(
            hardState: log?.hardState ?? HardState(),
            base: LogPosition(index: log?.compactedUpTo ?? 0, term: log?.compactedTerm ?? 0),
            configuration: configuration, entries: log?.entries ?? [], appliedIndex: appliedIndex)
        raft = Instance(
            cluster: node.seat.cluster, group: group, member: node.seat.member, start: start,
            options: Self.options(
                shardCount: max(node.seat.founding.shards.count, Self.rank(group)),
                pieceByteCount: snapshots.pieceByteCount), seed: seed)
        storedConfiguration = configuration
        retention = LogRetention(awayMax: node.keepsLogFor)
        leaderlessSince = node.loop.now
        self.table = table
        if group != ClusterNode.metaGroup, let sealer = node.sealer {
            sealing = EntrySealing(group, sealer, seed: seed)
        }
        comparison = ChecksumComparison(group, startingAfter: appliedIndex)
    }

    /// The log that all groups of a node keep for members that lag: minutes of a busy node, and
    /// seconds to read at its start.
    private static let retainedByteCountOfNode = 512 << 20

    /// The shards that a cluster has at least, once it has this group.
    private static func rank(_ group: GroupID) -> Int {
        group.rawValue < Topology.shardCountMax ? Int(group.rawValue) + 1 : 0
    }

    private static func options(shardCount: Int, pieceByteCount: Int) -> Options {
        let share = retainedByteCountOfNode / max(1, shardCount)
        return Options(
            retainedByteCountMax: min(Options().retainedByteCountMax, share),
            snapshotChunkByteCount: pieceByteCount)
    }

    /// Joins the group; `observer` is notified when this node serves it, and of its leader.
    public func start(observer: any ShardObserver) async {
        self.observer = observer
        resumeReception()
        await node.add(self)
        raft.onStart(node.moment(), &directives)
        perform()
        prefer(node.preferredLeaders(of: group))
        catchUp()
    }

    /// The term that is served here, or nil.
    public nonisolated var servingTerm: Term? { onLoop { $0.raft.servingTerm } }

    /// The group's leader, as far as this node knows.
    public nonisolated var knownLeader: MemberID? { onLoop { $0.leader } }

    /// Whether this node will probably hear of a leader in a moment. Loop only.
    nonisolated var awaitsElection: Bool {
        onLoop { $0.isReplica && $0.loop.now - $0.leaderlessSince < Self.electionMax }
    }

    /// The leader to name to other nodes: nil without a replica, as this node would not hear of the
    /// next one.
    public nonisolated var leaderToTell: MemberID? { isReplica ? knownLeader : nil }

    /// Whether this node may act for the group now, by a fresh look at the clock: it serves, and no
    /// other node can while a quorum is bound to it.
    public nonisolated var holdsLease: Bool { onLoop { $0.isLeased(byMeasured: true) } }

    /// The same by the declared clock rates, where they are not measured yet: for work that has
    /// other fences too, and cannot wait for a minute after each start.
    package nonisolated var holdsLeaseAssumingMaxDrift: Bool {
        onLoop { $0.isLeased(byMeasured: false) }
    }

    private func isLeased(byMeasured areRatesMeasured: Bool) -> Bool {
        guard raft.servingTerm != nil else { return false }
        return isAlone
            || raft.leaseExpiry(node.moment(), areRatesMeasured: areRatesMeasured) != nil
    }

    /// True when this node decides for the group alone.
    public nonisolated var isAlone: Bool {
        onLoop { host in
            let configuration = host.raft.configuration
            return configuration.voters == [host.node.seat.member] && !configuration.isJoint
        }
    }

    /// Whether other nodes may have led the group. Loop only.
    public nonisolated var hasPeers: Bool { !node.members.peers.isEmpty }

    /// Whether this node is a voter or learner of the group. Loop only.
    ///
    /// A removed member is not told, and its log may still name it. So the topology counts as well,
    /// where it has settled the group without this node.
    public nonisolated var isReplica: Bool {
        onLoop { host in
            Self.configuration(of: &host.raft).contains(host.node.seat.member)
                && host.node.mayHoldReplica(of: host.group)
        }
    }

    /// In place: a plain read would copy the whole instance first, for every forwarded request.
    @inline(never)
    private static func configuration(of raft: inout Instance) -> Configuration {
        raft.configuration
    }

    /// Transfers the leadership, if this node has it, to a peer that can take it; nil when there is
    /// none.
    @discardableResult
    public nonisolated func handOver() -> MemberID? {
        onLoop { $0.transferToAny() }
    }

    private func transferToAny() -> MemberID? {
        guard raft.isLeader else { return nil }
        let peers = node.peersForHandOver
        return node.reach.onLoop { [group] in $0.ordered(peers, for: group) }.first {
            transfer(to: $0)
        }
    }

    private func transfer(to peer: MemberID) -> Bool {
        do {
            try raft.transferLeadership(to: peer, node.moment(), &directives)
        } catch {
            // Not a voter, not heard recently, or another transfer is in progress.
            return false
        }
        perform()
        return true
    }

    /// Rejects new proposals, and returns when those in flight have ended.
    public func stop() async {
        isStopped = true
        raft.onStop(&directives)
        tendDelivery()
        servedCopy?.making.cancel()
        perform()
        timer?.cancel()
        // Without a quorum, or room to apply them, they do not end: another leader or the next
        // start decides the rest.
        let end = loop.now + .seconds(2)
        while !proposals.isEmpty, isAlone && hasStoreRoom || loop.now < end {
            await loop.sleep(for: .milliseconds(1))
        }
        loseProposals()
    }

    /// Another leader may commit proposals of a past term, or not.
    private func loseProposals() {
        let lost = proposals.sorted { $0.key < $1.key }
        proposals.removeAll()
        for (_, proposal) in lost { proposal.resumption.resume(returning: .lost) }
    }

    // MARK: Directives

    func perform() {
        guard !isPerforming, !isClosed else { return }
        isPerforming = true
        defer { isPerforming = false }
        while !directives.isEmpty {
            let batch = directives
            directives.removeAll(keepingCapacity: true)
            for directive in batch { perform(directive) }
        }
        releaseAcknowledgement()
        if !isCatchingUp, !isStopped, isBehind { catchUp() }
        armTimer()
    }

    private func perform(_ directive: Directive) {
        switch directive {
        case .persist(let token, let hardState, let entries):
            persist(token, hardState, entries)
        case .send(let message):
            if !holdAcknowledgement(message) { send(message) }
        case .commit(let index):
            committedIndex = max(committedIndex, index)
            noteCommit()
        case .beginServing(let term):
            observer?.shardBeganServing(group, term: term)
        case .endServing(let term):
            loseProposals()
            proposeGathered()
            observer?.shardEndedServing(group, term: term)
            observer?.shardStandingChanged(group)
        case .leaderChanged(let member, _):
            if member == nil, leader != nil { leaderlessSince = loop.now }
            if member != nil, member != leader { leaderChangeCount += 1 }
            leader = member
            tendDelivery()
            observer?.shardLeaderChanged(group, to: member)
            observer?.shardStandingChanged(group)
        case .readReady(let id, let index):
            confirmRead(id, at: index)
        case .readFailed(let id):
            unconfirmedReads.removeValue(forKey: id)?.resume(returning: false)
        case .configurationChanged:
            observer?.shardStandingChanged(group)
        case .transferAborted(let target):
            noteFailedTransfer(target)
            // The target did not take the leadership, and still may: there is no lease in this
            // term.
            if observer?.needsLease == true { raft.renewTerm(node.moment(), &directives) }
        case .prepareSnapshot(let peer):
            prepareSnapshot(for: peer)
        case .readSnapshot(let peer, let id, let offset, let byteCount):
            readSnapshot(for: peer, id: id, offset: offset, byteCount: byteCount)
        case .storeSnapshot(let id, let offset, let bytes):
            storeSnapshot(id: id, offset: offset, bytes: bytes)
        case .discardSnapshot:
            discardSnapshot()
        case .installSnapshot(let descriptor):
            installSnapshot(descriptor)
        }
    }

    private func persist(_ token: UInt64, _ hardState: HardState?, _ entries: [LogEntry]) {
        journal.append(group, entries: entries, hardState: hardState) { [self] in
            onLoop { $0.persisted(token) }
        }
    }

    private func persisted(_ token: UInt64) {
        step { raft, moment, directives in
            raft.onPersisted(token: token, moment, &directives)
        }
    }

    /// Gives the instance an event, and performs its directives.
    func step(_ event: (inout Instance, Moment, inout [Directive]) -> Void) {
        event(&raft, node.moment(), &directives)
        perform()
    }

    /// The timer fires no later than the instance's next deadline. An early one costs less than
    /// setting the timer with every event.
    private func armTimer() {
        guard let deadline = raft.nextDeadline else { return }
        if let timerAt, timerAt <= deadline { return }
        timer?.cancel()
        timerAt = deadline
        timer = loop.schedule(after: max(.zero, deadline - loop.now)) { [self] in
            onLoop { $0.tick() }
        }
    }

    private func tick() {
        timerAt = nil
        timer = nil
        wakeIfReplica()
    }

    /// A node without a replica does not campaign.
    private func wakeIfReplica() {
        guard isReplica else { return }
        if let campaigns, !raft.isLeader { return campaigns.onLoop { $0.add(self) } }
        step { raft, moment, directives in raft.onTick(moment, &directives) }
    }

    /// The same at its turn in the queue; true when it has written or sent something.
    func runTimer() -> Bool {
        guard isReplica, !isStopped else { return false }
        raft.onTick(node.moment(), &directives)
        defer { perform() }
        return directives.contains { if case .leaderChanged = $0 { false } else { true } }
    }
}

extension ShardHost: GroupShell {
    package nonisolated func receive(_ message: Message) {
        onLoop { $0.take(message) }
    }

    private func take(_ message: Message) {
        switch message.body {
        case .snapshotOffer, .snapshotChunk: snapshots.offeredAt = loop.now
        case .snapshotReply(let id, let count): noteStored(count, of: id, at: message.from)
        case .append where isRepairing && raft.logByteCount > Self.repairLogByteCountMax: return
        case .timeoutNow where isTooFarBehindToLead: return
        default: break
        }
        let reception = raft.onMessage(message, node.moment(), &directives)
        if case .refused(let reason) = reception {
            node.noteRefusal()
            if reason == .commitBeyondLog { return node.endAsOlderDisk(group) }
        }
        perform()
    }

    package nonisolated var isLedHere: Bool { onLoop { $0.raft.isLeader } }

    package nonisolated func canMove(to member: MemberID) -> Bool {
        onLoop { $0.raft.configuration.voters.contains(member) }
    }

    package nonisolated func prefer(_ members: [MemberID]) {
        onLoop { host in
            host.step { raft, moment, directives in
                raft.prefer(members, handsOver: false, moment, &directives)
            }
        }
    }

    package nonisolated func connectionOpened(_ member: MemberID) {
        onLoop { host in
            host.step { raft, moment, directives in
                raft.onReconnected(to: member, moment, &directives)
            }
        }
    }

    package nonisolated func wake() {
        onLoop { $0.wakeIfReplica() }
    }
}
