import Chaos
import Clearing
import Payments
import Primitives
import Processors
import Records

/// Holds every period of a workload's subscriptions against the journals of the counterparts.
struct BillingChecks {
    private let books: BillingBooks
    private let office: BillingOffice
    /// Those of its invoices.
    private var payments: [PaymentID: Payment] = [:]
    /// The charges of each period, and of each invoice for no period.
    private(set) var charges: [String: [JournaledPayment]] = [:]
    /// The attempts whose hold has expired or whose capture has failed at a processor.
    private var lapsed: Set<String?> = []
    /// The attempts of the adopted payments that a break has named.
    private var reported: Set<String> = []
    private(set) var strays: [String] = []
    /// Whether cards were stopped, so that invoices are tried late or never.
    var hasStops = false

    /// An invoice that is younger may still wait for its hour, or for a repeated attempt.
    private static let recentMilliseconds = 2 * CivilDay.milliseconds

    init(_ books: BillingBooks, _ money: Books, _ office: BillingOffice) {
        (self.books, self.office) = (books, office)
        let byID = Dictionary(books.invoices.map { ($0.id, $0) }) { $1 }
        let paidBy = Dictionary(books.invoices.map { ($0.payment, $0) }) { $1 }
        let customers = office.scope.customers.union(books.subscriptions.map(\.customer))
        var own: [String: Invoice] = [:]
        var owed: Set<String> = []
        for payment in money.payments {
            let invoice = paidBy[payment.id] ?? payment.terms.details.invoice.flatMap { byID[$0] }
            if invoice != nil { payments[payment.id] = payment }
            // The runner's own sales have no customer.
            let isOwn =
                payment.terms.details.customer.map(customers.contains)
                ?? (payment.isAdopted && office.isUndisturbed)
            for reference in payment.attempts.map(\.trace.reference) {
                own[reference] = invoice
                if isOwn { owed.insert(reference) }
                if payment.isAdopted, office.witness.reported.contains("\(payment.id)") {
                    reported.insert(reference)
                }
            }
        }
        for one in money.journaled where one.count(.expiry) + one.count(.captureFailed) > 0 {
            lapsed.insert(one.attempt)
        }
        // A copy may hear of a hold before it hears that its original has closed it.
        for one in money.journaled
        where office.run.operations.restoreCount > 0 && one.count(.cancel) > 0 {
            lapsed.insert(one.attempt)
        }
        for charge in money.journaled where charge.captured > 0 {
            let reference = charge.attempt ?? ""
            let first = office.witness.invoicesByAttempt[reference]
            guard let invoice = own[reference] ?? first, customers.contains(invoice.customer) else {
                if owed.contains(reference) { strays.append("P2 no invoice has \(charge.story)") }
                continue
            }
            if let first, first.customer != invoice.customer {
                strays.append("P2 \(invoice.id) has taken the charge of \(first.id)")
            }
            // The operator refunds each charge that a break names as a double. Only a host's sale
            // may look like one, as it names no invoice.
            let isNamed = charge.kind != nil && !charge.hasOwnActs
            if office.isUndisturbed || isNamed, charge.refunded > 0 {
                strays.append("P2 the charge of \(invoice.id) was refunded: \(charge.story)")
            }
            charges[invoice.subject, default: []].append(charge)
        }
    }

    func isCharged(_ invoice: Invoice) -> Bool { charges[invoice.subject] != nil }

    /// Whether its payment has lost its money at the processor, and its customer owes that again.
    /// Only a step, or another workload's days, can bring that about.
    func isOwedAgain(_ invoice: Invoice) -> Bool {
        guard !office.isUndisturbed, invoice.paidAt != nil, !isCharged(invoice),
            let last = payment(of: invoice)?.attempts.last
        else { return false }
        // The journal has no line for a call that was refused.
        let isRefused = office.run.scenario.has(.acquirerRefusing) && last.collectible == 0
        guard isRefused || lapsed.contains(last.trace.reference) else { return false }
        return invoice.receipts.contains { $0.payment == invoice.payment && $0.amount == 0 }
    }

    /// - Parameter settled: the books before the last cancellations, which end all collection.
    func violations(settled: BillingBooks?) -> [String] {
        let twice = charges.filter { $0.value.count > 1 }.sorted { $0.key < $1.key }
        var found = twice.map { "P2 \($0.key) was charged as \($0.value.map(\.story))" } + strays
        found += books.invoices.compactMap(moneyFault) + numberFaults
        for case let state? in [settled, books] {
            let invoices = Dictionary(grouping: state.invoices, by: \.subscription)
            for one in state.subscriptions {
                let own = invoices[one.id] ?? []
                let faults =
                    [periodFault(of: one, own, at: state.time)]
                    + own.map { collectionFault(of: $0, one, at: state.time) }
                for case let fault? in faults where !found.contains(fault) { found.append(fault) }
            }
        }
        return found
    }

    /// The rare things that have happened.
    var cases: [String] {
        let adopted = payments.values.filter { $0.isAdopted && $0.terms.details.invoice != nil }
        let failed = books.subscriptions.filter {
            $0.cancellationDetails.reason == "payment_failed"
        }
        let interrupted = payments.values.filter {
            $0.statusName == .succeeded && $0.attempts.count > 1
        }
        let replaced = adopted.filter { $0.statusName == .canceled }.map { _ in "lost_hold_ended" }
        let delayed = payments.values.filter { $0.attempts.last?.presence.delaysCapture == true }
            .map { $0.amountReceived > 0 ? "capture_delayed" : "authorization_released" }
        let missed = books.invoices.filter(office.witness.wasMissed)
        let behind = Dictionary(grouping: missed, by: \.subscription).filter { $0.value.count > 1 }
        return behind.map { _ in "canceled_behind" } + delayed
            + books.invoices.compactMap { $0.billedPeriod == nil ? nil : "period" }
            + adopted.map { _ in "charge_adopted" } + failed.map { _ in "canceled_for_debt" }
            + interrupted.map { _ in "attempt_repeated" }
            + replaced
    }

    /// Each period that began before the subscription's end has one invoice, which was finalized
    /// after the first attempt of the last one.
    private func periodFault(
        of subscription: Subscription, _ invoices: [Invoice], at now: Timestamp
    ) -> String? {
        let billed =
            invoices
            .compactMap { invoice in invoice.billedPeriod.map { (invoice: invoice, period: $0) } }
            .sorted { $0.period.start < $1.period.start }
        var (end, last) = (subscription.startDate, Invoice?.none)
        for (invoice, period) in billed {
            guard period.start.seconds == end.seconds else {
                let fault = period.start < end ? "twice" : "never"
                return "P2 \(subscription.id) was billed \(fault) from \(min(period.start, end))"
            }
            if period.end > period.start.advanced(byMilliseconds: subscription.longestPeriod) {
                return "P2 \(invoice.id) bills several periods at the price of one"
            }
            if let last, !follows(invoice, last) {
                return "P2 \(course(of: invoice)) has overtaken \(course(of: last))"
            }
            if let ended = subscription.status.ended, period.start > ended {
                return "P2 \(invoice.id) bills a period after the end of \(subscription.id)"
            }
            (end, last) = (period.end, invoice)
        }
        // One whose first invoice was never paid has no further period.
        if case .incompleteExpired = subscription.status { return nil }
        if let ended = subscription.status.ended {
            return end.seconds >= ended.seconds
                ? nil : "P2 \(subscription.id) ended at \(ended), and is billed only until \(end)"
        }
        return end.advanced(byMilliseconds: Self.recentMilliseconds) > now
            ? nil : "P3 \(subscription.id) is billed only until \(end)"
    }

    private func course(of invoice: Invoice) -> String {
        let own = payments.values.filter { $0.terms.details.invoice == invoice.id }
            .sorted { $0.created < $1.created }.map { payment in
                let attempts = payment.attempts.map { "\($0.created) \($0.state)" }
                return "\(payment.id) of \(payment.created), \(payment.statusName), \(attempts)"
            }
        let number = invoice.finalization?.number?.sequence ?? 0
        return "\(invoice.id) (number \(number), \(invoice.status), \(own))"
    }

    private func follows(_ invoice: Invoice, _ last: Invoice) -> Bool {
        guard let number = invoice.finalization?.number else { return true }
        guard let earlier = last.finalization?.number else { return last.collection == .none }
        guard earlier.sequence < number.sequence else { return false }
        let (own, other) = (payment(of: invoice), payment(of: last))
        // The merchant releases a held invoice at any time, and a stopped card is not sent.
        guard let own, let other, !own.isAdopted, !other.isAdopted,
            !office.released.contains(last.id), !office.witness.stopped.contains(last.id),
            !hasStops, let first = other.attempts.first
        else { return true }
        // The first attempt was that of a payment which has been replaced.
        return first.created <= own.created || isReplaced(last)
    }

    /// Whether its first payment was a lost hold that has ended.
    private func isReplaced(_ invoice: Invoice) -> Bool {
        payments.values.contains {
            $0.terms.details.invoice == invoice.id && $0.id != invoice.payment
                && ($0.isAdopted || $0.amountCaptured > 0) && $0.statusName == .canceled
        }
    }

    /// An invoice is paid if, and only if, it was charged.
    private func moneyFault(of invoice: Invoice) -> String? {
        if case .paid(_, let isOutOfBand) = invoice.status, !isOwedAgain(invoice) {
            let needsCharge = isOutOfBand || invoice.amountDue > 0
            guard isCharged(invoice) == needsCharge else {
                return "P2 \(invoice.id) is paid, and has \(needsCharge ? "no" : "a") charge"
            }
            if let receipt = invoice.receipts.first(where: { $0.payment == invoice.payment }),
                receipt.amount != invoice.amountPaid
            {
                return "P2 \(invoice.id) was charged, and is owed again"
            }
        } else if let own = charges[invoice.subject], !isUnclaimed(own, by: invoice) {
            return "P1 \(invoice.id) was charged, and is \(invoice.status): \(own.map(\.story))"
        }
        return nil
    }

    /// A host's sale that a restore has lost names no invoice, so only an attempt can claim it.
    private func isUnclaimed(_ sales: [JournaledPayment], by invoice: Invoice) -> Bool {
        let known = payment(of: invoice)?.attempts.map(\.trace.reference) ?? []
        return !office.isUndisturbed && invoice.collection == .none
            && sales.allSatisfy {
                $0.kind == nil && !known.contains($0.id) && reported.contains($0.id)
            }
    }

    /// A good card always pays, also for the periods that a cancellation has found overdue.
    private func collectionFault(
        of invoice: Invoice, _ subscription: Subscription, at now: Timestamp
    )
        -> String?
    {
        guard invoice.reason == .cycle, !hasStops, !office.debtors.contains(invoice.customer),
            let period = invoice.billedPeriod
        else { return nil }
        let ends = payment(of: invoice)?.attempts.map { $0.failure?.reason.declineCode ?? "-" }
        let isOwed = subscription.status.ended == nil || office.witness.wasMissed(invoice)
        let isOld = period.start.advanced(byMilliseconds: Self.recentMilliseconds) < now
        let isLate = invoice.paidAt == nil && isOld && isOwed
        guard invoice.attemptCount > 1 || isLate, !wasDeclined(invoice.customer) else { return nil }
        return isLate
            ? "P3 \(invoice.id) is \(invoice.status), \(invoice.collection): \(ends ?? [])"
            : "P3 a fault of the gateway counts for \(invoice.id): \(ends ?? [])"
    }

    /// Whether a step that declines good cards has met this customer, or has stopped its card by
    /// the payments of others.
    func wasDeclined(_ customer: CustomerID) -> Bool {
        office.run.scenario.has(.acquirerDeclining)
            && books.invoices.filter { $0.customer == customer }.contains {
                office.witness.stopped.contains($0.id)
                    || payment(of: $0)?.attempts.contains(where: \.wasDeclined) == true
            }
    }

    private var numberFaults: [String] {
        let wrong = zip(books.numbers.sorted(), UInt64(1)...).first { $0 != $1 }
        return wrong.map { ["P2 invoice number \($0) stands in the place of \($1)"] } ?? []
    }

    private func payment(of invoice: Invoice) -> Payment? {
        invoice.payment.flatMap { payments[$0] }
    }
}

extension Attempt {
    var wasDeclined: Bool { if case .declined = state { true } else { false } }
}

extension Invoice {
    /// Nil for an invoice of prorations alone.
    var billedPeriod: Period? {
        let whole = lines.filter { !$0.billed.isProration }
        // A pending item comes first, and has a period of its own.
        return (whole.first { $0.item == nil } ?? whole.first)?.billed.period
    }

    /// The same in a copy and its original, whatever ids they give.
    fileprivate var subject: String {
        guard let period = billedPeriod, let subscription else { return "\(id)" }
        return "the period of \(subscription) from \(period.start)"
    }
}

extension Subscription {
    /// In milliseconds. The shop's trials are shorter than their prices' periods.
    fileprivate var longestPeriod: Int64 {
        let terms = items.first?.price.recurring
        let days = terms?.interval == .day ? 1 : terms?.interval == .week ? 7 : 31
        return Int64(days * (terms?.count ?? 1)) * CivilDay.milliseconds
    }
}
