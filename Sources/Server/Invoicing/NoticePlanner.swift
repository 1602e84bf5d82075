import Billing
import Cluster
import Gateway
import Payments
import Primitives
import Records
import StateStore

/// Gives the subscriptions from before version 26 of the cluster their timer for
/// `invoice.upcoming`. Their own next step would be the renewal. Loop only.
struct NoticePlanner {
    let shard: ShardGateway

    func run() async {
        var portions = shard.replica.portions(AggregateKind(.subscription)) { rows in
            let all = rows.compactMap { $0.record.flatMap(Subscription.init(record:)) }
            return (all.count, all.filter(\.lacksNotice))
        }
        while !shard.hasEnded, let (count, found) = await portions.next() {
            await shard.budget.spend(WorkBudget.steps(forRows: count), for: WorkParty("timers"))
            for one in found where !shard.hasEnded {
                guard
                    let mark = shard.work.beginUnlessHeld(
                        .timer(.subscription, one.id.stem, one.owner))
                else { continue }
                if one.id.stem.text.hasSuffix(Alias.mark) {
                    for service in shard.services.customerDependents {
                        await service.upgrade(one.customer, of: one.owner)
                    }
                }
                _ = await BillingDesk(shard, of: one.owner).commit(.plan(one.id), of: one.customer)
                mark.end()
                await shard.spend(1, for: one.owner)
            }
        }
    }
}
