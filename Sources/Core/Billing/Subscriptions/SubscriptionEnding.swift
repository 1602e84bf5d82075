import Payments
import Primitives
import Records

/// Ends a subscription, and the collection of its invoices.
struct SubscriptionEnding {
    let work: BillingWork

    /// The merchant's cancellation.
    /// - Returns: the final invoice.
    @discardableResult
    func cancel(_ stored: Subscription, _ request: SubscriptionEnd) throws(BillingStop)
        -> InvoiceID?
    {
        guard stored.status.ended == nil else { throw .noSuch("subscription", stored.id) }
        let found = try MissedPeriods(work: work).bill(stored, upTo: work.now)
        guard found.status.ended == nil else { return nil }
        // These would have been charged before the cancellation, had billing not been behind.
        func isOverdue(_ invoice: Invoice) -> Bool {
            guard invoice.precedesNextPeriod || invoice.awaitsSending else { return false }
            if case .finalizes(let time) = invoice.collection { return time <= work.now }
            // Its first attempt waits for a link, or for the records after a restore.
            if case .scheduled(let time) = invoice.collection, !invoice.isAttempted,
                max(time, invoice.period.end.adding(hours: 1)) <= work.now
            {
                return true
            }
            return found.period != stored.period
        }
        var subscription = found
        subscription.cancellation = found.cancellation.flatMap { $0.at < work.now ? $0 : nil }
        subscription.cancellationDetails.feedback =
            request.feedback ?? found.cancellationDetails.feedback
        subscription.cancellationDetails.comment =
            request.comment ?? found.cancellationDetails.comment
        subscription.cancellationDetails.reason = "cancellation_requested"
        if case .incomplete = subscription.status {
            // Nothing was paid, so nothing is credited.
            let isPending = try work.invoice(subscription.latestInvoice)?.isRunning == true
            try isPending ? end(subscription, at: work.now) : expire(subscription, at: work.now)
            return nil
        }
        guard !MissedPeriods.exist(in: found, at: work.now) else {
            // Its timer bills the periods that did not fit, and then ends it at this time.
            subscription.cancellation =
                subscription.cancellation
                ?? Subscription.Cancellation(
                    at: work.now, isAtPeriodEnd: false, requested: work.now)
            work.put(subscription)
            return nil
        }
        let pending = PendingItems(work: work)
        var amounts: [BilledAmount] = []
        if request.prorates {
            let unused = Period(start: max(work.now, found.period.start), end: found.period.end)
            amounts = try Proration(work: work).credit(
                billedItems(of: found, over: unused, sparing: isOverdue), of: &subscription,
                over: unused,
                as: request.creditsOnlyBilled ? .flexible : nil)
        } else if !request.invoicesNow {
            for item in try pending.waiting(for: found.id, in: found.currency, withWithheld: true)
            where item.billed.isProration && item.subscription == found.id {
                pending.delete(item)
            }
        }
        try end(subscription, at: work.now, sparing: isOverdue)
        guard request.invoicesNow, !work.isCustomerGone else {
            for billed in amounts {
                pending.add(pending.make(billed, in: found.currency, for: found.id))
            }
            return nil
        }
        return try billRest(of: found.id, amounts, on: work.newID(.invoice), at: work.now)
    }

    /// The numbers of the items, without those whose time is only on a renewal that the payer will
    /// never be asked for. Their credit would be a gift.
    private func billedItems(
        of subscription: Subscription, over span: Period, sparing isSpared: (Invoice) -> Bool
    ) throws(BillingStop) -> [Int] {
        let stems = subscription.items.flatMap(\.debits).compactMap { $0.line?.invoice.stem }
        let invoices: [Invoice] = try work.all(stems)
        let dropped = invoices.filter { !isSpared($0) && !($0.isSent && $0.takesMoney) }.filter {
            $0.reason == .cycle && ($0.voidedAt != nil || !$0.isAttempted && $0.paidAt == nil)
        }
        return subscription.items.filter { item in
            let unused = item.debits.filter { $0.period.overlap(span).seconds > 0 }
            return unused.isEmpty
                || unused.contains { debit in !dropped.contains { $0.id == debit.line?.invoice } }
        }.map(\.number)
    }

    /// Pending items are billed, and so is a last period whose first attempt is still to come.
    func endAsPlanned(_ subscription: Subscription, at time: Timestamp) throws(BillingStop) {
        try end(subscription, at: time, sparing: { $0.precedesNextPeriod || $0.awaitsSending })
        let id = work.ids.renewal(of: subscription.id, at: time)
        guard !work.billing.pendingItems.isEmpty, try work.invoice(id) == nil else { return }
        _ = try billRest(of: subscription.id, [], on: id, at: time)
    }

    func end(
        _ found: Subscription, at time: Timestamp, reason: String? = nil,
        sparing isSpared: (Invoice) -> Bool = { _ in false }
    ) throws(BillingStop) {
        var subscription = found
        guard subscription.status.ended == nil else { return }
        // Its first invoice would stay payable, for a subscription that never begins.
        if case .incomplete = found.status, work.isCustomerGone,
            let first = try work.invoice(found.latestInvoice), !first.isRunning,
            first.tentative == nil
        {
            return try expire(found, at: time)
        }
        // While billing is behind, a planned end may have come first.
        let planned = found.cancellation.map { max($0.at, $0.requested) } ?? time
        subscription.status = .canceled(at: min(time, planned))
        subscription.cancellationDetails.reason =
            (planned < time ? nil : reason) ?? found.cancellationDetails.reason
            ?? "cancellation_requested"
        subscription.isWaiting = false
        if found.renews { try LateDrafts(work: work).mark(&subscription) }
        subscription.dropLaterCancellation()
        work.put(subscription)
        try stopInvoices(of: subscription, sparing: isSpared)
    }

    /// Ends an incomplete subscription, and voids its first invoice.
    func expire(_ found: Subscription, at time: Timestamp) throws(BillingStop) {
        var subscription = found
        subscription.status = .incompleteExpired(at: time)
        work.put(subscription)
        try stopInvoices(of: subscription)
        // A held invoice may have been paid before a restore, so it stays for the merchant.
        guard var invoice = try work.invoice(found.latestInvoice), invoice.takesMoney,
            invoice.collection != .held, !invoice.isRunning
        else { return }
        try Settling(work: work).void(&invoice)
        work.put(invoice)
    }

    func stopInvoices(
        of subscription: Subscription, sparing isSpared: (Invoice) -> Bool = { _ in false }
    ) throws(BillingStop) {
        for invoice: Invoice in try work.all(subscription.invoices.map(\.stem))
        where !isSpared(invoice) {
            try Collecting(work: work).stop(invoice)
        }
    }

    private func billRest(
        of id: SubscriptionID, _ amounts: [BilledAmount], on invoice: InvoiceID, at time: Timestamp
    ) throws(BillingStop) -> InvoiceID? {
        guard var subscription = try work.subscription(id) else { return nil }
        let billing = SubscriptionInvoice(work: work)
        let period = Period(start: min(subscription.period.start, time), end: time)
        guard
            let draft = try billing.draft(
                invoice, .cycle, of: &subscription, amounts, period: period)
        else { return nil }
        billing.schedule(draft, after: time)
        return draft.id
    }
}
