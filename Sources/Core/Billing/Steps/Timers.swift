import Payments
import Primitives
import Records

/// Derives the timers of the changed records, and the lists through which a customer's steps are
/// found. It runs last in every decision, so no other type has to keep them right.
struct Timers {
    let work: BillingWork

    static func nextStep(of invoice: Invoice) -> Timestamp? {
        switch invoice.collection {
        case .finalizes(let time), .scheduled(let time): time
        case .none, .requested, .running, .closing, .held: nil
        }
    }

    /// - Parameter ignoresWait: whether to answer as if it waited for no invoice.
    static func nextStep(of subscription: Subscription, ignoresWait: Bool = false) -> Timestamp? {
        let (end, waits) = (subscription.period.end, subscription.isWaiting && !ignoresWait)
        guard subscription.custody != .source else { return nil }
        switch subscription.status {
        case .canceled, .incompleteExpired: return nil
        case .incomplete(let expires): return waits ? nil : expires
        case .paused: return subscription.cancellation?.at
        case .trialing, .active, .pastDue, .unpaid:
            // A later time belongs to a later period, which has to be billed first.
            let cancellation = subscription.cancellation.flatMap { $0.at <= end ? $0.at : nil }
            guard !waits else { return cancellation }
            let others = [
                cancellation, subscription.collectionPause?.resumes, subscription.warning,
                subscription.notice,
            ]
            let next = (others + subscription.discounts.map(\.end)).reduce(end) {
                min($0, $1 ?? end)
            }
            // The end of a promised period waits for the check that Stripe billed no later one.
            return subscription.custody == .own || next < end ? next : cancellation
        }
    }

    func update() throws(BillingStop) {
        for invoice: Invoice in work.changedRecords() { try update(invoice) }
        for subscription: Subscription in work.changedRecords() { try update(subscription) }
    }

    /// Whether the next period, or the expiry, has to wait for one of its invoices.
    func isHeldBack(_ subscription: Subscription) throws(BillingStop) -> Bool {
        try invoices(of: subscription).contains { invoice in
            if invoice.tentative != nil { return invoice.status == .open }
            if case .incomplete = subscription.status { return invoice.isBeingAttempted }
            return invoice.precedesNextPeriod
        }
    }

    /// Whether a renewal's draft waits for an earlier invoice, so that their numbers are in order.
    func isHeldBack(_ draft: Invoice) throws(BillingStop) -> Bool {
        guard case .finalizes(let time) = draft.collection, draft.reason == .cycle else {
            return false
        }
        if try waitsForPeriodBefore(draft) { return true }
        // After an outage, the draft of a start or a change is due together with later renewals.
        return try siblings(ofSent: draft).contains { other in
            guard other.awaitsSending, case .finalizes(let earlier) = other.collection else {
                return false
            }
            return earlier <= time
        }
    }

    /// Whether a draft that outlasts its subscription waits for the first attempt of the period
    /// before. A cancellation makes all missed renewals at once, and they keep their order.
    private func waitsForPeriodBefore(_ draft: Invoice) throws(BillingStop) -> Bool {
        guard let ended = try endedSubscription(of: draft),
            draft.lines.contains(where: { $0.item == nil })
        else { return false }
        let earlier = work.ids.renewal(of: ended, at: draft.period.start)
        return try work.invoice(earlier)?.precedesNextPeriod == true && earlier != draft.id
    }

    /// The listed invoices of its subscription. A test clock takes their steps in order by itself.
    private func siblings(ofSent invoice: Invoice) throws(BillingStop) -> [Invoice] {
        guard invoice.isSent, invoice.testClock == nil,
            let subscription = try work.subscription(invoice.subscription)
        else { return [] }
        let outlasting = subscription.status.ended == nil ? [] : work.billing.invoices.map(\.stem)
        let listed: [Invoice] = try work.all(subscription.invoices.map(\.stem) + outlasting)
        return listed.filter { $0.subscription == subscription.id }
    }

    /// Nil under a test clock, which takes all steps in order by itself.
    private func endedSubscription(of renewal: Invoice) throws(BillingStop) -> SubscriptionID? {
        guard renewal.reason == .cycle, renewal.testClock == nil,
            try work.subscription(renewal.subscription)?.status.ended != nil
        else { return nil }
        return renewal.subscription
    }

    /// Ends the wait of the next period's draft.
    private func release(after renewal: Invoice) throws(BillingStop) {
        guard !renewal.precedesNextPeriod, let ended = try endedSubscription(of: renewal),
            let before = work.stored[renewal.id.row].flatMap(Invoice.init),
            before.precedesNextPeriod,
            let end = before.lines.first(where: { $0.item == nil })?.billed.period.end,
            var next = try work.invoice(work.ids.renewal(of: ended, at: end)),
            case .finalizes(let time) = next.collection
        else { return }
        next.due = time
        work.put(next)
    }

    /// Ends the wait of the renewals behind the draft of a start or a change.
    private func releaseRenewals(behind invoice: Invoice) throws(BillingStop) {
        guard !invoice.awaitsSending, invoice.reason != .cycle,
            let before = work.stored[invoice.id.row].flatMap(Invoice.init), before.awaitsSending
        else { return }
        for var next in try siblings(ofSent: before) where next.reason == .cycle {
            guard case .finalizes(let time) = next.collection, try !isHeldBack(next) else {
                continue
            }
            next.due = time
            work.put(next)
        }
    }

    func warn(_ subscription: inout Subscription) {
        subscription.isTrialEndTold = true
        work.tell(.trialWillEnd, subscription.id.row)
    }

    private func invoices(of subscription: Subscription) throws(BillingStop) -> [Invoice] {
        try work.all(subscription.invoices.map(\.stem))
    }

    private func update(_ changed: Invoice) throws(BillingStop) {
        var invoice = changed
        invoice.due = due(of: invoice)
        // The earlier invoice ends the wait. This timer is for one that a restore has lost.
        if try isHeldBack(invoice) { invoice.due = work.now.adding(hours: 1) }
        work.put(invoice)
        try release(after: invoice)
        try releaseRenewals(behind: invoice)
        if var subscription = try work.subscription(invoice.subscription),
            subscription.status.ended == nil || subscription.invoices.contains(invoice.id)
        {
            subscription.invoices.set(invoice.id, isListed: invoice.advances)
            work.put(subscription)
        } else {
            work.billing.invoices.set(invoice.id, isListed: invoice.advances)
        }
    }

    private func due(of invoice: Invoice) -> Timestamp? {
        let now = work.context.now
        let before = work.stored[invoice.id.row].flatMap(Invoice.init)
        let kept = before?.collection == invoice.collection ? invoice.due : nil
        switch invoice.collection {
        // Each commit starts the search's next step. This timer is for a new leader.
        case .none where invoice.returns.search != nil: return kept ?? now.adding(seconds: 10)
        case .none: return invoice.testClock == nil ? invoice.deadline : nil
        case .held: return nil
        // The claim for a returned debit does not wait for a test clock.
        case .finalizes(let time) where !invoice.autoAdvance && time <= work.now: return kept ?? now
        case .finalizes(let time), .scheduled(let time):
            return invoice.testClock == nil ? time : nil
        case .requested(.automatic):
            return kept ?? now.advanced(byMilliseconds: NewDefault.graceMilliseconds)
        case .requested, .closing: return kept ?? now
        // No entry tells that the acquirer's records are complete.
        case .running where invoice.waitsFor == .acquirer: return min(kept ?? now, now)
        case .running:
            // The payment's own entries bring the outcome. This timer is for one that was missed.
            if let kept, kept > now, before?.waitsFor == invoice.waitsFor { return kept }
            return invoice.waitsFor == nil ? now.adding(seconds: 600) : now.adding(hours: 6)
        }
    }

    private func update(_ changed: Subscription) throws(BillingStop) {
        var subscription = changed
        let invoices = try invoices(of: subscription).filter(\.advances)
        let hasEnded = subscription.status.ended != nil
        subscription.invoices = hasEnded ? [] : invoices.map(\.id)
        subscription.isWaiting = hasEnded ? changed.lacksInvoices : try isHeldBack(subscription)
        work.billing.subscriptions.set(subscription.id, isListed: !hasEnded)
        for one in invoices where hasEnded {
            // The stop of a running invoice may follow in a later entry, which a crash can lose.
            // Unlisted, it is an orphan, whose next step stops it and lists it again.
            let isStopped = BillingEngine.onlyStops(.invoice(one), after: work.stored[one.id.row])
            work.billing.invoices.set(one.id, isListed: !isStopped)
        }

        if subscription.visibility == .unannounced,
            let first = try work.invoice(subscription.latestInvoice), first.tentative == nil,
            !first.awaitsAnswer || hasEnded
        {
            subscription.visibility = .announced
        }
        if subscription.lacksNotice, work.context.clusterVersion.supports(.renewalRecovery) {
            subscription.announcedRenewal = Timestamp(milliseconds: 0)
        }
        if let warning = subscription.warning, warning <= work.now { warn(&subscription) }
        subscription.due = subscription.testClock == nil ? due(of: subscription) : nil
        if hasEnded { subscription.due = try LateDrafts(work: work).due(of: subscription) }
        work.put(subscription)
    }

    private func due(of subscription: Subscription) -> Timestamp? {
        let step = Self.nextStep(of: subscription)
        guard subscription.isWaiting,
            let delayed = Self.nextStep(of: subscription, ignoresWait: true)
        else { return step }
        // The invoice ends the wait. This timer is for one that a restore has lost.
        let check = max(delayed, work.now.adding(hours: 1))
        return min(step ?? check, check)
    }
}

extension Subscription {
    /// The time of `trial_will_end`, while that is still to be told.
    var warning: Timestamp? {
        status == .trialing && visibility == .announced && !isTrialEndTold && custody != .source
            ? trial?.end.adding(days: -3) : nil
    }

    /// The time of `invoice.upcoming`, while that is still to be told: a week before a renewal that
    /// will be charged, or the middle of a short period.
    var notice: Timestamp? {
        let end = period.end
        guard let announcedRenewal, announcedRenewal != end, status != .unpaid,
            cancellation.map({ $0.at > end }) != false,
            collectionPause == nil || collectionPause?.resumes.map({ $0 <= end }) == true
        else { return nil }
        return max(end.adding(days: -7), end.adding(seconds: -period.seconds / 2))
    }
}

extension Invoice {
    /// Only a test clock needs the lists to find a due date.
    fileprivate var advances: Bool {
        collection != .none && collection != .held || testClock != nil && deadline != nil
    }

    /// Whether an attempt is requested, or its outcome unknown.
    var isBeingAttempted: Bool {
        switch collection {
        case .requested, .running: true
        case .none, .finalizes, .scheduled, .closing, .held: false
        }
    }

    /// Whether it is the draft of a subscription's start or change that is still to be sent.
    var awaitsSending: Bool {
        guard case .finalizes = collection else { return false }
        return isSent && reason != .manual && reason != .cycle
    }

    /// Whether it is a renewal whose first attempt is still to come, or has had no answer.
    var precedesNextPeriod: Bool {
        reason == .cycle && attemptCount == 0 && failureCount == 0
            && (awaitsAnswer || Timers.nextStep(of: self) != nil)
    }
}
