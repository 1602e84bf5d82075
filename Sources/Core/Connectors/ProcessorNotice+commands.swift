public import Payments

// The consequence of a notice follows from the payment's present state alone, so that notices may
// come twice and in any order.
//
//   notice     while its message is open      afterwards
//   ---------  -----------------------------  ----------------------------------------------
//   approved   approved; closed if it         the attempt was given up: closed again, unless
//              names another amount           that is proven or still to be sent
//   declined   declined                       nothing
//   done       acknowledged                   a pending refund is paid; the unproven close
//                                             of an offline attempt is proven
//   refused    refused; a close behind a      a refund is returned
//              proven end is acknowledged
//   returned   made, and returned             a refund is returned
//   ended      declined, or a page closed; a  an open hold is canceled; otherwise as `done`
//              capture of all is refused
//
// Notices that may change an available balance or become a break are decided in `Clearing`: see
// `needsBooks`.

extension ProcessorNotice {
    /// The input for the payment that has the attempt; empty where the notice tells nothing new.
    public func input(for attempt: Attempt, of payment: Payment) -> PaymentInput {
        if case .ended(let id, let isExpiry) = fact {
            return payment.end(of: attempt, named: id, isExpiry).map { PaymentInput($0) }
                ?? ProcessorNotice(reference, .done).input(for: attempt, of: payment)
        }
        if let input = payerInput(for: attempt, of: payment) { return input }
        let request = AcquirerRequest.authorization(attempt: attempt.number)
        switch fact {
        case .approved(let facts, let amount, let currency, let approved):
            guard attempt.isUndecided else {
                // A look-up may have brought the approval without its card.
                if attempt.hold != nil, facts.card != nil {
                    return PaymentInput(nil, facts, of: attempt.number)
                }
                guard payment.needsClosing(attempt, approvedAs: facts) else { break }
                return PaymentInput(.approvedLate(request), facts, of: attempt.number)
            }
            let fits =
                amount == (try? attempt.scale.units(of: attempt.amount))
                && currency.lowercased() == payment.terms.amount.currency.code
            let answer = AcquirerAnswer.approved(code: approved.code, approved.check)
            return PaymentInput(
                fits ? .answered(request, answer) : .unanswered(request, .mismatchedAnswer), facts,
                of: attempt.number)
        case .declined(let decline):
            // The processor's page stays open for another card.
            guard attempt.arrangement?.usesPage == false else { break }
            return PaymentInput(.answered(request, .declined(decline)))
        case .captured(let capture):
            guard payment.hasOrdered(capture, of: attempt), let effect = payment.nextEffect,
                case .capture = effect.kind
            else { break }
            return PaymentInput(.effectAcknowledged(number: effect.number))
        case .changed, .disputed, .received, .refunded, .ended, .unknown: break
        case .done, .refused, .returned:
            if provesEndedClose(of: attempt, in: payment) {
                return PaymentInput(.deferral(.proveClose(attempt: attempt.number)))
            }
            guard let effect = effect(of: attempt, in: payment) else { break }
            // It was made, so the report has both of its lines.
            if case .returned = fact, case .refund(let number) = effect.kind,
                effect == payment.nextEffect
            {
                return PaymentInput(
                    first: .effectAcknowledged(number: effect.number, isDeferred: true),
                    then: .concludeRefund(number: number, .returned))
            }
            return PaymentInput(command(effect, payment))
        }
        return PaymentInput(nil)
    }

    /// Whether it names the verification, and comes from its account. A merchant can write any
    /// reference into an account of its own.
    ///
    /// - Parameter account: the merchant whose credential has signed it; nil for the link's.
    public func isAbout(
        _ verification: Verification, of intent: SetupIntent, link: String, account: MerchantID?
    ) -> Bool {
        let asked = LinkOperation(.lookUp, verification, of: intent)
        return verification.arrangement != nil && verification.trace.link == link
            && asked.account == account
            && asked.attemptReference.description == reference.description
    }

    /// Whether the treasury has to decide it. Those of a plain payment and its refunds do not.
    public func needsBooks(for attempt: Attempt, of payment: Payment) -> Bool {
        switch fact {
        case .disputed, .refunded, .unknown: return true
        case .captured(let capture): return !payment.hasOrdered(capture, of: attempt)
        case .done, .refused, .returned:
            if let refund = payment.refund(orderedAs: reference) {
                return id != nil && id != refund.processorID
            }
            guard case .returned = fact, case .capture? = effect(of: attempt, in: payment)?.kind
            else { return false }
            return true
        case .approved, .declined, .changed, .received, .ended: return false
        }
    }

    /// With the attempt's own reference, it may also tell of an expiry or of a cancel by hand.
    private func provesEndedClose(of attempt: Attempt, in payment: Payment) -> Bool {
        guard fact == .done, attempt.presence.offline != nil else { return false }
        guard let effect = effect(of: attempt, in: payment) else {
            return reference.sequence == attempt.trace.sequence
        }
        return effect.closes(attempt) && !effect.isOpen
    }

    private func effect(of attempt: Attempt, in payment: Payment) -> Effect? {
        guard reference.sequence == attempt.trace.sequence else {
            // An account has no word on the messages that another link has sent.
            return payment.effects.first {
                $0.trace.sequence == reference.sequence && $0.trace.link == attempt.trace.link
            }
        }
        guard let close = payment.nextEffect, close.closes(attempt) else { return nil }
        // The refusal of an earlier close must not end one that is not sent yet.
        let isFirst = payment.effects.first { $0.closes(attempt) }?.number == close.number
        return fact == .done || isFirst || close.state != .open ? close : nil
    }

    private func command(_ effect: Effect, _ payment: Payment) -> PaymentCommand? {
        guard effect.isOpen else {
            guard case .refund(let number) = effect.kind else { return nil }
            // Our message may have failed beside the refund that was taken for it.
            if let known = payment.refunds[number].identity, known.origin == .matched,
                known.id != id
            {
                return nil
            }
            return .concludeRefund(number: number, fact == .done ? .paid : .returned)
        }
        // An effect behind an open one was never sent.
        guard effect.number == payment.nextEffect?.number else { return nil }
        switch fact {
        case .done: return .effectAcknowledged(number: effect.number)
        case .refused(let code), .returned(let code):
            if payment.isNeedlessClose(effect) { return .effectAcknowledged(number: effect.number) }
            let isClose = if case .reversal = effect.kind { true } else { false }
            return .effectRefused(
                number: effect.number, responseCode: isClose ? Reading.unproven : code)
        case .approved, .declined, .changed, .disputed, .received, .captured, .refunded, .ended,
            .unknown:
            return nil
        }
    }
}

extension Payment {
    /// The refund whose message has this reference.
    public func refund(orderedAs reference: ProcessorReference) -> Refund? {
        refunds.first { !$0.isAdopted && $0.trace.sequence == reference.sequence }
    }

    /// Whether a capture is one that we have: Stripe tells ours in the same words as its own.
    fileprivate func hasOrdered(_ capture: ProcessorMovement, of attempt: Attempt) -> Bool {
        guard capture.state == .done, attempt.isCalled(capture.attemptID),
            let units = try? attempt.scale.units(of: attempt.collectible)
        else { return false }
        return capture.amount == BookAmount(units, terms.amount.currency.code)
    }

    /// The consequence of a hold's end; nil for an attempt that we have ended too.
    fileprivate func end(of attempt: Attempt, named id: String?, _ isExpiry: Bool)
        -> PaymentCommand?
    {
        guard !attempt.isRegional else { return nil }
        if attempt.isUndecided {
            // It has overtaken the approval. A page is closed, as it may take another card.
            let request = AcquirerRequest.authorization(attempt: attempt.number)
            if attempt.arrangement?.usesPage == true { return .unanswered(request, .abandoned) }
            return .answered(request, .declined(Decline(reason: .generic)))
        }
        // A stray hold of the same page has the same reference.
        guard let hold = attempt.hold, attempt.isCalled(id) else { return nil }
        if status == .requiresCapture(attempt: attempt.number) {
            return .processor(.unordered(.end(isExpiry: isExpiry)))
        }
        // The rest of a hold that was captured in part may expire.
        guard let effect = nextEffect,
            effect.kind == .capture(attempt: attempt.number, number: 0, amount: hold.authorized)
        else { return nil }
        return .effectRefused(number: effect.number, responseCode: "hold_ended")
    }

    /// An approval that crosses a close causes a second one, which finds nothing once the first is
    /// proven. Neither does the close for an approval that its hold's end has overtaken. Only a
    /// page can make a further hold.
    public func isNeedlessClose(_ close: Effect) -> Bool {
        guard case .reversal(.authorization(let number)) = close.kind,
            attempts[number].arrangement?.usesPage == false, !attempts[number].isRegional
        else { return false }
        // An issuer's decline has a code.
        if attempts[number].state == .declined(Decline(reason: .generic)) { return true }
        return effects.contains { first in
            guard first.kind == close.kind, case .acknowledged(let proven) = first.state else {
                return false
            }
            return close.trace.transmittedAt <= proven
        }
    }

    fileprivate func needsClosing(_ attempt: Attempt, approvedAs facts: ProcessorFacts) -> Bool {
        guard attempt.hold == nil else { return false }
        let isKnown = attempt.processor.map { $0.id == facts.id } ?? true
        return !isKnown
            || !effects.contains { effect in
                guard effect.closes(attempt) else { return false }
                if case .acknowledged = effect.state { return true }
                return effect.isOpen && effect.number != nextEffect?.number
            }
    }
}

extension Attempt {
    /// Whether a processor's id is that of the attempt's money; true where none is given.
    public func isCalled(_ id: String?) -> Bool { id == nil || id == creditID }
}

extension Effect {
    fileprivate func closes(_ attempt: Attempt) -> Bool {
        kind == .reversal(.authorization(attempt: attempt.number))
    }
}
