import Payments
import Primitives
import Records

/// Ends an open invoice: pays it, voids it, or writes it off. The caller stores the invoice.
struct Settling {
    let work: BillingWork

    func pay(_ invoice: inout Invoice, amount: Int64) throws(BillingStop) {
        // A lost sale pays in place of a delayed capture.
        let wasRunning = invoice.isRunning && invoice.waitsFor != .acquirer
        invoice.status = .paid(at: work.now, isOutOfBand: false)
        (invoice.amountPaid, invoice.isAttempted) = (amount, true)
        close(&invoice, cancelsPayment: false)
        work.tell(.invoicePaid, invoice.id.row)
        work.tell(.invoicePaymentSucceeded, invoice.id.row)
        if amount > 0 {
            note(amount, of: invoice.payment, in: &invoice)
            work.tell(.invoicePaymentPaid, invoice.id.row)
            (work.billing.hasPaid, invoice.attemptCount) = (true, max(1, invoice.attemptCount))
        }
        // A purchase that a discount or a credit has paid is a purchase too.
        if invoice.lines.contains(where: { $0.billed.amount > 0 }) { work.billing.hasPaid = true }
        // Only a payment that a restore has adopted can have another amount. That was right for
        // the original's version of the invoice, so the difference counts only against debts.
        invoice.amountOverpaid += max(0, amount - invoice.amountDue)
        // The original did not know of the copy's credit notes.
        CustomerBalance(work: work).carry(
            -min(max(0, amount - invoice.amountDue), invoice.credits.prePayment), from: invoice,
            as: .invoiceOverpaid, key: "credited and paid")
        try CreditedTime(work: work).trimItems(for: invoice)
        RestoredDebt(work: work).settle(invoice, byOwnAttempt: wasRunning)
        work.billing.isDelinquent = false
        try Standing(work: work).recover(by: invoice)
    }

    /// Also for an invoice of which credit notes have left nothing to pay.
    func payOutOfBand(_ invoice: inout Invoice) throws(BillingStop) {
        invoice.status = .paid(at: work.now, isOutOfBand: true)
        invoice.amountPaid = invoice.amountDue
        close(&invoice, cancelsPayment: true)
        work.tell(.invoicePaid, invoice.id.row)
        (work.billing.hasPaid, work.billing.isDelinquent) = (true, false)
        try CreditedTime(work: work).trimItems(for: invoice)
        try Standing(work: work).recover(by: invoice)
    }

    /// Its payment stays open, as it can still be paid.
    func writeOff(_ invoice: inout Invoice) throws(BillingStop) {
        (invoice.status, invoice.markedUncollectible) = (.uncollectible(at: work.now), work.now)
        close(&invoice, cancelsPayment: false)
        work.tell(.invoiceUncollectible, invoice.id.row)
        work.billing.isDelinquent = false
        try Standing(work: work).recover(by: invoice)
    }

    func void(_ invoice: inout Invoice) throws(BillingStop) {
        try withdraw(&invoice, as: .void(at: work.now))
        work.tell(.invoiceVoided, invoice.id.row)
        try Standing(work: work).recover(by: invoice)
    }

    /// Gives back the balance that the invoice has taken, and has its payment canceled.
    func withdraw(_ invoice: inout Invoice, as status: Invoice.Status) throws(BillingStop) {
        invoice.status = status
        try CreditCommands(work: work).voidAll(of: &invoice)
        close(&invoice, cancelsPayment: true)
        CustomerBalance(work: work).carry(
            invoice.amountDueAtIssue - invoice.total, from: invoice, as: .unappliedFromInvoice)
        try ReturnedDebit(work: work).revokeCredits(of: invoice)
    }

    /// Gives the customer money that has arrived for an invoice that takes none.
    func credit(_ amount: Int64, of payment: PaymentID?, for invoice: inout Invoice) {
        guard invoice.amountOverpaid == 0 else { return }
        invoice.amountOverpaid = amount
        note(amount, of: payment, in: &invoice)
        CustomerBalance(work: work).carry(
            -amount, from: invoice, as: .invoiceOverpaid, key: "credit \(invoice.version)")
    }

    /// Takes back the credit of a payment that pays the invoice after all.
    func withdrawCredit(of payment: PaymentID, for invoice: inout Invoice) {
        guard let place = invoice.receipts.firstIndex(where: { $0.payment == payment })
        else { return }
        invoice.amountOverpaid = 0
        CustomerBalance(work: work).carry(
            invoice.receipts.remove(at: place).amount, from: invoice, as: .adjustment,
            key: "withdrawal", description: "Credit applied to its invoice")
    }

    /// Books the money that a payment has lost since its success as a debt, and takes that back if
    /// the money comes after all. Clients take `paid` as final, so the status stays.
    func recount(_ payment: PaymentID, as amount: Int64, for invoice: inout Invoice) {
        guard let place = invoice.receipts.firstIndex(where: { $0.payment == payment })
        else { return }
        let lost = invoice.receipts[place].amount - amount
        invoice.receipts[place].amount = amount
        let name = invoice.number ?? "\(invoice.id)"
        CustomerBalance(work: work).carry(
            lost, from: invoice, as: .adjustment, key: "recount \(invoice.version)",
            description: "\(lost > 0 ? "Failed" : "Recovered") payment of invoice \(name)")
        RestoredDebt(work: work).net(at: invoice)
    }

    private func note(_ amount: Int64, of payment: PaymentID?, in invoice: inout Invoice) {
        if let payment { invoice.receipts.append(.init(payment: payment, amount: amount)) }
    }

    private func close(_ invoice: inout Invoice, cancelsPayment: Bool) {
        invoice.collection = cancelsPayment && invoice.payment != nil ? .closing : .none
        (invoice.autoAdvance, invoice.interrupted, invoice.waitsFor) = (false, .none, nil)
    }
}
