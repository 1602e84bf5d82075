import Environment
import Gossip
import Primitives

/// The shell of the node's gossip, which spreads the state and load of nodes.
///
/// It only gives hints: which member is offered leadership first, and what operators see. Raft
/// decides. SWIM probes any member, and so rests in a cluster without a full mesh, which has
/// `NodeDirectory` instead.
actor NodeGossip: LoopActor {
    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    private var members: ClusterMembers
    private let network: any Network
    private let connections: PeerConnections
    private var instance: GossipInstance
    private var directives: [GossipInstance.Directive] = []
    private var isPerforming = false
    private var timer: (any LoopTimer)?
    private var load: UInt8 = 0
    /// The partners' loads by their reports, while SWIM rests.
    private var reported: [(member: MemberID, load: Int)]?

    /// The timeout of a transport probe's connection: that of the ping beside it.
    private static let probeTimeout = Duration.seconds(1)

    init(
        members: ClusterMembers, loop: any NodeLoop, network: any Network,
        connections: PeerConnections,
        seed: UInt64
    ) {
        self.members = members
        self.loop = loop
        self.network = network
        self.connections = connections
        guard let own = members[members.own] else { preconditionFailure("no member of its own") }
        // Higher than in earlier boots, unless the clock was set back, which gossip detects.
        let version = UInt64(max(1, loop.wallTime.milliseconds))
        instance = GossipInstance(
            cluster: members.cluster, id: own.id,
            profile: Self.profile(of: own, version: version, load: 0), options: GossipOptions(),
            seed: seed, now: loop.now)
    }

    private static func profile(
        of member: ClusterMember, version: UInt64, load: UInt8
    ) -> Profile {
        // Peers are dialled by the topology's address, which may be longer than gossip carries.
        let address = "\(member.address)".prefix(Profile.addressByteCountMax)
        return Profile(
            version: version, name: member.name, address: String(address),
            metadata: metadata(of: member, load: load))
    }

    private static func metadata(of member: ClusterMember, load: UInt8) -> Metadata {
        // Long region names are cut for gossip; their first bytes tell them apart.
        let region = member.region.utf8.prefix(Metadata.textByteCountMax)
        return Metadata(region: String(decoding: region, as: UTF8.self), load: load)
    }

    /// Starts to gossip with the known members.
    nonisolated func start() {
        onLoop { $0.introduce($0.members.peers) }
    }

    /// Gossips with other members from now on. Removed ones are left to be found silent.
    nonisolated func update(_ members: ClusterMembers) {
        onLoop { gossip in
            let new = members.peers.filter { gossip.members[$0.id] == nil }
            gossip.members = members
            gossip.introduce(new)
        }
    }

    private func introduce(_ peers: [ClusterMember]) {
        let updates = peers.map { peer in
            Update(
                claim: Claim(subject: peer.id, incarnation: 0, standing: .alive),
                profile: Self.profile(of: peer, version: 0, load: 0))
        }
        instance.introduce(updates, now: loop.now, &directives)
        perform()
    }

    nonisolated func stop() {
        onLoop { gossip in
            gossip.instance.leave(now: gossip.loop.now, &gossip.directives)
            gossip.perform()
            gossip.timer?.cancel()
        }
    }

    /// Announces this node's load: the number of groups that it leads, up to 255.
    nonisolated func setLoad(_ load: Int) {
        onLoop { gossip in
            let load = UInt8(clamping: load)
            guard load != gossip.load, let own = gossip.members[gossip.members.own] else { return }
            gossip.load = load
            gossip.instance.onMetadata(
                Self.metadata(of: own, load: load), now: gossip.loop.now)
            gossip.arm()
        }
    }

    nonisolated var ownLoad: Int { onLoop { Int($0.load) } }

    /// Lets SWIM rest, and goes by these loads instead; nil resumes it.
    nonisolated func suspend(for loads: [(member: MemberID, load: Int)]?) {
        onLoop { gossip in
            gossip.reported = loads
            gossip.arm()
        }
    }

    /// Peers that are presumed up, with their load, sorted by load and id.
    nonisolated var peersByLoad: [(member: MemberID, load: Int)] {
        onLoop { gossip in
            let loads =
                gossip.reported
                ?? gossip.members.peers.compactMap { peer in
                    guard let known = gossip.instance.member(peer.id), known.isUp else {
                        return nil
                    }
                    return (peer.id, Int(known.profile.metadata.load))
                }
            return loads.sorted { ($0.1, $0.0) < ($1.1, $1.0) }
        }
    }

    /// Handles a peer's message. True when it was rejected.
    nonisolated func receive(_ bytes: [UInt8], from member: MemberID) -> Bool {
        onLoop { gossip in
            let reception = gossip.instance.onMessage(
                bytes, from: member, now: gossip.loop.now, &gossip.directives)
            gossip.perform()
            if case .refused = reception { return true }
            return false
        }
    }

    private func perform() {
        guard !isPerforming else { return }
        isPerforming = true
        defer { isPerforming = false }
        while !directives.isEmpty {
            let batch = directives
            directives.removeAll(keepingCapacity: true)
            for directive in batch { perform(directive) }
        }
        arm()
    }

    private func perform(_ directive: GossipInstance.Directive) {
        switch directive {
        case .send(let message, let destination):
            guard let member = destination.member else { return }
            _ = connections.post(.gossip(message.encoded), to: member)
        case .openTransportProbe(let probe, _):
            open(probe)
        case .event:
            break
        }
    }

    /// Checks whether the member's machine accepts connections, whatever the state of its own one.
    private func open(_ probe: GossipInstance.TransportProbe) {
        guard let peer = members[probe.member] else { return }
        network.connect(to: peer.address, timeout: Self.probeTimeout) { [self] result in
            guard case .success(let stream) = result else { return }
            stream.abort()
            onLoop { $0.instance.onTransportProbe(probe, isReachable: true) }
        }
    }

    private func arm() {
        timer?.cancel()
        timer = nil
        guard reported == nil, let deadline = instance.nextDeadline else { return }
        timer = loop.schedule(after: max(.zero, deadline - loop.now)) { [self] in
            onLoop { gossip in
                gossip.instance.onTick(now: gossip.loop.now, &gossip.directives)
                gossip.perform()
            }
        }
    }
}
