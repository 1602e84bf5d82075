package import Cluster
package import Environment
package import Gateway
package import Primitives
import Topology

/// Holds work from before a node's start until it is known that no restored copy has taken over.
///
///     waiting ─┬─ a shard that is led here finds no mark in the archive ─┬─▶ open
///        ▲     ├─ a peer's gate is open: this node rejoins ──────────────┤     │
///        │     └─ an operator overrides it ──────────────────────────────┘     │
///        └────────── without a majority for as long as a copy needs to open ───┘
///
/// One shard stands for all: a copy marks every shard before it opens any. An ask has no content,
/// and its answer is one byte.
package actor StartGate: LoopActor, AskHandler {
    package nonisolated let loop: any NodeLoop
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        loop.asUnownedSerialExecutor()
    }

    private enum State {
        case waiting(since: MonotonicInstant, obstacle: String?, isLogged: Bool)
        case open
    }

    private let node: ClusterNode
    /// The archive's; nil without one. Such a node never waits.
    private let interval: Duration?
    private let onNotice: @Sendable (GatewayNotice) -> Void
    private var state = State.open
    private var isStopped = false
    private var firstLed: @Sendable () -> Replica<GatewayMachine>? = { nil }

    private static let askPause = Duration.milliseconds(250)
    private static let lookPause = Duration.seconds(2)
    /// An election and a round of the archive: a shorter wait is not worth a line.
    private static let quietTime = Duration.seconds(5)
    /// Longer than the elections behind a short break of the network.
    private static let absenceMin = Duration.seconds(10)

    package init(
        _ node: ClusterNode, interval: Duration?,
        onNotice: @escaping @Sendable (GatewayNotice) -> Void
    ) {
        (self.node, self.interval, self.onNotice, loop) = (node, interval, onNotice, node.loop)
    }

    /// - Parameter firstLed: the lowest shard that this node serves.
    package func start(firstLed: @escaping @Sendable () -> Replica<GatewayMachine>?) async {
        self.firstLed = firstLed
        if let interval {
            state = .waiting(since: loop.now, obstacle: nil, isLogged: false)
            loop.spawn { await watch(absenceMax: max(interval * 3, Self.absenceMin)) }
        }
        await node.answer(for: ClusterNode.startGroup, by: self)
    }

    package func stop() { isStopped = true }

    /// Loop only.
    nonisolated var isOpen: Bool { onLoop { if case .open = $0.state { true } else { false } } }

    /// The reason for the wait; nil while nothing waits. A closed copy has no work to hold.
    package var obstacle: String? {
        guard case .waiting(_, let obstacle, _) = state, !node.onLoop({ $0.isClosed }) else {
            return nil
        }
        return obstacle ?? "no shard's leader has read it so far"
    }

    /// False when nothing waited.
    package func override() -> Bool {
        guard obstacle != nil else { return false }
        open(because: "an operator has ordered it")
        return true
    }

    func open(because cause: String) {
        if case .waiting(_, _, isLogged: true) = state { onNotice(.oldWorkResumed(cause: cause)) }
        state = .open
    }

    func noteFailure(_ reason: String) {
        guard case .waiting(let since, _, let isLogged) = state else { return }
        if !isLogged { onNotice(.oldWorkWaits(reason: reason)) }
        state = .waiting(since: since, obstacle: reason, isLogged: true)
    }

    private func watch(absenceMax: Duration) async {
        var inTouchAt = loop.now
        while !isStopped {
            if node.onLoop({ $0.hearsMajority }) || firstLed() != nil { inTouchAt = loop.now }
            if loop.now - inTouchAt > absenceMax {
                // A survivor must not vouch for the nodes that return to it after a restore.
                if isOpen { state = .waiting(since: loop.now, obstacle: nil, isLogged: false) }
            } else if let obstacle, case .waiting(let since, _, _) = state {
                if loop.now - since > Self.quietTime { noteFailure(obstacle) }
                for peer in await node.connectedPeers { loop.spawn { await ask(peer) } }
            } else if !isOpen {
                state = .waiting(since: loop.now, obstacle: nil, isLogged: false)
            }
            await loop.sleep(for: isOpen ? Self.lookPause : Self.askPause)
        }
    }

    private func ask(_ peer: MemberID) async {
        let deadline = loop.now + Self.lookPause
        switch await node.ask(peer, of: ClusterNode.startGroup, [], deadline: deadline) {
        // A release without a gate does not know the group, and works in any case.
        case .answer([1]), .moved: open(because: "the cluster runs")
        case .answer, .overloaded, .lost, .unreachable: break
        }
    }

    package nonisolated func answer(
        _ payload: [UInt8], from asker: MemberID, deadline: MonotonicInstant
    ) async -> AskAnswer {
        .answer([await vouches(to: asker) ? 1 : 0])
    }

    /// A node without an archive knows only that there has never been one, as while backups are
    /// turned on node by node. Another jurisdiction has its own.
    private func vouches(to asker: MemberID) async -> Bool {
        guard interval == nil else { return isOpen }
        let topology = node.confirmedTopology
        guard let replica = firstLed(), replica.group.rawValue < replica.host.shardCount,
            topology[asker]?.jurisdiction == topology[node.seat.member]?.jurisdiction,
            !node.onLoop({ $0.isClosed }), await replica.host.readBarrier()
        else { return false }
        return await replica.catalog().history.isEmpty
    }
}
