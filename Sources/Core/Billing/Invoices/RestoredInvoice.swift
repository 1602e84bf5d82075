import Payments
import Primitives

/// Reconciles an invoice with what the original of a restored cluster did after the restored
/// moment. The caller stores the invoice.
struct RestoredInvoice {
    let work: BillingWork

    func hold(_ invoice: inout Invoice) throws(BillingStop) {
        guard invoice.status == .draft || invoice.status == .open else {
            // A written-off invoice has no schedule to hold, but a request may wait for it.
            return try Collecting(work: work).refuse(&invoice)
        }
        if invoice.status == .draft || invoice.isRunning {
            invoice.interrupted = .held
        } else {
            (invoice.collection, invoice.interrupted) = (.held, .none)
            // The merchant has to see an invoice that its customer may have paid.
            try TentativeInvoice(work: work).confirm(&invoice)
        }
    }

    /// Corrects the balance if an adopted charge differs from its paid invoice by a debt that is
    /// new since the restore. The original has collected or waived an older one elsewhere.
    func correctDebt(after invoice: Invoice) throws(BillingStop) {
        let (balance, excess) = (
            CustomerBalance(work: work), invoice.amountPaid - invoice.amountDue
        )
        if excess < 0 {
            let uncollected = min(-excess, invoice.amountDue - invoice.total, balance.newDebt)
            balance.carry(max(0, uncollected), from: invoice, as: .unappliedFromInvoice)
        }
        guard excess > 0, excess <= balance.newDebt else { return }
        // The original had heard of it too, and has put it on another invoice than the copy.
        let running: [Subscription] = try work.all(work.billing.subscriptions.map(\.stem))
        let ids = (running.flatMap(\.invoices) + work.billing.invoices).filter { $0 != invoice.id }
        let others: [Invoice] = try work.all(ids.map(\.stem))
        let debts = others.filter { $0.status == .open && $0.currency == invoice.currency }
            .map { $0.amountDue - $0.total }
        if debts.contains(excess) || balance.amount(in: invoice.currency) == excess {
            balance.carry(-excess, from: invoice, as: .appliedToInvoice, key: "collected debt")
        }
    }

    /// Its attempt stays due.
    func replacePayment(of invoice: inout Invoice) {
        guard invoice.status == .open, !invoice.isRunning,
            invoice.payment == work.ids.payment(of: invoice.id)
        else { return }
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
            // Its own amount stays due, so that a difference does not reach the balance.
            Drafting(work: work).refresh(&invoice)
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
