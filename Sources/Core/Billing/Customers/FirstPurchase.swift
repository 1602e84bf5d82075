public import Payments
import Primitives
public import Records

/// Lets only one purchase of a customer have a code for first purchases. Several may carry one, as
/// a payer starts again after a decline, so each attempt is checked as well as each redemption.
///
///     | a purchase with such a code                  | another one         |
///     |----------------------------------------------|---------------------|
///     | is untried, declined or challenged here      | may be tried        |
///     | waits for its payer at a processor           | ends it             |
///     | has an attempt in flight, or a form's hold   | is refused for now  |
///     | has begun, is paid, or is a one-off invoice  | is refused          |
public struct FirstPurchase {
    let work: BillingWork

    static let obstacle = "the associated customer has prior transactions"

    // MARK: For the shell, in the customer's lane

    /// Refuses an attempt on an invoice whose code another purchase has taken.
    public static func admit(_ invoice: Invoice, in context: BillingContext) throws(BillingStop) {
        let work = BillingWork(context, seed: context.entropy)
        try work.open(invoice.customer)
        try FirstPurchase(work: work).admit(invoice)
    }

    /// Keeps the code for a session whose form is being agreed to.
    public static func reserve(
        for session: SessionID, of customer: CustomerID, in context: BillingContext
    ) throws(BillingStop) -> BillingDecision {
        let work = BillingWork(context, seed: context.entropy)
        try work.open(customer)
        let first = FirstPurchase(work: work)
        if work.billing.firstPurchase == .session(session) { work.billing.firstPurchase = nil }
        guard try first.makeWay(for: .init()) else { throw .invalid(obstacle) }
        first.note(.session(session))
        return try work.decision()
    }

    // MARK: For the engine

    /// Prepares a redemption. False if the purchase is not the first.
    func makeWay(for holder: Discounts.Holder) throws(BillingStop) -> Bool {
        guard !work.billing.hasPaid, try !isTaken(from: holder, sharing: []) else { return false }
        try expireRivals(of: holder.subscription, sharing: [], where: \.waitsAtProcessor)
        return true
    }

    /// Frees a code that is used up, if an idle subscription of this customer has redeemed it. A
    /// page counts its redemption outside the engine, so it has to wait for the expiry.
    func free(_ id: PromotionCodeID, for holder: Discounts.Holder) throws(BillingStop) {
        guard !work.isPreview, let code: PromotionCode = try work.record(id.stem),
            code.isForFirstPurchase,
            try !code.following(work.row(.coupon(id: code.coupon.id))).isUsable(
                at: work.context.now)
        else { return }
        try expireRivals(of: holder.subscription, sharing: []) { first in
            (!first.isBeingAttempted || first.waitsAtProcessor)
                && first.discounts.contains { $0.promotionCode == id }
        }
        try giveBack()
    }

    /// Undoes the redemptions of the subscriptions that this decision has expired. Only commands
    /// and timers have the lanes for it; in a payment's step, another purchase takes the code.
    func giveBack() throws(BillingStop) {
        for first: Invoice in work.changedRecords() where first.voidedAt != nil && first.hasCode {
            guard work.stored[first.id.row].flatMap(Invoice.init)?.takesMoney == true,
                case .incompleteExpired? = try work.subscription(first.subscription)?.status,
                work.givenBack.insert(first.id).inserted
            else { continue }
            let ids = try redemptions(in: first.discounts)
            try Discounts(work: work).giveBack(
                first.discounts.filter { $0.subscription != nil && ids.contains($0.id) })
        }
    }

    /// The invoice of a subscription that has begun is a debt, and can always be paid.
    func admit(_ invoice: Invoice) throws(BillingStop) {
        guard invoice.reason == .creation,
            case .incomplete? = try work.subscription(invoice.subscription)?.status
        else { return }
        let own = try redemptions(in: invoice.discounts)
        guard !own.isEmpty,
            try isTaken(from: .init(subscription: invoice.subscription), sharing: own)
        else { return }
        throw .invalid(
            "This invoice cannot be paid, as its promotion code is for first purchases, and "
                + "another purchase of the customer is paid or in progress.")
    }

    /// Notes the invoice that this decision gives the code to.
    func followChanges() throws(BillingStop) {
        for invoice: Invoice in work.changedRecords()
        where [.creation, .manual].contains(invoice.reason) && invoice.hasCode {
            let old = work.stored[invoice.id.row].flatMap(Invoice.init)
            // The entry of a new default stores the customer itself.
            guard invoice.keepsCode || invoice.isRunning, old?.paidAt == nil,
                invoice.collection != .requested(.automatic),
                work.billing.firstPurchase != .invoice(invoice.id)
            else { continue }
            let own = try redemptions(in: invoice.discounts)
            guard !own.isEmpty else { continue }
            if let noted = try notedInvoice(), noted.keepsCode,
                try !redemptions(in: noted.discounts).isEmpty
            {
                return
            }
            note(.invoice(invoice.id))
            return try expireRivals(
                of: invoice.subscription, sharing: own, where: \.waitsAtProcessor)
        }
    }

    /// Ends the incomplete subscriptions that can no longer be paid, now that this one has begun.
    func expireRivals(of invoice: Invoice) throws(BillingStop) {
        let own = try redemptions(in: invoice.discounts)
        guard !own.isEmpty else { return }
        try expireRivals(of: invoice.subscription, sharing: own) { !$0.isBeingAttempted }
    }

    /// Those that do not fit the entry expire at their time, and `admit` refuses them until then.
    private func expireRivals(
        of id: SubscriptionID?, sharing own: [DiscountID], where isDue: (Invoice) -> Bool
    ) throws(BillingStop) {
        var room = BillingBounds.decisionByteCountMax / 4
        for one in try subscriptions(beside: id) {
            guard case .incomplete = one.status, var first = try work.invoice(one.latestInvoice),
                isDue(first), first.tentative == nil,
                try redemptions(in: first.discounts).contains(where: { !own.contains($0) })
            else { continue }
            room -= one.encoded.count + first.encoded.count
            guard room >= 0 else { return }
            if first.waitsAtProcessor {
                // This cancels its payment. Money that arrives anyway is credited to the payer.
                try Settling(work: work).void(&first)
                work.put(first)
            } else {
                try SubscriptionEnding(work: work).expire(one, at: work.now)
            }
        }
    }

    /// - Parameter own: a customer's discount is one redemption, which its purchases share.
    private func isTaken(
        from holder: Discounts.Holder, sharing own: [DiscountID]
    ) throws(BillingStop) -> Bool {
        // A page still offers the code, as its form ends a session that the payer has left.
        if case .session(let id)? = work.billing.firstPurchase, !work.isPreview {
            let need = BillingNeed.record(RecordID(.session, id.stem))
            try work.load([need])
            if case .checkout(.session(let one))?? = work.loaded(need), one.keepsCode {
                return true
            }
        }
        var discounts: [Discount] = []
        if let noted = try notedInvoice(), noted.keepsCode, noted.id != holder.invoice,
            noted.subscription == nil || noted.subscription != holder.subscription
        {
            discounts = noted.discounts
        }
        for one in try subscriptions(beside: holder.subscription) {
            let latest = try work.invoice(one.latestInvoice)
            if case .incomplete = one.status, latest?.keepsCode != true { continue }
            discounts += one.discounts + (latest?.discounts ?? [])
        }
        return try redemptions(in: discounts).contains { !own.contains($0) }
    }

    /// Loads their latest invoices too.
    private func subscriptions(beside id: SubscriptionID?) throws(BillingStop) -> [Subscription] {
        let all: [Subscription] = try work.all(work.billing.subscriptions.map(\.stem))
        try work.load(all.compactMap(\.latestInvoice).map { .record($0.row) })
        return all.filter { $0.id != id && $0.status.ended == nil }
    }

    /// The discounts that have come from codes for first purchases.
    private func redemptions(in discounts: [Discount]) throws(BillingStop) -> [DiscountID] {
        let codes: [PromotionCode] = try work.all(discounts.compactMap { $0.promotionCode?.stem })
        let ids = Set(codes.filter(\.isForFirstPurchase).map(\.id))
        return discounts.filter { $0.promotionCode.map(ids.contains) == true }.map(\.id)
    }

    private func notedInvoice() throws(BillingStop) -> Invoice? {
        guard case .invoice(let id)? = work.billing.firstPurchase else { return nil }
        return try work.invoice(id)
    }

    private func note(_ purchase: CustomerBilling.Purchase) {
        guard work.context.clusterVersion.supports(.renewalRecovery) else { return }
        work.billing.firstPurchase = purchase
    }
}

extension Invoice {
    public var hasCode: Bool { discounts.contains { $0.promotionCode != nil } }

    fileprivate var waitsAtProcessor: Bool { isRunning && waitsFor == .payer }

    fileprivate var keepsCode: Bool {
        switch status {
        case .void, .deleted: false
        case .paid: lines.contains { $0.billed.amount > 0 }
        case .draft, .open, .uncollectible:
            reason == .manual || isBeingAttempted && !waitsAtProcessor
        }
    }
}

extension CheckoutSession {
    /// Whether it has redeemed a promotion code for a subscription that may still begin.
    public var keepsCode: Bool {
        guard let order = terms.quoted, order.quote.promotionCode != nil else { return false }
        return isSubscribing || status == .open && order.agreement?.heldUntil != nil
    }
}
