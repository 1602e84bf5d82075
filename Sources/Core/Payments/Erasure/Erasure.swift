// Objects without personal data. Money, ids, times and versions stay, and of a card its brand,
// expiry, last four digits, funding and country. Erasing commutes with `evolve`, so that a
// payment's events still lead to its state.

extension Instrument {
    var erased: Instrument {
        switch self {
        case .card(let card): .card(card.erased)
        case .processorPage: self
        case .regional(let regional): .regional(regional.erased)
        }
    }
}

extension CardFacts {
    fileprivate var erased: CardFacts {
        CardFacts(
            brand: brand, lastFour: lastFour, expiry: expiry, funding: funding, fingerprint: "",
            hasVerificationCode: hasVerificationCode,
            issuance: CardIssuance(country: issuance.country, pack: issuance.pack),
            custody: custody == .vault ? .vault : .unsaved, wallet: wallet)
    }
}

extension PaymentMethodSnapshot {
    fileprivate var erased: PaymentMethodSnapshot {
        PaymentMethodSnapshot(id: id, instrument: instrument.erased, billing: BillingDetails())
    }
}

extension ConfirmationContext {
    /// A return URL may name the customer.
    fileprivate var erased: ConfirmationContext {
        var copy = self
        copy.redirect = redirect.map { Redirect(origin: $0.origin, returnURL: nil) }
        copy.screening = screening?.erased
        copy.regional = regional?.erased
        return copy
    }
}

extension Challenge {
    fileprivate var erased: Challenge {
        Challenge(
            number: number, method: method.erased, presence: presence.erased, attempt: attempt,
            created: created)
    }
}

extension Deferral {
    fileprivate var erased: Deferral {
        Deferral(method: method.erased, presence: presence.erased, stamp: stamp, expires: expires)
    }
}

extension PaymentTerms {
    package var erased: PaymentTerms {
        var details = details
        details.shipping = nil
        return PaymentTerms(
            amount: amount, capture: capture, description: nil, receiptEmail: nil,
            statementDescriptor: statementDescriptor,
            statementDescriptorSuffix: statementDescriptorSuffix, metadata: [],
            holdOptions: holdOptions, details: details)
    }
}

extension PaymentCreated {
    fileprivate var erased: PaymentCreated {
        PaymentCreated(
            id: id, merchant: merchant, isLive: isLive, at: at, terms: terms.erased,
            clientSecret: clientSecret, method: method?.erased)
    }
}

extension AttemptStarted {
    fileprivate var erased: AttemptStarted {
        AttemptStarted(
            number: number, trace: trace, method: method.erased, presence: presence.erased, at: at,
            scale: scale, route: route, arrangement: arrangement)
    }
}

extension Payment {
    public var erased: Payment {
        var copy = self
        copy.facts = facts.erased
        copy.method = method?.erased
        switch status {
        case .requiresAction(let challenge): copy.status = .requiresAction(challenge.erased)
        case .requiresConfirmation(let passed):
            copy.status = .requiresConfirmation(passed: passed?.erased)
        case .requiresPaymentMethod(.authentication(let method)?):
            copy.status = .requiresPaymentMethod(lastFailure: .authentication(method.erased))
        case .requiresPaymentMethod, .processing, .deferred, .requiresCapture, .succeeded,
            .canceled:
            break
        }
        copy.deferral = deferral?.erased
        for place in attempts.indices { copy.attempts[place].start = attempts[place].start.erased }
        for place in refunds.indices { copy.refunds[place].metadata = [] }
        for place in disputes.indices {
            copy.disputes[place].evidence = []
            copy.disputes[place].metadata = []
        }
        return copy
    }
}

extension PaymentEvent {
    package var erased: PaymentEvent {
        switch self {
        case .created(let facts): return .created(facts.erased)
        case .attemptStarted(let start): return .attemptStarted(start.erased)
        case .actionRequired(let challenge): return .actionRequired(challenge.erased)
        case .challengePassed(let challenge): return .challengePassed(challenge.erased)
        case .updated(let terms, let method): return .updated(terms.erased, method: method?.erased)
        case .deferral(.begun(let deferral)): return .deferral(.begun(deferral.erased))
        case .processor(.cardEntered(let attempt, let card)):
            return .processor(.cardEntered(attempt: attempt, card.erased))
        case .refundCreated(var refund):
            refund.metadata = []
            return .refundCreated(refund)
        case .refundUpdated(let number, _): return .refundUpdated(number: number, [])
        case .disputeOpened(var dispute, let fee):
            dispute.evidence = []
            return .disputeOpened(dispute, fee: fee)
        case .disputeAnswered(let number, _, let isSubmitted):
            return .disputeAnswered(number: number, evidence: [], isSubmitted: isSubmitted)
        case .disputeUpdated(let number, _): return .disputeUpdated(number: number, [])
        case .authenticationFailed, .incrementStarted, .approved, .declined, .notSent, .lost,
            .lateApproval, .captured, .released, .canceled, .refundCanceled, .refundConcluded,
            .effectAcknowledged, .effectRefused, .disputeEscalated, .disputeClosed, .settled,
            .cleared, .disputeCovered, .captureFailed, .quoted, .processor, .deferral:
            return self
        }
    }
}

extension Verification {
    fileprivate var erased: Verification {
        var copy = self
        (copy.method, copy.presence) = (method.erased, presence.erased)
        return copy
    }
}

extension SetupIntent {
    public var erased: SetupIntent {
        var copy = self
        copy.facts = SetupCreated(
            id: facts.id, merchant: facts.merchant, isLive: facts.isLive, at: facts.at,
            isForOffSession: facts.isForOffSession, customer: facts.customer, description: nil,
            metadata: [], clientSecret: facts.clientSecret, method: facts.method?.erased)
        copy.facts.session = facts.session
        copy.facts.methods = facts.methods
        copy.facts.challengeRequest = facts.challengeRequest
        copy.redirect = redirect.map { Redirect(origin: $0.origin, returnURL: nil) }
        for place in closing.indices {
            copy.closing[place].verification = closing[place].verification.erased
        }
        copy.method = method?.erased
        switch status {
        case .requiresAction(let challenge): copy.status = .requiresAction(challenge.erased)
        case .processing(let begun): copy.status = .processing(begun.erased)
        case .accepted(let begun, let acceptance): copy.status = .accepted(begun.erased, acceptance)
        case .succeeded(let method, let id, let time):
            copy.status = .succeeded(method.erased, networkTransactionID: id, at: time)
        case .requiresPaymentMethod, .requiresConfirmation, .canceled: break
        }
        return copy
    }
}
