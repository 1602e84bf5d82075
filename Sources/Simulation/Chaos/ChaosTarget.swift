import Primitives

/// The machines that a fault meets, as a scenario names them.
public enum ChaosTarget: Hashable, Sendable {
    /// From 1 on, in the order of the scenario.
    case node(Int)
    case anyNode
    case everyNode
    case region(String)
    case zone(String)
    /// Of the shard that the shop's payments are in.
    case leader
    case follower
    case followers
    /// Of the group that holds the topology.
    case topologyLeader
    /// The node that holds the connection to the acquirer.
    case linkOwner
    /// As many nodes as can be missing.
    case minority
    case majority
    /// A share of the nodes in per cent, rounded up.
    case share(Int)
    /// For connections: each node keeps a majority of neighbours, and no two keep the same.
    case ring
    /// For connections: two halves, and one node that reaches both.
    case bridge
    case acquirer
    /// All other nodes; only as the other side of a connection.
    case rest

    /// The words that `init` takes.
    public static let words = [
        "node N", "any node", "every node", "region NAME", "zone NAME", "leader", "follower",
        "followers", "topology leader", "link owner", "minority", "majority", "N% of nodes", "ring",
        "bridge", "acquirer", "rest",
    ]

    /// Reads one of `words`; nil for others.
    public init?(_ text: String) {
        let words = text.split(separator: " ").map(String.init)
        switch (words.first, words.count) {
        case ("node", 2):
            guard let number = Int(words[1]), number > 0 else { return nil }
            self = .node(number)
        case ("region", 2): self = .region(words[1])
        case ("zone", 2): self = .zone(words[1])
        case ("any", 2) where words[1] == "node": self = .anyNode
        case ("every", 2) where words[1] == "node": self = .everyNode
        case ("topology", 2) where words[1] == "leader": self = .topologyLeader
        case ("link", 2) where words[1] == "owner": self = .linkOwner
        case ("leader", 1): self = .leader
        case ("follower", 1): self = .follower
        case ("followers", 1): self = .followers
        case ("minority", 1): self = .minority
        case ("majority", 1): self = .majority
        case ("acquirer", 1): self = .acquirer
        case ("rest", 1): self = .rest
        case ("ring", 1): self = .ring
        case ("bridge", 1): self = .bridge
        case (_, 3) where words[1...] == ["of", "nodes"]:
            guard let percent = ChaosText.percent(words[0], in: 1...100) else { return nil }
            self = .share(percent)
        default: return nil
        }
    }
}

extension ChaosTarget {
    /// As a file spells it.
    var text: String {
        switch self {
        case .node(let number): "node \(number)"
        case .region(let name): "region \(name)"
        case .zone(let name): "zone \(name)"
        case .share(let percent): "\(percent)% of nodes"
        default: Self.words.first { ChaosTarget($0) == self } ?? ""
        }
    }
}

extension ChaosTarget: CustomStringConvertible {
    public var description: String {
        switch self {
        case .node(let number): "node \(number)"
        case .anyNode: "a node that chance picks"
        case .everyNode: "every node"
        case .region(let name): "the region \(name)"
        case .zone(let name): "the zone \(name)"
        case .leader: "the leader of the shop's shard"
        case .follower: "a follower of the shop's shard"
        case .followers: "the followers of the shop's shard"
        case .topologyLeader: "the leader of the topology"
        case .linkOwner: "the node that holds the acquirer's link"
        case .minority: "as many nodes as may be missing"
        case .majority: "a majority of the nodes"
        case .share(let percent): "\(percent) % of the nodes"
        case .ring: "nodes that are no neighbours in a ring"
        case .bridge: "two halves that one node bridges"
        case .acquirer: "the acquirer"
        case .rest: "all others"
        }
    }
}

extension ChaosTarget {
    /// The nodes, sorted; empty while there is none, as between two leaders.
    func nodes(in view: ClusterView, _ random: inout SeededRandom) -> [Int] {
        let all = Array(view.places.indices)
        func pick(_ count: Int, of nodes: [Int]) -> [Int] {
            Array(nodes.shuffled(using: &random).prefix(count)).sorted()
        }
        let followers = view.leader.map { leader in all.filter { $0 != leader } } ?? []
        switch self {
        case .node(let number): return all.contains(number - 1) ? [number - 1] : []
        case .anyNode: return pick(1, of: all)
        case .everyNode: return all
        case .region(let name): return all.filter { view.places[$0].region == name }
        case .zone(let name): return all.filter { view.places[$0].zone == name }
        case .leader: return view.leader.map { [$0] } ?? []
        case .follower: return pick(1, of: followers)
        case .followers: return followers
        case .topologyLeader: return view.topologyLeader.map { [$0] } ?? []
        case .linkOwner: return view.linkOwner.map { [$0] } ?? []
        case .minority: return pick((all.count - 1) / 2, of: all)
        case .majority: return pick(all.count / 2 + 1, of: all)
        case .share(let percent): return pick((all.count * percent + 99) / 100, of: all)
        case .acquirer, .rest, .ring, .bridge: return []
        }
    }

    /// Whether it names connections by itself, without another side.
    var isShape: Bool { self == .ring || self == .bridge }

    /// The connections that a shape breaks.
    func ways(among count: Int, _ random: inout SeededRandom) -> [ChaosWay] {
        let order = Array(0..<count).shuffled(using: &random)
        let middle = count / 2
        func isBroken(_ first: Int, _ second: Int) -> Bool {
            guard self == .ring else { return (first - middle) * (second - middle) < 0 }
            return min(abs(first - second), count - abs(first - second)) > (middle + 1) / 2
        }
        return order.indices.flatMap { first in
            order.indices.filter { isBroken(first, $0) }
                .map { ChaosWay(from: .node(order[first]), to: .node(order[$0])) }
        }
    }
}
