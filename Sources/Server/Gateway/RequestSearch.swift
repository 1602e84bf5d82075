import Cluster
package import Payments
import Primitives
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
    /// Both modes of each account.
    fileprivate func feedOwners() async -> [MerchantMode] {
        var owners: [MerchantMode] = []
        var cursor: ListCursor?
        while true {
            let query = AggregateQuery(
                group: group, kind: .account, owner: accountOwner, cursor: cursor, limit: 100)
            let page = await list(query)
            for case .record(.account(let account)) in page {
                owners += [true, false].map { MerchantMode(merchant: account.id, isLive: $0) }
                cursor = .after(
                    ListPosition(created: account.created.milliseconds, id: account.id.stem.text))
            }
            guard page.count == query.limit else { return owners }
        }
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
