import Cluster
import Environment
public import Gateway
public import Primitives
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
    /// The cluster was restored, and is not open yet.
    case closed
    case awaitsFounder(String)
}

extension Node {
    /// Empty while the node takes payments, and everything that was committed is in its replicas.
    public func unreadyReasons() async -> [UnreadyReason] {
        if let awaitedFounder { return [.awaitsFounder(awaitedFounder)] }
        var reasons: [UnreadyReason] = []
        if let failure = await vault.failure { reasons.append(.vaultUnavailable(failure)) }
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
        var behind: [GroupID] = []
        for host in await allHosts where await host.isBehind { behind.append(host.group) }
        if !behind.isEmpty { reasons.append(.behind(groups: behind)) }
        if await cluster.isClosed { return reasons + [.closed] }
        let linkGaps = router.linkGaps()
        if !linkGaps.isEmpty { reasons.append(.noLink(linkGaps)) }
        return reasons
    }

    /// True while there is no such reason.
    public func isReady() async -> Bool { await unreadyReasons().isEmpty }

    private var allHosts: [ShardHost] {
        get async { hosts + (await linkShards.shards.map(\.host)) + [keeper.host] }
    }
}
