public import Environment
public import Primitives
import Raft
import StateStore
public import Topology

// The node's part in the meta group: its copy of the topology, requests to change it, and the steps
// that move groups led by this node to their intended members.
//
//   request ─┬─ leads, serves ──▶ decide ──▶ propose ──▶ applied ──▶ done
//            ├─ another leads ──▶ ask, once ─┬─ reply ─────────────▶ told
//            │                               └─ moved, lost ──▶ pause ──▶ again
//            └─ no leader ──────▶ pause ──▶ again, until the deadline
//
//   conduct, now and then   every group that is led here approaches its target (`ShardHost`); what
//                           has got there is reported; the leader of the meta group takes the next
//                           step of the placement
//
// One change at a time, so that each is decided on the newest topology.

/// Manages the topology on one node.
public actor TopologyKeeper: LoopActor, ShardObserver, AskHandler {
    private nonisolated let replica: Replica<TopologyMachine>
    public nonisolated var host: ShardHost { replica.host }
    nonisolated let node: ClusterNode
    public nonisolated let loop: any NodeLoop
    public nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    /// This node, as configured.
    private let profile: NodeProfile
    /// Whether the cluster's version rises automatically.
    private let raisesVersion: Bool
    private let machine: String
    let replaceAfter: Duration
    nonisolated let loads: LoadKeeper
    var isChanging = false
    private var changeWaiters: [Resumption<Void>] = []
    private var leaderGuess = LeaderGuess()
    /// Members that this node has admitted, until they have had the time to connect.
    private var newcomers: [MemberID: MonotonicInstant] = [:]
    /// The terms of groups led here in which this node has confirmed the newest topology.
    var confirmedTerms: [GroupID: Term] = [:]
    var confirming: Set<GroupID> = []
    var conductTimer: (any LoopTimer)?
    /// The next look is scheduled with the longer pause.
    var isResting = false
    var isStopped = false
    var isReporting = false
    /// A topology told by a peer is being checked with the group.
    var isChecking = false
    /// The start of nodes' presumed downtime, while this node leads the group.
    var downSince: [MemberID: MonotonicInstant] = [:]
    /// The same for nodes that no node has a connection to.
    var unheardSince: [MemberID: MonotonicInstant] = [:]
    /// Nil where nodes have no listeners, and so depart at once.
    var drains: DrainWatch?
    /// The last state that needed no change.
    var idleLook: Look?
    /// The last time at which every group led here was in its intended place, by which topology.
    var wholeLook: (epoch: UInt64, at: MonotonicInstant)?

    /// The input of the next placement step.
    struct Look: Hashable {
        let epoch: UInt64
        let reachable: Set<MemberID>
        let present: Set<MemberID>
        let lost: Set<MemberID>
        let overdue: Set<MemberID>
        let drained: Set<MemberID>?

        func nextStep(of topology: Topology) -> TopologyEvent? {
            topology.nextStep(
                reachable: reachable, present: present, lost: lost, overdue: overdue,
                drained: drained)
        }
    }

    private static let key = TopologyMachine.key(in: ClusterNode.metaGroup)
    /// The pause between two looks: a step of a change takes a round trip and a sync.
    static let conductInterval = Duration.milliseconds(250)
    /// The pause while every group is in its place.
    static let restInterval = Duration.seconds(1)
    /// The pause between two looks at settled groups: only these looks move them, so there is
    /// nothing to find. It counts for each thousand shards.
    static let wholeLookInterval = Duration.seconds(10)
    /// The pause between two attempts of a request; an election takes a second.
    private static let pause = Duration.milliseconds(50)
    /// The downtime after which another node gets the replicas that were intended for this one:
    /// longer than a restart.
    static let lostAfter = Duration.seconds(60)
    /// The timeout of a report; the next one repeats it.
    static let reportTimeout = Duration.seconds(5)

    public init(
        replica: Replica<TopologyMachine>, node: ClusterNode, plan: ClusterPlan, loop: any NodeLoop
    ) {
        self.replica = replica
        self.node = node
        (profile, machine) = (plan.own.profile, plan.machine)
        raisesVersion = plan.raisesVersion
        replaceAfter = plan.growth.replaceAfter
        loads = LoadKeeper(node, plan.growth)
        self.loop = loop
    }

    /// Restores the topology from disk, and joins the group.
    public func start() async {
        await host.load([Self.key])
        await node.set(keeper: self)
        shardApplied(host.group)
        await foresee()
        await node.answer(for: host.group, by: self)
        await host.start(observer: self)
        scheduleConduct(isResting: false)
        loop.spawn { await self.announce() }
    }

    /// - Parameter isDraining: asks a removed node, by its name, whether it still has requests.
    package func awaitDrains(_ isDraining: @escaping @Sendable (String) async -> Bool) {
        drains = DrainWatch(node, isDraining: isDraining)
    }

    public func stop() {
        isStopped = true
        wakeWaiters()
    }

    /// After a power loss the state may be older than the log. The nodes that have joined since may
    /// then be the only ones that could tell this one what was committed.
    private func foresee() async {
        var topology = await current()
        var committed = topology
        let configuration = await host.configuration
        for entry in await host.unappliedEntries where entry.kind == .command {
            // An entry that does not fit was decided on another state.
            guard let change = try? TopologyChange(encoded: entry.payload), topology.apply(change),
                case .joined(let record) = change.event
            else { continue }
            // The group takes a node in only after its admission is committed.
            if configuration.contains(record.id) { committed = topology }
        }
        await node.foresee(committed)
    }

    // MARK: Events of the group

    public nonisolated func shardBeganServing(_ group: GroupID, term: Term) {
        onLoop { keeper in
            // A new leader has not looked at its groups yet.
            keeper.wholeLook = nil
            keeper.unheardSince = [:]
            keeper.loop.spawn { await keeper.found() }
        }
    }

    public nonisolated func shardEndedServing(_ group: GroupID, term: Term) {}
    public nonisolated func shardLeaderChanged(_ group: GroupID, to leader: MemberID?) {
        onLoop { $0.leaderGuess.leaderChanged() }
    }

    /// The replica has advanced: adopts the present topology.
    public nonisolated func shardApplied(_ group: GroupID) {
        onLoop { keeper in
            let topology = keeper.replica.aggregate(Self.key)?.document
            if let topology {
                keeper.adopt(topology)
            } else {
                // A snapshot was installed: its topology is not in memory yet.
                keeper.loop.spawn { await keeper.adoptStored() }
            }
        }
    }

    func adoptStored() async {
        adopt(await current())
    }

    private func adopt(_ topology: Topology) {
        let isNew = topology.epoch > node.confirmedTopology.epoch
        node.onLoop { $0.confirm(topology) }
        // Only the long pause is shortened: frequent changes would postpone the next look for ever.
        if isNew, isResting { scheduleConduct(isResting: false) }
    }

    // MARK: Requests

    /// Requests a change, wherever it is decided. Returns by `deadline`.
    public func perform(
        _ command: TopologyCommand, deadline: MonotonicInstant
    ) async -> TopologyReply {
        var command = command
        let isVague = if case .split(_, at: nil, _) = command { true } else { false }
        if isVague || node.version < command.neededVersion {
            // This node's topology may be old, and a leader of an older release could not refuse.
            let reply = await perform(.read, deadline: deadline)
            guard case .done(let topology) = reply else { return reply }
            if case .failure(let refusal) = topology.decide(command) { return .refused(refusal) }
            // Without a slot, a retry could split the shard again.
            if case .split(let parent, at: nil, let rule) = command {
                command = .split(parent, at: topology.slots.range(of: parent)?.middle, rule: rule)
            }
        }
        while loop.now < deadline, !isStopped {
            if host.servingTerm != nil {
                if let reply = await decide(command, deadline: deadline) { return reply }
            } else if let reply = await ask(command, deadline: deadline) {
                return reply
            }
            await loop.sleep(for: Self.pause)
        }
        return .unavailable
    }

    private func ask(
        _ command: TopologyCommand, deadline: MonotonicInstant
    ) async -> TopologyReply? {
        guard let leader = leaderToAsk() else { return nil }
        let outcome = await node.ask(
            leader, of: host.group, command.readable(in: node.version).encoded,
            deadline: deadline)
        leaderGuess.learn(from: outcome, of: leader)
        guard case .answer(let bytes) = outcome, let reply = try? TopologyReply(encoded: bytes),
            reply != .unavailable
        else { return nil }
        return reply
    }

    /// Reports load to the leader, once.
    func send(_ report: LoadReport) async -> LoadAdvice? {
        guard host.servingTerm == nil else {
            return await loads.hear(report, from: node.seat.member)
        }
        guard let leader = leaderToAsk() else { return nil }
        let outcome = await node.ask(
            leader, of: host.group, report.encoded, deadline: loop.now + Self.reportTimeout)
        leaderGuess.learn(from: outcome, of: leader)
        guard case .answer(let bytes) = outcome else { return nil }
        return try? LoadAdvice(encoded: bytes)
    }

    /// Every node has a replica of this group. A learner may know no leader while nothing happens:
    /// it asks.
    private func leaderToAsk() -> MemberID? {
        leaderGuess.memberToAsk(
            known: host.leaderToTell, voters: node.voters(of: host.group), own: node.seat.member,
            awaitsElection: false)
    }

    public nonisolated func answer(
        _ payload: [UInt8], from asker: MemberID, deadline: MonotonicInstant
    ) async -> AskAnswer {
        await answerPeer(payload, from: asker, deadline: deadline)
    }

    private func answerPeer(
        _ payload: [UInt8], from asker: MemberID, deadline: MonotonicInstant
    ) async -> AskAnswer {
        if let report = try? LoadReport(encoded: payload) {
            guard host.servingTerm != nil else { return .moved(to: host.leaderToTell) }
            return .answer(await loads.hear(report, from: asker).encoded)
        }
        guard let command = try? TopologyCommand(encoded: payload), Self.isSound(command, asker)
        else { return .moved(to: nil) }
        guard let reply = await decide(command, deadline: deadline) else {
            return .moved(to: host.leaderToTell)
        }
        return .answer(reply.encoded)
    }

    /// A node may change only its own address.
    private static func isSound(_ command: TopologyCommand, _ asker: MemberID) -> Bool {
        switch command {
        case .move(let member, let profile):
            member == asker && SocketAddress(profile.address) != nil
        case .arrive(let member, _):
            member == asker
        case .join(let profile, _, _, _):
            SocketAddress(profile.address) != nil
        case .drain, .resume, .leave, .settle, .set, .raise, .revoke, .split, .finishSplit,
            .cancelSplit, .place, .release, .revokeEdge:
            true
        }
    }

    /// Handles the request of a node without a seat, under the name in its certificate.
    func admit(
        _ payload: [UInt8], of identity: NodeIdentity, deadline: MonotonicInstant
    ) async -> AskAnswer {
        guard let command = try? TopologyCommand(encoded: payload),
            case .join(let profile, _, _, _) = command, profile.name == identity.name,
            profile.region == identity.region, SocketAddress(profile.address) != nil
        else { return .moved(to: nil) }
        return .answer(await perform(command, deadline: deadline).encoded)
    }

    // MARK: Deciding

    /// Decides and commits a command; nil when this node does not lead.
    private func decide(
        _ command: TopologyCommand, deadline: MonotonicInstant
    ) async -> TopologyReply? {
        await change { topology in
            if let refusal = refusal(of: command, in: topology) {
                return .reply(.refused(refusal))
            }
            let decision = topology.decide(command, present: node.withRoom)
            if case .success(.change(.joined(let record))) = decision {
                newcomers = newcomers.filter { loop.now < $0.value }
                newcomers[record.id] = loop.now + Guest.answerTimeout
            }
            return switch decision {
            case .success(.done): .reply(.done(topology))
            case .success(.change(let event)): .propose(event)
            case .failure(let refusal): .reply(.refused(refusal))
            }
        }
    }

    /// Reasons to reject a command that depend on the state of the nodes, not on the topology.
    private func refusal(
        of command: TopologyCommand, in topology: Topology
    ) -> TopologyRefusal? {
        switch command {
        case .join(let profile, let token, _, _):
            // A new node of that name replaces the one that has it: not while that one runs. One
            // that was just admitted has not connected yet, and this may be the request of an
            // earlier process, which has waited for the same election.
            guard let old = topology.node(called: profile.name), old.token != token,
                node.isPresent(old.id) || newcomers[old.id].map({ loop.now < $0 }) == true
            else { return nil }
            return .nameIsInUse(address: old.profile.address)
        case .raise(let version):
            guard version > topology.version, topology.release == nil else { return nil }
            return node.obstacle(to: version, in: topology).map { .heldBack(by: $0) }
        case .move, .arrive, .drain, .resume, .leave, .settle, .set, .revoke, .split, .finishSplit,
            .cancelSplit, .place, .release, .revokeEdge:
            return nil
        }
    }

    enum Decided {
        case reply(TopologyReply)
        case propose(TopologyEvent)
    }

    /// Decides one change at a time, on the newest topology. Nil when this node does not lead, or
    /// the proposal may be lost.
    func change(_ decide: (Topology) -> Decided) async -> TopologyReply? {
        while isChanging {
            await loop.suspend { changeWaiters.append($0) }
        }
        guard !isStopped else { return nil }
        isChanging = true
        defer {
            isChanging = false
            wakeWaiters()
        }
        while let term = host.servingTerm {
            // A serving leader has applied everything that was committed before its term.
            guard await host.readBarrier() else { return nil }
            let topology = await current()
            switch decide(topology) {
            case .reply(let reply):
                return reply
            case .propose(let event):
                let change = TopologyChange(base: topology.epoch, event: event)
                switch await host.propose(change.encoded, expectedTerm: term) {
                case .applied: return .done(await current())
                case .stale:
                    // On the same topology it would be rejected again.
                    guard await current().epoch > topology.epoch else { return nil }
                case .refused, .lost: return nil
                }
            }
        }
        return nil
    }

    /// Commits an event, unless the topology has changed since it was decided.
    func propose(_ event: TopologyEvent, decidedAt epoch: UInt64) async {
        _ = await change { $0.epoch == epoch ? .propose(event) : .reply(.done($0)) }
    }

    /// The topology in this node's replica.
    public func current() async -> Topology {
        await replica.fetch(Self.key)?.document ?? Topology()
    }

    private func wakeWaiters() {
        let waiters = changeWaiters
        changeWaiters.removeAll()
        for waiter in waiters { waiter.resume() }
    }

    /// The first leader of the meta group records the cluster's founding.
    func found() async {
        let founding = node.seat.founding
        _ = await change { topology in
            topology.isFounded ? .reply(.done(topology)) : .propose(.founded(founding))
        }
        await raiseVersion()
    }

    /// Raises the cluster's version as far as all nodes support, one step after the other, unless
    /// operators do that by hand.
    func raiseVersion() async {
        let newest = node.supportedVersions.newest
        guard raisesVersion, !node.topology.holdsVersion else { return }
        // A restored node's rows may prove a version that its new topology has not reached.
        var version = node.confirmedTopology.version
        while host.servingTerm != nil, version < newest {
            let reply = await change { [node] topology in
                guard topology.isFounded, !topology.holdsVersion, topology.version < newest,
                    node.obstacle(to: topology.version.next, in: topology) == nil
                else { return .reply(.done(topology)) }
                return .propose(.raised(topology.version.next))
            }
            guard case .done(let topology)? = reply, topology.version > version else { return }
            version = topology.version
        }
    }

    /// Registers this node's data folder, address and machine, if the topology lacks them.
    private func announce() async {
        while !isStopped {
            if let record = node.topology[node.seat.member] {
                guard let change = change(beyond: record) else {
                    if machine.isEmpty || node.version.supports(.largeClusters) { return }
                    await loop.sleep(for: Self.restInterval)
                    continue
                }
                let reply = await perform(change, deadline: loop.now + Self.reportTimeout)
                // The replica will tell if another folder has taken its place.
                if case .refused = reply { return }
            }
            await loop.sleep(for: Self.conductInterval)
        }
    }

    private func change(beyond record: NodeRecord) -> TopologyCommand? {
        if record.token == 0 { return .arrive(record.id, token: node.seat.token) }
        var profile = profile
        if node.version.supports(.largeClusters) || !record.machine.isEmpty {
            profile.machine = machine
        }
        let hasAddress = SocketAddress(profile.address)?.port != 0
        return record.profile != profile && hasAddress ? .move(record.id, profile) : nil
    }
}

extension ClusterNode {
    func set(keeper: TopologyKeeper) {
        self.keeper = keeper
    }

    package nonisolated func guestAsked(
        _ ask: PeerAsk, by identity: NodeIdentity
    ) async -> AskAnswer {
        await answerGuest(ask, by: identity)
    }

    private func answerGuest(_ ask: PeerAsk, by identity: NodeIdentity) async -> AskAnswer {
        if ask.group == Self.vaultGroup, let vaultGuests {
            return await vaultGuests(ask.payload, identity)
        }
        // A new member would not know that the cluster is closed.
        guard ask.group == Self.metaGroup, let keeper, !isClosed else { return .moved(to: nil) }
        return await keeper.admit(ask.payload, of: identity, deadline: loop.now + ask.budget)
    }
}
