import Clearing
import Payments
import Primitives
import ProcessorHost
import Processors

/// Holds each order against the books of the counterparts, after the operator has refunded the
/// doubles that breaks have named.
struct RestoreChecks {
    let money: Books
    let book: OrderBook
    let staff: RestoreOperator
    /// Payments whose answers were given before a moment that the archive has.
    let archived: [String]
    /// Whether the links promise that not even a named double charge occurs.
    let chargesOnce: Bool

    var violations: [String] {
        let ids = Set(money.payments.map { "\($0.id)" })
        return book.orders.compactMap(fault) + payoutFaults
            + archived.filter { !ids.contains($0) }.map { "P1 \($0) was archived, and is gone" }
    }

    /// The rare fates that the orders with a lost charge have had.
    var cases: [String] {
        book.orders.map(payments(of:)).flatMap { all -> [String] in
            let lost = all.map(\.payment).filter(\.isAdopted)
            let retries = all.filter { !$0.payment.isAdopted }
            guard !lost.isEmpty, all.count > 1 else { return [] }
            let offline = retries.compactMap(\.payment.offline)
            let fates: KeyValuePairs<String, Bool> = [
                "two_lost_halves": lost.count > 1,
                "double_with_lost_refund": lost.flatMap(\.refunds).contains { refund in
                    retries.contains { refund.created < $0.payment.created }
                },
                "device_sale_lost": offline.contains { $0.device != nil },
                "retry_deferred": offline.contains { $0.device == nil },
                "retry_unheard": retries.contains { $0.theirs.isEmpty },
                "twin_was_hold": retries.flatMap(\.theirs).contains { $0.captured == 0 },
            ]
            return fates.filter(\.value).map(\.key)
        }
    }

    private func payments(of order: OrderBook.Order) -> [PaymentComparison] {
        money.compared.filter { order.has(amount: $0.payment.terms.amount.minorUnits) }
    }

    private func fault(of order: OrderBook.Order) -> String? {
        let payments = payments(of: order)
        // A payer may pay a code that the bank has closed unpaid, and rightly gets that back.
        let closed = payments.filter {
            $0.theirs.contains { $0.count(.cancel) + $0.count(.expiry) + $0.count(.decline) > 0 }
        }
        // So may one whose prompt reaches the processor only after the close has found nothing.
        let overtaken = payments.filter { $0.causes.contains(.unprovenClose) }
        let late =
            (closed + overtaken).flatMap(\.payment.surpluses).map(\.credit.id)
            + closed.filter(\.isReturnedCredit).flatMap(\.theirs).map(\.id)
        let charges = money.journaled.filter {
            $0.attempt != nil && $0.captured > 0 && order.has(amount: $0.lines[0].amount)
                && !(late.contains($0.id) && $0.refunded == $0.captured)
        }
        return fault(of: order, charges, payments).map {
            "\($0): the order of \(order.amount), told as \(order.payments), has "
                + "\(charges.map(\.story)) and \(payments.map { "\($0.payment.id) \($0.story)" })"
        }
    }

    private func fault(
        of order: OrderBook.Order, _ charges: [JournaledPayment], _ payments: [PaymentComparison]
    ) -> String? {
        guard payments.allSatisfy({ $0.payment.merchant == order.merchant }) else {
            return "P2 another merchant has the payment"
        }
        guard !charges.isEmpty else { return nil }
        if !staff.canceled.isDisjoint(with: order.payments) { return "P2 charged after its cancel" }
        // The shops refund only parts, and the operator only what a break has named.
        let kept = charges.filter { $0.captured > $0.refunded }
        if kept.count(where: { $0.captured > $0.refunded + $0.disputed }) > 1 {
            return "P2 charged twice and not named"
        }
        if kept.isEmpty { return "P2 the only charge was refunded as a double" }
        if chargesOnce, charges.count > 1 { return "P2 charged twice at a link that promises once" }
        if charges.count(where: { $0.kind == .sepa }) > 1 {
            return "P2 a debit was collected twice"
        }
        if !order.has(amount: kept[0].captured) { return "P2 captured twice" }
        let refunds = kept[0].lines.filter { $0.kind == .refund }.map(\.amount)
        // A repetition waits for the window, and is refused after it.
        if Set(refunds).count < refunds.count { return "P2 refunded twice" }
        let shown = payments.flatMap(\.theirs).map(\.id)
        if !charges.allSatisfy({ shown.contains($0.id) }) { return "P1 no payment has the charge" }
        return payments.contains { isFailedByGuess($0) && !isUnlinked($0, to: charges) }
            ? "P1 paid, and shown as failed" : nil
    }

    /// Whether a host has made the charges for attempts that a restore has lost: before this retry,
    /// or as this payment's fallback. A host's line names no payment, so nothing links the two.
    private func isUnlinked(_ one: PaymentComparison, to charges: [JournaledPayment]) -> Bool {
        let own = one.payment.attempts.map(\.trace.reference)
        guard one.isRestored, let first = own.first else { return false }
        return charges.allSatisfy { charge in
            guard charge.kind == nil, let attempt = charge.attempt else { return false }
            // An archived offline payment waits for the host's file.
            return attempt < first || one.payment.offline == nil && !own.contains(attempt)
        }
    }

    /// A retry has rightly failed if its own message to the host was reversed, or if its request
    /// for a new code or prompt never reached the processor.
    private func isFailedByGuess(_ one: PaymentComparison) -> Bool {
        guard one.payment.statusName == .requiresPaymentMethod else { return false }
        if one.payment.attempts.last?.isRegional == true, one.theirs.isEmpty { return false }
        guard let last = one.payment.attempts.last, case .reversed = last.state else { return true }
        // A Pix bank's id is too short to name a payment, so a retry's new code may end unpaid.
        let isNewCode =
            one.isRestored && !one.payment.isAdopted && one.theirs.contains { $0.kind == .pix }
            && one.theirs.allSatisfy { $0.captured == $0.refunded }
        return last.arrangement != nil && !isNewCode
    }

    private var payoutFaults: [String] {
        let paid = money.bank.acceptedPayouts
        let named = staff.doubles.map(\.subject)
        // Another workload's payout, or a scheduled one, may have the same amount.
        let others = money.payouts.filter {
            !$0.isAdopted
                && ($0.terms.description != nil || $0.terms.period != nil || !$0.metadata.isEmpty)
        }.map { "\($0.id)" }
        var found = book.payouts.compactMap { amount -> String? in
            let ids = paid.filter { $0.amount == amount && !others.contains($0.reference) }.map(
                \.reference
            ).sorted()
            return ids.count - 1 > ids.count(where: named.contains)
                ? "P2 the payout of \(amount) was paid as \(ids), and no break names that" : nil
        }
        for id in staff.canceled.intersection(paid.map(\.reference)).sorted() {
            found.append("P2 \(id) was paid after its cancel")
        }
        if Set(paid.map(\.reference)).count < paid.count {
            found.append("P2 an order was paid twice")
        }
        // Refunds may follow a payout, so only the captures bound it.
        let (sum, captured) = (
            paid.reduce(0) { named.contains($1.reference) ? $0 : $0 + $1.amount },
            money.journaled.reduce(0) { $1.attempt == nil ? $0 : $0 + $1.captured }
        )
        return found + (sum > captured ? ["P6 \(sum) were paid out of \(captured)"] : [])
    }
}
