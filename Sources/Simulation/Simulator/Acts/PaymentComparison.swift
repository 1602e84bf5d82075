import Clearing
import Connectors
import Gateway
import Payments
import Primitives
import ProcessorHost
import Processors

/// A payment beside its attempts in the processors' journals, and its open breaks.
struct PaymentComparison {
    /// The sums that both sides have to agree on.
    struct Sums: Equatable {
        var captured: Int64 = 0
        var refunded: Int64 = 0
        var disputed: Int64 = 0
        var disputeCount = 0

        var net: Int64 { captured - refunded - disputed }
    }

    /// The reasons for which a payment may differ from the journal, or have an open break. Each
    /// follows from orders and acts, and none from a break.
    enum Cause: String {
        /// No batch has its money.
        case elsewhere = "settled_elsewhere"
        /// The processor has not made a capture that was ordered, or has undone it.
        case failedCapture = "capture_failed"
        /// The processor has refunded while a refund of ours, which it never made, held the money.
        case rivalRefund = "refund_against_an_order"
        /// The processor has refunded money that a dispute had taken.
        case disputedRefund = "refund_of_disputed_money"
        /// Adyen tells of a refused order only by a notice, which is lost.
        case unconfirmed = "refusal_never_told"
        /// Paystack has confirmed a refund, and failed it before any batch had it.
        case undeductedRefund = "refund_never_deducted"
        case unprovenClose = "close_unproven"
        /// A surplus's refund has come back, or the processor has refunded a part by itself.
        case refusedSurplus = "surplus_refused"
    }

    let payment: Payment
    let theirs: [JournaledPayment]
    let breaks: [ClearingBreak]
    let losesNotices: Bool
    let isRestored: Bool

    private var ours: Sums {
        Sums(
            captured: payment.amountReceived, refunded: payment.amountRefunded,
            disputed: payment.disputes.reduce(0) { $1.status.holdsMoney ? $0 + $1.amount : $0 },
            disputeCount: payment.disputes.count)
    }

    /// Money that came after the payment's end goes back, and only counts in `explained`.
    private var journaled: Sums {
        let surpluses = payment.surpluses.map(\.credit.id)
        return theirs.filter { !surpluses.contains($0.id) }.reduce(into: Sums()) {
            $0.captured += $1.captured
            $0.refunded += $1.refunded
            $0.disputed += $1.disputed
            $0.disputeCount += $1.count(.dispute)
        }
    }

    /// The money that the batches have moved for the gateway, less that which breaks name.
    private var explained: Int64 {
        theirs.reduce(0) { $1.isPaidToMerchant ? $0 : $0 + $1.batched } - breaks.difference
    }

    /// The fees that the merchant pays, less the part of disputes that the gateway bears.
    var gatewayShare: Int64 {
        // Where the sides differ for a cause, the fees are those of what the merchant was shown.
        let billed = payment.isPaidToMerchant ? Sums() : mayDiffer ? ours : journaled
        let loss = min(billed.disputed, max(0, unsent - explained))
        return (isReturnedCredit ? 0 : min(billed.captured, MoneyChecks.fees.fixedMinorUnits))
            + MoneyChecks.fees.disputeMinorUnits * Int64(billed.disputeCount) - loss
    }

    /// Whether a copy has adopted money that went back whole. Like a surplus, it has no fee.
    var isReturnedCredit: Bool {
        guard isRestored, let attempt = payment.attempts.last, attempt.arrangement != nil,
            attempt.isRegional || attempt.method.instrument.lastFour == "0000"
        else { return false }
        return payment.refunds.map(\.amount) == [payment.amountReceived]
            && payment.refunds[0].reason != .duplicate
    }

    /// The refunds that wait behind another message, and so have certainly moved nothing.
    private var unsent: Int64 {
        payment.effects.filter(\.isOpen).dropFirst().reduce(0) { sum, effect in
            guard case .refund(let number) = effect.kind else { return sum }
            return sum + payment.refunds[number].amount
        }
    }

    /// The merchant's money in orders without a result. A break has to name it, and the balance
    /// does not show it.
    var unconfirmed: Int64 {
        guard !payment.isPaidToMerchant else { return 0 }
        var books = LedgerBalances()
        for entry in payment.ledger { books.post(entry) { _ in true } }
        return unsent - books.pending(.merchantPending) - books.pending(.merchantAvailable)
    }

    private var isSurplusObstructed: Bool {
        let credits = payment.surpluses.map(\.credit.id)
        return theirs.contains { one in
            credits.contains(one.id)
                && one.lines.contains {
                    $0.kind == .refundFailed || $0.kind == .refund && $0.reference.isEmpty
                }
        }
    }

    var causes: [Cause] {
        let refunds = theirs.flatMap(\.lines).filter { $0.kind == .refund }
        let made = refunds.compactMap { ProcessorReference($0.reference)?.sequence }
        let isRefundUnmade = payment.effects.contains { effect in
            if case .refund = effect.kind { !made.contains(effect.trace.sequence) } else { false }
        }
        let hasOwnRefund = refunds.contains { $0.reference.isEmpty }
        let all: [(Cause, Bool)] = [
            (.elsewhere, theirs.contains(where: \.isElsewhere)),
            (.failedCapture, payment.amountCaptured > journaled.captured),
            (.rivalRefund, isRefundUnmade && hasOwnRefund),
            (
                .disputedRefund,
                hasOwnRefund
                    && theirs.contains {
                        $0.count(.dispute) > 0
                            && $0.sum(.refund) + $0.sum(.dispute) / Int64($0.count(.dispute))
                                > $0.captured
                    }
            ),
            (.unconfirmed, losesNotices && isWaitingForAdyen),
            (.unprovenClose, payment.effects.contains(where: isRefusedClose)),
            (.undeductedRefund, isRefundUndeducted),
            (.refusedSurplus, isSurplusObstructed),
        ]
        return all.filter(\.1).map(\.0)
    }

    private var isRefundUndeducted: Bool {
        theirs.contains { $0.kind == .paystack && $0.count(.refundFailed) > 0 }
            && payment.refunds.contains {
                payment.owed(for: .returnedRefund(number: $0.number)) != nil
            }
    }

    private var isWaitingForAdyen: Bool {
        payment.attempts.contains { $0.trace.link == "adyen" }
            && (payment.nextEffect != nil || !payment.refundsAtProcessor.isEmpty)
    }

    /// The capture of its hold ends the break of a close.
    private func isRefusedClose(_ effect: Effect) -> Bool {
        guard case (.reversal(let request), .refused) = (effect.kind, effect.state) else {
            return false
        }
        let attempt = payment.attempts[request.attempt]
        return attempt.isRegional || attempt.captured == 0
    }

    /// Whether an open break stands for a difference, or the gateway could not have heard of it.
    private var mayDiffer: Bool {
        let causes = causes
        if losesNotices, causes.contains(.elsewhere) { return true }
        let rivals: [Cause] = [.rivalRefund, .disputedRefund, .unconfirmed]
        return !breaks.isEmpty && causes.contains(where: rivals.contains)
    }

    /// Whether a capture that no notice or line had to tell has been adopted, and has no break yet.
    /// The gateway may have found it only at the end of its hold.
    var awaitsUntoldCapture: Bool {
        losesNotices && theirs.contains { $0.isCapturedUnasked && $0.isElsewhere }
            && payment.waits.contains { wait in
                wait.wait == .settlement && !breaks.contains { $0.id == wait.breakID }
            }
    }

    var violation: String? { fault.map { "\($0); \(story)" } }

    private var fault: String? {
        let (ours, journaled) = (ours, journaled)
        guard ours == journaled || mayDiffer else {
            return "P2 \(payment.id) has \(ours), and its processor \(journaled)"
        }
        let owed = payment.isPaidToMerchant ? 0 : ours.net + unsent
        guard owed == explained else {
            return "P6 \(payment.id) has \(owed), and batches less breaks come to \(explained)"
        }
        guard breaks.isEmpty || !causes.isEmpty else {
            return "P2 \(payment.id) has a break without a cause"
        }
        let isWaiting = payment.hasUnfinishedWork || payment.expires != nil || unconfirmed != 0
        let isReported = breaks.contains { $0.id.hasPrefix("\(payment.id):unconfirmed") }
        return isWaiting && !isReported ? "P3 \(payment.id) waits without a break" : nil
    }

    var story: String {
        let there = theirs.map(\.story)
        let effects = payment.effects.map { "\($0.kind) \($0.state)" }
        let refunds = payment.refunds.map { "\($0.amount) \($0.state)" }
        let disputes = payment.disputes.map { "\($0.amount) \($0.status)" }
        return "there \(there); here \(payment.status), \(effects), refunds \(refunds), "
            + "disputes \(disputes); breaks \(breaks.map(\.summary)); \(causes.map(\.rawValue))"
    }
}

extension ClearingBreak {
    var summary: String { "\(id) \(kind) \(difference?.minorUnits ?? 0): \(detail)" }
}

extension [ClearingBreak] {
    var difference: Int64 { reduce(0) { $0 + ($1.difference?.minorUnits ?? 0) } }
}
