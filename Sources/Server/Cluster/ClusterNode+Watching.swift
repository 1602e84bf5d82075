import Environment
package import Primitives
import Topology

// The shell of `PeerWatch` and `Probation`: a look at all connections, four times a second.

extension ClusterNode {
    /// Whether the peer is connected, and not silent. Loop only.
    package nonisolated func hears(_ member: MemberID) -> Bool {
        onLoop { $0.isConnected(member) && !$0.watch.isSilent(member) }
    }

    /// Whether all partners have fallen silent. Loop only.
    package nonisolated var isCutOff: Bool { onLoop { $0.isSilenceTotal } }

    /// Whether this node was cut off a moment ago, and others can do its work. Loop only.
    package nonisolated var isOnProbation: Bool {
        onLoop { $0.probation.isOn } && version.supports(.healing)
    }

    func isConnected(_ member: MemberID) -> Bool {
        connections?.onLoop { $0.isConnected(member) } ?? false
    }

    func scheduleLook() {
        loop.schedule(after: PeerWatch.lookInterval) { [self] in
            onLoop { node in
                guard !node.isStopped else { return }
                node.look()
                node.scheduleLook()
            }
        }
    }

    private func look() {
        let now = loop.now
        let connected = connections?.onLoop { $0.connected } ?? []
        for peer in connected {
            let isExpected = asks.count(askedOf: peer) > 0 || partners.contains(peer)
            switch watch.look(at: peer, isExpected: isExpected, now: now) {
            case .probe?: report(to: peer)
            case .fellSilent?:
                for waiting in asks.takeRepeatable(from: peer) { waiting.resume(returning: .lost) }
            case nil: break
            }
        }
        judgeItself(at: now)
        tendMesh(connected)
        for observer in gossipObservers { observer(nil) }
    }

    private func judgeItself(at now: MonotonicInstant) {
        let heard = partners.filter(hears)
        // The silence of a single partner may be its own fault.
        isSilenceTotal = heard.isEmpty && partners.count(where: isConnected) > 1
        let majority = (partners.count { !ownTopology.isDead($0) } + 1) / 2 + 1
        hearsMajority = heard.count + 1 >= majority
        let hasNews = probation.look(hearsMajority: hearsMajority, at: now) {
            [peerReports] absence in
            heard.count { peerReports.wasSteady($0, throughout: absence) } >= majority
        }
        guard hasNews else { return }
        report()
        if isOnProbation { balance() }
    }
}
