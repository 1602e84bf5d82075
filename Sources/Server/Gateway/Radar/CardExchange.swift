import Cluster
import Environment
import Primitives
package import Risk
import Telemetry
import Topology

/// The histories of cards that all shards of a node read and change. Loop only.
//
// Proof of `Sendable`: only actors of the node's loop use it.
package final class SharedCards: @unchecked Sendable {
    package var table: CardTable
    /// Called after a shard has changed the table, with the cards that it has erased.
    var onChange: @Sendable (_ erased: [UInt64]) -> Void = { _ in }

    package init(countMax: Int = CardTable.usualCountMax) { table = CardTable(countMax: countMax) }
}

// Spreads the histories of cards among the nodes of one jurisdiction.
//
//   ask      whether it begins the whole table; the next histories that the peer lacks
//   answer   empty; or 1 from a node that has restarted since, which then gets the whole table
//
// A node tells all others of its own changes. In a large cluster it tells four, which pass them on.
// An idle cluster sends nothing.

actor CardExchange: LoopActor, AskHandler {
    private struct Peer {
        var cursor = CardTable.Cursor()
        var isInFlight = false
        /// Set while the peer may be down or restarted: the time for an ask without histories.
        var probeAt: MonotonicInstant?
    }

    nonisolated let loop: any NodeLoop
    nonisolated var unownedExecutor: UnownedSerialExecutor { loop.asUnownedSerialExecutor() }

    nonisolated let cards: SharedCards
    private let node: ClusterNode
    private let shards: ShardDirectory
    private let historyCount: MetricRegistry.Gauge
    private let messages: MetricRegistry.Counter
    private var peers: [MemberID: Peer] = [:]
    /// The peers that have begun their whole table since this node started.
    private var senders: Set<MemberID> = []
    private var isDue = false

    private static let group = GroupID(.max - 200)
    private static let restarted: [UInt8] = [1]
    /// Gathers the changes of many payments into one message.
    private static let pause = Duration.milliseconds(50)
    /// A round trip to another region, and a reserve.
    private static let timeout = Duration.seconds(3)
    private static let backoff = Duration.seconds(1)
    /// Usually 100 kB and at most 750, which a peer merges within a few milliseconds.
    private static let historyCountMax = 1024
    /// In the ring of a large jurisdiction's running nodes.
    private static let distances = [1, 2, 8, 32]

    init(_ node: ClusterNode, shards: ShardDirectory, countMax: Int, metrics: MetricRegistry) {
        cards = SharedCards(countMax: countMax)
        historyCount = metrics.gauge(
            "sunny_card_histories", "Cards whose history the node has.")
        messages = metrics.counter(
            "sunny_card_history_messages_total", "Messages that send card histories to peers.",
            labels: "outcome")
        self.node = node
        self.shards = shards
        loop = node.loop
    }

    func start() async {
        historyCount.set(0)
        cards.onChange = { [weak self] erased in self?.onLoop { $0.changed(erased) } }
        await node.answer(for: Self.group, by: self)
        await node.observeGossipPeers { [self] opened in onLoop { $0.look(opened) } }
    }

    private func changed(_ erased: [UInt64]) {
        for shard in shards.prefix(erased.isEmpty ? 0 : .max) {
            shard.onLoop { $0.serving.server }?.screener.onLoop { $0.followErasure(of: erased) }
        }
        guard !isDue else { return }
        isDue = true
        loop.schedule(after: Self.pause) { [self] in
            onLoop { exchange in
                exchange.isDue = false
                exchange.look(nil)
            }
        }
    }

    private func look(_ opened: MemberID?) {
        if let opened {
            peers[opened]?.probeAt = loop.now
        } else if cards.table.changeCount > 0 {
            historyCount.set(Int64(cards.table.count))
            let targets = targets
            // One that returns may have restarted, without a connection to this node.
            for member in peers.keys where !targets.contains(member) {
                peers[member]?.probeAt = loop.now
            }
            for member in targets { send(to: member) }
        }
    }

    private func sharesJurisdiction(_ member: MemberID) -> Bool {
        let topology = node.topology
        guard let own = topology[node.seat.member]?.jurisdiction else { return false }
        return topology[member]?.jurisdiction == own
    }

    private var targets: [MemberID] {
        guard node.isLarge else { return node.members.peers.map(\.id).filter(sharesJurisdiction) }
        let running = node.onLoop { $0.runningPeers }.filter(sharesJurisdiction)
        let before = running.count { $0 < node.seat.member }
        return Self.distances.filter { $0 <= running.count }.map {
            running[(before + $0 - 1) % running.count]
        }
    }

    private func send(to member: MemberID) {
        var peer = peers[member] ?? Peer()
        guard !peer.isInFlight, peer.probeAt.map({ $0 <= loop.now }) ?? true else { return }
        defer { peers[member] = peer }
        var (news, next) = ([KeyedHistory](), peer.cursor)
        if peer.probeAt == nil {
            (news, next) = cards.table.news(after: peer.cursor, countMax: Self.historyCountMax)
            guard !news.isEmpty else { return peer.cursor = next }
        }
        (peer.isInFlight, peer.probeAt) = (true, nil)
        var writer = ByteWriter()
        writer.fields(peer.cursor.position == 0, news)
        let (payload, cursor) = (writer.takeBytes(), next)
        let isLast = (1..<Self.historyCountMax).contains(news.count)
        loop.spawn { await self.deliver(payload, to: member, then: cursor, isLast: isLast) }
    }

    private func deliver(
        _ payload: [UInt8], to member: MemberID, then cursor: CardTable.Cursor, isLast: Bool
    ) async {
        let outcome = await node.ask(
            member, of: Self.group, payload, deadline: loop.now + Self.timeout)
        peers[member]?.isInFlight = false
        guard case .answer(let answer) = outcome else {
            // A later look at the connections retries.
            peers[member]?.probeAt = loop.now + Self.backoff
            return messages.add(1, "failed")
        }
        messages.add(1, "answered")
        peers[member]?.cursor = answer == Self.restarted ? CardTable.Cursor() : cursor
        if isLast { changed([]) } else { send(to: member) }
    }

    nonisolated func answer(
        _ payload: [UInt8], from asker: MemberID, deadline: MonotonicInstant
    ) async -> AskAnswer {
        onLoop { $0.take(payload, from: asker) }
    }

    private func take(_ payload: [UInt8], from peer: MemberID) -> AskAnswer {
        var reader = ByteReader(payload)
        guard sharesJurisdiction(peer), let isFirst = try? reader.field(Bool.self),
            let copies = try? reader.field([KeyedHistory].self)
        else { return .moved(to: nil) }
        if isFirst { senders.insert(peer) }
        let (now, origin) = (node.time.timestamp, node.isLarge ? CardTable.Origin.neighbour : .peer)
        changed(copies.filter { cards.table.merge($0, from: origin, at: now) }.map(\.key))
        return .answer(senders.contains(peer) ? [] : Self.restarted)
    }
}
