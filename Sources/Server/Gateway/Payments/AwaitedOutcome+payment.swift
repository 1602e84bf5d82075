package import Payments
import Primitives
package import Records

// Derives the outcome that a command waits for from the payment's state.

extension AwaitedOutcome {
    /// The outcome that the caller waits for after these events; nil when they contain it.
    @inline(never)
    package init?(of events: [PaymentEvent], on payment: Payment) {
        for event in events {
            switch event {
            case .attemptStarted(let start):
                if start.isBlocked { return nil }
                self = .attempt(payment.id, number: start.number)
                return
            case .incrementStarted(let attempt, _, _, _):
                // The last increment is the one that just began.
                let count = payment.attempts[attempt].hold?.increments.count ?? 0
                self = .increment(payment.id, attempt: attempt, number: count - 1)
                return
            case .captured:
                self = .capture(payment.id)
                return
            case .refundCreated(let refund):
                self = .refund(payment.id, number: refund.number)
                return
            case .created, .actionRequired, .authenticationFailed, .approved, .declined, .notSent,
                .lost, .lateApproval, .released, .canceled, .refundCanceled, .refundConcluded,
                .effectAcknowledged, .effectRefused, .disputeOpened, .disputeEscalated,
                .disputeAnswered, .disputeClosed, .settled, .updated, .refundUpdated,
                .disputeUpdated, .cleared, .disputeCovered, .captureFailed, .challengePassed,
                .quoted, .deferral,
                .processor:
                continue
            }
        }
        return nil
    }

    /// The request that the command started, if any.
    package var request: AcquirerRequest? {
        switch self {
        case .attempt(_, let number): .authorization(attempt: number)
        case .increment(_, let attempt, let number): .increment(attempt: attempt, number: number)
        case .capture, .refund: nil
        }
    }

    /// The outcome, if the payment has it; nil while it is open.
    package func reference(in payment: Payment) -> OutcomeReference? {
        switch self {
        case .attempt(_, let number):
            payment.outcome(ofAttempt: payment.lastFallback(after: number))
        case .increment(_, let attempt, let number):
            switch payment.attempts[attempt].hold?.increments[number].state {
            case .pending, .reversing: nil
            case .approved: .payment
            case .declined, .notSent, .reversed, nil:
                .incrementDeclined(attempt: attempt, number: number)
            }
        case .capture:
            payment.outcomeOfCapture
        case .refund(_, let number):
            payment.refunds[number].state == .requested ? nil : .refund(number: number)
        }
    }

    /// The outcome to report when the patience ends first.
    package var provisional: OutcomeReference {
        switch self {
        case .attempt, .increment, .capture: .payment
        case .refund(_, let number): .refund(number: number)
        }
    }
}

extension OutcomeReference {
    /// The outcome of a command that waits for nothing.
    @inline(never)
    package init(of command: PaymentCommand, by events: [PaymentEvent]) {
        // A browser's update may precede a blocked attempt.
        for case .attemptStarted(let start) in events where start.isBlocked {
            self = .declined(attempt: start.number)
            return
        }
        switch command {
        case .cancelRefund(let number), .updateRefund(let number, _): self = .refund(number: number)
        default: self = .payment
        }
    }

    /// Builds the outcome from a payment, exactly as the shard's log does.
    package func outcome(of payment: Payment) -> Outcome {
        switch self {
        case .payment: .payment(payment)
        case .declined(let attempt): .declined(payment, attempt: attempt)
        case .incrementDeclined(let attempt, let number):
            .incrementDeclined(payment, attempt: attempt, number: number)
        case .refund(let number): .refund(payment, number: number)
        case .refused(let refusal): .refused(refusal, payment)
        case .record(let record): .record(record)
        case .paymentMethod: preconditionFailure("a payment method is no outcome of a payment")
        }
    }
}

extension Payment {
    @inline(never) package var hasDeferral: Bool { deferral != nil }

    /// The requests whose answers are lost after a change of leader.
    package var pendingRequests: [AcquirerRequest] {
        var found: [AcquirerRequest] = []
        for attempt in attempts {
            if attempt.state == .pending { found.append(.authorization(attempt: attempt.number)) }
            for increment in attempt.hold?.increments ?? [] where increment.state == .pending {
                found.append(.increment(attempt: attempt.number, number: increment.number))
            }
        }
        return found
    }

    fileprivate func outcome(ofAttempt number: Int) -> OutcomeReference? {
        switch attempts[number].state {
        case .pending, .reversing: nil
        case .accepted where attempts[number].isRegional: .payment
        case .accepted(let acceptance): acceptance.action == nil ? nil : .payment
        // A sale in two steps is answered like a capture.
        case .captured where attempts[number].arrangement != nil: outcomeOfCapture
        case .authorized, .captured, .voided: .payment
        case .declined where waitsForCardholder(after: number): .payment
        case .notSent where isDeferred: .payment
        // It is canceled as a duplicate, and a decline would ask for another try.
        case .notSent where attempts[number].refusal == .keyUsed && statusName == .canceled:
            .payment
        case .declined, .notSent, .reversed: .declined(attempt: number)
        }
    }

    /// True when the issuer declined the attempt to have the cardholder authenticate, who is asked
    /// now.
    fileprivate func waitsForCardholder(after attempt: Int) -> Bool {
        guard case .requiresAction(let challenge) = status else { return false }
        return challenge.attempt == attempt
    }

    fileprivate var outcomeOfCapture: OutcomeReference? {
        if case .canceled = status { return .declined(attempt: attempts.count - 1) }
        return hasOpenCapture ? nil : .payment
    }

    private var hasOpenCapture: Bool {
        effects.contains { effect in
            if case .capture = effect.kind { effect.state == .open } else { false }
        }
    }
}

extension Effect {
    /// The request that the effect reverses, if any.
    package var reversedRequest: AcquirerRequest? {
        switch kind {
        case .reversal(let request): request
        case .partialReversal(let attempt, _): .authorization(attempt: attempt)
        case .capture, .refund: nil
        }
    }
}
