import Payments
import Primitives
import Records

/// Lets a subscription's status follow its invoices. One-off invoices have no effect on it.
///
///     | invoice                        | subscription        | becomes                      |
///     |--------------------------------|---------------------|------------------------------|
///     | first is paid or debited       | incomplete          | active, or trialing          |
///     | first is voided                | incomplete          | incomplete_expired           |
///     | any fails, the latest unpaid   | active, trialing    | past_due                     |
///     | a sent one is overdue          | active, trialing    | past_due                     |
///     | it is settled, latest not due  | past_due            | active                       |
///     | its last retry fails           | past_due            | by the merchant's last resort |
///     | latest is settled or debited   | past_due            | active                       |
///     | latest is paid or debited      | unpaid              | active                       |
struct Standing {
    let work: BillingWork

    /// - Parameter method: the one that has paid.
    func recover(by invoice: Invoice, saving method: PaymentMethodID? = nil) throws(BillingStop) {
        guard var subscription = try subscription(of: invoice) else { return }
        if subscription.savesDefaultMethod, let method { subscription.defaultMethod = method }
        if subscription.latestInvoice == invoice.id {
            switch subscription.status {
            case .incomplete where invoice.voidedAt != nil:
                subscription.status = .incompleteExpired(at: work.now)
            case .incomplete:
                subscription.status = subscription.goodStanding
                try FirstPurchase(work: work).expireRivals(of: invoice)
            case .pastDue: subscription.status = subscription.goodStanding
            case .unpaid:
                if invoice.paidAt != nil || invoice.isSubmitted {
                    subscription.status = subscription.goodStanding
                }
            case .trialing, .active, .paused, .canceled, .incompleteExpired: break
            }
        } else if subscription.status == .pastDue, invoice.sending?.isOverdue == true,
            let latest = try work.invoice(subscription.latestInvoice), latest.isBeforeDueDate,
            !latest.lines.isEmpty
        {
            subscription.status = subscription.goodStanding
        }
        work.put(subscription)
    }

    /// Puts a method in the place of the default that renewals take.
    func keep(_ method: PaymentMethodID, thatPaid invoice: Invoice) throws(BillingStop) {
        guard var subscription = try work.subscription(invoice.subscription),
            subscription.status.ended == nil
        else { return }
        // The payer has not agreed to pay for other subscriptions.
        if subscription.defaultMethod == nil, work.billing.subscriptions == [subscription.id] {
            work.keptMethod = method
        } else {
            subscription.defaultMethod = method
            work.put(subscription)
        }
    }

    func fallBehind(on invoice: Invoice, isLastAttempt: Bool) throws(BillingStop) {
        guard var subscription = try subscription(of: invoice), invoice.status == .open,
            !invoice.isBeforeDueDate,
            [.active, .trialing, .pastDue].contains(subscription.status)
        else { return }
        // Release 0.4.0 let the credit for an unpaid invoice pay a later one. An invoice without
        // lines pays only for a returned debit.
        if subscription.latestInvoice != invoice.id,
            let latest = try work.invoice(subscription.latestInvoice), latest.paidAt != nil,
            !latest.lines.isEmpty, !latest.lines.contains(where: { $0.billed.credits(invoice) })
        {
            return
        }
        subscription.status = .pastDue
        let ending = SubscriptionEnding(work: work)
        // Undoing a tentative invoice changes coupons, whose lanes this payment's step lacks.
        let isSpared = { (other: Invoice) in other.tentative != nil }
        var isLast = isLastAttempt
        if isLast, try work.isStranded(subscription) { isLast = false }
        switch isLast ? try work.settings().lastResort : .leavePastDue {
        case .leavePastDue: work.put(subscription)
        case .cancel:
            try ending.end(subscription, at: work.now, reason: "payment_failed", sparing: isSpared)
        case .markUnpaid:
            subscription.status = .unpaid
            work.put(subscription)
            try ending.stopInvoices(of: subscription, sparing: isSpared)
        }
    }

    private func subscription(of invoice: Invoice) throws(BillingStop) -> Subscription? {
        guard invoice.reason != .manual, let found = try work.subscription(invoice.subscription),
            found.status.ended == nil
        else { return nil }
        return found
    }
}

extension Subscription {
    /// Its status while it owes nothing.
    var goodStanding: Status { isInTrial ? .trialing : .active }
}
