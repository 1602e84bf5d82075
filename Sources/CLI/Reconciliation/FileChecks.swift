package import Admin
import Clearing
import Payments
import Primitives

// A real host or bank has no journal for us. The nodes compare each line of its files with the
// ledger as they read it, and keep a break for each that differs or is overdue. This adds up the
// outcome, so that the report can tell confirmed money from money that no file has yet.
extension ReconciliationReport {
    /// A host or a bank that is known only by its files.
    public struct FileSource: Codable, Hashable, Sendable {
        public var name: String
        public var isBank: Bool
        /// The files that all shards have read; nil for a source without a folder.
        public var files: Int?
        /// The last day that those close.
        public var closedDay: String?
        /// Payments or payouts whose money its files have in full.
        public var confirmed = 0
        /// Those with money that no file has yet.
        public var awaited = 0
        /// Open holds, which no file shows.
        public var holds = 0
    }

    private mutating func place(of name: String, isBank: Bool) -> Int {
        if let place = fileSources.firstIndex(where: { $0.name == name }) { return place }
        fileSources.append(FileSource(name: name, isBank: isBank))
        return fileSources.count - 1
    }

    /// - Parameter payment: with one attempt, at a host without a journal.
    mutating func tally(_ payment: PaymentRecord) {
        let attempt = payment.attempts[0]
        let (unit, place) = (
            payment.unit(of: attempt), place(of: attempt.trace.link, isBank: false)
        )
        let refunded = payment.refundedAmount(of: attempt)
        let (filedCaptures, filedRefunds) = (payment.settledCaptures, payment.settledRefunds)
        var total = Totals(currency: payment.currency, ours: Sums(), theirs: Sums())
        total.ours.held = unit.amount(attempt.heldAmount)
        total.ours.captured = unit.amount(attempt.capturedAmount)
        total.ours.refunded = unit.amount(refunded)
        total.theirs.captured = unit.amount(filedCaptures ?? 0)
        total.theirs.refunded = unit.amount(filedRefunds ?? 0)
        add(
            ReconciliationReport(
                paymentCount: 0, attemptCount: 1, transactionCount: 0, breaks: [], inFlight: [],
                totals: [total]))
        let settled = unit.amount(payment.settledAmount ?? 0)
        add(settled, payment.currency, to: \.settledInLedger)
        add(settled, payment.currency, to: \.settledByAcquirers)
        let (code, ours, theirs) = (payment.currency, total.ours, total.theirs)
        reasons.add(-ours.held, code, to: .held, .holds)
        reasons.add(theirs.captured - ours.captured, code, to: .captured, .notReported)
        reasons.add(theirs.refunded - ours.refunded, code, to: .refunded, .notReported)
        reasons.add(-settled, code, to: .received, .withoutJournal)
        if attempt.heldAmount > 0 { fileSources[place].holds += 1 }
        if attempt.capturedAmount > filedCaptures ?? 0 || refunded > filedRefunds ?? 0 {
            fileSources[place].awaited += 1
        } else if attempt.capturedAmount > 0 {
            fileSources[place].confirmed += 1
        }
        if let reason = payment.openWork(on: attempt, hasMoved: false) {
            note(payment.id, "attempt \(attempt.number): \(reason)")
        } else if payment.hasPendingRefund(of: attempt) {
            note(payment.id, "a refund is pending")
        }
    }

    /// - Parameter payout: at a bank without a journal.
    mutating func tally(_ payout: PayoutRecord) {
        let place = place(of: payout.bank, isBank: true)
        payoutCount += 1
        switch payout.state {
        case .pending, .canceled, .failed: break
        case .unknown: note(payout.id, "the bank has not confirmed it")
        case .accepted: fileSources[place].awaited += 1
        case .paid:
            fileSources[place].confirmed += 1
            add(payout.amount, payout.currency, to: \.paidOutInLedger)
            add(payout.amount, payout.currency, to: \.paidOutByBank)
        }
    }

    /// Adds the nodes' own findings: their breaks, their files, and a restore's open windows.
    ///
    /// - Parameter journals: the sources whose journals were compared.
    package mutating func add(_ page: SettlementPage, journals: Set<String>) {
        for source in page.sources
        where !journals.contains(source.name) && page.linksWithBooks?.contains(source.name) != true
            && (source.readThrough > 0 || fileSources.contains { $0.name == source.name })
        {
            let place = place(of: source.name, isBank: source.isBank)
            fileSources[place].files = source.readThrough
            fileSources[place].closedDay = source.closedDay
        }
        fileSources.sort { $0.name < $1.name }
        for found in page.breaks {
            if found.id.hasPrefix(ClearingBreak.prefix(ofCapturesOf: found.subject)) {
                leaveRefusedCapture(of: found.subject)
            }
            guard found.resolution == nil else { continue }
            guard found.kind != ClearingBreak.Kind.unproven.rawValue else {
                // Books and journals show whether such an order has moved money. Files do not.
                if fileSources.contains(where: { $0.name == found.source }) {
                    note(found.id, found.detail)
                }
                continue
            }
            add(
                .init(rawValue: found.kind) ?? .state, found.source, reference: found.id,
                payment: PaymentID(found.subject)?.description, found.detail)
        }
        // A journal has the window's money too, which is then a break.
        for doubt in page.doubts ?? [] where !journals.contains(doubt.source) {
            doubts.append(doubt.source)
            note(
                doubt.source,
                "money may have moved in the window of doubt from \(doubt.from) until "
                    + "\(doubt.until): it awaits \(doubt.awaits ?? "its records")")
        }
    }
}
