import Primitives

extension Payment {
    /// Decides `command` on this state: events to commit, none when there is nothing to do, or a
    /// refusal. Changes nothing; total over all states and commands.
    public func decide(
        _ command: PaymentCommand, in context: DecisionContext, traces: inout TraceAllocator
    ) -> Result<[PaymentEvent], Refusal> {
        let priced = isPaidToMerchant ? context.withoutBalance : context.priced(for: self)
        var decision = decideAlone(command, priced, &traces)
        if context.clusterVersion.supports(.risingShares), case .success(let events) = decision,
            mayHaveConsequences(events)
        {
            decision = .success(events + consequences(of: events, at: context.now))
        }
        if isAtRisk, case .success(let events) = decision {
            decision = .success(events + continuation(after: events, at: context.now))
        }
        if let search = searchAfterClose(by: command, context),
            case .success(let events) = decision,
            !events.isEmpty
        {
            decision = .success(events + [search])
        }
        guard let converter = context.converter else { return decision }
        return converter.priced(decision, on: self, context.fees(of: self, after: decision))
    }

    private func decideAlone(
        _ command: PaymentCommand, _ context: DecisionContext, _ traces: inout TraceAllocator
    ) -> Result<[PaymentEvent], Refusal> {
        switch command {
        case .confirm(let method, let presence, let authenticates):
            decideConfirm(method, presence, authenticates, context, &traces)
        case .authenticated(let challenge, let authentication):
            decideChallenge(challenge, authentication, context, &traces)
        case .increment(let total):
            decideIncrement(total, context, &traces)
        case .capture(let amount, let isFinal):
            decideCapture(amount, isFinal, context, &traces)
        case .cancel(let reason):
            decideCancel(reason, context, &traces)
        case .expire:
            .success(decideExpire(context, &traces))
        case .refund(let amount, let reason, let metadata):
            decideRefund(amount, reason, metadata, context, &traces)
        case .cancelRefund(let number):
            decideCancelRefund(number, context)
        case .concludeRefund(let number, let conclusion):
            .success(decideConcludeRefund(number, conclusion, context))
        case .answered(let request, let answer):
            .success(decideAnswer(request, answer, context, &traces))
        case .notSent(let request):
            .success(
                isPending(request) || isUndecided(request) && awaitsFirstUse
                    ? [.notSent(request, at: context.now)] : [])
        case .unanswered(let request, let reason):
            .success(decideUnknown(request, reason, context, &traces))
        case .approvedLate(let request):
            .success(decideLate(request, context, &traces))
        case .effectAcknowledged(let number, let isDeferred):
            .success(decideEffectAcknowledged(number, isDeferred, context))
        case .effectRefused(let number, let responseCode):
            .success(decideEffectRefused(number, responseCode, context))
        case .openDispute(let dispute):
            decideOpenDispute(dispute, context)
        case .escalateDispute(let number):
            decideEscalateDispute(number, context)
        case .answerDispute(let number, let evidence, let isSubmitted):
            decideAnswerDispute(number, evidence, isSubmitted)
        case .closeDispute(let number, let resolution):
            decideCloseDispute(number, resolution, context)
        case .settle(let item, let amount):
            decideSettle(item, amount, context)
        case .update(let update, let method):
            decideUpdate(update, method)
        case .updateRefund(let number, let metadata):
            decideUpdateRefund(number, metadata)
        case .respondToDispute(let number, let answer):
            decideRespond(number, answer, context)
        case .deferral(let input):
            decideDeferral(input, context, &traces)
        case .processor(let input):
            .success(decide(input, context, &traces))
        }
    }

    /// The first event of a new payment, or the reason to reject it.
    public static func decideCreate(
        _ facts: PaymentCreated
    ) -> Result<PaymentEvent, Refusal> {
        let amount = facts.terms.amount
        if amount.minorUnits <= 0 { return .failure(.amountNotPositive) }
        if amount.minorUnits < amount.currency.chargeMinimum {
            return .failure(
                .amountTooSmall(
                    requested: amount.minorUnits, minimum: amount.currency.chargeMinimum))
        }
        let maximum = amount.currency.chargeMaximum
        if amount.minorUnits > maximum {
            return .failure(.amountTooLarge(requested: amount.minorUnits, maximum: maximum))
        }
        guard facts.terms.metadata.isWithinLimits else { return .failure(.metadataTooLarge) }
        return .success(.created(facts))
    }

    func unexpectedStatus<Success>(_ operation: Refusal.Operation) -> Result<Success, Refusal> {
        .failure(.unexpectedStatus(operation: operation, status: statusName))
    }

    /// The refusal of an amount that no operation accepts, or nil.
    func refusal(ofAmount amount: Int64) -> Refusal? {
        amount > 0 ? nil : .amountNotPositive
    }

    /// The refusal of an amount that cannot be expressed in the acquirer's units, or nil.
    func refusal(ofAmount amount: Int64, in scale: AcquirerScale) -> Refusal? {
        do throws(AcquirerScale.Fault) {
            _ = try scale.units(of: amount)
            return nil
        } catch {
            return switch error {
            case .inexact: .amountInexact(requested: amount, step: scale.step)
            case .tooLarge: .amountTooLarge(requested: amount, maximum: scale.amountMaximum)
            }
        }
    }

    /// The same for the acquirer of an attempt, and for the currency's step. The whole rest always
    /// passes that: a dispute or an earlier release may have left a fraction.
    func refusal(ofAmount amount: Int64, atAttempt number: Int) -> Refusal? {
        let step = terms.amount.currency.amountStep
        if amount % step != 0, amount != amountRefundable, amount != amountCapturable {
            return .amountInexact(requested: amount, step: step)
        }
        return refusal(ofAmount: amount, in: attempts.look(number) { $0.scale })
    }

    func isPending(_ request: AcquirerRequest) -> Bool {
        switch request {
        case .authorization(let number):
            return attempts.indices.contains(number)
                && attempts.look(number) { $0.isPending }
        case .increment(let attempt, let number):
            return increment(attempt, number)?.state == .pending
        }
    }

    /// True while an answer or a notice can still decide the request.
    func isUndecided(_ request: AcquirerRequest) -> Bool {
        isPending(request)
            || accepted.map { request == .authorization(attempt: $0.attempt) } == true
    }

    func increment(_ attempt: Int, _ number: Int) -> Increment? {
        guard attempts.indices.contains(attempt), let hold = attempts[attempt].hold,
            hold.increments.indices.contains(number)
        else { return nil }
        return hold.increments[number]
    }

    func isOpen(effect number: Int) -> Bool {
        effects.indices.contains(number) && effects[number].isOpen
    }

    /// A trace for a message that follows an authorization, for the same acquirer.
    func trace(
        for attempt: Int, _ context: DecisionContext, _ traces: inout TraceAllocator
    ) -> AcquirerTrace {
        traces.allocate(after: attempts.look(attempt) { $0.trace }, at: context.now)
    }
}
