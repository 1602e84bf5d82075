import Gateway
import Links
package import Node
package import Primitives

/// Why a node is not ready, in words.
package enum ReadinessText {
    package static let noLink = "no acquirer link can be used"
    static let closed = "restored, and closed until sunny reconcile --adopt has run"
    package static let noVault = "vault unavailable"
    package static let waitsForSeat = "the node waits for its place in the cluster"

    package static func lines(_ reasons: [UnreadyReason]) -> [String] { reasons.map(line) }

    private static func line(_ reason: UnreadyReason) -> String {
        switch reason {
        case .noLeader(let shards):
            "no leader: \(list(shards)); is a majority of their nodes running?"
        case .opening(let shards): "taking over the leadership: \(list(shards))"
        case .noRoom(let shards): "disk full at the leader: \(list(shards))"
        case .behind(let groups): "still catching up: \(list(groups))"
        case .vaultUnavailable(let error): "\(noVault): \(error)"
        case .closed: closed
        case .onProbation:
            "was cut off from its peers, or loses packets: waiting for the network to stay up"
        case .awaitsFounder(let name):
            "waiting for \(name): the first start after a restore needs every node"
        case .keysUnconfirmed: "waiting for the keyring of a peer"
        case .awaitsKeyringCopy(let failure):
            "waiting for the first copy of the keyring"
                + (failure.map {
                    ": \($0); repair backup.keyring.destination, or run sunny backup keyring"
                } ?? "")
        case .noLink(let gaps):
            "\(noLink): \(gaps.map(text).joined(separator: ", "))"
        }
    }

    /// Such as `shards 0, 2`.
    package static func list(_ groups: [GroupID]) -> String {
        let names = groups.map(GroupName.short).joined(separator: ", ")
        return "shard\(groups.count == 1 ? "" : "s") \(names)"
    }

    private static func text(_ gap: LinkGap) -> String {
        guard let link = gap.link else { return "links of \(gap.region) have no owner" }
        let state =
            switch gap.reason {
            case .noOwner: "without an owner"
            case .opening: "signing on"
            case .down: "down"
            case .drained: "drained"
            }
        return "\(link) of \(gap.region) \(state)"
    }
}
