import Payments
import Primitives

/// Reckons the ledger of a payment from its captures, refunds and disputes.
struct PaymentLedger {
    private let compared: PaymentComparison
    /// Whether its merchant has changed to fees in another currency since it began.
    private let precedesConversion: Bool
    private var payment: Payment { compared.payment }

    init(_ compared: PaymentComparison, _ run: SimulationRun) {
        self.compared = compared
        precedesConversion = run.workloads.contains {
            ($0 as? MethodWorkload)?.precedesConversion(compared.payment) == true
        }
    }

    var fault: String? { problem.map { "P6 \(payment.id) \($0)" } }

    private var problem: String? {
        let (ours, holds) = (compared.ours, payment.attempts.compactMap(\.hold))
        for hold in holds where hold.captured > hold.captureLimit {
            return "has captured \(hold.captured), beyond \(hold.captureLimit)"
        }
        // A refund may have left before its capture failed.
        if ours.refunded + payment.amountDisputed > payment.amountCaptured {
            return "has given back more than it captured"
        }
        if payment.misplacedLoss > 0 {
            return "lets the gateway bear a dispute while the merchant has the money"
        }
        var sums = LedgerBalances()
        for entry in payment.ledger { sums.post(entry) { _ in true } }
        func credit(_ account: LedgerAccount) -> Int64 { -sums[account] - sums.pending(account) }
        // The gateway bears the money that a payer gets twice.
        let due = ours.net + min(ours.disputed, max(0, -ours.net))
        let booked = credit(.merchantPending) + credit(.merchantAvailable) + credit(.fees)
        guard booked == due else { return "has \(booked) in its ledger, and \(due) are due" }
        // Converted fees follow the rates, which their workload knows.
        guard !payment.isPaidToMerchant, payment.conversion == nil, !precedesConversion else {
            return nil
        }
        var fees = MoneyChecks.fees.disputeMinorUnits * Int64(ours.disputeCount)
        for capture in holds.flatMap(\.captures) {
            if case .refused = capture.state { continue }
            fees += min(capture.amount, MoneyChecks.fees.fixedMinorUnits)
        }
        return credit(.fees) == fees ? nil : "has fees of \(credit(.fees)), and \(fees) are due"
    }
}
