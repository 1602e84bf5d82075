import Clearing
import Connectors
import Gateway
import Links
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

    /// The reasons for which a payment may differ from the journal, or have an open break. They
    /// follow from orders and acts, and not from a break.
    enum Cause: String {
        /// No batch has its money.
        case elsewhere = "settled_elsewhere"
        /// The processor has not made a capture that was ordered, or has undone it.
        case failedCapture = "capture_failed"
        /// The processor has refunded while a refund of ours, which it never made, held the money.
        case rivalRefund = "refund_against_an_order"
        /// A dispute has taken the money of the processor's own refund.
        case disputedRefund = "refund_of_disputed_money"
        /// Adyen tells of a refused order only by a notice, which is lost.
        case unconfirmed = "refusal_never_told"
        /// Paystack has confirmed a refund, and failed it before any batch had it.
        case undeductedRefund = "refund_never_deducted"
        case unprovenClose = "close_unproven"
        /// A surplus's refund has come back, or the processor has refunded a part by itself.
        case refusedSurplus = "surplus_refused"
        /// The shop has refunded a part of the credit that paid in the original, and not here.
        case crossedRefund = "refund_of_a_crossed_credit"
        /// A bank's statement with a debit's return has overtaken the one with its credit.
        case returnedFirst = "debit_returned_first"
        /// A processor has not decided a dispute in months, or the notice of its loss is lost.
        case undecided = "dispute_undecided"
        /// Only a row of Adyen's report tells of a second case, and may as well be of the first.
        case untoldCase = "second_case_never_told"
        /// A copy has given a payment's last numbers away before it heard of the lost refunds.
        case numberlessRefund = "refund_beyond_the_bound"
        /// A restore has lost a dispute's winning evidence, and the shop has accepted the loss.
        case lateWin = "win_of_an_accepted_dispute"
    }

    let payment: Payment
    let theirs: [JournaledPayment]
    let breaks: [ClearingBreak]
    /// Those behind the links of its attempts.
    let processors: [WorldProcessor]
    let isRestored: Bool
    /// Whether a restore may have lost its orders and notices.
    let precedesOpening: Bool

    var losesNotices: Bool { processors.contains(where: \.hasLostNotices) }

    func theirs(of attempt: Attempt) -> [JournaledPayment] {
        theirs.filter { $0.attempt == attempt.trace.reference }
    }

    var ours: Sums {
        Sums(
            captured: payment.amountReceived, refunded: payment.amountRefunded,
            disputed: payment.disputes.reduce(0) { $1.status.holdsMoney ? $0 + $1.amount : $0 },
            disputeCount: payment.disputes.count { $0.status.holdsMoney || $0.status == .won })
    }

    /// Money that came after the payment's end goes back, and only counts in `explained`.
    private var journaled: Sums {
        let surpluses = payment.surpluses.map(\.credit.id) + returnedFirst.map(\.id)
        return theirs.filter { !surpluses.contains($0.id) }.reduce(into: Sums()) {
            $0.captured += $1.captured
            $0.refunded += $1.refunded
            $0.disputed += $1.disputed
            $0.disputeCount += $1.count(.dispute)
        }
    }

    private var returnedFirst: [JournaledPayment] {
        payment.attempts.filter { if case .declined = $0.state { true } else { false } }
            .flatMap(theirs(of:))
            .filter {
                $0.kind == .sepa && $0.captured > 0 && $0.disputed == $0.captured
                    && $0.refunded == 0
            }
    }

    /// The money that the batches have moved for the gateway, less that which breaks name, or an
    /// operator has repaid.
    private var explained: Int64 {
        let named = returnedFirst.isEmpty ? breaks : breaks.filter { $0.kind != .state }
        let own = theirs.filter { !$0.isPaidToMerchant }
        let repaid = payment.surpluses.filter { surplus in
            surplus.state == .repaid && own.contains { $0.id == surplus.credit.id }
        }.reduce(Int64(0)) { $0 + $1.amount.minorUnits }
        return own.reduce(0) { $0 + $1.batched } - named.difference - repaid
    }

    /// Whether a copy has adopted money that went back whole. Like a surplus, it has no fee.
    var isReturnedCredit: Bool { wasReturnedCredit && payment.refunds.count == 1 }

    /// The same, also if that refund has failed and others have followed.
    var wasReturnedCredit: Bool {
        guard isRestored, let attempt = payment.attempts.last, attempt.arrangement != nil,
            attempt.isRegional || attempt.method.instrument.lastFour == LastFour.blank
        else { return false }
        return payment.refunds.first?.amount == payment.amountReceived
            && payment.refunds[0].reason != .duplicate
    }

    /// The refunds that wait behind another message, and so have certainly moved nothing.
    private var unsent: Int64 {
        payment.effects.filter(\.isOpen).dropFirst().reduce(0) { sum, effect in
            guard case .refund(let number) = effect.kind else { return sum }
            return sum + payment.refunds[number].amount
        }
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

    var hasCrossedRefund: Bool {
        let credits = payment.surpluses.map(\.credit.id)
        return precedesOpening && breaks.contains { $0.kind == .amount }
            && theirs.contains { one in
                credits.contains(one.id)
                    && one.lines.contains { $0.kind == .refund && $0.amount < one.captured }
            }
    }

    var causes: [Cause] {
        // A host does nothing unasked, and takes every advice in the end.
        guard !processors.isEmpty || isRestored else { return [] }
        let refunds = theirs.flatMap(\.lines).filter { $0.kind == .refund }
        let made = refunds.compactMap { ProcessorReference($0.reference)?.sequence }
        let isRefundUnmade = payment.effects.contains { effect in
            if case .refund = effect.kind { !made.contains(effect.trace.sequence) } else { false }
        }
        // Adyen does not repeat a notice that the original has acknowledged.
        let isRefusalLost =
            losesNotices || precedesOpening && isRefundUnmade && payment.nextEffect == nil
        let isCaptureRefusalLost =
            precedesOpening && processors.contains { $0.kind == .adyen }
            && payment.amountCaptured > journaled.captured
            && breaks.contains { $0.id == "\(payment.id):unconfirmed" }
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
            (.unconfirmed, isRefusalLost && isWaitingForAdyen || isCaptureRefusalLost),
            (.unprovenClose, payment.effects.contains(where: isRefusedClose)),
            (.undeductedRefund, isRefundUndeducted),
            (.refusedSurplus, isSurplusObstructed), (.returnedFirst, !returnedFirst.isEmpty),
            (.undecided, isUndecided), (.untoldCase, hasUntoldCase),
            (.crossedRefund, hasCrossedRefund), (.lateWin, wonLate > 0),
            (
                .numberlessRefund,
                precedesOpening && payment.refunds.count == PartID.countMax
                    && refunds.count > PartID.countMax
            ),
        ]
        return all.filter(\.1).map(\.0)
    }

    /// The money of disputes that are lost here, and that a host has decided for the merchant.
    private var wonLate: Int64 {
        guard precedesOpening, payment.disputes.contains(where: { $0.status == .lost }),
            theirs.contains(where: { $0.kind == nil && $0.count(.disputeWon) > 0 }),
            breaks.contains(where: { $0.isLateWin && $0.commands.contains(.charge) })
        else { return 0 }
        return max(0, ours.disputed - journaled.disputed)
    }

    /// Some of Adyen's decisions name only the payment, and so fit each of its disputes.
    private var withUnnamedCases: [JournaledPayment] {
        theirs.filter { $0.kind == .adyen && $0.count(.dispute) > 1 && !$0.hasOwnActs }
    }

    private var isUndecided: Bool {
        payment.hasOpenDispute
            && theirs.contains {
                $0.kind != nil
                    && (losesNotices || precedesOpening || !withUnnamedCases.isEmpty
                        || $0.count(.dispute) > $0.count(.disputeWon) + $0.count(.disputeLost))
            }
    }

    /// A processor refuses evidence after its deadline, or after a step that the gateway lacks.
    private func isOfLateEvidence(_ found: ClearingBreak) -> Bool {
        payment.disputes.contains {
            found.id == "\(payment.id):evidence-\($0.number)" && !processors.isEmpty
                && (found.since > $0.evidenceDue || losesNotices || precedesOpening)
        }
    }

    private var hasUntoldCase: Bool {
        (losesNotices || precedesOpening) && ours.disputeCount > 0
            && theirs.contains { $0.kind == .adyen && $0.count(.dispute) > ours.disputeCount }
            && !theirs.contains(where: \.hasOwnActs)
    }

    private var isRefundUndeducted: Bool {
        theirs.contains { $0.kind == .paystack && $0.count(.refundFailed) > 0 }
            && payment.refunds.contains {
                payment.owed(for: .returnedRefund(number: $0.number)) != nil
            }
    }

    private var isWaitingForAdyen: Bool {
        processors.contains { $0.kind == .adyen }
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
        // Stripe's list shows a copy the payments that no batch has.
        let isUnlisted = precedesOpening && theirs.contains { $0.kind == .adyen }
        if losesNotices || isUnlisted, causes.contains(.elsewhere) { return true }
        let rivals: [Cause] = [
            .rivalRefund, .disputedRefund, .unconfirmed, .untoldCase, .numberlessRefund, .lateWin,
        ]
        return !breaks.isEmpty && causes.contains(where: rivals.contains)
    }

    /// Whether a message is due, or waits for its answer.
    var isSending: Bool {
        payment.nextEffect?.state == .open || payment.attempts.last?.state == .pending
            || payment.surpluses.contains(where: \.isDue) || payment.isDeferred
            || payment.awaitsFirstUse || closeTimeout != nil
    }

    /// The time for which an accepted close awaits its notice. No jump of days shortens it.
    var closeTimeout: Duration? {
        guard let effect = payment.nextEffect,
            case (.reversal, .accepted) = (effect.kind, effect.state),
            let processor = processors.first(where: { $0.link.name == effect.trace.link })
        else { return nil }
        return WorldProcessor.connector(of: processor.kind)?.abilities.closeWithin
    }

    /// Whether Stripe may replay a 500 to its refund until the key expires.
    var awaitsStripesKey: Bool {
        guard let effect = payment.nextEffect, case .refund = effect.kind else { return false }
        return processors.contains {
            $0.kind == .stripe && $0.link.name == effect.trace.link
                && $0.told.contains { $0.hasPrefix("500") }
        }
    }

    /// An order that Adyen has not answered within its key's life. It is not repeated, as it could
    /// act twice: a report or an operator ends it.
    func orderWithoutKey(at now: Timestamp) -> Effect? {
        guard let effect = payment.nextEffect, effect.state == .open,
            processors.contains(where: { $0.kind == .adyen && $0.link.name == effect.trace.link }),
            let life = WorldProcessor.connector(of: .adyen)?.abilities.keyLifetime,
            effect.trace.transmittedAt.advanced(byMilliseconds: life.wholeMilliseconds) <= now
        else { return nil }
        return switch effect.kind {
        case .capture, .refund: effect
        case .reversal, .partialReversal: nil
        }
    }

    var difference: String? {
        ours == journaled || mayDiffer
            ? nil : "P2 \(payment.id) has \(ours), and its counterpart \(journaled)"
    }

    var fault: String? {
        if let difference { return difference }
        // The break of a notice has no difference.
        let unstated = breaks.contains { $0.isLateWin && $0.difference == nil } ? wonLate : 0
        let owed = payment.isPaidToMerchant ? 0 : ours.net + unsent + unstated
        guard owed == explained else {
            return "P6 \(payment.id) has \(owed), and batches less breaks come to \(explained)"
        }
        let rest = breaks.filter { found in
            !(isUndecided && found.id.contains(":undecided-")) && !isOfLateEvidence(found)
                && !withUnnamedCases.contains { found.id.hasSuffix(":dispute-\($0.id)") }
        }
        guard rest.isEmpty else {
            let isCaused = causes.contains { cause in
                cause != .undecided
                    && (cause != .unprovenClose || rest.allSatisfy { $0.kind == .unproven })
            }
            return isCaused ? nil : "P2 \(payment.id) has a break without a cause"
        }
        return nil
    }

    /// The waits that a break has to name once they are overdue.
    var unreportedWaits: [PaymentWait] {
        payment.waits.filter { wait in
            // A processor takes a dispute's money at once, and may decide it in months.
            guard let id = wait.breakID, wait.wait != .dispute else { return false }
            return !breaks.contains { $0.id == id || wait.wait == .settlement }
                && !(payment.isLive && wait.wait == .settlement)
        }
    }

    /// Nil once it has ended and is settled, or waits with a break. A live payment may keep the
    /// waits that only the real clock ends.
    var unfinished: String? {
        let isWaiting =
            payment.isLive ? isSending : payment.hasUnfinishedWork || payment.expires != nil
        let isReported = breaks.contains { $0.id.hasPrefix("\(payment.id):unconfirmed") }
        if isWaiting && !isReported || !unreportedWaits.isEmpty {
            return
                "P3 \(payment.id) waits without a break, for \(payment.waits.map(\.wait.rawValue))"
        }
        let isAtHost = payment.attempts.last?.arrangement == nil
        let isDisputed = payment.disputes.contains { $0.status.isOpen }
        if isAtHost, isDisputed { return "P3 \(payment.id) has an open dispute" }
        // A capture that fails after its settlement is booked back as a receivable.
        guard !payment.isLive, breaks.isEmpty, causes.isEmpty, isAtHost || payment.disputes.isEmpty
        else { return nil }
        let settled = payment.ledger.reduce(0) { $0 + $1.settledAmount }
        return settled == ours.net ? nil : "P3 \(payment.id) has \(settled) of \(ours.net) settled"
    }

    var story: String {
        let there = theirs.map(\.story)
        let attempts = payment.attempts.map {
            "\($0.trace.reference) at \($0.trace.link) \("\($0.state)".prefix { $0 != "(" })"
        }
        let effects = payment.effects.map { "\($0.kind) \($0.state)" }
        let refunds = payment.refunds.map { "\($0.amount) \($0.state)" }
        let disputes = payment.disputes.map { "\($0.amount) \($0.status)" }
        return "there \(there); here \(payment.status), \(attempts), \(effects), "
            + "refunds \(refunds), disputes \(disputes), "
            + "surpluses \(payment.surpluses.map(\.state)); "
            + "breaks \(breaks.map(\.summary)); \(causes.map(\.rawValue))"
    }
}

extension ClearingBreak {
    var summary: String { "\(id) \(kind) \(difference?.minorUnits ?? 0): \(detail)" }
}

extension [ClearingBreak] {
    var difference: Int64 { reduce(0) { $0 + ($1.difference?.minorUnits ?? 0) } }
}
