import Billing
import Cluster
import Gateway
import Payments
import Primitives
import Records

extension BillingDesk {
    /// Takes a code for first purchases from the customer's earlier session, unless its payment is
    /// in flight. The caller holds no lane.
    func reclaim(_ code: PromotionCodeID?, of customer: CustomerID?, for own: SessionID?) async {
        guard let customer, await isForFirstPurchase(code),
            case .session(let id)? = await shard.replica.customer(customer)?.details?.billing
                .firstPurchase, id != own, await shard.replica.session(id)?.keepsCode == true
        else { return }
        let context = CommandContext(shard, of: owner)
        if let session = await shard.replica.session(id),
            await !shard.replica.progress(of: session).isIdle
        {
            _ = await context.commit(ExpireSession(id: id))
        }
        _ = await context.commit(SettleSession(id: id, isAfterFailure: true))
    }

    /// The facts that keep a quote's code for its session. In the customer's lane.
    func facts(reserving quote: SubscriptionQuote, for session: CheckoutSession)
        async throws(Refusal) -> [ShardEvent]
    {
        guard let customer = session.terms.customer, await isForFirstPurchase(quote.promotionCode)
        else { return [] }
        let found = await run { (context) throws(BillingStop) in
            try FirstPurchase.reserve(for: session.id, of: customer, in: context)
        }
        guard case .success(let decision) = found.result else { throw .checkout(.formOutdated) }
        return await facts(of: decision)
    }

    private func isForFirstPurchase(_ id: PromotionCodeID?) async -> Bool {
        guard let id else { return false }
        return await shard.replica.promotionCode(id, of: owner)?.isForFirstPurchase == true
    }
}
