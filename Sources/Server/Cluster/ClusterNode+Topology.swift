import Environment
public import Primitives
public import Topology

// How a node uses the topology: which peers it connects to and asks, and its first message to them.
//
//   own replica of the meta group ──▶ confirmed ──▶ where groups shall be, and who leads them
//                                         │
//   a peer that knows a newer one ──▶ heard, until the own replica has it ──▶ peers to connect to
//   the own log, when it starts ────▶ the same                                and to ask
//
// A peer should tell only committed topologies, but cannot prove it. Such a topology therefore only
// adds connections, and decides nothing: no connected peer is dropped for it. A read barrier of the
// meta group that starts afterwards returns everything committed by then; a topology that is still
// newer was never committed, and is dropped. Only the groups' own logs change their voters. A node
// believes that it was removed only from its own replica, or from enough peers (`Expulsion`).

/// The intended voters and learners of a group, sorted by id.
package struct GroupTarget: Hashable, Sendable {
    package let voters: [MemberID]
    package let learners: [MemberID]
}

/// Creates the groups of link shards when they appear in the topology. Loop only.
public protocol LinkShardHosting: AnyObject, Sendable {
    /// Called once for each link shard, in the order of their numbers; also on a node without a
    /// replica of it, as any group can move to any node.
    func host(_ shard: LinkShard, as group: GroupID)
}

extension ClusterNode {
    /// Adopts a topology from this node's own replica of the meta group.
    func confirm(_ topology: Topology) {
        guard topology.isFounded, topology.epoch > ownTopology.epoch else { return }
        // The founding never changes, and its checksum takes as long as encoding it.
        let isKnown = ownTopology.isFounded && topology.founding == ownTopology.founding
        guard isKnown || topology.founding?.checksum == foundingChecksum else {
            return leave(.otherFounding)
        }
        guard supportedVersions.contains(topology.version) else {
            return halt.halt(
                "\(seat.name): the cluster works in version \(topology.version), and this program "
                    + "supports \(supportedVersions); install the release that the other "
                    + "nodes run")
        }
        // Ignores topologies older than this node's admission.
        guard seat.member.rawValue < topology.nextMember else { return }
        let before = ownTopology
        ownTopology = topology
        foreignGroups = topology.groups(settledWithout: seat.member)
        if topology.epoch > currentTopology.epoch { currentTopology = topology }
        // A removed peer is told before its connection ends.
        for peer in currentMembers.peers where topology[peer.id] == nil {
            _ = connections?.post(.topology(topology), to: peer.id)
        }
        guard let record = topology[seat.member] else {
            return leave(.departed(successor: topology.departed(seat.member)?.successor))
        }
        guard record.token == 0 || record.token == seat.token else { return leave(.copiedFolder) }
        updatePeers()
        topologyObserver?(topology)
        hostLinkShards(of: topology)
        canaryMeter.adopt(topology)
        if topology.release != nil { balanceSoon() }
        // Most changes affect few groups, and a node may have a thousand.
        let mayPreferOthers =
            topology.nodes != before.nodes || topology.flags != before.flags
            || topology.release?.serving != before.release?.serving
        for group in sortedGroups {
            let isElsewhere = topology.placement(of: group) != before.placement(of: group)
            guard isElsewhere || mayPreferOthers else { continue }
            let preferred = preferredLeaders(of: group, by: topology)
            if preferred != preferredLeaders(of: group, by: before) {
                groups[group]?.prefer(preferred)
            }
            if isElsewhere { groups[group]?.wake() }
        }
    }

    /// Drops the topology that a peer told: it was never committed, as `confirmed` was read
    /// afterwards.
    func dropUnconfirmedTopology() {
        guard currentTopology.epoch > ownTopology.epoch, ownTopology.isFounded else { return }
        noteRefusal()
        currentTopology = ownTopology
        updatePeers()
    }

    /// Connects to the nodes of a committed topology that the own log has, and has not applied.
    func foresee(_ topology: Topology) {
        guard topology.epoch > currentTopology.epoch, topology[seat.member] != nil,
            topology.founding?.checksum == foundingChecksum
        else { return }
        currentTopology = topology
        updatePeers()
    }

    /// Connects to the nodes of a newer topology that a peer has told.
    func adopt(_ topology: Topology, of peer: MemberID) {
        guard topology.isFounded, topology.epoch > currentTopology.epoch,
            seat.member.rawValue < topology.nextMember
        else { return }
        guard topology.founding?.checksum == foundingChecksum else { return noteRefusal() }
        guard topology[seat.member] != nil else {
            let successor = topology.departed(seat.member)?.successor
            return hear(.departed(successor: successor), of: peer)
        }
        currentTopology = topology
        updatePeers()
        for group in sortedGroups { groups[group]?.wake() }
    }

    /// Connects to the nodes of this node's replica, and to those that peers have told of.
    func updatePeers() {
        let connected = connections?.onLoop { Set($0.connected) } ?? []
        let isFounded = ownTopology.isFounded || currentTopology.isFounded
        let nodes =
            isFounded
            ? ownTopology.nodesToConnect(told: currentTopology) {
                $0 == seat.member || connected.contains($0)
            } : seat.nodes
        let isSame = nodes.elementsEqual(memberRecords) {
            $0.id == $1.id && $0.profile == $1.profile
        }
        memberRecords = nodes
        guard !isSame else { return }
        update(ClusterMembers(cluster: seat.cluster, own: seat.member, nodes: nodes))
    }

    /// Creates the link shards that are in this node's own replica of the meta group: it says where
    /// their logs begin, and no peer's word replaces that.
    func hostLinkShards(of topology: Topology) {
        guard let linkShardHosting else { return }
        while hostedLinkCount < topology.linkShards.count {
            let number = hostedLinkCount
            hostedLinkCount += 1
            linkShardHosting.host(
                topology.linkShards[number], as: Topology.linkGroup(number))
        }
    }

    /// Sets what creates the groups of link shards, before the topology is known.
    public func set(linkShardHosting: any LinkShardHosting) {
        self.linkShardHosting = linkShardHosting
    }

    /// Sets the observer of each confirmed topology, called on the loop.
    package func observeTopology(_ observer: @escaping @Sendable (Topology) -> Void) {
        topologyObserver = observer
    }

    /// A peer says that this node was removed.
    private func hear(_ refusal: PeerRefusal, of peer: MemberID) {
        expulsion.note(refusal, of: peer)
        // Only nodes of the confirmed topology count, not those that peers told of.
        let nodes = ownTopology.isFounded ? ownTopology.nodes : seat.nodes
        let peers = nodes.map(\.id).filter { $0 != seat.member }
        let otherSet = ownTopology.otherSet(of: seat.member)
        let refusal = expulsion.judgement(peers: peers, otherSet: otherSet)
        if let refusal { leave(refusal) }
    }

    /// This node was removed.
    private func leave(_ refusal: PeerRefusal) {
        let remedy =
            switch refusal {
            case .departed:
                "to come back as a new member, start it with an empty data folder"
            case .copiedFolder:
                "its disk was lost, or this is a copy; start it with an empty data folder without "
                    + "the mark first-start, to come back as a new member"
            case .otherCluster, .otherFounding, .unknownMember:
                "make the files agree"
            case .otherKey:
                Seal.remedy
            }
        halt.haltForGood("\(seat.name), \(seat.member): \(refusal); \(remedy)")
    }

    /// A leader relied on entries that this node's disk lacks: the disk is an old copy, or has lost
    /// synced data, and its votes and promises too.
    nonisolated func endAsOlderDisk(_ group: GroupID) {
        onLoop { node in
            node.halt.haltForGood(
                "\(node.seat.name), \(node.seat.member): its disk is older than what it has "
                    + "acknowledged to the leader of \(group); to come back as a new member, start "
                    + "it with an empty data folder")
        }
    }

    /// The version that this node may write, as every node can read it: that of its own replica of
    /// the meta group, or one that is in use already. Loop only.
    public nonisolated var version: ClusterVersion {
        onLoop { max($0.ownTopology.version, $0.provenVersion) }
    }

    /// Asks the meta group whether `version` is the cluster's. After a power loss, the own replica
    /// may have the last rise only in its log.
    package func confirmsVersion() async -> Bool {
        guard let keeper, await keeper.host.readBarrier() else { return false }
        return await keeper.current().version <= version
    }

    /// Whether `version` is about to rise: the node has just joined, or has heard of a newer one.
    /// Loop only.
    public nonisolated var isVersionBehind: Bool {
        onLoop { node in
            node.currentTopology.isFounded
                ? node.currentTopology.version > node.version
                : !node.seat.founding.nodes.contains { $0.id == node.seat.member }
        }
    }

    /// The intended members of a group; nil before the cluster is founded.
    package nonisolated func target(of group: GroupID) -> GroupTarget? {
        target(of: group, by: confirmedTopology)
    }

    nonisolated func target(of group: GroupID, by topology: Topology) -> GroupTarget? {
        guard topology.isFounded else { return nil }
        if group == Self.metaGroup {
            let voters = topology.meta.replicas
            let others = topology.nodes.map(\.id).filter { !voters.contains($0) }
            return GroupTarget(voters: voters, learners: others)
        }
        return topology.placement(of: group).map {
            GroupTarget(voters: $0.replicas, learners: [])
        }
    }

    /// The preferred leaders of a group: its replicas in its home region. Empty without a home
    /// region, or replicas there.
    nonisolated func preferredLeaders(of group: GroupID) -> [MemberID] {
        preferredLeaders(of: group, by: confirmedTopology)
    }

    private nonisolated func preferredLeaders(
        of group: GroupID, by topology: Topology
    ) -> [MemberID] {
        guard topology.isOn(.leaderPreference), let home = topology.rule(of: group)?.home else {
            return []
        }
        return topology.placement(of: group)?.replicas.filter { member in
            topology[member].map { $0.region == home && $0.standing == .active } == true
                && !topology.isStandby(member)
        } ?? []
    }

    /// The voters of a group, by the topology: the nodes to ask for its leader.
    package nonisolated func voters(of group: GroupID) -> [MemberID] {
        if let target = target(of: group, by: topology) { return target.voters }
        if group == Self.metaGroup { return seat.founding.metaReplicas }
        guard let number = Int(exactly: group.rawValue),
            seat.founding.shards.indices.contains(number)
        else { return [] }
        return seat.founding.shards[number]
    }

    /// False when the topology has settled the group on other nodes.
    nonisolated func mayHoldReplica(of group: GroupID) -> Bool {
        onLoop { !$0.foreignGroups.contains(group) }
    }

    /// This node and the peers that are presumed up.
    package nonisolated var reachable: Set<MemberID> {
        onLoop { node in
            guard node.mesh.neighbours == nil else { return present }
            return Set(node.gossip?.peersByLoad.map(\.member) ?? []).union([node.seat.member])
        }
    }

    /// This node, and members that it or a peer has a connection to: they have written down who
    /// they are.
    nonisolated var present: Set<MemberID> {
        Set(topology.nodes.map(\.id).filter(isPresent))
    }

    /// Peers that this node has a connection to. Loop only.
    nonisolated var connected: Set<MemberID> {
        onLoop { Set($0.connections?.onLoop { $0.connected } ?? []) }
    }

    /// Whether this node may lead groups.
    nonisolated var isForLeading: Bool { isForLeading(seat.member) }

    /// Whether a node may be given the leadership of groups: not while it is drained, nor when it
    /// reports itself unfit.
    nonisolated func isForLeading(_ member: MemberID) -> Bool {
        (topology[member].map { $0.standing == .active } ?? true) && unfitness(of: member) == nil
    }

    // MARK: The beginning of a peer connection

    package nonisolated var hello: PeerHello {
        PeerHello(
            cluster: seat.cluster, member: seat.member, token: seat.token,
            foundingChecksum: foundingChecksum, topologyEpoch: topology.epoch,
            sealerFingerprint: sealer?.fingerprint ?? 0)
    }

    package nonisolated func refusal(of hello: PeerHello) -> PeerRefusal? {
        guard hello.cluster == seat.cluster else { return .otherCluster }
        let known = confirmedTopology
        if let departed = known.departed(hello.member) {
            return .departed(successor: departed.successor)
        }
        guard hello.foundingChecksum == foundingChecksum else { return .otherFounding }
        if let token = known[hello.member]?.token, token != 0, token != hello.token {
            return .copiedFolder
        }
        guard members[hello.member] != nil else { return .unknownMember }
        let own = jurisdiction(of: seat.member)
        guard
            own == nil || own != jurisdiction(of: hello.member)
                || hello.sealerFingerprint == sealer?.fingerprint ?? 0
        else { return .otherKey }
        return nil
    }

    nonisolated func jurisdiction(of member: MemberID) -> String? {
        let record = topology[member] ?? seat.nodes.first { $0.id == member }
        return record?.jurisdiction
    }

    package nonisolated func heard(_ hello: PeerHello) {
        let topology = topology
        guard topology.epoch > hello.topologyEpoch else { return }
        // The leader dials nodes on demand to send them the change: they need not get the whole.
        guard
            onLoop({ $0.isNeighbour(hello.member) || $0.groups[Self.metaGroup]?.isLedHere != true })
        else { return }
        onLoop { _ = $0.connections?.post(.topology(topology), to: hello.member) }
    }

    package nonisolated func wasRefused(_ refusal: PeerRefusal, by member: MemberID) {
        switch refusal {
        // The peer may know too little yet, and is asked again; a wrong cluster, or a wrong key,
        // stands in the log.
        case .otherCluster, .otherFounding, .otherKey, .unknownMember: break
        case .departed, .copiedFolder: onLoop { $0.hear(refusal, of: member) }
        }
    }
}
