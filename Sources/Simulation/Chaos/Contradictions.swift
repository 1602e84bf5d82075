// Steps that cannot be played, as far as the file alone shows it.

extension ChaosTarget {
    /// Why no machine of the cluster can be meant; nil where one can.
    func emptiness(in cluster: ChaosCluster) -> String? {
        switch self {
        case .node(let number) where number > cluster.places.count: "there is no node \(number)"
        case .region(let name) where !cluster.places.contains { $0.region == name }:
            "no node is in the region \(name)"
        case .zone(let name) where !cluster.places.contains { $0.zone == name }:
            "no node is in the zone \(name)"
        case .ring where cluster.places.count < 5: "a ring needs five nodes or more"
        case .follower, .followers, .minority, .bridge:
            cluster.places.count == 1 ? "a single node has no others" : nil
        default: nil
        }
    }

    /// The nodes that are meant whatever happens; nil where that depends on the moment.
    public func fixedNodes(in cluster: ChaosCluster) -> Set<Int>? {
        let all = cluster.places.indices
        return switch self {
        case .node(let number): [number - 1]
        case .everyNode, .share(100): Set(all)
        case .region(let name): Set(all.filter { cluster.places[$0].region == name })
        case .zone(let name): Set(all.filter { cluster.places[$0].zone == name })
        case .anyNode, .leader, .follower, .followers, .topologyLeader, .linkOwner, .minority,
            .majority, .acquirer, .rest, .share, .ring, .bridge:
            nil
        }
    }

    /// Whether both sides of a connection are the same node, or one has none, at any time.
    func leavesNothing(to other: ChaosTarget, in cluster: ChaosCluster) -> Bool {
        guard self != .acquirer, other != .acquirer else { return self == other }
        let own = cluster.places.count == 1 ? [0] : fixedNodes(in: cluster)
        guard let own else { return false }
        if other == .rest { return own.count == cluster.places.count }
        return own.count == 1 && other.fixedNodes(in: cluster) == own
    }
}

extension ChaosStep {
    /// Whether both cannot happen to one machine at the same time, and would.
    func excludes(_ other: ChaosStep, in cluster: ChaosCluster) -> Bool {
        let subject = fault.subject
        guard subject == other.fault.subject,
            // The acquirer has one fault at a time.
            subject == .acquirer || fault == other.fault || fault.endsProcess
                || other.fault.endsProcess,
            case .at(let begin) = start, case .at(let otherBegin) = other.start,
            begin < otherBegin + other.duration || begin == otherBegin,
            otherBegin < begin + duration || begin == otherBegin
        else { return false }
        guard subject != .clients, subject != .acquirer else { return true }
        guard let own = target.fixedNodes(in: cluster),
            let others = other.target.fixedNodes(in: cluster)
        else { return target == other.target && from == other.from }
        return !own.isDisjoint(with: others) && from == other.from
    }
}

extension ChaosCluster {
    var words: String {
        places.enumerated().map { number, place in
            "node \(number + 1) in \(place.region)" + (place.zone.isEmpty ? "" : "/\(place.zone)")
        }.joined(separator: ", ")
    }
}

extension ChaosFault {
    /// Why it cannot happen in this scenario; nil where it can.
    func contradiction(
        _ target: ChaosTarget, _ cluster: ChaosCluster, _ load: ChaosLoad
    ) -> (what: String, remedy: String)? {
        if [.webhooksFailing, .webhooksHanging].contains(self), !load.hasWebhooks {
            return ("the shop takes no webhooks", "remove load.webhooks")
        }
        if self == .restore, load.hasWebhooks {
            return ("a copy's events have other numbers", "write load.webhooks: false")
        }
        if self == .restore, cluster.places.count == 1 {
            return ("restore needs a cluster with an id", "name three nodes or more")
        }
        if self == .restore, load.deviceCount > 0, !cluster.acquirers.allSatisfy(\.takesCards) {
            return ("devices sell only by card, in dollars", "remove load.devices")
        }
        if subject == .edges, cluster.edgeCount == 0 {
            return ("the cluster has no edges", "write cluster.edges: 2")
        }
        if subject == .devices, load.deviceCount == 0 {
            return ("the shop has no devices", "write load.devices: 2")
        }
        if self == .newAddresses, cluster.edgeCount > 0 {
            return ("the edges' files have the old addresses", "remove cluster.edges")
        }
        if self == .upgrade, cluster.edgeCount > 0 || load.deviceCount > 0 {
            return (
                "the first version has no edges or devices", "remove cluster.edges and load.devices"
            )
        }
        if self == .upgrade || self == .restore, load.subscriptionCount > 0 {
            return ("subscriptions cannot join \(rawValue)", "remove load.subscriptions")
        }
        if needsProcessor, !cluster.hasProcessors {
            return ("an ISO 8583 host has no \(rawValue)", "write cluster.acquirers: [adyen]")
        }
        if [.acquirerTwice, .acquirerRefusing, .upgrade, .dayEnd].contains(self),
            cluster.hasProcessors
        {
            return ("\(rawValue) needs an ISO 8583 host", "remove cluster.acquirers")
        }
        if destroysData || self == .newAddresses, cluster.places.count == 1 {
            return ("\(rawValue) needs a node with peers", "name three nodes or more")
        }
        let isOne =
            target.fixedNodes(in: cluster)?.count == 1
            || [.anyNode, .leader, .follower, .topologyLeader, .linkOwner].contains(target)
        if self == .lostDisk, !isOne {
            return ("disks are replaced one at a time", "name one node, such as follower")
        }
        if self == .upgrade, target != .everyNode {
            return ("all nodes begin with the first version", "write target: every node")
        }
        return nil
    }
}
