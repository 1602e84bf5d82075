import Gateway
import Payments
import Primitives
import StateStore

/// Whether erasure and retention would find every object that names a customer or a card.
struct MentionChecks {
    let gateway: GatewayWorld

    /// After `ReplicaChecks`, so one replica of each shard stands for all.
    func violations() throws -> [String] {
        try gateway.groups.flatMap { group -> [String] in
            guard let node = gateway.placements()[group]?.first else { return [] }
            let rows = try node.clearRows(of: group, in: node.openStore)
            guard let own = rows.first(where: { $0.key.kind == .shard }),
                case .shard(let facts) = try GatewayAggregate(row: own),
                facts.mentions == .complete, facts.tenure?.holding?.handover == nil
            else { return [] }
            let owners = Dictionary(rows.map { ($0.key, $0.owner) }) { $1 }
            return try rows.filter { Mentions.indexedKinds.contains($0.key.kind) }.compactMap {
                try isIndexed($0, among: owners)
                    ? nil : "P6 the index of mentions lacks \($0.key.kind.rawValue)/\($0.key.id)"
            }
        }
    }

    private func isIndexed(_ row: AggregateRow, among owners: [AggregateKey: String]) throws -> Bool
    {
        let (aggregate, group) = (try GatewayAggregate(row: row), row.key.group)
        if case .payment(let recorded) = aggregate, case let payment = recorded.payment,
            let customer = payment.terms.details.customer,
            owners[.customerPayment(payment.id, in: group)]
                != objectOwner(payment.merchant, isLive: payment.isLive, of: customer)
        {
            return false
        }
        return Mentions.rows(of: row.key, aggregate).allSatisfy { owners[$0.key(in: group)] != nil }
    }
}
