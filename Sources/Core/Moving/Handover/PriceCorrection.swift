import Primitives
public import Records

/// Gives a subscription that renews here the plans that it had at Stripe under the same ids.
/// Release 0.4.0 took the catalog's. An item that the shop has put on that plan stays, and no
/// price that a payer has renewed at rises.
public struct PriceCorrection: Sendable {
    public let subscription: Subscription
    public let finding: Stay

    /// Nil if the amounts agree.
    ///
    /// - Parameters:
    ///   - prices: of its items at Stripe.
    ///   - chosen: the numbers of the items that the shop has added, or had on another plan.
    public init?(_ here: Subscription, prices: [Price], chosen: [Int] = []) {
        var (next, detail) = (here, String?.none)
        var kept: String?
        for (place, item) in here.items.enumerated() where !chosen.contains(item.number) {
            guard let own = prices.first(where: { $0.id == item.price.id }),
                let found = NewPrice(termsOf: item.price).difference(from: NewPrice(termsOf: own))
            else { continue }
            if Self.raises(item.price, to: own) {
                kept = kept ?? found.detail
                continue
            }
            (next.items[place].price, detail) = (own, detail ?? found.detail)
        }
        guard let detail = kept ?? detail, here.status.ended == nil else { return nil }
        let first = next.items[0].price.recurring
        func fits(_ item: SubscriptionItem) -> Bool {
            item.price.currency == here.currency && item.price.recurring?.count == first?.count
                && item.price.recurring?.interval == first?.interval
        }
        if next.items.allSatisfy(fits) {
            // Another interval begins behind the time that is billed.
            if !fits(here.items[0]) { next.anchor = here.period.end }
            let result = kept == nil ? "now applies" : "is not applied"
            let advice = next == here ? "change the item if needed" : "correct earlier invoices"
            finding = Stay(.otherPrice, "\(detail), which \(result); \(advice)")
        } else {
            // The shop has added an item of the wrong plan's interval.
            next = here
            next.collectionPause = here.collectionPause ?? .init(behavior: .keepAsDraft)
            finding = Stay(.otherPrice, "\(detail); correct its items, and unset pause_collection")
        }
        subscription = next
    }

    /// Whether the payer would be charged more at once, or more often.
    private static func raises(_ old: Price, to new: Price) -> Bool {
        func hours(_ price: Price) -> Int {
            guard let recurring = price.recurring else { return 0 }
            let unit =
                switch recurring.interval {
                case .day: 24
                case .week: 168
                case .month: 730
                case .year: 8760
                }
            return unit * Int(recurring.count)
        }
        return new.currency == old.currency
            && (new.unitAmount.parts > old.unitAmount.parts || hours(new) < hours(old))
    }
}
