public import Payments

// The consequences of answers and notices about a regional attempt, where they are not a card's:
//
//   reading    authorize, lookUp  reverse                              refund of a surplus
//   ---------  -----------------  -----------------------------------  -------------------
//   received   credits            credits; closed unless one fits      repeated
//   approved   one credit         closed                               returned
//   declined   declined           declined                             refused
//   accepted   accepted           a debit or prompt waits on           accepted

extension Reading {
    /// The money that the answer to a request or a look-up tells of; nil for a card.
    func credits(of attempt: Int, _ operation: LinkOperation) -> PaymentCommand? {
        guard operation.isRegional, let currency = operation.currency else { return nil }
        if case .received(let credits) = self {
            return .payer(.received(attempt: attempt, credits))
        }
        guard case .approved(_, _, let facts?) = self else { return nil }
        let credit = PayerCredit(id: facts.id, amount: operation.amount, currency: currency.code)
        return .payer(.received(attempt: attempt, [credit]))
    }

    /// The input of a payment whose effect was answered; nil when the message has to be repeated.
    public func input(for effect: Effect, _ operation: LinkOperation) -> PaymentInput? {
        let usual = command(for: effect)
        guard operation.isRegional, case .reversal(let request) = effect.kind else {
            guard let usual, let identified = identification(of: effect) else {
                return usual.map { PaymentInput($0) }
            }
            return PaymentInput(first: identified, then: usual)
        }
        // The second command has no consequence where the first withdraws the close.
        let closed = PaymentCommand.effectAcknowledged(number: effect.number)
        let mechanism = operation.method.instrument.kind.rules?.mechanism
        switch self {
        case .received(let credits) where !credits.isEmpty:
            return PaymentInput(
                first: .payer(.received(attempt: request.attempt, credits)), then: closed)
        case .declined(let decline):
            return PaymentInput(
                first: .payer(.failed(attempt: request.attempt, decline)), then: closed)
        case .accepted where mechanism == .debit || mechanism == .prompt:
            return PaymentInput(
                first: .payer(.underWay(effect: effect.number, testPage: operation.testPage)),
                then: .processor(.effectAccepted(number: effect.number)))
        default: return usual.map { PaymentInput($0) }
        }
    }

    private func identification(of effect: Effect) -> PaymentCommand? {
        switch (self, effect.kind) {
        case (.approved(_, _, let facts?), .refund(let number)),
            (.accepted(let facts?, _), .refund(let number)):
            .processor(.refundIdentified(number: number, RefundIdentity(facts.id, .ordered)))
        default: nil
        }
    }

    /// The same for the last refund of a surplus.
    public func command(for surplus: Surplus) -> PaymentCommand? {
        let refund = surplus.refunds.count - 1
        return switch self {
        case .approved: surplus.command(.returned(refund: refund))
        case .accepted, .deferred: surplus.command(.accepted(refund: refund))
        case .declined(let decline):
            surplus.command(.refused(refund: refund, code: decline.responseCode))
        case .unknown, .prepared, .rejected, .notFound, .follow, .received, .keyUsed: nil
        }
    }
}

extension ProcessorNotice {
    /// Nil where the notice means the same as for a card.
    func payerInput(for attempt: Attempt, of payment: Payment) -> PaymentInput? {
        let number = attempt.number
        if let (surplus, refund) = payment.surplus(refundedBy: reference, attempt: number) {
            return input(for: refund, of: surplus)
        }
        switch fact {
        case .received(let credit):
            return PaymentInput(.payer(.received(attempt: number, [credit])))
        case .approved(let facts, let amount, let currency, _) where attempt.isRegional:
            let credit = PayerCredit(id: facts.id, amount: amount, currency: currency)
            return PaymentInput(.payer(.received(attempt: number, [credit])))
        case .declined(let decline) where attempt.isRegional:
            return PaymentInput(.payer(.failed(attempt: number, decline)))
        case .done where attempt.isPendingCharge && attempt.isUndecided:
            // The close after which it has waited on is done after all.
            let close = Effect.Kind.reversal(.authorization(attempt: number))
            guard payment.effects.last?.kind == close else { return nil }
            return PaymentInput(.payer(.failed(attempt: number, Decline(reason: .processingError))))
        case .approved, .declined, .changed, .done, .refused, .returned, .disputed, .captured,
            .refunded, .ended, .unknown:
            return nil
        }
    }

    private func input(for refund: Int, of surplus: Surplus) -> PaymentInput {
        let made = surplus.command(.returned(refund: refund))
        return switch fact {
        case .done: PaymentInput(made)
        // The line was of a refund by hand, which has left nothing for ours.
        case .refused where surplus.isSettled(.refund(number: refund)): PaymentInput(nil)
        case .refused(let code): PaymentInput(surplus.command(.refused(refund: refund, code: code)))
        // It was made, so the books have both of its lines.
        case .returned(let code):
            PaymentInput(first: made, then: surplus.command(.refused(refund: refund, code: code)))
        case .approved, .declined, .changed, .disputed, .received, .captured, .refunded, .ended,
            .unknown:
            PaymentInput(nil)
        }
    }
}

extension Surplus {
    public func command(_ step: Step) -> PaymentCommand { .payer(.surplus(number: number, step)) }
}

extension Payment {
    /// The surplus of an attempt that has a refund with this reference, and that refund's place.
    public func surplus(refundedBy reference: ProcessorReference, attempt: Int) -> (Surplus, Int)? {
        for surplus in surpluses where surplus.attempt == attempt {
            if let place = surplus.refunds.firstIndex(where: { $0.sequence == reference.sequence })
            {
                return (surplus, place)
            }
        }
        return nil
    }
}
