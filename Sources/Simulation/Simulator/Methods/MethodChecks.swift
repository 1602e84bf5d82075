import Connectors
import DebitLink
import Links
import Payments
import Processors

/// Compares a cluster's payments with the payers' money in the counterparts' journals.
struct MethodChecks {
    /// One payment of a payer, and the parts of it that have gone back.
    private struct Credit {
        let line: ProcessorLine
        let refunded: Int64
        let reclaimed: Int64
    }

    let books: GatewaySnapshot
    /// The ids of the open breaks at Adyen, which cannot be asked for a refusal that was lost.
    var reported: Set<String> = []
    private let hasWaitingNotices: Bool
    /// Both by the reference of their attempt.
    private var credits: [String: [Credit]] = [:]
    private var lines: [String: [ProcessorLine]] = [:]

    init(_ books: GatewaySnapshot, _ processors: [WorldProcessor]) {
        self.books = books
        hasWaitingNotices = processors.contains { $0.waitingNoticeCount > 0 }
        for journal in processors.map(\.lines) {
            for line in journal where line.kind != .payout {
                let attempt = ProcessorReference(line.reference)?.attempt ?? ""
                lines[attempt, default: []].append(line)
                guard line.kind == .credit else { continue }
                func sum(_ kind: ProcessorLine.Kind) -> Int64 {
                    journal.reduce(0) {
                        $1.kind == kind && $1.payment == line.payment ? $0 + $1.amount : $0
                    }
                }
                credits[attempt, default: []].append(
                    Credit(
                        line: line, refunded: sum(.refund) - sum(.refundFailed),
                        reclaimed: sum(.dispute)))
            }
        }
    }

    /// Empty once everything has ended, and both sides agree.
    var violations: [String] {
        var found = books.booksTotals.filter { $0 != 0 }.map {
            "P6 the books of a currency are out of balance by \($0)"
        }
        found += books.payments.compactMap(MovingRates.fault)
        let known = Set(books.payments.flatMap { $0.attempts.map(\.trace.reference) })
        found += credits.keys.sorted().filter { !known.contains($0) }.map {
            "P2 a payer has paid the attempt \($0), which the gateway does not have"
        }
        if Set(books.payments.map(\.terms.amount)).count != books.payments.count {
            found.append("P2 an order has two payments")
        }
        for payment in books.payments {
            if let fault = payment.attempts.lazy.compactMap({ fault($0, payment) }).first {
                found.append("P2 \(payment.id): \(fault); \(story(payment))")
            } else if isWaiting(payment) {
                found.append("P3 \(payment.id) waits; \(story(payment))")
            }
        }
        return found + (hasWaitingNotices ? ["P3 a notification is not acknowledged"] : [])
    }

    /// The methods of the payments that wait for a link's books, or disagree with its journal.
    func unsettledMethods(at link: String) -> [Instrument.Kind] {
        books.payments.compactMap { payment in
            payment.attempts.first {
                let hasMoney = $0.creditID != nil || payment.surpluses.contains(where: \.isHeld)
                return $0.trace.link == link
                    && (fault($0, payment) != nil || hasMoney && isWaiting(payment))
            }?.method.instrument.kind
        }
    }

    private func fault(_ attempt: Attempt, _ payment: Payment) -> String? {
        let reference = attempt.trace.reference
        guard lines[reference, default: []].count(where: { $0.kind == .request }) <= 1 else {
            return "its payer was asked twice"
        }
        let surpluses = payment.surpluses.filter { $0.attempt == attempt.number }
        let ours = surpluses.map(\.credit.id) + [attempt.creditID].compactMap(\.self)
        let theirs = isReturnedFirst(attempt) ? [] : credits[reference, default: []]
        let unconfirmed = payment.refunds.reduce(0) {
            isReported($1, payment) ? $0 + $1.amount : $0
        }
        guard ours.sorted() == theirs.map(\.line.payment).sorted() else {
            return "the credits \(ours) are booked, and \(theirs.map(\.line.payment)) were paid"
        }
        for credit in theirs {
            let there = [credit.line.amount, credit.refunded, credit.reclaimed]
            let lost = payment.disputes.reduce(0) { $1.status == .lost ? $0 + $1.amount : $0 }
            var here = [payment.amountReceived, payment.amountRefunded - unconfirmed, lost]
            if let surplus = surpluses.first(where: { $0.credit.id == credit.line.payment }) {
                let amount = surplus.amount.minorUnits
                here = surplus.state == .reclaimed ? [amount, 0, amount] : [amount, amount, 0]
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
        guard case .declined = attempt.state, attempt.trace.link == DebitConnector.kind,
            let paid = credits[attempt.trace.reference]
        else { return false }
        return paid.allSatisfy { $0.reclaimed == $0.line.amount && $0.refunded == 0 }
    }

    /// The merchant's due by currency: from the journals, or if it is converted from the ledger.
    var owed: [String: Int64] {
        var sums: [String: Int64] = [:]
        for payment in books.payments where !payment.isPaidToMerchant {
            guard let attempt = payment.attempts.last,
                let credit = credits[attempt.trace.reference]?.first(where: {
                    $0.line.payment == attempt.creditID
                })
            else { continue }
            let fees = MoneyChecks.fees
            let kept = credit.line.amount - credit.refunded - credit.reclaimed
            let disputeFee = credit.reclaimed > 0 ? fees.disputeMinorUnits : 0
            // The gateway bears what a payer gets twice.
            sums[payment.settlementCurrency.code, default: 0] +=
                payment.conversion == nil
                ? max(0, kept) - fees.fixedMinorUnits - disputeFee
                : payment.settlementLedger.filter(\.isPosted).reduce(0) { $0 + $1.merchantNet }
        }
        return sums
    }

    func story(_ payment: Payment) -> String {
        func word(_ state: Any) -> Substring { "\(state)".prefix { $0 != "(" } }
        let attempts = payment.attempts.map { attempt in
            let there = lines[attempt.trace.reference, default: []].map {
                "\($0.kind) \($0.amount)"
            }
            return "\(attempt.trace.reference) by \(attempt.method.instrument.kind.name) at "
                + "\(attempt.trace.link) is \(word(attempt.state)), "
                + "there \(there.joined(separator: ", "))"
        }
        let rest =
            payment.effects.map { "\($0.kind) \(word($0.state))" }
            + payment.refunds.map { "refund \(word($0.state))" }
            + payment.surpluses.map { "surplus \($0.reason.name) \($0.state)" }
        return (["\(payment.status)"] + attempts + rest).joined(separator: "; ")
    }

    /// The cases that the payments have met, each as often as it has occurred.
    var cases: [String] {
        books.payments.flatMap { payment in
            var names = payment.surpluses.map { "sent_back_\($0.reason.name)" }
            for attempt in payment.attempts {
                let kind = attempt.method.instrument.kind.name
                if attempt.creditID != nil { names.append("paid_\(kind)_at_\(attempt.trace.link)") }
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
