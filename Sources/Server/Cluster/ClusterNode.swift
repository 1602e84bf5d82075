public import Environment
public import Journal
import Liveness
public import Primitives
package import Raft
public import Topology

// The state that a node's groups share: its peers, the connections to them, and the support between
// nodes.
//
//   ShardHost ── moment() ─────▶ the clock, and the support table, both as of now
//             ── send(message) ▶ gathered by peer, one frame a turn ▶ PeerConnections
//   PeerConnections ── frame ────────▶ Raft message ▶ its group; liveness ▶ here; ask ▶ its handler
//
// Liveness stores its promises in the journal, as the last entry of a group of its own: its write
// shares the sync of the turn, and a stalled disk costs the node its leases.

/// The state that the groups of one node share.
public actor ClusterNode: LoopActor {
    /// This node and its peers, by the newest topology. Loop only.
    public nonisolated var members: ClusterMembers { onLoop { $0.currentMembers } }
    var currentMembers: ClusterMembers
    /// The newest topology that this node has heard of; not founded before it has. Loop only.
    public nonisolated var topology: Topology { onLoop { $0.currentTopology } }
    var currentTopology = Topology() { didSet { settingDigests = nil } }
    /// Caches `ownSettings`.
    var settingDigests: [UInt64]?
    /// The nodes that `currentMembers` was made of.
    var memberRecords: [NodeRecord] = []
    /// The topology in this node's own replica of the meta group, which places the groups. Loop
    /// only.
    package nonisolated var confirmedTopology: Topology { onLoop { $0.ownTopology } }
    var ownTopology = Topology()
    /// The newest version that this node has seen in use. It never falls, and after a start the own
    /// replica of the meta group may not have it yet.
    private(set) var provenVersion = ClusterVersion.first
    /// Groups that this topology has settled on other nodes.
    var foreignGroups: Set<GroupID> = []
    /// Peers that say that this node was removed.
    var expulsion = Expulsion()
    public nonisolated let seat: Seat
    /// Seals the data of shards; nil where it is stored in plain text.
    nonisolated let sealer: (any Sealer)?
    var keyState = KeyState()
    /// Enrolls the HSMs of new nodes.
    var vaultGuests: GuestHandler?
    nonisolated let foundingChecksum: UInt32
    public nonisolated let loop: any NodeLoop
    public nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    let journal: Journal
    /// Whether the state store finds room on its disk.
    private(set) var hasStoreRoom = true
    let connections: PeerConnections?
    let halt: any NodeHalt
    let gossip: NodeGossip?
    package internal(set) var groups: [GroupID: any GroupShell] = [:] {
        didSet { groupOrder = nil }
    }
    private var groupOrder: [GroupID]?
    /// Groups that have sent a message since states were last compared.
    var activeGroups: Set<GroupID> = []
    var comparisonTurn = 0
    var mesh: SparseMesh
    /// The peers that this node exchanges support with, sorted by id.
    private(set) var partners: [MemberID] = []
    var watch = PeerWatch()
    var probation = Probation()
    package nonisolated let reach: ReachKeeper
    package nonisolated let budget: WorkBudget
    /// Counts requests during a release.
    package var canaryMeter = CanaryMeter()
    /// See `isCutOff`.
    var isSilenceTotal = false
    /// Counts relays that did not reach their target, and so selects the next.
    var relayTurn = 0
    /// The last answer of a shard's leader that came through a relay.
    var relayedAt: MonotonicInstant?
    private(set) var isStopped = false
    private var isStarted = false
    private(set) var handlers: [GroupID: any AskHandler] = [:]
    var asks: AskTable
    var servedAsks: [MemberID: ServedAsks] = [:]
    /// The last report of each peer (`ClusterNode+Reports`).
    var peerReports = PeerReports()
    var isReportDue = false
    /// Notified of damage in stored states.
    private var stateObserver: (@Sendable (StateNotice) -> Void)?
    /// The node is stopping: it leads only groups that no peer can lead.
    var isEnding = false
    /// Admits nodes; nil until it starts.
    weak var keeper: TopologyKeeper?
    /// Creates the groups of link shards; nil until it is set.
    weak var linkShardHosting: (any LinkShardHosting)?
    var hostedLinkCount = 0
    var topologyObserver: (@Sendable (Topology) -> Void)?
    var gossipObservers: [@Sendable (_ opened: MemberID?) -> Void] = []

    var liveness: Liveness?
    var livenessIndex: LogIndex
    var livenessDirectives: [Liveness.Directive] = []
    var isPerformingLiveness = false
    var livenessTimer: (any LoopTimer)?

    /// Raft messages by peer, gathered until the end of the turn.
    private var outgoing: [MemberID: GroupBatch] = [:]
    private var isFlushAwaited = false
    /// Unreadable or rejected messages of peers: their mistakes, or forgeries.
    public private(set) var refusedMessageCount = 0

    /// The journal's group for the promises of liveness; no shard has this number.
    public static let livenessGroup = GroupID(.max)
    /// The group that holds the topology.
    public static let metaGroup = GroupID(.max - 1)
    /// The address of asks for checksums, of any group.
    static let checksumGroup = GroupID(.max - 2)
    /// The address of nodes' reports.
    static let reportGroup = GroupID(.max - 3)
    /// The address of relayed asks.
    static let relayGroup = GroupID(.max - 4)
    /// The address of asks for copies of a state, of any group.
    static let copyGroup = GroupID(.max - 6)
    /// The address of asks to a leader for a transfer.
    public static let transferGroup = GroupID(.max - 5)
    /// Asks for a peer's admin pages.
    package static let pageGroup = GroupID(.max - 9)
    /// The group of the copies of links' credentials.
    package static let credentialGroup = GroupID(.max - 10)
    /// The group of asks for the notices that a link's check has caused.
    package static let noticeGroup = GroupID(.max - 11)
    /// The group of asks for the packs that a node has.
    package static let packGroup = GroupID(.max - 12)
    /// Asks for a `CanaryReport`.
    package static let canaryGroup = GroupID(.max - 168)
    /// Asks whether a peer has seen the archive since its start.
    package static let startGroup = GroupID(.max - 210)
    /// The address of gossip about addresses and limits.
    package static let reputationGroup = GroupID(.max - 230)

    /// The versions that this node supports.
    nonisolated let supportedVersions: SupportedVersions
    nonisolated let keepsLogFor: Duration
    /// What this node's file says; nil where nothing has to agree.
    nonisolated let sharedSettings: SharedSettings?
    /// A restart, or a machine that is repaired.
    public static let keepsLogForDefault = Duration.seconds(900)

    /// The asks of one peer that are served at a time: they use this node's memory.
    static let servedAskCountMax = 8192
    /// The total size of their payloads: as much as the largest requests (128 KiB) of 512 clients.
    static let servedAskByteCountMax = 64 << 20

    /// The asks of one peer that are being served.
    struct ServedAsks {
        var count = 0
        var byteCount = 0
    }

    /// - Parameters:
    ///   - log: what the journal held of `livenessGroup`.
    ///   - connections: nil for a node that is alone.
    ///   - versions: the versions that this node supports.
    ///   - keepsLogFor: how long members may be away before logs go on without them.
    ///   - settings: what the files of all nodes should agree in.
    ///   - seed: chance that differs between starts.
    public init(
        seat: Seat, loop: any NodeLoop, journal: Journal, log: RecoveredLog.Group?,
        network: any Network, connections: PeerConnections?, sealer: (any Sealer)?,
        halt: any NodeHalt, versions: SupportedVersions = .current,
        keepsLogFor: Duration = keepsLogForDefault, settings: SharedSettings? = nil, seed: UInt64
    ) {
        sharedSettings = settings
        supportedVersions = versions
        self.keepsLogFor = keepsLogFor
        let members = ClusterMembers(seat)
        self.seat = seat
        self.sealer = sealer
        foundingChecksum = seat.founding.checksum
        self.loop = loop
        self.journal = journal
        self.connections = connections
        self.halt = halt
        currentMembers = members
        reach = ReachKeeper(loop: loop)
        budget = WorkBudget(loop: loop)
        asks = AskTable(seed: seed)
        mesh = SparseMesh(directory: NodeDirectory(own: seat.member, startedAt: loop.wallTime))
        gossip = connections.map {
            NodeGossip(members: members, loop: loop, network: network, connections: $0, seed: seed)
        }
        livenessIndex = log?.entries.last?.index ?? log?.compactedUpTo ?? 0
        guard connections != nil else { return }
        liveness = Liveness(
            cluster: members.cluster, member: members.own, durable: Self.promises(in: log),
            options: Liveness.Options(), now: loop.now)
    }

    private static func promises(in log: RecoveredLog.Group?) -> DurableLiveness? {
        guard let payload = log?.entries.last?.payload else { return nil }
        do {
            var reader = ByteReader(payload)
            let durable = try DurableLiveness(from: &reader)
            try reader.finish()
            return durable
        } catch {
            // The journal has verified it: this node wrote it, or a later version did.
            preconditionFailure("the promises in the journal cannot be read: \(error)")
        }
    }

    /// Connects to the peers and asks for their support. Groups and handlers were added before.
    public func start() async {
        guard liveness != nil, let connections else { return }
        update(currentMembers)
        isStarted = true
        reach.onLoop { $0.start(on: self) }
        handlers[ReachKeeper.group] = reach
        setLivenessPeers()
        await connections.start(receiver: self)
        liveness?.onStart(now: loop.now, &livenessDirectives)
        performLiveness()
        gossip?.start()
        scheduleBalance()
        scheduleComparison()
        startReports()
        scheduleLook()
    }

    /// Adopts other members.
    func update(_ members: ClusterMembers) {
        let departed = currentMembers.peers.map(\.id).filter { members[$0] == nil }
        currentMembers = members
        let neighbours = findNeighbours()
        if (neighbours == nil) != (mesh.neighbours == nil) {
            gossip?.suspend(for: neighbours.map { _ in gossip?.peersByLoad ?? [] })
            (peerReports.told, mesh.toldChange) = ([:], 0)
        }
        mesh.neighbours = neighbours
        partners = neighbours?.partners ?? members.peers.map(\.id)
        connections?.update(members, neighbours: neighbours)
        for member in departed {
            watch.forget(member)
            pace.meter.forget(member)
            budget.onLoop { $0.forget(member) }
            (mesh.usedAt[member], mesh.unsent[member]) = (nil, nil)
        }
        mesh.directory.forget { [next = ownTopology.nextMember] in
            $0.rawValue < next && members[$0] == nil
        }
        gossip?.update(members)
        peerReports.forget(allBut: members.peers.map(\.id))
        guard isStarted, !isStopped else { return }
        setLivenessPeers()
        performLiveness()
    }

    /// Sets how long peers are asked to support this node, and how often. Within a region only a
    /// fault takes longer than this. Between regions a connection that loses a packet may be silent
    /// for a second, and one or two requests may be lost.
    private func setSupportDuration() {
        if Set(currentMembers.all.map(\.region)).count == 1 {
            liveness?.setSupportDuration(.milliseconds(500), askedEvery: .milliseconds(200))
        } else {
            liveness?.setSupportDuration(.seconds(2), askedEvery: .milliseconds(500))
        }
    }

    private func setLivenessPeers() {
        setSupportDuration()
        do {
            try liveness?.setPeers(partners, now: loop.now, &livenessDirectives)
        } catch {
            preconditionFailure("\(currentMembers.all.count) members are too many: \(error)")
        }
    }

    /// Closes the connections.
    public func stop() async {
        isStopped = true
        livenessTimer?.cancel()
        gossip?.stop()
        await connections?.stop()
    }

    /// Peers with a lasting connection: in a large cluster, the neighbours only.
    public var connectedPeers: [MemberID] {
        get async {
            let near = mesh.neighbours?.all
            return await connections?.connected.filter { near?.contains($0) ?? true } ?? []
        }
    }

    /// The keys of `groups`.
    var sortedGroups: [GroupID] {
        let order = groupOrder ?? groups.keys.sorted()
        groupOrder = order
        return order
    }

    /// Counts a rejected message to a group.
    nonisolated func noteRefusal() {
        onLoop { $0.refusedMessageCount += 1 }
    }

    /// The state store has run out of room, or has room again.
    public func set(hasStoreRoom: Bool) {
        self.hasStoreRoom = hasStoreRoom
        report()
    }

    /// Sets the observer of damage in stored states and its repair, called on the loop.
    public func observeStates(_ observer: @escaping @Sendable (StateNotice) -> Void) {
        stateObserver = observer
    }

    nonisolated func tell(_ notice: StateNotice) {
        onLoop { $0.stateObserver?(notice) }
    }

    package func add(_ group: any GroupShell) {
        groups[group.group] = group
    }

    /// Sets the handler of asks about a group.
    public func answer(for group: GroupID, by handler: any AskHandler) {
        handlers[group] = handler
    }

    /// Notes that committed data uses a feature, so the cluster has at least its version.
    func noteInUse(_ feature: ClusterFeature) {
        provenVersion = max(provenVersion, feature.version)
    }

    /// Whether the cluster is a restored one that must not speak to others yet.
    package var isClosed = false
    /// Whether this node and the partners that it hears are a majority of them.
    package internal(set) var hearsMajority = true
    var pace = PaceWatch()

    // MARK: Services for groups

    /// The current time, by a fresh look at the clock, and the support between nodes.
    package nonisolated func moment() -> Moment {
        onLoop { $0.currentMoment() }
    }

    private func currentMoment() -> Moment {
        let now = loop.now
        guard let lastSeen = liveness?.lastSeen else { return Moment(now: now) }
        if now < lastSeen {
            // The clock ran backwards: no support received before counts any more.
            liveness?.onTick(now: now, &livenessDirectives)
            loop.post { [self] in onLoop { $0.performLiveness() } }
        }
        return Moment(now: now, support: liveness!.table)
    }

    package nonisolated func send(_ message: Message) {
        onLoop { $0.gather(message) }
    }

    private func gather(_ message: Message) {
        activeGroups.insert(message.group)
        budget.observe(message, isOwn: true)
        outgoing[message.to, default: GroupBatch()].append(message)
        if outgoing[message.to]!.isFull { flush(message.to) }
        guard !isFlushAwaited else { return }
        isFlushAwaited = true
        // Groups may add messages to the same peers until then.
        loop.atEndOfTurn { [self] in
            loop.atEndOfTurn { [self] in onLoop { $0.flushAll() } }
        }
    }

    private func flushAll() {
        isFlushAwaited = false
        for member in outgoing.keys.sorted() { flush(member) }
    }

    private func flush(_ member: MemberID) {
        guard let batch = outgoing.removeValue(forKey: member), let connections,
            let frame = try? batch.frame()
        else { return }
        // A message that the connection rejects is lost: the instances repeat unanswered ones.
        use(member)
        if !connections.post(frame, to: member), connections.onLoop({ $0.isChanging(member) }) {
            mesh.unsent[member] = frame
        }
    }
}

// MARK: - Messages of peers

extension ClusterNode: PeerReceiver {
    package nonisolated func received(_ message: PeerMessage, from member: MemberID) {
        onLoop { $0.take(message, from: member) }
    }

    package nonisolated func connectionOpened(_ member: MemberID) {
        onLoop { node in
            node.expulsion.withdraw(member)
            node.watch.hear(member)
            node.use(member)
            node.report(to: member)
            for observer in node.gossipObservers { observer(member) }
            if let frame = node.mesh.unsent.removeValue(forKey: member) {
                _ = node.connections?.post(frame, to: member)
            }
            guard node.isNeighbour(member) else { return }
            node.reportSoon()
            for group in node.sortedGroups { node.groups[group]?.connectionOpened(member) }
        }
    }

    package nonisolated func connectionClosed(_ member: MemberID) {
        onLoop { node in
            for waiting in node.asks.takeAll(from: member) { waiting.resume(returning: .lost) }
            node.peerReports.forget(member)
            if node.isNeighbour(member) { node.reportSoon() }
            node.mesh.directory.disconnect(member)
            // Another node may have taken its place.
            if node.currentTopology.epoch > node.ownTopology.epoch, !node.isStopped {
                node.updatePeers()
            }
        }
    }

    private func take(_ message: PeerMessage, from member: MemberID) {
        watch.hear(member)
        switch message {
        case .groups(let bytes): takeGroups(bytes, from: member)
        case .liveness(let bytes): takeLiveness(bytes, from: member)
        case .gossip(let bytes):
            if gossip?.receive(bytes, from: member) ?? true { refusedMessageCount += 1 }
        case .ask(let ask): loop.spawn { await self.serve(ask, from: member) }
        case .answer(let id, let answer):
            asks.take(id, from: member)?.resume(returning: AskOutcome(answer))
        case .topology(let topology):
            adopt(topology, of: member)
        case .hello, .refusal:
            // These messages belong at the start of a connection, and nowhere else.
            refusedMessageCount += 1
        }
    }

    private func takeGroups(_ bytes: [UInt8], from member: MemberID) {
        do {
            try GroupBatch.forEach(in: bytes) { message in
                // The connection identifies the sender; other senders are rejected.
                guard message.from == member, let group = groups[message.group] else {
                    refusedMessageCount += 1
                    return
                }
                budget.observe(message, isOwn: false)
                group.receive(message)
            }
        } catch {
            refusedMessageCount += 1
        }
    }

    private func takeLiveness(_ bytes: [UInt8], from member: MemberID) {
        var reader = ByteReader(bytes)
        guard let message = try? LivenessMessage(from: &reader), message.from == member else {
            refusedMessageCount += 1
            return
        }
        if case .reply(_, let round, _, _) = message.body {
            let bulkAt = connection(to: member)?.onLoop { $0.bulkAt }
            pace.meter.answered(round: round, by: member, at: loop.now, bulkAt: bulkAt)
        }
        let reception = liveness?.onMessage(message, now: loop.now, &livenessDirectives)
        // Two nodes of a large cluster do not learn at one moment that they are partners.
        if case .refused(let reason)? = reception, reason != .unknownSender || !isLarge {
            refusedMessageCount += 1
        }
        performLiveness()
    }
}
