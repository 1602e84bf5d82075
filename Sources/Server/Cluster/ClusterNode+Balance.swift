import Environment
import Journal
import Primitives
package import Topology

// Balances the leadership of merchants' shards. Each node compares itself with its peers, by
// gossip, and offers one group at a time to the one that leads the fewest; Raft decides whether it
// is taken. Groups with a home region are led there if possible, whatever the load.
// `Admin/LeaderForecast.swift` plays these rules ahead: change both. Moves by load
// are advised by the meta group's leader (`LoadKeeper`), and none of them is undone here. No such
// move goes to a node that has lacked a counterpart of the group (`ReachKeeper`), or to a slow one
// (`Slowness`).

extension ClusterNode {
    /// The pause between two looks: enough for an offer, its election, and the gossip about it.
    private static let balanceInterval = Duration.seconds(5)
    /// A peer gets a group only if it leads at least this many fewer; otherwise the group would
    /// return.
    private static let balanceSlack = 2
    /// The load that a node with a full disk reports, so that it is offered no leadership.
    private static let fullLoad = 255
    /// Groups that move to their home region at a time: the requests of each wait for an election.
    private static let sentHomeCountMax = 4

    func scheduleBalance() {
        loop.schedule(after: Self.balanceInterval) { [self] in
            onLoop { node in
                node.balance()
                node.scheduleBalance()
            }
        }
    }

    /// Hands the shards of a canary over, or back, without waiting for the next look.
    func balanceSoon() {
        loop.schedule(after: .zero) { [self] in onLoop { $0.balance() } }
    }

    /// This node's figures for the judge of a canary.
    package var canaryReport: CanaryReport {
        canaryMeter.report(
            ledCount: groups.count { isMerchants($0.key) && $0.value.servingTerm != nil })
    }

    func balance() {
        guard let gossip, !isStopped else { return }
        let led = sortedGroups.compactMap { groups[$0] }.filter(\.isLedHere)
        // Other groups cost little, and are led in their home region.
        let shards = led.filter { isMerchants($0.group) }
        let isFull = journal.refusal != nil || !hasStoreRoom
        let load = min(shards.count / loadUnit, Self.fullLoad - 1)
        gossip.setLoad(isFull ? Self.fullLoad : load)
        guard isForLeading, !isFull else { return giveAway(led) }
        let serving = peersByLoad.filter { !ownTopology.isStandby($0.member) }
        guard !ownTopology.isStandby(seat.member) else {
            for group in led where ownTopology.canaryLeader(of: group.group) != seat.member {
                group.move(to: serving.map(\.member), .soon)
            }
            return
        }
        reach.onLoop { $0.review(shards) }
        guard !isSlow(seat.member) else { return giveToQuicker(led) }
        if sendHome(led) { return }
        // The groups of a slow peer are here only for a while.
        let slack = Self.balanceSlack + (serving.contains { isSlow($0.member) } ? 1 : 0)
        for peer in serving where load >= peer.load + slack && !isSlow(peer.member) {
            for group in shards where group.canMove(to: peer.member) {
                guard mayOffer(group.group, to: peer.member) else { continue }
                let preferred = preferredLeaders(of: group.group)
                guard preferred.isEmpty || preferred.contains(peer.member) else { continue }
                if group.move(to: [peer.member], .inLull) { return }
            }
        }
    }

    private func isMerchants(_ group: GroupID) -> Bool {
        group.rawValue < UInt32(Topology.shardCountMax)
    }

    /// The shards that count as one in a node's load, so that twice the average fits its byte.
    private var loadUnit: Int {
        guard ownTopology.version.supports(.loadBalancing) else { return 1 }
        return 1 + 2 * ownTopology.shards.count / (ownTopology.nodes.count * Self.fullLoad)
    }

    private func mayOffer(_ group: GroupID, to peer: MemberID) -> Bool {
        // A new leader would begin the copy anew.
        guard !ownTopology.isSplitting(group) else { return false }
        return keeper?.loads.onLoop { [own = seat.member] in
            $0.advice.permits($0.rate(of: group), from: own, to: peer)
        } ?? true
    }

    /// Offers groups to their canary, or to nodes in their home region; true when one is moving.
    private func sendHome(_ led: [any GroupShell]) -> Bool {
        let peers = peersByLoad.map(\.member).filter { !isSlow($0) }
        var count = 0
        for group in led where count < Self.sentHomeCountMax {
            let canary = ownTopology.canaryLeader(of: group.group)
            let preferred = canary.map { [$0] } ?? preferredLeaders(of: group.group)
            guard !preferred.isEmpty, !preferred.contains(seat.member) else { continue }
            if group.move(to: peers.filter { preferred.contains($0) }, .whenIdle) { count += 1 }
        }
        return count > 0
    }

    /// A drained node leads only groups that no peer can lead.
    private func giveAway(_ led: [any GroupShell]) {
        let peers = peersForHandOver
        for group in led { group.move(to: peers, .soon) }
    }

    /// A slow leader is still better than one that cannot reach the group's counterparts.
    private func giveToQuicker(_ led: [any GroupShell]) {
        let fit = substitutes.filter { isConnected($0) && isForLeading($0) && !isSlow($0) }
        var loads = Dictionary(peersByLoad.map { ($0.member, $0.load) }) { first, _ in first }
        func rank(_ peer: MemberID) -> Int { hears(peer) ? loads[peer, default: 0] : .max }
        for group in led {
            let peers = fit.sorted { rank($0) < rank($1) }
            let able = reach.onLoop { reach in peers.filter { reach.admits($0, to: group.group) } }
            let home = preferredLeaders(of: group.group)
            let order = able.filter(home.contains) + able.filter { !home.contains($0) }
            guard let first = order.first, group.move(to: order, .soon) else { continue }
            if isMerchants(group.group) { loads[first, default: 0] += 1 }
        }
    }

    /// Peers that may lead, sorted by load.
    private var peersByLoad: [(member: MemberID, load: Int)] {
        gossip?.peersByLoad.filter { isForLeading($0.member) && $0.load < Self.fullLoad } ?? []
    }

    /// Peers to offer a group to, sorted by their presumed load; slow ones and then the standby
    /// set come last.
    nonisolated var peersForHandOver: [MemberID] {
        onLoop { node in
            guard node.gossip != nil else { return node.members.peers.map(\.id) }
            let (all, topology) = (node.peersByLoad.map(\.member), node.ownTopology)
            let peers = all.filter { !isSlow($0) } + all.filter(isSlow)
            return peers.filter { !topology.isStandby($0) } + peers.filter(topology.isStandby)
        }
    }
}
