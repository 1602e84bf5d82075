// The events that merchants are told of when a payment changes.
//
//   fact                           told as
//   -----------------------------  ---------------------------------------------------------------
//   created                        payment_intent.created
//   the cardholder has to act      payment_intent.requires_action
//   approved, captured at once     charge.succeeded, payment_intent.succeeded
//   approved, held                 charge.succeeded, payment_intent.amount_capturable_updated
//   hold raised                    charge.updated, payment_intent.amount_capturable_updated
//   failed, or reversed            charge.failed, payment_intent.payment_failed
//   the same, with a fallback      charge.failed
//   captured                       charge.captured, and one of payment_intent.succeeded and
//                                  payment_intent.amount_capturable_updated
//   rest of the hold released      payment_intent.succeeded
//   canceled                       charge.refunded or charge.expired if there was a hold, and
//                                  payment_intent.canceled
//   refund created                 refund.created, charge.refunded
//   refund ended, or changed       refund.updated or refund.failed, and charge.refund.updated
//   capture acknowledged           charge.updated
//   dispute opened                 charge.dispute.created; funds_withdrawn unless an inquiry
//   answered, escalated            charge.dispute.updated; funds_withdrawn if escalated
//   decided                        funds_reinstated if won; charge.dispute.closed
//   fraud reported                 radar.early_fraud_warning.created

/// One event for merchants.
public struct Announcement: Hashable, Sendable {
    public let type: EventType
    /// The number of the charge, refund or dispute that it shows; nil for the payment.
    public let part: Int?

    public init(_ type: EventType, _ part: Int? = nil) {
        self.type = type
        self.part = part
    }
}

extension Payment {
    /// What merchants are told of `event`, which led from the status `before` to this state.
    ///
    /// - Parameter next: the event that was committed with it and follows it.
    public func announcements(
        of event: PaymentEvent, before: PaymentStatus?, next: PaymentEvent?
    ) -> [Announcement] {
        switch event {
        case .created:
            return [Announcement(.paymentCreated)]
        case .actionRequired:
            return [Announcement(.paymentRequiresAction)]
        case .authenticationFailed:
            return [Announcement(.paymentFailed)]
        case .approved(.authorization(let number), _, _, _, _):
            let isCaptured = if case .succeeded = status { true } else { false }
            return [
                Announcement(.chargeSucceeded, number),
                Announcement(isCaptured ? .paymentSucceeded : .paymentCapturableUpdated),
            ]
        case .approved(.increment(let attempt, _), _, _, _, _):
            return [
                Announcement(.chargeUpdated, attempt), Announcement(.paymentCapturableUpdated),
            ]
        case .declined(.authorization(let number), _, _), .notSent(.authorization(let number), _):
            // The cardholder is asked instead.
            if case .actionRequired? = next { return [] }
            return failure(of: number, next: next)
        case .captured(let capture):
            let isOver = if case .succeeded = status { true } else { false }
            return [
                Announcement(.chargeCaptured, capture.attempt),
                Announcement(isOver ? .paymentSucceeded : .paymentCapturableUpdated),
            ]
        case .released:
            return [Announcement(.paymentSucceeded)]
        case .canceled(let reason, _, _):
            guard case .requiresCapture(let number)? = before else {
                return [Announcement(.paymentCanceled)]
            }
            return [
                Announcement(reason == .automatic ? .chargeExpired : .chargeRefunded, number),
                Announcement(.paymentCanceled),
            ]
        case .refundCreated(let refund):
            return [Announcement(.refundCreated, refund.number)]
                + (chargeWithMoney.map { [Announcement(.chargeRefunded, $0)] } ?? [])
        case .refundCanceled(let number, _), .refundConcluded(let number, _, _),
            .refundUpdated(let number, _):
            return end(ofRefund: number)
        case .effectAcknowledged(let number, _, _), .effectRefused(let number, _, _):
            return announcements(ofEffect: number, before: before, next: next)
        case .disputeOpened(let dispute, _):
            return [Announcement(.disputeCreated, dispute.number)]
                + (dispute.status.holdsMoney ? [Announcement(.fundsWithdrawn, dispute.number)] : [])
        case .disputeEscalated(let number, _, _, _):
            return [Announcement(.disputeUpdated, number), Announcement(.fundsWithdrawn, number)]
        case .disputeAnswered(let number, _, _), .disputeUpdated(let number, _):
            return [Announcement(.disputeUpdated, number)]
        case .disputeClosed(let number, _, _):
            return (disputes[number].status == .won ? [Announcement(.fundsReinstated, number)] : [])
                + [Announcement(.disputeClosed, number)]
        case .cleared(.unsold(let number)): return failure(of: number)
        case .cleared(.fraudWarned): return [Announcement(.fraudWarningCreated)]
        case .attemptStarted, .incrementStarted, .declined, .notSent, .lost, .lateApproval,
            .settled, .updated, .cleared:
            return []
        }
    }

    private func failure(of attempt: Int, next: PaymentEvent? = nil) -> [Announcement] {
        // The payment has not failed while another acquirer is asked.
        if case .attemptStarted(let start)? = next, start.isFallback {
            return [Announcement(.chargeFailed, attempt)]
        }
        return [Announcement(.chargeFailed, attempt), Announcement(.paymentFailed)]
    }

    private func end(ofRefund number: Int) -> [Announcement] {
        let hasFailed = if case .failed = refunds[number].state { true } else { false }
        return [
            Announcement(hasFailed ? .refundFailed : .refundUpdated, number),
            Announcement(.chargeRefundUpdated, number),
        ]
    }

    private func announcements(
        ofEffect number: Int, before: PaymentStatus?, next: PaymentEvent?
    ) -> [Announcement] {
        switch effects[number].kind {
        case .reversal(.authorization(let attempt)):
            // The reversal of an unknown outcome ends the attempt; others change nothing.
            guard case .processing(attempt)? = before,
                case .requiresPaymentMethod = status
            else { return [] }
            return failure(of: attempt, next: next)
        case .reversal(.increment), .partialReversal: return []
        case .capture(let attempt, _, _): return [Announcement(.chargeUpdated, attempt)]
        case .refund(let refund): return end(ofRefund: refund)
        }
    }

    private var chargeWithMoney: Int? {
        if case .succeeded(let number) = status { number } else { nil }
    }
}
