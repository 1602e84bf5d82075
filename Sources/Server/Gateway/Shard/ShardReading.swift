package import Cluster
package import Payments
import Primitives
package import Records
import StateStore

// Reads a shard's replica, on any node. The result is current after a read barrier of the host.

extension Replica where Machine == GatewayMachine {
    package func payment(_ id: PaymentID) async -> Payment? {
        guard case .payment(let recorded)? = await fetch(.payment(id, in: group)) else {
            return nil
        }
        return recorded.payment
    }

    package func method(_ id: PaymentMethodID) async -> PaymentMethod? {
        guard case .method(let method)? = await fetch(.method(id, in: group)) else {
            return nil
        }
        return method
    }

    package func record(_ claim: IdempotencyClaim) async -> IdempotencyRecord? {
        let key = AggregateKey.idempotency(claim, in: group)
        guard case .idempotency(let record, _)? = await fetch(key) else { return nil }
        return record
    }

    func allPayments() async -> [Payment] {
        await allAggregates(.payment).compactMap { aggregate in
            if case .payment(let recorded) = aggregate { recorded.payment } else { nil }
        }
    }

    func inFlightKeyCount() async -> Int {
        await recordsInFlight().count
    }

    func recordsInFlight() async -> [GatewayAggregate] {
        await openAggregates(.idempotency) + openAggregates(.mintedIdempotency)
    }

    /// Debits minus credits over all books: posted, and pending.
    func booksTotals() async -> [Int64] {
        var totals: [Int64] = [0, 0]
        for case .books(let balances, _) in await allAggregates(.books) {
            totals[0] += balances.total
            totals[1] += balances.pendingTotal
        }
        return totals
    }
}

extension Array {
    package func chunks(of size: Int) -> [[Element]] {
        stride(from: 0, to: count, by: size).map { Array(self[$0...].prefix(size)) }
    }
}
