import Payments
import Primitives

/// Decides what follows a running attempt that has brought no money. The caller stores the invoice.
struct Dunning {
    let work: BillingWork

    enum Failure {
        case declined
        /// The issuer has declined, and wants the payer to pass a challenge.
        case unauthenticated
        /// No issuer has answered.
        case interrupted
    }

    /// Interrupted attempts are repeated without counting for so long. Then they count, so that a
    /// subscription that no link can charge does not wait for ever.
    private static let patienceDayCount = 3

    func fail(_ invoice: inout Invoice, _ failure: Failure) throws(BillingStop) {
        guard invoice.tentative == nil else {
            return try TentativeInvoice(work: work).undo(&invoice)
        }
        invoice.waitsFor = nil
        if failure == .interrupted, invoice.isAutomatic, invoice.autoAdvance,
            invoice.interrupted != .held, let finalized = invoice.finalization?.at
        {
            let days = try work.settings().retryDays.prefix(invoice.attemptCount).reduce(0, +)
            if work.now < finalized.adding(days: days + Self.patienceDayCount) {
                invoice.collection = .scheduled(at: work.now.adding(seconds: 600))
                return
            }
        }
        if invoice.isAutomatic || invoice.attemptCount == 0 { invoice.attemptCount += 1 }
        tellFailure(of: &invoice)
        if failure == .unauthenticated { work.tell(.invoiceActionRequired, invoice.id.row) }
        try planNext(&invoice)
    }

    /// - Parameters:
    ///   - isPending: whether a processor may still charge, so that the attempt keeps running.
    ///   - isTold: whether the merchant knows of this challenge already.
    func challenge(
        _ invoice: inout Invoice, of method: PaymentMethodID?, isPending: Bool, isTold: Bool
    ) throws(BillingStop) {
        guard invoice.tentative == nil else {
            return try TentativeInvoice(work: work).undo(&invoice)
        }
        invoice.waitsFor = .payer
        // A retry with this card would only end the challenge, and ask for another.
        if invoice.isAutomatic { invoice.refusedMethod = method }
        // Without the payer the challenge follows a decline, which shows as a charge and counts.
        let isFirstDecline = invoice.attemptCount == 0 && invoice.chargeNumber != nil
        if !isPending, invoice.isAutomatic || isFirstDecline {
            invoice.attemptCount += 1
            tellFailure(of: &invoice)
        }
        if !isTold { work.tell(.invoiceActionRequired, invoice.id.row) }
        if isPending {
            try Standing(work: work).fallBehind(on: invoice, isLastAttempt: false)
        } else {
            try planNext(&invoice)
        }
    }

    /// A challenge has failed or expired after its attempt had ended.
    func abandonChallenge(_ invoice: inout Invoice) {
        invoice.waitsFor = nil
        // An attempt without the payer was counted and told at once.
        guard invoice.attemptCount == 0 else { return }
        invoice.attemptCount = 1
        tellFailure(of: &invoice)
    }

    private func tellFailure(of invoice: inout Invoice) {
        invoice.failureCount += 1
        if invoice.isAutomatic { work.billing.isDelinquent = true }
        work.tell(.invoicePaymentFailed, invoice.id.row)
    }

    private func planNext(_ invoice: inout Invoice) throws(BillingStop) {
        let (earlier, place) = (invoice.interrupted, max(1, invoice.attemptCount) - 1)
        (invoice.collection, invoice.interrupted) = (earlier, .none)
        var isLast = false
        let status = try work.subscription(invoice.subscription)?.status
        // A first invoice that fails at once waits for its payer, and is not retried.
        let isFirst = if case .incomplete = status { true } else { false }
        if earlier == .none, invoice.autoAdvance, !isFirst, !work.isCustomerGone {
            let days = try work.settings().retryDays
            isLast = place >= days.count
            invoice.autoAdvance = !isLast
            if !isLast { invoice.collection = .scheduled(at: work.now.adding(days: days[place])) }
        }
        work.put(invoice)
        try Standing(work: work).fallBehind(on: invoice, isLastAttempt: isLast)
    }
}

extension Invoice {
    fileprivate var isAutomatic: Bool {
        if case .running(true, _) = collection { true } else { false }
    }
}
