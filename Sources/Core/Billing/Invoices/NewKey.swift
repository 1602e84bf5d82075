import Primitives
import Records

/// Resumes an invoice that may have failed for its link's credential.
struct NewKey {
    let work: BillingWork

    /// The link's owner has the new credential by then.
    private static let spreadSeconds: Int64 = 3

    /// - Parameter isNew: whether the credential may have changed since the last attempt.
    func follow(_ found: Invoice, isNew: Bool) throws(BillingStop) {
        guard found.awaitsKey else { return }
        let next = work.now.adding(seconds: Self.spreadSeconds)
        switch found.collection {
        case .scheduled(let time): guard next < time, !work.precedesReopening(time) else { return }
        case .none:
            let subscription = try work.subscription(found.subscription)
            if case .incomplete? = subscription?.status { return }
            if hasMissedStop(found, of: subscription) {
                return try Collecting(work: work).stop(found)
            }
            let listed = subscription?.invoices ?? work.billing.invoices
            guard listed.count < BillingBounds.invoiceCountMax else { return }
        case .finalizes, .requested, .running, .closing, .held: return
        }
        guard isNew else { return }
        var invoice = found
        invoice.collection = .scheduled(at: next)
        work.put(invoice)
    }

    /// An invoice without a timer is in no list, so the end of its collection passes it by.
    func hasMissedStop(_ invoice: Invoice, of subscription: Subscription?) -> Bool {
        if work.isCustomerGone || work.precedesReopening(invoice.created) { return true }
        guard let subscription else { return invoice.subscription != nil }
        // A final invoice outlasts its subscription.
        if let end = subscription.status.ended { return invoice.created < end }
        return subscription.status == .unpaid || subscription.custody == .source
    }
}
