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
    /// False also where only the run can tell.
    func overlaps(_ other: ChaosStep) -> Bool {
        guard case .at(let begin) = start, case .at(let otherBegin) = other.start else {
            return false
        }
        return begin == otherBegin
            || begin < otherBegin + other.duration && otherBegin < begin + duration
    }

    /// Whether both cannot happen to one machine at the same time, and would.
    func excludes(_ other: ChaosStep, in cluster: ChaosCluster) -> Bool {
        let subject = fault.subject
        guard subject == other.fault.subject,
            cluster.place(ofLink: link) == cluster.place(ofLink: other.link),
            fault == other.fault || fault.endsProcess
                || other.fault.endsProcess,
            overlaps(other)
        else { return false }
        if subject == .acquirer {
            return min(duration, other.duration) > .zero && messages == other.messages
        }
        guard subject != .clients else { return true }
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
    /// Whether a number of the acquirer's messages can end it.
    var isCountable: Bool { subject == .acquirer && self != .acquirerKilled && !isMomentary }
}

extension ChaosStep {
    var meetsLink: Bool { target == .acquirer || from == .acquirer }

    /// Why it cannot happen in this scenario; nil where it can.
    func refusal(_ cluster: ChaosCluster, _ load: ChaosLoad) -> PlanRefusal? {
        let name = fault.rawValue
        let isOne =
            target.fixedNodes(in: cluster)?.count == 1
            || [.anyNode, .leader, .follower, .topologyLeader, .linkOwner].contains(target)
        let needsPeers = fault.destroysData || [.newAddresses, .remove, .transfer].contains(fault)
        let hasDevices = load.deviceCount > 0 || load.workloads.contains { $0.kind == .devices }
        let rules: [(isBroken: Bool, what: String, remedy: String)] = [
            (
                [.webhooksFailing, .webhooksHanging].contains(fault) && !load.hasWebhooks,
                "the shop takes no webhooks", "remove load.webhooks"
            ),
            (
                [.spike, .retryStorm].contains(fault) && load.paymentsInTenSeconds == 0,
                "no customers come", "raise load.rate"
            ),
            (
                fault == .lull && !load.workloads.contains { $0.kind == .contention },
                "only the clients of contention rest", "add contention to load.workloads"
            ),
            (
                fault.subject == .edges && cluster.edgeCount == 0, "the cluster has no edges",
                "write cluster.edges: 2"
            ),
            (
                fault.subject == .devices && !hasDevices, "the shop has no devices",
                "write load.devices: 2"
            ),
            (
                needsPeers && cluster.places.count < (fault == .transfer ? 2 : 3),
                "\(name) needs a node with peers", "name three nodes or more"
            ),
            (
                [.lostDisk, .remove, .transfer].contains(fault) && !isOne,
                "\(name) meets nodes one at a time", "name one node, such as follower"
            ),
            (
                fault == .upgrade && target != .everyNode, "all nodes begin with the first version",
                "write target: every node"
            ),
        ]
        if let rule = rules.first(where: \.isBroken) {
            return PlanRefusal(rule.what, remedy: rule.remedy)
        }
        guard meetsLink, let place = cluster.place(ofLink: link) else { return nil }
        return refusal(at: cluster.links[place].kind)
    }

    private func refusal(at kind: ChaosCluster.AcquirerKind) -> PlanRefusal? {
        let what: String
        switch kind {
        case .sepa: what = "the bank for debits takes files, and no calls"
        case .iso8583 where fault.needsProcessor: what = "an ISO 8583 host has no \(fault.rawValue)"
        case _ where kind != .iso8583 && fault == .acquirerTwice:
            what = "\(fault.rawValue) needs an ISO 8583 host"
        default: return nil
        }
        return PlanRefusal(what, remedy: "name another of cluster.acquirers as the step's link")
    }
}

extension ChaosScenario {
    /// Set where customers, devices or subscribers have no link for their cards.
    var customerRefusal: PlanRefusal? {
        guard load.paymentsInTenSeconds + load.deviceCount + load.subscriptionCount > 0,
            !cluster.links.contains(where: { $0.takesCardNumbers && !$0.isLive })
        else { return nil }
        return PlanRefusal(
            "the load needs one acquirer for cards, with card numbers in test mode",
            remedy: "add iso8583, stripe or adyen to cluster.acquirers")
    }

    var versionRefusal: PlanRefusal? {
        guard let version = cluster.options.number("version") else { return nil }
        guard has(.upgrade) else {
            return PlanRefusal("no step upgrades it", remedy: "add a step with fault: upgrade")
        }
        guard version < 25,
            cluster.hasProcessors || cluster.edgeCount + load.storedMegabytes > 0 || has(.restore)
        else { return nil }
        return PlanRefusal(
            "processors, edges, restores and stored data need version 25", remedy: "leave it out")
    }

    func refusal(of workload: WorkloadPlan) -> PlanRefusal? {
        guard workload.merchant <= load.merchantCount else {
            return PlanRefusal(
                "there is no merchant \(workload.merchant)", remedy: "raise load.merchants")
        }
        guard load.workloads.count(where: { $0.name == workload.name }) == 1 else {
            return PlanRefusal(
                "merchant \(workload.merchant) has \(workload.kind.rawValue) twice",
                remedy: "name another merchant, or raise the size of one")
        }
        return workload.kind.spec.refusal(workload, self)
    }

    /// Whether every part of the load has what it needs.
    var suitsLoad: Bool {
        customerRefusal == nil && load.workloads.allSatisfy { refusal(of: $0) == nil }
    }
}
