import Primitives
import Records

/// Makes the invoices that a subscription still lacks when its merchant cancels it, as after an
/// outage. They are those of its renewals, with the same ids.
struct MissedPeriods {
    let work: BillingWork

    /// A year of daily renewals, and within `BillingBounds.invoiceCountMax`.
    private static let countMax = 366
    /// Leaves room in the decision for the draft that exceeds it, and for a final invoice.
    private static let byteCountMax = BillingBounds.decisionByteCountMax / 3

    /// A period in its first hour counts too. A cancellation stops its draft, as that of a renewal
    /// on time.
    static func exist(in subscription: Subscription, at time: Timestamp) -> Bool {
        subscription.custody == .own && subscription.period.end < time && subscription.renews
    }

    /// Returns the subscription after as many of its overdue steps as fit one decision.
    func bill(_ found: Subscription, upTo time: Timestamp) throws(BillingStop) -> Subscription {
        guard Self.exist(in: found, at: time) else { return found }
        var starts = [found.period.end]
        while let last = starts.last, last <= time, starts.count <= Self.countMax {
            starts.append(found.schedule.cycle(containing: last).end)
        }
        try work.load(starts.map { .record(work.ids.renewal(of: found.id, at: $0).row) })
        var (subscription, byteCount, counted) = (found, 0, work.changed.count)
        while Self.exist(in: subscription, at: time), byteCount < Self.byteCountMax,
            subscription.period.end < starts[starts.count - 1],
            try Renewal(work: work).step(subscription, until: nil, waits: false)
        {
            subscription = try work.subscription(found.id) ?? subscription
            for id in work.changed[counted...] { byteCount += work.latest(id)?.encoded.count ?? 0 }
            counted = work.changed.count
        }
        // Its end stops the invoices that it lists, and `Timers` lists new ones only afterwards.
        for one: Invoice in work.changedRecords() where one.subscription == found.id {
            subscription.invoices.set(one.id, isListed: true)
        }
        return subscription
    }
}

extension Subscription {
    /// Whether its status lets one period follow the other.
    var renews: Bool { [.trialing, .active, .pastDue, .unpaid].contains(status) }
}
