import Payments
import Primitives

extension Payment {
    /// Applies an event of this shard's log. It fits, as its base version was compared: otherwise
    /// the log and the state contradict each other, and the process stops.
    mutating func mustEvolve(_ event: PaymentEvent) {
        do throws(Misfit) {
            try evolve(event)
        } catch {
            preconditionFailure(
                "\(id) at version \(version) does not take \(event.name): \(error)")
        }
    }

    package var mayChangeCustomer: Bool {
        let details = terms.details
        return details.customer != nil && (details.futureUsage != nil || details.session != nil)
    }

    /// Whether the events approve a charge whose card, or whose entries on the payment page, may
    /// stay with its customer.
    func changesCustomer(with events: [PaymentEvent]) -> Bool {
        guard mayChangeCustomer else { return false }
        // A bank account is the customer's while its first debit is still under way.
        if attempts.last?.presence.regional?.mandate != nil, accepted != nil {
            return events.contains { $0.isAcceptance }
        }
        return events.contains { event in
            if case .approved(.authorization, _, _, _, _) = event { true } else { false }
        }
    }
}

extension PaymentEvent {
    var isUnsent: Bool { if case .notSent = self { true } else { false } }

    /// Whether a notice is awaited from now on.
    var isAcceptance: Bool {
        switch self {
        case .processor(.accepted), .processor(.effectAccepted), .processor(.reopened(_, _?, _)):
            true
        default: false
        }
    }

    /// The event's name in metrics and reports.
    var name: String {
        switch self {
        case .created: "created"
        case .attemptStarted: "attempt_started"
        case .actionRequired: "action_required"
        case .authenticationFailed: "authentication_failed"
        case .incrementStarted: "increment_started"
        case .approved(let request, _, _, _, _): request.name + "_approved"
        case .declined(let request, _, _): request.name + "_declined"
        case .notSent(let request, _): request.name + "_not_sent"
        case .lost(let request, _, _): request.name + "_lost"
        case .lateApproval: "late_approval"
        case .captured: "captured"
        case .released: "released"
        case .canceled: "canceled"
        case .refundCreated: "refund_created"
        case .refundCanceled: "refund_canceled"
        case .refundConcluded: "refund_concluded"
        case .effectAcknowledged: "effect_acknowledged"
        case .effectRefused: "effect_refused"
        case .disputeOpened: "dispute_opened"
        case .disputeEscalated: "dispute_escalated"
        case .disputeAnswered: "dispute_answered"
        case .disputeClosed: "dispute_closed"
        case .settled: "settled"
        case .updated: "updated"
        case .refundUpdated: "refund_updated"
        case .disputeUpdated: "dispute_updated"
        case .disputeCovered(_, _, let isCorrection, _):
            isCorrection ? "dispute_corrected" : "dispute_covered"
        case .captureFailed: "capture_failed"
        case .challengePassed: "challenge_passed"
        case .quoted: "quoted"
        case .deferral(.begun): "deferred"
        case .deferral(.continued): "deferred_again"
        case .deferral(.closeProven): "close_proven"
        case .deferral(.closeWaived): "close_waived"
        case .deferral(.extended): "deferral_extended"
        case .deferral(.ended(let end, _)): end.code
        case .processor(.identified): "attempt_identified"
        case .processor(.accepted): "attempt_accepted"
        case .processor(.effectAccepted): "effect_accepted"
        case .processor(.refundIdentified): "refund_identified"
        case .processor(.holdShortened): "hold_shortened"
        case .processor(.cardEntered): "card_entered"
        case .processor(.cardSought(_, let isSought)):
            isSought ? "card_sought" : "card_search_ended"
        case .processor(.overtaken): "order_overtaken"
        case .processor(.reopened): "close_withdrawn"
        case .processor(.refused): "call_refused"
        case .processor(.onlyRefused(_, let since, _)):
            since == nil ? "refund_resent" : "refund_paused"
        case .processor(.surplus(let event)): event.step.name
        case .cleared(.sold): "sale_in_file"
        case .cleared(.unsold): "sale_not_in_file"
        case .cleared(.fraudWarned): "fraud_warning"
        case .cleared(.captureReturned): "capture_returned"
        case .cleared(.evidenceDue): "evidence_due"
        case .cleared(.caseNamed): "case_named"
        case .cleared(.retraced): "retraced"
        case .cleared(.shareLowered): "share_lowered"
        }
    }
}

extension Surplus.Step {
    fileprivate var name: String {
        switch self {
        case .received: "surplus_received"
        case .ordered: "surplus_ordered"
        case .accepted: "surplus_accepted"
        case .returned: "surplus_returned"
        case .refused: "surplus_refused"
        case .retried: "surplus_retried"
        case .repaid: "surplus_repaid"
        case .reclaimed: "surplus_reclaimed"
        case .settled: "surplus_settled"
        }
    }
}

extension AcquirerRequest {
    fileprivate var name: String {
        switch self {
        case .authorization: "attempt"
        case .increment: "increment"
        }
    }
}
