import Primitives

// Confirming a payment, the cardholder's challenge, and the acquirer's answer, or silence, to an
// attempt or an increment.

// MARK: Deciding

extension Payment {
    func decideConfirm(
        _ given: PaymentMethodSnapshot?, _ presence: ConfirmationContext, _ authenticates: Bool,
        _ context: DecisionContext, _ traces: inout TraceAllocator
    ) -> Result<[PaymentEvent], Refusal> {
        switch status {
        case .requiresPaymentMethod, .requiresConfirmation: break
        case .requiresAction, .processing, .deferred, .requiresCapture, .succeeded, .canceled:
            return unexpectedStatus(.confirm)
        }
        guard let method = given ?? method else { return .failure(.methodMissing) }
        if let refusal = MethodRefusal(of: method.instrument, under: terms) {
            return .failure(.object(.method(refusal)))
        }
        guard attempts.count < PartID.countMax else { return .failure(.attemptsExhausted) }
        guard let link = context.link else { return .failure(.noLinkAvailable) }
        if let passed = passedChallenge(of: method), context.now < passed.expires {
            return start(passed.method, passed.presence, link, context, &traces).map { [$0] }
        }
        // A processor may not know our test cards.
        let isTestCase =
            context.linkChallenges && !isLive
            && method.instrument.card.map(TestCards.asksCardholder) == true
        let challenges =
            (authenticates || isTestCase) && presence.canAuthenticate
            && method.instrument.regional == nil
        if challenges, !context.linkChallenges {
            // The gateway's own challenge is that of the test issuers.
            guard !isLive else { return .failure(.noLinkAvailable) }
            return .success([.actionRequired(challenge(method, presence, nil, context, after: 1))])
        }
        return start(method, presence, link, context, &traces, challenges: challenges).map { [$0] }
    }

    /// Whether a confirmation may end the open challenge, which holds no money. An invoice's payer
    /// and merchant must be able to try another card at once.
    public var yieldsChallenge: Bool {
        terms.details.invoice != nil && status.name == .requiresAction
    }

    /// The challenge whose proof a confirmation continues with, unless it brings another card.
    public func passedChallenge(of given: PaymentMethodSnapshot?) -> Challenge? {
        guard case .requiresConfirmation(let passed?) = status,
            given == nil || given?.id == passed.method.id
        else { return nil }
        return passed
    }

    func decideChallenge(
        _ number: UInt64, _ authentication: CardholderAuthentication?, _ context: DecisionContext,
        _ traces: inout TraceAllocator
    ) -> Result<[PaymentEvent], Refusal> {
        // The customer gives up a step at a processor, which has the number of its attempt.
        if authentication == nil, let accepted, accepted.acceptance.action != nil,
            UInt64(accepted.attempt) == number
        {
            let request = AcquirerRequest.authorization(attempt: accepted.attempt)
            return .success(decideUnknown(request, .abandoned, context, &traces))
        }
        guard case .requiresAction(let challenge) = status, challenge.number == number,
            context.now < challenge.expires
        else { return .failure(.noSuchChallenge) }
        guard let authentication else {
            return .success([.authenticationFailed(at: context.now)])
        }
        guard attempts.count < PartID.countMax else { return .failure(.attemptsExhausted) }
        let presence = challenge.presence.with(authentication)
        if terms.details.confirmsManually {
            let passed = Challenge(
                number: number, method: challenge.method, presence: presence,
                attempt: challenge.attempt, created: context.now)
            return .success([.challengePassed(passed)])
        }
        guard let link = context.link else { return .failure(.noLinkAvailable) }
        return start(challenge.method, presence, link, context, &traces).map { [$0] }
    }

    func decideAnswer(
        _ request: AcquirerRequest, _ answer: AcquirerAnswer, _ context: DecisionContext,
        _ traces: inout TraceAllocator
    ) -> [PaymentEvent] {
        guard isUndecided(request) else { return [] }
        switch answer {
        case .declined(let decline):
            return decideDecline(request, decline, context)
        case .approved(let code, let check, let partial):
            let approval = Approval(code: code, at: context.now, verificationCodeCheck: check)
            guard let amount = approvedAmount(of: request, partial, context) else {
                // A partial approval that was not requested does not count.
                return decideUnknown(request, .mismatchedAnswer, context, &traces)
            }
            let options = grantedOptions(request.attempt, context)
            let isCaptured = attempts.look(request.attempt) { $0.capture } == .automatic
            let money = Money(minorUnits: amount, currency: terms.amount.currency)
            let fee = isCaptured ? context.fees.fee(for: money) : 0
            let event = PaymentEvent.approved(
                request, approval, amount: amount, options: options, fee: fee)
            guard !isCaptured, isSale(request) else { return [event] }
            return [event, automaticCapture(of: request.attempt, amount, context, &traces)]
        }
    }

    private func isSale(_ request: AcquirerRequest) -> Bool {
        request == .authorization(attempt: request.attempt) && terms.capture == .automatic
            && !delaysCapture(of: request.attempt)
    }

    /// A hold with an arrangement is captured once, and never raised.
    private func grantedOptions(_ attempt: Int, _ context: DecisionContext) -> HoldOptions {
        let options = terms.holdOptions.granted(by: context.offer)
        guard attempts.look(attempt, { $0.arrangement != nil }) else { return options }
        let end = attempts.look(attempt) { $0.processor?.captureBefore }
        return options.granted(by: end.map { offer(until: $0, at: context.now) } ?? .none)
    }

    private func decideDecline(
        _ request: AcquirerRequest, _ decline: Decline, _ context: DecisionContext
    ) -> [PaymentEvent] {
        let stored = decline.known(in: context.clusterVersion)
        var events: [PaymentEvent] = [.declined(request, stored, at: context.now)]
        guard case .authorization(let number) = request, decline.reason == .authenticationRequired,
            !isLive, attempts[number].arrangement == nil, attempts.count < PartID.countMax
        else { return events }
        let attempt = attempts[number]
        // The page of an invoice brings an absent cardholder to the challenge.
        let presence =
            terms.details.invoice == nil ? attempt.presence : attempt.presence.withCardholder
        if presence.canAuthenticate {
            events.append(
                .actionRequired(challenge(attempt.method, presence, number, context, after: 2)))
        }
        return events
    }

    /// The amount that an approval counts for; nil when it does not fit the request.
    private func approvedAmount(
        of request: AcquirerRequest, _ partial: Int64?, _ context: DecisionContext
    ) -> Int64? {
        let requested: Int64
        switch request {
        case .authorization(let number): requested = attempts.look(number) { $0.amount }
        case .increment(let attempt, let number):
            // A partial increment is useless, as the caller asked for a total.
            return partial == nil ? increment(attempt, number)?.amount : nil
        }
        guard let partial else { return requested }
        let options = grantedOptions(request.attempt, context)
        return options.allowsPartialApproval && partial > 0 && partial <= requested
            ? partial : nil
    }

    func decideUnknown(
        _ request: AcquirerRequest, _ reason: UnknownReason, _ context: DecisionContext,
        _ traces: inout TraceAllocator
    ) -> [PaymentEvent] {
        guard isUndecided(request) else { return [] }
        if attempts.look(request.attempt, { $0.isPreparing }) {
            return [.notSent(request, at: context.now)]
        }
        let reversal = trace(for: request.attempt, context, &traces)
        return [.lost(request, reason, reversal: reversal)]
    }

    func decideLate(
        _ request: AcquirerRequest, _ context: DecisionContext, _ traces: inout TraceAllocator
    ) -> [PaymentEvent] {
        guard effects.count < Payment.effectCountMax, isGivenUp(request) else { return [] }
        // An open reversal may already be on its way, ahead of the approval: only one that is sent
        // afterwards is certain to find the hold.
        let reversal = trace(for: request.attempt, context, &traces)
        return [.lateApproval(request, reversal: reversal)]
    }

    /// True when an approval of the request would hold money that does not count. An approval that
    /// counted may arrive twice.
    public func isGivenUp(_ request: AcquirerRequest) -> Bool {
        switch request {
        case .authorization(let number):
            guard attempts.indices.contains(number), !attempts[number].isRegional else {
                return false
            }
            return switch attempts[number].state {
            case .pending, .accepted, .authorized, .captured, .voided: false
            case .declined, .notSent, .reversing, .reversed: true
            }
        case .increment(let attempt, let number):
            return switch increment(attempt, number)?.state {
            case .pending, .approved, nil: false
            case .declined, .notSent, .reversing, .reversed: true
            }
        }
    }

    func start(
        _ method: PaymentMethodSnapshot, _ presence: ConfirmationContext, _ link: String,
        _ context: DecisionContext, _ traces: inout TraceAllocator, challenges: Bool = false
    ) -> Result<PaymentEvent, Refusal> {
        var arrangement = context.arrangement
        guard arrangement == nil || context.clusterVersion.supports(.processors) else {
            return .failure(.noLinkAvailable)
        }
        arrangement?.asksForChallenge = challenges
        if method.instrument.regional != nil {
            guard arrangement != nil, context.clusterVersion.supports(.regionalMethods) else {
                return .failure(.noLinkAvailable)
            }
            arrangement?.currency = terms.amount.currency
        } else if method.instrument.card == nil {
            guard arrangement != nil else { return .failure(.noLinkAvailable) }
            arrangement?.usesPage = true
            arrangement?.prepares = true
        }
        if arrangement?.keyTurn != nil {
            // A payer who has to act again knows of the second payment, and needs a new code.
            let needsNoPayer =
                method.instrument.card != nil || method.instrument.kind.rules?.mechanism == .debit
            arrangement?.keyTurn =
                needsNoPayer ? keyTurn(at: link, mayRepeatLost: context.mayRepeatLost) : nil
        }
        // In live mode only a processor over HTTPS has a page for the browser.
        let hasNoPage = isLive && arrangement == nil && presence.redirect != nil
        let presence = (hasNoPage ? presence.withoutChallenge : presence).stored
        let scale = context.currencies.scale(of: terms.amount.currency)
        // Without a record of the units, later messages would name another amount.
        guard scale == .same || context.clusterVersion.supports(.acquirerUnits) else {
            return .failure(.noLinkAvailable)
        }
        if let refusal = refusal(ofAmount: terms.amount.minorUnits, in: scale) {
            return .failure(refusal)
        }
        return .success(
            .attemptStarted(
                AttemptStarted(
                    number: attempts.count,
                    trace: traces.allocate(link: link, at: context.now, as: context.identity),
                    method: method, presence: presence, at: context.now, scale: scale,
                    route: context.route, arrangement: arrangement)))
    }

    private func challenge(
        _ method: PaymentMethodSnapshot, _ presence: ConfirmationContext, _ attempt: Int?,
        _ context: DecisionContext, after eventCount: UInt64
    ) -> Challenge {
        Challenge(
            number: version + eventCount, method: method, presence: presence, attempt: attempt,
            created: context.now)
    }
}

// MARK: Evolving

extension Payment {
    mutating func begin(_ start: AttemptStarted) throws(Misfit) {
        switch status {
        case .requiresPaymentMethod, .requiresConfirmation, .requiresAction, .deferred: break
        case .processing, .requiresCapture, .succeeded, .canceled: throw .unexpectedState
        }
        guard start.number == attempts.count, start.number < PartID.countMax else {
            throw .unexpectedNumber
        }
        let capture: CaptureMethod =
            start.arrangement.map { $0.currency == nil ? .manual : .automatic }
            ?? (start.presence.delaysCapture ? .manual : terms.capture)
        attempts.append(
            Attempt(start, amount: terms.amount.minorUnits, capture: capture, state: .pending))
        method = start.method
        status = .processing(attempt: start.number)
    }

    mutating func require(_ challenge: Challenge) throws(Misfit) {
        switch status {
        case .requiresPaymentMethod, .requiresConfirmation: break
        case .requiresAction, .processing, .deferred, .requiresCapture, .succeeded, .canceled:
            throw .unexpectedState
        }
        guard challenge.number == version + 1 else { throw .unexpectedNumber }
        method = challenge.method
        status = .requiresAction(challenge)
    }

    mutating func pass(_ challenge: Challenge) throws(Misfit) {
        guard case .requiresAction(let open) = status else { throw .unexpectedState }
        guard challenge.number == open.number else { throw .unexpectedNumber }
        status = .requiresConfirmation(passed: challenge)
    }

    mutating func failAuthentication() throws(Misfit) {
        switch status {
        case .requiresAction(let challenge), .requiresConfirmation(let challenge?):
            status = .requiresPaymentMethod(lastFailure: .authentication(challenge.method))
            method = nil
        case .requiresPaymentMethod, .requiresConfirmation, .processing, .requiresCapture,
            .deferred, .succeeded, .canceled:
            throw .unexpectedState
        }
    }

    mutating func approve(
        _ request: AcquirerRequest, _ approval: Approval, _ amount: Int64,
        _ options: HoldOptions, _ fee: Int64
    ) throws(Misfit) {
        switch request {
        case .authorization(let number):
            try approveAttempt(number, approval, amount, options, fee)
        case .increment(let attempt, let number):
            try changeHold(attempt) { hold throws(Misfit) in
                guard hold.increments.indices.contains(number) else { throw .unexpectedNumber }
                guard hold.increments[number].state == .pending else { throw .unexpectedState }
                guard hold.increments[number].amount == amount else { throw .unexpectedAmount }
                hold.increments[number].state = .approved(approval)
                hold.authorized += amount
            }
        }
    }

    private mutating func approveAttempt(
        _ number: Int, _ approval: Approval, _ amount: Int64, _ options: HoldOptions, _ fee: Int64
    ) throws(Misfit) {
        guard attempts.indices.contains(number) else { throw .unexpectedNumber }
        let capture = try attempts.change(number) { attempt throws(Misfit) in
            try attempt.approve(approval, amount, options, fee)
        }
        if let capture {
            ledger.append(.charge(attempt: number, capture, .direct, at: approval.at))
            status = .succeeded(attempt: number)
        } else {
            status = .requiresCapture(attempt: number)
        }
    }

    /// Ends a pending request without money.
    mutating func conclude(
        _ request: AcquirerRequest, _ attemptState: Attempt.State,
        _ incrementState: Increment.State
    ) throws(Misfit) {
        switch request {
        case .authorization(let number):
            guard attempts.indices.contains(number) else { throw .unexpectedNumber }
            guard attempts[number].isUndecided else { throw .unexpectedState }
            attempts[number].state = attemptState
            fail(after: number)
        case .increment(let attempt, let number):
            try changeIncrement(attempt, number, to: incrementState)
        }
    }

    private mutating func fail(after number: Int) {
        let attempt = attempts[number]
        let failedChallenge = attempt.arrangement != nil && !attempt.isCharge && !attempt.isRegional
        status = .requiresPaymentMethod(
            lastFailure: failedChallenge ? .authentication(attempt.method) : .attempt(number))
        method = nil
    }

    mutating func lose(
        _ request: AcquirerRequest, _ reason: UnknownReason, _ reversal: AcquirerTrace
    ) throws(Misfit) {
        switch request {
        case .authorization(let number):
            guard attempts.indices.contains(number) else { throw .unexpectedNumber }
            guard attempts[number].isUndecided else { throw .unexpectedState }
            attempts[number].state = .reversing(reason)
        case .increment(let attempt, let number):
            try changeIncrement(attempt, number, to: .reversing(reason))
        }
        append(.reversal(request), reversal)
    }

    func checkExists(_ request: AcquirerRequest) throws(Misfit) {
        let exists =
            switch request {
            case .authorization(let number): attempts.indices.contains(number)
            case .increment(let attempt, let number): increment(attempt, number) != nil
            }
        guard exists else { throw .unexpectedNumber }
    }

    /// A reversal was answered: any hold of the request is released.
    mutating func concludeReversal(of request: AcquirerRequest) {
        switch request {
        case .authorization(let number):
            // A reversal for a cancel, or a second one for a late approval, concludes nothing more.
            guard case .reversing(let reason) = attempts[number].state else { return }
            attempts[number].state = .reversed(reason)
            // An accepted attempt may have been canceled with its payment.
            if status == .processing(attempt: number) { fail(after: number) }
        case .increment(let attempt, let number):
            guard case .reversing(let reason) = increment(attempt, number)?.state else { return }
            try? changeHold(attempt) { hold throws(Misfit) in
                hold.increments[number].state = .reversed(reason)
            }
        }
    }

    private mutating func changeIncrement(
        _ attempt: Int, _ number: Int, to state: Increment.State
    ) throws(Misfit) {
        try changeHold(attempt) { hold throws(Misfit) in
            guard hold.increments.indices.contains(number) else { throw .unexpectedNumber }
            guard hold.increments[number].state == .pending else { throw .unexpectedState }
            hold.increments[number].state = state
        }
    }
}

extension Attempt {
    /// The issuer approved. Returns the amount that the same message captured.
    fileprivate mutating func approve(
        _ approval: Approval, _ amount: Int64, _ options: HoldOptions, _ fee: Int64
    ) throws(Misfit) -> Capture? {
        guard isUndecided else { throw .unexpectedState }
        guard amount > 0, amount <= self.amount, (0...amount).contains(fee) else {
            throw .unexpectedAmount
        }
        var hold = Hold(
            approval: approval, authorized: amount, options: options,
            expires: approval.at.advanced(byMilliseconds: Int64(options.lifetimeSeconds) * 1000))
        switch capture {
        case .manual:
            state = .authorized(hold)
            return nil
        case .automatic:
            let capture = Capture(
                number: 0, amount: amount, fee: fee, at: approval.at,
                state: .posted(at: approval.at))
            hold.captures.append(capture)
            state = .captured(hold)
            return capture
        }
    }
}
