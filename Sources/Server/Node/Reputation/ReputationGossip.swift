import Cluster
import Environment
import Firewall
import MerchantAPI
import Primitives

// Spreads scores, and the demand for limits.
//
//   ask      the scores that changed since the last answer of this peer; the newest demands
//   answer   empty
//
// A node passes on each score that changes its table, so scores go around a broken connection and
// through a large cluster. A new connection gets the whole table, so a restarted node catches up.
// An idle cluster sends nothing.

actor ReputationGossip: LoopActor, AskHandler {
    /// The state of one connection.
    private struct Peer {
        /// The table's last change before it.
        let connectedAt: UInt64
        var acknowledged: UInt64 = 0
        /// The number of the message with scores that is in flight.
        var inFlight: Int?
    }

    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    private let cluster: ClusterNode
    private let local: Reputation
    private var peers: [MemberID: Peer] = [:]
    /// Sent once: the next round replaces a lost one.
    private var unsent: [MemberID: Demand] = [:]
    private var isDue = false
    private(set) var messageCount = 0

    /// Gathers changes. The nine steps through the largest cluster wait for half a second in all.
    private static let pause = Duration.milliseconds(50)
    /// A round trip to another region, and a reserve.
    private static let timeout = Duration.seconds(3)
    /// About 50 kB, which a peer merges within a millisecond or two.
    private static let scoreCountMax = 2048

    init(_ cluster: ClusterNode, _ local: Reputation) {
        self.cluster = cluster
        self.local = local
        loop = cluster.loop
    }

    func start() async {
        local.onLoop { $0.onNews = { [weak self] in self?.onLoop { $0.spreadSoon() } } }
        await cluster.answer(for: ClusterNode.reputationGroup, by: self)
        await cluster.observeGossipPeers { [self] opened in onLoop { $0.look(opened) } }
    }

    private func look(_ opened: MemberID?) {
        if let opened { peers[opened] = nil }
        let changeCount = local.onLoop { $0.table.changeCount }
        guard changeCount > 0 else { return }
        if targets.contains(where: { peers[$0]?.acknowledged != changeCount }) { spreadSoon() }
    }

    private var targets: [MemberID] {
        cluster.version.supports(.firewall) ? cluster.gossipPeers : []
    }

    private func spreadSoon() {
        guard !isDue else { return }
        isDue = true
        loop.schedule(after: Self.pause) { [self] in onLoop { $0.spread() } }
    }

    private func spread() {
        isDue = false
        let (own, nodeCount) = (cluster.seat.member, cluster.members.all.count)
        let (now, time, targets) = (loop.now, cluster.time.timestamp, targets)
        unsent[own] = local.onLoop {
            $0.buckets.endRound(of: own, nodeCount: nodeCount, at: now, time: time)
        }
        let demands = unsent.values.sorted { $0.member < $1.member }
        unsent = [:]
        peers = peers.filter { targets.contains($0.key) }
        for member in targets { send(demands.filter { $0.member != member }, to: member, at: time) }
        if !local.onLoop({ $0.buckets.isIdle }) { spreadSoon() }
    }

    private func send(_ demands: [Demand], to member: MemberID, at time: Timestamp) {
        let table = local.onLoop { $0.table }
        var peer = peers[member] ?? Peer(connectedAt: table.changeCount)
        let (scores, upTo) =
            peer.inFlight != nil
            ? ([], peer.acknowledged)
            : table.news(
                for: member, after: peer.acknowledged, connectedAt: peer.connectedAt,
                countMax: Self.scoreCountMax, at: time)
        let number = messageCount
        if scores.isEmpty { peer.acknowledged = upTo } else { peer.inFlight = number }
        peers[member] = peer
        guard !scores.isEmpty || !demands.isEmpty else { return }
        messageCount += 1
        var writer = ByteWriter()
        writer.fields(scores, demands)
        let payload = writer.bytes
        loop.spawn { await self.deliver(payload, number: number, upTo: upTo, to: member) }
    }

    private func deliver(_ payload: [UInt8], number: Int, upTo: UInt64, to member: MemberID) async {
        let outcome = await cluster.gossip(
            payload, to: member, of: ClusterNode.reputationGroup, deadline: loop.now + Self.timeout)
        guard peers[member]?.inFlight == number else { return }
        peers[member]?.inFlight = nil
        // The next look at the peers retries.
        guard outcome == .answer([]) else { return }
        peers[member]?.acknowledged = upTo
        look(nil)
    }

    nonisolated func answer(
        _ payload: [UInt8], from asker: MemberID, deadline: MonotonicInstant
    ) async -> AskAnswer {
        var reader = ByteReader(payload)
        guard let scores = try? reader.field([AddressScore].self),
            let demands = try? reader.field([Demand].self)
        else { return .moved(to: nil) }
        onLoop { $0.take(scores, demands, from: asker) }
        return .answer([])
    }

    private func take(_ scores: [AddressScore], _ demands: [Demand], from peer: MemberID) {
        let (now, time) = (loop.now, cluster.time.timestamp)
        local.onLoop { $0.table.merge(scores, from: peer, at: time) }
        for demand in demands where demand.member != cluster.seat.member {
            let isNews = local.onLoop { $0.buckets.hear(demand, at: now) }
            // In a small cluster its node has told all others. An old one must not circle for ever.
            if isNews, cluster.isLarge,
                demand.round > time.milliseconds - Self.timeout.wholeMilliseconds
            {
                unsent[demand.member] = demand
            }
        }
        spreadSoon()
    }
}
