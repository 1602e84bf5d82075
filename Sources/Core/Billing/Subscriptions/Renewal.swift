import Payments
import Primitives
import Records

/// The steps that a subscription takes by itself: its next period, the end of its trial, its
/// expiry and its planned cancellation. None of them is ever refused.
struct Renewal {
    let work: BillingWork

    /// The rows that a renewal needs beside the customer, so that one round loads them.
    func needs(of subscription: Subscription) -> [BillingNeed] {
        let next = work.ids.renewal(of: subscription.id, at: subscription.period.end)
        return subscription.products + [.settings]
            + (subscription.invoices + [next]).map { .record($0.row) }
    }

    /// Takes the earliest step, if its time has come.
    /// - Parameter waits: whether a period waits for the first attempt of the one before.
    /// - Returns: false if there was none.
    @discardableResult
    func step(_ found: Subscription, until: Timestamp?, waits: Bool = true) throws(BillingStop)
        -> Bool
    {
        var subscription = found
        let ending = SubscriptionEnding(work: work)
        guard subscription.status.ended == nil else { return false }
        guard !work.isCustomerGone else {
            // A timer that is on time ends it with its period, so that no further one has begun.
            let isOnTime = work.now < found.period.end.adding(hours: 1)
            try ending.end(subscription, at: isOnTime ? min(work.now, found.period.end) : work.now)
            return true
        }
        subscription.isWaiting =
            try Timers(work: work).isHeldBack(subscription) && !work.isPreview && waits
        // A renewal that is due already is announced by its own invoice.
        if subscription.notice != nil, work.isPreview || subscription.period.end <= work.now {
            subscription.announcedRenewal = subscription.period.end
        }
        work.put(subscription)
        guard let time = Timers.nextStep(of: subscription), work.reaches(time, until: until) else {
            return false
        }
        if case .incomplete = subscription.status {
            try ending.expire(subscription, at: time)
        } else if let planned = subscription.cancellation, planned.at <= time {
            try ending.endAsPlanned(subscription, at: max(planned.at, planned.requested))
        } else {
            expireTerms(of: &subscription, at: time)
            if subscription.warning == time { Timers(work: work).warn(&subscription) }
            if subscription.notice == time {
                subscription.announcedRenewal = subscription.period.end
                work.upcoming = try Preview.renewal(of: subscription, in: work.context)
            }
            work.put(subscription)
            if subscription.period.end <= time { try renew(subscription) }
        }
        return true
    }

    /// The subscription after the steps that are overdue, up to its next invoice.
    func catchUp(_ found: Subscription) throws(BillingStop) -> Subscription {
        var subscription = found
        while subscription.latestInvoice == found.latestInvoice,
            work.isCustomerGone
                || Timers.nextStep(of: subscription).map({ $0 <= work.now }) == true,
            try step(subscription, until: nil)
        {
            subscription = try work.subscription(found.id) ?? subscription
        }
        return subscription
    }

    /// Ends the discounts and the pause whose time has come.
    func expireTerms(of subscription: inout Subscription, at time: Timestamp) {
        let hasCome = { (end: Timestamp?) in end.map { $0 <= time } ?? false }
        subscription.discounts.removeAll { hasCome($0.end) }
        if hasCome(work.billing.discount?.end) { work.billing.discount = nil }
        if hasCome(subscription.collectionPause?.resumes) { subscription.collectionPause = nil }
    }

    private func renew(_ subscription: Subscription) throws(BillingStop) {
        if subscription.isInTrial, let ending = try ending(of: subscription) {
            return try endTrial(of: subscription, by: ending)
        }
        try beginPeriod(of: subscription)
    }

    /// Stores the subscription in its next period, and the draft for that.
    func beginPeriod(of found: Subscription) throws(BillingStop) {
        var subscription = found
        if subscription.status == .trialing { subscription.status = .active }
        let (last, start) = (subscription.period, subscription.period.end)
        let end = subscription.schedule.cycle(containing: start).end
        subscription.period = Period(
            start: start, end: min(end, subscription.cancellation?.at ?? end))
        let id = work.ids.renewal(of: subscription.id, at: start)
        let amounts = try Proration(work: work).period(of: &subscription)
        guard try work.invoice(id) == nil else {
            // A restore has brought the invoice without the subscription's newest version.
            subscription.latestInvoice = id
            return work.put(subscription)
        }
        let billing = SubscriptionInvoice(work: work)
        work.renewal = id
        defer { work.renewal = nil }
        guard let draft = try billing.draft(id, .cycle, of: &subscription, amounts, period: last),
            subscription.status.ended == nil, subscription.status != .unpaid,
            subscription.collectionPause?.behavior != .keepAsDraft
        else { return }
        billing.schedule(draft, after: start)
    }

    /// Nil if the end of its trial is billed.
    func ending(of subscription: Subscription) throws(BillingStop) -> Subscription.TrialEnding? {
        guard subscription.trialEnding != .createInvoice,
            !work.billing.hasStayingDefault(for: subscription),
            try Catalog(work: work).method(preferring: [subscription.defaultMethod]) == nil
        else { return nil }
        return subscription.trialEnding
    }

    func endTrial(of found: Subscription, by ending: Subscription.TrialEnding) throws(BillingStop) {
        var subscription = found
        subscription.period = subscription.trial ?? subscription.period
        subscription.status = .paused
        work.put(subscription)
        guard ending == .cancel else { return }
        try SubscriptionEnding(work: work).end(subscription, at: subscription.period.end)
    }
}
