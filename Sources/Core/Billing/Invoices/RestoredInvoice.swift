import Payments
import Primitives
import Records

/// Reconciles an invoice with what the original of a restored cluster did after the restored
/// moment. The caller stores the invoice.
struct RestoredInvoice {
    let work: BillingWork

    func hold(_ invoice: inout Invoice) throws(BillingStop) {
        // Its card stays authorized, so the merchant can still take that money.
        if invoice.waitsFor == .acquirer {
            (invoice.collection, invoice.interrupted) = (.held, .none)
            return
        }
        guard invoice.status == .draft || invoice.status == .open else {
            // A written-off invoice has no schedule to hold, but a request may wait for it.
            return try Collecting(work: work).refuse(&invoice)
        }
        if invoice.obstacle == .mayBeCanceled { invoice.obstacle = nil }
        if invoice.status == .draft || invoice.isRunning {
            invoice.interrupted = .held
        } else {
            (invoice.collection, invoice.interrupted) = (.held, .none)
            // The merchant has to see an invoice that its customer may have paid.
            try TentativeInvoice(work: work).confirm(&invoice)
        }
    }

    /// An attempt that is due stays so. That of a lapsed authorization ends.
    func replacePayment(of invoice: inout Invoice) throws(BillingStop) {
        guard invoice.takesMoney, invoice.payment == work.ids.payment(of: invoice.id) else {
            return
        }
        if invoice.waitsFor == .acquirer, invoice.interrupted == .held {
            // Its payer may have paid, and must not be asked again.
            (invoice.collection, invoice.interrupted, invoice.waitsFor) = (.held, .none, nil)
        } else if invoice.waitsFor == .acquirer, let fault = CollectionProgress.Fault.endedHold {
            try Dunning(work: work).excuse(&invoice, fault)
        }
        guard !invoice.isRunning else { return }
        let id = work.ids.secondPayment(of: invoice.id)
        invoice.finalization?.payment = id
        (invoice.followedVersion, invoice.chargeNumber) = (0, nil)
        work.outcome.payment = (id, Finalizing(work: work).terms(of: invoice))
    }

    /// The invoice's own payment must have no attempt under way. The invoice is still running in
    /// the entry that cancels that payment as a duplicate.
    func adopt(
        _ payment: PaymentID, of amount: Int64, for invoice: inout Invoice
    ) throws(BillingStop) {
        let settling = Settling(work: work)
        if invoice.status == .draft {
            try CreditedTime(work: work).trimLines(of: &invoice)
            // Its own amount stays due, so that a difference does not reach the balance.
            try Drafting(work: work).refresh(&invoice)
            try Finalizing(work: work).finalize(&invoice, paidBy: (payment, invoice.amountDue))
        }
        let own = invoice.payment
        if case .paid(_, false) = invoice.status, own == payment { return }
        guard invoice.takesMoney else { return settling.credit(amount, of: payment, for: &invoice) }
        // Release 0.4.0 has credited it to the customer if the invoice was running.
        settling.withdrawCredit(of: payment, for: &invoice)
        invoice.finalization?.payment = payment
        try TentativeInvoice(work: work).confirm(&invoice)
        try settling.pay(&invoice, amount: amount)
        if own != payment { invoice.collection = .closing }
    }
}
