import Payments
import Primitives
import Records

/// Keeps the credit for unused time off all invoices until that time is paid for. Such a credit
/// stays a pending item, and its `creditedLines` name the invoices that it waits for.
struct UnpaidTime {
    let work: BillingWork

    func withholds(_ billed: BilledAmount) throws(BillingStop) -> Bool {
        try !unpaid(billed.creditedLines).isEmpty && billed.amount < 0
    }

    /// Divides a credit into the part that is paid for, and one part for each unpaid invoice. The
    /// part of a void or deleted invoice is dropped.
    func parts(
        of credit: BilledAmount, for debits: [SubscriptionItem.Debit], in currency: Currency
    ) throws(BillingStop) -> [BilledAmount] {
        let (invoices, rounding) = (try unpaid(credit.creditedLines), Rounding(currency))
        guard credit.amount < 0, !invoices.isEmpty else { return [credit] }
        let seconds = debits.map { $0.period.overlap(credit.period).seconds }
        var (paid, parts) = (credit, [BilledAmount]())
        for (debit, own) in zip(debits, seconds) {
            guard let line = debit.line,
                let invoice = invoices.first(where: { $0.id == line.invoice })
            else { continue }
            // The invoice's own credits have paid for a share of its lines.
            let billed: Int64 = invoice.lines.reduce(0) { $0 + max(0, $1.total) }
            let share = rounding.line(credit.amount, times: own, over: seconds.reduce(0, +))
            var part = credit
            part.amount = max(paid.amount, rounding.line(share, times: invoice.cost, over: billed))
            part.creditedLines = [line]
            paid.amount -= part.amount
            paid.creditedLines.removeAll { $0 == line }
            if invoice.voidedAt == nil, invoice.status != .deleted { parts.append(part) }
        }
        return ([paid] + parts).filter { $0.amount < 0 }
    }

    /// Deletes the credits that wait for an invoice which is being voided or deleted.
    func dropCredits(for invoice: Invoice) throws(BillingStop) {
        for item: InvoiceItem in try work.all(work.billing.pendingItems.map(\.stem))
        where item.status == .pending && invoice.cost > 0 && item.billed.credits(invoice) {
            PendingItems(work: work).delete(item)
        }
    }

    /// The invoices of these lines whose money has not come, or is asked for again.
    private func unpaid(_ lines: [InvoiceLineID]) throws(BillingStop) -> [Invoice] {
        var found: [Invoice] = []
        for invoice: Invoice in try work.all(lines.map(\.invoice.stem)) where invoice.cost > 0 {
            let isReturned = try ReturnedDebit(work: work).isClaimed(invoice)
            if invoice.paidAt == nil || isReturned { found.append(invoice) }
        }
        return found
    }
}

extension Invoice {
    /// The part of its lines that its own credits have not paid for.
    fileprivate var cost: Int64 { total + returns.offset }
}

extension BilledAmount {
    func credits(_ invoice: Invoice) -> Bool {
        amount < 0 && creditedLines.contains { $0.invoice == invoice.id }
    }
}
