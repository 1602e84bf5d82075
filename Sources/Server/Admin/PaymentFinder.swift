import Cluster
import Gateway
import Node
import Payments
import Primitives
import Topology

/// Finds payments in this node's replicas.
actor PaymentFinder: NodePart {
    let node: Node

    init(_ node: Node) { self.node = node }

    /// A payment with its history.
    enum Finding: Sendable {
        case found(RecordedPayment)
        case missing
        /// This node has no replica of that shard, or cannot make it current.
        case unknown
    }

    func history(of id: PaymentID) async -> Finding {
        await router.history(of: id).map { $0.map { .found($0) } ?? .missing } ?? .unknown
    }

    /// Nil when this node's replicas cannot be made current.
    func ownCopies(of ids: [PaymentID]) async -> [Payment]? {
        guard await router.catchUp() else { return nil }
        var found: [Payment] = []
        for id in ids {
            let shard = router.shards.shard(of: id.stem.slot)
            guard shard.host.isReplica else { continue }
            if let payment = await shard.replica.payment(id) { found.append(payment) }
        }
        return found
    }

    /// The names of peers that together have this jurisdiction's shards without a replica here.
    ///
    /// - Parameter slot: limits it to one shard.
    func holders(ofShardsElsewhere slot: Slot?) -> [String] {
        guard cluster.version.supports(.splits) else { return [] }
        let (topology, up) = (
            cluster.topology, cluster.reachable.subtracting([cluster.seat.member])
        )
        var chosen: Set<MemberID> = []
        for group in slot.map({ [node.hosts.slots.group(of: $0)] }) ?? node.hosts.slots.groups
        where !node.hosts[Int(group.rawValue)].isReplica
            && topology.rule(of: group)?.jurisdiction == node.jurisdiction
        {
            let voters = cluster.voters(of: group)
            if chosen.isDisjoint(with: voters),
                let one = voters.first(where: up.contains) ?? voters.first
            {
                chosen.insert(one)
            }
        }
        return chosen.sorted().compactMap { topology[$0]?.name }
    }

    /// The most payments that a search returns.
    private static let foundCountMax = 20

    /// The payments that a request changed; nil when this node's replicas cannot be made current.
    func payments(changedBy request: String) async -> [PaymentID]? {
        guard await router.catchUp() else { return nil }
        return await router.payments(changedBy: request)
    }

    /// The newest payments that match; nil when this node's replicas cannot be made current.
    func findPayments(
        _ matches: @escaping @Sendable (Payment) -> Bool
    ) async -> [PaymentID]? {
        guard await router.catchUp() else { return nil }
        let portions = router.paymentPortions { payment in
            guard matches(payment) else { return [] }
            // The time first, so that lines sort by it.
            let time = String(payment.created.milliseconds)
            return Array("\(time) \(payment.id)".utf8)
        }
        var lines: [String] = []
        var rest = portions
        while let part = await rest.next() {
            lines += String(decoding: part, as: UTF8.self).split(separator: "\n").map(String.init)
            // The lists are kept short while they grow.
            if lines.count > 1000 { lines = lines.sorted().suffix(Self.foundCountMax) }
        }
        return lines.sorted().suffix(Self.foundCountMax).reversed().compactMap { line in
            line.split(separator: " ").last.flatMap { PaymentID(String($0)) }
        }
    }
}
