import Payments
import Primitives
import Records

/// Makes invoice items, and keeps the customer's list of those that are on no invoice yet.
struct PendingItems {
    let work: BillingWork

    /// The item is not stored yet.
    func make(
        _ billed: BilledAmount, in currency: Currency, for subscription: SubscriptionID? = nil,
        id: InvoiceItemID? = nil
    ) -> InvoiceItem {
        var item = InvoiceItem(
            id: id ?? work.newID(.invoiceItem), owner: work.owner, created: work.newCreated(),
            customer: work.customerID, currency: currency, billed: billed)
        (item.subscription, item.testClock) = (subscription, work.billing.testClock)
        return item
    }

    func add(_ item: InvoiceItem) { move(item, to: .pending) }

    func move(_ moved: InvoiceItem, to status: InvoiceItem.Status) {
        var item = moved
        item.status = status
        work.put(item)
        work.billing.pendingItems.set(item.id, isListed: status == .pending)
    }

    func delete(_ item: InvoiceItem) {
        move(item, to: .deleted)
        work.tell(.invoiceItemDeleted, item.id.row)
    }

    /// Refuses a command that has added more than the bound allows.
    func checkCount() throws(BillingStop) {
        let before = work.customer?.details?.billing.pendingItems.count ?? 0
        guard work.billing.pendingItems.count > max(before, BillingBounds.pendingItemCountMax)
        else { return }
        throw .invalid(
            "A customer can have up to \(BillingBounds.pendingItemCountMax) pending invoice items. "
                + "Invoice or delete some of them first.")
    }

    /// Those that an invoice takes, oldest first. An item of a subscription that has ended goes on
    /// any invoice, and one without a subscription takes all.
    /// - Parameter withWithheld: whether to add the credits that `UnpaidTime` withholds.
    func waiting(
        for subscription: SubscriptionID?, in currency: Currency, withWithheld: Bool = false
    ) throws(BillingStop) -> [InvoiceItem] {
        let listed: [InvoiceItem] = try work.all(work.billing.pendingItems.map(\.stem))
        let pending = listed.filter { $0.status == .pending }
        // A restore may have lost rows, or carried their deletion.
        work.billing.pendingItems = pending.map(\.id)
        let unpaid = UnpaidTime(work: work)
        try work.load(pending.flatMap(\.billed.creditedLines).map { .record($0.invoice.row) })
        var ready: [InvoiceItem] = []
        for item in pending {
            if try !unpaid.withholds(item.billed) || withWithheld { ready.append(item) }
        }
        return ready.filter { item in
            guard item.currency == currency else { return false }
            guard let own = item.subscription, let subscription else { return true }
            return own == subscription || !work.billing.subscriptions.contains(own)
        }
    }
}
