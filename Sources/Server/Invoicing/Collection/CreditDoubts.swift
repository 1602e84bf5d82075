import Billing
import Clearing
import Cluster
import Environment
import Gateway
import Payments
import Primitives
import Records

/// Tells a customer's credit from before an unconfirmed restore from its later ones. Loop only.
struct CreditDoubts {
    let shard: ShardGateway

    /// One page. A transaction that is not read can only leave more credit for a later invoice.
    private static let transactionCountMax = 100
    /// The customer's lane waits meanwhile.
    private static let patience = Duration.seconds(5)

    func doubt(about id: CustomerID, of owner: MerchantMode) async -> CreditDoubt? {
        guard shard.window.newest(isLive: owner.isLive) != nil,
            let customer = await shard.replica.customer(id),
            let billing = customer.details?.billing, billing.testClock == nil
        else { return nil }
        let openings = await RenewalWaitService.notices(of: owner, in: shard)
            .filter { $0.confirmed == nil }.map(\.until)
        guard let last = openings.max(), customer.created < last else { return nil }
        var highest = billing.balance
        if highest < 0 {
            for one in await transactions(of: id, owner, since: last) {
                highest = max(highest, one.endingBalance - one.amount.minorUnits)
            }
        }
        return CreditDoubt(openings: openings, highestBalance: highest)
    }

    /// Whether a page shows a credit in doubt, as it does while a lost charge may be its own.
    func areTaken(by quote: SubscriptionQuote, of session: CheckoutSession) async -> Bool {
        guard quote.due < quote.total, let id = session.terms.customer,
            let doubt = await doubt(about: id, of: session.owner), doubt.amount > 0,
            let billing = await shard.replica.customer(id)?.details?.billing,
            let currency = session.terms.currency, billing.currency == currency
        else { return false }
        return quote.due < currency.payable(quote.total + billing.balance + doubt.amount)
    }

    private func transactions(of id: CustomerID, _ owner: MerchantMode, since: Timestamp) async
        -> [CustomerTransaction]
    {
        let list = BillingList(.customerTransaction, [BillingFilter(.customer, id.description)])
        let page = BillingPage(
            kind: list, limit: Self.transactionCountMax, createdFrom: since.seconds)
        let reply = await shard.place.directory.shard(of: owner.merchant.stem.slot).answer(
            .billing(.list(page)),
            by: MerchantAsker(merchant: owner.merchant, isLive: owner.isLive),
            deadline: shard.loop.now + Self.patience)
        guard case .objects(let records, _) = reply else { return [] }
        return records.compactMap(CustomerTransaction.init(record:)).filter { $0.created >= since }
    }
}
