import Billing
import Cluster
import Gateway
import Primitives
import Records

extension BillingDesk {
    /// The facts that retry failed invoices, for an entry that gives their customer a new default.
    func facts(retrying customer: Customer, beside facts: [ShardEvent]) async -> [ShardEvent] {
        guard let method = customer.details?.defaultMethod,
            await shard.replica.customer(customer.id)?.details?.defaultMethod != method
        else { return [] }
        var desk = self
        for case .recordChanged(let record, _) in facts { desk.given.append(record) }
        let taken = Set(desk.given.map(\.id))
        // An entry has one version of each record.
        guard let decision = try? await desk.decide(.defaultChanged(customer.id)),
            !decision.stored.contains(where: { taken.contains($0.id) })
        else { return [] }
        return await desk.facts(of: decision)
    }
}
