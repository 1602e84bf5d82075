// The events that merchants are told of when a payment changes.
//
//   fact                           told as
//   -----------------------------  ---------------------------------------------------------------
//   created                        payment_intent.created
//   the cardholder has to act      payment_intent.requires_action
//   accepted, for a bank           payment_intent.processing
//   deferred                       payment_intent.processing
//   a deferral ends unsent         payment_intent.payment_failed
//   a debit or a prompt begins     charge.pending, payment_intent.processing
//   a code or a redirect expires   payment_intent.payment_failed
//   approved, captured at once     charge.succeeded, payment_intent.succeeded
//   approved, held                 charge.succeeded, payment_intent.amount_capturable_updated
//   approved, its capture delayed  payment_intent.processing
//   hold raised                    charge.updated, payment_intent.amount_capturable_updated
//   no usable answer               payment_intent.processing *
//   failed, or reversed            charge.failed, payment_intent.payment_failed
//   the same, with a fallback      charge.failed
//   captured, more to follow       charge.updated *, payment_intent.amount_capturable_updated
//   last capture                   charge.captured, payment_intent.succeeded
//   the processor's replaces it    charge.captured
//   a lost capture follows it      charge.captured
//   rest of the hold released      charge.captured *, payment_intent.succeeded
//   every capture refused          charge.failed, payment_intent.payment_failed and .canceled
//   canceled                       charge.refunded or charge.expired if there was a hold, and
//                                  payment_intent.canceled; see `APIVersion` for the first
//   terms of a charge changed      charge.updated *
//   refund created                 refund.created, charge.refunded
//   refund ended, or changed       refund.updated, charge.refund.updated
//   refund failed                  refund.failed, refund.updated *, charge.refund.updated
//   capture answered               charge.updated
//   dispute opened                 charge.dispute.created; funds_withdrawn unless an inquiry
//   answered, escalated            charge.dispute.updated; funds_withdrawn if escalated
//   decided                        funds_reinstated if won; charge.dispute.closed
//   the merchant's share rises     charge.dispute.funds_withdrawn
//   fraud reported                 radar.early_fraud_warning.created
//
// Entries from before version 8 of the cluster lack those with a star, and tell each capture as
// charge.captured.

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
    /// - Parameters:
    ///   - next: the event that was committed with it and follows it.
    ///   - tellsAll: false for an entry from before version 8 of the cluster.
    public func announcements(
        of event: PaymentEvent, before: PaymentStatus?, next: PaymentEvent?, tellsAll: Bool = true
    ) -> [Announcement] {
        switch event {
        case .created:
            return [Announcement(.paymentCreated)]
        case .actionRequired:
            return [Announcement(.paymentRequiresAction)]
        case .deferral(.begun):
            return [Announcement(.paymentProcessing)]
        case .authenticationFailed, .deferral(.ended):
            return [Announcement(.paymentFailed)]
        case .processor(.accepted(let number, _)) where attempts[number].isPendingCharge:
            return [Announcement(.chargePending, number), Announcement(.paymentProcessing)]
        case .lost(.authorization(let number), .abandoned, _) where attempts[number].isRegional:
            return []
        case .processor(.accepted(_, let acceptance)):
            return [
                Announcement(acceptance.action == nil ? .paymentProcessing : .paymentRequiresAction)
            ]
        case .approved(.authorization(let number), _, _, _, _):
            // A sale that is a hold and a capture is told with its capture.
            if case .captured? = next, isSaleInTwoSteps(number) { return [] }
            if delaysCapture(of: number) { return [Announcement(.paymentProcessing)] }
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
            // The first use of its key has the money: a failure would make the shop charge again.
            if case .canceled? = next, attempts[number].refusal == .keyUsed { return [] }
            return failure(of: number, next: next)
        case .captured(let capture):
            if case .succeeded? = before { return [Announcement(.chargeCaptured, capture.attempt)] }
            return announcements(ofCaptureIn: capture.attempt, tellsAll)
        case .released:
            if case .captureFailed? = next { return [] }
            let charge = tellsAll ? [Announcement(.chargeCaptured, attempts.count - 1)] : []
            return charge + [Announcement(.paymentSucceeded)]
        case .captureFailed:
            return failure(of: attempts.count - 1) + [Announcement(.paymentCanceled)]
        case .lost(.authorization, let reason, _) where tellsAll:
            // The outcome of a payment that a rule blocks is known.
            if case .blocked = reason { return [] }
            return [Announcement(.paymentProcessing)]
        case .updated where tellsAll:
            return attemptWithMoney.map { [Announcement(.chargeUpdated, $0)] } ?? []
        case .disputeCovered(let number, _, _, _):
            return [Announcement(.fundsWithdrawn, number)]
        case .canceled(let reason, _, _):
            guard case .requiresCapture(let number)? = before, !delaysCapture(of: number) else {
                return [Announcement(.paymentCanceled)]
            }
            return [
                Announcement(reason == .automatic ? .chargeExpired : .chargeRefunded, number),
                Announcement(.paymentCanceled),
            ]
        case .refundCreated(let refund) where !refund.counts:
            return [Announcement(.refundCreated, refund.number)]
                + end(ofRefund: refund.number, tellsAll)
        case .refundCreated(let refund):
            return [Announcement(.refundCreated, refund.number)]
                + (attemptWithMoney.map { [Announcement(.chargeRefunded, $0)] } ?? [])
        case .refundUpdated(let number, _) where tellsAll:
            return change(ofRefund: number)
        case .refundCanceled(let number, _), .refundConcluded(let number, _, _),
            .refundUpdated(let number, _):
            return end(ofRefund: number, tellsAll)
        case .effectAcknowledged(let number, _, _), .effectRefused(let number, _, _):
            return announcements(ofEffect: number, before: before, next: next, tellsAll)
        case .disputeOpened(let dispute, _):
            return [Announcement(.disputeCreated, dispute.number)]
                + (dispute.status.holdsMoney ? [Announcement(.fundsWithdrawn, dispute.number)] : [])
        case .disputeEscalated(let number, _, _, _):
            return [Announcement(.disputeUpdated, number), Announcement(.fundsWithdrawn, number)]
        case .disputeAnswered(let number, _, _), .disputeUpdated(let number, _),
            .cleared(.shareLowered(let number, _, _)):
            return [Announcement(.disputeUpdated, number)]
        case .disputeClosed(let number, _, _):
            return (disputes[number].status == .won ? [Announcement(.fundsReinstated, number)] : [])
                + [Announcement(.disputeClosed, number)]
        case .cleared(.unsold(let number)): return failure(of: number)
        case .cleared(.fraudWarned): return [Announcement(.fraudWarningCreated)]
        case .attemptStarted, .incrementStarted, .declined, .notSent, .lost, .lateApproval,
            .settled, .updated, .cleared, .challengePassed, .processor, .quoted, .deferral:
            return []
        }
    }

    private func announcements(ofCaptureIn attempt: Int, _ tellsAll: Bool) -> [Announcement] {
        // A second success could make the shop deliver twice.
        if hasReplacedCapture { return [Announcement(.chargeCaptured, attempt)] }
        if isSaleInTwoSteps(attempt) {
            return [Announcement(.chargeSucceeded, attempt), Announcement(.paymentSucceeded)]
        }
        let isOver = if case .succeeded = status { true } else { false }
        return [
            Announcement(isOver || !tellsAll ? .chargeCaptured : .chargeUpdated, attempt),
            Announcement(isOver ? .paymentSucceeded : .paymentCapturableUpdated),
        ]
    }

    private func isSaleInTwoSteps(_ attempt: Int) -> Bool {
        terms.capture == .automatic && attempts[attempt].arrangement != nil
            || delaysCapture(of: attempt)
    }

    private func failure(of attempt: Int, next: PaymentEvent? = nil) -> [Announcement] {
        if case .deferral? = next { return [Announcement(.chargeFailed, attempt)] }
        if case .requiresPaymentMethod(.authentication?) = status {
            // After a soft decline the cardholder is asked instead.
            if case .attemptStarted(let start)? = next, start.isFallback { return [] }
            return [Announcement(.paymentFailed)]
        }
        if attempts.look(attempt, { $0.isRegional && !$0.isCharge }) {
            return [Announcement(.paymentFailed)]
        }
        // The payment has not failed while another acquirer is asked.
        if case .attemptStarted(let start)? = next, start.isFallback {
            return [Announcement(.chargeFailed, attempt)]
        }
        return [Announcement(.chargeFailed, attempt), Announcement(.paymentFailed)]
    }

    private func end(ofRefund number: Int, _ tellsAll: Bool) -> [Announcement] {
        guard case .failed = refunds[number].state else { return change(ofRefund: number) }
        return [Announcement(.refundFailed, number)]
            + change(ofRefund: number).dropFirst(tellsAll ? 0 : 1)
    }

    private func change(ofRefund number: Int) -> [Announcement] {
        [Announcement(.refundUpdated, number), Announcement(.chargeRefundUpdated, number)]
    }

    private func announcements(
        ofEffect number: Int, before: PaymentStatus?, next: PaymentEvent?, _ tellsAll: Bool
    ) -> [Announcement] {
        switch effects[number].kind {
        case .reversal(.authorization(let attempt)):
            // The reversal of an unknown outcome ends the attempt; others change nothing.
            guard case .processing(attempt)? = before,
                case .requiresPaymentMethod = status
            else { return [] }
            return failure(of: attempt, next: next)
        case .reversal(.increment), .partialReversal: return []
        case .capture(let attempt, _, _):
            if case .captureFailed? = next { return [] }
            return [Announcement(.chargeUpdated, attempt)]
        case .refund(let refund): return end(ofRefund: refund, tellsAll)
        }
    }
}

extension PaymentEvent {
    /// Whether its announcements depend on `tellsAll`.
    public var isToldInTwoWays: Bool {
        switch self {
        case .captured(let capture): !capture.isFinal
        case .lost, .released, .updated, .refundUpdated, .refundConcluded, .effectRefused: true
        default: false
        }
    }
}
