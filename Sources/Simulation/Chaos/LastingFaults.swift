/// Decides whether faults that never heal leave a quorum and a way to a processor. Every fault
/// counts as the total loss of its node, connection or link.
public struct LastingFaults {
    private let faults: [Disturbance]
    private let cluster: ChaosCluster
    private let lostNodes: Set<Int>
    private let lostWays: Set<ChaosWay>

    /// - Parameter earlier: all faults so far. A node that has lost its data or its seat may need
    ///   the missing nodes to return.
    public init(_ faults: [Disturbance], after earlier: [Disturbance], in cluster: ChaosCluster) {
        (self.faults, self.cluster) = (faults, cluster)
        let losses = earlier.filter { $0.fault.destroysData || $0.fault == .remove }
        lostNodes = Set((faults + losses).flatMap(\.nodes))
        lostWays = Set(faults.flatMap(\.ways).flatMap { [$0, $0.back] })
    }

    public var allowPayments: Bool {
        // An issuer's decline is final, whatever other links there are.
        if has(.acquirerDeclining) { return false }
        if cluster.edgeCount == 1, has(.edgeKilled) || has(.edgeCutOff) { return false }
        return quorums.contains { nodes in
            soundLinks.contains { link in nodes.contains { reaches($0, ChaosMachine(link: link)) } }
        }
    }

    private var soundLinks: [Int] {
        cluster.links.indices.filter { place in
            let link = cluster.links[place]
            return link.takesTestCards && !(link.options.flag("archive_first") && has(.archiveDown))
                && !faults.contains { $0.fault.subject == .acquirer && $0.link == place }
        }
    }

    /// The sets of sound, fully connected nodes that are a majority of every possible group.
    private var quorums: [[Int]] {
        let count = cluster.places.count
        let replicaCount = min(cluster.founderCount ?? count, cluster.replicaCount ?? 5)
        let subsets = (0..<1 << count).map { bits in (0..<count).filter { bits >> $0 & 1 == 1 } }
        return subsets.filter { nodes in
            count - nodes.count <= (replicaCount - 1) / 2 && lostNodes.isDisjoint(with: nodes)
                && nodes.allSatisfy { one in nodes.allSatisfy { reaches(one, .node($0)) } }
        }
    }

    private func has(_ fault: ChaosFault) -> Bool { faults.contains { $0.fault == fault } }

    private func reaches(_ node: Int, _ other: ChaosMachine) -> Bool {
        !lostWays.contains(ChaosWay(from: .node(node), to: other))
    }
}
