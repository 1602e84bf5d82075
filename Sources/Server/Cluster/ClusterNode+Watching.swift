import Environment
package import Primitives
import Topology

// The shell of `PeerWatch`, `Probation` and `Slowness`: a look at all connections, four times a
// second.

extension ClusterNode {
    /// Whether the peer is connected, and not silent. Loop only.
    package nonisolated func hears(_ member: MemberID) -> Bool {
        onLoop { $0.isConnected(member) && !$0.watch.isSilent(member) }
    }

    /// Whether all partners have fallen silent. Loop only.
    package nonisolated var isCutOff: Bool { onLoop { $0.isSilenceTotal } }

    /// Whether this node was cut off a moment ago or loses packets, and others can do its work.
    /// Loop only.
    package nonisolated var isOnProbation: Bool {
        onLoop { $0.wasCutOff || $0.pace.network.isOn }
    }

    var wasCutOff: Bool { probation.isOn && version.supports(.healing) }

    /// Whether a node's disk or network is much slower than those of its peers. Loop only.
    nonisolated func isSlow(_ member: MemberID) -> Bool {
        onLoop { $0.reportedPace(of: member) == .slow }
    }

    /// Whether this node leaves its groups to its peers because of this part. Loop only.
    package nonisolated func isSlowed(by part: SlowPart) -> Bool { onLoop { $0.pace.isSlow(part) } }

    private func reportedPace(of member: MemberID) -> Pace? {
        member == seat.member ? pace.reported : peerReports.activity(of: member, at: loop.now)?.pace
    }

    func isConnected(_ member: MemberID) -> Bool {
        connections?.onLoop { $0.isConnected(member) } ?? false
    }

    func connection(to member: MemberID) -> PeerConnection? {
        connections?.onLoop { $0.connection(to: member) }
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
            // A large frame may take seconds to arrive.
            if connection(to: peer)?.onLoop({ $0.takeProgress() }) == true { watch.hear(peer) }
            let isExpected = asks.count(askedOf: peer) > 0 || partners.contains(peer)
            switch watch.look(at: peer, isExpected: isExpected, now: now) {
            case .probe?: report(to: peer)
            case .fellSilent?:
                for waiting in asks.takeRepeatable(from: peer) { waiting.resume(returning: .lost) }
            case nil: break
            }
        }
        judgeItself(at: now)
        judgePace(at: now)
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
        if wasCutOff { balance() }
    }

    private func judgePace(at now: MonotonicInstant) {
        guard version.supports(.reachability) else { return }
        pace.meter.look(at: now)
        let peers = substitutes
        let (disk, network) = (
            pace.meter.disk(at: now), pace.meter.network(to: peers, at: now, hears: hears)
        )
        var next = pace
        next.disk.look(disk, at: now) { majority(of: peers, at: now) }
        next.network.look(network, at: now) { majority(of: peers, at: now) }
        let isSlow = next.disk.isOn || next.network.isOn
        let hasChanged = isSlow != (pace.reported == .slow)
        next.reported = isSlow ? .slow : max(disk, network) == .good ? .quick : .ordinary
        for part in SlowPart.allCases where next.isSlow(part) != pace.isSlow(part) {
            tell(.paceChanged(part, isSlow: next.isSlow(part)))
        }
        pace = next
        let isSuspect = next.disk.isSuspect || next.network.isSuspect
        let isDue = next.actedAt.map { now < $0 || now - $0 >= Slowness.reportInterval } ?? true
        guard hasChanged || isDue && (isSlow || isSuspect) else { return }
        pace.actedAt = now
        if hasChanged || isSuspect { report() }
        if isSlow { balance() }
    }

    /// The partners that could take this node's requests, which stay in their jurisdiction. A
    /// standby node has none, so that a slow canary shows in its figures.
    var substitutes: [MemberID] {
        guard !ownTopology.isStandby(seat.member) else { return [] }
        let own = jurisdiction(of: seat.member)
        return partners.filter {
            !ownTopology.isDead($0) && !ownTopology.isStandby($0) && jurisdiction(of: $0) == own
        }
    }

    private func majority(of peers: [MemberID], at now: MonotonicInstant) -> Slowness.Majority {
        let needed = (peers.count + 1) / 2 + 1
        let able = peers.filter { isPresent($0) && isForLeading($0) && !isSlow($0) }
        guard able.count >= needed else { return .absent }
        let quick = able.filter { reportedPace(of: $0) == .quick }
        // One recent report is enough: the others may wait behind lost packets.
        let isRecent = quick.compactMap(peerReports.heardAt).contains {
            now - $0 < Slowness.reportInterval
        }
        return quick.count >= needed && isRecent ? .quick : .able
    }
}
