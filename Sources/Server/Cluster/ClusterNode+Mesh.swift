import Environment
package import Primitives
import Raft
import Topology

// The connections of a large cluster.
//
//   to                       for                 lasts
//   -----------------------  ------------------  ---------------------------------
//   partners                 support, and logs   while they share a group
//   chords                   gossip              while the members stay
//   the next node that runs  gossip              while the nodes between are down
//   any other node           asks, the topology  until it has been unused for a while
//
// An unused connection is closed by consent, since an ask that crosses its end would be lost: one
// side asks for it and sends nothing more, and the other closes it unless it has a use for it.

/// A node's state for a cluster that is too large for a full mesh.
struct SparseMesh {
    /// Nil in a small cluster.
    var neighbours: Neighbours?
    var directory: NodeDirectory
    /// The change of the directory that `PeerReports` has.
    var toldChange: UInt64 = 0
    /// The epochs of the topologies that `placed` and `moving` are of.
    var epochs: [UInt64] = []
    /// Nodes that a topology places in a group with this one.
    var placed: Set<MemberID> = []
    /// Groups that may have other members than the intended ones.
    var moving: [GroupID] = []
    var usedAt: [MemberID: MonotonicInstant] = [:]
    /// The last Raft messages to peers that are being dialled.
    var unsent: [MemberID: [UInt8]] = [:]
    /// The successors that are dialled while none of them is connected.
    var searchCount = 1
    var lookCount = 0
    var reportedLoad = 0
    /// The clocks among which a majority has to agree.
    var clockCount = Topology.metaReplicaCount
}

extension ClusterNode {
    /// The address of gossip in a large cluster.
    static let newsGroup = GroupID(.max - 165)
    /// The address of asks to close an unused connection.
    static let partingGroup = GroupID(.max - 166)
    /// Opening a connection costs four round trips; keeping it, a report every five seconds.
    package static let unusedMax = Duration.seconds(30)
    /// A round trip to another region, and a reserve.
    private static let meshTimeout = Duration.seconds(3)
    /// Two seconds, in which a node that runs is connected.
    private static let searchLookCount = 8

    /// Whether nodes connect only to their neighbours, and on demand. Loop only.
    package nonisolated var isLarge: Bool { onLoop { $0.mesh.neighbours != nil } }

    /// Whether a majority of a group's voters runs, by gossip. Loop only.
    package nonisolated func hasRunningQuorum(of group: GroupID) -> Bool {
        let voters = voters(of: group)
        return voters.count(where: isPresent) * 2 > voters.count
    }

    /// Peers that this node can ask: connected ones, and those that run and are connected on
    /// demand. Sorted by id.
    package var runningPeers: [MemberID] {
        currentMembers.peers.map(\.id).filter { peer in
            isConnected(peer)
                || mesh.neighbours?.all.contains(peer) == false && peerReports.told[peer] != nil
        }
    }

    func isNeighbour(_ member: MemberID) -> Bool {
        (mesh.neighbours?.all.contains(member) ?? true) || mesh.directory.sources.contains(member)
    }

    // MARK: Neighbours

    /// The neighbours by the present members and topology; nil in a small cluster.
    func findNeighbours() -> Neighbours? {
        let count =
            currentTopology.isFounded
            ? max(ownTopology.nodes.count, currentTopology.nodes.count) : seat.nodes.count
        guard count > Neighbours.fullMeshCountMax else { return nil }
        if mesh.epochs != [ownTopology.epoch, currentTopology.epoch] { readPlacements() }
        var sharing = mesh.placed
        for group in mesh.moving {
            // A member that leaves supports its leader until it has left.
            let present = (groups[group] as? ShardHost)?.onLoop {
                $0.raft.configuration.voters + $0.raft.configuration.outgoing
            }
            let members = voters(of: group) + (present ?? [])
            if members.contains(seat.member) { sharing.formUnion(members) }
        }
        return Neighbours(of: seat.member, among: currentMembers.all.map(\.id), sharing: sharing)
    }

    private func readPlacements() {
        mesh.epochs = [ownTopology.epoch, currentTopology.epoch]
        (mesh.placed, mesh.moving) = ([], [])
        func add(_ replicas: [MemberID]) {
            if replicas.contains(seat.member) { mesh.placed.formUnion(replicas) }
        }
        guard currentTopology.isFounded else {
            for replicas in seat.founding.shards + [seat.founding.metaReplicas] { add(replicas) }
            return
        }
        let told = currentTopology.epoch > ownTopology.epoch ? [currentTopology] : []
        for topology in [ownTopology] + told {
            for group in topology.shardGroups + [Self.metaGroup] {
                let place = topology.placement(of: group) ?? topology.meta
                add(place.replicas)
                if !place.isSettled { mesh.moving.append(group) }
            }
        }
    }

    /// The work of each look at the connections.
    func tendMesh(_ connected: [MemberID]) {
        if mesh.epochs != [ownTopology.epoch, currentTopology.epoch] || !mesh.moving.isEmpty,
            findNeighbours() != mesh.neighbours
        {
            update(currentMembers)
        }
        guard let neighbours = mesh.neighbours else { return }
        mesh.lookCount += 1
        spreadNews(to: neighbours.chords + closeRing(neighbours.successors))
        let near = connected.filter(isNeighbour)
        mesh.clockCount = max(Topology.metaReplicaCount, near.count + 1)
        peerReports.clocks.forget(allBut: near)
        shareLoad(with: neighbours.partners)
        let now = loop.now
        for peer in connected where isUnused(peer, for: Self.unusedMax, at: now) {
            // Asks again in five seconds, and consents meanwhile.
            mesh.usedAt[peer] = now + (.seconds(5) - Self.unusedMax)
            loop.spawn { await self.part(from: peer) }
        }
    }

    private func shareLoad(with partners: [MemberID]) {
        guard let gossip else { return }
        let now = loop.now
        gossip.suspend(
            for: partners.compactMap { peer in
                peerReports.activity(of: peer, at: now).map { (peer, Int($0.load)) }
            })
        guard mesh.reportedLoad != gossip.ownLoad else { return }
        mesh.reportedLoad = gossip.ownLoad
        reportSoon()
    }

    // MARK: Gossip

    /// The connected peers that carry gossip, sorted by id. Loop only.
    package nonisolated var gossipPeers: [MemberID] {
        onLoop { node in
            let all = node.currentMembers.peers.map(\.id)
            return (isLarge ? node.mesh.directory.sources : all).filter(node.isConnected)
        }
    }

    /// Adds an observer that is called with each peer whose connection opens, and with nil at each
    /// look at the connections.
    package func observeGossipPeers(_ observer: @escaping @Sendable (MemberID?) -> Void) {
        gossipObservers.append(observer)
    }

    /// Asks over the present connection, without a relay, and without keeping it open.
    package func gossip(
        _ payload: [UInt8], to peer: MemberID, of group: GroupID, deadline: MonotonicInstant
    ) async -> AskOutcome {
        await askDirectly(peer, of: group, payload, deadline: deadline)
    }

    /// Keeps a connection to the next node that runs, and returns it: the nodes that are left stay
    /// in one ring, whichever fail. A removed node tries all, and hears of its removal.
    private func closeRing(_ successors: [MemberID]) -> [MemberID] {
        let place = successors.prefix(mesh.searchCount).firstIndex(where: isConnected)
        if let place { mesh.searchCount = place + 1 }
        if mesh.lookCount.isMultiple(of: Self.searchLookCount) {
            if place == nil { mesh.searchCount = min(successors.count, 2 * mesh.searchCount) }
            for peer in successors.prefix(mesh.searchCount) { use(peer) }
        }
        return place.map { [successors[$0]] } ?? []
    }

    private func spreadNews(to peers: [MemberID]) {
        mesh.directory.publish(
            NodeReport(
                versions: supportedVersions, wallTime: Timestamp(milliseconds: 0),
                unfitness: ownUnfitness, connected: mesh.directory.sources, settings: ownSettings))
        if mesh.toldChange != mesh.directory.changeCount {
            mesh.toldChange = mesh.directory.changeCount
            peerReports.told = mesh.directory.running
        }
        for peer in peers + mesh.directory.sources where isConnected(peer) {
            let records = mesh.directory.news(for: peer)
            if !records.isEmpty { loop.spawn { await self.send(records, to: peer) } }
        }
    }

    private func send(_ records: [NodeDirectory.Record], to peer: MemberID) async {
        var writer = ByteWriter()
        writer.fields(records)
        let outcome = await askDirectly(
            peer, of: Self.newsGroup, writer.bytes, deadline: loop.now + Self.meshTimeout)
        if outcome != .answer([]) { mesh.directory.resend(to: peer) }
    }

    func answer(news bytes: [UInt8], from peer: MemberID) -> AskAnswer {
        var reader = ByteReader(bytes)
        guard let records = try? reader.field([NodeDirectory.Record].self) else {
            noteRefusal()
            return .moved(to: nil)
        }
        if isConnected(peer) { mesh.directory.take(records, from: peer) }
        return .answer([])
    }

    // MARK: Connections on demand

    /// Opens a connection, or keeps it open.
    func use(_ member: MemberID) {
        guard mesh.neighbours != nil, currentMembers[member] != nil else { return }
        mesh.usedAt[member] = loop.now
        connections?.onLoop { $0.reach(member) }
    }

    /// The same, and waits while the connection is about to open or to close.
    func connect(to member: MemberID, deadline: MonotonicInstant) async {
        use(member)
        while connections?.onLoop({ $0.isChanging(member) }) == true, loop.now < deadline {
            await loop.sleep(for: .milliseconds(5))
            use(member)
        }
    }

    private func isUnused(_ peer: MemberID, for time: Duration, at now: MonotonicInstant) -> Bool {
        mesh.neighbours?.all.contains(peer) == false && asks.count(askedOf: peer) == 0
            && mesh.usedAt[peer].map { now - $0 >= time } ?? true
    }

    private func part(from peer: MemberID) async {
        guard asks.count(askedOf: peer) == 0 else { return }
        connections?.onLoop { _ = $0.parting.insert(peer) }
        let outcome = await askDirectly(
            peer, of: Self.partingGroup, [], deadline: loop.now + Self.meshTimeout)
        connections?.onLoop { connections in
            // Without an answer the peer may still close it at any time.
            if connections.parting.remove(peer) != nil, outcome == .lost { connections.part(peer) }
        }
    }

    func answerParting(from peer: MemberID) -> AskAnswer {
        if isUnused(peer, for: Self.unusedMax / 2, at: loop.now)
            || connections?.onLoop({ $0.parting.contains(peer) }) == true
        {
            connections?.onLoop { $0.part(peer) }
        }
        return .answer([])
    }
}
