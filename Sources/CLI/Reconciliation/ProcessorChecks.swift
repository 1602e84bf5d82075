import Admin
import Connectors

/// A processor's captures and refunds under one attempt, from its batches and its listing.
struct ListedLines {
    /// Each movement once.
    private(set) var all: [BookLine] = []
    /// The sum that the batches which the gateway has read settle.
    private(set) var settled: Int64 = 0
    /// The sum of the captures that these batches take back; negative.
    private(set) var returned: Int64 = 0
    private(set) var isUnread = false
    /// Whether the processor lists all that it has, so that absence is a proof.
    let isComplete: Bool

    init(isComplete: Bool) { self.isComplete = isComplete }

    /// - Parameter isRead: nil for a line of the listing.
    mutating func add(_ line: BookLine, isRead: Bool?) {
        if line.id.isEmpty || !all.contains(where: { $0.kind == line.kind && $0.id == line.id }) {
            all.append(line)
        }
        if isRead == false { isUnread = true }
        if isRead == true, [.capture, .refund, .refundReturned].contains(line.kind) {
            settled += line.gross.units
        }
        if isRead == true, line.kind == .captureReturned { returned += line.gross.units }
    }

    func sum(_ kind: BookLine.Kind) -> Int64 {
        all.reduce(0) { $1.kind == kind ? $0 + $1.gross.units : $0 }
    }
}

// Compares an attempt at a processor with that processor's books. They show no holds.
//
//   they have                   a break when
//   --------------------------  ------------------------------------------------
//   a capture                   we have none, or another amount
//   refunds                     they exceed ours
//   less than we have           their listing is complete; a batch proves nothing
//   lines in batches, all read  the ledger has settled another sum
extension ReconciliationReport {
    /// - Parameter payment: with the one attempt that the lines are about.
    /// - Parameter source: see `BookSpool.reasonOfSettled`.
    mutating func check(
        _ payment: PaymentRecord, hasMoved: Bool, _ theirs: ListedLines,
        from source: Difference.Reason
    ) {
        let attempt = payment.attempts[0]
        // Banks credit a debit that they reject, and take it back.
        if attempt.state == .declined, !theirs.all.isEmpty,
            theirs.all.allSatisfy({ $0.kind != .refund }),
            theirs.sum(.capture) + theirs.sum(.chargeback) == 0
        {
            return check(
                payment, hasMoved: hasMoved, ListedLines(isComplete: theirs.isComplete),
                from: source)
        }
        let (unit, settled) = (payment.unit(of: attempt), payment.settledAmount ?? 0)
        // The ledger has neither line of a capture that has failed before it was adopted.
        let hasOtherCapture = ![0, attempt.capturedAmount].contains(theirs.sum(.capture))
        let theirSettled = theirs.settled + (hasOtherCapture ? theirs.returned : 0)
        // A debit that has come back is a dispute with us.
        let captured =
            theirs.sum(.capture)
            + (payment.cases == nil || attempt.capturedAmount == 0 || hasOtherCapture
                ? theirs.sum(.captureReturned) : 0)
        let (refunded, ourRefunded) = (-theirs.sum(.refund), payment.refundedAmount(of: attempt))
        var total = Totals(currency: payment.currency, ours: Sums(), theirs: Sums())
        (total.ours.captured, total.ours.refunded) = (
            unit.amount(attempt.capturedAmount), unit.amount(ourRefunded)
        )
        (total.theirs.captured, total.theirs.refunded) = (
            unit.amount(captured), unit.amount(refunded)
        )
        add(
            ReconciliationReport(
                paymentCount: 0, attemptCount: 1, transactionCount: theirs.all.count, breaks: [],
                inFlight: [], totals: [total]))
        add(unit.amount(settled), payment.currency, to: \.settledInLedger)
        // The nodes have the break of a failed capture, whose return may be in no batch yet.
        // Only the last capture counts: the processor's own may follow our refused one.
        let last = payment.effects.last { $0.kind == .capture && $0.attempt == attempt.number }
        let hasFailed = last?.state == .refused
        let counted = unit.amount(hasFailed ? settled : theirSettled)
        add(counted, payment.currency, to: \.settledByAcquirers)
        let claimed = source == .withoutPayment ? unit.amount(theirs.settled) : counted
        reasons.add(-claimed, payment.currency, to: .received, source)
        reasons.add(claimed - counted, payment.currency, to: .received, .returned)
        if let reason = payment.openWork(on: attempt, hasMoved: hasMoved) {
            return note(payment.id, "attempt \(attempt.number): \(reason)")
        }
        if payment.hasPendingRefund(of: attempt) { return note(payment.id, "a refund is pending") }
        if theirs.isUnread { return note(payment.id, "its batch is not read yet") }
        func differ(_ kind: Break.Kind, _ what: String, _ ours: Int64, _ theirs: Int64) {
            add(
                kind, attempt.trace.link, reference: attempt.trace.reference, payment: payment.id,
                "\(what) with us \(unit.text(ours)), with them \(unit.text(theirs))")
        }
        if let other = theirs.all.first(where: { $0.gross.currency != payment.currency }) {
            return add(
                .currency, attempt.trace.link, reference: attempt.trace.reference,
                payment: payment.id,
                "\(payment.currency) with us, \(other.gross.currency) with them")
        }
        guard !hasFailed else { return }
        if captured != attempt.capturedAmount, captured != 0 || theirs.isComplete {
            let kind: Break.Kind =
                captured == 0 ? .missingWithThem : attempt.capturedAmount == 0 ? .state : .amount
            return differ(kind, "captured", attempt.capturedAmount, captured)
        }
        if refunded > ourRefunded { return differ(.state, "refunded", ourRefunded, refunded) }
        // A refund that fails early may leave no line, or two that settle nothing.
        guard !payment.refunds.contains(where: { $0.state == .returned }) else { return }
        if refunded < ourRefunded, theirs.isComplete {
            differ(.missingWithThem, "refunded", ourRefunded, refunded)
        } else if settled != theirSettled {
            differ(.amount, "settled", settled, theirSettled)
        }
    }

    /// Compares a surplus with its own lines.
    mutating func check(
        _ ours: SurplusRecord, of payment: PaymentRecord, hasMoved: Bool, _ theirs: ListedLines,
        from source: Difference.Reason
    ) {
        let (trace, name) = (payment.attempts[0].trace, "surplus \(ours.number)")
        let unit =
            ours.currency == payment.currency
            ? payment.unit(of: payment.attempts[0])
            : AcquirerUnits.Unit(ours.currency, exponent: nil)
        transactionCount += theirs.all.count
        add(unit.amount(ours.settledAmount), ours.currency, to: \.settledInLedger)
        add(unit.amount(theirs.settled), ours.currency, to: \.settledByAcquirers)
        reasons.add(-unit.amount(theirs.settled), ours.currency, to: .received, source)
        // The nodes have the break of one that is refused.
        guard ours.state != .returning, ours.state != .refused else {
            return note(
                payment.id,
                "\(name): \(unit.text(ours.amount)) \(ours.currency) are owed to the payer")
        }
        guard !hasMoved, !theirs.isUnread else { return note(payment.id, "\(name): just changed") }
        let returned = -theirs.sum(.refund) - theirs.sum(.refundReturned)
        var sums = [("received", ours.amount, theirs.sum(.capture))]
        // A listing has the refunds that have failed, and not their returns.
        if ours.state == .returned {
            sums.append(
                (
                    "returned", ours.amount,
                    ours.refunds.count == 1 ? returned : min(returned, ours.amount)
                ))
        }
        sums.removeAll { $0.2 == 0 && !theirs.isComplete }
        for (what, here, there) in sums + [("settled", ours.settledAmount, theirs.settled)]
        where here != there {
            return add(
                there == 0 ? .missingWithThem : .amount, trace.link, reference: trace.reference,
                payment: payment.id,
                "\(name): \(what) with us \(unit.text(here)), with them \(unit.text(there))")
        }
    }
}

extension SurplusRecord {
    func has(_ line: BookLine) -> Bool {
        line.attemptID == credit || refunds.contains { $0 == line.reference?.sequence }
    }
}
