import Payments
import Primitives
import Records

// Every period that began before a subscription's end gets its invoice:
//
//     | end, or new anchor                 | the periods that billing is behind              |
//     |------------------------------------|-------------------------------------------------|
//     | the merchant cancels               | are billed first, by `MissedPeriods`            |
//     | a planned end, a trial's end       | are billed first, as the timer keeps the order  |
//     | a new anchor, interval or trial    | make `SubscriptionChange` refuse the request    |
//     | the last retry fails               | become late drafts                              |
//     | the customer is deleted or erased  | become late drafts                              |
//     | any end here during a move's hold  | become late drafts when the hold ends           |
//     | an end or a new period at Stripe   | were billed there                               |
//     | a paused or incomplete one         | do not exist                                    |

/// Makes the invoices that a subscription lacks after its cancellation. The end only marks it, and
/// its timer drafts one period in each entry, so no bound applies. The drafts wait for the
/// merchant: the payer has failed to pay, is gone, or may have canceled at Stripe long before.
struct LateDrafts {
    let work: BillingWork

    /// Sets `lacksInvoices` of a subscription that renewed until its cancellation.
    func mark(_ canceled: inout Subscription) throws(BillingStop) {
        canceled.isWaiting = true
        canceled.isWaiting = canceled.lacksInvoices
        guard canceled.isWaiting, canceled.isInTrial else { return }
        canceled.isWaiting = try Renewal(work: work).ending(of: canceled) == nil
    }

    /// By the clock of the mode, as a test clock follows only running subscriptions.
    func due(of subscription: Subscription) throws(BillingStop) -> Timestamp? {
        guard subscription.lacksInvoices, subscription.custody == .own else { return nil }
        return work.context.now.adding(hours: try awaitsChange(of: subscription) ? 1 : 0)
    }

    func draftNext(of found: Subscription) throws(BillingStop) {
        guard found.lacksInvoices, found.custody == .own, try !awaitsChange(of: found) else {
            return
        }
        if work.isCustomerGone, let last = try work.invoice(found.latestInvoice) {
            work.billing.taxExemption = last.taxExemption
            work.billing.discount = last.discounts.first {
                $0.subscription == nil && $0.invoice == nil && $0.coupon.duration != .once
            }
        }
        var subscription = found
        Renewal(work: work).expireTerms(of: &subscription, at: found.period.end)
        try Renewal(work: work).beginPeriod(of: subscription)
        subscription = try work.subscription(found.id) ?? subscription
        subscription.dropLaterCancellation()
        work.put(subscription)
        guard work.isCustomerGone else { return }
        // The customer's erasure may have passed its invoices already.
        for draft: Invoice in work.changedRecords() { work.put(draft.erased) }
        for item: InvoiceItem in work.changedRecords() { work.put(item.erased) }
    }

    /// Lets the drafts follow a change that was made before the cancellation, and paid after it.
    func follow(_ changed: Subscription, of canceled: Subscription) throws(BillingStop) {
        guard case .canceled = canceled.status, !work.isCustomerGone else { return }
        var next = changed
        (next.status, next.cancellationDetails) = (canceled.status, canceled.cancellationDetails)
        next.custody = canceled.custody
        try mark(&next)
        next.dropLaterCancellation()
        if canceled.lacksInvoices || next.lacksInvoices { work.put(next) }
    }

    /// Whether the terms of its periods depend on the payment of a tentative invoice.
    private func awaitsChange(of subscription: Subscription) throws(BillingStop) -> Bool {
        let invoices: [Invoice] = try work.all(work.billing.invoices.map(\.stem))
        return invoices.contains {
            $0.subscription == subscription.id && $0.tentative != nil && $0.status == .open
        }
    }
}

extension Subscription {
    /// Whether it is canceled, and `LateDrafts` has periods left. The times alone do not tell, as
    /// it may have been paused.
    var lacksInvoices: Bool {
        guard isWaiting, custody != .source, case .canceled(let time) = status else { return false }
        return period.end < min(time, cancellation?.at ?? time)
    }

    /// Forgets a planned end that its real end has overtaken, once that can shorten no draft.
    mutating func dropLaterCancellation() {
        guard let planned = cancellation, let ended = status.ended, planned.at > ended,
            planned.isAtPeriodEnd || !lacksInvoices
        else { return }
        cancellation = nil
    }
}
