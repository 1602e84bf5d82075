import Clearing
import Payments
import ProcessorHost
import Processors

/// Compares a shop's payments with the payers' money in the counterparts' journals.
struct MethodChecks {
    let compared: [PaymentComparison]
    private let orders: [MethodShop.Order]
    /// The ids of the failed payments into which a copy has adopted a lost attempt. That has an
    /// unknown card in place of its method, so only `MoneyChecks` compares their money.
    private let resumed: [String]
    /// The ids of the open breaks at Adyen, which cannot be asked for a refusal that was lost.
    private let reported: Set<String>
    /// By the reference of their attempt.
    private let journaled: [String?: [JournaledPayment]]

    init(_ books: Books, _ shop: MethodShop) {
        compared = books.compared.filter {
            $0.payment.merchant == shop.merchant && !$0.payment.isAdopted
                && shop.kind(of: $0.payment.terms.amount.minorUnits) != nil
                && $0.payment.attempts.allSatisfy(\.isRegional)
        }
        orders = shop.orders
        resumed = books.compared.filter { one in
            let attempts = one.payment.attempts
            guard one.isRestored, attempts.first?.isRegional == true else { return false }
            return attempts.last?.method.instrument.lastFour == LastFour.blank
        }.map { "\($0.payment.id)" }
        let atAdyen = compared.filter { $0.processors.contains { $0.kind == .adyen } }
        reported = Set(atAdyen.flatMap(\.breaks).map(\.id))
        journaled = Dictionary(grouping: compared.flatMap(\.theirs), by: \.attempt)
    }

    var payments: [Payment] { compared.map(\.payment) }

    /// Empty once everything has ended, and both sides agree.
    var violations: [String] {
        var found: [String] = []
        if Set(payments.map(\.terms.amount)).count != payments.count {
            found.append("P2 an order has two payments")
        }
        let ids = Set(payments.map { "\($0.id)" }).union(resumed)
        found += orders.filter { !$0.isLost }.compactMap(\.id).filter { !ids.contains($0) }
            .map { "P1 \($0) is lost" }
        for one in compared where !one.hasCrossedRefund {
            let payment = one.payment
            if let fault = payment.attempts.lazy.compactMap({ fault($0, payment) }).first {
                found.append("P2 \(payment.id): \(fault); \(one.story)")
            } else if isWaiting(payment) {
                found.append("P3 \(payment.id) waits; \(one.story)")
            }
        }
        return found
    }

    /// The payments of an attempt's payer.
    private func credits(of attempt: Attempt) -> [JournaledPayment] {
        journaled[attempt.trace.reference, default: []].filter { $0.count(.credit) > 0 }
    }

    private func fault(_ attempt: Attempt, _ payment: Payment) -> String? {
        let lines = journaled[attempt.trace.reference, default: []].flatMap(\.lines)
        guard lines.count(where: { $0.kind == .request }) <= 1 else {
            return "its payer was asked twice"
        }
        let surpluses = payment.surpluses.filter { $0.attempt == attempt.number }
        let ours = surpluses.map(\.credit.id) + [attempt.creditID].compactMap(\.self)
        let theirs = isReturnedFirst(attempt) ? [] : credits(of: attempt)
        let unconfirmed = payment.refunds.reduce(0) {
            isReported($1, payment) ? $0 + $1.amount : $0
        }
        guard ours.sorted() == theirs.map(\.id).sorted() else {
            return "the credits \(ours) are booked, and \(theirs.map(\.id)) were paid"
        }
        for credit in theirs {
            let there = [credit.captured, credit.refunded, credit.sum(.dispute)]
            let lost = payment.disputes.reduce(0) { $1.status == .lost ? $0 + $1.amount : $0 }
            var here = [payment.amountReceived, payment.amountRefunded - unconfirmed, lost]
            if let surplus = surpluses.first(where: { $0.credit.id == credit.id }) {
                let amount = surplus.amount.minorUnits
                here = surplus.state == .reclaimed ? [amount, 0, amount] : [amount, amount, 0]
                if surplus.state == .repaid { here = [amount, 0, 0] }
            }
            if here != there { return "paid, refunded and reclaimed \(here) here, \(there) there" }
        }
        return nil
    }

    private func isWaiting(_ payment: Payment) -> Bool {
        let isUnsettled = payment.attempts.contains {
            $0.creditID != nil && !payment.isSettled(.capture(attempt: $0.number, number: 0))
        }
        return isUnsettled || payment.hasUnfinishedWork || payment.expires != nil
            || payment.surpluses.contains(where: \.isHeld)
            || payment.refunds.contains {
                if case .pending = $0.state { !isReported($0, payment) } else { false }
            }
    }

    /// Whether a refund is left to an operator. The journal then has to lack it.
    func isReported(_ refund: Refund, _ payment: Payment) -> Bool {
        guard case .pending = refund.state else { return false }
        return reported.contains("\(payment.id):unconfirmed-\(refund.number)")
    }

    /// Whether a bank's statement with a debit's return has overtaken the one with its credit.
    func isReturnedFirst(_ attempt: Attempt) -> Bool {
        let paid = credits(of: attempt)
        guard case .declined = attempt.state, paid.first?.kind == .sepa else { return false }
        return paid.allSatisfy { $0.sum(.dispute) == $0.captured && $0.refunded == 0 }
    }

    /// The cases that the payments have met, each as often as it has occurred.
    var cases: [String] {
        payments.flatMap { payment in
            var names = payment.surpluses.map { "sent_back_\($0.reason.name)" }
            for attempt in payment.attempts {
                let kind = attempt.method.instrument.kind.name
                if attempt.creditID != nil { names.append("paid_\(kind)_at_\(attempt.trace.link)") }
                if isReturnedFirst(attempt) { names.append("debit_returned_first") }
                if let failure = attempt.failure {
                    names.append(failure.reason == .attemptExpired ? "expired" : "failed")
                }
            }
            for effect in payment.effects where payment.amountReceived > 0 {
                if case .withdrawn = effect.state { names.append("paid_after_close_began") }
            }
            names += payment.refunds.map {
                if case .failed = $0.state { "refund_failed" } else { "refund" }
            }
            names += payment.surpluses.filter { $0.refunds.count > 1 }.map { _ in "sent_back_again"
            }
            names += payment.disputes.map { _ in "reclaimed" }
            if payment.conversion != nil, payment.amountReceived > 0 { names.append("converted") }
            return names
        }
    }
}
