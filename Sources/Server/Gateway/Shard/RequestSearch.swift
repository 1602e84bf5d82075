package import Cluster
package import Payments
import Primitives
import Records
import StateStore

// The payments that a request changed: its id is on the lines of its events, and nowhere else by
// itself, as one more index would cost each payment a row.

extension GatewayRouter {
    /// Out of this node's replicas, as far back as events are kept. A request has one merchant, so
    /// that the search ends with the first page that has some.
    package func payments(changedBy request: String) async -> [PaymentID] {
        for shard in shards where shard.host.isReplica {
            for owner in await shard.replica.feedOwners() {
                let found = await shard.replica.payments(changedBy: request, of: owner)
                if !found.isEmpty { return found }
            }
        }
        return []
    }
}

extension Replica where Machine == GatewayMachine {
    /// By the feeds themselves: a merchant of the nodes' files has events before it has an account.
    package func feedOwners() async -> [MerchantMode] {
        var portions = keyedPortions(.feed) { keys, _ in keys.map(\.id) }
        var owners: [MerchantMode] = []
        while let ids = await portions.next() {
            owners += ids.compactMap { id in
                IdentifierStem(id.prefix { $0 != ":" }).map {
                    MerchantMode(merchant: MerchantID(stem: $0), isLive: id.hasSuffix(":live"))
                }
            }
        }
        return owners
    }

    fileprivate func payments(
        changedBy request: String, of owner: MerchantMode
    ) async -> [PaymentID] {
        var next = await feed(owner).next
        while next > 1, let page = await page(with: next - 1, of: owner),
            let lines = try? page.lines()
        {
            var found: [PaymentID] = []
            for line in lines where line.requestID == request {
                guard case .payment(let id, _, _) = line.subject, !found.contains(id) else {
                    continue
                }
                found.append(id)
            }
            guard found.isEmpty else { return found }
            next = page.first
        }
        return []
    }
}
