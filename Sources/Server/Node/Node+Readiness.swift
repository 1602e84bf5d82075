import Cluster
import Environment
import Gateway
public import Links
public import Primitives
import Topology
public import Vault

/// Reasons why payments at this node are not accepted, or why its peers must not be stopped yet.
public enum UnreadyReason: Hashable, Sendable {
    /// Shards without a leader that answers.
    case noLeader(shards: [GroupID])
    /// This node leads them, and is taking over their open work.
    case opening(shards: [GroupID])
    /// The disk of their leader is full.
    case noRoom(shards: [GroupID])
    /// Its replicas do not have everything yet: others must not be stopped before.
    case behind(groups: [GroupID])
    /// No payment can go to an acquirer.
    case noLink([LinkGap])
    case vaultUnavailable(VaultError)
    /// A new member has not compared its keyring with a peer's.
    case keysUnconfirmed
    /// The first key has no copy; with the last error of the keyring's destination.
    case awaitsKeyringCopy(failure: String?)
    /// The cluster was restored, and is not open yet.
    case closed
    case awaitsFounder(String)
    /// It was cut off a moment ago or loses packets, and the other nodes can do its work.
    case onProbation

    /// Whether an orderly transfer of a leadership causes it for a moment.
    var occursInTransfer: Bool {
        switch self {
        case .noLeader, .opening, .behind: true
        case .noLink(let gaps): gaps.contains { $0.reason == .noOwner || $0.reason == .opening }
        case .noRoom, .vaultUnavailable, .keysUnconfirmed, .awaitsKeyringCopy, .closed,
            .awaitsFounder, .onProbation:
            false
        }
    }
}

/// Separates a node's own faults from faults of the whole cluster.
package struct FaultScope: Sendable {
    /// Groups whose leader this node does not know.
    package var leaderless: Set<GroupID> = []
    /// Whether it reaches neither a majority of the nodes nor the leader of any shard.
    package var isCutOff = false
    /// Whether its jurisdiction has connected peers, and the vaults of all of them are unavailable.
    package var isVaultFaultShared = false

    package init() {}

    /// The reasons for which clients are better off at another node.
    package func own(among reasons: [UnreadyReason]) -> [UnreadyReason] {
        reasons.compactMap { reason in
            switch reason {
            case .keysUnconfirmed, .awaitsKeyringCopy, .awaitsFounder, .onProbation: return reason
            case .vaultUnavailable: return isVaultFaultShared ? nil : reason
            case .noLeader: return isCutOff ? reason : nil
            case .behind(let groups):
                // No replica catches up without a leader.
                let led = groups.filter { !leaderless.contains($0) }
                return led.isEmpty ? nil : .behind(groups: led)
            case .opening, .noRoom, .noLink, .closed: return nil
            }
        }
    }
}

extension Node {
    /// Empty while the node takes payments, and everything that was committed is in its replicas.
    public func unreadyReasons() async -> [UnreadyReason] {
        if let awaitedFounder { return [.awaitsFounder(awaitedFounder)] }
        if await vault.awaitsFirstCopy {
            return [.awaitsKeyringCopy(failure: await vault.copier.status.failure)]
        }
        var reasons: [UnreadyReason] = []
        if let failure = await vault.failure { reasons.append(.vaultUnavailable(failure)) }
        if cluster.isOnProbation { reasons.append(.onProbation) }
        if !cluster.maySeal { reasons.append(.keysUnconfirmed) }
        let gaps = await router.serviceGaps()
        func shards(_ gap: ServiceGap) -> [GroupID] {
            gaps.filter { $0.gap == gap }.map(\.group)
        }
        let noLeader = shards(.noLeader)
        if !noLeader.isEmpty { reasons.append(.noLeader(shards: noLeader)) }
        let opening = shards(.opening)
        if !opening.isEmpty { reasons.append(.opening(shards: opening)) }
        let noRoom = shards(.noRoom)
        if !noRoom.isEmpty { reasons.append(.noRoom(shards: noRoom)) }
        var behind = await router.shardsBehind() + hosts.awaited
        for host in await otherHosts where await host.isBehind { behind.append(host.group) }
        if !behind.isEmpty { reasons.append(.behind(groups: behind)) }
        if await cluster.isClosed { return reasons + [.closed] }
        // The copy's own first reading may have come before its replica was open.
        if !webLinks.isEmpty { await credentials.readReplica() }
        let linkGaps = router.linkGaps()
        if !linkGaps.isEmpty { reasons.append(.noLink(linkGaps)) }
        return reasons
    }

    /// True while there is no such reason.
    public func isReady() async -> Bool { await unreadyReasons().isEmpty }

    /// The reasons as probes are told them. It waits for the end of a transfer of leadership, as
    /// requests do.
    public func lastingUnreadyReasons() async -> [UnreadyReason] {
        await outlastingTransfer { await unreadyReasons() }
    }

    /// The reasons that lie with this node. A balancer that acted on the others would drop all
    /// nodes at once, though they still answer reads and serve the other shards.
    public func ownFaults() async -> [UnreadyReason] {
        await outlastingTransfer { await presentOwnFaults() }
    }

    /// A transfer between continents takes three round trips. With the second that a silent leader
    /// costs, this stays below the two seconds of the chart's probes.
    private static let transferWaitMax: Duration = .milliseconds(750)

    private func outlastingTransfer(_ look: () async -> [UnreadyReason]) async -> [UnreadyReason] {
        let begun: MonotonicInstant = loop.now
        var reasons: [UnreadyReason] = await look()
        while !reasons.isEmpty, reasons.allSatisfy(\.occursInTransfer),
            loop.now - begun < Self.transferWaitMax
        {
            await pause(for: .milliseconds(25))
            reasons = await look()
        }
        return reasons
    }

    private func presentOwnFaults() async -> [UnreadyReason] {
        let reasons = await unreadyReasons()
        guard !reasons.isEmpty else { return [] }
        let status = await clusterStatus()
        let nodes = cluster.knownNodes
        let jurisdiction = nodes.first { $0.id == cluster.seat.member }?.jurisdiction
        let peers = nodes.filter {
            $0.jurisdiction == jurisdiction && status.connected.contains($0.id)
        }
        let routed = await router.routedGroups
        var scope = FaultScope()
        scope.leaderless = Set(status.groups.filter { $0.leader == nil }.map(\.group))
        scope.isCutOff =
            (cluster.isCutOff || (status.connected.count + 1) * 2 <= status.members.all.count)
            && reasons.contains(.noLeader(shards: routed))
        scope.isVaultFaultShared =
            !peers.isEmpty && peers.allSatisfy { status.unfit[$0.id] == .vaultIsUnavailable }
        return scope.own(among: reasons)
    }

    private var otherHosts: [ShardHost] {
        get async { await linkShards.shards.map(\.host) + [keeper.host] }
    }
}
