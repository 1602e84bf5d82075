import Clearing
import Payments
import Primitives

/// Holds a payment's waits to its ledger and its open work, and each wait to whatever acts at its
/// deadline. The explorers run it in every state.
struct WaitAudit {
    private(set) var faults: [String] = []
    private let payment: Payment

    init(_ payment: Payment) {
        self.payment = payment
        let waits = payment.waits
        var sums = LedgerBalances()
        for entry in payment.ledger { sums.post(entry) { _ in true } }
        let hasUnposted = payment.attempts.contains { attempt in
            attempt.hold?.captures.contains { $0.state == .pending } ?? false
        }
        let hasRefund = payment.refunds.contains { refund in
            refund.counts
                && !payment.ledger.contains {
                    $0.isPosted && $0.cause == .refund(number: refund.number)
                }
        }
        let needs: [(String, Bool, [Wait])] = [
            (
                "a payment that is processing", payment.status.name == .processing,
                [.answer, .customer, .debit, .link, .proof, .close]
            ),
            ("open work", payment.hasUnfinishedWork, Wait.allCases),
            ("a hold", payment.openHold != nil, [.hold]),
            ("a capture", hasUnposted, [.capture, .turn]),
            ("a refund", hasRefund, [.refund, .turn]),
            (
                "pending money", sums[.merchantPending] != 0 && !payment.isPaidToMerchant,
                [.settlement]
            ),
            ("disputed money", sums[.disputeHold] != 0, [.dispute]),
            (
                "a surplus", payment.surpluses.contains(where: \.isHeld),
                [.turn, .surplus, .refusedSurplus]
            ),
        ]
        for (name, isThere, kinds) in needs
        where isThere && !waits.contains(where: { kinds.contains($0.wait) }) {
            faults.append("\(name) has no deadline")
        }
        for wait in waits where !isActedOn(wait) {
            faults.append("nothing acts at the deadline of \(wait.wait)")
        }
        let ids = waits.compactMap(\.breakID)
        if Set(ids).count != ids.count { faults.append("two waits have one break") }
    }

    private func isActedOn(_ wait: PaymentWait) -> Bool {
        switch wait.wait.deadline {
        case .timeout: return payment.needsLeader
        case .expiry:
            guard let expires = payment.expires else { return false }
            // A hold expires once its increment is answered.
            guard payment.openHold?.hasPendingIncrement != true else { return true }
            var traces = TraceAllocator(shard: 7, next: 1 << 20)
            let fees = FeeSchedule(basisPoints: 290, fixedMinorUnits: 30)
            let context = DecisionContext(now: expires, link: wait.link, fees: fees)
            return (try? payment.decide(.expire, in: context, traces: &traces).get())?.isEmpty
                == false
        case .inherited: return payment.needsLeader
        case .days(let count):
            // The watch finds refunds and disputes by their places, and others as open payments.
            return opensBreak(wait, after: count)
                && (payment.needsLeader || wait.wait == .refund || wait.wait == .dispute)
        case .overdueDays: return opensBreak(wait, after: 15)
        case .terms: return false
        case .atOnce:
            return payment.unprovenAttempt != nil || payment.surpluses.contains(where: \.isRefused)
        }
    }

    private func opensBreak(_ wait: PaymentWait, after dayCount: Int64) -> Bool {
        let then = wait.since.advanced(byMilliseconds: dayCount * CivilDay.milliseconds)
        let found = wait.overdueBreak(
            of: payment, dayCount: 14, at: then, in: SupportedVersions.current.newest)
        return !wait.isOverdue(at: wait.since, dayCount: 14)
            && wait.isOverdue(at: then, dayCount: 14) && found.map(PaymentWait.owns) == true
            && (found?.money != nil || wait.wait == .close)
    }
}
