import Payments
import Primitives
import Records

/// The invoice of a request with `error_if_incomplete`. The merchant learns of it, and of the
/// request's changes, only if it is paid. The caller stores the invoice.
struct TentativeInvoice {
    let work: BillingWork

    /// Puts the subscription back to `earlier`, and keeps its changed version in the invoice.
    func begin(_ invoice: inout Invoice, earlier: Subscription?) throws(BillingStop) {
        var tentative = Invoice.Tentative()
        let items: [InvoiceItem] = work.changedRecords()
        tentative.newItems = items.filter {
            work.stored[$0.id.row] == nil
                && ($0.status == .invoiced(invoice.id) || !$0.billed.creditedLines.isEmpty)
        }.map(\.id)
        tentative.redeemed = work.redeemed
        if let earlier {
            tentative.later = try work.subscription(earlier.id)
            work.put(earlier)
        }
        invoice.tentative = tentative
    }

    /// Does nothing for another invoice.
    func confirm(_ invoice: inout Invoice) throws(BillingStop) {
        guard let tentative = invoice.tentative else { return }
        invoice.tentative = nil
        if var later = tentative.later, let present = try work.subscription(later.id) {
            (later.version, later.invoices) = (present.version, present.invoices)
            if present.isErased { later = later.erased }
            if present.status.ended == nil {
                work.put(later)
            } else {
                try LateDrafts(work: work).follow(later, of: present)
            }
        }
        for item: InvoiceItem in try work.all(tentative.newItems.map(\.stem)) {
            work.tell(.invoiceItemCreated, item.id.row)
        }
        work.tell(.invoiceCreated, invoice.id.row)
        work.tell(.invoiceFinalized, invoice.id.row)
    }

    func undo(_ invoice: inout Invoice) throws(BillingStop) {
        guard let tentative = invoice.tentative else { return }
        let pending = PendingItems(work: work)
        for item: InvoiceItem in try work.all(invoice.lines.compactMap { $0.item?.stem }) {
            pending.move(item, to: tentative.newItems.contains(item.id) ? .deleted : .pending)
        }
        for item: InvoiceItem in try work.all(tentative.newItems.map(\.stem))
        where item.status == .pending {
            pending.move(item, to: .deleted)
        }
        try Discounts(work: work).giveBack(tentative.redeemed)
        let used = Discounts.used(by: invoice)
        if work.billing.discount == nil {
            work.billing.discount = invoice.discounts.first {
                $0.subscription == nil && used.contains($0.id)
            }
        }
        try Settling(work: work).withdraw(&invoice, as: .deleted)
        invoice.tentative = Invoice.Tentative()
        if var new = try work.subscription(invoice.subscription), new.visibility == .unannounced {
            (new.visibility, new.status) = (.withdrawn, .incompleteExpired(at: work.now))
            work.put(new)
        }
    }
}
