import Billing
import Cluster
import Gateway
import Payments
import Primitives
import Records

/// Creates the session of a single payment with a coupon. Its forms redeem that as those of a
/// subscription do, and the entry that completes the session keeps the redemption.
struct SellAtDiscount: RecordCommand {
    let terms: CheckoutTerms
    let expires: Timestamp?
    let order: SubscriptionOrder
    let draft: OrderDraft

    /// Nothing is redeemed yet.
    func lanes(in context: CommandContext) -> [Lane] { [] }

    func decide(in context: CommandContext) async throws(Refusal) -> Change {
        try await context.requireCustomer(terms.customer)
        var terms = terms.with(try await context.replica.order(draft, of: context.owner).get())
        terms.quoted = order
        let found = await BillingDesk(context.shard, of: context.owner).run {
            [terms] (context) throws(BillingStop) in
            try CheckoutBilling.firstQuote(terms, in: context)
        }
        terms = terms.with(try found.result.mapError(Refusal.init).get())
        context.shard.host.noteInUse(.billing)
        return try await CreateSession(terms: terms, expires: expires, order: nil)
            .decide(in: context)
    }
}
